"""The pages of a whole scenario, comparison, week or course."""

from collections.abc import Callable, Iterator, Sequence
from itertools import pairwise
from pathlib import Path
from typing import NamedTuple

from playground.catalog import comparisons, scenario
from playground.catalog.course import CourseFile, CoursePlace, load_script
from playground.catalog.parts import Numbering, Until
from playground.files.toml_reader import check_escapes
from playground.session.playback.playback import Playback
from playground.slides.course_pages import make_course_pages
from playground.slides.ending import make_ending
from playground.slides.frames import Frame, record_scenario
from playground.slides.lane_frames import record_comparison
from playground.slides.narration import parse_narration
from playground.slides.narration_blocks import read_narration
from playground.slides.page import Page, Paragraph
from playground.slides.scripts import check_figures
from playground.slides.step_pages import make_step_pages
from playground.slides.text_page import make_text_pages
from playground.slides.title_page import make_title_pages
from playground.slides.undrawn import check_page
from playground.slides.why_slides import list_why_notes, make_why_pages
from playground.teaching.compare.lanes import SideBySide
from playground.text.english import format_count
from playground.text.errors import BadInput
from playground.text.markdown import style_prose
from playground.text.styled_text import line
from playground.views.lesson_rules import LessonRules
from playground.views.rules import RuleSheet


class _Lesson(NamedTuple):
    """A script that has been played.

    conclusion   None if its slides end without the whole run
    is_overview  it is a comparison that keeps to the overview of its lanes
    """

    title: str
    caption: str
    frames: Sequence[Frame]
    rules: LessonRules
    conclusion: str | None
    is_overview: bool = False


class Deck:
    """Pages in order, and a sentence for each expectation that their scripts did not meet.

    The `warnings` name what is not drawn as its author meant it, and each challenge whose least
    number of moves is unknown. `on_part` is called before each part of a course is added.
    """

    def __init__(self) -> None:
        self.on_part: Callable[[CoursePlace], None] = lambda _: None
        self.pages: list[Page] = []
        self.unmet: list[str] = []
        self.warnings: list[BadInput] = []
        self._shown: dict[Path, range] = {}  # the indices of each script's pages, in an index

    def add_script(
        self,
        script: Playback | SideBySide,
        until: Until | None = None,
        place: CoursePlace | None = None,
        caption: str = "",
    ) -> None:
        """Add a title page, the steps up to `until` and any conclusion. Raises BadInput.

        `place` is the script's position in a course.
        """
        check_figures(script)
        self.warnings += check_escapes(script.file.source, script.file.path)
        if isinstance(script, Playback):
            lesson = _play_scenario(script, until, place)
        else:
            lesson = _play_comparison(script, until, place)
        title = place.part.title if place and place.part.title else lesson.title
        last = lesson.frames[-1]
        self._add_part(make_title_pages("lesson", title, caption or lesson.caption), place)
        self.pages += _make_body(title, lesson.frames, lesson.rules)
        self._add_causes(title, last, lesson.is_overview)
        if script.over and lesson.conclusion is not None:
            self.pages += make_ending(title, lesson.frames, lesson.conclusion)
        for frame in lesson.frames:
            self.warnings += frame.warnings
            self.unmet += [f"{title}, step {frame.place}: {text}" for text in frame.unmet]

    def _add_causes(self, title: str, last: Frame, is_overview: bool) -> None:
        """Add a page that explains each of a lesson's failures.

        An explanation cites nodes and messages. A comparison of stores in a partition that only
        ever shows its overview has introduced neither, and already shows the stale read. There, the
        explanation goes to the notes of the last page.
        """
        is_about_cap = last.standing is not None and last.standing.is_about_cap
        for run, explanation in last.failures:
            if not (is_overview and is_about_cap):
                self.pages += make_why_pages(title, run, explanation, is_about_cap)
            else:
                heading = line(f'The failure of the lane "{run.title}":')
                notes = [*self.pages[-1].notes, heading, *list_why_notes(explanation)]
                self.pages[-1] = self.pages[-1]._replace(notes=notes)

    def add_course(self, file: CourseFile, week: int | None = None) -> None:
        """Add a course, or one `week` of it, counted from 1. Raises BadInput.

        One section of an index is for a class, so it has at most one lesson for each slide.
        """
        course = file.course
        self.warnings += check_escapes(file.source, file.path)
        if week is not None:
            _check_week(file, week)
            self._add_week_title(file, week)
            if file.is_index:
                self._add_class(file.list_class(week))
            else:
                self._add_parts(file.list_week(week))
            return
        self.pages += make_title_pages("course", course.title, course.deck, course.lesson)
        if not course.week:
            self._add_parts(file.places)
        for number in range(1, len(course.week) + 1):
            self._add_week_title(file, number)
            self._add_parts(file.list_week(number))

    def _add_week_title(self, file: CourseFile, week: int) -> None:
        title = file.name_week(week)
        about = file.course.week[week - 1].about
        if not file.is_index:
            self.pages += make_title_pages("week", title, file.course.title, about)
            return
        self.pages += make_title_pages("week", title, file.course.deck)
        if about:  # Markdown would give it a slide of its own anyway, and so shift the numbers
            self.pages += make_text_pages(title, "", read_narration(about))

    def _add_class(self, places: Sequence[CoursePlace]) -> None:
        """Add the parts of a section. Successive slides on one lesson share out its pages."""
        self._add_parts(places[:1])
        for earlier, place in pairwise(places):
            if not (place.continues_lesson(earlier) and self._divide_lesson(place)):
                self._add_parts([place])

    def _divide_lesson(self, place: CoursePlace) -> bool:
        """Put a part's title before its first step, and return whether that was possible.

        Its lesson must end the deck, because later pages may cite slides by their numbers.
        """
        script = place.script
        if script is None or self._shown[script].stop < len(self.pages):
            return False
        index = self._find_step(script, place.part.start)
        if index is None:
            return False
        rest = self.pages[index:]
        del self.pages[index:]
        self._add_part(make_title_pages("lesson", place.title, place.part.slide), place)
        self.pages += rest
        self._shown[script] = range(self._shown[script].start, len(self.pages))
        return True

    def _add_parts(self, places: Sequence[CoursePlace]) -> None:
        """Add the parts of a course, each of which is a page of text or a script.

        A course that is an index to a lecturer's slides may name a lesson many times. Only the
        first gets its pages, and the others refer to it.
        """
        for number, place in enumerate(places, 1):
            self.on_part(place)
            caption = place.part.slide or f"Part {number} of {len(places)}"
            script = place.script
            if script is None:
                self._add_part(make_course_pages(place, caption), place)
                self.warnings += check_page(place)
            elif place.file.is_index and script in self._shown:
                pointer = self._point_back(script, place.part.start)
                self._add_part(make_title_pages("lesson", place.title, caption, pointer), place)
            else:
                first = len(self.pages)
                self.add_script(open_script(script), None, place, caption)
                self._shown[script] = range(first, len(self.pages))

    def _point_back(self, script: Path, start: int) -> str:
        """Name the slide that shows a lesson after its step `start`, or else its first slide."""
        if start and (index := self._find_step(script, start)) is not None:
            return f"Step {start} of this lesson is on slide {index + 1}."
        return f"This lesson begins on slide {self._shown[script][0] + 1}."

    def _find_step(self, script: Path, step: int) -> int | None:
        """Return the index of the first page that shows a lesson after a step, if there is one."""
        numbering = Numbering(load_script(script).step)
        # A step without narration has no page, and is shown with the next one.
        later = {*map(numbering.place, range(numbering.count(step), numbering.last + 1))}
        return next((n for n in self._shown[script] if self.pages[n].step in later), None)

    def _add_part(self, pages: Sequence[Page], place: CoursePlace | None) -> None:
        """Add the pages that begin a part. The first gets the course's notes on it."""
        notes = parse_narration(place.part.notes) if place else []
        self.pages += [pages[0]._replace(notes=notes), *pages[1:]]


