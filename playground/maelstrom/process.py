"""One running program, and its reaction to a line of input or to the passing of time.

A program's shim (see `runtimes`) talks to this module over a socket.  When every thread waits, it
reports "DEADLINE UNFLUSHED THREADED": the time of its next timer, 1 if output is stuck in a buffer,
and 1 if the program has started a thread.  It continues when it reads "NOW BYTES": the virtual
time, and the length of stdin so far.  Times are in microseconds, and a deadline of -1 means none.
A shim logs UNSEEN when the program starts something whose end it cannot report.

Each program has a clock of its own, which its reactions advance. Only in a *timed run*, under a
request rate, does the caller keep one clock for all, and pass its time to `react_at`.

A shim is configured by variables whose names begin with PLAYGROUND_:

FD       the socket
SHIMS    the version of its values; 1 repeats those of the runs that were saved without a version
SEED     of its randomness
PID      the process id that the program sees
EPOCH    the Unix time at the start, in seconds
UPTIME   the monotonic time at the start, in seconds
STAGGER  the microseconds by which its clock is ahead during the first millisecond
"""

import json
import os
import re
import select
import shutil
import signal
import socket
import subprocess
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum
from math import inf
from pathlib import Path

from playground.maelstrom.children import spawn
from playground.maelstrom.directories import make_directory
from playground.maelstrom.errors import CannotRun, ProcessFailed, excerpt
from playground.maelstrom.exit_cause import guess_exit_cause
from playground.maelstrom.usage import Usage
from playground.values import Record

SECOND = 1_000_000

DELIVERY_MICROS = 1_000
"""Time that a delivery takes, so that timestamps in milliseconds differ."""

POLLING_MICROS = 20_000
POLLING_SLICE = 100_000
"""A node whose next deadline is within POLLING_MICROS is taken to be polling.  One timeout then
runs its clock for up to POLLING_SLICE, so that a poll does not take a step each."""

WAKE_LIMIT = 10 * SECOND
"""The virtual time for which a node's clock runs in the hope of a message."""

REAL_SETUP_LIMIT = 30 * SECOND
"""The real time for answering `init` or `topology`: thrice Maelstrom's, for a busy machine."""

NEWLINE_LIMIT = SECOND
"""How long a whole message may lack its newline, which some libraries write separately."""

UNSEEN = re.compile(rb"playground: virtual time does not cover ([ -~]{1,60})\n")
"""The line in which a shim names a way of waiting that it cannot see."""

MISSING_FILE = re.compile(r"(?i)(no|cannot load) such file|FileNotFound")
"""How runtimes report a file that the program may have expected in the user's folder."""

THREADS = "other orders of threads"
"""What virtual time does not cover once a program has started a thread."""

CHUNK_BYTES = 4096
"""Bytes of input that are written at once.  Any pipe holds that much."""

MAX_LOG_BYTES = 16_384
"""Bytes of stderr that are kept of one reaction."""

QUICK_REACTION_MS = 2
USAGE_CHECK_MS = 100
"""How long a reaction may take before it is watched, and the time between two looks at it."""


@dataclass
class ReactionLimits:
    """What a single reaction may use."""

    cpu_seconds: float = 3
    start_cpu_seconds: float = 10
    blocked_seconds: float = 3
    messages: int = 2_000
    output_bytes: int = 4_000_000


LIMITS = ReactionLimits()


class Wait(Enum):
    """Lets a node's clock run."""

    DEADLINE = "to its next deadline"
    OUTPUT = "until it sends a message"


Stimulus = str | Wait
"""What a program reacts to: a line of input, or the passing of time."""


class Reaction(Record):
    """What a program did.

    lines      its complete lines on stdout
    clock      its time afterwards
    deadline   when it wants to run again
    failure    how it misbehaved, as a phrase; after a `fatal` failure it no longer runs
    has_files  whether its directory holds anything afterwards; only an `InputPath` looks
    """

    lines: tuple[str, ...] = ()
    log: str = ""
    clock: int = 0
    deadline: int | None = None
    failure: str = ""
    fatal: bool = False
    has_files: bool = False


