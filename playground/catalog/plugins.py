"""Finds the protocols and scenarios of other packages by entry points, without importing them.

playground.protocols   "family/name" = "module": a protocol module like those in `protocols/`
playground.scenarios   family = "package": a folder with scenarios, comparisons and courses
"""

from __future__ import annotations

import sys
from functools import cache
from importlib.util import find_spec
from pathlib import Path

PROTOCOLS = "playground.protocols"
SCENARIOS = "playground.scenarios"


def find_entry_points(group: str) -> dict[str, str]:
    """Return the target of each entry point in a group, by name."""
    folders = ((folder, folder.stat()) for folder in map(Path, sys.path) if folder.is_dir())
    if not any(group in _read_entry_points(f, s.st_ino, s.st_mtime_ns) for f, s in folders):
        return {}
    from importlib.metadata import entry_points

    return {e.name: e.value for e in entry_points(group=group)}


def find_scripts() -> dict[str, Path]:
    """Return the script files of other packages, by family/name."""
    folders = (
        (family, file_of(package)) for family, package in find_entry_points(SCENARIOS).items()
    )
    return {
        f"{family}/{path.stem}": path
        for family, folder in folders
        if folder is not None
        for path in sorted(folder.glob("*.toml"))
    }


def file_of(module: str) -> Path | None:
    """Return the file of a module or the folder of a package, or None if it is not on disk."""
    top, *rest = module.split(".")
    try:
        spec = find_spec(top)  # imports nothing, and knows editable installs, unlike sys.path
    except (ImportError, ValueError):
        return None
    if spec is None or spec.submodule_search_locations is None:
        return Path(spec.origin) if spec and spec.origin and not rest else None
    places = [Path(folder, *rest) for folder in spec.submodule_search_locations]
    return next(
        (p for place in places for p in (place, place.with_suffix(".py")) if p.exists()), None
    )


@cache
def _read_entry_points(folder: Path, *_version: int) -> str:
    """Return the text of every entry_points.txt, for a quick check. importlib.metadata would take
    longer than the rest of `playground list`. Installing a package changes the folder's time.
    """
    files = folder.glob("*-info/entry_points.txt")
    return "".join(file.read_text(encoding="utf-8", errors="replace") for file in files)
