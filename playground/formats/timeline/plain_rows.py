"""Reads rows without bars, in which textbooks show the guarantees that ignore real time.

Each line has one client. In this input, P1 writes a to x, and P2 reads 0 from y and then a from x:

    P1: W(x)a
    P2: r(y) = 0; r(x) -> a

Nothing marks where an operation ends, so a row is cut by these rules, and refused wherever they
leave a doubt. An operation is one word, or a verb with arguments in parentheses. That may be
followed by a result, which is never the start of another operation. Between operations stand
spaces, commas, semicolons, dashes or arrows.
"""

import re
from collections.abc import Sequence

from playground.formats.jepsen.entries import format_briefly
from playground.formats.timeline.characters import SourceLine
from playground.formats.timeline.labels import (
    SUBSCRIPT,
    TOKEN,
    find_verb,
    format_call,
    parse_label,
    split_process,
)
from playground.formats.timeline.rows import (
    MAX_LABEL_LENGTH,
    ProcessRow,
    Span,
    is_access_to_key,
    resembles_label,
    resembles_row,
    split_name,
    strip_comment,
)
from playground.formats.timeline.timeline import Bar, Call
from playground.text.errors import BadInput, locate_errors

EXAMPLE = "P1: W(x)a R(x)b"

_GAP = re.compile(r"(?:[ ,;]|-+>?|>)*+(?:\.$)?")
"""What separates two operations, or ends a row."""

_ENDS = r"(?=$|[ ,;>-]|\.$)"
_CALL = re.compile(
    rf"(?P<call>(?:\w+\.)?\w++ *\((?:{TOKEN}|[^()])*+\))"
    # A word with an opening parenthesis is the next operation, except in `-> Ok(1)`.
    rf"(?:(?P<separator> *(?:-*>|=>|:=|[=:/])? *)"
    rf"(?P<result>(?i:ok)\([^()]*\)|{TOKEN}(?! *\(|\.\w)))?{_ENDS}"
)
_WORD = re.compile(rf"""[A-Za-z]\w*+(?:[=:]?{TOKEN})?{_ENDS}""")
"""An operation without parentheses, such as `Wx1`, `Rx?` or `Wx=a`."""

_VERB_OF_CALL = re.compile(rf"\b([A-Za-z]+)(?:{SUBSCRIPT})? ?[(\[]")
_END_OF_BAR = re.compile(r"\||(?<![\w)])[\[<][-< ]*+\w")
_ROW_IN_WORDS = re.compile(r"[ >]*\w+ (?:reads|writes) ")
_NAME_WITHOUT_COLON = re.compile(r"(?i)[ >]*((?:[CP]|client ?|process ?)_?[0-9₀-₉]+) +(?!:)")

_HEADING = re.compile(
    r"(?i)(?:question|exercise|problem|task|quiz|figure|fig|example|history|execution|note|hint"
    r"|answer|solution|order|source|title|legend|choices|options|expected|linearization)\b.*"
    r"|Q\d+"
)
"""Words before a colon that begin a remark, and are no client's name."""


def has_end_of_bar(text: str) -> bool:
    return _END_OF_BAR.search(re.sub(r'"[^"]*"', "", text)) is not None


def resembles_plain_row(text: str) -> bool:
    """Return whether a line has a read or write as in `W(x)`, or a client and then an operation."""
    name, at = _split_client(text)
    first = re.split(r"[ ,;]", text[_skip_gap(text, at) :])[0]
    starts_with_operation = is_access_to_key(first) or _has_call(first)
    return bool(re.search(r"\b[WRwr]\d*\(", text)) or (name is not None and starts_with_operation)


def read_line(line: SourceLine) -> ProcessRow | None:
    """Read a line among rows without bars. Return None if it is other text. Raises BadInput.

    Skipping a row can flip the verdict, while a remark that is taken for a row only draws an error.
    So a line with a short name or an operation is a row, however the rest is spelt.
    """
    text = strip_comment(line.text)
    name, _ = _split_client(text)
    if _HEADING.fullmatch(name or ""):
        if _is_well_formed(line):
            raise line.error_at(
                f"{name} may be a client or a heading; rename the client, or put a # before a "
                "remark",
                0,
            )
        return None
    has_short_name = name is not None and len(name.split()) <= 2
    is_row = has_short_name or _has_call(text) or resembles_row(text) or _ROW_IN_WORDS.match(text)
    return _parse_row(line) if is_row else None


