"""The stage: a card for each node, and a chip for each message in flight, below its receiver.

`scene` holds what is to be shown, `layout` chooses how, and `wires` and `inboxes` are the two ways.
"""
