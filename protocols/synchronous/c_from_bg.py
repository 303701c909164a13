"""C from BG: consensus from Byzantine generals, through interactive consistency.

Promise  Agreement (C1) and unanimity (C2), as in `c_from_ic`.
Model    That of the inner protocol, `synchronous/om` by default.
Rules    1. Each general is the commander of its own instance of Byzantine generals (BG), in which
            it orders its proposal. In all other instances it is a lieutenant.
         2. The n instances run in parallel. Their decisions form a vector, with one entry for each
            general.
         3. Once its vector is complete, a general decides the value that more than half of the
            entries hold, or RETREAT if there is none.
Why      Rules 1 and 2 give all loyal generals the same vector (`ic_from_bg`), and rule 3 chooses
         from it deterministically (`c_from_ic`).
Cost     n times the messages of the inner protocol, in the same number of rounds: 36 messages for
         OM(1) with 4 generals.
Source   Pease, Shostak and Lamport, "Reaching Agreement in the Presence of Faults" (1980); Chase,
         "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
Aliases  consensus from BG
"""

from playground.protocol import Layers, Nodes
from playground.protocol.demos import Demo
from protocols.synchronous import c_from_ic
from protocols.synchronous.c_from_ic import Process
from protocols.synchronous.ic_from_bg import generals


def setup(n: int = 4, m: int = 1, bg: Layers = Layers("synchronous/om")) -> Nodes:
    """Processes p1 to pn, configured to tolerate m traitors."""
    return [Process(general.pid, general) for general in generals(bg)]


model = c_from_ic.model
workload = c_from_ic.workload

demo = Demo(
    experiment="crash p4 before round 1, then run (`r`). Does ATTACK keep its majority?",
    answer=(
        "No. The silent p4's instance decides the default, RETREAT, so the vector has two entries "
        "for each value, and all decide RETREAT (rule 3). That is valid, since the running "
        "processes did not all propose ATTACK."
    ),
    moves=["crash p4", "run live 200"],
    lesson="c_by_orders",
)

agreed = c_from_ic.agreed
unanimity = c_from_ic.unanimity
decided = c_from_ic.decided
proposed_and_decided = c_from_ic.proposed_and_decided
