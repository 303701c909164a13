"""Picks the earlier runs that are worth continuing, without any knowledge of the protocol.

Almost every state of a random run is new, so novelty alone says nothing. A projection maps states
to a few coarse values, such as "the nodes' logs have two different lengths". Each value is a
*cell*. A run that enters a cell which few runs enter has done something unusual, so it is saved and
continued. Guidance only decides where steps are spent: every saved run is a real run from the
start, so a poor projection costs time but causes no false alarm.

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
