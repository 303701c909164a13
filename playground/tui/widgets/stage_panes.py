"""The stage with the panes that get its spare rows. Play, lectures and comparisons all use them."""

from __future__ import annotations

from textual.app import ComposeResult
from textual.geometry import Region

from playground.session.session import Session
from playground.session.state import State
from playground.session.waves import split_waves
from playground.teaching.lecture.place import Wave
from playground.text.elision import elide_line
from playground.text.styled_text import justify, line, line_width
from playground.tui.keys.actions import key_of
from playground.tui.widgets.lines import FRAME_COLUMNS, Lines
from playground.tui.widgets.picture import PicturePane
from playground.tui.widgets.spacetime import SpaceTime
from playground.tui.widgets.stage import Stage
from playground.views.hues import Hues
from playground.views.requests import request_lines
from playground.views.selection import Selection
from playground.views.stage.layout import ROOMY_ROWS, Needs

Plan = dict[str, Region]
"""The region of each visible pane, by its id."""

MIN_PICTURE_ROWS, MIN_DIAGRAM_ROWS = 6, 6
"""The heights below which an abridged picture and the diagram are left out."""

LANE_COLUMNS, DIAGRAM_MARGINS = 9, 11
"""The columns that the diagram needs for each node, and for its frame and step numbers."""

SPARE_WIRE_ROWS = 4
"""The most rows that the wires give up, while they need none of them, to keep the diagram."""

COLUMN_STEP = 12
"""The picture's width beside the diagram is a multiple of this, so that it rarely changes."""

MAX_MOVING = 30
"""The most steps whose messages move together."""

REQUEST_ROWS = range(2, 6)
"""The rows for requests: the fewest that are kept for them, and the most."""


class RequestPane(Lines, can_focus=False):
    """The newest and the pending requests, each with its outcome."""

    def __init__(self, selection: Selection) -> None:
        super().__init__(id="requests")
        self._selection = selection

    def fit_to_size(self) -> None:
        if not self.hidden:
            listed = request_lines(
                self._selection.state, self.columns - 2, self.rows, key_of("again")
            )
            lines = [line(" ", *cells) for _, cells in listed]
            if lines and (hidden := len(self._selection.state.requests) - len(lines)):
                more = line(
                    (f"+{hidden}: ", "dim"), (key_of("properties"), "key"), (" lists all ", "dim")
                )
                first = elide_line(lines[0], self.columns - line_width(more) - 1)
                lines[0] = justify(first, more, self.columns)
            self.show(lines)


class StagePanes:
    def __init__(self, session: Session, hues: Hues, selection: Selection | None = None) -> None:
        self._session = session
        self.selection = selection or Selection(session.state)
        self.stage = Stage(session, self.selection, hues)
        self.requests = RequestPane(self.selection)
        self.picture = PicturePane(session)
        self.diagram = SpaceTime(session)
        self._drawn = session.state.step

    def compose(self) -> ComposeResult:
        yield from (self.stage, self.requests, self.picture, self.diagram)

    def show_state(self, since: int, wave: Wave | None = None, lane: int = 0) -> None:
        """Take the current state with its changes after step `since`, or else those of a wave.

        Call `redraw` once the panes are placed.
        """
        history = self._session.history
        since, until = (wave.since[lane], wave.until[lane]) if wave else (since, None)
        state: State = self._session.state if until is None else history.at(until)
        before = history.at(min(since, state.step))
        self.stage.show_state(before, state)
        self.picture.draw(before, state)
        self.diagram.follow(until)
        shown = range(since + 1, state.step + 1) if wave else ()
        self.stage.wave = [self.diagram.step_log[n].event for n in shown]
        self.diagram.set_title("space-time", f"{state.step} of {len(self.diagram.step_log)}")

    def set_detailed(self, detailed: bool) -> None:
        """Choose whether the cards and the diagram show details, such as ids."""
        if detailed != self.stage.look.detailed:
            self.stage.show_selection(self.stage.look._replace(detailed=detailed))
            self.diagram.ids = detailed
            self.diagram.sync()

    def redraw(self) -> None:
        drawn, self._drawn = self._drawn, self.selection.state.step
        steps = range(drawn + 1, self._drawn + 1) if self._drawn - drawn <= MAX_MOVING else ()
        events = [self.diagram.step_log[n].event for n in steps]
        self.stage.redraw(events if len(split_waves(events)) == 1 else ())
        self.requests.fit_to_size()
        self.picture.fit_to_size()

    def make_plan(self, area: Region, limit: int, requests: bool) -> Plan:
        """Share an area that has `limit` rows unless a violation or a question takes some."""
        state = self.selection.state
        return share_rows(
            area,
            self.stage.measure_rows(area.width, limit),
            len(state.requests) if requests else 0,
            (0, 0) if self.diagram.annotated else self.picture.measure_size(area.width),
            DIAGRAM_MARGINS + LANE_COLUMNS * len(state.world.rules.pids),
        )


def share_rows(
    area: Region, needs: Needs, requests: int, picture: tuple[int, int], diagram_columns: int
) -> Plan:
    """Place the stage, the requests, the picture and the diagram, in this order of priority.

    The picture is abridged only when the stage has given up all rows that it does not need for
    its wires. Rows that no other pane can use go to the stage.
    """
    spare = min(area.height - needs.least, area.height // 6)
    requests = min(requests, max(min(spare, REQUEST_ROWS[-1]), REQUEST_ROWS[0]))
    gap = int(area.height - requests - needs.wired - picture[1] > 1 and area.height >= ROOMY_ROWS)
    rows = max(area.height - requests - gap, 0)
    picture_columns, picture_rows = picture
    if picture_rows > rows - needs.wired:
        picture_rows = rows - needs.wired if rows - needs.wired >= MIN_PICTURE_ROWS else 0
    lower = max(rows - needs.usual, picture_rows)
    split = -(-(picture_columns + FRAME_COLUMNS) // COLUMN_STEP) * COLUMN_STEP
    # Rather than leave rows or columns blank, the diagram takes closer lanes or the wires' rows.
    if area.width - split < diagram_columns and lower - picture_rows < MIN_DIAGRAM_ROWS:
        split, diagram_columns = picture_columns + FRAME_COLUMNS, diagram_columns * 5 // 6
        lower = max(min(lower, rows - needs.wired), picture_rows)
    beside = picture_rows and area.width - split >= diagram_columns
    needed = max(picture_rows, MIN_DIAGRAM_ROWS) if beside else picture_rows + MIN_DIAGRAM_ROWS
    if needed <= max(lower, rows - max(needs.wired, needs.usual - SPARE_WIRE_ROWS)):
        lower = max(lower, needed)
    else:
        lower, beside = picture_rows, False
    if not lower:
        rows, gap = rows + gap, 0
    stage, rest = area.split_horizontal(rows - lower)
    plan = {"stage": stage}
    plan["requests"], rest = rest.split_horizontal(requests)
    rest = rest.shrink((gap, 0, 0, 0))
    if beside:
        plan["picture"], plan["diagram"] = rest.split_vertical(split)
    else:
        plan["picture"], plan["diagram"] = rest.split_horizontal(picture_rows)
    return {name: region for name, region in plan.items() if region}
