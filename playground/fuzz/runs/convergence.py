"""Continues a run without faults, to see whether it still reaches its goals.

This is a fast filter that fires timers in random order. A missed goal is reported only if the live
schedule misses it as well.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from random import Random
from typing import NamedTuple

from playground.core import Action, Ask, Crash, Deliver, Drop
from playground.fuzz.runs.adversary import Adversary
from playground.fuzz.runs.inputs import Request
from playground.fuzz.runs.limits import Limits
from playground.model_checker.walks.runner import Run
from playground.model_checker.walks.safety import Check
from playground.protocol import Input, Pid, Property
from playground.protocol.detector import Accuse, Appoint, Clear
from playground.protocol.membership import NewView
from playground.protocol.properties import Excuse
from playground.protocol.replies import is_one_at_a_time

STEPS = 600
"""The number of steps that a run gets to reach its goals after each round of requests."""

QUIET = 30
"""The number of consecutive timeouts without effect after which a run is considered stuck."""

RETRIES = 2
"""The number of rounds of new requests after the first. A request may be lost by design, as when it
is forwarded to a former leader.
"""

SERIAL = 20
"""The first serial number of new requests, above those used while there were faults."""


class Stall(NamedTuple):
    """A goal that a run did not reach.

    faulty    the run until the faults stopped, with the final recoveries
    requests  the rounds of inputs that followed
    """

    goal: Property
    faulty: tuple[Action, ...]
    requests: tuple[tuple[Ask, ...], ...]


def stall(run: Run, limits: Limits) -> Stall | None:
    """Stop the faults and return a goal that stays unreached.  The result depends on the run alone,
    so the shrinker can repeat it."""
    if any(run.body(pid).crash_point is not None for pid in run.pids):
        return None
    adversary = Adversary(run, limits, Random(0))
    for pid in run.pids:
        adversary.choose(pid)
    for pid in sorted(run.down - _tolerated(limits)):
        adversary.recover(pid)
    asked = Counter(action for action in run.log if isinstance(action, Ask))
    adversary.unasked = list((Counter(adversary.unasked) - asked).elements())
    adversary.ask_workload()
    excuses = _excuses(run)
    goals = [goal for goal in run.checker.goals if not goal.property.excuses & excuses]
    general = [goal for goal in goals if goal.property.name not in limits.plan.workload_goals]
    if limits.plan.inputs.exceeded_by(run.log):
        goals = general
    if not (goals and _expects_progress(adversary)):
        return None
    faulty, rounds = tuple(run.log), []
    for report in _reports(run, limits):
        adversary.event(report)
    missed = settle(adversary, goals)
    goals = [goal for goal in goals if goal in general or goal.property in missed]
    adversary.serial = SERIAL
    for attempt in range(1 + RETRIES):
        mark = len(run.log)
        for request in _new_requests(adversary, bool(missed), last=attempt == RETRIES):
            if run.body(request.pid).program is None:
                adversary.request(request)
        if new := tuple(action for action in run.log[mark:] if isinstance(action, Ask)):
            rounds.append(new)
            missed = [goal for goal in settle(adversary, goals) if not attempt or goal in missed]
        if not missed:
            return None
    retries = () if missed[0].name in limits.plan.workload_goals else tuple(rounds)
    return Stall(missed[0], faulty, retries)


def _excuses(run: Run) -> set[Excuse]:
    kinds = {type(action.input if isinstance(action, Ask) else action) for action in run.log}
    happened: dict[Excuse, object] = {
        "crash": Crash in kinds or run.runner.start.down,
        "permanent crash": run.down,
        "loss": Drop in kinds,
        "suspicion": Accuse in kinds,
        "traitor": run.corrupt,
    }
    return {excuse for excuse, found in happened.items() if found}


def _tolerated(limits: Limits) -> frozenset[Pid]:
    """Return the nodes that may stay down: those whose role tolerates a minority of failures. A
    lone coordinator or proposer may block all others until it recovers.
    """
    nodes = limits.plan.start.nodes
    peers = Counter(type(nodes[pid]) for pid in limits.counted)
    most = limits.model.crashes + limits.byzantine
    return frozenset(pid for pid in limits.counted if 2 * most < peers[type(nodes[pid])])


def _expects_progress(adversary: Adversary) -> bool:
    """Return whether progress is required. It is not if all clients are down, or if more nodes have
    crashed than may be down at once: the core cannot tell whether one is still recovering.
    """
    inputs, run = adversary.limits.plan.inputs, adversary.run
    limits = adversary.limits
    crashed = {
        action.pid for action in run.log if isinstance(action, Crash)
    } | limits.plan.start.down
    asked = (action.input for action in run.log if isinstance(action, Ask))
    crashed |= {each.who for each in asked if isinstance(each, Accuse)}  # they may be excluded
    if len((crashed | run.corrupt) & limits.counted) > run.model.crashes + limits.byzantine:
        return False
    clients = {ask.pid for ask in inputs.workload} | {request.pid for request in inputs.repeats}
    return not clients or not clients <= run.down


def _new_requests(adversary: Adversary, stuck: bool, last: bool) -> list[Request]:
    """Return one request for a healthy system, and the whole workload for one that is stuck.

    A client that waits for an answer keeps waiting, as a new request would abandon the old one.
    The last attempt adds inputs without arguments, which often stand for a user's timeout.
    After a fault it also asks the clients' peers, which may have to catch up by asking.
    """
    run, inputs = adversary.run, adversary.limits.plan.inputs
    requests = [r for r in inputs.repeats if r.pid not in run.down]
    clients = {ask.pid for ask in inputs.workload}
    if clients and clients.isdisjoint(run.down) and not (last and _excuses(run)):
        requests = [r for r in requests if r.pid in clients]
    if not stuck:
        return requests[:1]
    if last:
        requests += [r for r in inputs.others if not r.templates[0].fields]
    return [r for r in requests if not is_one_at_a_time(r.templates[0].kind)]


def _reports(run: Run, limits: Limits) -> Iterator[Ask]:
    """Yield the reports of accurate oracles."""
    for kind, takers in limits.takers.items():
        up = [pid for pid in takers if pid not in run.down]
        reports: list[Input] = [Appoint(pid) for pid in up[:1]]
        reports += [Accuse(pid) if pid in run.down else Clear(pid) for pid in takers]
        reports.append(NewView(tuple(up)))
        yield from (Ask(pid, report) for pid in up for report in reports if type(report) is kind)


def settle(adversary: Adversary, goals: list[Check]) -> list[Property]:
    """Run with messages faster than timers, and return the goals that never held."""
    run = adversary.run
    missed, end, quiet = goals, len(run.log) + STEPS + len(run.network), 0
    while missed and len(run.log) < end and quiet < QUIET:
        before = run.bodies[:]
        _drain(adversary, min(end, len(run.log) + STEPS // 4))
        state = run.snapshot()
        if missed := [goal for goal in missed if not goal.holds(state)]:
            adversary.timeout(run.pids)
        quiet = quiet + 1 if run.bodies == before else 0
    return [goal.property for goal in missed]


def _drain(adversary: Adversary, end: int) -> None:
    run = adversary.run
    while len(run.log) < end:
        events: list[Action] = [ask for pid in run.pids if (ask := run.next_input(pid))]
        events += [Deliver(e) for e in run.network if e.dst not in run.down]
        if not sum(map(adversary.event, events)):
            return
