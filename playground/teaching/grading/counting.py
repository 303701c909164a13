"""Which steps of a solution count as moves, and which faults count against no budget."""

from __future__ import annotations

from playground.core import Corrupt, Drop, Envelope
from playground.core.assumptions import may_be_unsent
from playground.core.step import Step, perform
from playground.session.session import Session
from playground.session.transitions import CrashInStep
from playground.values import Map, replace

MOVE_VERBS = ("deliver", "fire", "tick", "crash", "recover", "choose", "ask")


def is_move(line: str) -> bool:
    """Check whether a command counts towards the length of a solution.

    A crash in the middle of a step does not count separately from that step.
    """
    return line.split()[0] in MOVE_VERBS and not (line.startswith("crash") and " after=" in line)


def find_unsent(session: Session, first: int, last: int) -> dict[int, str]:
    """Return the steps that drop a message of a node that has crashed in a round, with that node.

    Such a loss is part of the crash, which then counts like one in the middle of a step.
    """
    return {
        step: result.action.envelope.src
        for step, result in session.history.walk(first + 1, last)
        if isinstance(result.action, Drop)
        and may_be_unsent(result.state.world, result.action.envelope)
    }


def find_free_treason(session: Session, first: int, last: int) -> set[int]:
    """Return the steps in which a traitor withholds its message, or changes its strategy.

    Neither is a further fault. `count_forgeries` counts what a strategy sends.
    """
    free = set()
    traitors = session.history.at(first).world.corrupt
    for step, result in session.history.walk(first + 1, last):
        match result.action:
            case Drop(Envelope(src=pid)) | Corrupt(pid=pid) if pid in traitors:
                free.add(step)
        traitors = result.state.world.corrupt
    return free


def count_late_crashes(session: Session, first: int, last: int) -> int:
    """Count the mid-step crashes after step `first` that let the handler perform all its effects.

    Such a crash equals an ordinary crash after the step, so it counts as a separate move.
    """
    history = session.history
    count = 0
    for step, result in history.walk(first + 1, last):
        again = isinstance(history.action(step), CrashInStep)
        before = history.at(step - 2 if again else step - 1).world
        interrupted = again or any(
            each.pid in before.crash_points for each in result.step.node_steps
        )
        if interrupted and result.action is not None:
            whole = perform(replace(before, crash_points=Map()), result.action)
            count += _count_effects(whole) == _count_effects(result.step)
    return count


def _count_effects(step: Step) -> int:
    return sum(1 for each in step.node_steps for _ in each.effects)
