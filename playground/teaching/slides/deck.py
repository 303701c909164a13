"""The slides of a whole scenario, comparison or course, with its title slides and pages."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from pathlib import Path

from playground.catalog import comparisons, scenario
from playground.catalog.course import CourseFile
from playground.catalog.parts import Until
from playground.protocol.pictures import Network
from playground.session.playback.playback import Playback
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.slides.figures import draw_picture, list_pictures
from playground.teaching.slides.frames import check_figures, record_comparison, record_scenario
from playground.teaching.slides.layout import HEADING_HEIGHT, draw_heading, lay_out
from playground.teaching.slides.narration import parse_narration
from playground.teaching.slides.prose import measure_height, paginate, place_rows, wrap_paragraphs
from playground.teaching.slides.slide import HEIGHT, MARGIN, WIDTH, Band, Slide
from playground.teaching.slides.snapshots import Snapshot
from playground.teaching.slides.why_slides import draw_why
from playground.text.styled_text import Line, line

PAGE_MARGIN = 140
PAGE_WIDTH, PAGE_TOP = WIDTH - 2 * PAGE_MARGIN, HEADING_HEIGHT + MARGIN
PAGE_HEIGHT = HEIGHT - PAGE_TOP - MARGIN

PAGE_SIZES = (48, 44, 40, 36)
"""The font sizes of a page of text. It gets the largest at which it fits on one slide."""

TITLE_SIZE, SUBTITLE_SIZE, CAPTION_SIZE = 76, 44, 32


class Deck:
    """Slides in order, and a sentence for each expectation that their scripts did not meet."""

    def __init__(self) -> None:
        self.slides: list[Slide] = []
        self.unmet: list[str] = []

    def add_script(
        self,
        script: Playback | SideBySide,
        until: Until | None = None,
        title: str = "",
        caption: str = "",
    ) -> None:
        """Add a title slide, the steps up to `until` and any conclusion. Raises BadInput."""
        check_figures(script)
        if isinstance(script, Playback):
            frames, challenge = [*record_scenario(script, until)], script.scenario.challenge
            title = title or script.scenario.title
            caption = caption or ("Challenge" if challenge else script.session.protocol.title)
            lesson = "" if challenge else script.conclusion  # it may describe the solution
        else:
            frames, lesson = [*record_comparison(script, until)], script.comparison.lesson
            title = title or script.comparison.title
            caption = caption or " · ".join(script.sessions)
        self.slides += _draw_title(title, caption, "")
        self.slides += lay_out(title, frames)
        for run, explanation in frames[-1].failures:
            self.slides += draw_why(title, run, explanation)
        if script.over and (paragraphs := parse_narration(lesson)):
            self.slides += _draw_conclusion(title, paragraphs, frames[-1].runs)
        self.unmet += [
            f"{title}, step {frame.place}: {text}" for frame in frames for text in frame.unmet
        ]

    def add_course(self, file: CourseFile) -> None:
        """Add a course's title slide and all its parts. Raises BadInput.

        An index of slides may name a lesson many times, and gets it once.
        """
        course = file.course
        self.slides += _draw_title(course.title, course.deck, course.lesson)
        first_slides: dict[Path, int] = {}
        for number, part in enumerate(course.part):
            title, place = file.title(number), f"Part {number + 1} of {len(course.part)}"
            script = file.script(number)
            if script is None:
                self.slides += _draw_page(title, place, parse_narration(part.text))
            elif file.is_index and script in first_slides:
                pointer = f"This lesson begins on slide {first_slides[script]}."
                self.slides += _draw_title(title, part.slide, pointer)
            else:
                first_slides[script] = len(self.slides) + 1
                self.add_script(open_script(script), None, part.title, part.slide or place)


def open_script(path: Path) -> Playback | SideBySide:
    return SideBySide(path) if comparisons.exists(str(path)) else Playback(scenario.load(path))


def _draw_title(title: str, caption: str, lesson: str) -> Iterator[Slide]:
    above = wrap_paragraphs([line((caption, "dim"))] if caption else [], CAPTION_SIZE, PAGE_WIDTH)
    heading = wrap_paragraphs([line((" ".join(title.split()), "title"))], TITLE_SIZE, PAGE_WIDTH)
    below = wrap_paragraphs(parse_narration(lesson), SUBTITLE_SIZE, PAGE_WIDTH)
    below[:1] = [row._replace(gap=SUBTITLE_SIZE) for row in below[:1]]
    for rows in paginate([above, heading, below], PAGE_HEIGHT):
        text = place_rows(rows, PAGE_MARGIN, (HEIGHT - measure_height(rows)) * 9 // 20)
        yield Slide(title, [Band(0, HEIGHT, "narration"), Band(0, 10, "rule"), *text])


def _draw_conclusion(
    title: str, paragraphs: Sequence[Line], runs: Sequence[Snapshot]
) -> Iterator[Slide]:
    """Show the conclusion above the protocol's last picture, if there is room for all of that."""
    rows, run = wrap_paragraphs(paragraphs, SUBTITLE_SIZE, PAGE_WIDTH), runs[0]
    top = PAGE_TOP + measure_height(rows) + MARGIN
    pictures = list_pictures(run._replace(before=run.track.start))
    telling = any(now != then or isinstance(now, Network) for now, then in pictures)
    if telling and not runs[1:] and top < HEIGHT // 2:
        figure = draw_picture(run._replace(before=run.state), top, HEIGHT - MARGIN)
        if not figure.remarks:
            text = place_rows(rows, PAGE_MARGIN, PAGE_TOP)
            elements = [*draw_heading(title, "conclusion"), *text, *figure.elements]
            return iter([Slide(title, elements, figure)])
    return _draw_page(title, "conclusion", paragraphs)


def _draw_page(title: str, place: str, paragraphs: Sequence[Line]) -> Iterator[Slide]:
    for size in PAGE_SIZES:
        blocks = [wrap_paragraphs([each], size, PAGE_WIDTH) for each in paragraphs]
        blocks = [[row._replace(gap=2 * row.gap) for row in block] for block in blocks]
        pages = paginate(blocks, PAGE_HEIGHT)
        if len(pages) == 1:
            break
    for n, rows in enumerate(pages):
        top = PAGE_TOP + ((PAGE_HEIGHT - measure_height(rows)) // 3 if len(pages) == 1 else 0)
        heading = draw_heading(title, f"{place} · continued" if n else place)
        yield Slide(title, [*heading, *place_rows(rows, PAGE_MARGIN, top)])
