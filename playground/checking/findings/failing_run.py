"""An exception in a handler, with the run that leads to it."""

from collections.abc import Iterable

from playground.catalog.scenario import Scenario
from playground.checking.findings.counterexample import replay_actions, spell_action
from playground.checking.findings.folding import fold_run
from playground.checking.findings.saved_scenario import build_scenario
from playground.checking.model_checker.errors import Raised
from playground.core import Action
from playground.session.session import Session
from playground.text.errors import BadInput


class FailingRun(BadInput):
    """Raised when a handler fails during a search. The session's position is unchanged.

    run    the steps before the one that raises
    last   the action that raises
    trace  the run in the notation; the handler raised on its last line
    """

    def __init__(self, session: Session, raised: Raised, first: Iterable[Action] = ()) -> None:
        super().__init__(f"{session.protocol.name}: {raised}")
        *actions, self.last = *first, *raised.actions
        replayed = session.fork()
        replay_actions(replayed, actions)
        self.run = fold_run(replayed, session.state.step, None)
        self.trace = (*self.run.trace, spell_action(self.run.session, self.last))
        self._cause = str(raised)

    def scenario(self) -> Scenario:
        """Return the run up to the exception as a scenario."""
        title = f"How {self.run.session.protocol.name} fails"
        return build_scenario(self.run, title, f"Then {self.trace[-1]}: {self._cause}.")
