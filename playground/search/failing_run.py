"""An exception in a handler, with the run that leads to it."""

from __future__ import annotations

from collections.abc import Iterable

from playground.catalog.scenario import Scenario
from playground.core import Action
from playground.model_checker.errors import Raised
from playground.search.counterexample import (
    build_scenario,
    narrate_steps,
    replay_actions,
    spell_action,
    trace_lines,
)
from playground.session.session import Session
from playground.text.errors import BadInput


class FailingRun(BadInput):
    """Raised when a handler fails during a search. The session's position is unchanged.

    trace      the run in the notation; the handler raised on its last line
    sentences  the narration of each line but the last
    lesson     the run up to the failure, as a scenario
    """

    def __init__(self, session: Session, raised: Raised, first: Iterable[Action] = ()) -> None:
        super().__init__(f"{session.protocol.name}: {raised}")
        here = session.state.step
        actions = (*first, *raised.actions)
        steps = replay_actions(session, actions[:-1])
        last = spell_action(session, actions[-1])
        self.trace = (*trace_lines(session, steps), last)
        self.sentences = tuple(narrate_steps(session, steps))
        self.lesson: Scenario = build_scenario(
            session, steps, f"How {session.protocol.name} fails", f"Then {last}: {raised}."
        )
        session.history.go(here)
