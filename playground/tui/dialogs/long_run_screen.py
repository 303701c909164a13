"""The progress dialog for a long task, which esc stops."""

from __future__ import annotations

import time
from time import perf_counter
from typing import TYPE_CHECKING, Any, ClassVar

from textual.app import ComposeResult
from textual.binding import Binding, BindingType
from textual.containers import Vertical
from textual.content import Content

from playground.player.actions import key_of
from playground.text.errors import BadInput
from playground.text.styled_text import Line, line, make_visible
from playground.tui.dialogs.modal import Modal
from playground.tui.widgets.lines import Lines

if TYPE_CHECKING:
    from playground.session.long_run import LongTask

SLICE_SECONDS = 0.06
PAUSE_SECONDS = 0.01
"""The length in seconds of one slice of work, and of the pause for keys and drawing after it."""

QUICK_SECONDS = 0.2
"""The CPU time in seconds that a task may take without a progress dialog. CPU time is used so that
a short task also counts as short on a busy machine.
"""

COLUMNS = 56

thread_time = getattr(time, "thread_time", perf_counter)  # a browser has no clock of CPU time


def stop_hint(key: str, does: str) -> Line:
    """Return the hint that esc stops the task, and what `key` does afterwards."""
    return line(("stops here; then ", "dim"), (f"{key} ", "key"), (does, "dim"))


def run_briefly(work: LongTask[Any]) -> bool:
    """Run a task briefly and return whether it has finished. Raises BadInput."""
    until = thread_time() + QUICK_SECONDS
    while not work.over and (left := until - thread_time()) > 0:
        work.run_for(left)
    return work.over


class LongRunScreen(Modal[str]):
    """Runs a task with a progress bar. Returns its error message, or ""."""

    CSS_PATH = "long_run_screen.tcss"
    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("escape,r,q", "stop", "stop here", show=False),  # space may be pressed ahead
    ]

    def __init__(self, work: LongTask[Any], esc: Line = ()) -> None:
        """`esc` replaces the default hint on what the esc key does."""
        super().__init__()
        self._work = work
        self._esc = esc or stop_hint(key_of("undo_all"), "undoes the whole command")
        self._wrong = ""
        self._begun = perf_counter()
        self._first = work.done

    def compose(self) -> ComposeResult:
        with Vertical(id="running"):
            yield Lines(id="progress")

    def on_mount(self) -> None:
        self.query_one("#running").border_title = Content(make_visible(self._work.heading))
        self.query_one("#progress", Lines).can_focus = False
        self._show_progress()
        self.set_timer(PAUSE_SECONDS, self._run_slice)

    def on_unmount(self) -> None:
        """End the task, so that its steps reach the journal even if the app exits."""
        self._work.end()

    def action_stop(self) -> None:
        self._work.stop()

    def recover(self) -> None:
        """Close after an internal error, so that the task does not count as finished."""
        try:
            self._work.end()
        finally:
            self.dismiss(f"{self._work.heading} was stopped by an internal error")

    def on_click(self) -> None:
        self.action_stop()

    def _run_slice(self) -> None:
        """Run one slice. Work continues below another screen, but the dialog closes only when on
        top.
        """
        if not (self._work.over or self._wrong):
            try:
                self._work.run_for(SLICE_SECONDS)
            except BadInput as error:
                self._wrong = error.brief
            else:
                self._show_progress()
        elif self.app.screen is self:
            self.dismiss(self._wrong)
            return
        self.set_timer(PAUSE_SECONDS, self._run_slice)

    def _show_progress(self) -> None:
        done = self._work.done
        total = self._work.total
        done_here = done - self._first  # since the dialog opened
        elapsed = perf_counter() - self._begun
        seconds_left = elapsed * (total - done) / done_here if done_here else 0
        text = f"{done:,} of {total:,} events"
        if seconds_left >= 1:
            text += f", {seconds_left:.0f} s left"
        full = min(done * COLUMNS // max(total, 1), COLUMNS)
        bar: Line = line(("━" * full, "now"), ("─" * (COLUMNS - full), "frame"))
        hint = line(("esc ", "key"), *self._esc)
        self.query_one("#progress", Lines).show([line(text), bar, hint])
