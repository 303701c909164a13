"""Reads, checks and clicks what the screen shows."""

import re
from itertools import pairwise

from textual.widget import Widget

from playground.teaching.compare.lanes import SideBySide
from playground.views.partitions import partition_of
from tests.tui.driver import Driver


def read_text(d):
    return " ".join(d.text().replace("▎", "").replace("│", "").split())


def verdicts(d: Driver) -> list[str]:
    """Return the table's heading and rows, without their padding."""
    return [" ".join(row.split()) for row in d.pane("table").splitlines()]


def check_board(d: Driver, lanes: SideBySide) -> None:
    """Check that every lane has a verdict, and that a stage shows all nodes and any partition."""
    if lanes.has_partition():
        _check_sides(d, lanes)
        return
    rows, shown = verdicts(d)[1:], 0
    for number, (row, session) in enumerate(zip(rows, lanes.sessions.values(), strict=True), 1):
        assert row.lstrip("▶ ").startswith(f"{number} ") and {*row} & {*"✓✗⊘↻!"}, d.text()
        assert ("violated" in row) == bool(session.state.list_alarms()), d.text()
        if stage := d.pane(f"lane-{number}"):
            shown += 1
            stage = re.sub(r"\d ║", "", stage)  # the diagram's margin marks any cut link
            walled = "║" in stage or "══ partition" in stage
            assert walled == partition_of(session.world).split, d.text()
            assert "more nodes" not in stage, d.text()
    step = lanes.comparison.step[lanes.position - 1]
    featured = step.list_subjects(list(lanes.sessions)) if lanes.position else []
    assert shown in (1, len(featured) or 1, len(rows)), d.text()
    for main in featured[:1]:
        assert d.pane(f"lane-{list(lanes.sessions).index(main) + 1}"), d.text()


def _check_sides(d: Driver, lanes: SideBySide) -> None:
    """Check that every lane has its name, and a straight wall exactly if it is partitioned."""
    rows = d.pane("table").splitlines()
    starts = [n for n, row in enumerate(rows) if re.match(r"(▶ |  )\d .*─", row)]
    blocks = [rows[start:end] for start, end in pairwise([*starts, len(rows)])]
    for block, lane in zip(blocks, lanes.lanes, strict=True):
        session = lanes.sessions[lane.name]
        assert lane.name in block[0] or lane.heading in block[0], d.text()
        # In a heading, this aside may run on across the wall.
        walled = block[1:] if "(not promised)" in block[0] else block
        walls = {tuple(found.start() for found in re.finditer("[║╫]", row)) for row in walled}
        assert len(walls) == 1 and bool(*walls) == partition_of(session.world).split, d.text()


async def click_word(d: Driver, word: str, inside: Widget) -> None:
    """Click the first occurrence of a word within a widget."""
    region = inside.region
    for y, row in enumerate(d.text().splitlines()[region.y : region.bottom], start=region.y):
        if (x := row.find(word, region.x, region.right)) >= 0:
            await d.click_at(x, y)
            return
    raise AssertionError(f"{word!r} is not on the screen:\n{d.text()}")
