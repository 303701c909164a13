"""A screen with a command line."""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Iterator

from textual import events
from textual.app import ComposeResult
from textual.containers import Horizontal
from textual.screen import Screen
from textual.widgets import Input, Static

from playground.text.styled_text import make_visible
from playground.tui.gestures.command_line import CommandLine, Completions


class CommandScreen(Screen[None]):
    """Passes typed and pasted lines to `execute`."""

    @abstractmethod
    def execute(self, typed: str) -> str | None:
        """Execute one or more commands and return the error message, if any."""

    def complete_command(self, start: str) -> Iterator[str]:
        """Yield the completions of a line."""
        return iter(())

    def command_rows(self) -> ComposeResult:
        """Yield the widgets, which stay hidden until the command line opens."""
        entry = CommandLine(self.complete_command, several=True)
        yield Horizontal(Static(":", id="colon"), entry, id="command-row")
        yield Completions(self.complete_command)

    @property
    def typing(self) -> bool:
        return self.has_class("-typing")

    def warn(self, sentence: str) -> None:
        self.notify(make_visible(sentence, keep="\n"), severity="warning", markup=False)

    def action_command(self) -> None:
        self.query_one(CommandLine).open()

    def on_paste(self, event: events.Paste) -> None:
        if self.check_action("command", ()):
            self.query_one(CommandLine).take_paste(event.text)

    def on_command_line_pasted(self, event: CommandLine.Pasted) -> None:
        self.query_one(CommandLine).close()
        if wrong := self.execute("\n".join(event.lines)):
            self.warn(wrong)

    def on_input_changed(self, event: Input.Changed) -> None:
        self.query_one(Completions).show_completions(event.value)

    def on_input_submitted(self, event: Input.Submitted) -> None:
        entry = self.query_one(CommandLine)
        if not event.value.strip():
            entry.close()
        elif wrong := self.execute(event.value):
            self.warn(wrong)
        else:
            entry.finish_command(event.value)
