"""The narration and the questions of a comparison's script."""

from __future__ import annotations

from playground.catalog.scenario import Question
from playground.teaching.compare.lanes import SideBySide
from playground.text.english import join_words
from playground.text.markdown import parse_paragraphs
from playground.text.styled_text import Line, line, make_visible
from playground.tui.session.divergence import CONTRADICTION_LINE, divergence_line
from playground.tui.session.narration_text import conclusion_lines
from playground.tui.session.questions import Questions
from playground.views.hues import Hues


class ComparisonNarrator(Questions):
    def __init__(self, side_by_side: SideBySide) -> None:
        super().__init__()
        self._lanes = side_by_side
        self.hues = Hues(side_by_side.list_commands())
        for session in side_by_side.sessions.values():
            self.hues.complete(session.protocol)

    @property
    def left(self) -> int | None:
        """The number of steps executed before the comparison diverged from its script, or None."""
        return next((n for n, turn in enumerate(self._lanes.turns) if not turn.complete), None)

    @property
    def withheld(self) -> Line:
        if self.left is not None:
            return divergence_line()
        met = all(e.ok for row in self._lanes.rows[-1:] for _, e in row.expectations)
        return () if met else CONTRADICTION_LINE

    def _describe_last_turn(self) -> Line:
        lanes = self._lanes
        turn = lanes.turns[-1]
        commands = lanes.comparison.step[lanes.done - 1].do if turn.complete else []
        done = " · ".join(commands) or turn.heading.replace("\n", " · ")
        return line(("in all lanes: ", "dim"), (make_visible(done), "code"))

    def current_text(self) -> list[Line]:
        """Return the current step's narration or, before the first step, the lanes' names."""
        if reason := self.withheld:
            return [self._describe_last_turn(), reason]
        comparison, done = self._lanes.comparison, self._lanes.done
        if self.concluded:
            return conclusion_lines(self._lesson)
        if not done:
            return [line(make_visible(f"One script runs on {join_words(self._lanes.sessions)}."))]
        return parse_paragraphs(comparison.step[done - 1].say)

    @property
    def _is_over(self) -> bool:
        return self._lanes.over

    @property
    def _lesson(self) -> str:
        return self._lanes.comparison.lesson

    def _question(self) -> tuple[Question | None, int]:
        done = self._lanes.done
        if not done or self.withheld or self.wave:
            return None, 0
        return self._lanes.comparison.step[done - 1].ask, done
