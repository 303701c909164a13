"""Prints a scenario's playback as plain text."""

from __future__ import annotations

import sys
import time
from collections.abc import Iterable, Sequence

from playground.cli.narrate import describe_expectation, print_question
from playground.cli.out import describe_cost, escape_controls, print_text, terminal_width
from playground.session.events import StepRecord
from playground.session.playback.expectations import Expectation
from playground.session.playback.playback import Playback, PlayedStep
from playground.session.state import cost
from playground.text.english import add_full_stop, join_words
from playground.text.markdown import parse_paragraphs
from playground.text.property_names import full_titles
from playground.text.styled_text import plain_text
from playground.views.narration import narrate
from playground.views.picture_export import picture_lines
from playground.views.view import property_rows

PICTURE_COLUMNS = 120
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
            self._print_opening()
            compared: list[Expectation] = []
            for played in playback.play(until):
                self._print_step(played)
                compared += played.expectations
            over = playback.done == playback.total
            compared += playback.end() if over else playback.surprises()
            return self._print_ending(compared)
        except KeyboardInterrupt:
            message = f"Interrupted at step {playback.done} of {playback.total}."
            raise KeyboardInterrupt(message) from None

    def _print_opening(self) -> None:
        scenario = self._playback.scenario
        print_text(f"{add_full_stop(scenario.title)} A scenario of {scenario.protocol}.", "bold")
        _print_paragraphs(scenario.lesson)

    def _print_step(self, played: PlayedStep) -> None:
        print_text()
        first, *rest = _split_paragraphs(played.step.say) or [""]
        text = f"Step {played.number} of {self._playback.total}. {first}"
        print_text(text.rstrip(), "bold")
        for paragraph in rest:
            print_text(paragraph, "bold")
        if (back := played.taken.start - 1) < self._last:
            print_text(f"Back to event {back}." if back else "Back to the start.", indent=2)
        self._last = played.taken.stop - 1
        for event in self._playback.session.past(played.taken):
            self._print_event(event)
        for compared in played.expectations:
            print_text(
                describe_expectation(compared), "" if compared.ok else "bad", indent=2, hang=2
            )
        if played.step.ask:
            print_question(played.step.ask, self._playback.proof(played.number))

    def _print_event(self, event: StepRecord) -> None:
        style = "bad" if event.broken else "warn" if event.outside else ""
        print_text(f"{event.n}. {narrate(event)}", style, indent=2, hang=len(str(event.n)) + 2)
        if self._pause:
            sys.stdout.flush()
            time.sleep(self._pause)

    def _print_ending(self, compared: Sequence[Expectation]) -> int:
        print_text()
        print_text(
            "At the end:" if self._playback.done == self._playback.total else "So far:", "bold"
        )
        for e in compared:
            if not e.step and not e.ok:
                print_text(describe_expectation(e), "bad", indent=2, hang=2)
        for line in self._summarize():
            print_text(line, indent=2, hang=2)
        session = self._playback.session
        for row in picture_lines(session, (terminal_width() or PICTURE_COLUMNS) - 2, plainly=True):
            print(f"  {escape_controls(plain_text(row))}".rstrip())
        for warning in self._playback.warnings():
            print_text(f"Warning: {warning}.", "warn")
        return _print_outcome(compared)

    def _summarize(self) -> Iterable[str]:
        session = self._playback.session
        titles = full_titles(session.properties)
        words: dict[str, list[str]] = {}
        for name, word in session.verdicts().items():
            words.setdefault(word, []).append(titles[name])
        for text, names in words.items():
            if text != "violated":
                yield f"{text.capitalize()}: {join_words(names)}."
        for row in property_rows(session, session.verdicts()):
            if row.word == "violated":
                yield f"Violated: {titles[row.name]}, {row.blame.clause()}."
        left = session.outside()
        yield f"Outside the model: {join_words(left)}." if left else "All assumptions hold."
        yield describe_cost(cost(session.state))


def _print_outcome(compared: Sequence[Expectation]) -> int:
    failed = [e for e in compared if not e.ok]
    if not compared:
        print_text("There were no expectations to check.")
    elif failed:
        where = join_words(dict.fromkeys(f"step {e.step}" if e.step else "the end" for e in failed))
        print_text(
            f"{len(failed)} of {len(compared)} expectations are not met: see {where}.", "bad"
        )
    else:
        print_text(_describe_met(len(compared)), "good")
    return int(bool(failed))


def _describe_met(count: int) -> str:
    return "The only expectation is met." if count == 1 else f"All {count} expectations are met."


def _print_paragraphs(text: str) -> None:
    for paragraph in _split_paragraphs(text):
        print_text(paragraph)


def _split_paragraphs(text: str) -> list[str]:
    """Split Markdown into paragraphs, each one line of plain text."""
    return [plain_text(paragraph) for paragraph in parse_paragraphs(text)]
