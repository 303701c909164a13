"""Notices when protocol code uses a file, a database or the like, which no variable need hold.

A profiler sees every call of a built-in method, with its object. That is too slow for a search, so
the trial uses it once for each kind of step, and for all steps once the code has written to a file.
"""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from types import CodeType, FrameType
from typing import Any, NamedTuple

from playground.checking.audit.contents import is_handle, is_opaque, is_own_namespace

_SOURCE_READERS = frozenset({"playground", "importlib", "zipimport", "linecache", "logging"})
"""The packages that use files for their own purposes, and not for their caller's state."""


class HandleUse(NamedTuple):
    """A line of a protocol's function that called a method of a handle, directly or not."""

    handle: object
    code: CodeType
    line: int


class HandleLog:
    """What protocol code has done with handles.

    first_use    of a handle that can hold state
    has_written  whether it has used a stream that it cannot read, but may open again to read it
    """

    def __init__(self) -> None:
        self.first_use: HandleUse | None = None
        self.has_written = False

    @contextmanager
    def record(self) -> Iterator[None]:
        """Watch the enclosed code, unless another tool has the profiler."""
        if self.first_use or sys.getprofile() is not None:
            yield
            return
        sys.setprofile(self._note)
        try:
            yield
        finally:
            sys.setprofile(None)

    def _note(self, frame: FrameType, event: str, function: Any) -> None:
        if event != "c_call":
            return
        kind: Any = type(function.__self__)
        if not is_handle(kind):
            return
        user = _find_user(frame)
        if user is None or self.first_use:
            return
        if is_opaque(function.__self__):
            self.first_use = HandleUse(function.__self__, user.f_code, user.f_lineno)
        else:
            self.has_written = True


def _find_user(frame: FrameType | None) -> FrameType | None:
    """Return the protocol's frame on whose behalf a frame runs, if any."""
    while frame and not is_own_namespace(frame.f_globals):
        if str(frame.f_globals.get("__name__")).partition(".")[0] in _SOURCE_READERS:
            return None
        frame = frame.f_back
    return frame
