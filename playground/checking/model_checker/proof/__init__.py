"""Safety proofs by over-approximation, for state spaces that are too large to enumerate.

A *region* consists of the messages sent so far, the history, the time, and a set of states for each
node. It stands for every combination of these states that fits the fault budgets. A step that sends
nothing new, such as a vote that completes no quorum, only adds a state to one set. So the orders of
such steps at different nodes are never enumerated.

Rules
-----

In asynchronous and timed models (`asynchronous`):

1. Each node's set is closed under its *local* steps: timers, inputs, faults and the arrival of any
   message of the region, as long as they send nothing new and add nothing to the history.
2. Any other step leads to the region with its messages and its history. There the node's set gains
   the new state, and the other nodes bring their sets along. A region that grows is searched again.
3. Messages are never removed. Forgeries are added as soon as their signatures may exist, and so are
   messages after whose sending the node may still be in any state of its set.
4. Each state counts the faults of its own node, which may use all that the others have not
   certainly used (`budgets`). A state is dropped if the set has the same one with a fault fewer.
5. Time passes to the next moment at which a timer is due in any state of any node.

In rounds (`rounds`), a region is one way in which a round may begin. Each node receives every
message of the round at least once, in any order, and then handles the tick. Every combination of
what the nodes send and output at the tick begins a new region.

A property is evaluated on every combination of states that it can distinguish, and a `between`
property also on every step of one node from such a combination, and on the ticks (`checker`).

Theory of operation
-------------------

A region *covers* a world if it has the same history and time, holds every message in flight, and
holds the state of each node, with no more faults spent than in that world. The first region covers
the first world. If a region covers a world, then some region covers the world after any step: the
same region after a local step (1), and the next one otherwise (2). Losses and duplicates need no
steps, because a message of a region may arrive never or repeatedly. For the same reason it is safe
to add a message early (3). Rule 4 never gives a node fewer faults than a real run leaves it, and
rule 5 stops at every moment at which the breadth-first search does, and at more.

By induction, the regions cover every world within the bounds. So a property that holds in all of
them holds in every run, and a goal that holds in none is unreachable.

Limits
------

The converse is false: a region may combine states that never occur together, or need duplicates
that the bounds exclude. So a violation in a region, or a handler that raises there, only ends the
attempt, and counterexamples come from the breadth-first search alone. Likewise, a goal that holds
in a region may be unreachable, yet is no longer listed as never reached.

The argument fails where it matters which messages are still in flight, or in which order. There is
no proof for FIFO links, capacities, properties of messages in flight, shared memory, bounded delays
or fixed time steps, nor for a `between` property that reads clocks. Neither is there one for a
failure detector's reports, or for more crashes than a group may have at once. In rounds there is
none with crashes or losses, or if nodes send, sign or add to the history between ticks. A proof
need not terminate: it is abandoned if each of MAX_DUPLICATES duplicates of a message leads to a new
state, and otherwise only shares its time with the search (`prover`).
"""
