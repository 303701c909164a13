"""Draws a timeline with its operations spelt out. Reading the drawing gives the same history.

Each operation is a *bar* from its call to its return, `|--label--|`. One that never returns ends
in `>`.
"""

from collections.abc import Sequence
from itertools import accumulate

from playground.formats.timeline.initial import format_initial
from playground.formats.timeline.labels import format_call
from playground.formats.timeline.timeline import Bar, Timeline
from playground.text.styled_text import pad, width

MIN_WIDTH = 20
"""The fewest columns of bars in a block, however narrow the terminal or long the names."""

GAP = 2
"""The least distance between ends in different columns, so that an overlap of one is visible."""


def draw_timeline(timeline: Timeline, most: int | None = None) -> list[str]:
    """Return the line of initial values, and a row for each client.

    Rows wider than `most` columns continue in further blocks, which can't be read back.
    """
    margin = max(map(width, timeline.clients)) + 2
    names = [pad(f"{client}:", margin) for client in timeline.clients]
    rows = _draw_rows(timeline) if timeline.has_times else _list_plain_rows(timeline)
    total = max(map(width, rows))
    room = total if most is None else max(most - margin, MIN_WIDTH)
    lines = [format_initial(timeline)]
    for left in range(0, total, room):
        if left:
            lines.append("continued:")
        pieces = [_slice_columns(row, left, left + room) for row in rows]
        lines += [(name + piece).rstrip() for name, piece in zip(names, pieces, strict=True)]
    return lines


def _slice_columns(row: str, left: int, right: int) -> str:
    """Return the characters that end in these columns. A wide one may stick out to the left."""
    ends = accumulate(map(width, row))
    return "".join(char for char, end in zip(row, ends, strict=True) if left < end <= right)


def _list_plain_rows(timeline: Timeline) -> list[str]:
    return [
        "  ".join(format_call(bar.call) for bar in timeline.bars if bar.client == client)
        for client in timeline.clients
    ]


def _draw_rows(timeline: Timeline) -> list[str]:
    columns = _stretch_columns(timeline.bars)
    rows = dict.fromkeys(timeline.clients, "")
    for bar in timeline.bars:
        before = rows[bar.client]
        if width(before) > columns[bar.start]:  # the previous bar shares its end
            before = before.removesuffix("|")
        rows[bar.client] = pad(before, columns[bar.start]) + _draw_bar(bar, columns)
    return list(rows.values())


def _stretch_columns(bars: Sequence[Bar]) -> dict[int | None, int]:
    """Map each time at which a bar starts or ends to its column in the drawing.

    The times are `Bar.start` and `Bar.end`, of which only the order matters. The columns keep that
    order, and are far enough apart for the labels. None, the end of the bars that never return,
    comes after all others.
    """
    ends = sorted({end for bar in bars for end in (bar.start, bar.end) if end is not None})
    columns: dict[int | None, int] = {}
    least = 0
    for end in (*ends, None):
        fitting = [columns[bar.start] + _measure_bar(bar) for bar in bars if bar.end == end]
        columns[end] = max([least, *fitting])
        least = columns[end] + GAP
    return columns


def _measure_bar(bar: Bar) -> int:
    return width(f"-{format_call(bar.call)}-|")


def _draw_bar(bar: Bar, columns: dict[int | None, int]) -> str:
    label = format_call(bar.call)
    dashes = columns[bar.end] - columns[bar.start] - 1 - width(label)
    left = dashes // 2
    end = ">" if bar.end is None else "|"
    return f"|{'-' * left}{label}{'-' * (dashes - left)}{end}"
