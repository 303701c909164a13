"""Whatever is worth a lecture has notes, and what they suggest can be done."""

import re
import tomllib
from functools import cache
from itertools import accumulate
from pathlib import Path
from typing import Any

import pytest

from playground.catalog import courses, scenarios
from playground.catalog.entries import list_installed
from playground.catalog.scenario import load
from playground.session.playback.expectations import compare
from playground.session.playback.playback import Playback
from playground.teaching.lecture.notes import notes_at
from playground.teaching.lecture.place import LecturePlace
from playground.text.styled_text import plain_text
from playground.text.terms import TERMS

TRY = re.compile(r"Try\s+((?:`[^`]+`,?\s*)+)")
TRIED = {
    ("fence_read", 2): {"s.value": '"x=1"'},
    ("flp_slow_not_dead", 2): {"p2.learned": "B"},
    ("px_duel", 2): {"p1.learned": "A", "p2.learned": "A"},
    ("px_happy", 3): {"p1.learned": "A"},
    ("rb_relay_first", 2): {"p2.output": "-", "p3.output": "-"},
    ("tpc_happy", 5): {"p1.state": "committed", "p3.state": "committed"},
}
"""What the notes of these steps promise to a lecturer who tries their lines."""


@cache
def tables(kind: str) -> dict[str, list[dict[str, Any]]]:
    """The steps, or the parts, of each file that has any."""
    texts = ((p.stem, p.read_text(encoding="utf-8")) for p in scenarios.ROOT.glob("*/*.toml"))
    return {name: tomllib.loads(text)[kind] for name, text in texts if f"[[{kind}]]" in text}


def is_homework(part: dict[str, Any]) -> bool:
    return part.get("play") in scenarios.challenges() and part.get("start") == 1


def worth_a_lecture() -> set[str]:
    menu = [entry for entry in list_installed() if entry.family != "challenges"]
    first = {entry.protocol: entry.name for entry in reversed(menu) if entry.kind == "scenario"}
    questions = (scenarios.ROOT.parent / "docs/questions.md").read_text(encoding="utf-8")
    parts = [part for each in tables("part").values() for part in each]
    names = [
        *first.values(),
        *(entry.name for entry in menu if entry.kind == "comparison"),
        *(part.get("play", "") for part in parts if "minutes" in part and not is_homework(part)),
        *(term.scenario for term in TERMS.values()),
        *re.findall(r"`playground (\w+)`", questions),
    ]
    return {Path(name).name for name in names} & set(tables("step"))


def test_whatever_is_worth_a_lecture_has_notes() -> None:
    noted = {name for name, steps in tables("step").items() if any("notes" in s for s in steps)}
    worth = worth_a_lecture()
    assert {"px_happy", "cap_tour"} <= worth
    assert worth - noted == set(), "add `notes` for the lecturer to a step of each of these lessons"


@pytest.mark.parametrize(("kind", "key"), [("step", "ask"), ("part", "text")])
def test_every_question_and_every_page_has_notes(kind: str, key: str) -> None:
    found = tables(kind).items()
    assert [name for name, each in found for t in each if key in t and "notes" not in t] == [], (
        f"in these files, a [[{kind}]] with `{key}` has no `notes`; add some for the lecturer"
    )


def test_the_scenarios_that_notes_refer_to_exist() -> None:
    files = [*tables("step").values(), *tables("part").values()]
    notes = " ".join(table.get("notes", "") for each in files for table in each)
    assert set(re.findall(r"`(\w+_\w+)`", notes)) <= set(tables("step"))


def test_every_suggestion_is_tried_here() -> None:
    suggested = set()
    for name, steps in tables("step").items():
        numbers = accumulate(0 if step.get("continues") else 1 for step in steps)
        for number, step in zip(numbers, steps, strict=True):
            if TRY.search(step.get("notes", "")):
                suggested.add((name, number))
    assert suggested == set(TRIED)


@pytest.mark.parametrize(("name", "number"), TRIED)
def test_a_suggestion_comes_out_as_the_notes_say(name: str, number: int) -> None:
    playback = Playback(load(scenarios.find(name)))
    *_, last = playback.play(number)
    [lines] = TRY.findall(last.step.notes)
    for line in re.findall("`([^`]+)`", lines):
        playback.session.execute(line)
    for what, expected in TRIED[name, number].items():
        [found] = compare(playback.session, number, what, expected)
        assert found.ok, found


def shown(step: int, told: bool = False) -> tuple[str, str]:
    """Both panes of the notes, in the second part of the course on CAP."""
    script, course = str(scenarios.find("abd_basic")), str(courses.find("cap"))
    notes = notes_at(LecturePlace(script, step, course, "abd_basic", told))
    return " ".join(map(plain_text, notes.now)), " ".join(map(plain_text, notes.following))


def test_the_lecturer_knows_of_a_vote_before_it_comes_and_before_it_ends() -> None:
    assert "steps with a vote: 4" in shown(0)[0]
    assert "a vote: What does r1 do when" in shown(4)[1]
    assert "Take the vote now" in shown(5)[1]
    assert "Take the vote now" not in shown(5, told=True)[1]


def test_a_step_without_notes_or_narration_shows_what_it_does(tmp_path: Path) -> None:
    path = tmp_path / "bare.toml"
    path.write_text('title = "Bare"\nprotocol = "paxos"\n[[step]]\ndo = ["crash a1"]\n')
    notes = notes_at(LecturePlace(str(path), 1))
    assert [*map(plain_text, notes.now), *map(plain_text, notes.following)] == [
        "crash a1",
        "the end",
    ]
