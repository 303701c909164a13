"""Feeds the log pane with every command, whatever its source."""

from playground.notation.commands import NavigationCommand
from playground.player.open_session import OpenSession
from playground.text.styled_text import Line, line, make_visible
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.prose import Log
from playground.views.step_log import StepLog
from playground.views.step_summary import summarize_step

MAX_LISTED_STEPS = 8
"""The most steps of one command that the log lists individually."""

MAX_EARLIER_STEPS = 100
"""How far the log reaches back into a run that has begun before the screen opened."""


class CommandLog:
    """Listens to the session and logs each command with its effects."""

    def __init__(self, opened: OpenSession, log: Log, steps: StepLog) -> None:
        self._opened = opened
        self._log = log
        self._steps = steps
        self._logged = 0

    def begin(self) -> None:
        """Log the most recent steps, and start listening for commands."""
        self._logged = self._opened.session.state.step
        first = max(1, self._logged - MAX_EARLIER_STEPS)
        for record in self._opened.session.past(range(first, self._logged + 1)):
            self._log.add(_draw_command(record.command))
        self._opened.session.listeners.append(self._on_command)

    def end(self) -> None:
        listeners = self._opened.session.listeners
        if self._on_command in listeners:
            listeners.remove(self._on_command)

    def _on_command(self, command: str) -> None:
        if not self._log.is_attached:  # the screen is being taken down
            return
        if self._opened.hues.learn(command):
            for pane in self._log.screen.query(Lines):
                pane.notify_style_update()
        step = self._opened.session.state.step
        lines = [_draw_command(command)]
        if isinstance(self._opened.session.transcript[-1].command, NavigationCommand):
            lines.append(line((f"  back at event {step}", "dim")))
        elif step - self._logged > MAX_LISTED_STEPS:
            lines.append(line((f"  {step - self._logged} events", "dim")))
        else:
            for number in range(self._logged + 1, step + 1):
                record = self._steps[number].record
                effects = make_visible(summarize_step(record))
                lines.append(line((f"  {number} ", "dim"), effects or make_visible(record.command)))
        self._logged = step
        self._log.add(*lines)


def _draw_command(command: str) -> Line:
    return line(("> ", "now"), (make_visible(command), "code"))
