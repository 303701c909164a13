"""Exports a scenario's narration and diagram as an asciinema recording.

Source  docs.asciinema.org, asciicast v2.
"""

import json
from collections.abc import Iterator

from playground.catalog.parts import Until
from playground.catalog.scenario import Question
from playground.session.playback.playback import Playback
from playground.text.blocks import BULLET
from playground.text.markdown import parse_paragraphs, style_prose
from playground.text.styled_text import Line, clip_line, line, make_visible, plain_text, wrap
from playground.views.diagram import diagram_line
from playground.views.diagram_grid import DiagramGrid
from playground.views.step_log import StepLog

COLUMNS, ROWS = 120, 40
"""The size of the recording's terminal."""

STEP_SECONDS = 0.8
WORD_SECONDS = 0.3
"""The seconds between two steps, and the seconds to read one word."""


def as_cast(playback: Playback, until: Until | None = None) -> str:
    """Play the rest of the script, or up to `until`, and return the recording. Raises BadInput."""
    now = 0.0
    frames = []
    for wait, row in _timed_rows(playback, until):
        frames.append([round(now, 1), "o", f"{make_visible(plain_text(row)).rstrip()}\r\n"])
        now += wait
    frames.append([round(now, 1), "o", ""])  # the last row stays as long as it takes to read
    title = make_visible(playback.scenario.title)  # a player may put it into the title bar
    head = {"version": 2, "width": COLUMNS, "height": ROWS, "title": title}
    return "".join(f"{json.dumps(part)}\n" for part in (head, *frames))


def _timed_rows(playback: Playback, until: Until | None) -> Iterator[tuple[float, Line]]:
    """Yield each row with the pause that follows it, in seconds."""
    session = playback.session
    log = StepLog(session)
    if until is None:
        until = playback.numbering.until(playback.numbering.last)
    # Read as they are played: a later step of the script may undo them.
    script = [(played, [log[n] for n in played.taken]) for played in playback.play(until)]
    last = max((played.taken.stop - 1 for played, _ in script), default=0)
    grid = DiagramGrid.fit(session.world.rules.pids, COLUMNS, last)
    for played, steps in script:
        for paragraph in parse_paragraphs(played.step.say):
            yield from _paragraph_rows(paragraph)
        if played.taken:
            yield 0, grid.head()
        for step in steps:
            yield STEP_SECONDS, clip_line(diagram_line(grid, step, 0), COLUMNS)
        for paragraph in _question_lines(played.step.ask):
            yield from _paragraph_rows(paragraph)
        yield 0, line("")
    if playback.over and playback.scenario.challenge is None:
        for paragraph in parse_paragraphs(playback.conclusion):
            yield from _paragraph_rows(paragraph)


def _paragraph_rows(paragraph: Line) -> Iterator[tuple[float, Line]]:
    """Yield a paragraph's rows at once, followed by a pause long enough to read it."""
    *rows, last = wrap(paragraph, COLUMNS)
    yield from ((0, row) for row in rows)
    yield WORD_SECONDS * len(plain_text(paragraph).split()), last


def _question_lines(asked: Question | None) -> list[Line]:
    if asked is None:
        return []
    choices = [line(f"{BULLET} {choice}") for choice in asked.choices]
    answer = line(f"The answer: {asked.answer}.")
    return [style_prose(asked.question), *choices, answer, *parse_paragraphs(asked.why)]
