"""Which parts of an index a lecture shows, and where they end."""

from pathlib import Path

import pytest

from playground.catalog import courses
from playground.catalog.course import load
from playground.catalog.part_names import PartName, find_place
from playground.teaching.lecture.notes import notes_at
from playground.teaching.lecture.place import LecturePlace
from playground.text.styled_text import plain_text


def write_index(folder, *parts, sections=True):
    """Each part is a slide, a lesson and perhaps a further key."""
    text = 'title = "T"\ndeck = "D"\n' + ('[[week]]\ntitle = "W"\n' if sections else "")
    for slide, lesson, *keys in map(str.split, parts):
        keys += ["week = 1"] if sections else []
        text += "\n".join(["[[part]]", f'slide = "{slide}"', f'play = "{lesson}"', *keys, ""])
    path = Path(folder, "index.toml")
    path.write_text(text)
    return load(path)


@pytest.mark.parametrize(
    ("parts", "repeats"),
    [
        (["A px_happy", "B px_duel", "C consensus/px_happy"], {2}),
        (["A px_duel", "A px_happy", "B px_happy"], {1}),
        (["A px_happy start=3", "B px_happy"], {0}),
        (["A px_happy", "B px_happy start=3", "C px_happy start=2"], {2}),
        (["A px_happy", "B px_duel", "B px_happy start=3"], {2}),
        (["A px_happy", 'B px_happy notes="Again."', 'C px_happy title="Recap"'], set()),
    ],
)
def test_a_lesson_belongs_to_one_part_unless_another_adds_something(parts, repeats, tmp_path):
    assert write_index(tmp_path, *parts).repeats == repeats


def test_only_a_shown_part_of_a_section_ends_early(tmp_path):
    parts = "A tpc_plain", "B tpc_plain", "C tpc_plain start=1", "D tpc_plain start=3"
    assert [place.end for place in write_index(tmp_path, *parts).places] == ["1a", None, 2, None]
    plain = write_index(tmp_path, *parts, sections=False)
    assert [(place.is_shown, place.end) for place in plain.places] == 4 * [(True, None)]


@pytest.mark.parametrize("name", ["chase", "inf346"])
def test_no_class_returns_to_a_lesson_that_it_has_finished(name):
    shown = [place for place in load(courses.find(name)).places if place.is_shown and place.script]
    finished = [(place.part.week, place.script) for place in shown if place.end is None]
    assert len(finished) == len(set(finished)) > 50


def test_the_class_on_paxos_has_its_slide_on_ballots():
    slides = [place.part.slide for place in load(courses.find("chase")).list_class(5)]
    assert "Rounds and Ballots" in slides


@pytest.mark.parametrize(
    ("section", "story"),
    [
        (4, "tpc_plain tpc_veto tpc_block tpc_phase2_crash 3pc_happy"),
        (5, "px_colo_happy px_duel px_happy px_unknown_success"),
        (7, "tpc_byz_tm three_generals om1_n4_lieutenant om1_n4_commander pbft_normal"),
    ],
)
def test_the_main_lessons_of_a_class_come_in_the_order_of_the_deck(section, story):
    main = load(courses.find("chase")).list_class(section)
    lessons = [*dict.fromkeys(place.script.stem for place in main if place.script)]
    assert [lesson for lesson in lessons if lesson in story.split()] == story.split()
    assert lessons[0] == story.split()[0]


def test_the_class_on_synod_begins_synod_with_its_rules_and_plays_one_duel():
    shown = [place for place in load(courses.find("inf346")).list_week(3) if place.is_shown]
    whole = [place.script.stem for place in shown if not place.part.start]
    synod = [name for name in whole if name.startswith(("of_", "synod_", "cap_", "omega_lies"))]
    assert synod[0] == "of_happy"
    assert {*whole} & {"synod_duel", "synod_duel_ends", "omega_stabilises"} == {"synod_duel"}


def test_the_last_shown_part_ends_its_section_or_course(tmp_path):
    parts = "A tpc_plain", "B px_happy", "C tpc_plain"
    places = write_index(tmp_path, *parts).places
    assert [place.ending for place in places if place.is_shown] == ["", "end of section 1"]
    places = write_index(tmp_path, *parts, sections=False).places
    assert [place.ending for place in places] == ["", "", "end of the course"]


def test_a_link_finds_a_lesson_that_has_moved_to_another_slide():
    place = find_place(load(courses.find("inf346")), PartName("of_takeover_bound.synod-ofcons-ii"))
    assert (place.script.stem, place.part.slide) == ("of_takeover_bound", "Correctness")


def test_the_notes_announce_the_next_slide_with_its_first_step(tmp_path):
    file = write_index(tmp_path, "A tpc_plain", "B tpc_plain start=3")
    notes = notes_at(LecturePlace(str(file.script(0)), 4, str(file.path), "tpc_plain.a"))
    following = " ".join(map(plain_text, notes.following))
    assert "next slide: B" in following and "What must c do first" in following
