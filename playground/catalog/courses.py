"""Finds courses: installed ones by name, others by path."""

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
"""The teaching order of the bundled courses. Unlisted ones come last."""


def files() -> dict[str, Path]:
    """Return the files of the bundled courses and those of other packages, by name."""
    others = {n: p for n, p in plugins.scripts().items() if scenarios.has(scenarios.PART, p)}
    ours = {path.stem: path for path in sorted(FOLDER.glob("*.toml"), key=_rank)}
    return ours | others


def _rank(path: Path) -> tuple[int, str]:
    return LESSONS.index(path.stem) if path.stem in LESSONS else len(LESSONS), path.stem


def titles() -> dict[str, str]:
    """Return the title of each course by its full name, without parsing its TOML."""
    return {
        name if "/" in name else f"{FAMILY}{name}": scenarios.title(path)
        for name, path in files().items()
    }


def exists(name: str) -> bool:
    """Check whether `name` is a course's full name or path. A short name may be a protocol's."""
    if name.lower().endswith(".toml"):
        return scenarios.has(scenarios.PART, Path(name))
    return "/" in name and name.removeprefix(FAMILY) in files()


def find(name: str) -> Path:
    """Return the file of a course, given by full name, short name or path. Raises BadInput."""
    if path := files().get(name.removeprefix(FAMILY)):
        return path
    if name.lower().endswith(".toml"):
        if not Path(name).is_file():
            raise BadInput(f"there is no file {name}")
        return Path(name)
    raise BadInput(unknown("course", name, files()))
