"""A single figure of whole runs. A diagram that is wider than a slide continues in further rows."""

from playground.catalog.scenario import ScenarioStep
from playground.session.playback.playback import Playback
from playground.slides import figures
from playground.slides.compose import wrap_alarms
from playground.slides.diagram.lifelines import MARGINS
from playground.slides.diagram.summary import Focus
from playground.slides.frames import explain_failure
from playground.slides.prose import (
    TextRow,
    abridge,
    measure,
    measure_height,
    place_rows,
    space_out,
    wrap_paragraphs,
)
from playground.slides.scripts import check_figures, follow, list_steps
from playground.slides.slide import (
    MARGIN,
    MIN_SIZE,
    TEXT_WIDTH,
    WIDTH,
    Band,
    Element,
    Slide,
)
from playground.slides.snapshots import Snapshot
from playground.slides.svg import render_figure
from playground.slides.verdicts import VERDICT_SPACING, describe_alarms, has_failed
from playground.teaching.compare.lanes import SideBySide
from playground.text.styled_text import Line, line
from playground.views.progress import judge_rows

TITLE_SIZE = 40
SPACING = 16

LIFELINES_HEIGHT = 640
MIN_GAP = 130
MAX_GAP = 220
"""The height from the first lifeline to the last, within the limits of their gaps."""


def draw_whole_run(script: Playback | SideBySide) -> str:
    """Return an SVG of a script as far as it has been played, with each run below its name."""
    check_figures(script)
    titles = [script.scenario.title] if isinstance(script, Playback) else [*script.titled]
    steps = list_steps(script)[: script.position]
    elements: list[Element] = []
    y = SPACING
    whole = ScenarioStep(" ".join(step.say for step in steps))  # the script as a single step
    fields = [name for step in steps for name in step.fields or ()]
    for title, recorder in zip(titles, follow(script), strict=True):
        recorder.choose_fields(fields or None)
        run = recorder.take(whole, {}, last=True)
        for _, found in explain_failure(run):
            run.track.late = found.late  # the messages that the diagram emphasises as late
        heading = abridge(line((title, "title")), TITLE_SIZE, 2)
        elements += place_rows(heading, MARGIN, y)
        y = _add_run(elements, run._replace(before=run.state), y + measure_height(heading))
    return render_figure(Slide(", ".join(titles), elements), WIDTH, y)


def _add_run(elements: list[Element], run: Snapshot, y: int) -> int:
    """Add the diagram, the verdicts and the protocol's picture. Return where they end."""
    diagram = run.track.diagram
    gaps = len(diagram.lifelines) - 1
    gap = min(max(LIFELINES_HEIGHT // max(gaps, 1), MIN_GAP), MAX_GAP)
    height = sum(MARGINS[0]) + gaps * gap  # with the largest margins above and below
    focus = Focus("row", violations=run.violating_steps)
    for page in diagram.list_rows(diagram.pages[0], gap):
        elements += diagram.draw(page, y, y + height, focus).elements
        y += height + SPACING
    if passed := _wrap_passed(run):
        elements += place_rows(passed, MARGIN, y)
        y += measure_height(passed) + SPACING
    if alarms := wrap_alarms(describe_alarms(run, ())):
        tall = measure_height(alarms) + SPACING
        fill = "alarm" if has_failed(run) else "card"
        elements += [Band(y, tall, fill), *place_rows(alarms, MARGIN, y + SPACING // 2)]
        y += tall + SPACING
    pictures, y = figures.draw_every_picture(run, y)
    elements += pictures
    return y


def _wrap_passed(run: Snapshot) -> list[TextRow]:
    """Return the verdicts that are no failures. Unlike a slide, this figure stands alone."""
    passed = [row for row in judge_rows(run.session) if not row.has_failed]
    lines: list[Line] = []
    for row in passed:
        verdict = line((f"{row.sign} {row.verdict.format_claim()}", row.tag))
        joined = space_out([*lines[-1:], verdict], VERDICT_SPACING)
        if measure(joined, MIN_SIZE) <= TEXT_WIDTH:
            lines[-1:] = [joined]
        else:
            lines.append(verdict)
    return wrap_paragraphs(lines, MIN_SIZE)
