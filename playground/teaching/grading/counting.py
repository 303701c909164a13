"""Which steps of a solution count as moves, and which faults count against no budget.

Each function looks at the steps after `first`, up to and including `last`.
"""

from collections.abc import Iterable
from typing import assert_never

from playground.core import Ask, Corrupt, Crash, Drop, Envelope
from playground.core.assumptions import may_be_unsent
from playground.core.step import Step, perform
from playground.protocol.detector import Oracle
from playground.session.session import Session
from playground.session.transitions import CrashInStep, SessionAction
from playground.session.verbs import StepVerb, find_verb
from playground.values import Map, replace


def count_moves(session: Session, first: int, last: int, unsent_by: Iterable[str]) -> int:
    """Return the length of a solution, as a search would count it.

    `unsent_by` are the nodes that `find_unsent` names. The crash of each, with its lost messages,
    stands for a crash in the middle of a step, which is no move of its own.
    """
    actions = [session.history.action(step) for step in range(first + 1, last + 1)]
    moves = sum(1 for action in actions if _is_move(action))
    mid_round_crashes = sum(1 for pid in set(unsent_by) if Crash(pid) in actions)
    return moves + _count_late_crashes(session, first, last) - mid_round_crashes


def find_report(action: SessionAction) -> Oracle | None:
    """Return the failure detector's report that a step gives, if it gives one.

    A report of a protocol's own kind has the verb `ask`, but is graded like the built-in ones.
    """
    if isinstance(action, Ask) and isinstance(action.input, Oracle):
        return action.input
    return None


def _is_move(action: SessionAction) -> bool:
    verb = find_verb(action)
    match verb:
        case StepVerb.DELIVER | StepVerb.FIRE | StepVerb.CHOOSE | StepVerb.TICK | StepVerb.RECOVER:
            return True
        case StepVerb.ASK:
            return find_report(action) is None
        case StepVerb.CRASH:  # one in the middle of a step is part of that step
            return isinstance(action, Crash) and action.after is None
        case (
            StepVerb.DROP | StepVerb.DUPLICATE | StepVerb.HOLD | StepVerb.RELEASE
            | StepVerb.EDIT | StepVerb.REPLAY | StepVerb.FORGE | StepVerb.CORRUPT
            | StepVerb.SUSPECT | StepVerb.TRUST | StepVerb.LEADER
            | StepVerb.CUT | StepVerb.HEAL | StepVerb.ADVANCE | StepVerb.CLOCK
        ):  # fmt: skip
            return False
        case _:
            assert_never(verb)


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


def _count_late_crashes(session: Session, first: int, last: int) -> int:
    """Count the mid-step crashes that let the handler perform all its effects.

    Such a crash equals an ordinary crash after the step, so it counts as a separate move.
    """
    history = session.history
    count = 0
    for step, result in history.walk(first + 1, last):
        # A `CrashInStep` takes the previous step again, from the state before that one.
        is_redone = isinstance(history.action(step), CrashInStep)
        before = history.at(step - 2 if is_redone else step - 1).world
        hits_crash_point = any(each.pid in before.crash_points for each in result.step.node_steps)
        if (is_redone or hits_crash_point) and result.action is not None:
            uninterrupted = perform(replace(before, crash_points=Map()), result.action)
            if _count_effects(uninterrupted) == _count_effects(result.step):
                count += 1
    return count


def _count_effects(step: Step) -> int:
    return sum(1 for each in step.node_steps for _ in each.effects)
