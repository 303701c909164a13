"""All lanes of a comparison: a table of their verdicts above their stages."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from textual.app import ComposeResult
from textual.geometry import Offset, Region

from playground.session.session import Session
from playground.teaching.compare.joined_turns import JoinedTurns
from playground.teaching.compare.lane_table import draw_lane_table, name_lane
from playground.teaching.compare.lanes import LaneSummary, SideBySide
from playground.teaching.lecture.place import Wave
from playground.text.elision import elide_line
from playground.text.styled_text import Line, line, line_width, make_visible
from playground.tui.widgets.large_pictures import LargePicture
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.stage_panes import StagePanes
from playground.tui.widgets.tiles import Tiles
from playground.views.hues import Hues
from playground.views.stage.card_row import arrange_cards
from playground.views.stage.scene import Look
from playground.views.violation import find_violation

CARD_LANE_ROWS = 7
ROOMY_LANE_ROWS = 16
"""The rows of a lane with cards: the fewest, and enough for wires and a picture."""

LINE_LANE_MARGIN = 3
LINE_LANE_COLUMNS = 56
"""A lane with a line for each node: its rows for the name and a wall, and its minimum width."""

PICTURE_COLUMNS = 33
"""The width at which most pictures are readable."""

LANE_GAP = 3


class LaneGrid(NamedTuple):
    """The number of lanes in a row and in a column."""

    across: int
    down: int


def choose_grid(nodes: Sequence[int], columns: int, rows: int) -> LaneGrid:
    """Arrange lanes with these numbers of nodes; LaneGrid(1, 1) if they do not all fit.

    Cards are preferred to lines, and then tall lanes to wide ones.
    """
    found = {LaneGrid(1, 1): (-1, 0)}
    for across in range(1, len(nodes) + 1):
        grid = LaneGrid(across, -(-len(nodes) // across))
        each = _lane_columns(columns, across)
        lined = [count for count in nodes if not _has_cards(count, each)]
        needed = max(CARD_LANE_ROWS, max(lined, default=0) + LINE_LANE_MARGIN)
        if needed * grid.down <= rows and (each >= LINE_LANE_COLUMNS or not lined):
            found[grid] = len(nodes) - len(lined), -grid.down
    return max(found, key=found.__getitem__)


def _lane_columns(columns: int, across: int) -> int:
    return (columns + LANE_GAP) // across - LANE_GAP


def _has_cards(nodes: int, columns: int) -> bool:
    return arrange_cards(nodes, columns, 1) is not None


class LanePane(Tiles):
    """A lane's name above its stage, or above its enlarged picture."""

    def __init__(self, index: int, session: Session, hues: Hues) -> None:
        super().__init__()
        self.id = f"lane-{index + 1}"
        self.session = session
        self.node_count = len(session.world.rules.pids)
        self.panes = StagePanes(session, hues)
        self.panes.stage.look = Look(selecting=False, numbered=True)
        self._heading, self._picture = Lines(id="name"), LargePicture(self.panes.picture)
        self._rule = Lines(id="rule")

    def compose(self) -> ComposeResult:
        yield from (self._heading, *self.panes.compose(), self._picture, self._rule)

    def show_name(self, name: Line, summary: LaneSummary | None, columns: int) -> None:
        """Draw a rule with the name, and with what the stage may be too small to show."""
        waiting = summary.partition_status.waiting if summary else ()
        clients = summary.partition_status.clients if summary else ()
        stale = ", ".join(f"{each.who} read {each.answer}" for each in clients if each.stale)
        outside = ", ".join(self.session.outside(self.panes.selection.state))
        violation = find_violation(self.panes.selection.state)
        reason = f"{violation.caption}: {violation.explain()}" if violation else ""
        verb = "waits" if len(waiting) == 1 else "wait"
        facts = (
            (f"refused: {summary.refused[0]}" if summary and summary.refused else "", "bad"),
            (f"… {', '.join(waiting)} {verb}" if waiting else "", "warn"),
            (f"✗ {stale or reason}" if stale or reason else "", "bad"),
            (f"! outside the model: {outside}" if outside else "", "warn"),
        )
        cells = line(
            ("── ", "wire"),
            *name,
            *((f"  {make_visible(text)}", tag) for text, tag in facts if text),
        )
        cells = elide_line(cells, columns - 1)
        self._heading.show([line(*cells, (" " + "─" * (columns - line_width(cells) - 1), "wire"))])

    def place_panes(self, columns: int, rows: int, limit: int, pictured: bool) -> None:
        """Fill an area that has `limit` rows unless a question takes some."""
        heading, area = Region(0, 0, columns, rows).split_horizontal(1)
        if not _has_cards(self.node_count, columns):
            limit = min(limit, rows)  # equal nodes share a line rather than being cut off
        if pictured and self.session.protocol.pictures:
            plan = {"name": heading, "large-picture": area}
        else:
            plan = self.panes.make_plan(area, limit - 1, self.app.size.height, requests=False)
            plan["name"] = heading
        plan["rule"] = Region(columns + 1, 0, 1, rows)  # cropped off the last lane in a row
        self._rule.show([line(("│", "wire"))] * rows)
        self.place(plan)
        self._picture.fit_to_size()


