"""The words of the included lessons, challenges and courses make sense on a slide."""

import re
import tomllib
from collections.abc import Iterator
from functools import cache
from itertools import chain
from typing import Any

from playground.catalog import scenarios
from playground.notation.grammar import COMMAND_WORDS
from playground.slides.narration import parse_narration
from playground.text.markdown import parse_paragraphs
from playground.text.styled_text import plain_text

PROSE = ("say", "question", "why", "lesson", "text", "about", "notes")

COMMAND = "|".join(COMMAND_WORDS)
CONTROL = re.compile(
    rf"\b([Pp]ress\b|[Cc]lick|Try it\b)|(?<![^\s(])`(:|!|playground |({COMMAND})[ `])"
)
"""A cruder test than the product's, which is right for the included texts."""

SCREEN = re.compile(
    r"\b(?:(?:title|status) (?:bar|line)|bottom line|panes?|screen|menu|skull|list of messages"
    r"|(?:picture|table|diagram) (?:above|below))\b"
)
CARD = re.compile(r"\bcards?\b")
PICTURE = re.compile(r"\b(?:the picture|(?:row|column|mark) (?:of|in) the table|as in the table)\b")


@cache
def load_files() -> dict[str, dict[str, Any]]:
    """Return every included file but the tutorial, whose subject is the screen."""
    paths = (path for path in scenarios.ROOT.glob("*/*.toml") if path.stem != "tutorial")
    return {f"{p.parent.name}/{p.stem}": tomllib.loads(p.read_text("utf-8")) for p in paths}


def find_prose(table: dict[str, Any]) -> Iterator[tuple[str, str]]:
    yield from ((key, table[key]) for key in PROSE if key in table)
    for inner in list_tables(table):
        yield from find_prose(inner)


def list_tables(table: dict[str, Any]) -> list[dict[str, Any]]:
    lists = [table[key] for key in ("step", "part", "week") if isinstance(table.get(key), list)]
    questions = [table["ask"]] if "ask" in table else []
    return [*chain.from_iterable(lists), *questions]


def show(text: str) -> str:
    """Return a text as a slide has it, with its code in backticks."""
    cells = (cell for paragraph in parse_narration(text) for cell in (*paragraph, (" ", "")))
    return "".join(f"`{words}`" if tag == "code" else words for words, tag in cells)


@cache
def list_texts() -> list[tuple[str, str, str, str]]:
    """Return the file, the key, the source and the shown words of each text."""
    files = load_files().items()
    return [(name, key, text, show(text)) for name, file in files for key, text in find_prose(file)]


def test_no_instruction_remains() -> None:
    assert len(list_texts()) > 5000
    assert [(name, shown) for name, _, _, shown in list_texts() if CONTROL.search(shown)] == []


def test_a_text_without_an_instruction_stays_whole() -> None:
    plain = [text for _, _, text, _ in list_texts() if not CONTROL.search(text)]
    assert [text for text in plain if parse_narration(text) != parse_paragraphs(text)] == []


def test_no_step_loses_all_its_words_or_a_question() -> None:
    for name, key, text, shown in list_texts():
        if key != "notes" and text.strip():
            whole = " ".join(map(plain_text, parse_paragraphs(text)))
            assert shown and shown.count("?") == whole.count("?"), name


def test_no_slide_speaks_of_the_screen() -> None:
    assert [(name, shown) for name, _, _, shown in list_texts() if SCREEN.search(shown)] == []


def test_no_slide_relies_on_a_card() -> None:
    """Only a diagram has cards, and they leave rows out."""
    said = [(name, shown) for name, key, _, shown in list_texts() if key != "notes"]
    lessons = [(name, shown) for name, shown in said if not name.startswith("compare/")]
    assert [(name, shown) for name, shown in lessons if CARD.search(shown)] == []


def test_a_step_that_speaks_of_the_picture_shows_only_that() -> None:
    steps = [(name, step) for name, file in load_files().items() for step in file.get("step", ())]
    speaking = [(name, step) for name, step in steps if PICTURE.search(show(step.get("say", "")))]
    assert speaking
    assert [name for name, step in speaking if step.get("figure") != "picture"] == []
