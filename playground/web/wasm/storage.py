"""Mirrors a visitor's journals and files into the browser's storage, which the page writes."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

SUFFIXES = (".journal", ".toml", ".txt")
BYTE_ENCODING = "latin-1"
"""The storage holds text, and this encoding maps every byte to one character."""


class Storage:
    def __init__(self, home: Path, folders: Sequence[Path], stored: Mapping[str, str]) -> None:
        """Restore the `stored` files, whose names are relative to `home`.

        Files that are already there belong to the lecturer, and are never stored.
        """
        self._home = home
        self._folders = folders
        self._shared = {name for name, _ in self._file_stamps()}
        for name, text in stored.items():
            path = home / name
            while path.exists():  # the lecturer has since added a file of this name
                path = path.with_stem(f"{path.stem}_yours")
            _restore(path, text)
        # A file's stamp is its size and time. These are the stamps of what the storage holds.
        self._seen = {name: stamp for name, stamp in self._file_stamps() if name in stored}
        # A file that had to be renamed is then reported as deleted under its old name.
        self._seen |= dict.fromkeys(self._shared & stored.keys(), (0, 0))

    def adopt(self, changes: Mapping[str, str | None]) -> None:
        """Apply what another tab has stored; None deletes a file."""
        for name, text in changes.items():
            path = self._home / name
            path.unlink(missing_ok=True)  # a session that has it open must notice
            self._seen.pop(name, None)
            if text is not None:
                _restore(path, text)
                self._seen[name] = _stamp(path.stat())

    def changes(self) -> dict[str, str | None]:
        """Return the files that have changed since the last call; None for a deleted one."""
        before = self._seen
        self._seen = {name: new for name, new in self._file_stamps() if name not in self._shared}
        changed: dict[str, str | None] = dict.fromkeys(before.keys() - self._seen.keys())
        for name, stamp in self._seen.items():
            if before.get(name) != stamp:
                changed[name] = (self._home / name).read_bytes().decode(BYTE_ENCODING)
        return changed

    def _file_stamps(self) -> Iterator[tuple[str, tuple[int, int]]]:
        """Yield the size and time of each file.  This runs at every frame, so it avoids pathlib."""
        waiting = [str(folder) for folder in self._folders]
        prefix = len(str(self._home)) + 1  # the characters before a path's relative part
        while waiting:
            try:
                entries = list(os.scandir(waiting.pop()))
            except FileNotFoundError:
                continue
            for entry in entries:
                if entry.is_dir():
                    waiting.append(entry.path)
                elif entry.name.lower().endswith(SUFFIXES):
                    yield entry.path[prefix:], _stamp(entry.stat())


def _restore(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(text.encode(BYTE_ENCODING, "replace"))


def _stamp(status: os.stat_result) -> tuple[int, int]:
    return status.st_size, status.st_mtime_ns
