"""Links find the parts of a course by name, and by the numbers that were released."""

from collections import Counter

import pytest

from playground.catalog import course, courses, resolver
from playground.catalog.part_names import (
    PAGE,
    RECORD,
    PartName,
    find_place,
    list_names,
    read_reference,
)
from playground.web import links

ROWS = [row.split() for row in RECORD.read_text("utf-8").splitlines() if not row.startswith("#")]

OWN = """\
title = "Mine"
part = [
    { minutes = 1, play = "px_happy" },
    { minutes = 1, play = "./v1.2/01.toml" },
    { minutes = 1, play = "px_happy", start = 3 },
    { minutes = 1, title = "Ω & Größe?", text = "a" },
    { minutes = 1, title = "2", text = "b" },
    { minutes = 1, title = "…", text = "c" },
]
"""


def test_each_released_number_leads_to_its_lesson_or_page() -> None:
    files = {name: course.parse(path) for name, path in courses.files().items()}
    counted = Counter()
    for name, number, part, *_ in ROWS:
        counted[name] += 1
        assert counted[name] == int(number), "the record is read by position"
        wanted = read_reference(files[name], int(number))
        assert wanted.text == part
        if wanted.lesson == PAGE:
            assert find_place(files[name], wanted), f"give {part} its new title in {RECORD.name}"
        else:
            assert resolver.find_exact_kind(wanted.lesson) in ("scenario", "comparison")
    assert counted.total() == 641, "released numbers are neither added nor removed"


@pytest.mark.parametrize("name", [*courses.files(), "own"])
def test_the_name_of_each_part_leads_back_to_it_through_a_link(name, tmp_path) -> None:
    (tmp_path / "own.toml").write_text(OWN, encoding="utf-8")
    file = course.parse(courses.files().get(name, tmp_path / "own.toml"))
    for number, part in enumerate(list_names(file)):
        link = links.parse(links.Link("c", part).suffix())
        assert find_place(file, read_reference(file, link.part)).number == number


def test_a_name_begins_with_its_lesson(tmp_path) -> None:
    (tmp_path / "own.toml").write_text(OWN, encoding="utf-8")
    names = list_names(course.parse(tmp_path / "own.toml"))
    assert names == ["px_happy", "v1.2/01.toml", "px_happy.2", "page.ω-größe", "page.2", "page"]
    assert [PartName(name).lesson for name in names[:3]] == ["px_happy", "v1.2/01.toml", "px_happy"]


def test_a_lesson_whose_slide_got_another_title_is_still_found() -> None:
    file = course.parse(courses.find("chase"))
    assert find_place(file, PartName("tpc_veto.an-old-title")).part.play == "commit/tpc_veto"
