"""The file in which an app records its internal errors."""

import traceback
from datetime import datetime
from pathlib import Path

from platformdirs import user_log_path

MAX_ERRORS = 20
"""The number of different errors to record. Later ones mostly follow from the first."""


class CrashReport:
    """One file for all errors of an app, which holds each once, however often it recurs.

    path  the file; None until an error has been written to it
    """

    def __init__(self) -> None:
        self.path: Path | None = None
        self._seen: set[object] = set()

    @property
    def count(self) -> int:
        return len(self._seen)

    def add(self, error: BaseException) -> bool:
        """Record an error, and return whether it is new: in its type, or the line that raised."""
        origin = (type(error), *traceback.format_tb(error.__traceback__, limit=-1))
        if origin in self._seen or self.count >= MAX_ERRORS:
            return False
        self._seen.add(origin)
        self._append("".join(traceback.format_exception(error)))
        return True

    def _append(self, text: str) -> None:
        folder = user_log_path("playground", appauthor=False)
        path = self.path or folder / f"crash-{datetime.now():%Y%m%d-%H%M%S}.txt"
        try:
            folder.mkdir(parents=True, exist_ok=True)
            with path.open("a", encoding="utf-8", errors="backslashreplace") as file:
                file.write(text if self.path is None else f"\n{text}")
        except OSError:
            return
        self.path = path
