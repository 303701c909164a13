"""Places a script's frames on slides: a heading, a figure, the verdicts and the narration.

All figures of a script get the room that its longest text leaves, so that the diagram stays in
place from slide to slide. A step with several figures repeats its narration under each, and text
that is too long continues under the last.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import NamedTuple

from playground.catalog.scenario import FigureName, Question
from playground.protocol.pictures import Network, Timeline
from playground.teaching.slides import figures
from playground.teaching.slides.diagram.drawing import Focus
from playground.teaching.slides.diagram.layout import Page
from playground.teaching.slides.frames import Frame
from playground.teaching.slides.lane_overview import MAX_COLUMNS, draw_overview
from playground.teaching.slides.narration import drop_key_hints, parse_narration
from playground.teaching.slides.prose import (
    Row,
    abridge,
    measure,
    measure_height,
    paginate,
    place_rows,
    space_out,
    wrap_paragraphs,
)
from playground.teaching.slides.slide import (
    HEIGHT,
    MARGIN,
    TEXT_WIDTH,
    WIDTH,
    Band,
    Element,
    Figure,
    Slide,
    Text,
)
from playground.teaching.slides.snapshots import Snapshot
from playground.teaching.slides.verdicts import (
    FOOTER_HEIGHT,
    describe_alarms,
    draw_footer,
    list_verdicts,
)
from playground.text.styled_text import Line, line, plain_text, style_prose

HEADING_HEIGHT, HEADING_SIZE, PLACE_SIZE = 88, 40, 26

NARRATION_SIZES = (34, 32, 30, 28)
"""The font sizes of narration. It gets the largest at which it needs only the usual height."""

NARRATION_WIDTH = TEXT_WIDTH - 40
"""It leaves room for a slightly wider font, which not every viewer can condense."""

USUAL_TEXT_HEIGHT, MAX_TEXT_HEIGHT, TEXT_PADDING, ALARM_PADDING = 170, 206, 14, 6

MAX_QUESTION_HEIGHT = 330

MAX_LIFELINES = 12
"""The most nodes in a diagram. A larger run is shown on the stage."""

_NO_PREDICTION = re.compile(r"\b(why|would|could|should|what if)\b", re.IGNORECASE)


class Shot(NamedTuple):
    """A figure that still needs its top and bottom, and the run that it shows, if just one."""

    draw: Callable[[int, int], Figure]
    run: Snapshot | None = None


class Panel(NamedTuple):
    """The content of one slide."""

    shot: Shot
    place: str
    alarms: list[Row]
    text: list[Row]

    @property
    def alarm_height(self) -> int:
        return measure_height(self.alarms) + 2 * ALARM_PADDING if self.alarms else 0

    @property
    def height(self) -> int:
        return self.alarm_height + max(measure_height(self.text), 88) + 2 * TEXT_PADDING


def lay_out(title: str, frames: Sequence[Frame]) -> Iterator[Slide]:
    """Yield the slides of a script's frames."""
    panels: list[Panel] = []
    answer: list[Line] = []
    for frame, following in zip(frames, [*frames[1:], None], strict=True):
        if frame.question is None:
            panels += _make_panels(frame, _list_shots(frame), answer, "answer" if answer else "")
            answer = []
            continue
        panels += _make_panels(frame, _list_shots(frame, asking=True), answer, "question")
        answer = _describe_answer(frame.question, frame.runs[0])
        if not _shows_outcome(frame, following):
            shots = _list_shots(frame)
            shots = shots if any(run.paused for run in frame.runs) else shots[-1:]
            silent = frame._replace(narration=[], question=None)
            panels += _make_panels(silent, shots, answer, "answer")
            answer = []
    return draw_panels(title, panels)


def draw_panels(title: str, panels: Sequence[Panel]) -> Iterator[Slide]:
    top = HEIGHT - max(panel.height for panel in panels)
    for panel in panels:
        (draw, run), below = panel.shot, top + panel.alarm_height
        figure = draw(HEADING_HEIGHT, top - FOOTER_HEIGHT)
        name = f"{title} · {run.name}" if run and run.name else title
        elements = [
            *draw_heading(name, panel.place),
            *figure.elements,
            *draw_footer(list_verdicts(run) if run else [], figure.remarks, top - FOOTER_HEIGHT),
            *([Band(top, panel.alarm_height, "alarm")] if panel.alarms else []),
            *place_rows(panel.alarms, MARGIN, top + ALARM_PADDING),
            Band(below, HEIGHT - below, "narration"),
            *place_rows(panel.text, MARGIN, below + TEXT_PADDING),
        ]
        yield Slide(f"{name} ({panel.place})" if panel.place else name, elements, figure)


def draw_heading(title: str, place: str) -> Iterator[Element]:
    """Yield a slide's title, and at the right its position."""
    right = line((place, "dim"))
    x = WIDTH - MARGIN - round(measure(right, PLACE_SIZE))
    cells, room = line((" ".join(title.split()), "title")), x - MARGIN - 2 * HEADING_SIZE
    size = next((s for s in (HEADING_SIZE, 34) if measure(cells, s) <= room), 30)
    yield Band(0, 10, "rule")
    for row in abridge(cells, size, 1, room):
        yield Text(MARGIN, HEADING_HEIGHT - 22, size, row.cells)
    yield from [Text(x, HEADING_HEIGHT - 26, PLACE_SIZE, right)] if place else []


# ---- figures


