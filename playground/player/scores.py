"""The score of a course's week, and the page that shows it after the week's last part."""

from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from playground.catalog.course import CourseFile, CoursePlace, find_default_course, find_next_part
from playground.player.answers import AnswerRecord, LessonQuestion
from playground.text.errors import BadInput


@dataclass(frozen=True)
class WeekScore:
    """The questions of a week with their results, by the part that asks them."""

    parts: tuple[tuple[CoursePlace, tuple[LessonQuestion, ...]], ...]

    @property
    def questions(self) -> list[LessonQuestion]:
        return [asked for _, questions in self.parts for asked in questions]

    @property
    def missed(self) -> list[LessonQuestion]:
        return [asked for asked in self.questions if asked.is_missed]

    def count(self, right: bool | None) -> int:
        """Count the questions with this result; None stands for those that are unanswered."""
        return sum(1 for asked in self.questions if asked.right is right)

    @property
    def ratio(self) -> str:
        return f"{self.count(True)}/{len(self.questions)}"

    def __str__(self) -> str:
        right = f"{self.count(True)} of {len(self.questions)} right"
        others = {"missed": self.count(False), "unanswered": self.count(None)}
        return ", ".join([right, *(f"{n} {word}" for word, n in others.items() if n)])


@dataclass(frozen=True)
class ScorePage(CoursePlace):
    """The page of a week's score. It has the number of the week's last part, which it follows."""

    score: WeekScore = WeekScore(())

    @property
    def title(self) -> str:
        return f"Score of week {self.part.week}: {self.score}"

    @property
    def script(self) -> None:
        return None


def find_score_page(file: CourseFile, week: int, record: AnswerRecord) -> ScorePage | None:
    """Return the page of a week's score, or None until one of its questions has been answered.

    The sections of an index have no score.
    """
    places = file.list_week(week)
    lessons = _list_lessons(places) if record and not file.is_index else []
    if not any(record.has_answers(script) for _, script in lessons):
        return None
    parts = []
    counted = set()  # a lesson may be in several parts, and its questions count for the first
    for place, script in lessons:
        own = [asked for asked in record.grade(script) if _counts(asked, place)]
        new = tuple(asked for asked in own if (asked.script, asked.position) not in counted)
        counted |= {(asked.script, asked.position) for asked in new}
        if new:
            parts.append((place, new))
    score = WeekScore(tuple(parts))
    is_begun = score.count(None) < len(score.questions)
    return ScorePage(file, places[-1].number, score) if is_begun else None


def list_score_pages(file: CourseFile) -> dict[int, ScorePage]:
    """Return the page of each week that has a score, by the week's number."""
    record = AnswerRecord()
    weeks = range(1, len(file.course.week) + 1)
    return {week: page for week in weeks if (page := find_score_page(file, week, record))}


def find_score_after(place: CoursePlace) -> ScorePage | None:
    """Return the page of a week's score, if this is the week's last part."""
    week = place.part.week
    if week and place.number == place.file.list_week(week)[-1].number:
        return find_score_page(place.file, week, AnswerRecord())
    return None


def find_following(script: Path, place: CoursePlace | None) -> CoursePlace | None:
    """Return what follows a script in its course: the score of its week, or the next part."""
    here = place or find_default_course(script)
    return (here and find_score_after(here)) or find_next_part(script, place)


def _list_lessons(places: list[CoursePlace]) -> list[tuple[CoursePlace, Path]]:
    lessons = []
    for place in places:
        with suppress(BadInput):  # opening the part reports it
            if script := place.script:
                lessons.append((place, script))
    return lessons


def _counts(asked: LessonQuestion, place: CoursePlace) -> bool:
    """Check whether a part asks a question. One before its start counts only once answered."""
    return asked.right is not None or asked.step >= place.part.start
