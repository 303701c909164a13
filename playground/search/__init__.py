"""State-space search.  Its modules depend only on the core.

`search` loads protocols as the command does, so it lives in `session_search`.  It is exported here
for users' tests; nothing in the playground imports it by this name.
"""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from playground.search.errors import SearchError
    from playground.search.faults import Faults
    from playground.search.result import Bounds, Progress, Result
    from playground.session_search.library import search

_HOMES = {
    "Bounds": "search.result",
    "Faults": "search.faults",
    "Progress": "search.result",
    "Result": "search.result",
    "SearchError": "search.errors",
    "search": "session_search.library",
}

__all__ = ["Bounds", "Faults", "Progress", "Result", "SearchError", "search"]


def __getattr__(name: str) -> Any:
    """Import on first use: sessions need a module of this package, but not the engine."""
    if name not in _HOMES:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(import_module(f"playground.{_HOMES[name]}"), name)