class Board(Tiles):
    """Shows every lane's stage if all fit, else those that the step is about if they fit, and
    otherwise that of the selected lane.
    """

    def __init__(self, side_by_side: SideBySide, hues: Hues) -> None:
        super().__init__()
        self.id = "board"
        self._side_by_side = side_by_side
        self._turns = JoinedTurns(side_by_side)
        self.lanes = [
            LanePane(n, run, hues) for n, run in enumerate(side_by_side.sessions.values())
        ]
        self.chosen = 0
        self._followed = 0  # the position in the script for which a lane was last selected
        self.alone = ""
        """What fills the board: "cluster" for the selected lane, or "picture" for all pictures."""
        self._table = Lines(id="table")

    def compose(self) -> ComposeResult:
        yield from (self._table, *self.lanes)

    def on_mount(self) -> None:
        self.call_after_refresh(self._refuse_focus)

    def _refuse_focus(self) -> None:
        for pane in self.query(Lines):
            pane.can_focus = False  # so that the screen receives all keys

    @property
    def table_rows(self) -> int:
        return len(self.lanes) + 1

    def choose(self, by: int) -> None:
        """Select a later or an earlier lane."""
        self.chosen = (self.chosen + by) % len(self.lanes)

    def follow_step(self) -> None:
        """When the script has moved, select the main lane of its step, if that names one."""
        if self._followed != self._side_by_side.done:
            self._followed = self._side_by_side.done
            self.chosen = next(iter(self._list_featured()), self.chosen)

    def adopt_choice(self, other: Board) -> None:
        self.chosen = other.chosen
        self._followed = other._followed

    def _list_featured(self) -> list[int]:
        """Return the lanes that the current step is about, the main one first."""
        comparison = self._side_by_side
        if not comparison.done:
            return []
        names = list(comparison.sessions)
        step = comparison.comparison.step[comparison.done - 1]
        return [names.index(name) for name in step.list_subjects(names)]

    def maximise(self, pane: str) -> bool:
        """Toggle a value of `alone`. Return False if there is nothing to show."""
        found = pane != "picture" or any(lane.session.protocol.pictures for lane in self.lanes)
        if found:
            self.alone = "" if self.alone == pane else pane
        return found

    def find_lane(self, point: Offset) -> int | None:
        """Return the index of the lane whose row or stage is at a position on the screen."""
        row = point.y - self._table.region.y - 1
        if self._table.region.contains_point(point) and row >= 0:
            return row
        inside = (n for n, lane in enumerate(self.lanes) if lane.region.contains_point(point))
        return next(inside, None)

    def count_spare_rows(self, columns: int, limit: int) -> int:
        """Return how many of `limit` rows the lanes can do without, in the same arrangement."""
        rows = limit - self.table_rows
        grid, _ = self._arrange(columns, rows)
        each = _lane_columns(columns, grid.across)
        lined = (lane.node_count for lane in self.lanes if not _has_cards(lane.node_count, each))
        needed = max(ROOMY_LANE_ROWS, max(lined, default=0) + LINE_LANE_MARGIN)
        return max(rows - needed * grid.down - 1, 0)

    def _arrange(self, columns: int, rows: int) -> tuple[LaneGrid, list[int]]:
        """Return the grid, and the lanes that fill it."""
        every = list(range(len(self.lanes)))
        if self.alone == "picture":
            down = -(-len(every) // max(columns // PICTURE_COLUMNS, 1))
            return LaneGrid(-(-len(every) // down), down), every
        for shown in () if self.alone else (every, sorted(self._list_featured())):
            grid = choose_grid([self.lanes[index].node_count for index in shown], columns, rows)
            if grid != (1, 1) and self.chosen in shown:
                return grid, shown
        return LaneGrid(1, 1), [self.chosen]

    def redraw(self, columns: int, rows: int, limit: int, wave: Wave | None) -> None:
        """Show the current state, or that after a `wave`, in `rows`.

        The arrangement depends only on `limit`, the usual number of rows, so that a question moves
        no card: the last row of lanes takes up the difference, as long as it can.
        """
        comparison = self._side_by_side
        if wave is None:  # the table judges the step's result
            self._table.show(draw_lane_table(comparison, self.chosen, columns))
        grid, shown = self._arrange(columns, limit - self.table_rows)
        usual = max((limit - self.table_rows) // grid.down, 2)
        top = self.table_rows + (limit - self.table_rows > usual * grid.down)
        cramped = rows - top - usual * (grid.down - 1) < CARD_LANE_ROWS
        pitch = (rows - top) // grid.down if cramped else usual
        each = _lane_columns(columns, grid.across)
        across = each + LANE_GAP
        plan = {"table": Region(0, 0, columns, self.table_rows)}
        names = list(comparison.sessions)
        for cell, index in enumerate(shown):
            name = names[index]
            lane = self.lanes[index]
            row, column = divmod(cell, grid.across)
            y = top + row * pitch
            height = rows - y if row == grid.down - 1 else min(pitch, rows - y)
            if height > 1:
                plan[f"lane-{index + 1}"] = Region(
                    column * across, y, across - 1 if column < grid.across - 1 else each, height
                )
                since = self._turns.find_start(name)
                lane.panes.show_state(since, wave, index)
                lane.panes.diagram.follow(lane.panes.selection.state.step)  # without undone steps
                summary = comparison.rows[-1].views[name] if comparison.rows and not wave else None
                mark = "▶ " if index == self.chosen else ""
                lane.show_name(name_lane(index, name, mark), summary, each)
                lane.place_panes(each, height, usual, self.alone == "picture")
                lane.panes.redraw()
        self.place(plan)
