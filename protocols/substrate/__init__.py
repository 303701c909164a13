"""The network below: what it does to messages, and what can be done about that.

First links as they are, then a reliable_transport over them. In a topology not everybody has a link
to everybody, and routing has to avoid deadlocks. In buffers, a discipline decides who waits.
"""