class Process:
    """The pipes of a child process.  Subclasses decide when a reaction has ended.

    ids        yields the "id" of each envelope that it reads; None if they have no such key
    directory  where it runs: the one that the node's previous process has left, or a new one
    """

    ids: Iterator[int] | None = None

    def __init__(
        self,
        command: Sequence[str],
        environment: Mapping[str, str],
        directory: Path | None,
        shared: Sequence[int] = (),
    ) -> None:
        self.directory = directory or make_directory()
        cwd = str(self.directory)
        variables = {**environment, "PWD": cwd, "TMPDIR": cwd}
        self._child = spawn(command, cwd=cwd, env=variables, pass_fds=shared, stdin=subprocess.PIPE)
        streams = self._child.stdin, self._child.stdout, self._child.stderr
        self._streams = [stream for stream in streams if stream]
        self._stdin, self._stdout, self._stderr = (stream.fileno() for stream in self._streams)
        for stream in self._streams:
            os.set_blocking(stream.fileno(), False)
        self._unsent = bytearray()  # input that has not fitted into the pipe yet
        self._output = bytearray()
        self._log = bytearray()
        self._pipes = select.poll()
        for fd in (self._stdout, self._stderr):
            self._pipes.register(fd, select.POLLIN)
        self._has_log = True  # whether stderr is still open
        self._written = 0  # the bytes of input so far
        self._clock = 0  # in microseconds, like the deadline
        self._deadline: int | None = None  # of its next timer
        self._newline_due = inf  # the time by which a whole message must have its newline
        self._unflushed = False  # whether the shim has reported output that is stuck in a buffer

    def react(self, stimulus: Stimulus) -> Reaction:
        """Give the program a line or let time pass, and return what it did meanwhile."""
        failure = ""
        fatal = False
        try:
            if isinstance(stimulus, Wait):
                self._wait(stimulus)
            else:
                line = stimulus
                if self.ids:  # insert the key after the opening brace
                    line = f'{{"id":{next(self.ids)},{stimulus[1:]}'
                self._unsent += line.encode() + b"\n"
                self._deliver()
        except ProcessFailed as error:
            failure = str(error)
            fatal = True
            self._deadline = None
            self.kill()
        *lines, unfinished_line = self._output.split(b"\n")
        self._output = unfinished_line
        if not self._lacks_newline():
            self._newline_due = inf
        elif lines or self._newline_due == inf:
            self._newline_due = self._clock + NEWLINE_LIMIT
        log = self._log.decode(errors="replace")
        self._log = bytearray()
        texts = tuple(line.decode(errors="replace") for line in lines)
        failure = failure or self._describe_stuck_output()
        return Reaction(texts, log, self._clock, self._deadline, failure, fatal)

    def _deliver(self) -> None:
        """Pass the unsent input to the program, and let it react."""
        raise NotImplementedError

    def _wait(self, how: Wait) -> None:
        """Let the program's clock run."""
        raise NotImplementedError

    def _describe_stuck_output(self) -> str:
        """Describe output that is stuck, because no deadline comes in time to complete it."""
        if self._deadline is not None and self._deadline <= self._newline_due:
            return ""
        if self._unflushed:
            return "wrote to stdout without flushing it; flush after each message"
        return self._describe_unfinished_line() if self._output else ""

    def _describe_unfinished_line(self) -> str:
        start = self._output.rpartition(b"\n")[2][:200].decode(errors="replace")
        return f"wrote to stdout without ending the line: {excerpt(start)}"

    def _lacks_newline(self) -> bool:
        """Return whether the unfinished line already holds a whole message."""
        line = self._output.rpartition(b"\n")[2].decode(errors="replace").lstrip()
        with suppress(ValueError, RecursionError):
            return line.startswith("{") and bool(json.JSONDecoder().raw_decode(line))
        return False

    def _write(self) -> bool:
        """Write a chunk of input, unless the program has stopped reading."""
        try:
            count = os.write(self._stdin, self._unsent[:CHUNK_BYTES])
        except BlockingIOError, BrokenPipeError:
            return False
        del self._unsent[:count]
        self._written += count
        return True

    def _collect(self, milliseconds: float = 0) -> None:
        """Read what arrives on stdout and stderr within this time.  Raises ProcessFailed."""
        for fd, _ in self._pipes.poll(milliseconds):
            if fd in (self._stdout, self._stderr) and not self._read(fd):
                if fd == self._stdout:
                    raise self._exit_error()
                self._pipes.unregister(fd)  # a program may send its log elsewhere
                self._has_log = False

    def _read(self, fd: int) -> bool:
        """Take in what a pipe holds, and return False at the end of its stream."""
        try:
            data = os.read(fd, 1 << 16)
        except BlockingIOError:
            return True
        if fd == self._stderr:
            self._add_log(data)
        else:
            self._output += data
            self._check_output()
        return bool(data)

    def _add_log(self, data: bytes) -> None:
        self._log += data
        if len(self._log) > MAX_LOG_BYTES:
            self._log[:-MAX_LOG_BYTES] = "…".encode()

    def _check_output(self) -> None:
        """Raise ProcessFailed if the program has printed too much in one reaction."""
        if len(self._output) < LIMITS.messages:  # too short for either limit
            return
        if self._output.count(b"\n") > LIMITS.messages:
            failure = f"sent over {LIMITS.messages:,} messages in one event (a message storm)"
        elif len(self._output) > LIMITS.output_bytes:
            failure = f"wrote over {LIMITS.output_bytes / 1e6:g} MB to stdout in one event"
        else:
            return
        # Quote the last complete line, or the unfinished one if there is no other.
        *complete, unfinished = self._output.rsplit(b"\n", 2)
        last_line = complete[-1] if complete else unfinished
        last = last_line[:200].decode(errors="replace")
        self._output.clear()
        raise ProcessFailed(f"{failure} and was stopped, after `{excerpt(last, 100)}`")

    def _exit_error(self) -> ProcessFailed:
        """Describe how the program has ended, with the likely cause from its log."""
        try:
            status = self._child.wait(LIMITS.blocked_seconds)
        except subprocess.TimeoutExpired:
            return ProcessFailed("closed its output and was stopped")
        self._read(self._stdout)
        self._read(self._stderr)
        how = f"exited with status {status}"
        if status < 0:
            how = f"was killed by a signal ({signal.strsignal(-status)})"
        cause = guess_exit_cause(self._get_earlier_log() + self._log.decode(errors="replace"))
        if MISSING_FILE.search(cause):
            cause += " (a node starts in an empty directory of its own)"
        return ProcessFailed(f"{how}: {cause}" if cause else how)

    def _get_earlier_log(self) -> str:
        """Return what earlier reactions have logged that may explain an exit in this one."""
        return ""

    def close(self) -> None:
        self.kill()
        shutil.rmtree(self.directory, ignore_errors=True)

    def kill(self) -> None:
        """End the process, but keep its directory for the node's next one."""
        self._child.kill()
        self._child.wait()
        for stream in self._streams:
            stream.close()


