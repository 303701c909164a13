"""Where a lecture is, in a file: the notes on another terminal follow it."""

from __future__ import annotations

import json
import time
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from playground.folders import data_folder

HOURS = 4
"""A lecture that goes on after so long a break is another one."""

MAX_DETOUR = 1000
"""Steps off the script that are passed on to followers."""


class LecturePlace(NamedTuple):
    """script  the file of what is played, "" for a page of a course
    step    of the script, counted from 1; 0 before it begins
    course  its file, and `part` of it, counted from 0; "" if there is none
    told    has the answer been shown?
    detour  the commands that the lecturer has run since that step
    """

    script: str
    step: int = 0
    course: str = ""
    part: int = 0
    told: bool = False
    detour: tuple[str, ...] = ()


def file() -> Path:
    return data_folder() / "lecture.json"


def tell(here: LecturePlace) -> None:
    """Write down where the lecture is.  It goes on if that can't be done."""
    path, now = file(), time.time()
    before, began = read() or (None, now)
    if before is None or (before.course or before.script) != (here.course or here.script):
        began = now
    draft = path.with_suffix(".new")
    with suppress(OSError):
        if now - path.stat().st_mtime > HOURS * 3600:
            began = now
    with suppress(OSError):
        path.parent.mkdir(parents=True, exist_ok=True)
        draft.write_text(json.dumps({**here._asdict(), "began": began}), encoding="utf-8")
        draft.replace(path)


def read() -> tuple[LecturePlace, float] | None:
    """Where it is, and when it began; None if there is none."""
    try:
        told = json.loads(file().read_text(encoding="utf-8"))
        told["detour"] = tuple(told.get("detour", ()))
        return LecturePlace(*(told[name] for name in LecturePlace._fields)), float(told["began"])
    except (OSError, ValueError, KeyError, TypeError, AttributeError):
        return None
