"""The narration and the questions of a comparison's script."""

from itertools import takewhile

from playground.catalog.catalog import ProtocolFile
from playground.catalog.course import CoursePlace
from playground.catalog.scenario import Question
from playground.player.divergence import CONTRADICTION_LINE, divergence_line
from playground.player.narration_text import conclusion_lines
from playground.player.rule_pages import RulesNarrator, find_opening
from playground.teaching.compare.joined_turns import JoinedTurns
from playground.teaching.compare.lane_command import LaneTurn
from playground.teaching.compare.lanes import PLAY_ON, SideBySide
from playground.text.english import format_count, join_words
from playground.text.markdown import parse_paragraphs
from playground.text.styled_text import Line, line, make_visible
from playground.views.hues import Hues
from playground.views.lesson_rules import LessonRules
from playground.views.rules import RuleSheet


class ComparisonNarrator(RulesNarrator):
    _rules: LessonRules

    def __init__(self, side_by_side: SideBySide, place: CoursePlace | None = None) -> None:
        rules = LessonRules(
            side_by_side.comparison, side_by_side.sessions, side_by_side.path, place
        )
        super().__init__(rules, find_opening(side_by_side.numbering, place))
        self._lanes = side_by_side
        self.turns = JoinedTurns(side_by_side)
        self.origin = side_by_side.path, side_by_side.numbering
        self.hues = Hues(side_by_side.list_commands(), side_by_side.list_nodes())
        for session in side_by_side.sessions.values():
            self.hues.complete(session.protocol)

    @property
    def _done(self) -> int:
        return self._lanes.position

    def _list_protocols(self) -> list[ProtocolFile]:
        return [session.protocol for session in self._lanes.sessions.values()]

    def _list_sheets(self) -> list[RuleSheet]:
        return self._rules.list_all(self._answered_up_to)

    @property
    def diverged_after(self) -> int | None:
        """The number of steps executed before the comparison diverged from its script, or None."""
        return next((n for n, turn in enumerate(self._lanes.turns) if not turn.complete), None)

    @property
    def withheld(self) -> Line:
        if self.diverged_after is not None:
            return divergence_line()
        met = all(e.ok for row in self._lanes.rows[-1:] for _, e in row.expectations)
        return () if met else CONTRADICTION_LINE

    def _describe_last_turn(self) -> Line:
        lanes = self._lanes
        turn = lanes.turns[-1]
        presses = sum(1 for _ in takewhile(lambda each: each.heading == PLAY_ON, lanes.turns[::-1]))
        cause = lanes.turns[-1 - presses] if presses < len(lanes.turns) else turn
        if cause.summary:  # the question stays in view while the lanes play on
            summary = (make_visible(cause.summary), "strong")
            # The count shows that a press has arrived, even if it changes nothing in view.
            later = f" · played on {format_count(presses, 'time')}" if presses else ""
            return line((f"in {_name_lanes(cause)}: ", "dim"), summary, (later, "dim"))
        commands = lanes.comparison.step[lanes.position - 1].do if turn.complete else []
        done = " · ".join(commands)
        if not done or "$" in done:  # a $word means something else in each lane
            done = turn.heading.replace("\n", " · ")
        return line(("in all lanes: ", "dim"), (make_visible(done), "code"))

    def _introduce_lanes(self) -> Line:
        """List the lanes. Their names are quoted, since they need not be nouns."""
        names = [f'"{make_visible(name)}"' for name in self._lanes.titled]
        return line(f"One script runs in {format_count(len(names), 'lane')}: {join_words(names)}.")

    def current_text(self) -> list[Line]:
        """Return the current step's narration or, before the first step, the lanes' names."""
        if reason := self.withheld:
            return [self._describe_last_turn(), reason]
        if sheet := self.sheet:
            return sheet.draw()
        comparison = self._lanes.comparison
        position = self._lanes.position
        if self.concluded:
            return conclusion_lines(self._lesson)
        if not position:
            return [self._introduce_lanes()]
        return parse_paragraphs(comparison.step[position - 1].say)

    @property
    def _is_over(self) -> bool:
        return self._lanes.over

    @property
    def _lesson(self) -> str:
        return self._lanes.comparison.lesson

    def _find_question(self) -> tuple[Question | None, int]:
        position = self._lanes.position
        if not position or self.withheld:
            return None, 0
        return self._lanes.comparison.step[position - 1].ask, position


def _name_lanes(turn: LaneTurn) -> str:
    """Name the lanes that have taken part in a what-if, as in "lanes 1 and 2"."""
    took_part = (lines or turn.refused[name] for name, lines in turn.lines.items())
    numbers = [str(number) for number, each in enumerate(took_part, 1) if each]
    if len(numbers) == len(turn.lines):
        return "all lanes"
    return f"lanes {join_words(numbers)}" if len(numbers) > 1 else f"lane {join_words(numbers)}"
