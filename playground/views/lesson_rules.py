"""When a script shows the rules of its protocols, on the screen and as text."""

from collections.abc import Sequence
from pathlib import Path

from playground.catalog.comparison import Comparison, ComparisonStep
from playground.catalog.course import CoursePlace
from playground.catalog.introductions import find_introduced
from playground.catalog.parts import Numbering
from playground.catalog.scenario import Scenario, ScenarioStep
from playground.session.session import Session
from playground.views.rules import RuleSheet, collect_lane_sheets, collect_sheets


class LessonRules:
    """The rules in one script. Positions count its tables, as in `Numbering`."""

    def __init__(
        self,
        script: Scenario | Comparison,
        run: Session | dict[str, Session],
        path: Path,
        place: CoursePlace | None,
    ) -> None:
        """`run` is a scenario's session or a comparison's lanes. `path` is the script's file,
        and `place` its position in a course.
        """
        self._script = script
        self._run = run
        self._path = path
        self._place = place
        numbering = Numbering(script.step)
        self.due = min(numbering.count(script.rules_after), numbering.last)
        """The position before which no rules are shown."""
        self.due_step = numbering.number(self.due)
        steps: Sequence[ScenarioStep | ComparisonStep] = script.step
        asking = [position for position, step in enumerate(steps, 1) if step.ask]
        self._last_question = max(asking, default=0)

    def list_all(self, answered: int, solved: bool = False) -> list[RuleSheet]:
        """Return all rules, for a reader who knows the answers up to position `answered`."""
        is_task = isinstance(self._script, Scenario) and self._script.challenge is not None
        # A bug's description could give away a challenge's solution, or a later question's answer.
        discreet = not solved if is_task else answered < self._last_question
        if isinstance(self._run, dict):
            return collect_lane_sheets(self._run, discreet)
        return collect_sheets(self._run, discreet)

    def list_introduced(self) -> list[RuleSheet]:
        """Return the rules that the script shows unasked, once they are due."""
        sheets = self.list_all(self.due) if self._script.step else []
        introduced = find_introduced(self._path, self._place) if sheets else ()
        return [sheet for sheet in sheets if sheet.protocol in introduced]
