"""Records short runs, and draws their diagrams as slides do."""

import re

from playground.catalog import catalog, scenarios
from playground.catalog.scenario import ScenarioStep
from playground.session.session import Session
from playground.slides.deck import open_script
from playground.slides.frames import record_scenario
from playground.slides.run_figure import draw_run
from playground.slides.slide import MARGIN, MIN_SIZE, WIDTH, Shape, Slide, Text
from playground.slides.snapshots import Recorder
from playground.text.english import list_words
from playground.views.hues import Hues
from tests.slides.checks import (
    check_slide,
    list_boxes,
    list_points,
    list_shapes,
    make_deck,
    make_slides,
)

PROPOSE = "ask p1 Propose value=A"


def list_diagrams(slides):
    return [slide for slide in slides if list_shapes(slide, "lifeline")]


def show(name, place):
    """Return the first diagram of a lesson whose position begins with `place`."""
    slides = list_diagrams(make_deck(scenarios.find(name)).slides)
    return next(slide for slide in slides if re.search(rf"\((step )?{place}", slide.title))


def show_whole_run(name):
    """Return a lesson's whole run, as a step that asks for it would show it with the conclusion."""
    playback = open_script(scenarios.find(name))
    *_, last = record_scenario(playback, None)
    figure = draw_run(last.runs[0], 88, 900, words=list_words(playback.conclusion))
    return frame(figure, 88, 900)


def tell(folder, *steps, say="Look.", **script):
    """Return the diagrams of narrated steps, each of which is a list of commands."""
    told = [{"say": say, "do": do} for do in steps]
    slides = list_diagrams(make_slides(folder, step=told, **script))
    return [slide for slide in slides if f" of {len(steps)})" in slide.title]


def record(name, *commands, **setup):
    """Return a snapshot of a protocol's run."""
    session = Session(catalog.load(name), setup)
    recorder = Recorder(session, Hues(commands), ())
    for command in commands:
        session.execute(command)
    return recorder.take(ScenarioStep(), {})


def frame(figure, top, bottom, left=MARGIN, right=WIDTH - MARGIN):
    """Check that a figure keeps within its bounds, and return it as a slide."""
    slide = Slide("", figure.elements, figure)
    check_slide(slide)
    assert all(e.size >= MIN_SIZE for e in figure.elements if isinstance(e, Text))
    for box in list_boxes(slide):
        assert left <= box[0] and box[2] <= right + 1 and top <= box[1] and box[3] <= bottom
    points = [point for e in figure.elements if isinstance(e, Shape) for point in list_points(e)]
    assert all(left <= x <= right and top <= y <= bottom for x, y in points)
    return slide
