"""Limits the total work of many calls of protocol code.

A count of lines does so alike on every machine. Only code whose single lines are slow, such as one
that derives a key, meets the limit in seconds.
"""

import sys
from collections.abc import Callable
from time import process_time
from types import FrameType
from typing import Any

from playground.checking.model_checker.timekeeping import is_overdue
from playground.protocol.containment import is_protocol_module

MAX_SECONDS = 2.0
"""The processor time of one guard, which is usually done in a fiftieth of that."""


class TimeLimit:
    """Ends after MAX_SECONDS, or at the deadline of a time limit that the user has given."""

    def __init__(self) -> None:
        self._end = process_time() + MAX_SECONDS

    @property
    def has_ended(self) -> bool:
        return process_time() > self._end or is_overdue()


class OutOfLines(BaseException):
    """A meter has run out. This is no Exception, which the protocol's code might catch."""


class LineMeter:
    """Counts the lines that run in a protocol's files."""

    def __init__(self, lines: int) -> None:
        self._lines_left = lines

    def call[T](self, function: Callable[..., T], *arguments: Any) -> T:
        """Call a function. Raises OutOfLines, even if the function itself has caught that."""
        outer = sys.gettrace()
        sys.settrace(self._enter)
        try:
            return function(*arguments)
        finally:
            sys.settrace(outer)
            self._charge()

    def _enter(self, frame: FrameType, _event: str, _argument: object) -> Any:
        return self._count if is_protocol_module(str(frame.f_globals.get("__name__"))) else None

    def _count(self, _frame: FrameType, _event: str, _argument: object) -> Any:
        self._charge()
        return self._count

    def _charge(self) -> None:
        self._lines_left -= 1
        if self._lines_left < 0:
            raise OutOfLines
