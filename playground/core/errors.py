"""The errors that `step` raises. The original world is always left unchanged."""

from typing import Literal

from playground.protocol import Event, Pid, Role
from playground.protocol.accidents.sources import cite_member
from playground.protocol.containment import describe_exception
from playground.values import Record


class CannotStep(Exception):
    """A step cannot be taken. The message explains why in one sentence."""


class NotEnabled(CannotStep):
    """The action does not apply to this world."""


class MissingKey(NotEnabled):
    """A forgery needs a signature or a tag that the adversary cannot create."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.reason = reason

    def __str__(self) -> str:
        return f"refused: {self.reason}"


class Obstacle(Record):
    """Why a message cannot be delivered now. `brief` is `summary` for a narrow pane."""

    kind: Literal["held", "choosing", "down", "cut", "full", "order"]
    summary: str
    brief: str
    detail: str = ""

    def __str__(self) -> str:
        return f"{self.summary}: {self.detail}" if self.detail else self.summary


class HandlerFailed(CannotStep):
    """A handler raised an exception or produced an invalid effect; see `cause`."""

    def __init__(self, pid: Pid, event: Event | None, cause: BaseException) -> None:
        what = "its start" if event is None else repr(event)
        super().__init__(f"{pid} failed on {what}: {describe_exception(cause)}")
        self.pid = pid
        self.event = event
        self.cause = cause


class DiscardedStep(Record):
    """A record of a handler that raised after a message was forged or edited.

    Protocols need not handle such input, so the step records the failure instead of raising
    HandlerFailed.
    """

    pid: Pid
    event: Event | None  # None for a recovery
    reason: str

    def __str__(self) -> str:
        what = "its recovery" if self.event is None else type(self.event).__name__
        return f"{self.pid} cannot handle {what} after tampering: {self.reason}"


class PropertyFailed(CannotStep):
    """A property's check raised the exception in `__cause__`."""

    def __init__(self, name: str, cause: Exception) -> None:
        super().__init__(f"the property {name} failed: {describe_exception(cause)}")


class MeasureFailed(CannotStep):
    """A measure raised the exception in `__cause__`."""

    def __init__(self, name: str, cause: Exception) -> None:
        super().__init__(f"the measure {name} failed: {describe_exception(cause)}")


class GroupsFailed(CannotStep):
    """The `groups` function of a model raised the exception in `__cause__`."""

    def __init__(self, cause: Exception) -> None:
        super().__init__(f"the model's groups failed: {describe_exception(cause)}")


def nondeterminism_message(pid: Pid, role: Role, event: Event | None) -> str:
    """Return the error message for a nondeterministic handler."""
    name = role.handlers.get(type(event), "recover") if event is not None else "recover"
    on = f" on {event!r}" if event is not None else ""
    return (
        f"{type(role).__name__}.{name} is not deterministic: run twice{on} at {pid} in the same "
        f"state, it gave different results{cite_member(type(role), name)}"
    )
