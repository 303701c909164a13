"""Records which handlers a step runs, by taking it again under a tracer."""

from collections.abc import Callable, Collection, Iterable
from contextlib import suppress
from dataclasses import dataclass
from inspect import unwrap
from types import CodeType, FrameType
from typing import Any, NamedTuple

from playground.core import CannotStep
from playground.protocol import Pid, Role
from playground.protocol.accidents.calls import call_traced
from playground.protocol.accidents.sources import cite_member
from playground.protocol.containment import is_protocol_module, is_user_module
from playground.protocol.execution import run_on_copy
from playground.session.transitions import advance
from playground.why.run import UNWATCHED, RecordedRun, RecordedStep


class RoleMethod(NamedTuple):
    """A handler, with the class that defines it."""

    owner: type
    name: str

    @property
    def is_users(self) -> bool:
        return is_user_module(self.owner.__module__)

    def __str__(self) -> str:
        return f"{self.owner.__name__}.{self.name}{cite_member(self.owner, self.name)}"


def find_method(role: type[Role], name: str) -> RoleMethod:
    return RoleMethod(next(base for base in role.__mro__ if name in vars(base)), name)


@dataclass
class HandlerCall:
    """A call that an event has set off, with the last line of the user's code that it ran."""

    pid: Pid
    method: RoleMethod
    last_line: tuple[CodeType, int] | None = None

    @property
    def is_users(self) -> bool:
        return self.last_line is not None


def cite_calls(calls: Iterable[HandlerCall]) -> str:
    return ", then ".join(dict.fromkeys(str(call.method) for call in calls))


def list_users_calls(run: RecordedRun, numbers: Collection[int]) -> dict[int, list[HandlerCall]]:
    """Return the calls that run the user's code in each of these steps."""
    tracer = HandlerTracer()
    steps = (step for step in run.steps if step.number in numbers)
    return {m.number: [call for call in tracer.trace_step(m) if call.is_users] for m in steps}


class HandlerTracer:
    """Lists the handler calls of each step that it traces, and remembers what has run."""

    def __init__(self) -> None:
        self._calls: list[HandlerCall] = []
        self._is_in_handler = False
        self._called: set[RoleMethod] = set()
        self._entered: set[int] = set()  # the identities of the user's code objects

    def has_run(self, method: RoleMethod) -> bool:
        """Check whether an event or another handler has called this one."""
        code = getattr(unwrap(getattr(method.owner, method.name)), "__code__", None)
        return method in self._called or id(code) in self._entered

    def trace_step(self, recorded: RecordedStep) -> list[HandlerCall]:
        step = recorded.result.step
        if not (step.node_steps or step.discarded):
            return []
        return self.trace(advance, recorded.before, recorded.action, UNWATCHED)

    def trace(self, work: Callable[..., object], *arguments: Any) -> list[HandlerCall]:
        self._calls = []
        with suppress(CannotStep):  # a nondeterministic handler may fail this time
            call_traced(self._enter, work, *arguments)
        return [call for call in self._calls if is_protocol_module(call.method.owner.__module__)]

    def _enter(self, frame: FrameType, _event: str, _argument: object) -> Any:
        if frame.f_code is run_on_copy.__code__:  # which every event goes through
            node = frame.f_locals["node"]
            method = find_method(type(node), frame.f_locals["handler"])
            self._called.add(method)
            self._calls.append(HandlerCall(node.pid, method))
            self._is_in_handler = True
            return self._await_return
        if self._is_in_handler and is_user_module(frame.f_globals.get("__name__", "")):
            self._entered.add(id(frame.f_code))
            return self._note_line
        return None

    def _await_return(self, _frame: FrameType, event: str, _argument: object) -> Any:
        self._is_in_handler = event != "return"
        return self._await_return

    def _note_line(self, frame: FrameType, event: str, _argument: object) -> Any:
        is_written = frame.f_code.co_name.isidentifier() and frame.f_code.co_filename[:1] != "<"
        if event == "line" and is_written:  # unlike a lambda, or what `dataclass` generates
            self._calls[-1].last_line = frame.f_code, frame.f_lineno
        return self._note_line
