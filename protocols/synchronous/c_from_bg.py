"""C from BG: consensus by way of interactive consistency.

Each general orders what it proposes, in an instance of its own (`ic_from_bg`), and then everybody
chooses from all orders by the same rule (`c_from_ic`).

Promise  C1 and C2, as `c_from_ic`.
Model    That of the inner protocol, `synchronous/om` by default.
Cost     n times that of the inner protocol, in as many rounds: 36 messages for OM(1) of 4.
Source   Pease, Shostak and Lamport, "Reaching Agreement in the Presence of Faults" (1980); Chase,
         "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
"""

from playground.protocol import Layers, Nodes
from protocols.synchronous import c_from_ic
from protocols.synchronous.c_from_ic import Process
from protocols.synchronous.ic_from_bg import generals


def setup(n: int = 4, m: int = 1, bg: Layers = Layers("synchronous/om")) -> Nodes:
    """Processes p1 to pn, prepared for m traitors."""
    return [Process(general.pid, general) for general in generals(bg)]


model = c_from_ic.model
workload = c_from_ic.workload

agreed = c_from_ic.agreed
unanimity = c_from_ic.unanimity
decided = c_from_ic.decided
