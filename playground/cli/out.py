"""Command output: plain text with control characters escaped, and the exit statuses.

On a terminal, text is wrapped and coloured, unless NO_COLOR is set. In a pipe it is plain, and each
paragraph is one line.
"""

import io
import os
import shutil
import sys
import textwrap
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, redirect_stdout
from typing import Any, TextIO

from playground.text.english import format_count, join_words
from playground.text.errors import shorten

EXIT_OK = 0
EXIT_FAILED = 1  # an expectation is not met, or a property is violated
EXIT_BAD_INPUT = 2
EXIT_UNDECIDED = 3  # a check reached its limits
EXIT_INTERNAL_ERROR = 3
EXIT_INTERRUPTED = 130  # as a shell reports SIGINT
EXIT_PIPE_CLOSED = 141  # as a shell reports SIGPIPE

MAX_ERROR_LENGTH = 1200
"""An error may quote input of any length. A longer one loses its middle."""

MAX_COLUMNS = 100
"""Text is wrapped at this width even on a wider terminal, because long lines are hard to read."""

MIN_TEXT_COLUMNS = 20
"""The least room for text beside an indentation, however narrow the terminal is."""

STYLES = {
    "bold": "1", "dim": "2", "good": "32", "bad": "31", "warn": "33", "refusal": "31",
    "name": "1", "kind": "36", "now": "38;5;172", "code": "36", "heading": "1;4",
    "hue1": "1;35", "hue2": "1;36", "hue3": "1;95", "hue4": "1;92", "hue5": "1;94", "hue6": "1;93",
    "teal": "1;38;5;30", "olive": "1;38;5;64", "ochre": "1;38;5;136", "rust": "38;5;130",
}  # fmt: skip
"""The colours of the screen's tags, chosen to be legible on both dark and light terminals."""


def escape_controls(text: str) -> str:
    r"""Escape every character that a terminal might interpret, as in \x1b."""
    if text.isprintable():
        return text
    from playground.values import is_legible  # imported late, for a faster start-up

    return "".join(
        c if c in "\n\t" or is_legible(text, at) else _escape_char(c) for at, c in enumerate(text)
    )


def _escape_char(char: str) -> str:
    if char.isspace() and char > "\x85":  # Unicode spaces
        return " "
    return char.encode("unicode_escape").decode("ascii")


def is_terminal(stream: TextIO | None = None) -> bool:
    """Check whether the stream is a terminal, where text may be wrapped, coloured and redrawn."""
    stream = stream or sys.stdout
    return stream is not None and stream.isatty() and not is_dumb_terminal()


def is_dumb_terminal() -> bool:
    """Check for a terminal without cursor control. An unset TERM counts, except on Windows."""
    if "TERM" not in os.environ:
        return os.name != "nt"
    return os.environ["TERM"] in ("", "dumb", "unknown")


def colour_text(text: str, style: str, stream: TextIO | None = None) -> str:
    """Colour the text if the stream supports it. The text must be complete without the colour."""
    if style not in STYLES or os.environ.get("NO_COLOR") or not is_terminal(stream):
        return text
    if os.name == "nt" and not {"WT_SESSION", "TERM", "TERM_PROGRAM"} & os.environ.keys():
        return text  # the classic console prints escape codes literally
    return f"\x1b[{STYLES[style]}m{text}\x1b[0m"


def terminal_width() -> int | None:
    """Return the width to wrap text at, or None if the output is not a terminal."""
    return min(shutil.get_terminal_size().columns, MAX_COLUMNS) if is_terminal() else None


def print_text(text: str = "", style: str = "", indent: int = 0, hang: int = 0) -> None:
    """Print one paragraph. Continuation lines are indented by `hang` more columns."""
    margin = " " * indent
    width = terminal_width()
    line = margin + escape_controls(text)
    if width is not None and len(line) > width:
        line = textwrap.fill(
            escape_controls(text),
            max(width, indent + hang + MIN_TEXT_COLUMNS),
            initial_indent=margin,
            subsequent_indent=margin + " " * hang,
            break_on_hyphens=False,
        )
    print(colour_text(line, style))


