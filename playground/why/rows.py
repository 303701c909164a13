"""The lines of styled text of which an explanation consists."""

from typing import NamedTuple

from playground.text.styled_text import Cell, Line, line, make_visible
from playground.why.phrases import name_steps

MAX_FACTS = 8
MAX_FAULTS = 4
MAX_NODES = 4
MAX_CODE_LINES = 4
MAX_DIFFERENCES = 2
"""How many of each are listed before the rest is counted. JSON has all of them."""

MARGIN = 7
"""The columns before the text of a row that cites a step."""


class Row(NamedTuple):
    """A line with the step that it is about, if any, and the indentation of its continuation.
    `also` are further steps that it stands for. One that `is_code` names or quotes source code.
    """

    text: Line
    step: int | None = None
    indent: int = 2
    also: tuple[int, ...] = ()
    is_code: bool = False


def make_row(*cells: str | Cell, step: int | None = None, indent: int = 2) -> Row:
    return Row(tuple((make_visible(text), tag) for text, tag in line(*cells)), step, indent)


def make_heading(text: str) -> Row:
    return make_row((text, "strong"))


def cite(step: int | None, *cells: str | Cell) -> Row:
    """Return an indented row, with the number of its step in the margin."""
    number = "" if step is None else str(step or "start")
    return make_row((f"{number:>{MARGIN - 2}}  ", "now"), *cells, step=step, indent=MARGIN)


def limit_rows(rows: list[Row], most: int) -> list[Row]:
    """Keep the first row and the last ones, and count those in between."""
    if len(rows) <= most + 1:  # the count would take the place of a single row
        return rows
    hidden = rows[1 : len(rows) - most + 1]
    steps: list[int] = []
    for row in hidden:
        if row.step is not None:
            steps += [row.step, *row.also]
    where = f", at {name_steps(steps)}" if steps else ""
    more = f"… {len(steps or hidden)} more{where}"
    return [rows[0], cite(None, (more, "dim")), *rows[-(most - 1) :]]
