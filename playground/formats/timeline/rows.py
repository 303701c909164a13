"""Finds the client and the bars in a line of a timeline, and tells rows from other text.

A row is an optional name, followed by bars in one of three styles:

    C1: |--Wx1--|--Rx1--|    C2 [-Wx1-]---[-Rx1-]    C3: <--Wx1-->

Neighbours may share a `|`. A last bar without an end, as in `|--Wx1-->`, never returns. The text is
often copied from an exam, with titles and time axes, so those lines are recognised and skipped.
"""

from __future__ import annotations

import re
from typing import NamedTuple

from playground.formats.jepsen.entries import format_briefly
from playground.formats.timeline.characters import Line
from playground.formats.timeline.labels import ALL_FORMS, parse_label
from playground.formats.timeline.timeline import Call
from playground.text.errors import BadInput

EXAMPLE = "C1: |--Wx1--|  |--Rx1--|"
MAX_LABEL_LENGTH = 200

_UNFINISHED = (
    "this bar has no end before the next one starts; close it, as in |--Wx1--|, or if it never "
    "returns, move the later operations to a row of their own"
)

_QUOTED = r""""[^"]*"|(?<=[(,=: >])'[^']*'"""
"""Text in quotes. A single quote opens it only where a value may begin, and so not in a name."""

_BEFORE_COMMENT = re.compile(rf"(?:{_QUOTED}|[^#/]|/(?!/))*")
"""The text up to a `#` or `//` that is outside quotes."""

_MARGIN = r"[ >]*+"  # Markdown quotes with >
_NAME = re.compile(rf"{_MARGIN}(?:(\w[\w.' ()-]*?) *:|(\w+(?: \w+)?) +(?=[|\[<]))?")
"""The margin and the client, as in "C1:" or, before a bar, "C1 ". It may match nothing.

Group 1 is a name with a colon, and group 2 one without.
"""

_BARS = {
    "|": re.compile(rf"\|(?P<inside>(?:{_QUOTED}|[^|])*)(?P<end>\|)?"),
    "[": re.compile(rf"\[(?P<inside>(?:{_QUOTED}|\[\]|[^\[\]])*)(?P<end>\])?"),
    "<": re.compile(rf"<(?P<inside>(?>{_QUOTED}|[^<])*?)(?:(?<=-)(?P<end>>)(?= *(?:$|[<|\[]))|$)"),
}
"""The pattern of a bar by its first character. The group `end` is missing if it is left open.

A `>` ends a bar only after a dash and before another bar or the line's end, since a label such as
`get(x) -> 1` has one too.
"""

_AXIS = re.compile(r"(?i)[-=+*_~<> ]*|[-+|<>:\d ]*\b(?:real )?time\b[-+|<>:\d ]*|[-+> ]*t[-+>: ]*")
"""A blank line, a rule, or an axis such as "---- time ---->"."""

_FENCE = re.compile(r" *(?:```|~~~)[\w`~= .]*")
"""The line that opens or closes a block of code in Markdown."""

_PIECE_OF_BAR = re.compile(r"\||\[ ?-|- ?\]|<-|--[^- ]+--")
"""An end of a bar in any of the styles, or a word between dashes."""

_UNLIKE_WORD = re.compile(r"""[A-Za-z]{1,2}[\d?"=]|[\w.]+\(|[AWRED][a-z]$""")
"""The start of an operation that no English word has: `Wx1`, `get(`, or all of `Ra`."""

_USUAL_NAME = re.compile(r"(?i)[CP]\d+|client ?\w{1,2}")
"""A name that can only be a client's: "C1", "P2" or "Client A"."""


class Span(NamedTuple):
    """A bar, with the offsets of its ends in the line."""

    call: Call
    start: int
    end: int | None


class Row(NamedTuple):
    line: Line
    name: str | None
    spans: list[Span]


def strip_comment(text: str) -> str:
    return text[: _match_always(_BEFORE_COMMENT, text).end()].rstrip()


def is_decoration(text: str) -> bool:
    """Return whether a line is blank, a rule, a time axis, a fence or a client without bars."""
    name = _match_always(_NAME, text)
    is_idle = name.end() == len(text) and bool(_USUAL_NAME.fullmatch(name[1] or ""))
    return is_idle or bool(_AXIS.fullmatch(text) or _FENCE.fullmatch(text))


