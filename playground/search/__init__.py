"""Searching a protocol: the options, the run of the model checker, and the report.

The names exported here are stable. The command line, the screen and `search()` share the rest.
"""

from playground.model_checker.errors import SearchError
from playground.model_checker.faults import Faults
from playground.model_checker.result import Bounds, Progress, Result
from playground.search.library import search

__all__ = ["Bounds", "Faults", "Progress", "Result", "SearchError", "search"]
