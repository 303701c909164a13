"""The public API for searching a protocol. All names here are stable."""

from playground.checking.api.search import Bounds, Faults, Progress, Result, SearchError, search

__all__ = ["Bounds", "Faults", "Progress", "Result", "SearchError", "search"]
