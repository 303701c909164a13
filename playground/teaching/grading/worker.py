"""A child process with limits on time and memory, so that one file cannot stop all grading."""

import os
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from queue import Empty
from typing import Any, NamedTuple

import psutil

from playground.children import Child, connect_to_parent
from playground.text.errors import BadInput

POLL_SECONDS = 0.02

WALL_FACTOR = 10
"""The wall-clock time that a job may take, as a multiple of its CPU time limit.

Limits count CPU time so that a busy machine changes no grade. This stops a job that only waits.
"""


class JobLimits(NamedTuple):
    """The resource limits for one file. `memory` is in bytes."""

    seconds: float
    steps: int
    memory: float


UNLIMITED = JobLimits(float("inf"), sys.maxsize, float("inf"))


class Worker:
    """Runs one job at a time. The process is reused until a job exceeds a limit."""

    def __init__(self) -> None:
        self._child: _LimitedChild | None = None

    def run[T](self, job: Callable[[], T], limits: JobLimits) -> T:
        """Return the result of a picklable job. Raises BadInput if it fails or exceeds a limit."""
        try:
            self._child = self._child or _LimitedChild()
            reply: T | BadInput = self._child.call(job, limits)
        except EOFError, OSError, psutil.Error:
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


class _LimitedChild(Child):
    def __init__(self) -> None:
        super().__init__(__name__)
        # The child reports its id: on Windows, a virtual environment's Python is only a launcher.
        self._usage = psutil.Process(self.receive())

    def call(self, job: Callable[[], Any], limits: JobLimits) -> Any:
        cpu_deadline = self._cpu_seconds() + limits.seconds
        wall_deadline = time.monotonic() + limits.seconds * WALL_FACTOR
        self.send(job)
        while True:
            with suppress(Empty):
                return self.receive(POLL_SECONDS)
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
        super().kill()


def serve() -> None:
    """Run jobs in the child."""
    parent = connect_to_parent()
    import playground.teaching.grading.challenge  # noqa: F401 - not at the first file's expense

    parent.send(os.getpid())
    while True:
        try:
            parent.send(parent.receive()())
        except BadInput as error:
            parent.send(error)
        except Exception as error:  # noqa: BLE001 - it becomes the reason in the file's row
            parent.send(BadInput(f"{type(error).__name__}: {error}"))
