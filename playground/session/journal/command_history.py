"""The history of the screen's command line, kept across sessions."""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path

from playground.folders import state_folder
from playground.text.styled_text import make_visible

MAX_LINES = 500


def path() -> Path:
    return state_folder() / "typed.txt"


def load_lines() -> list[str]:
    """Return the saved lines, oldest first, or [] if the file can't be read."""
    try:
        lines = path().read_text(encoding="utf-8").splitlines()
    except (OSError, UnicodeDecodeError):
        return []
    return [line for line in lines if line and make_visible(line) == line][-MAX_LINES:]


def save_lines(lines: list[str]) -> None:
    """Save the history, ignoring disk errors."""
    file = path()
    with suppress(OSError):
        file.parent.mkdir(parents=True, exist_ok=True)
        new = file.with_suffix(f".{os.getpid()}")
        new.touch(0o600)
        new.write_text("".join(f"{line}\n" for line in lines[-MAX_LINES:]), encoding="utf-8")
        new.replace(file)
