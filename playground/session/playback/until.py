"""Runs until a condition holds: `until p1.phase == done`, `until agreement violated` ...

The fair schedule is simulated ahead to count the steps. The executed command is then a plain `run
fifo N`, which a scenario can record.
"""

from collections.abc import Generator

from playground.core import CannotStep
from playground.notation import commands as c
from playground.session.playback.conditions import read
from playground.session.schedule import FairSchedule
from playground.session.session import Session
from playground.session.transitions import advance
from playground.session.verdicts import FairRun, find_due_report
from playground.text.errors import BadInput

MAX_STEPS = 5_000
"""How far to look ahead. It bounds the wait for a condition that never holds."""


def look_ahead(session: Session, wanted: str) -> Generator[int, None, c.RunCommand]:
    """Return the fair run after which the condition first holds, yielding the number of steps
    tried. Raises BadInput if the condition is invalid or never holds.
    """
    condition = read(session, wanted)
    condition.check_answer(is_met=True)
    if condition.holds(session.state):
        raise BadInput(f"this is already true: {condition.words}")
    state = session.state
    # A FairRun stops when the run repeats itself, but a counter in a field may still reach a value,
    # and the next round may complete a sequence of outputs.
    may_count = "." in wanted or "before" in wanted.split()
    run = FairSchedule() if may_count else FairRun(reports=False)
    for steps in range(1, MAX_STEPS + 1):
        action = run.next(state)
        if action is None:
            condition.check_answer(is_met=False)
            repeats = isinstance(run, FairRun) and run.period
            over = "the run only repeats itself" if repeats else "nothing can happen"
            unless = " unless a crash is reported, as by `finish`" if find_due_report(state) else ""
            raise BadInput(f"{wanted} never holds{unless}: after {steps - 1} events {over}")
        try:
            state = advance(state, action, session.monitor).state
        except CannotStep as error:
            raise BadInput(str(error)) from error
        if condition.holds(state):
            return c.RunCommand("fifo", steps)
        yield steps
    condition.check_answer(is_met=False)
    raise BadInput(f"{wanted} does not hold within {MAX_STEPS:,} events of the fair schedule")
