"""Consensus from total order: decide what is delivered first.

Promise  Consensus: nobody decides differently, and only what somebody proposed is decided.  All
         that stay up decide, as far as the broadcast below delivers.
Model    That of the broadcast.
Why      All deliver in the same order, so the first message is the same for all.  And
         `to_broadcast` makes a total order from consensus.  So the two problems are equally hard:
         what FLP says of one holds for the other, and a detector that is enough for one is enough
         for both.
Roles    p1, p2, .. over `order`, any broadcast in total order.  It has to be uniform, since a
         process that decides and then crashes counts as well.
Cost     What `order` costs for one message, for each process that proposes.
Source   Chandra and Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems" (1996),
         section 7.
"""

from playground.protocol import Ask, Layers, Model, Nodes, Pid, Role, consensus, layer, upon
from playground.protocol.broadcast import Broadcast, Delivered, all_uniform
from playground.protocol.consensus import Decided, Propose, Value
from playground.protocol.display import Pane, layer_pane


class Process(Role):
    """Tells all what it wants, and takes what comes first."""

    order: Role = layer()
    decided: Value | None = None

    @upon(Propose)
    def propose(self, value: Value) -> None:
        self.request("order", Broadcast(value))

    @upon(Delivered)
    def decide(self, m: Value, sender: Pid) -> None:
        if self.decided is None:
            self.decided = m
            self.output(Decided(m))

    def __pane__(self) -> Pane:
        order = layer_pane(self, "order")
        return Pane(
            order.status,
            leads=order.leads,
            decided=self.decided,
            delivered=order.rows.get("delivered"),
        )


def setup(
    n: int = 3, uniform: bool = True, order: Layers = Layers("broadcast/abcast_sequencer")
) -> Nodes:
    """Processes p1.. pn; `uniform` is for a broadcast that has such a choice."""
    return [Process(pid, order[pid]) for pid in order]


def model(nodes: Nodes) -> Model:
    """What the broadcast assumes comes on top.  Uniform agreement needs a uniform broadcast."""
    return Model(
        links=("duplicating", "reordering"),
        crashes=len(nodes) - 1,
        recovery=False,
        gives_up=() if all_uniform(nodes) else ("agreement",),
    )


def workload(nodes: Nodes) -> list[Ask]:
    return [(node.pid, Propose(f"v{i}")) for i, node in enumerate(nodes, start=1)]


agreement = consensus.agreement
validity = consensus.validity
irrevocable = consensus.irrevocable
decided = consensus.termination(Process)
values = consensus.proposed_and_decided
