"""BG from IC: Byzantine generals from interactive consistency.

Promise  Agreement (IC1): all loyal lieutenants decide the same value. Validity (IC2): if the
         commander is loyal, they decide its order.
Model    That of the inner protocol, `synchronous/ic_from_bg` by default.
Rules    1. Before round 1, the commander proposes its order to interactive consistency (IC).
         2. The lieutenants take part in IC, but propose nothing.
         3. IC outputs a vector, with one entry for each general. Every general decides the
            commander's entry, and ignores the others.
Cost     That of the inner protocol, most of which is wasted.
Source   Pease, Shostak and Lamport, "Reaching Agreement in the Presence of Faults" (1980); Chase,
         "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
Aliases  Byzantine generals from IC
"""

from playground.protocol import Ask, Layers, Map, Model, Nodes, Pid, Role, byzantine, layer, upon
from playground.protocol.agreement import Learned
from playground.protocol.byzantine import Command, Decided, Value
from playground.protocol.consensus import Propose
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, layer_pane
from protocols.synchronous import ic_from_bg
from protocols.synchronous._checks import require_given_order


class General(Role):
    commander: Pid
    ic: Role = layer()

    @upon(Learned)
    def obey(self, values: Map[Pid, Value]) -> None:
        """Decide the commander's entry in the vector that interactive consistency has agreed on,
        and ignore the other entries.
        """
        self.output(Decided(values[self.commander]))

    def __pane__(self) -> Pane:
        return layer_pane(self, "ic")


class Commander(General, byzantine.Commander):
    @upon(Command)
    def command(self, value: Value) -> None:
        self.request("ic", Propose(value))


class Lieutenant(General, byzantine.Lieutenant):
    """A lieutenant, which proposes nothing."""


def setup(n: int = 4, m: int = 1, ic: Layers = Layers("synchronous/ic_from_bg")) -> Nodes:
    """The commander p1 and lieutenants p2 to pn, configured to tolerate m traitors."""
    first, *others = ic
    return [Commander(first, first, ic[first]), *(Lieutenant(p, first, ic[p]) for p in others)]


def model(nodes: Nodes) -> Model:
    """The assumptions of the underlying interactive consistency protocol also apply."""
    return Model(timing="rounds", crashes=len(nodes), byzantine=len(nodes), recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Command("ATTACK"))]


demo = Demo(
    experiment="crash p1 before round 1, then run (`r`). What do the lieutenants decide?",
    answer=(
        "RETREAT. Interactive consistency still gives them all the same vector, in which the "
        "silent p1 has the default entry, RETREAT. Each decides that entry (rule 3), so they "
        "agree even without the order."
    ),
    moves=["crash p1", "run live 200"],
    lesson="bg_by_vector",
)


def _is_early(commander: Commander) -> bool:
    return ic_from_bg.is_before_round_one(commander.ic)


agreement, validity = byzantine.among(Commander, Lieutenant)
validity = require_given_order(validity, Commander, _is_early)
decided = byzantine.decided
orders = byzantine.orders
