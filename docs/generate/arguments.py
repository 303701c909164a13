"""Reads the protocols that a generator's command line names."""

import sys
from collections.abc import Iterable

from playground.catalog.catalog import names


def parse_protocols(typed: Iterable[str]) -> list[str]:
    """Return the full names of protocols, given with or without their family. Exit on any other."""
    known = {spelling: name for name in names() for spelling in (name, name.rpartition("/")[2])}
    try:
        return [known[name] for name in typed]
    except KeyError as unknown:
        sys.exit(f"unknown protocol {unknown}; `playground list` shows the names")
