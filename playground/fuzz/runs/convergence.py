"""Continues a run without faults, to see whether it still reaches its goals.

Rules
-----

`converge` takes a run through these phases:

1. The faults stop. Pending choices are made, crashed nodes recover unless the model tolerates their
   absence or forbids recovery, and what is left of the workload is submitted.
2. The goals that the protocol still owes are selected. None is owed if more nodes have failed than
   the model allows at once, or if all clients are down. A goal is not owed after a fault that it
   names as an excuse, and a workload goal is not owed after inputs beyond the workload.
3. The oracles report the truth, and the run settles: messages are delivered, and a random timer
   fires whenever they have drained or have used up their share of the steps. Users give the inputs
   that they owe. A goal that is missed now is a *hang*.
4. The clients make new requests, and the run settles again. If a goal is missed then, there are up
   to RETRIES more rounds of requests.

A goal that is missed in the first round of requests and in every later one is a *stall*. If no
request is possible, every hang is one. `playground.fuzz.runs.hangs` judges the other hangs, since a
request can also wake a protocol that should not have needed it.

Theory of operation
-------------------

A protocol promises progress only once failures stop and failure detectors are accurate, so phases
1 to 3 set up those conditions. Phase 4 guards against two mistakes. A goal such as "all requests
are answered" may hold in a system that can serve no further request, so even a run that reached its
goals gets one. And a request may be lost by design, so a stuck run gets several. A workload goal
that phase 3 reached is left out of phase 4, because any further request would undo it.

The random numbers have a fixed seed, and all limits count steps. So the result depends on the run
alone, and the shrinker can repeat it.

Limits
------

This is a fast filter, not a proof in either direction. It tries one finite schedule, and timers in
random order can starve a correct protocol. So the fuzzer reports a stall only if the live schedule
misses the goal as well, and calls it a dead end only if an exhaustive search agrees
(`fuzz.hang_reduction`). A goal counts as reached once it holds at any pause in the deliveries.
A run with a pending crash point is not judged, since its faults have not stopped.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from random import Random
from typing import NamedTuple

from playground.core import Action, Ask, Crash, Deliver
from playground.core.client_programs import owed_input
from playground.core.past import list_excuses
from playground.fuzz.runs.adversary import Adversary
from playground.fuzz.runs.inputs import AskTemplate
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

DRAIN_STEPS = STEPS // 4
"""The steps after which a timer fires although messages remain, as they may never drain."""

IDLE_TIMEOUTS = 30
"""The number of consecutive timeouts without effect after which a run is considered stuck."""

RETRIES = 2
"""The number of rounds of new requests after the first. A request may be lost by design, as when it
is forwarded to a former leader.
"""

FIRST_SERIAL = 20
"""The first serial number of new requests, above those used while there were faults."""


class Stall(NamedTuple):
    """A goal that a run did not reach.

    faulty    the run until the faults stopped, with the final recoveries
    requests  the rounds of inputs that followed
    """

    goal: Property
    faulty: tuple[Action, ...]
    requests: tuple[tuple[Ask, ...], ...]


class Hang(NamedTuple):
    """A goal that a run did not reach before any further request.

    faulty   the run until the faults stopped, with the final recoveries
    settled  the run until it had settled, which begins with `faulty`
    bodies   the numbers of the nodes' states then
    """

    goal: Property
    faulty: tuple[Action, ...]
    settled: tuple[Action, ...]
    bodies: tuple[int, ...]


class Convergence(NamedTuple):
    """What became of a run's goals.

    requests    the rounds of inputs that followed the hangs
    is_checked  the run owed some goal
    """

    hangs: tuple[Hang, ...] = ()
    stall: Stall | None = None
    requests: tuple[tuple[Ask, ...], ...] = ()
    is_checked: bool = True

    def find_hang(self, name: str) -> Hang | None:
        return next((hang for hang in self.hangs if hang.goal.name == name), None)


def stall(run: Run, limits: Limits) -> Stall | None:
    """Stop the faults, continue `run` in place, and return a goal that stays unreached."""
    return converge(run, limits).stall


def converge(run: Run, limits: Limits, *, retry: bool = True) -> Convergence:
    """Stop the faults, and continue `run` in place. Without `retry`, make no further requests."""
    if any(run.body(pid).crash_point is not None for pid in run.pids):
        return Convergence(is_checked=False)
    adversary = Adversary(run, limits, Random(0))
    _stop_faults(adversary)
    owed = _list_owed_goals(run, limits)
    if not (owed and _expects_progress(adversary)):
        return Convergence(is_checked=False)
    faulty = tuple(run.log)
    for report in _list_accurate_reports(run, limits):
        adversary.handle_event(report)
    missed = settle(adversary, owed)
    hangs = tuple(Hang(goal, faulty, tuple(run.log), tuple(run.bodies)) for goal in missed)
    if not retry:
        return Convergence(hangs)
    of_workload = limits.plan.workload_goals
    # Phase 4 leaves out the workload goals that were reached, since a request would undo them.
    retested = [g for g in owed if g.property.name not in of_workload or g.property in missed]
    missed, requests = _retry(adversary, retested, missed)
    if not missed:
        return Convergence(hangs, None, requests)
    # Further requests would undo a workload goal, so its stall is replayed without them.
    stalled = Stall(missed[0], faulty, () if missed[0].name in of_workload else requests)
    return Convergence(hangs, stalled, requests)


def _stop_faults(adversary: Adversary) -> None:
    """Make the pending choices, recover the nodes that are needed, and finish the workload."""
    run = adversary.run
    for pid in run.pids:
        adversary.choose(pid)
    for pid in sorted(run.down - adversary.limits.may_stay_down):
        adversary.recover(pid)
    # A new adversary takes the whole workload to be unasked, but the run has had a part of it.
    asked = Counter(action for action in run.log if isinstance(action, Ask))
    adversary.unasked = list((Counter(adversary.unasked) - asked).elements())
    adversary.ask_workload()
    if any(ask.pid not in run.down and run.body(ask.pid).program for ask in adversary.unasked):
        # A client is busy with another request. A goal may need its part of the workload.
        settle(adversary, run.checker.goals)
        adversary.ask_workload()


def _list_owed_goals(run: Run, limits: Limits) -> list[Check]:
    """Return the goals that neither the run's faults nor its inputs excuse."""
    excuses = _list_run_excuses(run)
    plan = limits.plan
    goals = [goal for goal in run.checker.goals if not goal.property.excuses & excuses]
    if plan.inputs.is_exceeded_by(run.log):
        return [goal for goal in goals if goal.property.name not in plan.workload_goals]
    return goals


