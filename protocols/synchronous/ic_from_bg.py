"""IC from BG: interactive consistency from one Byzantine generals instance per general.

Promise  Vector Agreement (V1): all loyal generals learn the same vector of proposals.
         Vector Validity (V2): the entry of each loyal general is its actual proposal.
Model    That of the inner protocol. By default this is `synchronous/om`, which tolerates m traitors
         if n > 3m; `bg = "synchronous/sm"` uses signed messages instead.
Rules    1. There is one instance of Byzantine generals (BG) for each general. That general is its
            commander, and all others are its lieutenants.
         2. Each general orders its proposal in its own instance. A proposal other than ATTACK, or
            none before round 1, counts as RETREAT.
         3. The n instances run in parallel, and each message belongs to one of them.
         4. A general enters each instance's decision in its vector, as the entry of that instance's
            commander. It outputs the vector once all n have decided.
Cards    Until an instance decides, its entry lists the orders received in it: A for ATTACK, and R
         for RETREAT.
Why      V1 is IC1 of every instance, and V2 is IC2 of the instances whose commander is loyal.
Cost     n times the messages of the inner protocol, in the same number of rounds: 36 messages for
         OM(1) with 4 generals.
Source   Pease, Shostak and Lamport, "Reaching Agreement in the Presence of Faults" (1980); Chase,
         "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
Aliases  interactive consistency, IC, vector consensus
"""

from collections.abc import Mapping

from playground.protocol import Ask, Layers, Map, Model, Nodes, Pid, Role, agreement, layers, pids
from playground.protocol import upon
from playground.protocol.agreement import Learned, order
from playground.protocol.byzantine import Command, Decided, Value
from playground.protocol.consensus import Propose
from playground.protocol.demos import Demo
from playground.protocol.display import Listing, Pane, as_list, tally
from playground.protocol.roles import rename_nodes, renamed as renamed, stack
from protocols.synchronous import om
from protocols.synchronous._checks import require_given_proposal


class General(agreement.Proposer):
    __layer_labels__ = Map({"led_by": "entry {}"})

    part: Map[Pid, Role]  # its role in the instance that each general leads
    led_by: Map[Pid, Role] = layers(lambda self, leader: self.part.get(leader))
    heard: Map[Pid, Value] = Map()  # the decision of each general's instance
    proposal: Value | None = None

    @property
    def proposed(self) -> Value | None:
        return self.proposal

    def start(self) -> None:
        """Start the Byzantine generals instances, one with each general as the commander."""
        self.led_by = self.part

    @upon(Propose)
    def propose(self, value: str) -> None:
        """Issue the proposal as this general's order in the instance that it commands, unless round
        1 has already begun.
        """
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

        pane = Pane().plus(**{f"entry_{pid}": self._show_entry(pid) for pid in self.part})
        if any(role.layers for role in self.part.values()):  # too deep to show in an entry
            pane = pane.plus(orders=_count_orders(self))
        return pane.formerly(
            proposal=self.proposal,
            heard=tally(self.heard, len(self.part)),
            ATTACK=leaders("ATTACK"),
            RETREAT=leaders("RETREAT"),
        )

    def _show_entry(self, leader: Pid) -> object:
        """Return an entry of the vector or, until its instance decides, that one's progress."""
        if leader in self.heard:
            return self.heard[leader]
        if leader == self.pid:
            return self.proposal
        instance = self.led_by.get(leader, self.part[leader])
        show_progress = getattr(instance, "_show_progress", None)
        return show_progress() if show_progress else None


def _count_orders(general: General) -> str:
    """Count the orders that have arrived in this round, over all of a general's instances of OM."""
    lieutenants = [role for _, role in stack(general) if isinstance(role, om.Lieutenant)]
    running = [each for each in lieutenants if each.decision is None]
    arrived = [path in each.heard for each in running for path in each.paths()]
    return tally(sum(arrived), len(arrived)) if arrived else ""


def setup(n: int = 4, m: int = 1, bg: Layers = Layers("synchronous/om")) -> Nodes:
    """Generals p1 to pn, configured to tolerate m traitors."""
    return generals(bg)


def generals(bg: Mapping[Pid, Role]) -> list[General]:
    """Return the generals, each in the role of the commander in its own instance."""
    p = pids("p", len(bg))
    parts: dict[Pid, dict[Pid, Role]] = {pid: {} for pid in p}
    for leader in p:
        names = dict(zip(bg, (leader, *(q for q in p if q != leader)), strict=True))
        for inner, pid in names.items():
            parts[pid][leader] = rename_nodes(bg[inner], names)
    return [General(pid, Map(part)) for pid, part in parts.items()]


def model(nodes: Nodes) -> Model:
    """The assumptions of the underlying Byzantine generals protocol also apply."""
    return Model(timing="rounds", crashes=len(nodes), byzantine=len(nodes), recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    return [(node.pid, Propose("RETREAT" if i == 1 else "ATTACK")) for i, node in enumerate(nodes)]


demo = Demo(
    experiment="make p1 a traitor (`C`) who sends p2 RETREAT; run (`r`). Do vectors differ?",
    answer="",
    moves=["corrupt p1", 1, "edit Order p1>p2 value=RETREAT", "run live 200"],
    lesson="",
)


def is_before_round_one(general: Role) -> bool:
    """Return whether a general is known to be before round 1, in which it decides its own order."""
    return isinstance(general, General) and general.pid not in general.heard


one_vector = agreement.one_vector
truth = require_given_proposal(agreement.truth, General, is_before_round_one)
learned = agreement.learned
knowledge = agreement.knowledge
