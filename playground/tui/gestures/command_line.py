"""The command line, which accepts the commands of scripts and completes them from the state."""

import json
import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from itertools import islice
from typing import ClassVar

from textual import events, on
from textual.binding import Binding, BindingType
from textual.containers import Horizontal
from textual.message import Message
from textual.suggester import Suggester
from textual.widget import Widget
from textual.widgets import Input, Static

from playground.session.journal.command_history import load_lines, save_lines
from playground.text.styled_text import Cell, Line, clip_line, line, make_visible
from playground.tui.widgets.bars import Buttons

MAX_COMPLETIONS = 12

Completer = Callable[[str], Iterator[str]]
"""Yields the completions of a prefix, or every possible command for an empty one."""


class CommandSuggester(Suggester):
    """Suggests the first possible command that starts with the typed text."""

    def __init__(self, find: Completer) -> None:
        super().__init__(use_cache=False, case_sensitive=True)
        self._find = find

    async def get_suggestion(self, value: str) -> str | None:
        return next(self._find(value), None) if value.strip() else None


class Completions(Buttons):
    """A row of completions. Tab takes the first, and a click takes any."""

    def __init__(self, find: Completer) -> None:
        super().__init__(id="completions")
        self._find = find
        self._found: list[str] = []
        self._has_text = False

    def show_completions(self, start: str) -> None:
        """Show the completions of `start`, or every possible command if it is empty."""
        self._has_text = bool(start.strip())
        self._found = list(islice(self._find(start), MAX_COMPLETIONS))
        self.redraw()

    def draw(self, columns: int) -> Sequence[Line]:
        """Draw the buttons. The action of a completion is its index."""
        buttons: list[tuple[Sequence[Cell], str]] = [
            (line(make_visible(each)), str(index)) for index, each in enumerate(self._found)
        ]
        if buttons and self._has_text:
            first = make_visible(self._found[0])
            buttons[0] = line(("tab", "key"), (f" {first}", "code")), "0"
        else:
            history = line(("↑", "key"), " history"), "older"
            close = line(("esc", "key"), " closes"), "close"
            buttons = [history, close, *buttons]
        return [clip_line(self.row(buttons, " · "), columns)]

    @on(Buttons.Pressed)
    def _handle_press(self, event: Buttons.Pressed) -> None:
        event.stop()
        command = self.screen.query_one(CommandLine)
        if event.action == "older":
            command.action_older(1)
        elif event.action == "close":
            command.action_close()
        else:
            command.fill(self._found[int(event.action)])


class FilterInput(Input):
    """The queue's filter, opened by `/`. It applies as you type; enter keeps it, esc clears it."""

    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("escape", "close", "close", show=False),
        Binding("down", "keep", "to the queue", show=False),
    ]

    def __init__(self) -> None:
        super().__init__(
            id="queue-filter", placeholder="accept p1>a2 · held · forged · down …", compact=True
        )

    def open(self) -> None:
        self.screen.add_class("-filtering")
        self.focus()

    def action_close(self) -> None:
        self.value = ""
        self.action_keep()

    def on_input_submitted(self, event: Input.Submitted) -> None:
        event.stop()
        self.action_keep()

    def action_keep(self) -> None:
        self.screen.remove_class("-filtering")
        self.screen.query_one("#queue").focus()


class CommandLine(Input):
    """The input opened by `:`. Up and down browse its history, and tab or right completes."""

    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("escape", "close", "close", show=False),
        Binding("up", "older(1)", "older", show=False),
        Binding("down", "older(-1)", "newer", show=False),
        Binding("tab", "cursor_right", "complete", show=False),
    ]

    class Pasted(Message):
        """Several lines were pasted at once, for example from a log."""

        def __init__(self, lines: list[str]) -> None:
            super().__init__()
            self.lines = lines

    class Toggled(Message):
        """The command line was opened or closed."""

    def __init__(self, find: Completer) -> None:
        super().__init__(
            id="command",
            placeholder="deliver m1 · drop Accept p1>a2 · ask p1 Propose value=A · undo 10",
            suggester=CommandSuggester(find),
            compact=True,
            select_on_focus=False,
        )
        self._focused_before: Widget | None = None
        self._history = load_lines()
        self._at = 0  # how many entries back in the history; 0 for the unfinished line
        self._unfinished = ""

    def open(self) -> None:
        self._focused_before = self.screen.focused
        self._at = 0
        self.value = ""
        self.screen.query_one(Completions).show_completions("")
        self.screen.add_class("-typing")
        self.focus()
        self.post_message(self.Toggled())

    def on_paste(self, event: events.Paste) -> None:
        lines = _extract_commands(event.text)
        if len(lines) > 1:
            event.prevent_default().stop()
            self.post_message(self.Pasted(lines))

    def take_paste(self, pasted: str) -> None:
        """Handle text pasted outside the input. A single line is shown for review, not executed."""
        lines = _extract_commands(pasted)
        if lines:
            self.open()
            self.fill(lines[0])
        if len(lines) > 1:
            self.post_message(self.Pasted(lines))

    def action_close(self) -> None:
        self.screen.remove_class("-typing")
        if self._focused_before is not None:
            self._focused_before.focus()
        else:
            self.screen.set_focus(None)
        self.post_message(self.Toggled())

    def fill(self, text: str) -> None:
        self.value = text
        self.cursor_position = len(text)

    def finish_command(self, line: str) -> None:
        """Add an executed command to the history and close the input."""
        self._history = [*(each for each in load_lines() if each != line), line]
        save_lines(self._history)
        self.action_close()

    def action_older(self, by: int) -> None:
        """Browse the history, in which the unfinished line follows the newest entry."""
        if not self._at:
            self._unfinished = self.value
        self._at = max(0, min(len(self._history), self._at + by))
        self.fill(self._history[-self._at] if self._at else self._unfinished)


def make_command_rows(find: Completer) -> tuple[Widget, Widget]:
    """Return the command line and its completions, which stay hidden until it opens."""
    row = Horizontal(Static(":", id="colon"), CommandLine(find), id="command-row")
    return row, Completions(find)


def make_filter_row() -> Widget:
    return Horizontal(Static("/", id="slash"), FilterInput(), id="queue-filter-row")


def _extract_commands(pasted: str) -> list[str]:
    """Extract commands from pasted text, which may come from a log or a scenario file."""
    lines = (line.strip().removeprefix(":").removeprefix("> ") for line in pasted.splitlines())
    return [command for line in lines if line for command in _unquote(line)]


def _unquote(line: str) -> list[str]:
    """Unquote the commands in a line of a scenario's `do`, whose strings are written as in JSON."""
    if listed := re.fullmatch(r'(?:do\s*=\s*\[)?(".*")[,\]]*', line):
        with suppress(ValueError):
            return [str(command) for command in json.loads(f"[{listed[1]}]")]
    return [line]
