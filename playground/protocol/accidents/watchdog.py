"""Stops a loop in protocol code that does not end.

Counting lines would make every handler several times slower, and Windows has no timer signals. So
a thread looks at the stacks of the others ten times a second, which costs them nothing. A function
of a protocol that it finds again and again in one loop is charged the processor time between the
looks, unless that loop nears its end (see `loops`) or has only waited for one long call. At the
limit, the watchdog raises an exception in the function's thread. A bare `except` inside the loop
swallows that, so the next one also installs a tracer, which raises it again at the `except` line.

Each execution of a loop has an account of the time charged to it. A loop whose form does not allow
it to be endless (see `loops`) gets a higher limit.

Searches replay and shrink a failing step many times, and the screen previews it. So a loop that
was stopped once gets only a moment from then on.

Only the GIL makes it safe to read the frames of a running thread. So on a free-threaded Python, the
watchdog asks each thread to look at its own stack (see `_OwnLooks`).

Without threads, as in a browser, nothing is watched.
"""

import linecache
import os
import sys
import threading
from collections import ChainMap
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property, partial
from time import monotonic, process_time, sleep
from types import CodeType, FrameType
from typing import Any, NamedTuple

from playground.protocol.accidents import sources
from playground.protocol.accidents.loops import Loop, find_loop, measure_distance
from playground.protocol.containment import EndlessLoop, is_protocol_module

LIMIT_VARIABLE = "PLAYGROUND_LOOP_SECONDS"

LOOP_SECONDS = 2.0
"""The processor time after which a loop is stopped, unless LIMIT_VARIABLE gives another."""

UNSUSPECTED_FACTOR = 5
"""The factor by which a loop that is not suspect may exceed that limit."""

REPEAT_SECONDS = 0.02
"""The limit for a loop that has been stopped before."""

LOOP_BYTES = 400_000_000
"""The growth of the process at which a loop is stopped before its time is up."""

LOOK_SECONDS = 0.1
CLOSE_LOOK_SECONDS = 0.005
"""The time between two looks, normally and while a loop is under suspicion."""

ALERT_SECONDS = 1.0
"""How long the close looks go on after a loop was stopped, since its replays follow."""

IS_FREE_THREADED = "free-threading" in sys.version

_MONITORING: Any = getattr(sys, "monitoring", None)

_stopped: dict[tuple[CodeType, int], str] = {}
"""The loops that have been stopped, by function and first line, each with the reason."""


class _Interrupt(BaseException):
    """Unwinds the stack to `watched_call`, a frame of `call_watched`, which then raises `error`.
    It is no Exception, which the loop might catch.
    """

    watched_call: FrameType
    error: Exception


class _FirmInterrupt(_Interrupt):
    """An interrupt for a loop that has swallowed one. It is raised again at the next line of
    `target`, the loop's frame. Python creates it in the thread that loops, so its constructor can
    install the tracer there.
    """

    target: FrameType

    def __init__(self, *_: object) -> None:
        self.target.f_trace = self._raise_again
        sys.settrace(_trace_nothing)

    def _raise_again(self, _frame: FrameType, event: str, _argument: object) -> Any:
        if event == "line":
            raise self
        return self._raise_again


def _trace_nothing(*_: object) -> None:
    """Keep tracing on, without tracing new calls."""


class ShareUsed(Exception):
    """A loop has used the share of the limit that its call was given."""


def call_watched[T](share: float, function: Callable[..., T], arguments: tuple[Any, ...]) -> T:
    """Call protocol code. Raises EndlessLoop.

    With a `share` below 1, a loop raises ShareUsed after that share of its limit. A larger one than
    1 lifts the limit, for a call that is known to end.
    """
    try:
        return function(*arguments)
    except _Interrupt as interrupt:
        if interrupt.watched_call is not sys._getframe():
            raise
        error = interrupt.error
        if sys.gettrace() is _trace_nothing:
            sys.settrace(None)
    raise error  # outside of `except`, so that it does not keep what the loop has built


