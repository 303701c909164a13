"""Lecture mode for a comparison: the verdicts of all lanes, above the narration."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from textual.app import ComposeResult

from playground.catalog.course import CoursePlace
from playground.teaching.compare.lane_traffic import traffic_lines
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.verdict_table import VerdictTable, verdict_table
from playground.tui.gestures.command_line import CommandLine
from playground.tui.keys.actions import LECTURE_ACTIONS, key_of
from playground.tui.keys.borrowed import COMPARISON_EXTRAS, LANE_COMMAND_PREFIXES
from playground.tui.screens.presenter import Presenter
from playground.tui.session.comparison_narrator import ComparisonNarrator
from playground.tui.session.leading import publish_lanes
from playground.tui.widgets.backdrop import set_height
from playground.tui.widgets.board import Board
from playground.tui.widgets.narration import Heading, Narration
from playground.tui.widgets.prose import Prose
from playground.views.pictures import Drawings, drawings, stack_pictures

if TYPE_CHECKING:
    from playground.tui.screens.compare import Compare

PICTURE_COLUMNS = 33
"""The width at which most pictures are readable."""

MIN_ROW_HEIGHT = 3
"""The minimum number of screen rows per table row."""


class ComparisonView(Presenter):
    """A read-only lecture view of a comparison."""

    narrator: ComparisonNarrator

    def __init__(
        self, side_by_side: SideBySide, narrator: ComparisonNarrator, place: CoursePlace | None
    ) -> None:
        super().__init__(place)
        self.side_by_side = side_by_side
        self.narrator = narrator
        self.hues = narrator.hues
        self._pictured: bool | None = None  # None until the lecturer chooses

    def compose(self) -> ComposeResult:
        yield Heading()
        yield Board()
        yield Board("traffic")
        yield Narration()
        yield Prose(id="notes-pane", title="notes")
        yield Prose(id="too-small")

    def on_mount(self) -> None:
        self.query_one("#notes-pane").can_focus = False
        self.redraw()

    def on_screen_resume(self) -> None:
        """Redraw, since a long command may have run behind a progress dialog."""
        self.call_after_refresh(self.redraw)

    def redraw(self) -> None:
        lanes = self.side_by_side
        noted = lanes.comparison.step[lanes.done - 1].notes if lanes.done else ""
        place = f"{lanes.done} of {lanes.total}"
        self._fit(self.show_heading(lanes.comparison.title, place, noted))

    def _fit(self, rest: int) -> None:
        """Allocate rows to the panes. Large letters get only rows that the lanes do not need."""
        columns = self.app.size.width
        table = verdict_table(self.side_by_side)
        least = min(MIN_ROW_HEIGHT * (len(table.rows) + 1), rest // 2)
        needed = MIN_ROW_HEIGHT + len(table.rows)
        if self._shows_pictures(table):
            each = (columns - 2) // len(self.side_by_side.sessions) - 2
            needed = 2 + max(len(stack_pictures(lane, each)) for lane in self._pictures().values())
        height = min(self._narrate(min(rest * 2 // 5, rest - needed)), rest - least)
        set_height(self.query_one(Narration), height)
        rest -= height
        acting = (self.typing or self.narrator.left is not None) and not self.has_class("-small")
        listed = max(min(rest // 2, rest - needed), rest // 3) if acting else 0
        self._list_messages(listed)
        board, room = self.query_one("#board", Board), (columns, rest - listed)
        if self._shows_pictures(table):
            board.draw(self._pictures(), room, self.hues)
        else:
            board.set_content([*self.side_by_side.sessions], table, room)

    def _narrate(self, most: int) -> int:
        """Show the narration, in large letters if they fit in `most` rows; return its height."""
        narration, script = self.query_one(Narration), self.side_by_side.comparison
        if self.narrator.withheld:
            narration.show_status(self.narrator.current_text(), self.app.size.width)
            return narration.count()
        text = self.add_question(self.narrator.current_text())
        if not self.side_by_side.done and any(step.ask for step in script.step):
            text = self.title_page(script.title)
        return narration.set_content(text, self.app.size, most, self._large and not self.typing)

    def _list_messages(self, rows: int) -> None:
        pane, lanes = self.query_one("#traffic", Board), self.side_by_side
        pane.display = rows > 0
        if rows > 0:
            refused = lanes.turns[-1].refused if lanes.turns else {}
            listed = {
                name: traffic_lines(session, refused.get(name, ()), rows - 1)
                for name, session in lanes.sessions.items()
            }
            pane.list_messages(listed, self.app.size.width)
            set_height(pane, rows)

    def _shows_pictures(self, table: VerdictTable) -> bool:
        """Return whether to show pictures, which is the default when all verdicts are equal."""
        if self._pictured is not None:
            return self._pictured
        sessions = self.side_by_side.sessions.values()
        roomy = self.app.size.width >= PICTURE_COLUMNS * len(sessions)
        return table.alike and roomy and all(each.protocol.pictures for each in sessions)

    def _pictures(self) -> dict[str, Drawings]:
        turns = self.side_by_side.turns
        return {
            name: drawings(run, run.history.at(turns[-1].before[name] if turns else 0), run.state)
            for name, run in self.side_by_side.sessions.items()
        }


class CompareLecture(ComparisonView):
    """A comparison's lecture. The comparison screen below it executes its actions."""

    BORROWED = COMPARISON_EXTRAS

    def __init__(self, compare: Compare) -> None:
        super().__init__(compare.side_by_side, compare.narrator, compare.place)
        self._compare = compare
        self.narrator.lectured = True

    def compose(self) -> ComposeResult:
        yield from super().compose()
        yield from self.command_rows()

    def redraw(self) -> None:
        super().redraw()
        look = self.look._replace(pictures=self._pictured)
        publish_lanes(self.place, self.side_by_side, self.narrator, look)

    def complete_command(self, start: str) -> Iterator[str]:
        return self._compare.complete_command(start)

    def execute(self, typed: str) -> str | None:
        wrong = self._compare.execute(typed)
        self.redraw()
        return wrong

    async def borrow(self, action: str) -> None:
        if action in LANE_COMMAND_PREFIXES:
            self.action_command()
            self.query_one(CommandLine).fill(LANE_COMMAND_PREFIXES[action])
        elif action == "return":
            self._compare.action_return()
            self.redraw()
        elif wrong := self.execute("undo" if action == "undo_all" else action):
            self.warn(wrong)

    def action_picture(self) -> None:
        """Toggle between the lanes' pictures and their verdicts."""
        if any(each.protocol.pictures for each in self.side_by_side.sessions.values()):
            self._pictured = not self._shows_pictures(verdict_table(self.side_by_side))
            self.redraw()
        else:
            super().action_picture()

    def action_forward(self) -> None:
        """Reveal the answer to an open question, or else take the next step."""
        if self.has_class("-blank"):
            self.action_blank()
        elif self.narrator.reveal():
            self.redraw()
            self._restart_timer()
        elif self.ahead:
            if wrong := self._compare.advance():
                self._stop_timer()
                self.warn(wrong)
            self.redraw()
            self._restart_timer()
        elif not self.open_next_part():
            self._stop_timer()
            self.inform(f"end of the script; {key_of('leave', LECTURE_ACTIONS)} leaves the lecture")

    def action_back(self) -> None:
        if self.has_class("-blank"):
            self.action_blank()
        elif self.side_by_side.back():
            self.redraw()
        else:
            self.open_previous_part()

    @property
    def ahead(self) -> bool:
        return self.narrator.open or self.side_by_side.done < self.side_by_side.total