def resembles_row(text: str) -> bool:
    """Return whether a line is meant as a row, even if its bars are mistyped or missing.

    Skipping a row can flip the verdict, while a title that is taken for a row only draws an error.
    """
    name = _match_always(_NAME, text)
    if _PIECE_OF_BAR.search(text) or _USUAL_NAME.fullmatch(name[1] or ""):
        return True
    # Without the ends of bars, look for an operation between dashes, brackets or wide gaps.
    pieces = re.split(r"-+(?![->])|[\[\]<!]| {2,}", text[name.end() :])
    if any(_resembles_label(piece.strip(" =_~.>")) for piece in pieces):
        return True
    words = text.split()[1:]  # the first may be a name
    return bool(words) and all(map(_resembles_label, words))


def _resembles_label(text: str) -> bool:
    """Return whether the text is an operation, and not also a word such as "Raft"."""
    if len(text) > MAX_LABEL_LENGTH or not _UNLIKE_WORD.match(text):
        return False
    try:
        parse_label(text)
    except BadInput:
        return False
    return True


def parse_row(line: Line) -> Row:
    """Read a line that resembles a row. Raises BadInput."""
    text = strip_comment(line.text)
    name = _match_always(_NAME, text)
    spans: list[Span] = []
    # Between brackets, dashes can only be the client's time axis.
    filler = " ->" if text[name.end() :].lstrip(" -").startswith("[") else " "
    at = _skip(text, name.end(), filler)
    while at < len(text):
        found = _BARS[text[at]].match(text, at) if text[at] in _BARS else None
        if found is None:
            raise line.error_at(_describe_stray_text(text[at:]), at)
        spans.append(_parse_span(line, found))
        # In `|--Wx1--|--Rx1--|`, the middle `|` is read again, as the start of the next bar.
        is_shared = found["end"] == "|" and re.match(r"[-<\w]", text[found.end() :])
        at = found.end() - 1 if is_shared else found.end()
        if found["end"] is None and at < len(text):
            raise line.error_at(_UNFINISHED, found.start())
        at = _skip(text, at, filler)
    return Row(line, name[1] or name[2], spans)


def _skip(text: str, at: int, characters: str) -> int:
    """Return the first offset from `at` on that has none of these characters."""
    return len(text) - len(text[at:].lstrip(characters))


def _describe_stray_text(text: str) -> str:
    return (
        f"expected a bar, not {format_briefly(text)!r}; a row looks like {EXAMPLE}, "
        "and a title or remark may follow a #"
    )


def _parse_span(line: Line, found: re.Match[str]) -> Span:
    """Read a bar that one of `_BARS` has matched. Raises BadInput."""
    inside = found["inside"]
    start = found.start()
    end = found.start("end") if found["end"] else None
    # In `|--Wx1-->  |--Rx1--|`, what looks like the first bar's end is the second's start.
    if end is not None and re.search(r"(?:-|->|\.) +$", inside):
        raise line.error_at(_UNFINISHED, start)
    # An open bar must trail off, as `|--Wx1-->` does. Otherwise its end has just been forgotten.
    trails_off = inside.endswith(("-", ">", ".")) and not inside.startswith("<")
    if end is None and not trails_off:
        raise line.error_at(
            "this bar has no end; close it, as in |--Wx1--|, or draw |--Wx1--> if it never returns",
            start,
        )
    label = inside.removeprefix("<").lstrip("- ")
    at = found.end("inside") - len(label)  # where the label begins
    label = label.rstrip("->. ") if end is None else label.removesuffix(">").rstrip("- ")
    if not label:
        raise line.error_at(f"this bar has no operation; write one inside it: {ALL_FORMS}", start)
    if len(label) > MAX_LABEL_LENGTH:
        raise line.error_at(f"an operation may have up to {MAX_LABEL_LENGTH} characters", at)
    try:
        return Span(parse_label(label), start, end)
    except BadInput as bad:
        raise bad.at(line.place(at)) from None


def _match_always(pattern: re.Pattern[str], text: str) -> re.Match[str]:
    found = pattern.match(text)
    assert found is not None, "the pattern also matches the empty string"
    return found
