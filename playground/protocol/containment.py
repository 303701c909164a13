"""Limits the execution of protocol code, which a forged value may make raise or loop forever, and
describes its exceptions.

`bounded` counts the lines that run in a protocol's files with a tracer, and raises `Overrun` from
the tracer once there are too many. The same input thus fails at the same line on every machine.
"""

import re
import sys
from collections.abc import Callable
from contextvars import ContextVar
from functools import lru_cache
from inspect import unwrap
from traceback import walk_tb
from types import FrameType
from typing import Any, Self

from playground.values import FixedSet, Record, text

MAX_LINES = 1_000_000
"""Lines of protocol code that one call may execute.  Unlike a timeout, a count is reproducible."""

FRAME_LINES = 500
"""The number of lines that one function call may execute if its input contains a large number.

A loop up to that number may copy a growing log in each iteration, which would exhaust the memory
long before MAX_LINES. The printed size of the input is added to the limit, so that a long log can
still be scanned.
"""

_LARGE_NUMBER = re.compile(r"\b\d{4,}\b")
"""A number in the printed input of a call that may be the bound of a long loop."""

protocol_tracer: ContextVar[Callable[..., Any] | None] = ContextVar("protocol_tracer", default=None)
"""A function for `sys.settrace`, which is installed only while a protocol's code runs."""


class Overrun(Exception):
    """Protocol code executed more lines than its limit allows."""


class Accident(Exception):
    """A mistake in protocol code that raises nothing itself, but that the playground noticed."""

    @classmethod
    def locate(cls, problem: str, file: str, line: int) -> Self:
        """Create the error for a line of a protocol's file."""
        error = cls(problem)
        vars(error)["_location"] = file, line
        return error


class EndlessLoop(Accident):
    """A loop was stopped, because it did not end within its limits."""


class NotDeterministic(Accident):
    """A random value or the wall clock can affect a node."""


def is_accident(error: BaseException | None) -> bool:
    """Check whether an error is an accident, or reports one."""
    return error is not None and (isinstance(error, Accident) or is_accident(error.__cause__))


def bounded[T](run: Callable[[], T], inputs: object = None, lines: int = 0) -> T:
    """Call the pure function `run` with a limit on the number of lines that it may execute.

    Raises Overrun if it exceeds the limit. The function's own exceptions propagate. `inputs` are
    the values that it works on; see FRAME_LINES. `lines` is a limit in place of MAX_LINES.
    """
    outer = sys.gettrace()
    if outer is None and protocol_tracer.get() is None:
        return _run_with_limit(run, inputs, lines or MAX_LINES)
    is_already_bounded = getattr(outer, "__module__", None) == __name__
    if is_already_bounded and inputs is None:
        try:
            return run()  # a property calls another, within its own limit
        finally:
            sys.settrace(outer)  # an Overrun removes it
    # Python has one tracer per thread. So a first call checks the limit, and a second one runs
    # under the outer tracer, which belongs to the code trace or a debugger.
    try:
        _run_with_limit(run, inputs, lines or MAX_LINES)
    except Overrun:
        raise
    except Exception:  # noqa: BLE001 - the second call raises it again
        pass
    finally:
        sys.settrace(outer)
    return run()


def _run_with_limit[T](run: Callable[[], T], inputs: object, limit: int) -> T:
    total = 0
    frame_limit = 0  # 0 until a function runs long enough to need it

    def enter(frame: FrameType, _event: str, _arg: Any) -> Any:
        """Return the tracer for the lines of one function call, if it is protocol code."""
        if not is_protocol_module(str(frame.f_globals.get("__name__"))):
            return None
        lines = 0

        def count(counted: FrameType, _event: str, _arg: Any) -> Any:
            nonlocal total, lines, frame_limit
            total += 1
            lines += 1
            if lines > FRAME_LINES and not frame_limit:  # printing is slow, and rarely needed
                frame_limit = _frame_limit(repr(inputs))
            if total > limit or (frame_limit and lines > frame_limit):
                raise Overrun("it would take too long")
            return counted.f_trace

        return frame.f_trace or count  # a generator keeps its count when it resumes

    sys.settrace(enter)
    try:
        return run()
    finally:
        sys.settrace(None)


def _frame_limit(printed: str) -> int:
    """Return the lines that one function call may execute, given the printed input."""
    # A number below the size of the input, such as the length of a long log, explains no overrun.
    large = any(float(number) > len(printed) for number in _LARGE_NUMBER.findall(printed))
    return FRAME_LINES + len(printed) if large else MAX_LINES