def _list_shots(frame: Frame, asking: bool = False) -> list[Shot]:
    """Return the figures of the featured runs, and then the overview of a comparison."""
    runs = [_withhold(run, frame) if asking else run for run in frame.runs]
    shots = [shot for n in frame.featured for shot in _shoot(runs[n], frame.figures, asking)]
    slides = -(-len(runs) // MAX_COLUMNS) if frame.table else 0
    for n in range(slides):
        lanes = range(n * len(runs) // slides, (n + 1) * len(runs) // slides)
        shots.append(Shot(partial(draw_overview, runs, () if asking else frame.table, lanes)))
    return shots


def _withhold(run: Snapshot, frame: Frame) -> Snapshot:
    """Return a run without the verdicts that might answer a question. What an earlier slide or the
    narration has revealed stays.
    """
    said = " ".join(map(plain_text, frame.narration)).lower()
    named = [row for row in run.verdicts if "violat" in said and row.caption.lower() in said]
    known = [r for r in run.verdicts if r in run.known or (r.word == "violated" and r in named)]
    return run.paused or run._replace(verdicts=known, outside=())


def _choose_figures(run: Snapshot, pages: Sequence[Page]) -> Sequence[FigureName]:
    """Show the protocol's picture where the diagram cannot explain: a network or a given state
    before anything has happened, and what an exchange has changed that was too dense for any arrow
    to be drawn.
    """
    if not run.state.step:
        is_given = run.state.world.rules.given
        telling = (is_given or isinstance(now, Network) for now, _ in figures.list_pictures(run))
        return ["picture"] if any(telling) else ["diagram"]
    if pages and pages[-1].remarks and not any(page.arrows for page in pages):
        pictures = figures.list_pictures(run)
        if any(now != then and not isinstance(now, Timeline) for now, then in pictures):
            return ["diagram", "picture"]
    return ["diagram"]


def _shoot(run: Snapshot, names: Sequence[FigureName], asking: bool) -> Iterator[Shot]:
    diagram = run.track.diagram if len(run.track.lanes) <= MAX_LIFELINES else None
    pages = diagram.pages[run.beat] if diagram else []
    if not names:
        names = _choose_figures(run, pages)
    for name in names:
        if name == "picture" and run.session.protocol.pictures:
            yield Shot(partial(figures.draw_picture, run, unjudged=asking), run)
        elif name == "stage" or diagram is None:
            yield Shot(partial(figures.draw_stage, run), run)
        else:
            for page in pages:
                last, n = page is pages[-1], diagram.steps[page.steps.stop - 1].n
                known = [r for r in run.verdicts if last or (r.word == "violated" and r.step <= n)]
                judged = max((row.step for row in known), default=0)
                focus = Focus(in_flight=asking and last, judged=judged)
                shown = run._replace(verdicts=known, outside=run.outside if last else ())
                yield Shot(partial(diagram.draw, page, focus=focus), shown)


# ---- text


def _shows_outcome(frame: Frame, following: Frame | None) -> bool:
    """Check whether a question asks for a prediction, which the next step then plays."""
    question = frame.question
    if not (question and following) or question.proof or any(run.paused for run in frame.runs):
        return False
    moves = any(run.state.step > run.before.step for run in following.runs)
    supposed = any("Suppose" in plain_text(paragraph) for paragraph in frame.narration)
    return moves and not supposed and not _NO_PREDICTION.search(question.question)


def _make_panels(
    frame: Frame, shots: Sequence[Shot], answer: list[Line], remark: str
) -> Iterator[Panel]:
    """Put the last answer, the narration and the next question under the figures."""
    asked = _describe_question(frame.question) if frame.question else []
    blocks = [[*frame.narration, *asked]] if asked else [[each] for each in frame.narration]
    apart = bool(asked) and len(_paginate(blocks)) > 1
    blocks = [*([each] for each in frame.narration), asked] if apart else blocks
    pages = _paginate([answer, *blocks], whole_last=apart)
    before = _paginate([answer, *([each] for each in frame.narration)])[0]
    pairs = [*((shot, before) for shot in shots[:-1]), *((shots[-1], page) for page in pages)]
    for n, (shot, text) in enumerate(pairs, 1):
        word = remark if n == len(pairs) or not asked else "answer" if answer else ""
        count = f"{n}/{len(pairs)}" if pairs[1:] else ""
        place = " · ".join(filter(None, [frame.place, word, count]))
        yield Panel(shot, place, describe_alarms(shot.run, frame.unmet), text)


def _style_question(question: Question) -> Line:
    cells = style_prose(question.question)
    return tuple((text, tag or "title") for text, tag in drop_key_hints(cells) or cells)


def _describe_question(question: Question) -> list[Line]:
    """Return a question and its choices, as many to a line as fit."""
    choices = [line((f"({n}) ", "key"), choice) for n, choice in enumerate(question.choices, 1)]
    for count in range(min(len(choices), 8), 0, -1):
        rows = [space_out(choices[n : n + count], 6) for n in range(0, len(choices), count)]
        if all(measure(row, NARRATION_SIZES[-1]) < NARRATION_WIDTH for row in rows):
            break
    return [_style_question(question), *rows]


def _describe_answer(question: Question, run: Snapshot) -> list[Line]:
    why = [run.track.hues.paint(each, prose=True) for each in parse_narration(question.why)]
    return [line(*_style_question(question), "  ", (f"✓ {question.answer}", "right")), *why]


def _paginate(blocks: Sequence[Sequence[Line]], whole_last: bool = False) -> list[list[Row]]:
    """Wrap blocks of text into pages. With `whole_last`, these grow to hold the last block."""
    for size in NARRATION_SIZES:
        wrapped = [wrap_paragraphs(block, size, NARRATION_WIDTH) for block in blocks]
        if measure_height([row for block in wrapped for row in block]) <= USUAL_TEXT_HEIGHT:
            break
    tallest = measure_height(wrapped[-1]) if whole_last else 0
    return paginate(wrapped, max(MAX_TEXT_HEIGHT, min(tallest, MAX_QUESTION_HEIGHT)))
