"""Starts child processes that cannot outlive this one, even if it is killed."""

import atexit
from collections.abc import Sequence
from subprocess import DEVNULL, PIPE, Popen
from typing import Any

from playground.maelstrom.errors import CannotRun

# The children join the process group of a shell, which kills that group when its input ends.
_WATCHDOG = ("/bin/sh", "-c", "trap '' HUP INT TERM; read line; kill -KILL 0")

_watchdogs: list[Popen[bytes]] = []


def spawn(command: Sequence[str], **options: Any) -> Popen[bytes]:
    """Start a command with pipes for its output. Raises CannotRun."""
    try:
        if not _watchdogs or _watchdogs[-1].poll() is not None:
            watchdog = Popen(_WATCHDOG, stdin=PIPE, stdout=DEVNULL, stderr=DEVNULL, process_group=0)
            _watchdogs.append(watchdog)
        return Popen(command, stdout=PIPE, stderr=PIPE, process_group=_watchdogs[-1].pid, **options)
    except OSError as error:
        raise CannotRun(f"{command[0]} cannot be started: {error.strerror}") from None


@atexit.register
def _kill_all() -> None:
    while _watchdogs:
        _watchdogs.pop().communicate()