def print_table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> None:
    """Print a table without borders, so that screen readers and tools such as awk can read it."""
    breaks = str.maketrans({"\n": r"\n", "\t": r"\t"})  # a cell must not fake another row
    lines = [[escape_controls(cell).translate(breaks) for cell in row] for row in (head, *rows)]
    widths = [max(map(len, column)) for column in zip(*lines, strict=True)]
    for i, row in enumerate(lines):
        cells = (c.ljust(w) for c, w in zip(row, widths, strict=True))
        print(colour_text("  ".join(cells).rstrip(), "bold" if i == 0 else ""))


def describe_cost(cost: Mapping[str, Any]) -> str:
    """Describe the cost of a run in one sentence."""
    kinds = [f"{n} {kind}" for kind, n in cost["messages"].items()]
    parts = [
        format_count(cost["total"], "message") + (f" ({join_words(kinds)})" if kinds else ""),
        format_count(cost["delays"], "delay"),
        format_count(cost["stable_writes"], "disk write"),
    ]
    return f"Cost: {join_words(parts)}."


_reserved_stdout: list[TextIO] = []


@contextmanager
def reserve_stdout() -> Iterator[None]:
    """Keep stdout for `print_json`. Anything else, such as a handler's print(), goes to stderr."""
    _reserved_stdout.append(sys.stdout)
    try:
        with redirect_stdout(sys.stderr):
            yield
    finally:
        _reserved_stdout.pop()


def result_stream() -> TextIO:
    """Return stdout, even while it is reserved."""
    return _reserved_stdout[0] if _reserved_stdout else sys.stdout


def print_json(value: Any) -> None:
    """Print one JSON object, with control and non-ASCII characters escaped."""
    import json

    stream = result_stream()
    print(json.dumps(value, indent=2 if is_terminal(stream) else None), file=stream)


def print_error(sentence: str, status: int = EXIT_BAD_INPUT) -> int:
    """Print one sentence on stderr and return `status`."""
    print_notice(sentence)
    return status


def print_notice(sentence: str) -> None:
    """Print one sentence on stderr, after the program's name."""
    line = " ".join(escape_controls(shorten(sentence, MAX_ERROR_LENGTH)).splitlines())
    try:
        print(colour_text("playground: ", "bad", sys.stderr) + line, file=sys.stderr, flush=True)
    except OSError:  # the exit status must get through, even if stderr is on a full disk
        discard_output(sys.stderr)


def print_warning(sentence: str, about: str = "") -> None:
    """Print a warning on stderr, after the name of what it is about, unless it is empty."""
    if sentence:
        print_notice(f"warning: {about}: {sentence}" if about else f"warning: {sentence}")


def are_streams_merged() -> bool:
    """Check whether stdout and stderr are the same terminal, pipe or file."""
    try:
        return os.path.sameopenfile(sys.stdout.fileno(), sys.stderr.fileno())
    except OSError, ValueError, AttributeError:  # one of them is closed, or is no file
        return False


def discard_output(stream: TextIO) -> None:
    """Redirect a stream that can't be written, so that flushing it at exit does not fail again."""
    os.dup2(os.open(os.devnull, os.O_WRONLY), stream.fileno())


def buffer_stdout() -> None:
    """Make stdout a buffered stream, which writes all of its text or raises OSError.

    Under PYTHONUNBUFFERED, Python ignores a write that a full disk cuts short.
    """
    stream: Any = sys.stdout
    if stream is None:  # the process started with stdout closed
        sys.stdout = os.fdopen(os.open(os.devnull, os.O_WRONLY), "w", encoding="utf-8")
    elif isinstance(getattr(stream, "buffer", None), io.FileIO):
        sys.stdout = os.fdopen(
            stream.fileno(), "w", buffering=1, encoding=stream.encoding, closefd=False
        )


def escape_unencodable() -> None:
    """Make stdout and stderr escape characters that their encoding can't represent."""
    for stream in (sys.stdout, sys.stderr):
        if reconfigure := getattr(stream, "reconfigure", None):
            reconfigure(errors="backslashreplace")
