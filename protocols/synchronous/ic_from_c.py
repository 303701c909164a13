"""IC from C: interactive consistency from one consensus instance per general.

Consensus solves Byzantine generals (`bg_from_c`), which in turn solves interactive consistency
(`ic_from_bg`).

Promise  Vector Agreement (V1) and Vector Validity (V2), as in `ic_from_bg`.
Model    That of the inner protocol, `synchronous/c_from_ic` by default, which closes the cycle of
         reductions.
Rules    1. In round 1, each general sends its proposal to all others in an Order, and takes it as
            its own entry of the vector.
         2. From round 2 on, all generals run n instances of consensus (C) in parallel, one for each
            general's entry.
         3. In its own instance, a general proposes its own value. In each other instance, it
            proposes the value that it received from that general in round 1, or RETREAT if it
            received none.
         4. It takes the decisions of those other instances as the other entries, and outputs the
            vector once it is complete.
Cards    Until an instance decides, its entry is the initial of the general's proposal to it.
Cost     For each of the n generals, n-1 messages and one run of the inner protocol; one round more
         than the inner protocol.
Source   Pease, Shostak and Lamport, "Reaching Agreement in the Presence of Faults" (1980); Chase,
         "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
Aliases  IC from consensus
"""

from playground.protocol import Layers, Pid, System, agreement
from playground.protocol.demos import Demo
from playground.protocol.pictures import Cell, Table, grid, picture
from protocols.synchronous import bg_from_c, ic_from_bg
from protocols.synchronous.ic_from_bg import General


def setup(n: int = 4, m: int = 1, c: Layers = Layers("synchronous/c_from_ic")) -> list[General]:
    """Generals p1 to pn, configured to tolerate m traitors."""
    inner = bg_from_c.generals(c, tuple(c))
    return ic_from_bg.generals({general.pid: general for general in inner})


model = ic_from_bg.model
workload = ic_from_bg.workload

one_vector = ic_from_bg.one_vector
truth = ic_from_bg.truth
learned = ic_from_bg.learned


@picture(sees=[agreement.vectors])
def knowledge(system: System) -> Table:
    """The vector that each general has learned; ? only proposed, and not yet decided."""
    generals = [*dict.fromkeys(general.pid for general in system.all(General))]
    cells: dict[tuple[Pid, Pid], Cell] = {}
    for general in system.all(General):
        for leader, instance in general.led_by.items():
            if isinstance(instance, bg_from_c.General) and (value := instance.get_proposal()):
                cells[general.pid, leader] = Cell(f"{value} ?", "dim")
    for pid, vector in sorted(system.seen(agreement.vectors), key=repr):
        for leader, value in vector.values.items():
            cells[pid, leader] = Cell(value, "strong" if value == "ATTACK" else "")
    return grid("learned of", generals, generals, cells)


demo = Demo(
    speed=20,
    experiment="in round 1, drop p1's Order to p2; run (`r`). Does p2 learn p1's value?",
    answer=(
        "Yes. p2 has received nothing, so it proposes RETREAT for p1's entry (rule 3), but the "
        "other three propose ATTACK. The consensus used here follows the majority, and p2 takes "
        "its decision as the entry (rule 4)."
    ),
    moves=[1, "drop Order p1>p2", "run live 200"],
    lesson="ic_by_consensus",
)
