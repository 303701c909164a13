"""The page of a week's score, from which its missed questions are asked again."""

from collections.abc import Iterator
from dataclasses import dataclass

from textual.app import ComposeResult
from textual.message import Message

from playground.catalog.course import CoursePlace
from playground.player.actions import COURSE_ACTIONS
from playground.player.answers import LessonQuestion
from playground.player.review import Review
from playground.player.scores import ScorePage
from playground.text.english import format_count
from playground.text.styled_text import Cell, Line, line, make_visible
from playground.tui.screens.course import ListScreen, PartList
from playground.tui.widgets.backdrop import set_height
from playground.tui.widgets.bars import KeyBar, SplitBar
from playground.tui.widgets.prose import Prose

RIGHT_MARK: Cell = ("✓ ", "good")
MISSED_MARK: Cell = ("✗ ", "bad")
UNANSWERED_MARK: Cell = ("· ", "dim")

LEGEND = line(
    RIGHT_MARK,
    ("right  ", "dim"),
    MISSED_MARK,
    ("missed  ", "dim"),
    UNANSWERED_MARK,
    ("unanswered: not reached, or only revealed", "dim"),
)


class Score(ListScreen):
    """Offers the review and the next part, followed by the week's lessons with their results."""

    place: ScorePage

    @dataclass
    class Reviewed(Message):
        """Asks the app to begin a review."""

        review: Review

    def __init__(self, page: ScorePage) -> None:
        super().__init__(page)
        self._rows = [*_list_rows(page)]

    def compose(self) -> ComposeResult:
        yield SplitBar(id="title")
        yield Prose(id="lesson", indent=1)
        yield PartList(id="parts")
        yield KeyBar(COURSE_ACTIONS)

    def on_mount(self) -> None:
        page = self.place
        self.set_title("score")
        week = line((f" {make_visible(page.file.name_week(page.part.week))}", "strong"))
        paragraphs = [(), week, line((f" {page.score}", "now")), line(" ", *LEGEND)]
        self.query_one("#lesson", Prose).set_paragraphs(paragraphs)
        self.query_one(PartList).show([text for text, _ in self._rows])

    def on_resize(self) -> None:
        summary = self.query_one("#lesson", Prose)
        self.call_after_refresh(lambda: set_height(summary, summary.count() + 1))

    def action_forward(self) -> None:
        _, target = self._rows[self.query_one(PartList).cursor]
        if isinstance(target, Review):
            self.post_message(self.Reviewed(target))
        else:
            self.post_message(self.Chosen(target))


def _list_rows(page: ScorePage) -> Iterator[tuple[Line, Review | CoursePlace]]:
    """Yield each row with what it opens."""
    if missed := page.score.missed:
        again = f"Answer {format_count(len(missed), 'missed question')} again"
        yield line((again, "strong")), Review(missed, page)
    if following := page.following:
        onward = f"Continue with week {following.part.week}: {make_visible(following.title)}"
        yield line((onward, "strong")), following
    most = max(len(questions) for _, questions in page.score.parts)
    for place, questions in page.score.parts:
        marks = map(_mark_result, questions)
        yield line(*marks, "  " * (most - len(questions)), make_visible(place.title)), place


def _mark_result(asked: LessonQuestion) -> Cell:
    if asked.right is None:
        return UNANSWERED_MARK
    return RIGHT_MARK if asked.right else MISSED_MARK
