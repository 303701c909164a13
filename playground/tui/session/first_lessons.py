"""The lessons for new users, and the record of the tutorials that the user has completed."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path

from playground.folders import data_folder

FIRST_LESSONS = (
    "commit/tutorial",
    "consensus/px_happy",
    "consensus/px_duel",
    "commit/tpc_block",
    "synchronous/om1_n4_commander",
    "detectors/fd_oracle",
    "compare/cap_tour",
)
"""The lessons for new users, in order. Each opens at its first step."""

COMPLETED_FILE = "completed.txt"


def lesson_name(script: Path) -> str:
    """Return the name of an installed script in the menu, such as "commit/tutorial"."""
    return "/".join(script.with_suffix("").parts[-2:])


def read_completed() -> list[str]:
    with suppress(OSError, UnicodeError):
        return (data_folder() / COMPLETED_FILE).read_text("utf-8").splitlines()
    return []


def record_completed(script: Path) -> None:
    """Mark a lesson as done. If the folder is read-only, it only loses its mark in the menu."""
    with suppress(OSError, UnicodeError):
        data_folder().mkdir(mode=0o700, parents=True, exist_ok=True)
        names = sorted({*read_completed(), lesson_name(script)})
        (data_folder() / COMPLETED_FILE).write_text("\n".join([*names, ""]), "utf-8")
