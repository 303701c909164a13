"""Plays a run and draws its stage with a history."""

import re

from playground.catalog import catalog
from playground.session.session import Session
from playground.text.styled_text import plain_text
from playground.views.hues import Hues
from playground.views.node_view import node_view
from playground.views.selection import Selection
from playground.views.stage.layout import StageLayout
from playground.views.stage.past import StagePast
from playground.views.stage.scene import Look, Scene
from playground.views.step_log import StepLog

ROWS = 27


def play(name, *commands, **setup):
    session = Session(catalog.load(name), setup)
    for command in commands:
        session.execute(command)
    return session


def draw(session, since=None, columns=120, **settings):
    state, past = session.state, StagePast(StepLog(session))
    past.follow(state.step if since is None else since)
    vars(past).update(settings)
    views = [node_view(pid, None, state) for pid in state.world.rules.pids]
    scene = Scene(Selection(state), views, Hues(), Look(history=True), past)
    return StageLayout(scene, columns, ROWS, 8).draw(ROWS)


def text(drawing):
    return [plain_text(cells) for cells in drawing.lines()]


def history(session, **settings):
    """Return the rows of the past without their lines and spaces."""
    drawing = draw(session, **settings)
    rows = text(drawing)
    return [" ".join(re.sub("[─╌┄═│┊]", " ", rows[each.y]).split()) for each in drawing.past]
