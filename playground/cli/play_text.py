"""Prints a scenario's playback as plain text."""

from __future__ import annotations

import sys
import time
from collections.abc import Iterable, Sequence

from playground.cli.narrate import expectation, question
from playground.cli.out import columns, costs, say, shown
from playground.session.events import StepRecord
from playground.session.playback.expectations import Expectation
from playground.session.playback.playback import Playback, Played
from playground.session.state import cost
from playground.text.english import listed, sentence
from playground.text.markdown import paragraphs
from playground.text.property_names import full_titles
from playground.text.styled_text import plain
from playground.views.narration import narrate
from playground.views.picture_export import captioned
from playground.views.view import property_rows

BROAD = 120
"""The width of the protocol's picture when the output is not a terminal."""


class PlaybackPrinter:
    """Prints a playback at `speed` events per second, or without pauses if that is None."""

    def __init__(self, playback: Playback, speed: float | None = None) -> None:
        self._playback = playback
        self._pause = 1 / speed if speed else 0.0
        self._last = playback.session.state.step  # the event that was printed last

    def play(self, until: int | None = None) -> int:
        """Play to the end, or to step `until` of the script, and return the exit status."""
        playback = self._playback
        try:
            self._open()
            compared: list[Expectation] = []
            for played in playback.play(until):
                self._step(played)
                compared += played.expectations
            over = playback.done == playback.total
            compared += playback.end() if over else playback.surprises()
            return self._close(compared)
        except KeyboardInterrupt:
            message = f"Interrupted at step {playback.done} of {playback.total}."
            raise KeyboardInterrupt(message) from None

    def _open(self) -> None:
        scenario = self._playback.scenario
        say(f"{sentence(scenario.title)} A scenario of {scenario.protocol}.", "bold")
        _paragraphs(scenario.lesson)

    def _step(self, played: Played) -> None:
        say()
        first, *rest = _split(played.step.say) or [""]
        text = f"Step {played.number} of {self._playback.total}. {first}"
        say(text.rstrip(), "bold")
        for paragraph in rest:
            say(paragraph, "bold")
        if (back := played.taken.start - 1) < self._last:
            say(f"Back to event {back}." if back else "Back to the start.", indent=2)
        self._last = played.taken.stop - 1
        for event in self._playback.session.past(played.taken):
            self._event(event)
        for compared in played.expectations:
            say(expectation(compared), "" if compared.ok else "bad", indent=2, hang=2)
        if played.step.ask:
            question(played.step.ask, self._playback.proof(played.number))

    def _event(self, event: StepRecord) -> None:
        style = "bad" if event.broken else "warn" if event.outside else ""
        say(f"{event.n}. {narrate(event)}", style, indent=2, hang=len(str(event.n)) + 2)
        if self._pause:
            sys.stdout.flush()
            time.sleep(self._pause)

    def _close(self, compared: Sequence[Expectation]) -> int:
        say()
        say("At the end:" if self._playback.done == self._playback.total else "So far:", "bold")
        for e in compared:
            if not e.step and not e.ok:
                say(expectation(e), "bad", indent=2, hang=2)
        for line in self._summary():
            say(line, indent=2, hang=2)
        session = self._playback.session
        for row in captioned(session, (columns() or BROAD) - 2, plainly=True):
            print(f"  {shown(plain(row))}".rstrip())
        for warning in self._playback.warnings():
            say(f"Warning: {warning}.", "warn")
        return _print_outcome(compared)

    def _summary(self) -> Iterable[str]:
        session = self._playback.session
        titles = full_titles(session.properties)
        words: dict[str, list[str]] = {}
        for name, word in session.verdicts().items():
            words.setdefault(word, []).append(titles[name])
        for text, names in words.items():
            if text != "violated":
                yield f"{text.capitalize()}: {listed(names)}."
        for row in property_rows(session, session.verdicts()):
            if row.word == "violated":
                yield f"Violated: {titles[row.name]}, {row.blame.clause()}."
        left = session.outside()
        yield f"Outside the model: {listed(left)}." if left else "All assumptions hold."
        yield costs(cost(session.state))


def _print_outcome(compared: Sequence[Expectation]) -> int:
    failed = [e for e in compared if not e.ok]
    if not compared:
        say("There were no expectations to check.")
    elif failed:
        where = listed(dict.fromkeys(f"step {e.step}" if e.step else "the end" for e in failed))
        say(f"{len(failed)} of {len(compared)} expectations are not met: see {where}.", "bad")
    else:
        say(_met(len(compared)), "good")
    return int(bool(failed))


def _met(count: int) -> str:
    return "The only expectation is met." if count == 1 else f"All {count} expectations are met."


def _paragraphs(text: str) -> None:
    for paragraph in _split(text):
        say(paragraph)


def _split(text: str) -> list[str]:
    """Split Markdown into paragraphs, each one line of plain text."""
    return [plain(paragraph) for paragraph in paragraphs(text)]
