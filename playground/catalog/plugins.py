"""Finds the protocols and scenarios of other packages by entry points, without importing them.

playground.protocols   "family/name" = "module": a protocol module like those in `protocols/`
playground.scenarios   family = "package": a folder with scenarios, comparisons and courses
"""

import sys
from functools import cache
from importlib.util import find_spec
from pathlib import Path

PROTOCOLS = "playground.protocols"
SCENARIOS = "playground.scenarios"


def find_entry_points(group: str) -> dict[str, str]:
    """Return the target of each entry point in a group, by name."""
    if not any(_may_declare(folder, group) for folder in map(Path, sys.path) if folder.is_dir()):
        return {}
    from importlib.metadata import entry_points

    return {e.name: e.value for e in entry_points(group=group)}


def find_scripts() -> dict[str, Path]:
    """Return the script files of other packages, by family/name."""
    scripts: dict[str, Path] = {}
    for family, package in find_entry_points(SCENARIOS).items():
        if (folder := file_of(package)) is not None:
            scripts |= {f"{family}/{path.stem}": path for path in sorted(folder.glob("*.toml"))}
    return scripts


def file_of(module: str) -> Path | None:
    """Return the file of a module or the folder of a package, or None if it is not on disk."""
    top, *rest = module.split(".")
    try:
        spec = find_spec(top)  # imports nothing, and knows editable installs, unlike sys.path
    except ImportError, ValueError:
        return None
    if spec is None:
        return None
    if spec.submodule_search_locations is None:  # a single module, and not a package
        return Path(spec.origin) if spec.origin and not rest else None
    for folder in spec.submodule_search_locations:
        place = Path(folder, *rest)
        for path in (place, place.with_suffix(".py")):
            if path.exists():
                return path
    return None


def _may_declare(folder: Path, group: str) -> bool:
    """Check quickly whether a package in a folder of `sys.path` may have entry points in a group.

    Asking importlib.metadata would take longer than the rest of `playground list`.
    """
    status = folder.stat()
    return group in _read_entry_points(folder, status.st_ino, status.st_mtime_ns)


@cache
def _read_entry_points(folder: Path, *_version: int) -> str:
    """Return the text of every entry_points.txt in a folder.

    `_version` is only part of the cache's key: installing a package changes the folder's time.
    """
    files = folder.glob("*-info/entry_points.txt")
    return "".join(file.read_text(encoding="utf-8", errors="replace") for file in files)
