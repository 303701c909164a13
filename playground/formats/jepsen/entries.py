"""The entries of a recorded history: invocations and responses."""

from collections.abc import Hashable
from dataclasses import dataclass

from playground.formats.jepsen.edn import Keyword, Symbol, clip_quotation
from playground.values import text

TYPES = ("invoke", "ok", "fail", "info")
EXAMPLE = "{:process 0, :type :invoke, :f :read, :value nil}"

MAX_QUOTED_LENGTH = 60
"""The most characters of a value that an error message quotes."""


@dataclass(frozen=True, slots=True)
class HistoryEntry:
    """An invocation or a response.

    at     its offset in the file
    time   its `:time` as recorded; `index` is its `:index`
    error  whether it reports an error
    """

    process: Hashable
    type: str
    f: str
    value: Hashable
    key: Hashable
    at: int
    time: Hashable = None
    index: Hashable = None
    error: bool = False


def bare_name(value: Hashable) -> str:
    """Return the bare name of a keyword, symbol or string, without any leading colon."""
    if isinstance(value, (Keyword, Symbol)):
        return value.name
    return value.removeprefix(":") if isinstance(value, str) else text(value)


def format_briefly(value: Hashable) -> str:
    """Format a value for an error message, shortened if necessary."""
    words = value if isinstance(value, str) else text(value)
    return clip_quotation(words, MAX_QUOTED_LENGTH)
