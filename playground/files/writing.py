"""Writes files without losing existing content.

New content is first written to a hidden temporary file beside its target, which is then renamed.
Writing also removes those that a killed process has left there; see `temporaries.py`.

Each step registers its reversal with an `ExitStack` called `undo`. An error or Ctrl-C runs these in
reverse order, and success discards them with `pop_all`.
"""

import errno
import os
import re
import shutil
from collections.abc import Callable, Iterable, Mapping
from contextlib import ExitStack, suppress
from pathlib import Path

from playground.files.temporaries import TemporaryNames, remove_abandoned_files
from playground.text.errors import BadInput


def find_descriptor(path: Path) -> int | None:
    """Return the open file descriptor that a name such as /dev/stdout stands for."""
    if numbered := re.fullmatch(r"/(?:dev|proc/self)/fd/([0-9]{1,9})", str(path)):
        return int(numbered[1])
    return {"/dev/stdout": 1, "/dev/stderr": 2}.get(str(path))


def has_content(path: Path) -> bool:
    """Check whether writing to this path would replace something."""
    try:
        return find_descriptor(path) is None and path.is_file() and path.stat().st_size > 0
    except OSError:  # writing will report it
        return False


def write_text(content: str, path: Path, in_place: bool = False) -> None:
    """Write text as UTF-8, in the way of `write_bytes`."""
    write_bytes(content.encode("utf-8", "backslashreplace"), path, in_place)


def write_bytes(data: bytes, path: Path, in_place: bool = False) -> None:
    """Write a file completely or not at all, keeping its permissions and symbolic links to it.

    `in_place` keeps hard links and open handles, and works in a read-only folder. It is not atomic,
    but restores the earlier content after a failure. Raises BadInput.
    """
    try:
        if (descriptor := find_descriptor(path)) is not None:  # reopening would truncate a log
            with os.fdopen(descriptor, "wb", closefd=False) as stream:
                stream.write(data)
        elif path.exists() and not path.is_file():  # a device or a pipe
            path.write_bytes(data)
        else:
            _write_regular_file(data, Path(os.path.realpath(path)), in_place)
    except OSError as error:
        raise BadInput(f"{path} can't be written: {error.strerror}") from None
    except ValueError:
        raise BadInput(f"{str(path)!r} is not a valid file name") from None


def _write_regular_file(data: bytes, path: Path, in_place: bool) -> None:
    remove_abandoned_files(path.parent)
    if path.is_file() and (in_place or not has_content(path)):
        _overwrite(data, path)
    else:
        _replace(data, path)


def _overwrite(data: bytes, path: Path) -> None:
    """Write over a file without emptying it first, so that its earlier content keeps its space."""

    def put(content: bytes) -> None:
        with path.open("r+b") as file:
            file.write(content)
            file.truncate()

    earlier = path.read_bytes()
    try:
        put(data)
    except BaseException:
        # This write may fail at the same offset as the first, but beyond that nothing was changed.
        with suppress(OSError):
            put(earlier)
        raise


def _replace(data: bytes, path: Path) -> None:
    with TemporaryNames() as names, ExitStack() as undo:
        _write_temporary(data, path, names, undo).replace(path)
        undo.pop_all()


def write_folder(folder: Path, files: Mapping[str, bytes], stale: Iterable[Path] = ()) -> None:
    """Write these files into a folder and delete the `stale` ones, or else change nothing. Other
    files stay, as do permissions and symbolic links. Raises BadInput.
    """
    try:
        contents = {Path(os.path.realpath(folder / name)): data for name, data in files.items()}
        # A killed export may have used other subfolders than this one does.
        for each in {folder, *folder.glob("*/"), *(path.parent for path in contents)}:
            remove_abandoned_files(each)
        with ExitStack() as undo:
            for path in contents:
                _make_parents(path, undo)
            _replace_all(contents, stale)
            undo.pop_all()
    except OSError as error:
        raise BadInput(f"{folder} can't be written, and is unchanged: {error.strerror}") from None


def _replace_all(contents: Mapping[Path, bytes], stale: Iterable[Path]) -> None:
    backups: list[Path] = []
    with TemporaryNames() as names, ExitStack() as undo:
        temporaries: dict[Path, Path | None] = {}
        for path, data in contents.items():
            temporaries[path] = _write_temporary(data, path, names, undo)
        temporaries |= dict.fromkeys(stale)  # nothing takes their place
        for path, temporary in temporaries.items():
            if os.path.lexists(path):
                backups.append(_move_aside(path, names, undo))
            if temporary:
                undo.callback(_attempt, path.replace, temporary)
                temporary.replace(path)
        undo.pop_all()
        for backup in backups:
            _attempt(backup.unlink)


def _make_parents(path: Path, undo: ExitStack) -> None:
    for parent in [each for each in reversed(path.parents) if not each.exists()]:
        parent.mkdir()
        undo.callback(_attempt, parent.rmdir)


def _move_aside(path: Path, names: TemporaryNames, undo: ExitStack) -> Path:
    """Rename a file, and return its new path."""
    backup = names.choose(path)
    undo.callback(_attempt, backup.replace, path)
    path.replace(backup)
    return backup


def _write_temporary(data: bytes, path: Path, names: TemporaryNames, undo: ExitStack) -> Path:
    """Write the file that is to replace `path` beside it."""
    if path.exists() and not os.access(path, os.W_OK):  # renaming would ignore that
        raise PermissionError(errno.EACCES, f"{path.name} is read-only")
    if path.is_dir():
        raise IsADirectoryError(errno.EISDIR, f"{path.name} is a folder")
    temporary = names.choose(path)
    undo.callback(_attempt, temporary.unlink)
    with temporary.open("xb") as file:
        file.write(data)
    _attempt(shutil.copymode, path, temporary)  # fails for a new file, and on some file systems
    return temporary


def _attempt(action: Callable[..., object], *arguments: object) -> None:
    with suppress(OSError):
        action(*arguments)
