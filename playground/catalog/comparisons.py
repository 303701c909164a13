"""Finds comparison files: installed ones by name, others by path."""

from __future__ import annotations

from pathlib import Path

from playground.catalog import scenarios
from playground.text.errors import BadInput, describe_unknown

KIND = scenarios.ScriptKind(scenarios.COMPARISONS, scenarios.LANE_PATTERN)
files = KIND.files
exists = KIND.exists


def names() -> list[str]:
    """Return the names of the bundled comparisons and those of other packages."""
    return sorted(files())


def titles() -> dict[str, str]:
    return scenarios.titles(dict(sorted(files().items())))


def find(name: str) -> Path:
    """Return the file of a comparison, a scenario or a text script, given by name or path. Raises
    BadInput.
    """
    if path := KIND.find(name):
        return path
    if Path(name).is_file():
        return Path(name)
    if scenarios.exists(name):
        return scenarios.find(name)
    raise BadInput(describe_unknown("script", name, names()))