def open_script(path: Path) -> Playback | SideBySide:
    return SideBySide(path) if comparisons.exists(str(path)) else Playback(scenario.load(path))


def _play_scenario(playback: Playback, until: Until | None, place: CoursePlace | None) -> _Lesson:
    script = playback.scenario
    frames = [*record_scenario(playback, until)]
    rules = LessonRules(script, playback.session, playback.file.path, place)
    if script.challenge is not None:  # its conclusion may give the solution away
        return _Lesson(script.title, "Challenge", frames, rules, conclusion=None)
    caption = playback.session.protocol.title
    return _Lesson(script.title, caption, frames, rules, playback.conclusion)


def _play_comparison(lanes: SideBySide, until: Until | None, place: CoursePlace | None) -> _Lesson:
    script = lanes.comparison
    frames = [*record_comparison(lanes, until)]
    rules = LessonRules(script, lanes.titled, lanes.path, place)
    caption = " · ".join(lanes.titled)
    is_overview = script.figure == "overview"
    return _Lesson(script.title, caption, frames, rules, script.lesson, is_overview)


def _check_week(file: CourseFile, week: int) -> None:
    weeks = len(file.course.week)
    noun = file.week_noun
    name = f"the {'index' if file.is_index else 'course'} {file.path.stem}"
    if not weeks:
        raise BadInput(f"{name} has no {noun}s; leave out --week")
    if not 1 <= week <= weeks:
        raise BadInput(f"there is no {noun} {week}; {name} has {format_count(weeks, noun)}")


def _make_body(title: str, frames: Sequence[Frame], rules: LessonRules) -> Iterator[Page]:
    """Yield the pages of the steps, with the rules after the step at which they are due."""
    waiting = [page for sheet in rules.list_introduced() for page in _make_rules_pages(sheet)]
    if not rules.due:  # they come before the first step
        yield from waiting
        waiting = []
    for frame, following in zip(frames, [*frames[1:], None], strict=True):
        for page in make_step_pages(title, frame, following):
            yield page._replace(step=frame.place)
        if frame.position >= rules.due:
            yield from waiting
            waiting = []


def _make_rules_pages(sheet: RuleSheet) -> list[Page]:
    text = [Paragraph(style_prose(sheet.rules.preamble))] if sheet.rules.preamble else []
    for number, rule in enumerate(sheet.rules.items, 1):
        text.append(Paragraph(style_prose(rule), mark=f"{number}.", number=number))
    text += [Paragraph(line(("! ", "warn"), *style_prose(each))) for each in sheet.briefly]
    first, *others = make_text_pages(f"Rules: {sheet.title}", "", text)
    return [first._replace(notes=[*map(style_prose, sheet.settings)]), *others]
