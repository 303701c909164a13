"""C from IC: if everybody knows what all propose, everybody can choose by the same rule.

Promise  C1: no two loyal generals decide differently.  C2: if all loyal generals propose the same,
         they decide that.
Model    That of the inner protocol, `synchronous/ic_from_bg` by default.  C2 needs more loyal
         generals than traitors.
Rule     The value that more than half of them propose; else RETREAT.  The least value, which would
         do if generals only crashed, loses C2: a single traitor can propose a lower one.
Cost     That of the inner protocol.
Source   Pease, Shostak and Lamport, "Reaching Agreement in the Presence of Faults" (1980); Chase,
         "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
"""

from collections.abc import Mapping
from typing import get_args

from playground.protocol import Ask, Layers, Map, Model, Nodes, Pid, Role, agreement, layer, upon
from playground.protocol.agreement import Learned
from playground.protocol.byzantine import RETREAT, Value
from playground.protocol.consensus import Decided, Propose
from playground.protocol.display import Pane, layer_pane


class Process(Role):
    """A proposal is one for the layer below as well."""

    ic: Role = layer()

    @upon(Propose)
    def propose(self, value: str) -> None:
        self.request("ic", Propose(value))

    @upon(Learned)
    def decide(self, values: Map[Pid, Value]) -> None:
        self.output(Decided(self.choose_from([*values.values()])))

    def choose_from(self, values: list[Value]) -> Value:
        return next((v for v in get_args(Value) if 2 * values.count(v) > len(values)), RETREAT)

    def __pane__(self) -> Pane:
        return Pane(**layer_pane(self, "ic").rows)


def setup(n: int = 4, m: int = 1, ic: Layers = Layers("synchronous/ic_from_bg")) -> Nodes:
    """Processes p1 to pn, prepared for m traitors."""
    return processes(ic)


def processes(ic: Mapping[Pid, Role]) -> list[Process]:
    return [Process(pid, part) for pid, part in ic.items()]


def model(nodes: Nodes) -> Model:
    """The rule needs a loyal majority.  What the inner protocol assumes comes on top."""
    minority = (len(nodes) - 1) // 2
    return Model(timing="rounds", crashes=minority, byzantine=minority, recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    return [(node.pid, Propose("RETREAT" if i == 1 else "ATTACK")) for i, node in enumerate(nodes)]


agreed = agreement.agreement
unanimity = agreement.unanimity
decided = agreement.decided
