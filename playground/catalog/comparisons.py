"""Finds comparison files: installed ones by name, others by path."""

from __future__ import annotations

from pathlib import Path

from playground.catalog import plugins, scenarios
from playground.text.errors import BadInput, describe_unknown

FOLDER = scenarios.ROOT / scenarios.COMPARISONS


def names() -> list[str]:
    """Return the names of the bundled comparisons and those of other packages."""
    return sorted(files())


def files() -> dict[str, Path]:
    """Return the file of each comparison, by name."""
    others = {
        n: p
        for n, p in plugins.find_scripts().items()
        if scenarios.has_pattern(scenarios.LANE_PATTERN, p)
    }
    return {path.stem: path for path in FOLDER.glob("*.toml")} | others


def titles() -> dict[str, str]:
    """Return the title of each comparison, without parsing its TOML."""
    return {name: scenarios.read_title(path) for name, path in sorted(files().items())}


def exists(name: str) -> bool:
    """Check whether `name` is an installed comparison or the path of a comparison file."""
    if name.lower().endswith(".toml"):
        return scenarios.has_pattern(scenarios.LANE_PATTERN, Path(name))
    return _strip_prefix(name) in files()


def find(name: str) -> Path:
    """Return the file of a comparison or scenario, given by name or path. Raises BadInput."""
    if path := files().get(_strip_prefix(name)):
        return path
    if Path(name).is_file():
        return Path(name)
    if name.lower().endswith(".toml"):
        raise BadInput(f"there is no file {name}")
    if scenarios.exists(name):
        return scenarios.find(name)
    raise BadInput(describe_unknown("script", name, names()))


def _strip_prefix(name: str) -> str:
    return name.removeprefix("compare/")
