"""`check` of a course checks its lessons."""

import json
from pathlib import Path

import pytest

from playground.cli import check

START = 'title = "T"\nprotocol = "consensus/paxos"\n'
LANES = 'title = "T"\n[[lane]]\nname = "a"\nprotocol = "paxos"\n[[lane]]\nname = "b"\n'

BROKEN = {
    "not TOML": (f"{START}[[step]\n", 3),
    "unknown node": (f'{START}[[step]]\ndo = ["crash z9"]\n', 4),
    "comparison": (f'{LANES}protocol = "no_such"\n[[step]]\ndo = ["finish"]\n', 5),
    "challenge": (f'{START}[challenge]\npar = 1\ngoal = {{ no_such = "violated" }}\n', 5),
    "course": ('title = "T"\n[[part]]\nminutes = 1\nplay = "course.toml"\n', None),
}


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("week").mkdir()


def write_course(*plays: str, index: bool = False) -> str:
    top, key = ('deck = "D"\n', 'slide = "S"') if index else ("", "minutes = 1")
    parts = "".join(f'[[part]]\n{key}\nplay = "{play}"\n' for play in plays)
    Path("week/course.toml").write_text(f'title = "C"\n{top}{parts}')
    return "week/course.toml"


@pytest.mark.parametrize("index", [False, True])
@pytest.mark.parametrize("kind", BROKEN)
def test_a_broken_lesson_fails_its_course_with_its_location(cli, kind: str, index: bool) -> None:
    source, line = BROKEN[kind]
    Path("week/lesson.toml").write_text(source)
    ran = cli("check", write_course("tpc_happy", "lesson.toml", index=index), "--json")
    (row,) = json.loads(ran.out)["results"]
    assert ran.status == 2 and row["verdict"] == "fail"
    assert [lesson["verdict"] for lesson in row["lessons"]] == ["pass", "fail"]
    assert Path(row["place"]["file"]).name == ("lesson.toml" if line else "course.toml")
    assert row["place"]["line"] == (line or 6 + index + 1)


def test_every_broken_lesson_is_reported_once(cli) -> None:
    Path("week/a.toml").write_text(BROKEN["not TOML"][0])
    Path("week/b.toml").write_text(BROKEN["unknown node"][0])
    name = write_course("gone.toml", "a.toml", "b.toml", "./a.toml", "px_happy")
    ran = cli("check", name, "week/a.toml")
    assert ran.status == 2 and "fine" not in ran.out and "errors in 3 of 4 lessons" in ran.err
    assert [ran.err.count(each) for each in ("gone.toml", "a.toml:3", "b.toml:4")] == [1, 1, 1]


def test_a_lesson_that_several_parts_play_is_checked_once(cli, monkeypatch) -> None:
    checked, validate = [], check._validate
    monkeypatch.setattr(check, "_validate", lambda name: checked.append(name) or validate(name))
    ran = cli("check", write_course("px_happy", "consensus/px_happy", "cap_tour"), "px_happy")
    assert ran.status == 0 and "course.toml: fine" in ran.out
    assert checked == ["consensus/px_happy", "compare/cap_tour"]
