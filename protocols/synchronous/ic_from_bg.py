"""IC from BG: everybody learns what all propose, by one instance of Byzantine generals for each.

In its own instance a general is the commander, and orders what it proposes.  In all the others it
is a lieutenant.  The instances run at the same time.

Promise  V1: all loyal generals learn the same.  V2: of each loyal general they learn what it
         proposes.
Model    That of the inner protocol.  By default this is `synchronous/om`, which bears m of n > 3m
         traitors; `bg = "synchronous/sm"` puts signed messages in its place.
Why      V1 is IC1 of every instance, and V2 is IC2 of the instances whose commander is loyal.
Cost     n times that of the inner protocol, in as many rounds: 36 messages for OM(1) of 4.
Source   Pease, Shostak and Lamport, "Reaching Agreement in the Presence of Faults" (1980); Chase,
         "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
"""

from collections.abc import Mapping

from playground.protocol import Ask, Layers, Map, Model, Nodes, Pid, Role, agreement, layers, pids
from playground.protocol import upon
from playground.protocol.agreement import Learned, order
from playground.protocol.byzantine import Command, Decided, Value
from playground.protocol.consensus import Propose
from playground.protocol.display import Listing, Pane, as_list, tally
from playground.protocol.roles import renamed


class General(agreement.Proposer):
    part: Map[Pid, Role]  # its role in the instance that each general leads
    led_by: Map[Pid, Role] = layers(lambda self, leader: self.part.get(leader))
    heard: Map[Pid, Value] = Map()  # what each leader has ordered
    proposal: Value | None = None

    @property
    def proposed(self) -> Value | None:
        return self.proposal

    def start(self) -> None:
        """All instances begin at once."""
        self.led_by = self.part

    @upon(Propose)
    def propose(self, value: str) -> None:
        """It has given its order in the first round."""
        if self.pid not in self.heard:
            self.proposal = order(value)
            self.request("led_by", self.pid, Command(self.proposal))

    @upon(Decided, of="led_by")
    def learn(self, leader: Pid, value: Value) -> None:
        self.heard |= {leader: value}
        if len(self.heard) == len(self.part):
            self.output(Learned(self.heard))

    def __pane__(self) -> Pane:
        def leaders(order: Value) -> Listing:
            return as_list(pid for pid, value in self.heard.items() if value == order)

        return Pane(
            proposal=self.proposal,
            heard=tally(self.heard, len(self.part)),
            ATTACK=leaders("ATTACK"),
            RETREAT=leaders("RETREAT"),
        )


def setup(n: int = 4, m: int = 1, bg: Layers = Layers("synchronous/om")) -> Nodes:
    """Generals p1 to pn, prepared for m traitors."""
    return generals(bg)


def generals(bg: Mapping[Pid, Role]) -> list[General]:
    """In the instance of each general it has the name of the commander, who is the first."""
    p = pids("p", len(bg))
    parts: dict[Pid, dict[Pid, Role]] = {pid: {} for pid in p}
    for leader in p:
        names = dict(zip(bg, (leader, *(q for q in p if q != leader)), strict=True))
        for inner, pid in names.items():
            parts[pid][leader] = renamed(bg[inner], names)
    return [General(pid, Map(part)) for pid, part in parts.items()]


def model(nodes: Nodes) -> Model:
    """What the inner protocol assumes comes on top."""
    return Model(timing="rounds", crashes=len(nodes), byzantine=len(nodes), recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    return [(node.pid, Propose("RETREAT" if i == 1 else "ATTACK")) for i, node in enumerate(nodes)]


one_vector = agreement.one_vector
truth = agreement.truth
learned = agreement.learned
knowledge = agreement.knowledge
