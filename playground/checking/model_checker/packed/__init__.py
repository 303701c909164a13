"""Worlds packed into integers, and the transitions between them.

Rules
-----

1. A world is one integer, made of bit fields (`layout`). Each node has the index of its state and
   the index of the facts observed at it. Then come the remaining fault budgets, the time, a bit for
   each input that is still to come, the history, and the messages in flight (`networks`).
2. Values are numbered as they are discovered, and a new message takes the next free bits. Numbers
   and positions never change, so a world that was packed earlier stays valid.
3. A node's reaction to an event is computed by `core.perform`, on a world in which only that node
   is up, and is cached (`behaviour`). No handler is interpreted here.
4. The edges of node i depend only on the bits under `mask(i)` (`edges`): its state, its facts, its
   inbox, the budgets, the time and its inputs. With signed forgeries the mask also covers the facts
   of all nodes, and with a link capacity the messages that the node has sent. The end of a round
   and the passing of time concern all nodes, and are computed apart (`rounds`, `time_steps`).
5. An edge is stored as the difference that it makes, for each value of the masked bits (`space`).
6. A value that does not fit its field raises `Overflow`, and the search starts again with a wider
   field. A message counter has a guard bit, which the caller must check in every new world.

Theory of operation
-------------------

A handler sees only its node's fields, its clock and the event. So in any two worlds that agree on a
node's mask, the node has the same edges, and each changes the same fields by the same amounts. That
is why one cached difference serves all these worlds, and why the inner loop is a mask, a dictionary
lookup and an addition. An edge subtracts only what the masked bits show to be there, so no field
borrows from its neighbour, and by rule 6 none carries into it. A FIFO queue and the history are
interned sequences, so appending to them takes one more lookup, by the field's current value.

Visited worlds are stored whole, not as hashes, so no collision can hide one. Node states that are
equal in Python but that a handler could tell apart get different numbers (`identity`).

Unless a search is `exact`, it leaves out edges that cannot change what a safety property sees. A
delivery without effect, and a loss, are covered by the run in which the message stays in flight. A
duplicate or forgery is delivered as it is made, since making it earlier changes no node. These
reductions are off where something waits for a message or counts it: FIFO links, rounds, bounded
delays, goals, capacities and properties of messages in flight (`patient`). Even there, duplicates
and forgeries are delivered at once if their copies in flight are not counted. `crash_points` has
the argument for crashes within a step.

With unlimited duplicates, one copy of a message is as good as many, so its counter shrinks to a
bit. Accesses to shared memory are never duplicated, and keep their counters.

Limits
------

Handlers must be deterministic and free of hidden state. A new reaction is computed twice to check
this; for proofs and for nodes that are no longer cached, only a sample is. Partitions, the set of
traitors and the mark of a tampered run are those of the first world. Messages and facts that differ
only as 1 and True do are merged, and the verdict says so. A search for a dead end on duplicating
links counts equal messages in flight as one even if duplicates are bounded, which keeps
retransmissions finite but omits runs in which both copies arrive.
"""
