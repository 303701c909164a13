"""Files that only grow, so that neither a failed write nor another window costs an earlier line."""

import errno
import os
import time
from pathlib import Path

from playground.files.locks import try_lock

LOCK_ATTEMPTS = 200
LOCK_PAUSE_SECONDS = 0.005
"""How long to wait for another window. One that was suspended must not stop this one."""


def read_lines(path: Path) -> list[str]:
    """Return the lines that are not blank, or [] if the file can't be read."""
    try:
        text = path.read_bytes().decode("utf-8-sig", "surrogateescape")
    except OSError:
        return []
    # A power failure can leave zeros in place of the last write.
    lines = (line.strip(" \t\r\0") for line in text.split("\n"))
    return [line for line in lines if line]


def append_line(path: Path, line: str) -> None:
    """Add a whole line, or else nothing. Raises OSError."""
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    flags = os.O_RDWR | os.O_CREAT | os.O_APPEND | getattr(os, "O_BINARY", 0)
    file = os.open(path, flags, 0o600)
    try:
        _wait_for_lock(file)
        size = os.fstat(file).st_size
        separator = "\n" if _ends_within_line(file, size) else ""
        data = f"{separator}{line}\n".encode("utf-8", "surrogateescape")
        if os.write(file, data) < len(data):
            os.ftruncate(file, size)  # a truncated line could be read as another valid one
            raise OSError(errno.ENOSPC, "no space is left")
    finally:
        os.close(file)


def _wait_for_lock(file: int) -> None:
    for _ in range(LOCK_ATTEMPTS):
        if try_lock(file):
            return
        time.sleep(LOCK_PAUSE_SECONDS)


def _ends_within_line(file: int, size: int) -> bool:
    os.lseek(file, max(size - 1, 0), os.SEEK_SET)
    return os.read(file, 1) not in (b"", b"\n")
