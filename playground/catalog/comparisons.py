"""Finds comparison files: the packaged ones by name, any other by its path."""

from __future__ import annotations

from pathlib import Path

from playground.catalog import plugins, scenarios
from playground.text.errors import BadInput, unknown

FOLDER = scenarios.ROOT / scenarios.COMPARISONS


def names() -> list[str]:
    """The comparisons that ship, or that other packages bring."""
    return sorted(files())


def files() -> dict[str, Path]:
    """Each with its file."""
    others = {n: p for n, p in plugins.scripts().items() if scenarios.has(scenarios.LANE, p)}
    return {path.stem: path for path in FOLDER.glob("*.toml")} | others


def titles() -> dict[str, str]:
    """The title of each, without reading its file as TOML."""
    return {name: scenarios.title(path) for name, path in sorted(files().items())}


def exists(name: str) -> bool:
    """Does a comparison of this name ship, or is this path a file of one?"""
    if name.lower().endswith(".toml"):
        return scenarios.has(scenarios.LANE, Path(name))
    return _short(name) in files()


def find(name: str) -> Path:
    """The file of a comparison or of a scenario that ships, or the one at this path.  Raises
    BadInput."""
    if path := files().get(_short(name)):
        return path
    if Path(name).is_file():
        return Path(name)
    if name.lower().endswith(".toml"):
        raise BadInput(f"there is no file {name}")
    if scenarios.exists(name):
        return scenarios.find(name)
    raise BadInput(unknown("script", name, names()))


def _short(name: str) -> str:
    return name.removeprefix("compare/")
