"""Pairs of inputs that a client joins with `then`, and sessions that submit them."""

from itertools import product
from random import Random

from playground.checking.fuzz.workload import vary_workload
from playground.core.client_programs import start_client
from playground.protocol import Input, Pid
from playground.session.session import Session
from tests.protocols.sweeps import PROTOCOLS

SETUPS = {"available/bayou": {"clients": 1}}
"""Set-ups with the roles that take requests and are absent by default."""


def start(name: str) -> Session:
    return Session(PROTOCOLS[name], SETUPS.get(name, {}))


def list_pairs(run: Session) -> list[tuple[Pid, Input, Input]]:
    """Return every pair of kinds of input, at the first node of each role that accepts any."""
    workload = [start_client(*ask) for ask in run.protocol.workload(run.nodes)]
    inputs = vary_workload(run, workload, workload)
    templates: dict[Pid, dict] = {}
    for request in (*inputs.repeats, *inputs.others):
        for template in request.templates:
            templates.setdefault(request.pid, {}).setdefault(template.kind, template)
    first = {type(run.world.nodes[pid]): pid for pid in reversed(templates)}
    random = Random(0)
    return [
        (pid, a.draw(random, 0), b.draw(random, 1))
        for pid in first.values()
        for a, b in product(templates[pid].values(), repeat=2)
    ]
