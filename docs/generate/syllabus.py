"""Estimate the minutes in the course `semester`, and generate docs/syllabus.md from it.

python -m docs.generate.syllabus
"""

import re
from math import ceil
from pathlib import Path

from docs.generate.reference import format_table
from playground.catalog import course, courses
from playground.catalog.introductions import find_introduced
from playground.catalog.parts import Numbering

PAGE = Path(__file__).parents[1] / "syllabus.md"

WORDS_PER_MINUTE = 120
SECONDS_PER_PRESS = 20
MINUTES_PER_QUESTION = 1
MINUTES_PER_RULES = 1
MINUTES_PER_CHALLENGE = 12
MINUTES_PER_POSSIBILITY = 7

INTRODUCTION = """\
# Syllabus

The course `semester` is one path through the lessons: {weeks} weeks, {parts} lessons and exercises,
and about {hours} hours. Each week goes from the normal case to a failure, its fix and exercises.
Each protocol's first lesson states its rules, and `=` shows them, unless they would give away an
answer. The exercises are of the kinds that exams set: build a run from a given state or under a
changed rule, or say whether one is possible.

| To | Run |
| --- | --- |
| follow it, from where you stopped | `playground course semester` |
| open one lesson | `playground NAME` |
| go deeper after a week | `playground course NAME` |

It assumes programming, and no knowledge of distributed systems. `playground tutorial` teaches the
basic keys. `N` opens the next lesson. The
[menu](screen.md#choose-something-to-play) remembers what you have finished, shows each week's
score, and [asks missed questions again](screen.md#track-your-progress).
To test an answer of your own, see [Check an exam question](exam_questions.md).

The path, the lessons and their questions are model-written; no lecturer or student has checked
them. The minutes are estimates, not measured with a class: the text at {words} words a minute,
{press} seconds to watch each press of `space`, {question} minute for each question, {rules} for a
protocol's rules, and {challenge} for an exercise, or {possibility} if it asks whether something is
possible. They leave out discussion. `make docs` computes them, and writes this page from the
course.
"""


def estimate_minutes(place: course.CoursePlace) -> int:
    assert place.script is not None
    script = course.load_script(place.script)
    if challenge := getattr(script, "challenge", None):
        return MINUTES_PER_POSSIBILITY if challenge.asks_if_possible else MINUTES_PER_CHALLENGE
    told = script.step[: Numbering(script.step).last]
    words = len(" ".join([script.lesson, *(step.say for step in told)]).split())
    asking = MINUTES_PER_QUESTION * sum(step.ask is not None for step in told)
    reading_rules = MINUTES_PER_RULES * len(find_introduced(place.script, place))
    watching = len(told) * SECONDS_PER_PRESS / 60
    return ceil(words / WORDS_PER_MINUTE + watching + asking + reading_rules)


def format_course() -> str:
    """Return the text of the course's file, with the estimated minutes."""
    file = course.load(courses.find(courses.SEMESTER))
    minutes = map(estimate_minutes, file.places)
    return re.sub(r"(?m)^minutes = \d+", lambda _: f"minutes = {next(minutes)}", file.source)


def format_page() -> str:
    """Return the text of docs/syllabus.md."""
    file = course.load(courses.find(courses.SEMESTER))
    sections = [
        INTRODUCTION.format(
            weeks=len(file.course.week),
            parts=len(file.places),
            hours=round(file.minutes / 60),
            words=WORDS_PER_MINUTE,
            press=SECONDS_PER_PRESS,
            question=MINUTES_PER_QUESTION,
            rules=MINUTES_PER_RULES,
            challenge=MINUTES_PER_CHALLENGE,
            possibility=MINUTES_PER_POSSIBILITY,
        )
    ]
    for number, week in enumerate(file.course.week, 1):
        rows = map(_format_row, file.list_week(number))
        sections += [
            f"## {file.name_week(number)}\n\n{file.describe_week(number)}\n",
            format_table(("Stage", "Lesson", "Name", "Minutes"), rows),
            f"Go deeper: {', '.join(f'`{name}`' for name in week.deeper)}.\n",
        ]
    return "\n".join(sections)


def _format_row(place: course.CoursePlace) -> tuple[str, str, str, str]:
    part = place.part
    return part.stage, place.title, f"`{part.play.rpartition('/')[2]}`", str(part.minutes)


def main() -> None:
    courses.find(courses.SEMESTER).write_text(format_course(), encoding="utf-8")
    PAGE.write_text(format_page(), encoding="utf-8")


if __name__ == "__main__":
    main()
