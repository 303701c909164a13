"""The lecturer's notes, which follow the lecture on a terminal that the audience does not see."""

import time
from typing import ClassVar

from textual import events
from textual.app import ComposeResult
from textual.binding import Binding, BindingType
from textual.screen import Screen

from playground.player.actions import LECTURE_ACTIONS, action_for, is_remote_start
from playground.teaching.lecture import place as lecture_place
from playground.teaching.lecture.notes import LectureNotes, notes_at
from playground.teaching.lecture.place import LecturePlace
from playground.text.errors import BadInput
from playground.text.styled_text import line, make_visible
from playground.tui.widgets.bars import SplitBar
from playground.tui.widgets.lines import FRAME_COLUMNS
from playground.tui.widgets.prose import Prose

POLL_SECONDS = 0.2
"""The interval in seconds at which the lecture's position is polled."""

REMOTE_ACTIONS = ("forward", "back", "blank", "leave", "app.following")
"""What a lecturer may press here by mistake, since this window has the focus after it starts."""


class Notes(Screen[None]):
    CSS_PATH = "notes.tcss"
    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("q,ctrl+q", "app.quit", "quit", show=False),
        Binding("r", "reset", "reset the clock", show=False),
    ]

    def __init__(self) -> None:
        super().__init__()
        self._here: LecturePlace | None = None
        self._notes = LectureNotes("", "", [], [])
        self._began = 0.0  # when the lecture began; a new one restarts the clock
        self._zero = 0.0  # when the clock showed 0:00

    def compose(self) -> ComposeResult:
        yield SplitBar(id="title")
        yield SplitBar(id="plan")
        yield Prose(id="now", title="notes")
        yield Prose(id="next", title="next")

    def on_mount(self) -> None:
        self.query_one("#now", Prose).set_paragraphs(
            [line("Start a lecture in another terminal: press L in a scenario or a course.")]
        )
        self.set_interval(POLL_SECONDS, self._follow)
        self._follow()

    def on_key(self, event: events.Key) -> None:
        is_start = is_remote_start(event.key, LECTURE_ACTIONS)
        if is_start or action_for(event.key, LECTURE_ACTIONS) in REMOTE_ACTIONS:
            self.app.clear_notifications()
            self.notify(
                "these are only the notes; switch to the lecture's window and press it there"
            )

    def _follow(self) -> None:
        found = lecture_place.read()
        if found is None:
            return
        here, began = found
        if began != self._began:
            self._began = self._zero = began
        if here != self._here:
            self._show(here)
        minutes, seconds = divmod(max(int(time.time() - self._zero), 0), 60)
        title = line((f" {make_visible(self._notes.title)}", "strong"))
        self.query_one("#title", SplitBar).set_content(
            title, line((f"{minutes}:{seconds:02} ", "now"))
        )

    def _show(self, here: LecturePlace) -> None:
        self._here = here
        try:
            self._notes = notes_at(here, self.app.size.width - FRAME_COLUMNS)
        except (BadInput, IndexError) as error:
            why = str(error) if isinstance(error, BadInput) else "The file has been changed."
            self._notes = LectureNotes("", "", [line(make_visible(why))], [])
        keys = line(("r ", "key"), ("reset clock  ", "dim"), ("q ", "key"), ("quit ", "dim"))
        self.query_one("#plan", SplitBar).set_content(line(f" {self._notes.plan}"), keys)
        self.query_one("#now", Prose).set_paragraphs(self._notes.now)
        self.query_one("#next", Prose).set_paragraphs(self._notes.following)

    def action_reset(self) -> None:
        """Set the clock to this part's planned start, after a rehearsal or when starting midway."""
        self._zero = time.time() - 60 * self._notes.minute
        self._follow()