def list_client_calls(line: SourceLine) -> list[Call]:
    """Return the operations of a row without bars, and none for a remark such as "Hint: Wx1"."""
    name, _ = _split_client(strip_comment(line.text))
    if _HEADING.fullmatch(name or "") or not _is_well_formed(line):
        return []
    return [span.call for span in _parse_row(line).spans]


def _has_call(text: str) -> bool:
    return any(find_verb(verb) for verb in _VERB_OF_CALL.findall(text))


def _is_well_formed(line: SourceLine) -> bool:
    try:
        return bool(_parse_row(line).spans)
    except BadInput:
        return False


def _parse_row(line: SourceLine) -> ProcessRow:
    """Read a row without bars. Raises BadInput."""
    text = strip_comment(line.text)
    name, at = _split_client(text)
    if name is None:
        raise line.error_at(
            f"a row without bars begins with its client and a colon, as in {EXAMPLE}; put a # "
            "before a remark",
            0,
        )
    spans = []
    at = _skip_gap(text, at)
    while at < len(text):
        span = _parse_operation(line, text, at)
        spans.append(span)
        assert span.end is not None
        at = _skip_gap(text, span.end + 1)
    if line.text[len(text) :].startswith(("#", "/")):
        raise line.error_at("put a space before a remark, or quotes around this value", len(text))
    return ProcessRow(line, name, spans)


def _split_client(text: str) -> tuple[str | None, int]:
    """Return a row's name, which needs a colon unless it is like "P1", and the offset after it."""
    name, end = split_name(text)
    # In `P1 r(x):1`, the first colon is that of a result.
    if name is not None and not _has_call(name):
        return name, end
    found = _NAME_WITHOUT_COLON.match(text)
    return (found[1], found.end()) if found else (None, 0)


def _skip_gap(text: str, at: int) -> int:
    found = _GAP.match(text, at)
    return found.end() if found else at


def _parse_operation(line: SourceLine, text: str, at: int) -> Span:
    with locate_errors(line.place, at):
        label = _cut_label(text[at:])
        _, process = split_process(label)
        return Span(parse_label(label), at, at + len(label) - 1, process)


def _cut_label(rest: str) -> str:
    """Return the operation with which the rest of a row begins. Raises BadInput."""
    found = _CALL.match(rest) or _WORD.match(rest)
    if found is None or len(found[0]) > MAX_LABEL_LENGTH or not _is_label(found):
        raise BadInput(
            f"expected an operation, not {format_briefly(rest)!r}; a row looks like {EXAMPLE}, "
            "with one client in each line, and a remark may follow a #"
        )
    result = found.groupdict().get("result")
    if result is None or not found["separator"].isspace() or not _is_operation(result):
        return found[0]
    if resembles_label(result):
        return found["call"]
    raise BadInput(
        f"in {found[0]!r}, {result} may be a value or an operation; write {found['call']}={result} "
        "for a value, or put a comma before an operation"
    )


def _is_label(found: re.Match[str]) -> bool:
    """Tell operations from words that merely parse as one, such as "reads", "P2" or "Get"."""
    word = found[0]
    if found.re is _CALL:
        return True
    is_read_of_letters = re.fullmatch(r"R[a-z]+", word) and not word.startswith("Read")
    return not re.fullmatch(r"[Pp]\d+", word) and bool(resembles_label(word) or is_read_of_letters)


def _is_operation(word: str) -> bool:
    """Check whether a word is an operation. A single letter is a value, even `d` or `r`."""
    try:
        parse_label(word)
    except BadInput:
        return False
    return len(word) > 1


def require_keys(bars: Sequence[Bar]) -> None:
    """Refuse `R(x) W(x)`. Books on transactions mean the key x by it, and show no values."""
    if any(bar.call.f not in ("read", "write") for bar in bars):
        return
    for bar in bars:
        value = bar.call.value or bar.call.result
        if bar.call.key is None and isinstance(value, str) and value[:1].isalpha():
            raise BadInput(
                f"in {format_call(bar.call)}, {value} may be a key or a value; give each "
                f"operation both, as in {EXAMPLE}",
                bar.place,
            )
