"""The last pages of a lesson: the conclusion, under the whole run unless that is too long."""

from collections.abc import Sequence
from functools import partial

from playground.slides.figure_page import divide_text, make_figure_page, make_stand_in_page
from playground.slides.frames import Frame
from playground.slides.lane_shots import shoot_last_lanes
from playground.slides.long_runs import find_notable_picture, is_long_run
from playground.slides.narration_blocks import read_narration
from playground.slides.page import Page, Paragraph
from playground.slides.shots import Shot, has_diagram, shoot
from playground.slides.slide import Painter
from playground.slides.snapshots import Snapshot
from playground.slides.stage import draw_stage
from playground.slides.text_page import make_text_pages
from playground.text.english import list_words
from playground.text.verdict import STUCK


def make_ending(title: str, frames: Sequence[Frame], conclusion: str) -> list[Page]:
    """Return the pages after a script's last step."""
    last = frames[-1]
    run = last.runs[0]
    text = read_narration(conclusion, run.track.hues)
    if last.is_comparison:
        shots = shoot_last_lanes(last) if text else []
        return [page for shot in shots for page in _conclude(title, shot, text)]
    if not run.state.step:
        return make_text_pages(title, "conclusion", text) if text else []
    # Nothing is marked as new, and the conclusion's words decide what stands out.
    settled = run._replace(before=run.state, known=run.verdicts, words=list_words(conclusion))
    if has_diagram(run) and is_long_run(run):
        picture = None if _has_got_unstuck(frames) else find_notable_picture(settled, settled.words)
        return _conclude_long_run(title, settled, picture, text)
    [whole] = shoot(settled, ["run"], asking=False)
    return _conclude(title, whole, text)


def _conclude(title: str, shot: Shot, text: Sequence[Paragraph]) -> list[Page]:
    place = "conclusion" if text else "whole run"
    return [make_figure_page(title, place, shot, part) for part in divide_text(text)]


def _has_got_unstuck(frames: Sequence[Frame]) -> bool:
    """Check whether a goal was stuck, and all is well now. The end then lacks the point."""
    was_stuck = any(row.word in STUCK for frame in frames for row in frame.runs[0].verdicts)
    return was_stuck and not any(row.has_failed for row in frames[-1].runs[0].verdicts)


def _conclude_long_run(
    title: str, run: Snapshot, picture: Painter | None, text: Sequence[Paragraph]
) -> list[Page]:
    """Without a conclusion, there is no text to stand alone, and so the final state is shown."""
    shot = Shot(picture or partial(draw_stage, run), run)
    if not text:
        return [make_stand_in_page(title, "final state", shot, text, is_shown=True)]
    return [
        make_stand_in_page(title, "conclusion", shot, part, is_shown=picture is not None)
        for part in divide_text(text)
    ]
