"""Prints the steps of a session: as an aligned trace, or with `--verbose` in full sentences."""

import sys
import time

from playground.cli.out import print_text
from playground.cli.styled_out import StyledPrinter
from playground.session.session import Session
from playground.views.event_trace import EventTrace
from playground.views.spoken.events import tell_event


class TracePrinter:
    """Prints steps at `speed` events per second, or without pauses if that is None."""

    def __init__(
        self, session: Session, out: StyledPrinter, verbose: bool, speed: float | None = None
    ) -> None:
        self._session = session
        self._out = out
        self._verbose = verbose
        self._speed = speed
        self._trace = EventTrace(session, out.columns)
        out.hues.complete(session.protocol)

    def print_steps(self, steps: range) -> None:
        if self._verbose:
            self._print_sentences(steps)
            return
        for record, rows in self._trace.format_steps(steps):
            # Each value that a command introduces, such as a proposal, gets its own colour.
            if self._out.hues.learn(record.command):
                self._out.hues.complete(self._session.protocol)
            for margin, facts in rows:
                self._out.print_facts(margin, facts, self._trace.indent)
            pause(self._speed)

    def _print_sentences(self, steps: range) -> None:
        for before, record, _ in self._session.retrace(steps):
            style = ""
            if record.alarms:
                style = "bad"
            elif record.outside:
                style = "warn"
            prefix = f"{record.number}. "
            print_text(prefix + tell_event(record, before), style, indent=2, hang=len(prefix))
            pause(self._speed)


def pause(speed: float | None) -> None:
    """Wait for the next of `speed` events per second, unless that is None."""
    if speed:
        sys.stdout.flush()
        time.sleep(1 / speed)
