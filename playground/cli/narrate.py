"""Describes a script's expectations and questions in sentences."""

from collections.abc import Iterable, Sequence
from typing import get_args

from playground.catalog.parts import Numbering
from playground.catalog.scenario import Question
from playground.cli.styled_out import StyledPrinter
from playground.notation.property_names import quote_full_title
from playground.session.playback.expectations import Expectation
from playground.session.verdicts import Status
from playground.text.english import add_full_stop, join_words
from playground.text.markdown import style_prose
from playground.text.styled_text import line, plain_text
from playground.views.event_trace import VIOLATION_MARK
from playground.views.narration import spell_out
from playground.views.rules import RuleSheet


def describe_expectation(e: Expectation) -> str:
    """Describe an expectation and, if it failed, the actual value."""
    if e.what == "refused" and e.ok:
        return f"As expected, {e.expected} is refused: {e.reason}."
    text = _describe_expected(e)
    if e.ok:
        return f"As expected, {text}."
    return f"Expected: {text}; found: {e.word or e.got}{e.remedy}."


def print_expectation(out: StyledPrinter, e: Expectation, verbose: bool, lane: str = "") -> None:
    """Print an expectation. In a trace, an unmet one is marked like a violation."""
    mark = " " if verbose or e.ok else VIOLATION_MARK
    sentence = f"{lane}: {describe_expectation(e)}" if lane else describe_expectation(e)
    out.print_line(line((f"{mark} {sentence}", "" if e.ok else "bad")), hang=4)


def count_expectations(compared: Sequence[Expectation]) -> tuple[str, str]:
    """Return a sentence on how many expectations are met, and its style."""
    failed = [e for e in compared if not e.ok]
    total = len(compared)
    if not compared:
        return "There were no expectations to check.", ""
    if not failed:
        met = "The only expectation is met." if total == 1 else f"All {total} expectations are met."
        return met, "good"
    where = join_words(dict.fromkeys(f"step {e.step}" if e.step else "the end" for e in failed))
    return f"{len(failed)} of {total} expectations are not met: see {where}.", "bad"


def print_question(out: StyledPrinter, asked: Question, proof: int | None = None) -> None:
    """Print a question, its answer and why. `proof` is the event that shows the answer."""
    out.print_line(line(("Question:", "heading"), f" {plain_text(style_prose(asked.question))}"))
    out.print_sentence(f"Possible answers: {'; '.join(asked.choices)}.", indent=2)
    shown = f" See event {proof}." if proof else ""
    why = f" {add_full_stop(plain_text(style_prose(asked.why)))}" if asked.why else ""
    out.print_sentence(f"Answer: {asked.answer}.{why}{shown}", indent=2)


def print_rules(out: StyledPrinter, sheets: Iterable[RuleSheet]) -> None:
    for sheet in sheets:
        heading, *paragraphs = sheet.draw()
        print()
        out.print_line(line((plain_text(heading), "heading")))
        for paragraph in paragraphs:
            out.print_line(line(" ", *paragraph), hang=5)


def print_conclusion(out: StyledPrinter, lesson: str) -> None:
    if lesson.strip():
        print()
        out.print_prose(lesson, "Conclusion.", "bold")


def describe_tail(numbering: Numbering) -> str:
    """Say that a script goes on after its lesson, and how to see that."""
    return f"The script goes on after the lesson; --until {numbering.steps} prints all of it."


def _describe_expected(e: Expectation) -> str:
    """Put an expectation into words. `what` and `expected` are its key and value in the script."""
    name, _, kind = e.what.partition(".")
    if name in ("in_flight", "messages"):
        done = "in flight" if name == "in_flight" else "sent"
        return f"{e.expected} {kind or 'messages'} {done}"
    if e.what == "refused":
        return f"a refusal of {e.expected}"
    if e.what == "exception":
        return "no exception"
    if e.what == "detector":
        return f"the detector's outputs are consistent with {e.expected}"
    if e.what == "outside":
        return f"outside the model: {e.expected}"
    if e.expected in ("down", "up"):
        return f"{e.what} is {e.expected}"
    if e.what.isidentifier() and e.expected in get_args(Status):  # a field's name has a dot
        title = quote_full_title(e.what, e.label)
        word = e.word if e.ok and e.word else e.expected
        if word == "livelock":
            return f"a livelock keeps the run from reaching the goal {title}"
        return f"{title} holds" if word == "holds" else f"{title} is {word}"
    return f"{e.what} is {spell_out(e.expected)}"
