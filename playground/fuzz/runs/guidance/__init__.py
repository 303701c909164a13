"""Picks the earlier runs that are worth continuing, without any knowledge of the protocol.

fields      a state as a table of nodes and fields
shapes      a field abstracted to sizes, ranks and names
colours     a field abstracted to its relation with what properties have observed
step_kinds  a step abstracted to its event and its changes
cells       projections that combine a few abstracted fields
conflicts   a replicated field abstracted to the first disagreement among the nodes
declared    the projections of the protocol's author
archive     a run for each cell, with the rarest first
guide       the interface to the fuzzer
"""
