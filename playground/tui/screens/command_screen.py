"""A screen with a command line."""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Iterator
from typing import TYPE_CHECKING

from textual import events
from textual.widget import Widget

from playground.lazy import lazy_import
from playground.tui.screens.action_screen import ActionScreen

if TYPE_CHECKING:
    from textual.widgets import Input

    from playground.tui.gestures import command_line
else:
    command_line = lazy_import("playground.tui.gestures.command_line")


class CommandScreen(ActionScreen):
    """Passes typed and pasted lines to `execute`."""

    @abstractmethod
    def execute(self, typed: str) -> str | None:
        """Execute one or more commands and return the error message, if any."""

    def complete_command(self, start: str) -> Iterator[str]:
        """Yield the completions of a line."""
        return iter(())

    def command_rows(self) -> tuple[Widget, Widget]:
        return command_line.make_command_rows(self.complete_command)

    async def mount_inputs(self) -> None:
        """Mount the command line, if the screen has left it out of its first frame."""

    @property
    def typing(self) -> bool:
        return self.has_class("-typing")

    def recover(self) -> None:
        """Close the command line after an internal error, so that keys act again."""
        if self.typing:
            self.query_one(command_line.CommandLine).action_close()

    async def action_command(self) -> None:
        await self.mount_inputs()
        self.query_one(command_line.CommandLine).open()

    async def begin_command(self, start: str) -> None:
        """Open the command line with the start of a command, for the user to complete."""
        await self.action_command()
        self.query_one(command_line.CommandLine).fill(start)

    async def on_paste(self, event: events.Paste) -> None:
        if self.check_action("command", ()):
            await self.mount_inputs()
            self.query_one(command_line.CommandLine).take_paste(event.text)

    def on_command_line_pasted(self, event: command_line.CommandLine.Pasted) -> None:
        self.query_one(command_line.CommandLine).action_close()
        if wrong := self.execute("\n".join(event.lines)):
            self.warn(wrong)

    def on_input_changed(self, event: Input.Changed) -> None:
        self.query_one(command_line.Completions).show_completions(event.value)

    def on_input_submitted(self, event: Input.Submitted) -> None:
        entry = self.query_one(command_line.CommandLine)
        if not event.value.strip():
            entry.action_close()
        elif wrong := self.execute(event.value):
            self.warn(wrong)
        else:
            entry.finish_command(event.value)
