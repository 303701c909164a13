"""The crash reports that a test's screen has written."""

from pathlib import Path


def take_reports(home: Path) -> list[str]:
    """Return the texts of the crash reports, and delete them."""
    paths = sorted(home.rglob("crash-*.txt"))
    texts = [path.read_text(encoding="utf-8") for path in paths]
    for path in paths:
        path.unlink()
    return texts
