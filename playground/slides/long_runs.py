"""What a slide shows in place of a run that has too many arrows to follow.

That is a picture of the protocol, if one shows the point of the slide's words, and otherwise the
words alone. A picture that is merely true is not enough: after a lesson on blocking, all nodes may
have recovered and decided, and a table of that would seem to contradict its conclusion.

Only the export's own choices give way. A step with `figure = "run"` gets the run at any length.
"""

import re
from collections.abc import Sequence
from functools import partial

from playground.protocol.pictures import Drawing, Table
from playground.slides import figures
from playground.slides.diagram.events import RunStep
from playground.slides.diagram.summary import Beat, list_messages
from playground.slides.pictures.table import draw_table_picture
from playground.slides.slide import HEIGHT, Painter, Text
from playground.slides.snapshots import Snapshot
from playground.text.styled_text import plain_text
from playground.views.marks import text_of

MAX_ARROWS = 40
"""Beyond this, most arrows of a run go without a label, and none can be followed."""

MIN_TERM_LENGTH = 4
"""A shorter word that a table and a text share, such as "by" or "p1", is a coincidence."""

TABLE_HEIGHT = HEIGHT // 2
"""A table has about this much room above the longest text."""


def is_too_long(steps: Sequence[RunStep]) -> bool:
    return len(list_messages(steps)) > MAX_ARROWS


def is_long_run(*runs: Snapshot) -> bool:
    """Check whether a run is too long to draw from its start, or several are on one slide."""
    counts = (len(list_messages(run.track.list_steps(0, run.state.step))) for run in runs)
    return sum(counts) > MAX_ARROWS


def find_notable_picture(run: Snapshot, words: frozenset[str]) -> Painter | None:
    """Return the picture that marks the run's failure, or a table whose cells the words name."""
    drawn = [now for now, _ in figures.list_pictures(run)]
    pictures = zip(run.session.protocol.pictures, drawn, strict=True)
    beat = Beat(run.state.step, words)
    for picture, drawing in sorted(pictures, key=lambda pair: not isinstance(pair[1], Table)):
        if _is_notable(run, drawing, beat):
            return partial(figures.draw_unchanged, run, picture, drawing)
    return None


def _is_notable(run: Snapshot, drawing: Drawing, beat: Beat) -> bool:
    if any(row.is_alarm or row.word == "livelock" for row in run.verdicts):
        return figures.marks_failure(drawing)  # one in which all looks well would hide the failure
    return isinstance(drawing, Table) and any(map(beat.mentions, _list_terms(run, drawing)))


def _list_terms(run: Snapshot, table: Table) -> list[str]:
    """Return the words of the cells that a slide has room for.

    Headings do not count: a table has a column "decided" whatever the run has done.
    """
    cells = " ".join(text_of(value) for row in table.rows for value in row[1:])
    terms = [term for term in re.findall(r"[\w-]+", cells) if len(term) >= MIN_TERM_LENGTH]
    if not terms:
        return []
    nodes = run.state.world.nodes
    figure = draw_table_picture(table, table, run.track.hues, nodes, 0, TABLE_HEIGHT)
    shown = " ".join(plain_text(each.cells) for each in figure.elements if isinstance(each, Text))
    return [term for term in terms if term in shown]
