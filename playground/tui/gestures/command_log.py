"""Feeds the log pane with every command, whatever its source."""

from __future__ import annotations

from typing import TYPE_CHECKING

from textual.css.query import NoMatches

from playground.text.styled_text import Line, line, make_visible
from playground.tui.gestures.part import Part
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.prose import Log
from playground.tui.widgets.spacetime import SpaceTime
from playground.views.view import summarize_step

if TYPE_CHECKING:
    from playground.tui.screens.play import Play

MAX_LISTED_STEPS = 8
"""The most steps of one command that the log lists individually."""


class CommandLog(Part):
    """Listens to the session and logs each command with its effects."""

    def __init__(self, play: Play) -> None:
        super().__init__(play)
        self._logged = 0

    def begin(self) -> None:
        """Log the most recent steps, and start listening for commands."""
        self._logged = self.play.opened.session.state.step
        if self._logged:
            past = self.play.opened.session.past(
                range(max(1, self._logged - 100), self._logged + 1)
            )
            for event in past:
                self.play.query_one(Log).command(make_visible(event.command))
        self.play.opened.session.listeners.append(self._on_command)

    def end(self) -> None:
        listeners = self.play.opened.session.listeners
        if self._on_command in listeners:
            listeners.remove(self._on_command)

    def _on_command(self, command: str) -> None:
        if self.play.hues.learn(command):
            for pane in self.play.query(Lines):
                pane.notify_style_update()
        try:
            log, step_log = self.play.query_one(Log), self.play.query_one(SpaceTime).step_log
        except NoMatches:  # the screen is being taken down
            return
        step = self.play.opened.session.state.step
        lines: list[Line] = [line(("> ", "now"), (make_visible(command), "code"))]
        if command.split()[0] in ("undo", "redo", "goto"):
            lines.append(line((f"  back at step {step}", "dim")))
        elif step - self._logged > MAX_LISTED_STEPS:
            lines.append(line((f"  {step - self._logged} steps", "dim")))
        else:
            for number in range(self._logged + 1, step + 1):
                event = step_log[number].event
                effects = make_visible(summarize_step(event))
                lines.append(line((f"  {number} ", "dim"), effects or make_visible(event.command)))
        self._logged = step
        log.add(*lines)
