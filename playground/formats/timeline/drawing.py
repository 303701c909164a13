"""Draws a timeline with its operations spelt out. Reading the drawing gives the same history."""

from __future__ import annotations

from collections.abc import Sequence

from rich.cells import cell_len, set_cell_size

from playground.formats.timeline.initial import format_initial
from playground.formats.timeline.labels import format_call
from playground.formats.timeline.timeline import Bar, Timeline

GAP = 2
"""The least distance between ends in different columns, so that an overlap of one is visible."""


def draw_timeline(timeline: Timeline) -> list[str]:
    """Return the line of initial values, and a row for each client."""
    columns = _stretch_columns(timeline.bars)
    margin = max(map(cell_len, timeline.clients)) + 2
    rows = [format_initial(timeline)]
    for client in timeline.clients:
        row = ""
        for bar in timeline.bars:
            if bar.client == client:
                # This also removes the end of the previous bar, if the two share it.
                row = set_cell_size(row, columns[bar.start]) + _draw_bar(bar, columns)
        rows.append(set_cell_size(f"{client}:", margin) + row)
    return rows


def _stretch_columns(bars: Sequence[Bar]) -> dict[int | None, int]:
    """Map the columns of ends to columns in the same order, between which the labels fit."""
    ends = sorted({end for bar in bars for end in (bar.start, bar.end) if end is not None})
    columns: dict[int | None, int] = {}
    least = 0
    for end in (*ends, None):
        fitting = [columns[bar.start] + _measure_bar(bar) for bar in bars if bar.end == end]
        columns[end] = max([least, *fitting])
        least = columns[end] + GAP
    return columns


def _measure_bar(bar: Bar) -> int:
    return cell_len(f"-{format_call(bar.call)}-|")


def _draw_bar(bar: Bar, columns: dict[int | None, int]) -> str:
    label = format_call(bar.call)
    dashes = columns[bar.end] - columns[bar.start] - 1 - cell_len(label)
    left = dashes // 2
    end = ">" if bar.end is None else "|"
    return f"|{'-' * left}{label}{'-' * (dashes - left)}{end}"
