"""Divides an area among the stage, the protocol's picture, the requests and the diagram.

The stage is always at the top. There are three plans for the rest:

band             A stage with a history has a set height. The picture and the requests share the
                 *band* of rows below it.
picture first    The picture has its full height, and the stage takes what is left.
without history  The stage keeps the rows for its wires. The picture comes next, and the diagram is
                 added if there is still room.

The regions of a plan never overlap. A `picture` is given as its width and its height, and
`requests` as their number. The stage's `needs` are three heights: the `least` that shows every
message, the `wired` one that also shows the wires between the nodes, and its `usual` one.
"""

from __future__ import annotations

from math import ceil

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

MIN_REQUEST_ROWS = 2
MAX_REQUEST_ROWS = 5
"""The rows for requests that are not beside the picture."""

LANE_COLUMNS = 8
DIAGRAM_MARGINS = 10
"""The columns that the diagram needs for each node, and for its frame and step numbers."""


def count_band_rows(screen_rows: int, has_picture: bool) -> int:
    """Return the height of the band below a stage with a history: eight rows of forty."""
    return screen_rows // 5 if has_picture else screen_rows // 8


def choose_still_band(room: int, picture_rows: int, stage_rows: int, is_tall: bool) -> int:
    """Return the rows that a lecture keeps for a picture of at most `picture_rows`.

    It shares `room` with a stage that needs `stage_rows`, and takes about a third at most. It gets
    none if too little of it would be left, and a low screen asks for more, since the stage has
    better uses for its few rows.
    """
    share = max(room // 3, MIN_PICTURE_ROWS)
    rows = min(picture_rows, share, room - stage_rows)
    least = MIN_BAND_ROWS if is_tall else MIN_PICTURE_ROWS
    return rows if rows >= min(picture_rows, least) else 0


def fix_stage_rows(rows: int, limit: int, band: int, picture_rows: int) -> int:
    """Return the height of a stage with a history, which should stay still during a run.

    The stage and the band usually share `limit` rows. While a verdict or a question is shown, they
    have only `rows`. The band gives up rows first, but one with a picture gives up no more than a
    verdict takes, because a question may be about that picture, and a short one stays whole. With a
    picture, a `limit` of 30 and a `band` of 8:

        rows   stage   band
        30     22      8      as usual
        28     22      6      below a verdict
        25     19      6      below a question
    """
    short_picture = min(picture_rows, MIN_PICTURE_ROWS, band)
    least_band = max(band - VERDICT_ROWS, short_picture) if picture_rows else 0
    usual_stage = limit - band
    stage = min(usual_stage, rows - least_band)
    return max(stage, rows - band)  # rows beyond the limit go to the stage, not to the band


def plan_band(area: Region, stage_rows: int, requests: int, picture: tuple[int, int]) -> Plan:
    """Place a stage with a history above a band that has the picture and the requests."""
    picture_columns, picture_rows = picture
    plan: Plan = {}
    plan["stage"], rest = area.split_horizontal(min(stage_rows, area.height))
    if not picture_rows or rest.height < min(picture_rows, MIN_BAND_ROWS):
        plan["requests"] = rest if requests else Region()
        if picture_rows and not requests:  # the stage can use what is too little for the picture
            plan["stage"] = area
    elif not requests:
        plan["picture"] = rest
    elif area.width >= 2 * REQUEST_COLUMNS:
        split = max(_round_up(picture_columns), area.width // 2)
        split = min(split, area.width - REQUEST_COLUMNS)
        plan["picture"], plan["requests"] = rest.split_vertical(split)
    else:
        plan["requests"], plan["picture"] = rest.split_horizontal(MIN_REQUEST_ROWS)
    return drop_empty(plan)


def plan_picture_first(area: Region, needs: Needs, requests: int, picture_rows: int) -> Plan:
    """Place a picture at its full height, below a stage that scrolls if it has too few rows."""
    picture_rows = min(picture_rows, max(area.height - MIN_STAGE_ROWS, 0))
    spare = area.height - picture_rows - needs.least
    request_rows = max(min(requests, spare, MAX_REQUEST_ROWS), 0)
    plan: Plan = {}
    plan["stage"], rest = area.split_horizontal(area.height - picture_rows - request_rows)
    plan["requests"], plan["picture"] = rest.split_horizontal(request_rows)
    return drop_empty(plan)


def plan_without_history(
    area: Region, needs: Needs, requests: int, picture: tuple[int, int], lanes: int
) -> Plan:
    """Place a stage without a history, the requests, the picture and the diagram, by priority.

        stage                    stage
        requests          or     requests
        picture | diagram        picture
                                 diagram

    The picture is abridged only when the stage has given up all rows that it does not need for
    its wires. Rows that no other pane can use go to the stage. Without `lanes` it has no diagram.
    """
    request_rows = min(requests, _limit_requests(area.height, needs))
    shared_rows = max(area.height - request_rows, 0)  # of the stage, the picture and the diagram
    most_lower_rows = shared_rows - needs.wired  # of the picture and the diagram
    picture_columns, full_picture_rows = picture
    picture_rows = _fit_picture(full_picture_rows, most_lower_rows)

    # Decide whether the diagram fits beside the picture, below it, or not at all.
    picture_width = _round_up(picture_columns)
    diagram_width = DIAGRAM_MARGINS + LANE_COLUMNS * lanes
    is_beside = picture_rows > 0 and picture_width + diagram_width <= area.width
    if is_beside:
        rows_with_diagram = max(picture_rows, MIN_DIAGRAM_ROWS)
    else:
        rows_with_diagram = picture_rows + MIN_DIAGRAM_ROWS
    has_diagram = lanes > 0 and rows_with_diagram <= most_lower_rows

    lower_rows = picture_rows
    if has_diagram:  # it can use any height, so it also takes what the stage rarely needs
        spare_rows = min(shared_rows - needs.usual, most_lower_rows)
        lower_rows = max(rows_with_diagram, spare_rows)

    plan: Plan = {}
    plan["stage"], rest = area.split_horizontal(shared_rows - lower_rows)
    plan["requests"], rest = rest.split_horizontal(request_rows)
    if is_beside and has_diagram:
        plan["picture"], plan["diagram"] = rest.split_vertical(picture_width)
    else:
        plan["picture"], plan["diagram"] = rest.split_horizontal(picture_rows)
    return drop_empty(plan)


def _fit_picture(full_rows: int, most_rows: int) -> int:
    """Return the height of a picture: in full, abridged, or 0 if too little of it would be left."""
    if full_rows <= most_rows:
        return full_rows
    return most_rows if most_rows >= MIN_PICTURE_ROWS else 0


def _limit_requests(rows: int, needs: Needs) -> int:
    """Return the most rows for requests: what the stage can spare, up to a sixth of the area, but
    within the bounds for that pane.
    """
    spare = min(rows - needs.least, rows // 6)
    return max(min(spare, MAX_REQUEST_ROWS), MIN_REQUEST_ROWS)


def drop_empty(plan: Plan) -> Plan:
    return {name: region for name, region in plan.items() if region}


def _round_up(picture_columns: int) -> int:
    """Return the width of a picture's pane beside another pane."""
    return ceil((picture_columns + FRAME_COLUMNS) / COLUMN_STEP) * COLUMN_STEP
