"""Finds the client and the bars in a line of a timeline, and tells rows from other text.

A row is an optional name, followed by bars in one of three styles:

    C1: |--Wx1--|--Rx1--|    C2 [-Wx1-]---[-Rx1-]    C3: <--Wx1-->

Neighbours may share a `|`. A last bar without an end, as in `|--Wx1-->`, never returns. Bars may
sit on a dashed line, as in `---|Wx1|--->`. The text is often copied from an exam, with titles and
time axes, so those lines are recognised and skipped.
"""

import re
from typing import NamedTuple

from playground.formats.jepsen.entries import format_briefly
from playground.formats.timeline.characters import SourceLine
from playground.formats.timeline.labels import ALL_FORMS, find_verb, parse_label, split_process
from playground.formats.timeline.timeline import Call
from playground.text.errors import BadInput, locate_errors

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
_NAME = re.compile(
    rf"{_MARGIN}(?:(\w[\w.' ()#-]*?) *:|(\w+(?: \w+)?(?: ?# ?\w+)?) +(?=-*[|\[]|<))?"
)
"""The margin and the client, as in "C1:" or, before a bar, "C1 ". It may match nothing.

Group 1 is a name with a colon, and group 2 one without.
"""

_NUMBER_SIGN = re.compile(r"[^#]*(?:\w#|#\w|# \d)[^#]*")
"""A name whose `#` is attached to a word or stands before a number: "Reader #1" or "C# client"."""

_BARS = {
    "|": re.compile(rf"\|(?P<inside>(?:{_QUOTED}|[^|])*)(?P<end>\|)?"),
    "[": re.compile(rf"\[(?P<inside>(?:{_QUOTED}|\[\]|[^\[\]])*)(?P<end>\])?"),
    "<": re.compile(rf"<(?P<inside>(?>{_QUOTED}|[^<])*?)(?:(?<=-)(?P<end>>)(?= *(?:$|[<|\[]))|$)"),
}
"""The pattern of a bar by its first character. The group `end` is missing if it is left open.

A `>` ends a bar only after a dash and before another bar or the line's end, since a label such as
`get(x) -> 1` has one too.
"""

_GAP = re.compile(r"[-> ]*+(?=[|\[]|$)|(?<=\])[-> ]*+(?=<)|[- ]*+> *+(?:time|t)$| *")
"""What lies between bars, and around them: a piece of the client's line of time, or spaces."""

_AXIS = re.compile(r"(?i)[-=+*_~<> ]*|[-+|<>:\d ]*\b(?:real )?time\b[-+|<>:\d ]*|[-+> ]*t[-+>: ]*")
"""A blank line, a rule, or an axis such as "---- time ---->"."""

_FENCE = re.compile(r" *(?:```|~~~)[\w`~= .]*")
"""The line that opens or closes a block of code in Markdown."""

_PIECE_OF_BAR = re.compile(r"\||\[ ?-|- ?\]|<-|--[^- ]+--")
"""An end of a bar in any of the styles, or a word between dashes."""

_UNLIKE_WORD = re.compile(r"""[A-Za-z]{1,2}[\d?"=]|[\w.]+\(|[AWRED][a-z]$""")
"""The start of an operation that no English word has: `Wx1`, `get(`, or all of `Ra`."""

_USUAL_NAME = re.compile(r"(?i)[CP]\d+|client ?#?\w{1,2}")
"""A name that can only be a client's: "C1", "P2" or "Client A"."""


class Span(NamedTuple):
    """A bar, with the offsets of its ends in the line, and the process if its label names one."""

    call: Call
    start: int
    end: int | None
    process: int | str | None = None


class ProcessRow(NamedTuple):
    line: SourceLine
    name: str | None
    spans: list[Span]


def strip_comment(text: str) -> str:
    """Cut a line at the first `#` or `//` that is neither in quotes nor part of a client's name."""
    name, end = split_name(text)
    is_title = _starts_with_prose(text[end:])  # as in "Quiz #3: what can C1 read?"
    start = end if _NUMBER_SIGN.fullmatch(name or "") and not is_title else 0
    return text[: _match_always(_BEFORE_COMMENT, text, start).end()].rstrip()


def _starts_with_prose(text: str) -> bool:
    found = re.match(r" *([A-Za-z]{2,}) ", text)
    return found is not None and not find_verb(found[1]) and not resembles_label(found[1])


def split_name(text: str) -> tuple[str | None, int]:
    """Return the name with which a line begins, if any, and the offset of the rest."""
    found = _match_always(_NAME, text)
    return found[1] or found[2], found.end()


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
    if any(resembles_label(piece.strip(" =_~.>")) for piece in pieces):
        return True
    words = text.split()[1:]  # the first may be a name
    return bool(words) and all(map(resembles_label, words))


def resembles_label(text: str) -> bool:
    """Return whether the text is an operation, and not also a word such as "Raft"."""
    if len(text) > MAX_LABEL_LENGTH or not _UNLIKE_WORD.match(text):
        return False
    try:
        parse_label(text)
    except BadInput:
        return False
    return True


def is_access_to_key(word: str) -> bool:
    """Return whether a word reads or writes a key, as `Wx1` does. No name or value is like that."""
    if not resembles_label(word):
        return False
    call = parse_label(word)
    return call.f in ("read", "write") and call.key is not None


def parse_row(line: SourceLine) -> ProcessRow:
    """Read a line that resembles a row. Raises BadInput."""
    text = strip_comment(line.text)
    name = _match_always(_NAME, text)
    _reject_operation_in_name(line, name)
    spans: list[Span] = []
    at = _skip_gap(text, name.end())
    while at < len(text):
        found = _BARS[text[at]].match(text, at) if text[at] in _BARS else None
        if found is None:
            raise line.error_at(_describe_stray_text(text[at:]), at)
        spans.append(_parse_span(line, found))
        at = found.end()
        if found["end"] is None and at < len(text):
            raise line.error_at(_UNFINISHED, found.start())
        after_gap = _skip_gap(text, at)
        # In `|--Wx1--|--Rx1--|`, the middle `|` is read again, as the start of the next bar.
        is_shared = found["end"] == "|" and after_gap == at and re.match(r"[-<\w]", text[at:])
        at = at - 1 if is_shared else after_gap
    if not spans and (bare := text[name.end() :].lstrip()):  # its operations may stand above it
        raise line.error_at(_describe_stray_text(bare), len(text) - len(bare))
    return ProcessRow(line, name[1] or name[2], spans)


def _reject_operation_in_name(line: SourceLine, name: re.Match[str]) -> None:
    """Refuse `C1 Wx1 |--Rx1--|`, whose first operation would be taken for part of the name."""
    _, _, word = (name[2] or "").partition(" ")
    if is_access_to_key(word):
        raise line.error_at(_describe_stray_text(word), name.end(2) - len(word))


def _skip_gap(text: str, at: int) -> int:
    return _match_always(_GAP, text, at).end()


def _describe_stray_text(text: str) -> str:
    return (
        f"expected a bar, not {format_briefly(text)!r}; a row looks like {EXAMPLE}, "
        "and a title or remark may follow a #"
    )


def _parse_span(line: SourceLine, found: re.Match[str]) -> Span:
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
    with locate_errors(line.place, at):
        call = parse_label(label)
    _, process = split_process(label)
    # The letter of `E(x) A` is only a remark in a bar, whose columns and row say all that matters.
    return Span(call, start, end, process if isinstance(process, int) else None)


def _match_always(pattern: re.Pattern[str], text: str, start: int = 0) -> re.Match[str]:
    found = pattern.match(text, start)
    assert found is not None, "the pattern also matches the empty string"
    return found
