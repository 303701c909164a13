"""A node's stderr as log entries."""

import re
from collections.abc import Iterator
from itertools import islice

from playground.maelstrom.errors import excerpt
from playground.maelstrom.exit_cause import describe_logged_error
from playground.maelstrom.reactions import InputPath

MAX_REACTIONS = 2_000
"""How far back a log is read."""

MAX_LENGTH = 1_000

_ENTRY_END = re.compile(r"\n(?![\s{}\[\]])")
_TIMESTAMP = re.compile(r"^\d{4}[-/]\d\d[-/]\d\d[ T][\d:.,]+Z? ")


def log_entries(past: InputPath | None) -> Iterator[str]:
    """Yield the entries, newest first.  Indented lines and data dumps continue an entry, and the
    virtual date is left out."""
    for each in islice(past.walk_back() if past else (), MAX_REACTIONS):
        yield from split_log(each.reaction.log)


def split_log(log: str) -> Iterator[str]:
    """Yield the entries of what one reaction has logged, newest first."""
    for entry in reversed(_ENTRY_END.split(log)):
        if words := _TIMESTAMP.sub("", entry).split():
            yield excerpt(" ".join(words), MAX_LENGTH)


def join_log(past: InputPath) -> str:
    """Return all that a node has logged."""
    return "".join(each.reaction.log for each in past.path())


def quote_error(log: str) -> str:
    error = describe_logged_error(log)
    return f"; it logged {error}" if error else ""


def quote_last_entry(log: str) -> str:
    last = next(split_log(log), "")
    return f" (its log ends with `{excerpt(last, 200)}`)" if last else ""
