"""Starts the playground's own worker processes, and exchanges pickles with them.

`multiprocessing` and a plain `python -c` import modules from the working directory, where a
student's `types.py` may be. A child from here looks for modules only where its parent does.
"""

import os
import pickle
import struct
import subprocess
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from queue import SimpleQueue
from typing import IO, Any

LENGTH_PREFIX = struct.Struct(">I")

GRACE_SECONDS = 2.0
"""The time that a child gets to exit before it is killed."""


def make_command(module: str, function: str = "serve") -> list[str]:
    """Return the command that calls a function in a child. Ctrl-C is left to the parent."""
    code = (
        "import sys; sys.path[:] = sys.argv[1:]; "
        "import signal; signal.signal(signal.SIGINT, signal.SIG_IGN); "
        f"import {module} as m; m.{function}()"
    )
    # A notebook imports its user's modules through the entry "", which must shadow nothing.
    entries = sorted(sys.path, key=lambda entry: entry == "")  # puts it last
    folders = [str(Path(entry).absolute()) for entry in entries]
    return [sys.executable, "-P", "-c", code, *folders]


def frame_message(message: object) -> bytes:
    data = pickle.dumps(message)
    return LENGTH_PREFIX.pack(len(data)) + data


class Channel:
    """One end of the pipes between parent and child. `at_end` is called when the other closes."""

    def __init__(self, incoming: IO[bytes], outgoing: IO[bytes], at_end: Callable[[], Any]) -> None:
        self._outgoing = outgoing
        self._at_end = at_end
        self._frames: SimpleQueue[bytes] = SimpleQueue()  # an empty frame marks the end
        # Windows can't poll pipes.
        threading.Thread(target=self._read, args=(incoming,), daemon=True).start()

    def _read(self, incoming: IO[bytes]) -> None:
        with incoming, suppress(OSError, struct.error):
            while True:
                (size,) = LENGTH_PREFIX.unpack(incoming.read(LENGTH_PREFIX.size))
                if len(frame := incoming.read(size)) < size:
                    break
                self._frames.put(frame)
        self._at_end()
        self._frames.put(b"")

    def send(self, message: object) -> None:
        frame = frame_message(message)
        with suppress(OSError, ValueError):  # `receive` reports that the exchange has ended
            self._outgoing.write(frame)
            self._outgoing.flush()

    def is_ready(self) -> bool:
        """Return whether `receive` would end at once."""
        return not self._frames.empty()

    def receive(self, timeout: float | None = None) -> Any:
        """Return the next message. Raises EOFError, or queue.Empty after the timeout."""
        if frame := self._frames.get(timeout=timeout):
            return pickle.loads(frame)
        self._frames.put(b"")  # later calls must find the end too
        raise EOFError


class Child(Channel):
    """A process that runs `serve` of a module, which begins with `connect_to_parent`."""

    def __init__(self, module: str, quiet: bool = False) -> None:
        """A `quiet` child writes nothing to the terminal, where it would tear a screen."""
        pipe = subprocess.PIPE
        errors = subprocess.DEVNULL if quiet else None
        command = make_command(module)
        self.process = subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=errors)
        assert self.process.stdin is not None and self.process.stdout is not None
        super().__init__(self.process.stdout, self.process.stdin, lambda: None)

    def kill(self) -> None:
        self.process.kill()
        self.end()

    def end(self) -> int:
        """Close the child's input, which ends it, and return its exit status."""
        with suppress(OSError):
            self._outgoing.close()
        with suppress(subprocess.TimeoutExpired):
            self.process.wait(GRACE_SECONDS)
        self.process.kill()
        return self.process.wait()


def connect_to_parent() -> Channel:
    """Take over standard input and output, so that a protocol that prints or reads can't disturb
    the exchange. The process ends with its input, so it never outlives the parent.
    """
    incoming = os.fdopen(os.dup(0), "rb")
    outgoing = os.fdopen(os.dup(1), "wb")
    nothing = os.open(os.devnull, os.O_RDWR)
    os.dup2(nothing, 0)
    os.dup2(nothing, 1)
    return Channel(incoming, outgoing, lambda: os._exit(0))
