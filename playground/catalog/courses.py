"""Finds courses: installed ones by name, others by path."""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path

from playground.catalog import plugins, scenarios
from playground.text.encodings import try_read_text
from playground.text.errors import BadInput, describe_unknown

FOLDER = scenarios.ROOT / scenarios.COURSES
NAME_PREFIX = f"{scenarios.COURSES}/"
DECK_PATTERN = re.compile(r"^[ \t]*deck\s*=", re.MULTILINE)
"""Matches the key that makes a course an index of slides."""

SEMESTER = f"{NAME_PREFIX}semester"
"""The one path through the lessons. Its weeks name all other bundled courses but the indexes."""


def files() -> dict[str, Path]:
    """Return the files of the bundled courses and those of other packages, by name."""
    others = {
        n: p
        for n, p in plugins.find_scripts().items()
        if scenarios.has_pattern(scenarios.PART_PATTERN, p)
    }
    ours = {path.stem: path for path in sorted(FOLDER.glob("*.toml"))}
    return {name: ours[name] for name in (*_read_order(), *ours)} | others


def is_index(path: Path) -> bool:
    """Check whether a course file is an index of slides, without parsing its TOML."""
    return scenarios.has_pattern(DECK_PATTERN, path)


@cache
def _read_order() -> list[str]:
    """Return the semester and the courses that it names, without parsing its TOML."""
    path = scenarios.ROOT / f"{SEMESTER}.toml"
    deeper = re.findall(r"^deeper\s*=(.*)", try_read_text(path), re.MULTILINE)
    return [path.stem, *re.findall(r"\w+", " ".join(deeper))]


def titles() -> dict[str, str]:
    """Return the title of each course by its full name, without parsing its TOML."""
    return {
        name if "/" in name else f"{NAME_PREFIX}{name}": scenarios.read_title(path)
        for name, path in files().items()
    }


def exists(name: str) -> bool:
    """Check whether `name` is a course's full name or path. A short name may be a protocol's."""
    if name.lower().endswith(".toml"):
        return scenarios.has_pattern(scenarios.PART_PATTERN, Path(name))
    return "/" in name and name.removeprefix(NAME_PREFIX) in files()


def find(name: str) -> Path:
    """Return the file of a course, given by full name, short name or path. Raises BadInput."""
    if path := files().get(name.removeprefix(NAME_PREFIX)):
        return path
    if name.lower().endswith(".toml"):
        if not Path(name).is_file():
            raise BadInput(f"there is no file {name}")
        return Path(name)
    raise BadInput(describe_unknown("course", name, files()))
