"""C from BG: consensus from Byzantine generals, through interactive consistency.

Each general sends its proposal as the commander of its own instance (`ic_from_bg`). Then all
generals choose from the resulting vector by the same rule (`c_from_ic`).

Promise  Agreement (C1) and unanimity (C2), as in `c_from_ic`.
Model    That of the inner protocol, `synchronous/om` by default.
Cost     n times the messages of the inner protocol, in the same number of rounds: 36 messages for
         OM(1) with 4 generals.
Source   Pease, Shostak and Lamport, "Reaching Agreement in the Presence of Faults" (1980); Chase,
         "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
Aliases  consensus from BG
"""

from playground.protocol import Layers, Nodes
from protocols.synchronous import c_from_ic
from protocols.synchronous.c_from_ic import Process
from protocols.synchronous.ic_from_bg import generals


def setup(n: int = 4, m: int = 1, bg: Layers = Layers("synchronous/om")) -> Nodes:
    """Processes p1 to pn, configured to tolerate m traitors."""
    return [Process(general.pid, general) for general in generals(bg)]


model = c_from_ic.model
workload = c_from_ic.workload

agreed = c_from_ic.agreed
unanimity = c_from_ic.unanimity
decided = c_from_ic.decided
proposed_and_decided = c_from_ic.proposed_and_decided
