"""Writes an export of several files, without destroying the user's work.

Each text is signed as `files/signing.py` describes, and an image has its checksum in its name. A
later export thereby recognises what it may replace or delete.
"""

import re
from collections.abc import Collection, Mapping
from pathlib import Path

from playground.files.encodings import try_read_text
from playground.files.signing import Signature, check_replaceable, compute_checksum
from playground.files.writing import has_content, write_folder
from playground.text.errors import BadInput

SIGNATURE = Signature("<!-- playground slides", " -->")
_REMEDY = "choose another folder, or pass --force"
_MARKDOWN_SUFFIXES = (".md", ".markdown", ".qmd", ".rmd")
_IMAGE_NAME = re.compile(r"image-[0-9a-f]{16}\.\w+")


def name_image(data: bytes, suffix: str) -> str:
    """Return the name that signs an image."""
    return f"image-{compute_checksum(data)}{suffix}"


def find_users(folder: Path, names: re.Pattern[str], own: Collection[str] = ()) -> dict[str, Path]:
    """Map each of the `names` that a Markdown file mentions to that file, unless it is one of the
    export's `own`. Raises BadInput.
    """
    users: dict[str, Path] = {}
    try:
        for path in (folder / name for name in _list_names(folder) if name not in own):
            if path.suffix.lower() in _MARKDOWN_SUFFIXES and path.is_file():
                # The names are ASCII, so this finds them in any encoding, also in UTF-16.
                text = path.read_bytes().replace(b"\0", b"").decode("latin-1")
                up = "" if path.parent == folder else r"\.\./"
                found = re.finditer(f"{up}({names.pattern})", text)
                users |= {each[1]: path for each in found}
    except OSError as error:
        raise BadInput(f"{error.filename} can't be read: {error.strerror}") from None
    return users


def is_changed_by(path: Path, content: str | bytes) -> bool:
    """Check whether the file has other content than an export would give it."""
    if not has_content(path):
        return False
    if isinstance(content, bytes):
        return path.read_bytes() != content
    return try_read_text(path) != SIGNATURE.sign(content)


def write_signed(
    folder: Path,
    files: Mapping[str, str | bytes],
    own_names: re.Pattern[str],
    users: Mapping[str, Path],
    force: bool,
) -> None:
    """Write texts and images, and delete the signed files with `own_names` that are left over,
    except those that have `users`.

    Names are relative to `folder`, and at most one folder deep. Raises BadInput, and changes
    nothing, if writing fails or, without `force`, would destroy the user's work.
    """
    try:
        if folder.exists() and not folder.is_dir():
            raise BadInput(f"{folder} is not a folder; slides need one, such as -o slides")
        stale = _list_stale(folder, {*files, *users}, own_names)
        for name in [] if force else sorted(files.keys() & users.keys()):
            if is_changed_by(folder / name, files[name]):
                raise BadInput(
                    f"{folder / name} would change, and {users[name]} uses it; {_REMEDY}"
                )
        for path in [*(folder / name for name in files), *stale]:
            _check_replaceable(path, force)
        write_folder(folder, {name: _encode(each) for name, each in files.items()}, stale)
    except OSError as error:
        raise BadInput(f"{error.filename or folder} can't be written: {error.strerror}") from None
    except ValueError:
        raise BadInput(f"{str(folder)!r} is not a valid folder name") from None


def _list_stale(folder: Path, kept: Collection[str], own_names: re.Pattern[str]) -> list[Path]:
    """Return the files of an earlier export that this one does not have."""
    earlier = filter(own_names.fullmatch, _list_names(folder))
    left_over = (folder / name for name in earlier if name not in kept)
    return [path for path in left_over if _is_signed(path)]


def _list_names(folder: Path) -> list[str]:
    paths = [*folder.glob("*"), *folder.glob("*/*")]
    return sorted(path.relative_to(folder).as_posix() for path in paths)


def _encode(content: str | bytes) -> bytes:
    if isinstance(content, bytes):
        return content
    return SIGNATURE.sign(content).encode(errors="backslashreplace")


def _is_signed(path: Path) -> bool:
    if not has_content(path):
        return False
    return bool(_IMAGE_NAME.fullmatch(path.name)) or SIGNATURE.opening in try_read_text(path)


def _check_replaceable(path: Path, force: bool) -> None:
    if path.exists() and not path.is_file():
        raise BadInput(f"{path} exists and is not a file; move it, or choose another folder")
    if force or not has_content(path):
        return
    if not _IMAGE_NAME.fullmatch(path.name):
        check_replaceable(path, SIGNATURE, remedy=_REMEDY)
    elif path.name != name_image(path.read_bytes(), path.suffix):
        raise BadInput(f"{path} was edited after the playground wrote it; {_REMEDY}")
