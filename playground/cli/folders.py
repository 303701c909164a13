"""The scripts that a folder stands for, as an argument of `play` or `check`."""

from collections.abc import Iterable
from pathlib import Path

from playground.catalog import courses, resolver
from playground.cli.out import print_notice
from playground.files.encodings import read_text
from playground.files.toml_reader import parse_table
from playground.text.errors import BadInput

SCRIPT_KEYS = frozenset({"title", "protocol", "step", "lane"})
"""A file with none of these belongs to another tool, as pyproject.toml does."""


def expand_folders(names: Iterable[str]) -> list[str]:
    """Replace each folder by its scenarios and comparisons. One without any stays, so that it is
    reported in its turn.
    """
    expanded: list[str] = []
    for name in names:
        scripts = _list_scripts(Path(name)) if resolver.is_folder(name) else []
        expanded += scripts or [name]
    return expanded


def _list_scripts(folder: Path) -> list[str]:
    scripts = []
    for path in sorted(folder.glob("[!.]*.toml", case_sensitive=False)):
        if _is_script(path):
            scripts.append(str(path))
        else:
            print_notice(f"leaving out {path}, which is no scenario or comparison")
    return scripts


def _is_script(path: Path) -> bool:
    try:
        table = parse_table(read_text(path), path)
    except BadInput:  # a broken lesson must fail, and not be left out
        return True
    return not SCRIPT_KEYS.isdisjoint(table) and not courses.exists(str(path))
