"""Prints paragraphs without styles. A terminal gets line breaks between words."""

import re

from playground.cli.styled_out import StyledPrinter
from playground.text.english import add_full_stop, capitalise
from playground.text.styled_text import Line, line
from playground.views.spoken.signs import spell_signs


def say(*paragraphs: Line | str) -> None:
    """Print sentences about the run, with their signs in words."""
    recite(*(spell_signs(_flatten(each)) for each in paragraphs))


def recite(*paragraphs: Line | str) -> None:
    """Print an author's prose, whose signs must stay."""
    out = StyledPrinter()
    for text in filter(None, map(_flatten, paragraphs)):
        out.print_line(line(text))


def print_command(label: str, command: str) -> None:
    """Print a command without line breaks, so that it can be copied."""
    StyledPrinter().print_row(line(f"{label}: {command}"))


def say_notice(notice: str) -> None:
    """Say one of the screen's notices, which are no sentences and have keys in backticks."""
    if notice:
        recite(add_full_stop(capitalise(notice.replace("`", '"'))))


def _flatten(paragraph: Line | str) -> str:
    if isinstance(paragraph, str):
        return paragraph.strip()
    return "".join(_punctuate(text, tag) for text, tag in paragraph).strip()


def _punctuate(text: str, tag: str) -> str:
    """Put the meaning of a style into punctuation."""
    words = text.strip()
    if tag in ("key", "code") and words:
        return text.replace(words, f'"{words}"', 1)
    if tag == "dim" and (label := re.fullmatch(r"( · )?([a-z ]+) ", text)):
        return f"{'. ' if label[1] else ''}{capitalise(label[2])}: "
    is_verdict = tag in ("good", "bad", "warn")  # its words say the same as its mark
    return re.sub(r"^[✓✗!] ", "", text) if is_verdict else text
