"""Skeen's total order (ABCAST): all processes agree on the place of each message.

Promise  If nobody crashes, every process delivers every message, once, and all in the same order.
         After a crash the others stop until a new view excludes the crashed process, and then go on
         in one order.  A process that crashes may have delivered messages in another order, or some
         that nobody else delivers.
Model    Asynchronous.  Links delay, reorder and duplicate, but do not lose.  Any number of
         processes crash, and do not come back.  A new view excludes only crashed processes.  Nobody
         lies.
Why      Each process proposes a place behind all places that it has seen, and the highest proposal
         wins.  So a place can only rise.  A message can be delivered when its place is final and
         below all proposals that are still open: whatever comes later gets a higher one.
Roles    p1, p2, .. are all alike.  Ties are broken by name.
Cost     3(n-1) messages and 3 delays.
Source   Birman and Joseph, "Reliable Communication in the Presence of Failures" (1987), who credit
         the protocol to Dale Skeen.
"""

from playground.protocol import Ask, Map, Message, Model, Nodes, Pid, System, Verdict
from playground.protocol import broadcast, pids, showpiece, upon
from playground.protocol.broadcast import Broadcast
from playground.protocol.display import Pane, as_list, describe, label_as, subscript
from protocols.broadcast._total_order import Item, Member, Place


# fmt: off
class Data(Message,  label="DATA"):  view: int; item: Item
class Prop(Message,  label="PROP"):  view: int; item: Item; place: Place
class Final(Message, label="FINAL"): view: int; item: Item; place: Place
# fmt: on


class Process(Member):
    """Proposes a place for each message, and delivers by the final ones."""

    highest: int = 0  # the highest place that it has seen
    proposed: Map[Item, Place] = Map()  # its proposals that are still open
    proposals: Map[Item, frozenset[Place]] = Map()  # those for its own messages

    def submit(self, item: Item) -> None:
        """Only the sender collects proposals.  Another process's message can be open here after a
        view change, if it overtook RESUME."""
        if item.sender == self.pid:
            self.send(Data(self.view, item), to=self.members)

    @upon(Data)
    def propose(self, src: Pid, view: int, item: Item) -> None:
        """Propose a place behind all that you have seen."""
        if self.is_new(view, item) and item not in self.proposed:
            self.highest += 1
            self.open |= {item}
            self.proposed |= {item: (self.highest, self.pid)}
            self.send(Prop(view, item, self.proposed[item]), to=src)

    @upon(Prop)
    def agree(self, src: Pid, view: int, item: Item, place: Place) -> None:
        """When all have proposed, the highest place is the final one."""
        known = self.proposals.get(item, frozenset())
        if view == self.view and place not in known:
            self.proposals |= {item: known | {place}}
            if len(known) + 1 == len(self.members):
                self.send(Final(view, item, max(known | {place})), to=self.members)

    @upon(Final)
    def finish(self, src: Pid, view: int, item: Item, place: Place) -> None:
        """Deliver it when all that is open will come later."""
        if self.is_new(view, item):
            self.highest = max(self.highest, place[0])
            self.proposed = self.proposed.without(item)
            self.settle(item, place)

    def is_next(self, place: Place) -> bool:
        return all(place < other for other in self.proposed.values())

    def begin(self) -> None:
        self.proposed, self.proposals = Map(), Map()

    def __pane__(self) -> Pane:
        proposed = (describe(item) + subscript(n) for item, (n, _) in self.proposed.items())
        return super().__pane__().plus(proposed=as_list(proposed))


label_as(Data, "{item} · view {view}")
label_as(Prop, "{item} at {place} · view {view}")
label_as(Final, "{item} at {place} · view {view}")


def setup(n: int = 3) -> Nodes:
    """Processes p1.. pn."""
    if n < 1:
        raise ValueError("a broadcast needs at least one process")
    return [Process(pid, pids("p", n)) for pid in pids("p", n)]


def model(nodes: Nodes) -> Model:
    """Nothing is promised about what a process delivered before it crashed."""
    return Model(
        links=("duplicating", "reordering"),
        crashes=len(nodes) - 1,
        recovery=False,
        gives_up=("fifo", "causal", "uniform_agreement", "uniform_total_order"),
    )


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Broadcast("a")), (nodes[:2][-1].pid, Broadcast("b"))]


integrity = broadcast.integrity
validity = broadcast.validity
agreement = broadcast.agreement
uniform_agreement = broadcast.uniform_agreement
fifo = broadcast.fifo
causal = broadcast.causal
total_order = broadcast.total_order
uniform_total_order = broadcast.uniform_total_order


@showpiece()
def crossed(system: System) -> Verdict:
    """Two messages have reached two processes in different orders: each proposes another order, and
    the highest places decide."""
    first = {min(p.proposed, key=p.proposed.__getitem__) for p in system.up(Process) if p.proposed}
    return len(first) > 1 and all(len(p.proposed) > 1 for p in system.up(Process))