class Place(NamedTuple):
    function: str
    file: str
    line: int


class _Running(NamedTuple):
    """A running function of a protocol."""

    frame: FrameType
    watched_call: FrameType | None  # the nearest call of `call_watched` around it, if any
    callee: FrameType | None  # the function that it is calling just now, if any


class _Stop(NamedTuple):
    """The exception to raise in a thread, in order to end a loop of the function in `frame`."""

    frame: FrameType
    interrupt: type[BaseException]


@dataclass
class _Account:
    """The time charged to one execution of a loop, and what was seen at the last look."""

    identity: tuple[int, ...]  # the loop's line, and the current round of each `for` around it
    rounds: list[object]  # the values of those rounds, kept so that no later one gets their id
    first_bytes: int  # the peak size of the process when the account was opened
    callee: FrameType | None
    distance: int | None  # how far the loop was from its end when the account was opened
    seconds: float = 0.0
    was_interrupted: bool = False


class _Watch:
    """What is known about the present call of protocol code in one thread."""

    def __init__(self, outermost: FrameType) -> None:
        self.outermost = outermost
        self.has_suspect_loop = False  # whether the last look has charged one
        self.began = monotonic()
        self.looked = self.began  # the wall-clock time of the last look
        self.place: Place | None = None
        self._accounts: dict[FrameType, _Account] = {}
        self._used = process_time()  # the processor time of the last look

    def look(self, stack: list[_Running]) -> _Stop | None:
        """Charge the loops on the stack, and return how to stop one that has reached a limit."""
        waited = monotonic() - self.looked
        used = process_time() - self._used
        self.looked += waited
        self._used += used
        self.has_suspect_loop = False
        self.place = _locate(stack[-1].frame)
        is_asleep = "sleep(" in linecache.getline(self.place.file, self.place.line)
        seconds = waited if is_asleep else min(used, waited)  # a sleep uses no processor time
        for running in reversed(stack):  # innermost first
            code = running.frame.f_code
            tree = sources.parse_file(code.co_filename)
            loop = find_loop(tree, code.co_firstlineno, running.frame.f_lineno or 0)
            if loop is None:
                continue
            account = self._charge(running, loop, seconds)
            if error := _check_limits(running, loop, account):
                interrupt = _make_interrupt(running, error, account.was_interrupted)
                account.was_interrupted = True
                return _Stop(running.frame, interrupt)
        return None

    def _charge(self, running: _Running, loop: Loop, seconds: float) -> _Account:
        """Add the time to a loop's account. A loop that has begun anew or advanced starts at 0. One
        that is still in the same call as at the last look is not to blame, and is not charged.
        """
        frame = running.frame
        names = ChainMap(dict(frame.f_locals), frame.f_globals)
        rounds = [names.get(name) for name in loop.counters]
        identity = (loop.lines.start, *map(id, rounds))
        distance = measure_distance(loop.condition, names)
        account = self._accounts.get(frame)
        if account is None or account.identity != identity or _is_nearer(distance, account):
            account = _Account(identity, rounds, measure_peak_memory(), running.callee, distance)
            self._accounts[frame] = account
        elif running.callee is None or running.callee is not account.callee:
            account.callee = running.callee
            account.seconds += seconds
            self.has_suspect_loop |= loop.is_suspect
        return account


def _make_interrupt(running: _Running, error: Exception, is_firm: bool) -> type[BaseException]:
    """Return a new class that carries the error, because a thread can only be sent a class."""
    if not running.watched_call:
        # The engines report an ordinary exception from any function of a protocol. Python
        # instantiates the class in the loop's thread, and gets the prepared error.
        return type("Interrupt", (EndlessLoop,), {"__new__": lambda *_: error})
    members = {"watched_call": running.watched_call, "error": error, "target": running.frame}
    return type("Interrupt", (_FirmInterrupt if is_firm else _Interrupt,), members)


