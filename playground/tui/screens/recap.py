"""The page before a missed question, which retells its lesson up to there."""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import PurePath
from typing import ClassVar

from textual.app import ComposeResult
from textual.binding import BindingType
from textual.message import Message

from playground.catalog.scenarios import read_title
from playground.player.action_ids import ActionId
from playground.player.actions import COURSE_ACTIONS, PLAY_ACTIONS
from playground.player.review import Review
from playground.text.styled_text import Line, line, make_visible
from playground.tui.screens.action_screen import ActionScreen, make_bindings
from playground.tui.widgets.bars import KeyBar, SplitBar
from playground.tui.widgets.prose import Prose
from playground.values import replace

OMITTED: tuple[ActionId, ...] = ("back", "app.lecture")

RELABELLED: dict[ActionId, dict[str, str]] = {
    "forward": {"label": "to the question", "help": "Open the lesson at the question."},
    "app.following": {"label": "skip", "help": "Go to the next missed question."},
    "menu": {"label": "end review", "help": "Return to where the review began."},
}


class Recap(ActionScreen):
    """A page of its own, because beside the question it would take the picture's rows."""

    CSS_PATH: ClassVar[list[str | PurePath]] = ["course.tcss"]
    AUTO_FOCUS = ""
    ACTIONS = tuple(
        replace(action, **RELABELLED.get(action.id, {}))
        for action in (*COURSE_ACTIONS, *(a for a in PLAY_ACTIONS if a.id == "app.following"))
        if action.id not in OMITTED
    )
    BINDINGS: ClassVar[list[BindingType]] = [*make_bindings(ACTIONS)]

    @dataclass
    class Read(Message):
        """Asks the app to open the question."""

        review: Review

    def __init__(self, review: Review, story: Sequence[Line]) -> None:
        super().__init__()
        self.review = review
        self._story = story

    def compose(self) -> ComposeResult:
        yield SplitBar(id="title")
        yield Prose(id="recap", title="the lesson so far")
        yield KeyBar(self.ACTIONS)

    def on_mount(self) -> None:
        title = line((f" {make_visible(read_title(self.review.asked.script))}", "strong"))
        self.query_one(SplitBar).set_content(title, line((f"{self.review.heading} ", "dim")))
        self.query_one(Prose).set_paragraphs(self._story)

    def action_forward(self) -> None:
        self.post_message(self.Read(self.review))

    def action_move(self, by: int) -> None:
        self.query_one(Prose).action_move(by)