@lru_cache(maxsize=1024)
def is_protocol_module(name: str) -> bool:
    """Return whether a module belongs neither to the playground nor to Python."""
    package = name.partition(".")[0]
    return package != "playground" and package not in sys.stdlib_module_names


def is_user_module(name: str) -> bool:
    """Return whether a module is a protocol's, but none of the included ones."""
    return is_protocol_module(name) and not name.startswith("protocols.")


def point_at[E: BaseException](error: E, function: Any, line: int = 0) -> E:
    """Locate an error in a function that is not running: at a line, or else at its definition."""
    if code := getattr(unwrap(function), "__code__", None):
        vars(error)["_location"] = code.co_filename, line or code.co_firstlineno
    return error


def refuse_result(problem: str) -> TypeError:
    """Return the error for what a check or measure returned. `in_plain_words` keeps its wording."""
    error = TypeError(f"it returned {problem}")
    vars(error)["_is_plain"] = True
    return error


def is_refused_result(error: BaseException) -> bool:
    return "_is_plain" in vars(error)


def find_line(error: BaseException) -> tuple[str, int]:
    """Return the file and line of the innermost frame in a protocol's file, or ("", 0)."""
    found = [
        (frame.f_code.co_filename, line)
        for frame, line in walk_tb(error.__traceback__)
        if is_protocol_module(str(frame.f_globals.get("__name__")))
    ]
    pointed: tuple[str, int] | None = vars(error).get("_location")
    return pointed or (found[-1] if found else ("", 0))


def location(error: BaseException) -> str:
    """Return the result of `find_line` as "file:line", or ""."""
    file, line = find_line(error)
    return f"{file}:{line}" if file else ""


NODE_LOOKUP_HINT = "list the nodes of a role, as in system.all(Server), and choose by their pid"


def name_exception(error: BaseException) -> str:
    """Return an exception's type and message, with types named as a protocol's author does."""
    message = str(error).replace(FixedSet.__name__, "frozenset")
    if isinstance(error, AttributeError):
        message = _explain_missing(error.obj, error.name or "") or message
    return f"{type(error).__name__}: {message}" if message else type(error).__name__


def _explain_missing(owner: object, name: str) -> str:
    """Name the remedy for an attribute that was sought in the system or its answers, if it was."""
    match owner:
        case tuple((str(), str(), Record() as event)) if hasattr(event, name):
            return f"a tuple has no field {name}; unpack it as (sender, receiver, message)"
        case tuple((str(), Record() as event)) if hasattr(event, name):
            return f"a tuple has no field {name}; unpack it as (pid, event)"
    is_system = hasattr(type(owner), "told") and hasattr(type(owner), "correct")
    return f"the system has no {name}; {NODE_LOOKUP_HINT}" if is_system else ""


def describe_exception(error: BaseException, circumstances: str = "") -> str:
    """Describe an exception in protocol code for its author, ending with the line."""
    where = location(error)
    return name_exception(error) + circumstances + (f" ({where})" if where else "")


def in_plain_words(error: BaseException) -> str:
    """Describe an exception for users who do not read Python, with its line for authors."""
    problem = _describe_error(error)
    file, line = find_line(error)
    if not file:
        return problem
    file_name = re.split(r"[/\\]", file)[-1]
    return f"{problem} ({file_name}:{line})"


def _describe_error(error: BaseException) -> str:
    problem = " ".join(str(error).split())
    # Python raises ValueError for many things, which only its messages tell apart.
    match error:
        case KeyError(args=[key]):
            return f"there is no entry for {text(key)}"
        case LookupError() | StopIteration():
            return "an expected entry is missing"
        case ValueError() if re.search(r"not in (tuple|list)|\(\).* empty", problem):
            return "an expected entry is missing"
        case ValueError() if "to unpack" in problem:
            return "a value has the wrong number of parts"
        case TypeError() | AttributeError() if not is_refused_result(error):
            return "a value is missing or has the wrong type"
        case ZeroDivisionError():
            return "it would divide by zero"
        case OverflowError() | MemoryError():
            return "a number is too large"
        case EndlessLoop():
            return "it would take too long"
        case RecursionError():
            return "it would never finish"
    without_advice, _, _ = problem.partition("; ")  # advice is for the protocol's author
    return without_advice or "an assumption of the code does not hold"
