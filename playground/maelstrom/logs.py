"""A node's stderr as log entries."""

from __future__ import annotations

import re
from collections.abc import Iterator

from playground.maelstrom.errors import excerpt
from playground.maelstrom.reactions import Past

MAX_REACTIONS = 2_000
"""How far back a log is read."""

MAX_LENGTH = 1_000

_ENTRY_END = re.compile(r"\n(?![\s{}\[\]])")
_TIMESTAMP = re.compile(r"^\d{4}[-/]\d\d[-/]\d\d[ T][\d:.,]+Z? ")


def log_entries(past: Past | None) -> Iterator[str]:
    """Yield the entries, newest first.  Indented lines and data dumps continue an entry, and the
    virtual date is left out."""
    for _, each in zip(range(MAX_REACTIONS), past.walk_back() if past else (), strict=False):
        for entry in reversed(_ENTRY_END.split(each.reaction.log)):
            if words := _TIMESTAMP.sub("", entry).split():
                yield excerpt(" ".join(words), MAX_LENGTH)
