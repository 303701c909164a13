"""Notices when protocol code draws a random number or reads the wall clock.

Running a handler twice shows this only by luck. A profiler sees every call of a built-in function,
under whatever name and through whatever helper, and all randomness and time come from a few such
functions. It slows a call down, so only protocols that import one of their modules get it.
"""

import ast
import re
import sys
from collections.abc import Callable
from functools import lru_cache
from itertools import islice
from types import CodeType, FrameType
from typing import Any, Literal, NamedTuple

from playground.protocol.accidents import sources
from playground.protocol.accidents.influence import affects_node
from playground.protocol.containment import NotDeterministic
from playground.protocol.remarks import Remark, note_remark

_IMPORT = re.compile(
    r"\b(import ([\w. ]+, *)*|from )(random|secrets|uuid|time|timeit|datetime)\b"
    r"|\b(urandom|getrandom)\b"
)

_RELAYING_MODULES = frozenset({"random", "secrets", "uuid", "datetime", "_pydatetime"})
"""The modules that pass such a value on to their caller, as `logging` does not."""

_CLOCK = re.compile(r"(time|monotonic|perf_counter|process_time|thread_time|clock_gettime)(_ns)?")

_TIME_POSITIONS = {"localtime": 0, "gmtime": 0, "ctime": 0, "asctime": 0, "strftime": 1}
"""The functions that read the clock unless they are given a time as this argument."""

_SOURCE_NAMES = frozenset(
    {"random", "getrandbits", "urandom", "getrandom", "now", "utcnow", "today"}
)
"""The names of the built-in functions, outside the module `time`, that may be such a source."""


class ChanceCall(NamedTuple):
    """A call in a protocol's file that led to a random number or to the time."""

    code: CodeType
    file: str  # equal code may be in several files
    offset: int  # of the call's instruction, in bytes
    is_clock: bool


def may_use_chance(files: frozenset[str]) -> bool:
    """Return whether any of these files imports a source of random numbers or of the time."""
    return any(_has_import(sources.texts[file]) for file in files)


@lru_cache(maxsize=256)
def _has_import(text: str) -> bool:
    lines = (line for line in text.splitlines() if "import " in line or "random" in line)
    return any(map(_IMPORT.search, lines))


def call_checked[T](files: frozenset[str], call: Callable[[], T]) -> T:
    """Call the code in these files. If it uses a random number or the time, raise NotDeterministic
    if that can affect a node, and note a remark otherwise.
    """
    if sys.getprofile() is not None:  # an outer call is checked, or another tool has the profiler
        return call()
    uses: dict[ChanceCall, None] = {}
    sys.setprofile(_make_profiler(files, uses))
    try:
        result = call()
    finally:
        sys.setprofile(None)
    for use in uses:
        _review(use, files)
    return result


def _make_profiler(files: frozenset[str], uses: dict[ChanceCall, None]) -> Callable[..., None]:
    """Return a profiler that adds to `uses`, an ordered set. A generator that the call itself has
    seeded is repeatable, so its numbers do not count.
    """
    seeded: list[object] = []

    def note(frame: FrameType, event: str, function: Any) -> None:
        if event != "c_call":
            return
        name = function.__name__
        if name in ("seed", "setstate") and frame.f_globals.get("__name__") == "random":
            # `a` is the parameter of `Random.seed`. Without it, the seed is itself random.
            if name == "setstate" or frame.f_locals.get("a") is not None:
                seeded.append(function.__self__)
        elif name in _SOURCE_NAMES or function.__module__ == "time":
            if any(function.__self__ is generator for generator in seeded):
                return
            source = _classify(function)
            if source and (site := _find_call_site(frame, files)):
                code = site.f_code
                uses[ChanceCall(code, code.co_filename, site.f_lasti, source == "clock")] = None

    return note


def _classify(function: Any) -> Literal["random", "clock"] | None:
    """Return which kind of source a built-in function is, if any."""
    name = function.__name__
    owner = function.__self__
    if function.__module__ == "time":
        return "clock" if _CLOCK.fullmatch(name) or name in _TIME_POSITIONS else None
    if name in ("urandom", "getrandom"):
        return "random"
    kind = owner if isinstance(owner, type) else type(owner)
    modules = {base.__module__ for base in kind.__mro__}
    if "_random" in modules:
        return "random"
    return "clock" if "datetime" in modules else None


def _find_call_site(frame: FrameType | None, files: frozenset[str]) -> FrameType | None:
    """Return the protocol's frame that gets the value, or None if a library keeps it to itself."""
    while frame and frame.f_code.co_filename not in files:
        is_generated = frame.f_code.co_filename == "<string>"  # as a dataclass's constructor is
        if not (is_generated or frame.f_globals.get("__name__") in _RELAYING_MODULES):
            return None
        frame = frame.f_back
    return frame


def _review(use: ChanceCall, files: frozenset[str]) -> None:
    """Raise NotDeterministic for a use that can affect a node, and note a remark on any other."""
    found = _judge(use, tuple(sources.parse_file(file) for file in sorted(files)))
    if found is None:
        return
    remark, is_harmful = found
    if is_harmful:
        raise NotDeterministic.locate(remark.text, remark.file, remark.line)
    note_remark(remark)


@lru_cache(maxsize=1024)
def _judge(use: ChanceCall, trees: tuple[ast.Module, ...]) -> tuple[Remark, bool] | None:
    """Describe a use, and say whether it can affect a node. Return None if it is repeatable."""
    instruction = use.offset // 2  # each takes two bytes
    line, end_line, _, end_column = next(islice(use.code.co_positions(), instruction, None))
    call = _find_call(sources.parse_file(use.file), end_line, end_column)
    if call and _is_given_time(call):
        return None
    name = f"{ast.unparse(call.func)}()" if call else use.code.co_name
    action = "reads the wall clock" if use.is_clock else "draws a random value"
    if call and affects_node(call, trees):
        remedy = "self.local_time(), a timer or self.choose()" if use.is_clock else "self.choose()"
        problem = f"{name} {action}, so runs can't be repeated"
        return Remark("state", use.file, call.lineno, problem, f"use {remedy}"), True
    remedy = "runs can be repeated only if that affects no node and no verdict"
    return Remark("state", use.file, line or 1, f"{name} {action}", remedy), False


def _is_given_time(call: ast.Call) -> bool:
    """Return whether a call such as `gmtime(0)` only converts the time that it is given."""
    position = _TIME_POSITIONS.get(sources.name_callee(call))
    return position is not None and len(call.args) > position


def _find_call(tree: ast.Module, end_line: int | None, end_column: int | None) -> ast.Call | None:
    """Return the call that ends at this place. Its start is ambiguous, as in `f().g()`."""
    calls = (node for node in ast.walk(tree) if isinstance(node, ast.Call))
    end = (end_line, end_column)
    return next((call for call in calls if (call.end_lineno, call.end_col_offset) == end), None)
