"""Starts child processes that cannot outlive this one, even if it is killed."""

from __future__ import annotations

import atexit
import subprocess
from collections.abc import Sequence
from typing import Any

# The children join the process group of a shell, which kills that group when its input ends.
_WATCHDOG = ("/bin/sh", "-c", "trap '' HUP INT TERM; read line; kill -KILL 0")

_watchdogs: list[subprocess.Popen[bytes]] = []


def spawn(command: Sequence[str], **options: Any) -> subprocess.Popen[bytes]:
    if not _watchdogs or _watchdogs[-1].poll() is not None:
        quiet = subprocess.DEVNULL
        _watchdogs.append(
            subprocess.Popen(
                _WATCHDOG, stdin=subprocess.PIPE, stdout=quiet, stderr=quiet, process_group=0
            )
        )
    return subprocess.Popen(command, process_group=_watchdogs[-1].pid, **options)


@atexit.register
def _kill_all() -> None:
    while _watchdogs:
        _watchdogs.pop().communicate()
