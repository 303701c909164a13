"""A single figure of whole runs. A diagram that is wider than a slide continues in further rows."""

from __future__ import annotations

from playground.catalog.scenario import ScenarioStep
from playground.session.playback.playback import Playback
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.slides import figures
from playground.teaching.slides.compose import wrap_alarms
from playground.teaching.slides.diagram.drawing import Focus
from playground.teaching.slides.frames import check_figures, explain_failure, follow, list_steps
from playground.teaching.slides.prose import abridge, measure_height, place_rows
from playground.teaching.slides.slide import MARGIN, MIN_SIZE, WIDTH, Band, Element, Slide
from playground.teaching.slides.snapshots import Snapshot
from playground.teaching.slides.svg import render_figure
from playground.teaching.slides.verdicts import describe_alarms
from playground.text.styled_text import line

TITLE_SIZE, SPACING = 36, 16


def draw_whole_run(script: Playback | SideBySide) -> str:
    """Return an SVG of a script as far as it has been played, with each run below its name."""
    check_figures(script)
    titles = [script.scenario.title] if isinstance(script, Playback) else [*script.sessions]
    steps = list_steps(script)[: script.done]
    elements: list[Element] = []
    y, whole = SPACING, ScenarioStep(" ".join(step.say for step in steps))
    for title, recorder in zip(titles, follow(script), strict=True):
        recorder.choose_fields([name for step in steps for name in step.fields or ()] or None)
        run = recorder.take(whole, {}, last=True)
        run.track.beats[:] = [run.track.beats[0]._replace(pages=None)]
        for _, found in explain_failure(run):
            run.track.late = found.late
        heading = abridge(line((title, "title")), TITLE_SIZE, 2)
        elements += place_rows(heading, MARGIN, y)
        y = _add_run(elements, run._replace(before=run.state), y + measure_height(heading))
    return render_figure(Slide(", ".join(titles), elements), WIDTH, y)


def _add_run(elements: list[Element], run: Snapshot, y: int) -> int:
    """Add the diagram, the verdicts and the protocol's picture. Return where they end."""
    diagram = run.track.diagram
    [pages], gaps = diagram.pages, len(diagram.lanes) - 1
    height = 140 + gaps * min(max(560 // max(gaps, 1), 100), 240)
    for page in pages:
        figure = diagram.draw(page, y, y + height, Focus(alone=True))
        remarks = (
            abridge(line((" · ".join(figure.remarks), "dim")), MIN_SIZE, 2)
            if figure.remarks
            else []
        )
        elements += [*figure.elements, *place_rows(remarks, MARGIN, y + height)]
        y += height + measure_height(remarks) + SPACING
    if alarms := wrap_alarms(describe_alarms(run, ())):
        tall = measure_height(alarms) + SPACING
        elements += [Band(y, tall, "alarm"), *place_rows(alarms, MARGIN, y + SPACING // 2)]
        y += tall + SPACING
    pictures, y = figures.draw_every_picture(run, y)
    elements += pictures
    return y
