"""Keeps a visitor's links, files and journals working after the lecturer has published again.

A shared file is named by its path below a root folder, which may differ from one build to the next:
`task.toml` of the first week may be `week1/task.toml` in the second.

A journal's header names the scenario, with a copy of its source, or else the protocol and its
set-up. Its lines are the steps taken since.
"""

import re
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path, PurePosixPath
from typing import Any

from playground.files.encodings import try_read_text
from playground.files.writing import write_text
from playground.session.journal.journal import find_script, rewrite
from playground.session.journal.last_session import is_alive, read, read_headers
from playground.text.errors import BadInput

FILE_VALUE = re.compile(r"""(?<!solves)(?<! )( *= *["'])([^"'\n]+\.(?:py|toml))(?=["'])""")
"""A TOML value that names a file to load, as in `protocol = "ring.py"`. The groups are the text
from the end of the key to the quote, and the path. `solves` is skipped, as it loads nothing.
"""


def find_moved(name: str, shared: Sequence[str]) -> list[str]:
    """Return the shared files that had this name under another root, the likeliest first."""
    old = PurePosixPath(name).parts
    if ".." in old or name.startswith("/") or not old:
        return []
    paths = {each: PurePosixPath(each).parts for each in shared}
    # Under another root, one of the two paths is the end of the other.
    found = [each for each, new in paths.items() if new[-len(old) :] == old[-len(new) :]]
    return sorted(found, key=lambda each: abs(len(paths[each]) - len(old)))


def relocate(name: str, shared: Sequence[str]) -> str:
    """Return the present path of a file, given its relative or absolute path of an earlier week."""
    path = Path(name)
    here = Path.cwd()
    with suppress(OSError, ValueError):  # too long for a path, or outside the visitor's folder
        inside = path.relative_to(here) if path.is_absolute() else path
        if not path.exists() and (found := find_moved(inside.as_posix(), shared)):
            return str(here / found[0]) if path.is_absolute() else found[0]
    return name


def relocate_source(source: str, shared: Sequence[str]) -> str:
    """Return a visitor's TOML file with the present paths of the shared files that it names."""
    return FILE_VALUE.sub(lambda match: match[1] + relocate(match[2], shared), source)


def relocate_all(own: Sequence[str], shared: Sequence[str]) -> None:
    """Point a visitor's own files and journals to where the shared files are now."""
    for path in map(Path, own):
        old = try_read_text(path)
        new = relocate_source(old, shared)
        if new != old:
            with suppress(BadInput):
                write_text(new, path)
    for header, journals in read_headers():
        # Opening a damaged journal reports it.
        with suppress(OSError, ValueError, KeyError, TypeError, AttributeError, BadInput):
            moved = _relocate_header(header, own, shared)
            for path in journals if moved != header else ():
                if not is_alive(path):
                    rewrite(path, moved, read(path)[1])


def _relocate_header(
    header: dict[str, Any], own: Sequence[str], shared: Sequence[str]
) -> dict[str, Any]:
    """Return a journal's header with the present paths of the files that it names."""
    script = header["scenario"]
    if script is None:  # free play
        setup = {
            name: relocate(value, shared) if str(value).endswith(".py") else value
            for name, value in header["setup"].items()
        }
        protocol = header["protocol"]
        moved = relocate(protocol, shared) if protocol.lower().endswith(".py") else protocol
        return header | {"protocol": moved, "setup": setup}
    if any(Path(script) == Path.cwd() / name for name in own):  # the visitor's files do not move
        return header | {"source": relocate_source(header["source"], shared)}
    if find_script(header).exists():
        return header
    # Two weeks may each have a task.toml; the journal's copy tells which one it played.
    identical = [name for name in shared if try_read_text(Path(name)) == header["source"]]
    script = relocate(script, identical)
    return header | {"scenario": relocate(script, shared)}  # if none of those fits
