"""Continues a run without faults and without new requests, until it reaches its goals."""

from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.model_checker.random_runs.safety import Check
from playground.core import Action, Deliver
from playground.protocol import Property

STEPS = 600
"""The number of steps that a run gets to reach its goals after each round of requests."""

DRAIN_STEPS = STEPS // 4
"""The steps after which a timer fires although messages remain, as they may never drain."""

IDLE_TIMEOUTS = 30
"""The number of consecutive timeouts without effect after which a run is considered stuck."""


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
        if missed and not give_owed_inputs(adversary):
            adversary.trigger_timeout(run.pids)
        quiet = quiet + 1 if run.bodies == before else 0
    return [goal.property for goal in missed]


def give_owed_inputs(adversary: Adversary) -> bool:
    """Give idle clients the inputs that their users owe. Return whether that changed a node."""
    run = adversary.run
    before = run.bodies[:]
    for ask in adversary.list_owed_inputs(run.pids):
        adversary.handle_event(ask)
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
