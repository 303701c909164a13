"""The bounds within which each bundled protocol was searched, from `protocols/searched.toml`."""

import tomllib
from collections.abc import Mapping
from functools import cache

from playground.catalog.protocol_index import PROTOCOLS
from playground.values import Record

FILE = PROTOCOLS / "searched.toml"


class RecordedSearch(Record):
    """Options of `playground search` that find no violation, and the number of states explored."""

    options: str
    states: int


@cache
def load_searches() -> Mapping[str, RecordedSearch]:
    """Return the recorded search of each protocol, by name."""
    table = tomllib.loads(FILE.read_text(encoding="utf-8")) if FILE.is_file() else {}
    return {name: RecordedSearch(**row) for name, row in table.items()}
