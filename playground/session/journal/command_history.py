"""The history of the screen's command line, kept across sessions."""

import os
from contextlib import suppress
from pathlib import Path

from playground.files.writing import write_text
from playground.folders import state_folder
from playground.session.journal.line_file import read_lines
from playground.text.errors import BadInput
from playground.text.styled_text import make_visible

MAX_LINES = 500


def path() -> Path:
    return state_folder() / "typed.txt"


def load_lines() -> list[str]:
    """Return the saved lines that are not damaged, oldest first."""
    return [line for line in read_lines(path()) if make_visible(line) == line][-MAX_LINES:]


def save_lines(lines: list[str]) -> None:
    """Replace the history completely or not at all, ignoring disk errors."""
    file = path()
    with suppress(OSError, BadInput):
        file.parent.mkdir(parents=True, exist_ok=True)
        file.touch(0o600)
        if os.access(file, os.R_OK):  # else `lines` lacks the earlier ones
            write_text("".join(f"{line}\n" for line in lines[-MAX_LINES:]), file)
