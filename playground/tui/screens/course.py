"""The screens of a course: its table of contents and its text pages."""

from __future__ import annotations

from pathlib import PurePath
from typing import TYPE_CHECKING, ClassVar

from textual import events, on
from textual.app import ComposeResult
from textual.binding import BindingType
from textual.message import Message
from textual.screen import Screen

from playground.catalog.course import CoursePlace
from playground.text.markdown import parse_paragraphs
from playground.text.styled_text import Line, line, make_visible, pad
from playground.tui.keys.actions import COURSE_ACTIONS, PLAY_ACTIONS, make_bindings
from playground.tui.keys.borrowed import action_for
from playground.tui.lazy import lazy_import
from playground.tui.screens.command_screen import CommandScreen
from playground.tui.widgets.backdrop import Backdrop, set_height
from playground.tui.widgets.bars import Buttons, KeyBar, SplitBar
from playground.tui.widgets.lines import CursorLines, Lines
from playground.tui.widgets.narration import Narration
from playground.tui.widgets.narration_layout import NarrationText
from playground.tui.widgets.prose import Prose

if TYPE_CHECKING:
    from playground.tui.dialogs import pages, pick_screen
    from playground.tui.session import leading
else:
    leading = lazy_import("playground.tui.session.leading")
    pages = lazy_import("playground.tui.dialogs.pages")
    pick_screen = lazy_import("playground.tui.dialogs.pick_screen")

BAR_ROWS = 2
"""The rows of the title and the footer."""


class CourseScreen(Screen[None]):
    """The base of both course screens, with a title, a footer and a position in the course."""

    CSS_PATH: ClassVar[list[str | PurePath]] = ["course.tcss"]
    AUTO_FOCUS = ""
    BINDINGS: ClassVar[list[BindingType]] = [*make_bindings(COURSE_ACTIONS)]

    class Chosen(Message):
        """Asks the app to open a part of the course."""

        def __init__(self, place: CoursePlace) -> None:
            super().__init__()
            self.place = place

    def __init__(self, place: CoursePlace) -> None:
        super().__init__()
        self.place = place

    @property
    def following(self) -> CoursePlace | None:
        return self.place.following

    def set_title(self, where: str) -> None:
        title = line((f" {make_visible(self.place.file.course.title)}", "strong"))
        self.query_one("#title", SplitBar).set_content(title, line((f"{where} ", "dim")))

    @on(Buttons.Pressed)
    async def _handle_press(self, event: Buttons.Pressed) -> None:
        await self.run_action(event.action)

    def action_help(self) -> None:
        self.app.push_screen(
            pick_screen.HelpScreen(pages.help_page(COURSE_ACTIONS)), self._handle_pick
        )

    def _handle_pick(self, action: str | None) -> None:
        if action:
            self.call_later(self.run_action, action)

    def action_menu(self) -> None:
        self.app.call_later(self.app.run_action, "menu")

    def action_quit(self) -> None:
        self.app.exit(0)


class PartList(CursorLines, can_focus=False):
    """The parts of a course, of which one is highlighted."""

    def line(self, index: int) -> Line:
        return line(("▸ " if index == self.cursor else "  ", "now"), *super().line(index))


class Contents(CourseScreen):
    """The table of contents, from which any part can be opened."""

    def compose(self) -> ComposeResult:
        yield SplitBar(id="title")
        yield Prose(id="lesson", indent=1)
        yield PartList(id="parts")
        yield KeyBar(COURSE_ACTIONS)

    def on_mount(self) -> None:
        file = self.place.file
        self.set_title(f"{file.minutes} minutes")
        self.query_one("#lesson", Prose).set_paragraphs(
            [line(" ", *each) for each in parse_paragraphs(file.course.lesson)]
        )
        parts = self.query_one(PartList)
        parts.show([self._part_line(number) for number in range(len(file.course.part))])
        parts.cursor = self.place.number

    def on_resize(self) -> None:
        self.call_after_refresh(self._fit)

    def _fit(self) -> None:
        lesson = self.query_one("#lesson", Prose)
        set_height(lesson, lesson.count() + 1)
        self.query_one(PartList).reveal(self.place.number)

    def _part_line(self, number: int) -> Line:
        """Return a part's start time, title and duration."""
        place = CoursePlace(self.place.file, number)
        page = place.script is None
        return line(
            (f"{place.began:3}′  ", "dim"),
            (pad(make_visible(place.title), 60), "" if page else "strong"),
            (f"{place.part.minutes:3} min", "dim"),
        )

    def action_forward(self) -> None:
        number = self.query_one(PartList).cursor
        self.post_message(self.Chosen(CoursePlace(self.place.file, number)))

    def action_back(self) -> None:
        self.action_move(-1)

    def action_move(self, by: int) -> None:
        parts = self.query_one(PartList)
        parts.cursor = max(0, min(parts.cursor + by, parts.count() - 1))

    @on(Lines.Chosen, "#parts")
    def _handle_click(self, event: Lines.Chosen) -> None:
        if event.chain == 2:
            self.action_forward()


class Page(CourseScreen, CommandScreen):
    """A text page, shown in the largest letters that fit."""

    CSS_PATH: ClassVar[list[str | PurePath]] = ["course.tcss", "play.tcss", "lecture.tcss"]

    def compose(self) -> ComposeResult:
        yield SplitBar(id="title")
        with Backdrop(id="page"):
            yield Narration()
        yield from self.command_rows()
        yield KeyBar(COURSE_ACTIONS)

    def on_mount(self) -> None:
        place, parts = self.place, len(self.place.file.course.part)
        self.set_title(f"{place.number + 1} of {parts} · {place.began}′ · {place.part.minutes} min")
        self.publish_position()

    async def on_key(self, event: events.Key) -> None:
        """Open the command line on its key, so that a typed command does not trigger shortcuts."""
        if action_for(event.key, (*COURSE_ACTIONS, *PLAY_ACTIONS)) == "command" and not self.typing:
            await self.run_action("command")

    def execute(self, typed: str) -> str:
        return "this is a text page, with no run for commands; esc closes the command line"

    def publish_position(self) -> None:
        """Publish the position for followers on other terminals."""
        leading.publish_page(self.place)

    def on_resize(self) -> None:
        columns, rows = self.app.size
        title = line((make_visible(self.place.title), "now"))
        content = NarrationText([title, *parse_paragraphs(self.place.part.text)])
        narration = self.query_one(Narration)
        set_height(
            narration,
            min(
                narration.set_content(content, (columns, rows), rows - BAR_ROWS, True),
                rows - BAR_ROWS,
            ),
        )

    def action_forward(self) -> None:
        self._open_part(self.following)

    def action_back(self) -> None:
        self._open_part(self.place.before)

    def _open_part(self, place: CoursePlace | None) -> None:
        """Open another part, or the table of contents if there is none."""
        if place is None:
            self.action_menu()
        else:
            self.post_message(self.Chosen(place))

    def action_move(self, by: int) -> None:
        self.query_one(Narration).action_move(by)
