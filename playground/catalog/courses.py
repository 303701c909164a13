"""Finds courses: the packaged ones by name, any other by its path."""

from __future__ import annotations

from pathlib import Path

from playground.catalog import plugins, scenarios
from playground.text.errors import BadInput, unknown

FOLDER = scenarios.ROOT / scenarios.COURSES
FAMILY = f"{scenarios.COURSES}/"

LESSONS = (
    "cap",
    "models",
    "coordination",
    "consensus",
    "detectors",
    "commit",
    "paxos",
    "paxos_practice",
    "paxos_compared",
    "faults",
    "byzantine",
    "pbft",
    "groups",
    "registers",
    "synod",
    "replication",
    "weak_consistency",
)
"""In the order in which lectures come to them; others follow."""


def files() -> dict[str, Path]:
    """Those that ship, or that other packages bring, each with its file."""
    others = {n: p for n, p in plugins.scripts().items() if scenarios.has(scenarios.PART, p)}
    ours = {path.stem: path for path in sorted(FOLDER.glob("*.toml"), key=_rank)}
    return ours | others


def _rank(path: Path) -> tuple[int, str]:
    return LESSONS.index(path.stem) if path.stem in LESSONS else len(LESSONS), path.stem


def titles() -> dict[str, str]:
    """The title of each, by its full name, without reading its file as TOML."""
    return {
        name if "/" in name else f"{FAMILY}{name}": scenarios.title(path)
        for name, path in files().items()
    }


def exists(name: str) -> bool:
    """Is it the full name of a course, or the path to a file of one?  Its short name may be that of
    a protocol."""
    if name.lower().endswith(".toml"):
        return scenarios.has(scenarios.PART, Path(name))
    return "/" in name and name.removeprefix(FAMILY) in files()


def find(name: str) -> Path:
    """The file of a course, with or without its family, or the one at this path.  Raises
    BadInput."""
    if path := files().get(name.removeprefix(FAMILY)):
        return path
    if name.lower().endswith(".toml"):
        if not Path(name).is_file():
            raise BadInput(f"there is no file {name}")
        return Path(name)
    raise BadInput(unknown("course", name, files()))
