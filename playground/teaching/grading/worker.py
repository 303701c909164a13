"""A child process with limits on time and memory, so that no file can stop the grading of others.

It does not use `multiprocessing`, whose children import modules from the working directory, where
students' files may be.
"""

from __future__ import annotations

import os
import pickle
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from queue import Empty, SimpleQueue
from typing import IO, Any, NamedTuple, TypeVar

import psutil

from playground.text.errors import BadInput

T = TypeVar("T")

COMMAND = f"import sys; sys.path[:] = sys.argv[1:]; import {__name__} as w; w.serve()"
POLL_SECONDS = 0.02

WALL_FACTOR = 10
"""The wall-clock time that a job may take, as a multiple of its CPU time limit.

Limits count CPU time so that a busy machine changes no grade. This stops a job that only waits.
"""


class Limits(NamedTuple):
    """The resource limits for one file. `memory` is in bytes."""

    seconds: float
    steps: int
    memory: float


UNLIMITED = Limits(float("inf"), sys.maxsize, float("inf"))


class Worker:
    """Runs one job at a time. The process is reused until a job exceeds a limit."""

    def __init__(self) -> None:
        self._child: _Child | None = None

    def run(self, job: Callable[[], T], limits: Limits) -> T:
        """Return the result of a picklable job. Raises BadInput if it fails or exceeds a limit."""
        try:
            self._child = self._child or _Child()
            reply: T | BadInput = self._child.call(job, limits)
        except (EOFError, OSError, psutil.Error):
            self.close()
            raise BadInput("the grading process ended unexpectedly") from None
        except BadInput:
            self.close()
            raise
        if isinstance(reply, BadInput):
            raise reply
        return reply

    def close(self) -> None:
        if self._child is not None:
            self._child.kill()
            self._child = None


class _Child:
    def __init__(self) -> None:
        argv = [sys.executable, "-P", "-c", COMMAND, *filter(None, sys.path)]
        self._process = subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert self._process.stdin is not None and self._process.stdout is not None
        self._requests = self._process.stdin
        # The child reports its id: on Windows, a virtual environment's Python is only a launcher.
        self._usage = psutil.Process(pickle.load(self._process.stdout))
        self._replies = _receive(self._process.stdout)

    def call(self, job: Callable[[], Any], limits: Limits) -> Any:
        cpu_deadline = self._cpu_seconds() + limits.seconds
        wall_deadline = time.monotonic() + limits.seconds * WALL_FACTOR
        _send(self._requests, job)
        while True:
            with suppress(Empty):
                reply = self._replies.get(timeout=POLL_SECONDS)
                if isinstance(reply, EOFError):
                    raise reply
                return reply
            if self._usage.memory_info().rss > limits.memory:
                raise BadInput(f"over the memory limit of {limits.memory / 1e6:g} MB (--memory)")
            if self._cpu_seconds() > cpu_deadline or time.monotonic() > wall_deadline:
                raise BadInput(f"over the time limit of {limits.seconds:g} s (--time)")

    def _cpu_seconds(self) -> float:
        times = self._usage.cpu_times()
        return float(times.user + times.system)

    def kill(self) -> None:
        with suppress(psutil.Error):
            self._usage.kill()
        with suppress(OSError):
            self._requests.close()
        self._process.wait()


def _send(stream: IO[bytes], message: object) -> None:
    stream.write(pickle.dumps(message))
    stream.flush()


def _receive(stream: IO[bytes], at_end: Callable[[], None] = lambda: None) -> SimpleQueue[Any]:
    """Read messages in a thread, because Windows can't poll pipes. The last one is an EOFError."""
    messages: SimpleQueue[Any] = SimpleQueue()

    def read() -> None:
        with stream, suppress(EOFError, OSError, pickle.UnpicklingError):
            while True:
                messages.put(pickle.load(stream))
        at_end()
        messages.put(EOFError())

    threading.Thread(target=read, daemon=True).start()
    return messages


def serve() -> None:
    """Run jobs in the child until its input ends, so that it does not outlive the parent."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    import playground.teaching.grading.challenge  # noqa: F401 - not at the first file's expense

    replies = os.fdopen(os.dup(1), "wb")
    os.dup2(os.open(os.devnull, os.O_WRONLY), 1)  # a protocol may print
    _send(replies, os.getpid())
    jobs = _receive(sys.stdin.buffer, at_end=lambda: os._exit(0))
    while True:
        try:
            _send(replies, jobs.get()())
        except BadInput as error:
            _send(replies, error)
        except Exception as error:  # noqa: BLE001 - it becomes the reason in the file's row
            _send(replies, BadInput(f"{type(error).__name__}: {error}"))
