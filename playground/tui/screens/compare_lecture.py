"""The lecture of a comparison: the verdicts on all lanes, and below them the narration."""

from __future__ import annotations

from pathlib import PurePath
from typing import TYPE_CHECKING, ClassVar

from textual.app import ComposeResult

from playground.catalog.course import CoursePlace
from playground.side_by_side.compare import SideBySide
from playground.side_by_side.verdict_table import VerdictTable, verdict_table
from playground.tui.keys.actions import LECTURE, key_of
from playground.tui.screens.presenter import Presenter
from playground.tui.session.lane_story import LaneStory
from playground.tui.widgets.board import Board
from playground.tui.widgets.ground import take
from playground.tui.widgets.narration import Heading, Narration
from playground.tui.widgets.prose import Prose
from playground.views.pictures import Drawings, drawings

if TYPE_CHECKING:
    from playground.tui.screens.compare import Compare

PICTURE = 33
"""Columns in which most pictures can be read."""

LEAST = 3
"""Rows of the board for each line of the table, at least."""


class CompareLecture(Presenter):
    CSS_PATH: ClassVar[list[str | PurePath]] = ["play.tcss", "lecture.tcss"]
    story: LaneStory

    def __init__(
        self, side_by_side: SideBySide, story: LaneStory, place: CoursePlace | None,
        compare: Compare | None,
    ) -> None:  # fmt: skip
        """`advance` takes the next step of the script, and returns what is wrong with it."""
        super().__init__(place)
        self.side_by_side = side_by_side
        self.story = story
        self.hues = story.hues
        self._advance = compare._advance if compare else lambda: None
        self._pictured: bool | None = None  # None until the lecturer says so

    def compose(self) -> ComposeResult:
        yield Heading()
        yield Board()
        yield Narration()
        yield Prose(id="notes-pane", title="notes")
        yield Prose(id="too-small")

    def on_mount(self) -> None:
        self.query_one("#notes-pane").can_focus = False
        self.say()

    def on_screen_resume(self) -> None:
        """What takes long has a screen of its own."""
        self.call_after_refresh(self.say)

    def say(self) -> None:
        lanes = self.side_by_side
        self.lead(lanes.path, lanes.done)
        noted = lanes.comparison.step[lanes.done - 1].notes if lanes.done else ""
        place = f"{lanes.done} of {lanes.total}"
        self._fit(self.head(lanes.comparison.title, place, noted))

    def _fit(self, rest: int) -> None:
        """Half of these rows is for the narration, more if it needs that, and the rest for the
        table."""
        columns, rows = self.app.size
        table = verdict_table(self.side_by_side)
        least = min(LEAST * (len(table.rows) + 1), rest // 2)
        narration = self.query_one(Narration)
        told = self.asking(self.story.told())
        script = self.side_by_side.comparison
        if not self.side_by_side.done and any(step.ask for step in script.step):
            told = self.title_page(script.title)
        needed = narration.tell(told, (columns, rows), rest // 2, self._large)
        said = min(needed, rest - least)
        take(narration, said)
        board, room = self.query_one(Board), (columns, rest - said)
        if self._shows_pictures(table):
            board.draw(self._pictures(), room, self.hues)
        else:
            board.tell([*self.side_by_side.sessions], table, room)

    def _shows_pictures(self, table: VerdictTable) -> bool:
        """Verdicts that are all alike do not show how the lanes differ."""
        if self._pictured is not None:
            return self._pictured
        sessions = self.side_by_side.sessions.values()
        roomy = self.app.size.width >= PICTURE * len(sessions)
        return table.alike and roomy and all(each.protocol.pictures for each in sessions)

    def _pictures(self) -> dict[str, Drawings]:
        turns = self.side_by_side.turns
        return {
            name: drawings(run, run.history.at(turns[-1].before[name] if turns else 0), run.state)
            for name, run in self.side_by_side.sessions.items()
        }

    def action_picture(self) -> None:
        """The pictures of all lanes, or their verdicts again."""
        if any(each.protocol.pictures for each in self.side_by_side.sessions.values()):
            self._pictured = not self._shows_pictures(verdict_table(self.side_by_side))
            self.say()
        else:
            super().action_picture()

    def action_forward(self) -> None:
        """The answer to an open question, or else the next step."""
        if self.has_class("-blank"):
            self.action_blank()
        elif self.story.reveal():
            self.say()
            self._wait_again()
        elif self.ahead:
            if wrong := self._advance():
                self._stop()
                self.warn(wrong)
            self.say()
            self._wait_again()
        elif not self.go_on():
            self._stop()
            self.tell(f"that was the whole script; {key_of('leave', LECTURE)} leaves")

    def action_back(self) -> None:
        if self.has_class("-blank"):
            self.action_blank()
        elif self.side_by_side.back():
            self.say()
        else:
            self.go_back()

    @property
    def ahead(self) -> bool:
        return self.story.open or self.side_by_side.done < self.side_by_side.total
