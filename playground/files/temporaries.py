"""Names temporary files, and removes those that a killed process has left behind.

Such a file may hold private notes, in a folder that will be published. In each folder, a writer
locks a file `.playground-TOKEN.lock` before it creates its files `.playground-TOKEN-NUMBER`, and
keeps the lock until they are gone. The system releases the locks of a process that dies, so a file
is abandoned if its lock is free or missing. Unlike a process id, a lock also means something to
another container or machine that shares the folder.
"""

import errno
import os
import re
from contextlib import ExitStack, suppress
from itertools import count
from pathlib import Path
from typing import Self

from playground.files.locks import is_surely_unlocked, try_lock

# Up to version 0.4, a temporary file had neither a number nor a lock.
_OWN_NAME = re.compile(r"(?P<stem>\.playground-[0-9a-f]{16})(-[0-9]+|\.lock)?")

MAX_LOCK_ATTEMPTS = 5
"""An attempt fails only if another writer finds the new file in the instant before it is locked."""


class TemporaryNames:
    """Names temporary files, and keeps other writers from removing them while it is open."""

    def __init__(self) -> None:
        self._locks = ExitStack()
        self._stems: dict[Path, str] = {}  # by folder
        self._numbers = count()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._locks.close()

    def choose(self, target: Path) -> Path:
        """Return an unused hidden path beside a file. Raises OSError."""
        folder = target.parent
        if folder not in self._stems:
            self._stems[folder] = self._lock_new_stem(folder)
        return folder / f"{self._stems[folder]}-{next(self._numbers)}"

    def _lock_new_stem(self, folder: Path) -> str:
        for _ in range(MAX_LOCK_ATTEMPTS):
            stem = f".playground-{os.urandom(8).hex()}"
            lock = _locate_lock(folder, stem)
            self._locks.callback(_remove, lock)
            file = self._locks.enter_context(lock.open("xb"))
            if try_lock(file.fileno()) and lock.exists():
                return stem
        raise OSError(errno.ENOLCK, os.strerror(errno.ENOLCK))


def remove_abandoned_files(folder: Path) -> None:
    """Remove the temporary files of writers that have died, as far as that is permitted."""
    for stem, paths in _group_own_files(folder).items():
        lock = _locate_lock(folder, stem)
        if not os.path.lexists(lock) or _remove_free_lock(lock):
            for path in paths:
                _remove(path)


def _group_own_files(folder: Path) -> dict[str, list[Path]]:
    """Return a folder's temporary files and locks, by the stem that those of one writer share."""
    groups: dict[str, list[Path]] = {}
    with suppress(OSError), os.scandir(folder) as entries:
        for entry in entries:
            own = _OWN_NAME.fullmatch(entry.name)
            if own and entry.is_file(follow_symlinks=False):
                groups.setdefault(own["stem"], []).append(folder / entry.name)
    return groups


def _remove_free_lock(lock: Path) -> bool:
    """Return whether no writer holds a lock, and in that case try to remove its file."""
    with suppress(OSError), lock.open("rb") as file:
        if is_surely_unlocked(file.fileno()):
            # A writer that is about to lock the file must find it locked or gone. Windows cannot
            # remove an open file, and does so later, with the temporary files.
            _remove(lock)
            return True
    return False


def _locate_lock(folder: Path, stem: str) -> Path:
    return folder / f"{stem}.lock"


def _remove(path: Path) -> None:
    with suppress(OSError):
        path.unlink()
