"""Deals with a property's result that is neither a Boolean nor a Clash.

Python gives every value a truth, so `[True, False]` passes for a property that holds. A result that
cannot be meant as a verdict is refused. Any other that counts as true gets a remark, because it may
be meant, as in `return not done or node.log`. Any other that counts as false shows as a violation.
"""

import sys
from collections.abc import Awaitable, Callable, Collection, Iterator, Mapping, Sequence, Sized
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from functools import partial
from inspect import iscoroutine, unwrap
from numbers import Number
from types import FrameType, FunctionType
from typing import Any
from weakref import WeakKeyDictionary

from playground.nouns import add_article
from playground.protocol.accidents.calls import supervise
from playground.protocol.clashes import Clash
from playground.protocol.containment import is_protocol_module, point_at, refuse_result
from playground.protocol.remarks import Remark, note_remark

_VERDICTS = 'True, False or a Clash("what is wrong")'

_COLLECTION_REMEDY = 'return all(...) of its conditions, or bool(...) if "not empty" is meant'

_remarked: WeakKeyDictionary[FunctionType, set[str]] = WeakKeyDictionary()
"""For each function, the properties that have had their remark."""

_is_muted = ContextVar("is_muted", default=False)


@contextmanager
def mute_result_remarks() -> Iterator[None]:
    """Make no remarks in this block, whose states may be unreachable."""
    token = _is_muted.set(True)
    try:
        yield
    finally:
        _is_muted.reset(token)


def review_result(
    name: str, check: Callable[..., object], arguments: Sequence[Any], result: object, is_goal: bool
) -> None:
    """Raise TypeError or note a remark, if the result of the property `name` calls for that."""
    if problem := _describe_refused(result, is_goal):
        if iscoroutine(result):
            result.close()  # or Python would warn of it
        raise point_at(refuse_result(problem), check, _find_return_line(check, arguments))
    function = find_function(check)
    if function is None or name in _remarked.get(function, ()) or _is_muted.get():
        return
    # The playground's own wrappers only pass on the result of a property that had its remark.
    if is_protocol_module(str(function.__module__)) and _merely_counts_as_true(result):
        _remarked.setdefault(function, set()).add(name)
        code = function.__code__
        line = _find_return_line(check, arguments) or code.co_firstlineno
        what, remedy = _describe_true(result)
        problem = f"the property {name} returned {what}"
        note_remark(Remark("result", code.co_filename, line, problem, remedy))


def find_function(check: Callable[..., object]) -> FunctionType | None:
    """Return the function that holds the code of a callable, or None for a built-in one."""
    inner = unwrap(check)
    if isinstance(inner, partial):
        return find_function(inner.func)
    candidates = (inner, getattr(inner, "__func__", None), type(inner).__call__)
    return next((each for each in candidates if isinstance(each, FunctionType)), None)


def _describe_refused(result: object, is_goal: bool) -> str:
    """Name a result whose truth is not what the check has found, with the remedy; or return ""."""
    remedy = f"return {_VERDICTS}"
    match result:
        case None:
            return f"None; {remedy}"
        case str() if result:
            return f"the text {result!r}, which counts as true; {remedy}"
        case Iterator():
            return f"a generator, which counts as true without all() or any() around it; {remedy}"
        case (bool() | Clash(), str()) | (str(), bool()):  # as in `return ok, "reason"`
            return f"a pair, which counts as true; {remedy}"
        # No field is mutable, so the check has built this, and has had nothing to test yet.
        # A goal may well be false then, as in `return leaders and all(...)`.
        case list() | set() | dict() if not (result or is_goal):
            return f"an empty {type(result).__name__}, which counts as false; {_COLLECTION_REMEDY}"
        case Collection() if _holds_verdict(result):
            what = f"{_name_type(result)} of verdicts, which counts as true whatever they are"
            return f"{what}; {_COLLECTION_REMEDY}"
        case Awaitable():
            return "a coroutine, which counts as true without having run; define it without async"
    if callable(result):
        return f"{_name_type(result)}, which counts as true without being called; {remedy}"
    return ""


def _holds_verdict(value: object) -> bool:
    """Check for a Boolean or a Clash, also within nested collections."""
    if isinstance(value, str) or not isinstance(value, Collection):
        return isinstance(value, bool | Clash)
    return any(map(_holds_verdict, value.values() if isinstance(value, Mapping) else value))


def _name_type(result: object) -> str:
    return add_article(type(result).__name__.replace("FixedSet", "frozenset"))


def _merely_counts_as_true(result: object) -> bool:
    """An object that defines its own truth, as NumPy's Boolean does, is meant as a verdict."""
    if hasattr(type(result), "__bool__") and not isinstance(result, Number | Sized):
        return False
    with suppress(Exception):  # the caller meets the same error
        return bool(result)
    return False


def _describe_true(result: object) -> tuple[str, str]:
    """Return what a true result is and why it is true, and the remedy."""
    kind = _name_type(result)
    if isinstance(result, Number):
        return "a number, which counts as true unless it is 0", "compare it, as in count <= 1"
    if isinstance(result, Sized):
        return f"{kind}, which counts as true whatever it holds", _COLLECTION_REMEDY
    return f"{kind}, which always counts as true", f"return {_VERDICTS}"


def _find_return_line(check: Callable[..., object], arguments: Sequence[Any]) -> int:
    """Call a check again, and return the line at which it returns; 0 if that is unknown."""
    function = find_function(check)
    if function is None or sys.getprofile() is not None:  # a thread has only one profiler
        return 0
    line = 0

    def note(frame: FrameType, event: str, _: object) -> None:
        nonlocal line
        if event == "return" and frame.f_code is function.__code__:
            line = frame.f_lineno

    sys.setprofile(note)
    try:
        with suppress(Exception):  # a check with a memory may fail the second time
            again = supervise(check, check, *arguments)
            if iscoroutine(again):
                sys.setprofile(None)
                again.close()  # or Python would warn of it
    finally:
        sys.setprofile(None)
    return line