class VirtualProcess(Process):
    """A program with a shim.  It only runs during `react`.

    notice   is given each way of waiting that the shim cannot see, and THREADS
    threads  the most threads with which a busy loop is the program's own bug; with more, the
             loop may be waiting for a thread that the shim holds back
    """

    def __init__(
        self,
        command: Sequence[str],
        environment: Mapping[str, str],
        notice: Callable[[str], None],
        threads: float,
        directory: Path | None = None,
    ) -> None:
        self._notice = notice
        self._own_threads = threads
        self._control, theirs = socket.socketpair()
        with theirs:
            fd = theirs.fileno()
            try:
                super().__init__(
                    command, {**environment, "PLAYGROUND_FD": str(fd)}, directory, [fd]
                )
            except CannotRun:
                self._control.close()
                raise
        self._started = False
        self._now: int | None = None  # the common clock's time, in a timed run
        self._reports = select.poll()  # only the shim's socket; `_pipes` also wakes up for it
        for poll in (self._reports, self._pipes):
            poll.register(self._control, select.POLLIN)

    def react_at(self, now: int, stimulus: Stimulus) -> Reaction:
        """React at a time that a common clock dictates. No two reactions see the same time."""
        self._now = max(now, self._clock + 1)
        return self.react(stimulus)

    def _add_log(self, data: bytes) -> None:
        super()._add_log(data)
        for wait in UNSEEN.findall(data):
            self._notice(wait.decode())

    def _deliver(self) -> None:
        if not self._started:
            self._started = True
            self._await_report(LIMITS.start_cpu_seconds)  # the runtime has yet to start
        self._write()
        self._run_at(self._now or self._clock + DELIVERY_MICROS)
        while self._unsent and self._write():  # the rest of a long line takes no further time
            self._run_at(self._clock)

    def _wait(self, how: Wait) -> None:
        """Run the clock from one deadline to the next, until there is a line of output.

        The last deadline that is served is:

            Wait.OUTPUT                     at most WAKE_LIMIT after the next one
            Wait.DEADLINE, if it polls      at most POLLING_SLICE from now
            Wait.DEADLINE, otherwise        the next one
        """
        if self._now is not None:  # in a timed run, the caller has chosen the time
            if self._unsent:
                self._write()
            self._run_at(self._now)
            return
        if self._deadline is None:
            return
        limit = self._deadline
        if how is Wait.OUTPUT:
            limit += WAKE_LIMIT
        elif self._deadline - self._clock < POLLING_MICROS:
            limit = self._clock + POLLING_SLICE
        usage = Usage(self._child.pid)  # a program may compute a lot at every deadline
        while (deadline := self._deadline_until(limit)) is not None:
            if self._unsent:
                self._write()
            self._run_at(max(deadline, self._clock + DELIVERY_MICROS))
            if b"\n" in self._output or usage.update().computed > LIMITS.cpu_seconds:
                return

    def _deadline_until(self, limit: int) -> int | None:
        return self._deadline if self._deadline is not None and self._deadline <= limit else None

    def _run_at(self, time: int) -> None:
        """Set the program's clock to this time, and let it run until every thread waits again."""
        self._clock = time
        with suppress(OSError):  # the process has exited, which the next read reports
            self._control.send(b"%d %d\n" % (time, self._written))
        self._await_report(LIMITS.cpu_seconds)

    def _await_report(self, cpu_seconds: float) -> None:
        """Wait for the shim's report that every thread waits. Raises ProcessFailed."""
        # Most reactions are short and fit into the pipes. Longer ones are watched and read.
        if not self._reports.poll(QUICK_REACTION_MS):
            usage = Usage(self._child.pid)
            while not self._reports.poll(0):
                self._check_usage(usage.update(), cpu_seconds)
                self._collect(USAGE_CHECK_MS)
        try:
            deadline, unflushed, threaded = map(int, self._control.recv(64).split())
        except OSError, ValueError:
            raise self._exit_error() from None
        self._deadline = None if deadline < 0 else deadline
        self._unflushed = bool(unflushed)
        if threaded:
            self._notice(THREADS)
        self._collect()

    def _check_usage(self, usage: Usage, cpu_seconds: float) -> None:
        """Stop a reaction that never ends.  This goes by processor time, for a busy machine."""
        if usage.computed > cpu_seconds:
            if usage.threads > self._own_threads:
                self._notice("a busy loop beside other threads")
            raise ProcessFailed(
                f"computed for {cpu_seconds:g} s without waiting (an endless loop?) and was stopped"
            )
        if usage.idle > LIMITS.blocked_seconds:
            self._notice("a call in which it blocked")
            raise ProcessFailed(
                "blocked in a call that virtual time does not cover and was stopped; "
                "try --set real_time=true"
            )

    def kill(self) -> None:
        super().kill()
        self._control.close()
