"""Bundled courses are complete, and errors in a user's course are reported with their location."""

from pathlib import Path

import pytest

from playground.catalog import courses, scenario, scenarios
from playground.catalog.course import find_next_part, load, load_script
from playground.catalog.scenario import Scenario
from playground.catalog.scenarios import find
from playground.cli.run import run
from playground.text.errors import BadInput

WORDS = 95
"""The most words that fit on a small screen."""

LECTURES = {"blockchains": 2, "raft": 3, "replication": 3, "semester": 15}
"""The courses that take more than one lecture."""


def test_all_parts_of_the_courses_are_there_and_their_pages_short() -> None:
    files = [load(path) for path in courses.files().values() if not courses.is_index(path)]
    lectures = {file.minutes // LECTURES.get(file.path.stem, 1) for file in files}
    assert lectures <= set(range(30, 50)), (
        "a lecture takes 30 to 49 minutes; adjust the course's parts, or its number in LECTURES"
    )
    assert next(f for f in files if f.path.stem == "cap").minutes == 40
    pages = [part.text for file in files for part in file.course.part if part.text]
    assert max(len(text.split()) for text in pages) <= WORDS


def test_a_course_or_an_index_leads_to_every_protocol_that_has_lessons() -> None:
    files = map(load, courses.files().values())
    placed: set[str] = set()
    for path in {place.script for file in files for place in file.places if place.script}:
        script = load_script(path)
        lanes = [script] if isinstance(script, Scenario) else script.lane
        placed |= {lane.protocol for lane in lanes}
    taught = {scenario.load(path).scenario.protocol for path in scenarios.files().values()}
    assert taught - placed == set(), (
        "add a [[part]] that plays one of the protocol's lessons to a file in scenarios/courses"
    )


def test_the_raft_course_has_every_raft_lesson_once() -> None:
    played = [part.play for part in load(courses.find("raft")).course.part]
    titles = {
        n: scenarios.read_title(p) for n, p in (scenarios.files() | scenarios.challenges()).items()
    }
    assert {played.count(name) for name, title in titles.items() if title.startswith("Raft")} == {1}


def test_a_course_is_printed_in_full_sentences_on_request(
    tmp_path: Path, capfd: pytest.CaptureFixture[str]
) -> None:
    path = tmp_path / "c.toml"
    path.write_text('title = "C"\n[[part]]\nminutes = 1\nplay = "rf_split_vote"\n')
    assert run(["course", str(path), "--verbose"]) == 0
    assert "stands for election: its timer ran out" in capfd.readouterr().out


def test_a_scenario_is_followed_by_the_next_part_of_a_course_that_has_it() -> None:
    following = find_next_part(find("px_duel"), None)
    assert following is not None and following.part.play == "consensus/omega_stabilises"
    following = find_next_part(find("rpc_ambiguous"), None)  # which is not in the semester
    assert following is not None and following.part.play == "substrate/rpc_at_least_once"
    neighbour = find_next_part(find("px_forge_3"), None)  # which is in no course
    assert neighbour is not None and neighbour.part.play == "consensus/px_forge_3_mac"
    assert find_next_part(Path("mine.toml"), None) is None


@pytest.mark.parametrize(
    ("part", "told"),
    [
        ('play = "px_dule"', "c.toml:4:1: unknown scenario 'px_dule'; did you mean px_duel?"),
        ('text = "Hello"', "c.toml:2:1: a page of text needs a title"),
        ('play = "px_duel"\nweek = 1', "c.toml:2:1: add a [[week]] table, or remove week"),
        ('play = "px_duel"\n[[week]]\ntitle = "W"', "c.toml:2:1: week must be from 1 to 1"),
        ('[[week]]\ntitle = "W"\nneeds = [1]', "c.toml:6:1: needs may list only earlier weeks"),
        ('[[week]]\ntitle = "W"\ndeeper = ["nope"]', "c.toml:6:1: there is no course nope"),
        ('title = "Hello"', "c.toml:2:1: a part needs exactly one of play and text"),
    ],
)
def test_what_is_wrong_in_a_course_is_reported_with_its_place(
    part: str, told: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    Path("c.toml").write_text(f'title = "C"\n[[part]]\nminutes = 1\n{part}\n')
    with pytest.raises(BadInput) as wrong:
        load(Path("c.toml"))
    assert str(wrong.value) == told