def _retry(
    adversary: Adversary, goals: list[Check], missed: list[Property]
) -> tuple[list[Property], tuple[tuple[Ask, ...], ...]]:
    """Submit rounds of new requests. Return the goals that stay missed, and the rounds.

    `missed` holds the goals that were missed before. The first round may add to them.
    """
    adversary.serial = FIRST_SERIAL
    rounds = []
    for attempt in range(1 + RETRIES):
        if asks := _submit_round(adversary, is_stuck=bool(missed), is_last=attempt == RETRIES):
            rounds.append(asks)
            missed_now = settle(adversary, goals)
            # After the first round, only a goal that every round has missed stays in the list.
            missed = [goal for goal in missed_now if attempt == 0 or goal in missed]
        if not missed:
            break
    return missed, tuple(rounds)


def _submit_round(adversary: Adversary, is_stuck: bool, is_last: bool) -> tuple[Ask, ...]:
    """Give new requests to the nodes that run no client program, and return those taken."""
    run = adversary.run
    mark = len(run.log)
    for request in _choose_round(adversary, is_stuck, is_last):
        if run.body(request.pid).program is None:
            adversary.request(request)
    return tuple(action for action in run.log[mark:] if isinstance(action, Ask))


def _list_run_excuses(run: Run) -> set[Excuse]:
    """Return the kinds of fault that the run has had, which some goals accept as an excuse."""
    return list_excuses(run.log, run.runner.start.down, run.down, run.corrupt)


def _find_suspected(run: Run) -> set[Pid]:
    """Return the nodes that a failure detector has accused at any time."""
    asked = (action.input for action in run.log if isinstance(action, Ask))
    return {each.who for each in asked if isinstance(each, Accuse)}


def _expects_progress(adversary: Adversary) -> bool:
    """Return whether progress is required. It is not if all clients are down, or if more nodes have
    crashed than may be down at once: the core cannot tell whether one is still recovering.
    """
    limits = adversary.limits
    run = adversary.run
    inputs = limits.plan.inputs
    crashed = {action.pid for action in run.log if isinstance(action, Crash)}
    suspected = _find_suspected(run)  # the others may have excluded them, as if they had crashed
    if not limits.tolerates(crashed | limits.plan.start.down | suspected | run.corrupt):
        return False
    clients = {ask.pid for ask in inputs.workload} | {request.pid for request in inputs.repeats}
    return not clients or not clients <= run.down