def _locate(frame: FrameType) -> Place:
    return Place(frame.f_code.co_qualname, frame.f_code.co_filename, frame.f_lineno or 0)


def _is_nearer(distance: int | None, account: _Account) -> bool:
    return distance is not None and account.distance is not None and distance < account.distance


def _has_grown(account: _Account) -> bool:
    return account.seconds > 0 and measure_peak_memory() - account.first_bytes > LOOP_BYTES


def _check_limits(running: _Running, loop: Loop, account: _Account) -> Exception | None:
    """Return the error with which to stop a loop, if it has reached a limit.

    `share` is the argument of `call_watched`. The first of these rules that applies decides:

        the share is above 1                 the loop is never stopped
        it has been stopped before           EndlessLoop after REPEAT_SECONDS
        it is suspect, and has grown memory  EndlessLoop at once (see LOOP_BYTES)
        the share is below 1                 ShareUsed after that share of the limit
        otherwise                            EndlessLoop at the limit
    """
    share = running.watched_call.f_locals["share"] if running.watched_call else 1
    if share > 1:
        return None
    code = running.frame.f_code
    key = (code, loop.lines.start)
    if key in _stopped:
        return _make_error(code, loop, _stopped[key]) if account.seconds >= REPEAT_SECONDS else None
    limit = _read_limit() * (1 if loop.is_suspect else UNSUSPECTED_FACTOR)
    if loop.is_suspect and _has_grown(account):
        reason = f"took {LOOP_BYTES // 10**6} MB of memory without ending"
    elif account.seconds < share * limit:
        return None
    elif share < 1:
        return ShareUsed()
    else:
        reason = f"did not end within {limit:g} s ({LIMIT_VARIABLE} sets the limit)"
    _stopped[key] = reason
    return _make_error(code, loop, reason)


def _make_error(code: CodeType, loop: Loop, reason: str) -> EndlessLoop:
    which = "a loop, or one inside it," if loop.is_nested else "a loop"
    problem = f"{which} in {code.co_name} {reason}"
    return EndlessLoop.locate(problem, code.co_filename, loop.lines.start)


def _read_limit() -> float:
    with suppress(KeyError, ValueError):
        if (seconds := float(os.environ[LIMIT_VARIABLE])) > 0:
            return seconds
    return LOOP_SECONDS


def _list_running(top: FrameType | None) -> list[_Running]:
    """Return the functions of a protocol that the playground has called, outermost first."""
    frames = list(_walk_stack(top))[::-1]
    found: list[_Running] = []
    watched_call = None
    is_inside_playground = False  # frames outside it are the user's own program or tests
    for frame, callee in zip(frames, [*frames[1:], None], strict=False):
        module = str(frame.f_globals.get("__name__"))
        if frame.f_code is call_watched.__code__:
            watched_call = frame
        if module.startswith("playground."):
            is_inside_playground = True
        # Outside `call_watched`, only a file whose source the playground has kept is watched.
        is_known = watched_call or frame.f_code.co_filename in sources.texts
        if is_inside_playground and is_known and is_protocol_module(module):
            found.append(_Running(frame, watched_call, callee))
    return found


def _walk_stack(frame: FrameType | None) -> Iterator[FrameType]:
    while frame:
        yield frame
        frame = frame.f_back


def _is_running(thread: int, frame: FrameType) -> bool:
    return frame in _walk_stack(sys._current_frames().get(thread))


def raise_in(thread: int, error: type[BaseException], is_due: Callable[[], bool]) -> None:
    """Raise an exception in a thread, as soon as that executes Python code.

    The thread may meanwhile have left the code that catches it, so `is_due` is asked last.
    """
    import ctypes  # slow to import, and rarely needed

    if is_due():
        ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread), ctypes.py_object(error))


def measure_peak_memory() -> int:
    """Return the largest size that the process has had, in bytes; 0 on Windows."""
    try:
        import resource
    except ImportError:
        return 0
    unit = 1 if sys.platform == "darwin" else 1024
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * unit


