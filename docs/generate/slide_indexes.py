"""Generate docs/slide_indexes.md from the bundled indexes of slides.

python -m docs.generate.slide_indexes
"""

from collections.abc import Iterator
from pathlib import Path

from docs.generate.reference import format_table
from playground.catalog import course, courses

PAGE = Path(__file__).parents[1] / "slide_indexes.md"

INTRODUCTION = """\
# Slide indexes

An index leads from each slide of a lecture to the lessons that demonstrate it, the main one first.
Slides with nothing to demonstrate are left out. `playground NAME` opens a lesson, and `--until N`
opens it at the step that the slide is about. A slide's title opens it too, in the menu or as in
`playground A Paxos Round`. [Teaching](teaching.md#teach-from-a-deck) shows how to give or export
one section. You can [write an index](scenarios.md#slide-indexes) for your own slides. `make docs`
writes this page.
"""


def format_page() -> str:
    """Return the text of docs/slide_indexes.md."""
    paths = filter(courses.is_index, sorted(courses.FOLDER.glob("*.toml")))
    sections = (section for path in paths for section in _format_index(course.load(path)))
    return "\n".join([INTRODUCTION, *sections])


def _format_index(file: course.CourseFile) -> Iterator[str]:
    yield f"## {file.course.title.removeprefix('Slide index: ')}\n"
    yield f"{file.credit}\n`playground course {file.path.stem}` opens this index.\n"
    for week in range(1, len(file.course.week) + 1):
        yield f"### {file.name_week(week)}\n"
        rows = map(_format_row, file.list_week(week))
        yield format_table(("Slide", "Lesson", "Open it with"), rows)


def _format_row(place: course.CoursePlace) -> tuple[str, str, str]:
    part = place.part
    until = f" --until {part.start}" if part.start else ""
    name = f"`{part.play.rpartition('/')[2]}{until}`" if part.play else ""
    return "" if place.continues_slide else part.slide, place.title, name


def main() -> None:
    PAGE.write_text(format_page(), encoding="utf-8")


if __name__ == "__main__":
    main()
