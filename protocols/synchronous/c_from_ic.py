"""C from IC: consensus from interactive consistency, by majority vote.

Promise  Agreement (C1): no two loyal generals decide differently. Validity (C2): if all loyal
         generals propose the same value, they decide it.
Model    That of the inner protocol, `synchronous/ic_from_bg` by default. C2 needs more loyal
         generals than traitors.
Rules    1. Before round 1, each general passes its proposal, ATTACK or RETREAT, to interactive
            consistency (IC).
         2. IC gives it a vector, with one entry for each general.
         3. It decides the value that more than half of the entries hold, or RETREAT if there is
            none.
Why      All loyal generals learn the same vector, so rule 3 gives them the same decision. Deciding
         the minimum would violate C2: a single traitor can propose a lower value.
Cost     That of the inner protocol.
Source   Pease, Shostak and Lamport, "Reaching Agreement in the Presence of Faults" (1980); Chase,
         "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
Aliases  consensus from interactive consistency
"""

from collections.abc import Mapping
from typing import get_args

from playground.protocol import Ask, Layers, Map, Model, Nodes, Pid, Role, System, agreement
from playground.protocol import layer, upon
from playground.protocol.agreement import Learned
from playground.protocol.byzantine import RETREAT, Value
from playground.protocol.consensus import Decided, Propose
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, layer_pane
from playground.protocol.pictures import Cell, Table, grid, picture
from protocols.synchronous import ic_from_bg
from protocols.synchronous._checks import require_given_proposal


class Process(Role):
    """A process that passes its proposal to interactive consistency, and decides by majority."""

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
        return layer_pane(self, "ic")


def setup(n: int = 4, m: int = 1, ic: Layers = Layers("synchronous/ic_from_bg")) -> Nodes:
    """Processes p1 to pn, configured to tolerate m traitors."""
    return processes(ic)


def processes(ic: Mapping[Pid, Role]) -> list[Process]:
    return [Process(pid, part) for pid, part in ic.items()]


def model(nodes: Nodes) -> Model:
    """Deciding by majority requires that most processes are loyal. The assumptions of the
    underlying interactive consistency protocol also apply.
    """
    minority = (len(nodes) - 1) // 2
    return Model(timing="rounds", crashes=minority, byzantine=minority, recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    return [(node.pid, Propose("RETREAT" if i == 1 else "ATTACK")) for i, node in enumerate(nodes)]


demo = Demo(
    experiment="first ask (`a`) p1 to propose RETREAT, then run (`r`). Which wins the tie?",
    answer=(
        "RETREAT. All get the same vector, with two entries for each value. Without a majority, "
        "each decides the fixed default, RETREAT (rule 3), so all break the tie in the same way."
    ),
    moves=["ask p1 Propose value=RETREAT", "run live 200"],
    lesson="red_least_value",
)


def _is_early(process: Process) -> bool:
    return ic_from_bg.is_before_round_one(process.ic)


agreed = agreement.agreement
unanimity = require_given_proposal(agreement.unanimity, Process, _is_early)
decided = agreement.decided


@picture(sees=[agreement.decisions])
def proposed_and_decided(system: System) -> Table:
    """The proposal and the decision of each loyal process."""
    pids = dict.fromkeys(node.pid for node in system.all(Role))
    cells: dict[tuple[str, Pid], object] = {
        ("decided", pid): d.value for pid, d in sorted(system.seen(agreement.decisions), key=repr)
    }
    cells |= {("proposed", pid): value for pid, value in agreement.proposed(system).items()}
    cells |= {("decided", p): Cell("faulty", "dim") for p in pids.keys() - agreement.loyal(system)}
    return grid("", ["proposed", "decided"], pids, cells)
