"""Something long under way, in front of the screen: how far it is, and that esc stops it."""

from __future__ import annotations

import time
from time import perf_counter
from typing import TYPE_CHECKING, Any, ClassVar

from textual.app import ComposeResult
from textual.binding import Binding, BindingType
from textual.containers import Vertical
from textual.content import Content

from playground.text.errors import BadInput
from playground.text.styled_text import Line, line, visible
from playground.tui.dialogs.modal import Over
from playground.tui.keys.actions import key_of
from playground.tui.widgets.lines import Lines

if TYPE_CHECKING:
    from playground.session.long_run import LongTask

PART, BREATH = 0.06, 0.01
"""Seconds of working at once, and that keys and drawing have before more of it."""

SHORT = 0.2
"""Seconds of work that something may take without a word of how far it is.  Those that others have
the processor for do not count: what is short is so on a busy machine, too."""

COLUMNS = 56

thread_time = getattr(time, "thread_time", perf_counter)  # a browser has no clock of CPU time


def stops(key: str, does: str) -> Line:
    """Esc ends it there; and what may be done then."""
    return line(("stops here; then ", "dim"), (f"{key} ", "key"), (does, "dim"))


def soon(work: LongTask[Any]) -> bool:
    """Do it for a moment: is it over?  Raises BadInput."""
    until = thread_time() + SHORT
    while not work.over and (left := until - thread_time()) > 0:
        work.go_on(left)
    return work.over


class LongRunScreen(Over[str]):
    """Returns what was wrong with the work, or ""."""

    CSS_PATH = "long_run_screen.tcss"
    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("escape,r,q", "stop", "stop here", show=False),  # space may be pressed ahead
    ]

    def __init__(self, work: LongTask[Any], esc: Line = ()) -> None:
        """`esc` is what that key does, if it is not what it does on the play screen."""
        super().__init__()
        self._work = work
        self._esc = esc or stops(key_of("undo_all"), "undoes it all")
        self._wrong = ""
        self._begun = perf_counter()
        self._first = work.done

    def compose(self) -> ComposeResult:
        with Vertical(id="running"):
            yield Lines(id="progress")

    def on_mount(self) -> None:
        self.query_one("#running").border_title = Content(visible(self._work.heading))
        self.query_one("#progress", Lines).can_focus = False
        self._tell()
        self.set_timer(BREATH, self._go_on)

    def on_unmount(self) -> None:
        """Also when the app ends meanwhile what was done stands in the journal."""
        self._work.end()

    def action_stop(self) -> None:
        self._work.stop()

    def on_click(self) -> None:
        self.action_stop()

    def _go_on(self) -> None:
        """Also below another screen; but it can't be taken away from there."""
        if not (self._work.over or self._wrong):
            try:
                self._work.go_on(PART)
            except BadInput as error:
                self._wrong = error.brief
            else:
                self._tell()
        elif self.app.screen is self:
            self.dismiss(self._wrong)
            return
        self.set_timer(BREATH, self._go_on)

    def _tell(self) -> None:
        done, total = self._work.done, self._work.total
        new = done - self._first
        left = (perf_counter() - self._begun) * (total - done) / new if new else 0
        told = f"{done:,} of {total:,} steps"
        told += f", {left:.0f} s to go" if left >= 1 else ""
        full = min(done * COLUMNS // max(total, 1), COLUMNS)
        bar: Line = line(("━" * full, "now"), ("─" * (COLUMNS - full), "frame"))
        self.query_one("#progress", Lines).show(
            [line(told), bar, line(("esc ", "key"), *self._esc)]
        )
