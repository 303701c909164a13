"""Active replication: every replica serves its clients alone, until the network splits.

Promise  As long as there is one group, all replicas carry out the same updates in the same order,
         and each answers its own clients: there seems to be one copy, though reads may be a little
         out of date.  In a partition both sides go on, each with an order of its own.  What then
         makes their copies differ, makes them differ for ever: nothing merges them.
Model    Asynchronous.  Links delay, reorder and duplicate, but do not lose.  Any number of replicas
         crash, and do not come back.  A new view excludes only crashed replicas.  Nobody lies.
Why      What is deterministic ends in the same state everywhere if all carry out the same updates
         in the same order, and a broadcast in total order sees to that.  But this broadcast lets
         any group go on that believes the others to be dead.  So the service is consistent and
         available (CA), and a partition takes the first of the two away.
Crashes  By default the sequencer answers before the others have its update.  If it crashes then,
         the update is lost, and an item can be popped twice.  So sequential consistency survives
         crashes only with `uniform`, where a replica answers once all have the update.
Roles    p1, p2, .. are replicas, each with its own clients: `Call f=push value=A`.  `order` is the
         broadcast.  In a partition you tell each side who is left, as its membership service would:
         `ask p1 NewView members=(p1, p2)`.
Cost     An update costs what `order` costs; a read costs nothing.
Source   Schneider, "Implementing Fault-Tolerant Services Using the State Machine Approach" (1990);
         Fox and Brewer, "Harvest, Yield, and Scalable Tolerant Systems" (1999), for CA.
"""

from typing import Any

from playground.protocol import Ask, Layers, Model, Nodes, Pid, Record, Role, System, Verdict
from playground.protocol import always, at_most_one_per, initially, layer, services, upon
from playground.protocol.broadcast import Broadcast, Delivered, all_uniform
from playground.protocol.display import Pane, describe, label_as, layer_pane
from playground.protocol.services import OBJECTS, Call, Kind, Returned, Value, applied


class Update(Record):
    """What a replica wants all to do."""

    number: int
    f: str
    value: Value


class Replica(services.Client):
    """Has a copy of the object, and answers alone."""

    order: Role = layer()
    state: Any = initially(lambda self: OBJECTS[self.object].initial)
    updates: int = 0  # so many has it carried out
    number: int = 0  # of its own updates
    asked: Update | None = None

    @upon(Call)
    def call(self, f: str, value: Value = None) -> None:
        """Read the own copy; but have updates carried out by all, each in its turn."""
        if services.reads(self.object, f, value):
            self.asked = None
            self.output(Returned(applied(self.object, self.state, f, value)[1]))
        else:
            self.number += 1
            self.asked = Update(self.number, f, value)
            self.request("order", Broadcast(self.asked))

    @upon(Delivered)
    def carry_out(self, m: Update, sender: Pid) -> None:
        """The next update; if it is your own, answer."""
        self.state, result = applied(self.object, self.state, m.f, m.value)
        self.updates += 1
        if sender == self.pid and m == self.asked:
            self.asked = None
            self.output(Returned(result))

    def __pane__(self) -> Pane:
        order = layer_pane(self, "order")
        return Pane(
            order.status,
            leads=order.leads,
            state=self.state,
            applied=self.updates,
            pending=self.asked,
        )


label_as(Update, lambda u: u.f if u.value is None else f"{u.f} {describe(u.value)}")


def setup(
    n: int = 3,
    object: Kind = "stack",
    order: Layers = Layers("broadcast/abcast_sequencer"),
    uniform: bool = False,
) -> Nodes:
    """Replicas p1.. pn of an object; `uniform` is passed on to the broadcast."""
    return [Replica(pid, object, order[pid]) for pid in order]


def model(nodes: Nodes) -> Model:
    """Reads may be out of date.  Without a uniform broadcast, a crash can lose an update."""
    return Model(
        links=("duplicating", "reordering"),
        crashes=len(nodes) - 1,
        recovery=False,
        gives_up=("linearizable",) if all_uniform(nodes) else ("linearizable", "sequential"),
    )


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Call("push", "A")), (nodes[-1].pid, Call("push", "B"), Call("pop"))]


sequential = services.sequential
linearizable = services.linearizable
answered = services.answered
operations_over_time = services.operations_over_time


@always("SM.S1")
def same_state(system: System) -> Verdict:
    """Replicas that are up and have carried out equally many updates are in the same state."""
    states = ((replica.updates, replica.pid, replica.state) for replica in system.up(Replica))
    return at_most_one_per("update", "holds", states)
