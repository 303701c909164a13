"""Searching a protocol: the options, the run of the model checker, and the report.

The names exported here are stable. The command line, the screen and `search()` share the rest.
`search()` is defined in `playground.library`, above the fuzzer, which imports this package.
"""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from playground.library.search import Bounds, Faults, Progress, Result, SearchError, search

__all__ = ["Bounds", "Faults", "Progress", "Result", "SearchError", "search"]


def __getattr__(name: str) -> Any:
    """Import on first use, because `--help` needs `option_table` but not the model checker."""
    if name not in __all__:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(import_module("playground.library.search"), name)