def _choose_round(adversary: Adversary, is_stuck: bool, is_last: bool) -> list[AskTemplate]:
    """Return the requests of one round. A run `is_stuck` if it has missed a goal so far.

    not stuck          the first repeatable request, to see that the system still serves one
    stuck              all repeatable requests
    stuck, last round  also the inputs without arguments, which often stand for a user's timeout

    A stuck system gets no request that would make its client abandon the one that it waits for.
    """
    requests = _list_repeatable_requests(adversary, is_last)
    if not is_stuck:
        return requests[:1]
    if is_last:
        others = adversary.limits.plan.inputs.others
        requests += [request for request in others if not request.templates[0].fields]
    return [request for request in requests if not is_one_at_a_time(request.kind)]


def _list_repeatable_requests(adversary: Adversary, is_last: bool) -> list[AskTemplate]:
    """Return the workload's requests at its own clients. Their peers are asked too if a client is
    down, or in the last round after a fault, from which a node may only catch up by asking.
    """
    run = adversary.run
    inputs = adversary.limits.plan.inputs
    requests = [request for request in inputs.repeats if request.pid not in run.down]
    clients = {ask.pid for ask in inputs.workload}
    are_clients_up = bool(clients) and clients.isdisjoint(run.down)
    if not are_clients_up or (is_last and _list_run_excuses(run)):
        return requests
    return [request for request in requests if request.pid in clients]


def _list_accurate_reports(run: Run, limits: Limits) -> Iterator[Ask]:
    """Yield the reports of accurate oracles, for every user that is up.

    Each kind of oracle gets only its own kind of report: `Appoint` names the first of its users
    that is up, `Accuse` and `Clear` say who is down and who is not, and `NewView` lists those that
    are up.
    """
    faulty = run.down | _find_suspected(run)
    for kind, users in limits.oracle_users.items():
        subjects = [pid for pid in limits.processes if pid in users or pid in faulty]
        up = [pid for pid in users if pid not in run.down]
        truths: list[Input] = [Appoint(pid) for pid in up[:1]]
        truths += [Accuse(pid) if pid in run.down else Clear(pid) for pid in subjects]
        truths.append(NewView(tuple(up)))
        reports = [report for report in truths if type(report) is kind]
        yield from (Ask(pid, report) for pid in up for report in reports)


def settle(adversary: Adversary, goals: list[Check]) -> list[Property]:
    """Run with messages faster than timers, and return the goals that never held.

    Each pass delivers the messages, checks the goals, and then gives the inputs that users owe or,
    if those change nothing, fires a timer.
    """
    run = adversary.run
    missed = goals
    end = len(run.log) + STEPS + len(run.network)  # a backlog does not use up the STEPS
    quiet = 0  # the passes in a row in which no node has changed
    while missed and len(run.log) < end and quiet < IDLE_TIMEOUTS:
        before = run.bodies[:]
        _drain(adversary, min(end, len(run.log) + DRAIN_STEPS))
        state = run.snapshot()
        missed = [goal for goal in missed if not goal.holds(state)]
        if missed and not _give_owed_inputs(adversary):
            adversary.trigger_timeout(run.pids)
        quiet = quiet + 1 if run.bodies == before else 0
    return [goal.property for goal in missed]


def _give_owed_inputs(adversary: Adversary) -> bool:
    """Give idle clients the inputs that their users owe. Return whether that changed a node."""
    run = adversary.run
    before = run.bodies[:]
    for pid in adversary.limits.owing_nodes:
        body = run.body(pid)
        is_idle = not (body.down or body.program or pid in run.corrupt)
        if is_idle and (owed := owed_input(body.role)) is not None:
            adversary.handle_event(Ask(pid, owed))
    return run.bodies != before


def _drain(adversary: Adversary, end: int) -> None:
    """Deliver messages and continue clients, until nothing is left or the run has `end` steps.

    The length is checked only between batches, so the last batch may go beyond `end`.
    """
    run = adversary.run
    while len(run.log) < end:
        events: list[Action] = [ask for pid in run.pids if (ask := run.next_input(pid))]
        events += [Deliver(e) for e in run.network if e.dst not in run.down]
        handled = [event for event in events if adversary.handle_event(event)]
        if not handled:
            return
