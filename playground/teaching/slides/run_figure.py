"""The whole of a run so far, as one figure of a slide."""

from __future__ import annotations

from dataclasses import replace

from playground.teaching.slides.diagram.drawing import Focus
from playground.teaching.slides.slide import Figure
from playground.teaching.slides.snapshots import Snapshot


def draw_run(run: Snapshot, top: int, bottom: int) -> Figure:
    """Draw a run from its start up to the snapshot's state."""
    track = run.track
    beat = track.beats[run.beat]._replace(last=run.state.step, pages=1)
    moves = track.moves[: run.state.step - track.start.step]
    diagram = replace(track, moves=moves, beats=[beat]).diagram
    judged = max((row.step for row in run.verdicts), default=0)
    return diagram.draw(diagram.pages[0][-1], top, bottom, Focus(alone=True, judged=judged))