class _OwnLooks:
    """Has running threads call `look` for themselves, through `sys.monitoring`.

    After `request`, a thread does so before its next instruction. The first one ends the request,
    so that all others run at full speed. A thread that sleeps answers when it wakes, on that line.
    """

    def __init__(self, look: Callable[[int, FrameType], _Stop | None]) -> None:
        self._look = look
        self._requester: int | None = None
        self._tool = _MONITORING.OPTIMIZER_ID  # the others are for debuggers, coverage and the like
        _MONITORING.use_tool_id(self._tool, "playground")
        _MONITORING.register_callback(self._tool, _MONITORING.events.INSTRUCTION, self._answer)

    def request(self) -> None:
        self._requester = threading.get_ident()
        _MONITORING.set_events(self._tool, _MONITORING.events.INSTRUCTION)

    def _answer(self, _code: CodeType, _offset: int) -> None:
        thread = threading.get_ident()
        if thread == self._requester:
            return
        _MONITORING.set_events(self._tool, _MONITORING.events.NO_EVENTS)
        stop = None
        with suppress(Exception):  # such as a RecursionError, which is not the thread's own
            stop = self._look(thread, sys._getframe(1))
        if stop:
            raise stop.interrupt


class _Watchdog:
    """The thread. After each look it calls its `listeners`, unless it is busy with a loop."""

    def __init__(self) -> None:
        self.listeners: list[Callable[[], None]] = []
        self._watches: dict[int, _Watch] = {}
        self._process: int | None = None
        self._alert_until = 0.0

    def start(self) -> None:
        """Start the thread, unless this process has one or can't have any."""
        if self._process != os.getpid():  # a forked process has not inherited the thread
            self._process = os.getpid()
            with suppress(RuntimeError):
                threading.Thread(target=self._run, name="watchdog", daemon=True).start()

    def find_long_call(self, thread: int) -> Place | None:
        """Return where a thread is, if its call of protocol code has outlasted the limit."""
        watch = self._watches.get(thread)
        return watch.place if watch and watch.looked - watch.began > _read_limit() else None

    def _run(self) -> None:
        while True:
            sleep(CLOSE_LOOK_SECONDS if self._is_busy() else LOOK_SECONDS)
            with suppress(Exception):  # the values that a look reads may change meanwhile
                if IS_FREE_THREADED:
                    self._own_looks.request()
                else:
                    self._look_at_others()
            if not self._is_busy():
                for listener in [*self.listeners]:
                    listener()

    @cached_property
    def _own_looks(self) -> _OwnLooks:
        return _OwnLooks(self._look_at)

    def _is_busy(self) -> bool:
        """Return whether a loop calls for close looks."""
        now = monotonic()
        # A thread that has ended since its own last look has left its watch behind.
        watches = self._watches.copy().values()
        recent = (watch for watch in watches if now - watch.looked < ALERT_SECONDS)
        return any(watch.has_suspect_loop for watch in recent) or now < self._alert_until

    def _look_at_others(self) -> None:
        """Look at every thread from this one, which needs the GIL."""
        tops = sys._current_frames()
        for ended in self._watches.keys() - tops.keys():
            del self._watches[ended]
        for thread, top in tops.items():
            if stop := self._look_at(thread, top):
                raise_in(thread, stop.interrupt, partial(_is_running, thread, stop.frame))

    def _look_at(self, thread: int, top: FrameType) -> _Stop | None:
        """Look at one thread's stack. A new call of protocol code is only noted, not charged."""
        stack = _list_running(top)
        if not stack:
            self._watches.pop(thread, None)
            return None
        watch = self._watches.get(thread)
        if watch is None or watch.outermost is not stack[0].frame:
            self._watches[thread] = _Watch(stack[0].frame)
            return None
        stop = watch.look(stack)
        if stop:
            self._alert_until = monotonic() + ALERT_SECONDS
        return stop


watchdog = _Watchdog()
