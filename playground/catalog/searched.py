"""The bounds within which each bundled protocol was searched, from `protocols/searched.toml`."""

from __future__ import annotations

import tomllib
from collections.abc import Mapping
from functools import cache

from playground.catalog.protocol_index import PROTOCOLS
from playground.values import Record

FILE = PROTOCOLS / "searched.toml"


class Covered(Record):
    """With these options of `playground search` nothing breaks in so many states."""

    options: str
    states: int


@cache
def searched() -> Mapping[str, Covered]:
    """By the name of the protocol."""
    told = tomllib.loads(FILE.read_text(encoding="utf-8")) if FILE.is_file() else {}
    return {name: Covered(**row) for name, row in told.items()}
