"""Describes a script's expectations and questions in sentences."""

from __future__ import annotations

from playground.catalog.scenario import Question
from playground.cli.out import print_text
from playground.session.playback.expectations import Expectation
from playground.text.styled_text import plain_text, style_prose
from playground.views.narration import spell_out


def describe_expectation(e: Expectation) -> str:
    """Describe an expectation and, if it failed, the actual value."""
    if e.what == "refused" and e.ok:
        return f"As expected, {e.expected} is refused: {e.got.removeprefix('refused: ')}."
    text = _describe_expected(e)
    return f"As expected, {text}." if e.ok else f"Expected: {text}; found: {e.got}."


def print_question(asked: Question, proof: int | None = None) -> None:
    """Print a question and its answer. `proof` is the number of the event that shows the answer."""
    print_text(f"Question: {plain_text(style_prose(asked.question))}")
    print_text(f"Possible answers: {'; '.join(asked.choices)}.", indent=2)
    shown = f" See event {proof}." if proof else ""
    print_text(f"Answer: {asked.answer}.{shown}", indent=2)


def _describe_expected(e: Expectation) -> str:
    name, _, kind = e.what.partition(".")
    if name in ("in_flight", "messages"):
        done = "in flight" if name == "in_flight" else "sent"
        return f"{e.expected} {kind or 'messages'} {done}"
    if e.what == "refused":
        return f"a refusal of {e.expected}"
    if e.what == "detector":
        return f"the detector's outputs are consistent with {e.expected}"
    if e.what == "outside":
        return f"outside the model: {e.expected}"
    if e.expected in ("holds", "down", "up"):
        return f"{e.what} {'holds' if e.expected == 'holds' else f'is {e.expected}'}"
    return f"{e.what} is {spell_out(e.expected)}"
