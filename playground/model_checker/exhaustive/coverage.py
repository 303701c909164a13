"""Coverage of a search. Without it, "no violation" might only mean that nothing happened."""

from __future__ import annotations

import dis
import inspect
import sys
from collections.abc import Iterator
from pathlib import Path
from types import CodeType, FrameType
from typing import Any, NamedTuple

from playground.model_checker.packed.behaviour import Behaviour
from playground.protocol import Message, Role
from playground.protocol.roles import kinds

MAX_RERUNS = 20_000
"""The maximum number of handler calls that are rerun to measure line coverage."""

MAX_HURRIED_RERUNS = 2_000
"""The maximum number of handler calls that are rerun once the search's time limit has passed."""


class Line(NamedTuple):
    """A line of a role's code that no step ever ran."""

    file: str
    number: int
    function: str
    text: str

    def __str__(self) -> str:
        return f"{self.file}:{self.number} {self.function}: {self.text}"


def find_idle_handlers(behaviour: Behaviour) -> tuple[str, ...]:
    """Return the handlers that never had an effect, as in "Acceptor.accept on Accept"."""
    return tuple(
        f"{role.__name__}.{handler} on {event.__name__}"
        for role in _role_classes(behaviour)
        for event, handler in role.handlers.items()
        if not any(r is role and e is event for r, e in behaviour.effective)
    )


def find_unforged_kinds(behaviour: Behaviour) -> tuple[str, ...]:
    """Return the message types that correct nodes handle but that were never forged."""
    honest = [b[0].role for b in behaviour.bodies if b[0].role.pid not in behaviour.start.corrupt]
    taken = (e for node in honest for part in kinds(node) for e in part.handlers)
    messages = dict.fromkeys(e for e in taken if issubclass(e, Message))
    return tuple(e.__name__ for e in messages if e not in behaviour.forged)


def find_unrun_lines(behaviour: Behaviour, hurried: bool = False) -> tuple[Line, ...]:
    """Return the lines of the roles that no handler call ran; () if there are too many calls."""
    searches = (*behaviour.earlier, behaviour)
    if sum(each.calls for each in searches) > (MAX_HURRIED_RERUNS if hurried else MAX_RERUNS):
        return ()
    codes = {code: role for role in _role_classes(behaviour) for code in _code_objects(role)}
    ran: dict[CodeType, set[int]] = {code: set() for code in codes}

    def trace(frame: FrameType, event: str, _: Any) -> Any:
        lines = ran.get(frame.f_code)
        if lines is None:
            return None
        lines.add(frame.f_lineno)
        return trace

    before = sys.gettrace()
    sys.settrace(trace)
    try:
        for each in searches:
            each.rerun()
    except KeyboardInterrupt:  # the search is over, and its verdict is still to be printed
        return ()
    finally:
        sys.settrace(before)
    return tuple(
        line for code, lines in ran.items() if lines for line in _missing_lines(code, lines)
    )


def _missing_lines(code: CodeType, ran: set[int]) -> Iterator[Line]:
    possible = {number for _, number in dis.findlinestarts(code)}
    missing = sorted(possible - ran - {None, code.co_firstlineno})  # None: before Python 3.13
    if not missing:
        return
    source, first = inspect.getsourcelines(code)
    for number in missing:
        text = source[number - first].strip()
        yield Line(Path(code.co_filename).name, number, code.co_name, text)


def _role_classes(behaviour: Behaviour) -> list[type[Role]]:
    """Return the role classes of all nodes and their layers."""
    nodes = (bodies[0].role for bodies in behaviour.bodies)
    return list(dict.fromkeys(type(part) for node in nodes for part in kinds(node)))


def _code_objects(role: type[Role]) -> Iterator[CodeType]:
    """Yield the code objects of a role's own and inherited methods."""
    for base in role.__mro__:
        if base is Role:
            return
        yield from (f.__code__ for f in vars(base).values() if inspect.isfunction(f))
