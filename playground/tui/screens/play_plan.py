"""Computes the region of each pane of the play screen.

The queue's region depends only on the screen size and on the session's initial set-up, so it never
moves during a run. The other panes share the area above it, as tabs if necessary.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from textual.geometry import Region

from playground.tui.widgets.nodes import LINE_COLUMNS
from playground.views.canvas import PREFERRED_PITCH

Plan = dict[str, Region]

QUEUE_COLUMNS = 74
"""A width that fits a message such as "AppendEntries term 7 · heartbeat · commit 9"."""

SHORT_QUEUE_COLUMNS = 55
"""A width that is enough if no message has more than two fields."""

MIN_PREVIEW_COLUMNS = 34
MIN_QUEUE_ROWS, QUEUE_ROWS = 4, 8
DIAGRAM_ROWS = 7
MIN_TOP_ROWS, CLUSTER_ROWS = 7, 12
MOMENT_ROWS = 3
MIN_SCROLLING_ROWS = 4

DIAGRAM_MARGINS = 35
"""Columns of the diagram besides its lanes: frame, step numbers and notes."""

WIDE_COLUMNS = 160
"""The minimum width at which the log is shown as well as the diagram."""

NODE_COLUMNS = 11
"""Columns that a node needs in the cluster view."""


class SpaceNeeds(NamedTuple):
    """The space that a session needs throughout its run.

    narration_rows  the height of the longest narration at a given width; None in free play
    node_rows       the height of the node panes, given a width and a limit
    picture_rows    0 if the protocol has no picture
    queue_columns   the minimum width of the queue beside the diagram
    """

    nodes: int
    narration_rows: Callable[[int], int] | None
    node_rows: Callable[[int, int], int]
    picture_rows: int
    queue_columns: int


class LayoutChoices(NamedTuple):
    """The layout inputs that can change during a session.

    tab             the pane that the user has chosen
    narration_rows  the height of the current narration at a given width; None if there is none
    companion       the pane beside the narration: "picture" or "cluster"
    log             whether the log replaces the diagram
    """

    tab: str
    narration_rows: Callable[[int], int] | None
    companion: str
    log: bool = False


def maximised_plan(name: str, area: Region) -> Plan:
    if name != "diagram" or area.height < DIAGRAM_ROWS + MOMENT_ROWS:
        return {name: area}
    rows = max(MOMENT_ROWS, min(area.height // 3, area.height - DIAGRAM_ROWS - 2))
    return dict(zip(("diagram", "moment"), area.split_horizontal(-rows), strict=True))


def compact_plan(area: Region, needs: SpaceNeeds, choices: LayoutChoices) -> Plan:
    """Place the queue at the bottom and the chosen tab above it."""
    usual = area.height * 3 // 8
    left = area.height - needs.narration_rows(area.width) if needs.narration_rows else usual
    upper, queue = area.split_horizontal(-max(min(usual, left), usual - 2, MIN_QUEUE_ROWS))
    name = {"queue": "effect", "diagram": "log" if choices.log else "diagram"}.get(choices.tab)
    name = name or choices.tab
    plan = {"queue": queue, **maximised_plan(name, upper)}
    if name == "effect" or (name == "story" and choices.narration_rows):
        narration = choices.narration_rows if name == "story" else None
        spare = upper.height - (narration(area.width) if narration else MIN_TOP_ROWS)
        if spare >= min(needs.nodes, 3):
            rows = min(needs.nodes, spare)
            if narration:
                plan[name], plan["nodes"] = upper.split_horizontal(-rows)
            else:
                plan["nodes"], plan[name] = upper.split_horizontal(rows)
    return plan


def full_plan(area: Region, needs: SpaceNeeds, choices: LayoutChoices) -> Plan:
    """Stack the narration or cluster view, the nodes, the queue and, if it fits, the diagram."""
    columns, rows = area.size
    if needs.narration_rows:
        preferred = max(needs.narration_rows(_narration_columns(columns)), needs.picture_rows or 10)
    else:
        preferred = max(CLUSTER_ROWS, rows // 3)
    top = max(min(preferred, max(rows * 2 // 5, CLUSTER_ROWS - 1)), MIN_TOP_ROWS)
    limit = min(rows - top - QUEUE_ROWS, rows * 2 // 5)
    beside_diagram = rows - top - 2 * QUEUE_ROWS  # the queue and the diagram share the rest
    if needs.nodes > limit * (columns // LINE_COLUMNS) and beside_diagram >= MIN_SCROLLING_ROWS:
        limit = min(limit, beside_diagram)  # the nodes scroll anyway, so keep the diagram
    nodes = needs.node_rows(columns, limit)
    missing = top + nodes + QUEUE_ROWS + DIAGRAM_ROWS - rows
    if 0 < missing <= 2 and needs.narration_rows and top - missing >= needs.picture_rows:
        top -= missing  # keep the diagram; the rare long narration borrows from the nodes
    upper, lower = area.split_horizontal(top + nodes)
    plan = _plan_lower(lower, needs, choices)
    history = "log" if choices.log else "diagram"
    if choices.tab == "picture":
        return plan | _plan_enlarged("picture", upper, choices)
    if choices.tab == "diagram" and history not in plan:
        return plan | _plan_enlarged(history, upper, choices)
    return plan | _plan_upper(upper, top, needs, choices)


def _narration_columns(columns: int) -> int:
    return columns // 2


def _queue_columns(columns: int) -> int:
    return min(max(QUEUE_COLUMNS, columns * 9 // 20), columns - MIN_PREVIEW_COLUMNS)


def _plan_upper(area: Region, top: int, needs: SpaceNeeds, choices: LayoutChoices) -> Plan:
    plan: Plan = {}
    if choices.narration_rows:
        top = max(top, choices.narration_rows(_narration_columns(area.width)))
    elif choices.tab == "story":  # the description of the protocol
        top = area.height
    if area.height - top >= min(needs.nodes, 3):
        area, plan["nodes"] = area.split_horizontal(top)
    elif choices.tab == "nodes":
        return {"nodes": area}
    if choices.narration_rows or choices.tab == "story":
        plan["story"], plan[choices.companion] = area.split_vertical(_narration_columns(area.width))
        return plan
    columns = max(QUEUE_COLUMNS, area.width // 2, needs.nodes * NODE_COLUMNS)
    if columns > area.width:  # too many nodes to draw, so they are listed
        columns = QUEUE_COLUMNS
    if needs.picture_rows and area.width - columns >= MIN_PREVIEW_COLUMNS:
        area, plan["picture"] = area.split_vertical(columns)
    return plan | {"cluster": area}


def _plan_enlarged(name: str, area: Region, choices: LayoutChoices) -> Plan:
    """Give one pane the area, below the narration if both fit."""
    rows = choices.narration_rows(area.width) if choices.narration_rows else 0
    if not rows or area.height - rows < DIAGRAM_ROWS:
        return {name: area}
    return dict(zip(("story", name), area.split_horizontal(rows), strict=True))


def _plan_lower(area: Region, needs: SpaceNeeds, choices: LayoutChoices) -> Plan:
    plan: Plan = {}
    history = "log" if choices.log else "diagram"
    beside = area.width - DIAGRAM_MARGINS - needs.nodes * PREFERRED_PITCH
    if beside >= needs.queue_columns and area.height >= 2 * DIAGRAM_ROWS:
        left, right = area.split_vertical(min(beside, max(area.width // 2, needs.queue_columns)))
        plan["queue"], plan["effect"] = left.split_horizontal(-(area.height // 2))
        if area.width < WIDE_COLUMNS or area.height < 3 * DIAGRAM_ROWS:
            return plan | {history: right}
        plan["diagram"], plan["log"] = right.split_horizontal(-(area.height // 3))
        return plan
    if area.height >= QUEUE_ROWS + DIAGRAM_ROWS:
        area, plan[history] = area.split_horizontal(max(QUEUE_ROWS, (area.height + 1) // 2))
    plan["queue"], plan["effect"] = area.split_vertical(_queue_columns(area.width))
    return plan
