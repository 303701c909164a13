"""Lists the journals of earlier sessions without importing the engine, to keep the menu fast.

A journal's name has the local time of its session's first command, and a serial number, which gives
the order since clocks can go back. One that replaces another adds "_" and the name of the run's
first journal, by which the run is found again.
"""

import json
import os
import re
from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
from itertools import islice
from pathlib import Path
from typing import Any

from playground.catalog.settings import format_settings
from playground.catalog.skimming import find_values
from playground.files.locks import try_lock
from playground.folders import data_folder
from playground.values import Record

SCRIPT_PREFIX = "# script "
"""The prefix of a line with the number of executed script steps, and the session step after which
the last of them began.
"""

JOIN_PREFIX = "# join "
"""The prefix of a line that joins all steps after the given one into one user command."""

SOLVED_LINE = "# solved"
"""The line that marks a run that has solved its challenge."""

DAMAGED_BYTES = re.compile("[\udc80-\udcff]")
"""Matches the surrogates that stand for bytes that are not valid UTF-8."""


def folder() -> Path:
    return data_folder() / "journals"


def choose_name(where: Path, replaced: Path | None = None) -> str:
    last, _ = max(map(rank_name, list_names(where)), default=(0, ""))
    own = f"{datetime.now():%Y%m%d-%H%M%S-%f}-n{last + 1}"
    return f"{own}_{identify_run(replaced.name)}" if replaced else f"{own}.journal"


def rank_name(name: str) -> tuple[int, str]:
    """Return a key by which a newer journal is greater. Earlier releases wrote no number."""
    number = re.match(r"[0-9-]+n([0-9]+)", name)
    return int(number[1]) if number else 0, name


def identify_run(name: str) -> str:
    """Return the name that the run in a journal of this name had first."""
    return name.rpartition("_")[2]


def list_names(where: Path) -> list[str]:
    """Return the names of a folder's journals, newest first. Paths would take much longer."""
    try:
        names = os.listdir(where)  # noqa: PTH208
    except OSError:
        return []
    journals = (name for name in names if name.endswith(".journal"))
    return sorted(journals, key=rank_name, reverse=True)


def find_run(name: str) -> Path | None:
    """Return the journal of this name or, if the run was continued, the one that replaced it."""
    names = list_names(folder())
    later = (each for each in names if identify_run(each) == identify_run(name))
    found = name if name in names else next(later, None)
    return folder() / found if found else None


class LastSession(Record):
    """A summary of an earlier session's journal.

    subject  the name of its scenario or protocol
    source   the text of its scenario, or ""
    """

    path: Path
    title: str
    steps: int
    setup: str
    subject: str
    source: str
    is_solution: bool

    @property
    def is_attempt(self) -> bool:
        """Whether it plays a challenge, or continues a saved attempt."""
        return bool(find_values(self.source, "challenge") or find_values(self.source, "solves"))

    @property
    def date(self) -> str:
        """When the run was last played, or "" if its journal was renamed."""
        time = re.match(r"(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)", self.path.name)
        return time.expand(r"\1-\2-\3 \4:\5") if time else ""


def find_latest(where: Path | None = None) -> LastSession | None:
    """Return the newest journal of an earlier session, or None."""
    return next(find_all(where), None)


def find_all(where: Path | None = None) -> Iterator[LastSession]:
    """Yield the journals of earlier sessions, newest first. Each is read when it is asked for."""
    where = where or folder()
    for name in list_names(where):
        path = where / name
        try:
            about, lines = read(path)
            steps = sum(1 for line in lines if not line.startswith("#"))
            title = about["title"]
            settings = {} if about.get("scenario") else about.get("setup", {})
            setup = ", ".join(format_settings(settings))
            subject = Path(about.get("scenario") or about["protocol"]).name
        except OSError, ValueError, KeyError, AttributeError, TypeError:
            continue
        if lines and not is_alive(path):
            source = str(about.get("source") or "")
            yield LastSession(path, title, steps, setup, subject, source, SOLVED_LINE in lines)


def list_deletable(current: Path, most: int) -> list[LastSession]:
    """Return the oldest runs other than `current`. A run of a challenge may be homework, so none is
    among them.
    """
    runs = reversed([*find_all(current.parent)])
    return [*islice((run for run in runs if run.path != current and not run.is_attempt), most)]


def read_headers() -> Iterator[tuple[dict[str, Any], list[Path]]]:
    """Yield each different header with its journals. The runs of one lesson share theirs."""
    where = folder()
    journals = defaultdict(list)
    for name in list_names(where):
        with suppress(OSError), (where / name).open("rb") as file:
            journals[file.readline()].append(where / name)
    for paths in journals.values():
        try:
            header, _ = read(paths[0])
        except OSError, ValueError:
            continue
        yield header, paths


def read(path: Path) -> tuple[dict[str, Any], list[str]]:
    """Return a journal's header and complete lines. Invalid bytes match `DAMAGED_BYTES`. Raises
    OSError or ValueError.
    """
    text = path.read_bytes().decode("utf-8-sig", "surrogateescape")
    whole, _, _torn = text.rpartition("\n")
    if not whole.strip():
        raise ValueError("it has no complete line" if text.strip() else "it is empty")
    header, *lines = filter(None, (line.strip(" \t\r") for line in whole.split("\n")))
    about = json.loads(header)
    if not isinstance(about, dict):
        raise ValueError("its first line is not a journal header")
    return about, lines


def is_alive(path: Path) -> bool:
    """Check whether the session that writes this journal is still running and holds its lock."""
    try:
        with path.open("rb") as file:
            return not try_lock(file.fileno(), shared=True)
    except OSError:  # the file was deleted
        return False
