"""Why a step can't be taken.  The world that it was asked of stays as it was."""

from __future__ import annotations

from playground.protocol import Event, Pid
from playground.protocol.containment import location
from playground.values import Record


class CannotStep(Exception):
    """One sentence says why."""


class NotEnabled(CannotStep):
    """The action does not apply to this world."""


class HandlerFailed(CannotStep):
    """A handler of the protocol raised, or did what can't be done; `cause` is what was wrong."""

    def __init__(self, pid: Pid, event: Event | None, cause: BaseException) -> None:
        what = "its start" if event is None else repr(event)
        super().__init__(f"{pid} failed on {what}: {_said(cause)}{_where(cause)}")
        self.pid = pid
        self.event = event
        self.cause = cause


class Discarded(Record):
    """Takes the place of HandlerFailed in a tampered run.  The event of a recovery is None."""

    pid: Pid
    event: Event | None
    reason: str

    def __str__(self) -> str:
        what = "its recovery" if self.event is None else type(self.event).__name__
        return f"{self.pid} cannot handle {what} after tampering: {self.reason}"


class PropertyFailed(CannotStep):
    """The check of a property raised; `__cause__` is what it raised."""

    def __init__(self, name: str, cause: Exception) -> None:
        super().__init__(f"the property {name} failed: {_said(cause)}{_where(cause)}")


class MeasureFailed(CannotStep):
    """A measure raised; `__cause__` is what it raised."""

    def __init__(self, name: str, cause: Exception) -> None:
        super().__init__(f"the measure {name} failed: {_said(cause)}{_where(cause)}")


def _said(cause: BaseException) -> str:
    return f"{type(cause).__name__}: {cause}" if str(cause) else type(cause).__name__


def _where(cause: BaseException) -> str:
    where = location(cause)
    return f" ({where})" if where else ""
