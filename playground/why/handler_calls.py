"""Records which handlers a step runs, by taking it again under a tracer."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from contextlib import suppress
from dataclasses import dataclass
from inspect import unwrap
from types import FrameType
from typing import Any

from playground.core import CannotStep, World
from playground.protocol import Pid, Role
from playground.protocol.accidents.calls import call_traced
from playground.protocol.accidents.sources import cite_member
from playground.protocol.containment import is_protocol_module, is_user_module
from playground.protocol.role import kinds
from playground.session.transitions import advance
from playground.why.run import UNWATCHED, Move, RecordedRun


@dataclass
class HandlerCall:
    """A call that an event has set off, with the last `line` of the handler's `file` that ran."""

    pid: Pid
    role: type[Role]
    name: str
    file: str
    line: int

    @property
    def is_users(self) -> bool:
        return is_user_module(self.role.__module__)


def cite_handler(role: type[Role], name: str) -> str:
    """Name a handler with its place, as in "Server.grant (lock.py:36)"."""
    return f"{role.__name__}.{name}{cite_member(role, name)}"


def cite_calls(calls: Iterable[HandlerCall]) -> str:
    return ", then ".join(dict.fromkeys(cite_handler(call.role, call.name) for call in calls))


def list_users_calls(run: RecordedRun, steps: Collection[int]) -> dict[int, list[HandlerCall]]:
    """Return the calls of the user's handlers in each of these steps."""
    tracer = HandlerTracer(list_roles(run.first.world, run.last.world))
    moves = (move for move in run.moves if move.step in steps)
    return {m.step: [call for call in tracer.trace_move(m) if call.is_users] for m in moves}


def list_roles(*worlds: World) -> list[type[Role]]:
    """Return the classes of the nodes and of their layers."""
    nodes = (node for world in worlds for node in world.nodes.values())
    return [*dict.fromkeys(type(part) for node in nodes for part in kinds(node))]


class HandlerTracer:
    """Traces the handlers of some roles. `ran` includes those that another handler has called."""

    def __init__(self, roles: Iterable[type[Role]]) -> None:
        self.ran: set[tuple[type[Role], str]] = set()
        self._calls: list[HandlerCall] = []
        self._running: FrameType | None = None  # the frame of the last call, until it returns
        self._names: dict[int, str] = {}  # by the code's identity, since hashing it is slow
        for role in roles:
            for name in (*role.handlers.values(), *role._hears.values(), "start", "recover"):
                handler = unwrap(getattr(role, name))
                if is_protocol_module(handler.__module__):
                    self._names[id(handler.__code__)] = name

    def trace_move(self, move: Move) -> list[HandlerCall]:
        if not move.result.step.node_steps:
            return []
        return self.trace(advance, move.before, move.action, UNWATCHED)

    def trace(self, work: Callable[..., object], *arguments: Any) -> list[HandlerCall]:
        self._calls = []
        with suppress(CannotStep):  # a nondeterministic handler may fail this time
            call_traced(self._enter, work, *arguments)
        return self._calls

    def _enter(self, frame: FrameType, _event: str, _argument: object) -> Any:
        file = frame.f_code.co_filename
        if name := self._names.get(id(frame.f_code)):
            role = frame.f_locals[frame.f_code.co_varnames[0]]
            self.ran.add((type(role), name))
            if self._running is None:
                self._running = frame
                self._calls.append(HandlerCall(role.pid, type(role), name, file, frame.f_lineno))
        return self._follow if self._running and file == self._calls[-1].file else None

    def _follow(self, frame: FrameType, event: str, _argument: object) -> Any:
        if event == "line":
            self._calls[-1].line = frame.f_lineno
        elif event == "return" and frame is self._running:
            self._running = None
        return self._follow
