"""Mirrors a visitor's journals and files into the browser's storage, which the page writes."""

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
        self._listings: dict[str, list[os.DirEntry[str]]] = {}
        self._written: set[str] = set()  # by this tab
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
        self._written |= changed.keys()
        return changed

    def _file_stamps(self) -> Iterator[tuple[str, tuple[int, int]]]:
        """Yield the size and time of each file.  This runs at every frame, so it avoids pathlib."""
        waiting = [str(folder) for folder in self._folders]
        prefix = len(str(self._home)) + 1  # the characters before a path's relative part
        while waiting:
            for entry in self._list_folder(waiting.pop()):
                name = entry.path[prefix:]
                # An entry caches its status. That is enough for thousands of journals, since a
                # session appends only to one that it has created.
                if name.endswith(".journal") and name not in self._written:
                    yield name, _stamp(entry.stat())
                elif entry.is_dir():
                    waiting.append(entry.path)
                elif name.lower().endswith(SUFFIXES):
                    yield name, _stamp(os.stat(entry))  # noqa: PTH116

    def _list_folder(self, folder: str) -> list[os.DirEntry[str]]:
        """List a folder anew only if its time is no longer 0, to which each listing sets it."""
        try:
            if folder not in self._listings or os.stat(folder).st_mtime_ns:  # noqa: PTH116
                os.utime(folder, (0, 0))
                self._listings[folder] = [*os.scandir(folder)]
        except FileNotFoundError:
            return []
        return self._listings[folder]


def _restore(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(text.encode(BYTE_ENCODING, "replace"))


def _stamp(status: os.stat_result) -> tuple[int, int]:
    return status.st_size, status.st_mtime_ns
