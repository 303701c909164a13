"""Divides an area among the stage, the protocol's picture and the requests."""

from __future__ import annotations

from textual.geometry import Region

from playground.tui.widgets.lines import FRAME_COLUMNS
from playground.views.stage.layout import Needs

Plan = dict[str, Region]
"""The region of each visible pane, by its id."""

MIN_PICTURE_ROWS = 6
MIN_DIAGRAM_ROWS = 6
"""The heights below which an abridged picture and the diagram are left out."""

VERDICT_ROWS = 2
"""The rows that a violation takes."""

MIN_BAND_ROWS = 4
"""The height at which an abridged picture has two rows below its title and its header."""

MIN_STAGE_ROWS = 5
"""The height that the stage keeps above a picture that comes first."""

COLUMN_STEP = 12
"""The picture's width beside another pane is a multiple of this, so that it rarely changes."""

REQUEST_COLUMNS = 44
"""The least width of the requests beside the picture."""

REQUEST_ROWS = range(2, 6)
"""The rows for requests that are not beside the picture: the fewest and the most."""

LANE_COLUMNS = 8
DIAGRAM_MARGINS = 10
"""The columns that the diagram needs for each node, and for its frame and step numbers."""


def count_band_rows(screen_rows: int, has_picture: bool) -> int:
    """Return the height of the band below a stage with a history: eight rows of forty."""
    return screen_rows // 5 if has_picture else screen_rows // 8


def fix_stage_rows(rows: int, limit: int, band: int, has_picture: bool) -> int:
    """Return the height of a stage with a history, in `rows` of the usual `limit`.

    It does not depend on the run. Verdicts take their rows from the band. So does a question,
    unless the picture, which it may be about, would become too small.
    """
    kept = band - VERDICT_ROWS if has_picture else 0
    return max(min(limit - band, rows - kept), rows - band)


def plan_band(area: Region, stage_rows: int, requests: int, picture: tuple[int, int]) -> Plan:
    """Place a stage with a history above a band that has the picture and the requests."""
    picture_columns, picture_rows = picture
    plan: Plan = {}
    plan["stage"], rest = area.split_horizontal(min(stage_rows, area.height))
    if not picture_rows or rest.height < min(picture_rows, MIN_BAND_ROWS):
        plan["requests"] = rest if requests else Region()
    elif not requests:
        plan["picture"] = rest
    elif area.width >= 2 * REQUEST_COLUMNS:
        split = max(_round_up(picture_columns), area.width // 2)
        split = min(split, area.width - REQUEST_COLUMNS)
        plan["picture"], plan["requests"] = rest.split_vertical(split)
    else:
        plan["requests"], plan["picture"] = rest.split_horizontal(REQUEST_ROWS[0])
    return {name: region for name, region in plan.items() if region}


def plan_picture_first(area: Region, needs: Needs, requests: int, picture_rows: int) -> Plan:
    """Place a picture at its full height, below a stage that scrolls if it has too few rows."""
    picture_rows = min(picture_rows, max(area.height - MIN_STAGE_ROWS, 0))
    spare = area.height - picture_rows - needs.least
    request_rows = max(min(requests, spare, REQUEST_ROWS[-1]), 0)
    plan: Plan = {}
    plan["stage"], rest = area.split_horizontal(area.height - picture_rows - request_rows)
    plan["requests"], plan["picture"] = rest.split_horizontal(request_rows)
    return {name: region for name, region in plan.items() if region}


def plan_without_history(
    area: Region, needs: Needs, requests: int, picture: tuple[int, int], lanes: int
) -> Plan:
    """Place a stage without a history, the requests, the picture and the diagram, by priority.

    The picture is abridged only when the stage has given up all rows that it does not need for
    its wires. Rows that no other pane can use go to the stage. Without `lanes` it has no diagram.
    """
    spare = min(area.height - needs.least, area.height // 6)
    request_rows = min(requests, max(min(spare, REQUEST_ROWS[-1]), REQUEST_ROWS[0]))
    rows = max(area.height - request_rows, 0)
    picture_columns, picture_rows = picture
    free = rows - needs.wired
    if picture_rows > free:
        picture_rows = free if free >= MIN_PICTURE_ROWS else 0
    split = _round_up(picture_columns)
    beside = bool(picture_rows) and area.width - split >= DIAGRAM_MARGINS + LANE_COLUMNS * lanes
    both = max(picture_rows, MIN_DIAGRAM_ROWS) if beside else picture_rows + MIN_DIAGRAM_ROWS
    has_diagram = lanes > 0 and both <= free
    lower = max(both, min(rows - needs.usual, free)) if has_diagram else picture_rows
    plan: Plan = {}
    plan["stage"], rest = area.split_horizontal(rows - lower)
    plan["requests"], rest = rest.split_horizontal(request_rows)
    if beside and has_diagram:
        plan["picture"], plan["diagram"] = rest.split_vertical(split)
    else:
        plan["picture"], plan["diagram"] = rest.split_horizontal(picture_rows)
    return {name: region for name, region in plan.items() if region}


def _round_up(picture_columns: int) -> int:
    return -(-(picture_columns + FRAME_COLUMNS) // COLUMN_STEP) * COLUMN_STEP
