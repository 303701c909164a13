"""Finds the message that explains why a program exited, among the stack traces in its log.

Each runtime prints an uncaught error in a format of its own. The last such report in the log is
taken for the cause, since a program may have logged and survived earlier ones. Without any, the
guess is the last line that mentions an error, or else the last line.
"""

import re

from playground.maelstrom.error_place import find_error_place
from playground.maelstrom.errors import excerpt

_COLOUR = re.compile(r"\x1b\[[0-9;]*m")

_RUBY_REQUIRE = re.compile(r"^.+:in `require\w*': (?=.+:\d+: syntax error)", re.MULTILINE)
"""What Ruby 3.1 prints before a syntax error in a required file. It is not the error's place."""

_RUST_PANIC = re.compile(
    r"^thread '.*?'(?: \(\d+\))? panicked at "
    r"(?:'(?P<old>(?s:.*?))', (?P<after>\S+:\d+):\d+$"  # before Rust 1.73
    r"|(?P<before>.+:\d+):\d+:\n(?P<new>.*(?:\n +(?:left|right): .*)*))",
    re.MULTILINE,
)

_REPORTS = tuple(
    re.compile(pattern, re.MULTILINE)
    for pattern in (
        r"^((?:panic|fatal error|fatal runtime error): .*)",  # Go, and a stack overflow in Rust
        r"^(Error: .*)\n\nCaused by:\n(?: +.*\n)*? +(?:\d+: )?(.*)(?=\n\n|\n?\Z)",  # Rust's anyhow
        r"^Traceback \(most recent call last\):\n(?:[ \t].*\n)+(\S.*)",  # Python
        r'^  File ".*", line \d+\n(?:[ \t].*\n)*(\w+Error: .*)',  # a syntax error has no heading
        # A member of Python's ExceptionGroup follows its frames, or its number if it has none.
        r"^ +(?:\| Traceback .*\n(?: +\|  .*\n)*|\+[-+]+ \d+ -+\n) +\| (?!Traceback )(\S.*)",
        r'^Exception in thread ".*?" (.*)',  # Java
        r"^Caused by: (\S.*)",
        r"^terminate called after throwing an instance of '(.*)'(?:\n +what\(\): +(.*))?",  # C++
        r"^libc\+\+abi: terminating .*? exception of type (.*)",
        r"^(?:<internal:)?[^\s:][^:\n]*:\d+:in [`'].*?': (.* \([A-Z][\w:]*\))$",  # Ruby
        r"^[^\s:][^:\n]*:\d+: (syntax error.*)",
        r"^error: Uncaught (?:\(in promise\) )?(.*)",  # Deno
        # Node and Bun print the line of source first, and Node its place above that.
        r"^(?:.*:\d+\n.*\n)? *\^+\n\n?(?!Did you mean)(\S.*?)(?::\n(\S.*))?$",
        r"^(\w*Error\b.*)\n(?:\S.*\n){0,9} +at ",  # an error that Node has logged
    )
)
"""What runtimes print for an uncaught error.  The groups are the parts of its message."""

_ERROR_WORD = re.compile(r"Error|ERROR|Exception|[Ff]atal|FATAL|^error\b")
_TRAILER = re.compile(
    r"note: .*run with|Node\.js v|Bun v|exit status \d|[Ss]tack backtrace:|[}\]]$"
)
"""Lines that runtimes print after the message of an error."""

MAX_MESSAGE_LENGTH = 160


def guess_exit_cause(log: str) -> str:
    """Return the likely cause of an exit, with its file and line if the log has them."""
    return describe_logged_error(log) or excerpt(_find_telling_line(log), MAX_MESSAGE_LENGTH)


def describe_logged_error(log: str) -> str:
    """Return the last error with a stack trace, as in "KeyError: 1 (main.py:3)", or ""."""
    log = _RUBY_REQUIRE.sub("", _COLOUR.sub("", log))
    # The first panic is the cause: later ones report a poisoned lock or a closed channel.
    if panic := _RUST_PANIC.search(log):
        message, place = _read_panic(panic)
    elif report := _find_last_report(log):
        message = _read_message(report)
        place = find_error_place(log[report.start() :])
    else:
        return ""
    return excerpt(message, MAX_MESSAGE_LENGTH) + (f" ({excerpt(place, 300)})" if place else "")


def _read_panic(panic: re.Match[str]) -> tuple[str, str]:
    message = " ".join((panic["old"] or panic["new"] or "panic").split())
    return message, panic["after"] or panic["before"]


def _find_last_report(log: str) -> re.Match[str] | None:
    """Return the report whose message ends last. Of several patterns that fit one error, the one
    that begins first has all its frames."""
    reports = [found for pattern in _REPORTS for found in pattern.finditer(log)]
    return max(reports, key=lambda found: (_find_message_end(found), -found.start()), default=None)


def _find_message_end(report: re.Match[str]) -> int:
    return report.end(report.lastindex or 0)


def _read_message(report: re.Match[str]) -> str:
    return ": ".join(filter(None, report.groups()))


def _find_telling_line(log: str) -> str:
    """Return the last unindented line, preferring one that mentions an error."""
    log = _COLOUR.sub("", log)
    lines = [line for line in log.splitlines() if line[:1].strip() and not _TRAILER.match(line)]
    candidates = [line for line in lines if _ERROR_WORD.search(line)] or lines
    return candidates[-1] if candidates else ""
