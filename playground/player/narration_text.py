"""The lines of a narration: recaps, questions, conclusions, hints and unmet expectations."""

from __future__ import annotations

import re
from collections.abc import Iterable
from itertools import chain
from typing import TYPE_CHECKING

from playground.catalog.parts import Numbering
from playground.catalog.protocol_index import ALIASES_LABEL
from playground.catalog.scenario import Question, Scenario
from playground.lazy import lazy_import
from playground.player.actions import key_of
from playground.player.questions import Questions
from playground.session.given import GivenState
from playground.session.playback.expectations import Expectation
from playground.text.elision import elide
from playground.text.markdown import parse_paragraphs, style_prose
from playground.text.styled_text import Line, line, line_width, make_visible

if TYPE_CHECKING:
    from playground.catalog.catalog import ProtocolFile
    from playground.catalog.comparison import Comparison
    from playground.catalog.course import CoursePlace
    from playground.checking.findings.report import SearchReport
    from playground.views.explain import page_text
else:
    page_text = lazy_import("playground.views.explain.page_text")

RECAP_LENGTH = 140
"""The maximum width of the commands that stand in for a missing recap."""

BRIGHT_TAGS = {"": "strong", "strong": "kind", "code": "kind"}
"""The brighter style that replaces each style of prose."""

MAX_CHOICE_KEY = 9
"""The last choice that a single digit can pick."""

MAX_SHORT_LENGTH = 51
"""The total width up to which choices share a line; every narration pane is wider."""


def recap(script: Scenario | Comparison, position: int) -> list[Line]:
    """Summarize the steps that were skipped, if the script opens at `position`."""
    if not script.start or position != Numbering(script.step).count(script.start):
        return []
    if not (position > 1 or script.recap):
        return []
    commands = " · ".join(each for step in script.step[: position - 1] for each in step.do)
    fallback = line(elide(make_visible(commands), RECAP_LENGTH) or "only narration.")
    first, *rest = parse_paragraphs(script.recap) or [fallback]
    return [line(("So far: ", "now"), *first), *rest]


def given_line(given: GivenState) -> Line:
    """Say what was filled in to complete a given state, and where all of it is listed."""
    filled = ", ".join(dict.fromkeys(value.variable for value in given.filled)) or "nothing"
    key = (f"{key_of('properties')} ", "key")
    return line(("Given state; ", "dim"), key, ("lists it. Filled in: ", "dim"), f"{filled}.")


def lane_line(pending_key: str, return_key: str) -> Line:
    """Introduce the copy of a comparison's lane, and say how to return."""
    again = f"Press `{pending_key}` again to act on this copy."
    use = again if pending_key else "Your moves change only this copy."
    return style_prose(f"{use} `{return_key}` returns to the comparison.")


def conclusion_lines(lesson: str) -> list[Line]:
    paragraphs = parse_paragraphs(lesson)
    return [line(("Conclusion: ", "kind"), *paragraphs[0]), *paragraphs[1:]] if paragraphs else []


def question_lines(narrator: Questions, columns: int = MAX_SHORT_LENGTH) -> list[Line]:
    """Return the current step's question and its choices, which share a line within `columns`."""
    question = narrator.question
    if question is None:
        return []
    choices = [_choice_line(narrator, question, n + 1) for n in range(len(question.choices))]
    beside = line(*chain.from_iterable(choices))
    together = [beside] if line_width(beside) <= columns else choices
    asking = line(("? ", "now"), *brighten(style_prose(question.question)))
    return [asking, *together, *narrator.feedback]


def label_choice(question: Question, number: int, tag: str) -> Line:
    """Return the key that picks a choice. Among choices that are numbers, it reads "[1] for"."""
    are_numbers = any(choice[:1].isdigit() for choice in question.choices)
    return line((f"[{number}]", tag), (" for " if are_numbers else " ", "dim"))


def _choice_line(narrator: Questions, question: Question, number: int) -> Line:
    choice = question.choices[number - 1]
    if not narrator.answered:
        return line("  ", *label_choice(question, number, "choice"), make_visible(choice))
    if choice == question.answer:
        return line((f"  ✓ {make_visible(choice)}", "good"))
    if number == narrator.picked:
        return line((f"  ✗ {make_visible(choice)}", "bad"))
    return line(("  · ", "dim"), make_visible(choice))


def answer_hint(narrator: Questions, reveal_key: str) -> str:
    """Return the keys for the open question."""
    choices = min(len(narrator.question.choices), MAX_CHOICE_KEY) if narrator.question else 0
    return f"pick 1-{choices} · {reveal_key} shows the answer"


def format_sources(seeds: Iterable[str]) -> list[Line]:
    """Return a script's sources, without line codes such as A:404, which readers cannot resolve."""
    named = [make_visible(seed) for seed in seeds if not re.fullmatch(r"[A-Z]:[\d-]+", seed)]
    return [(), line((f"From {', '.join(named)}.", "dim"))] if named else []


def brighten(paragraph: Line) -> Line:
    """Brighten a paragraph, so that the current narration stands out on the screen."""
    return tuple((text, BRIGHT_TAGS.get(tag, tag)) for text, tag in paragraph)


def docstring_lines(protocol: ProtocolFile) -> list[Line]:
    """Return a protocol's docstring, with a line for each paragraph and section."""
    lines: list[Line] = []
    for label, texts in page_text.split_sections(protocol.doc):
        if label == ALIASES_LABEL:
            continue
        head = line((f"{label}. " if label else "", "strong"))
        lines += [(), (*head, *style_prose(texts[0])), *map(style_prose, texts[1:])]
    return lines


def trace_lines(answer: SearchReport, position: int) -> list[Line]:
    """Describe a position in a search's trace: the last step and the next one."""
    total = len(answer.sentences)
    head = line((make_visible(answer.head), "bad" if answer.bug else "strong"))
    lines = [style_prose(answer.sentences[position - 1])] if position else [head]
    if position < total:
        command = make_visible(answer.lines[position])
        following = (command, "code"), (f", {position + 1} of {total}", "dim")
        return [*lines, (), line((f"{key_of('next')} ", "key"), *following)]
    grounds = [line((make_visible(each.text), "dim")) for each in answer.grounds]
    back = line((f"{key_of('undo')} ", "key"), "goes back, event by event.")
    return [*lines, (), head, *grounds, back]


def next_part_hint(following: CoursePlace | None) -> str:
    """Return the hint that leads to the next part of a course, or "" if there is none."""
    return f"{key_of('app.following')} next: {make_visible(following.title)}" if following else ""


def failure_line(expected: Expectation) -> Line:
    return line((f"✗ {make_visible(expected.describe_failure())}", "bad"))
