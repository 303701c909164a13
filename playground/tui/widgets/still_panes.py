"""Gives a lecture's stage and picture places that they keep from step to step.

On the script, the division depends only on the screen and the whole script, never on the state. It
is made once for the states of a rehearsal: the cards get the most rows that any of them needs, and
so does the band below the stage, which holds the protocol's picture. The stage has a history if the
rest is enough for one. Off the script, it also gets the rows that the band leaves blank.
"""

from collections.abc import Sequence
from contextlib import suppress

from textual.geometry import Region, Size

from playground.session.state import State
from playground.tui.widgets.picture import TITLE_ROW
from playground.tui.widgets.stage import CAPTION_ROWS
from playground.tui.widgets.stage_panes import (
    HISTORY_SCREEN_ROWS,
    MAX_GIVEN_PICTURE_ROWS,
    StagePanes,
)
from playground.tui.widgets.stage_plan import (
    MIN_REQUEST_ROWS,
    MIN_STAGE_ROWS,
    Plan,
    choose_still_band,
)
from playground.views.node_view import NodeViews
from playground.views.stage.card_row import arrange_cards
from playground.views.stage.layout import FLIGHT_ROWS, count_history_rows, count_present_rows
from playground.views.stage.scene import group_sends


class StillPanes:
    def __init__(
        self, panes: StagePanes, states: Sequence[State], room: Size, screen_rows: int
    ) -> None:
        """Divide the `room` above the narration. Without `states`, the picture may grow freely."""
        self._panes = panes
        self.room = room
        self._screen_rows = screen_rows
        nodes = max(len(state.world.rules.pids) for state in (panes.selection.state, *states))
        self._has_cards = arrange_cards(nodes, room.width, 1) is not None
        picture_rows = self._reserve(states)
        is_tall = screen_rows >= HISTORY_SCREEN_ROWS
        history_rows = count_history_rows(nodes, room.width)
        if panes.is_picture_first:
            most = min(MAX_GIVEN_PICTURE_ROWS, max(room.height - MIN_STAGE_ROWS, 0))
            self._band = min(picture_rows, most)
        else:
            least = history_rows if is_tall else count_present_rows(nodes, room.width)
            self._band = choose_still_band(room.height, picture_rows, least, is_tall)
        self._stage_rows = room.height - self._band
        # On a low screen, a history must leave the messages their usual rows.
        spare = 0 if is_tall or not self._has_cards else CAPTION_ROWS
        self._has_history = self._stage_rows >= history_rows + spare
        self._limit = self._stage_rows - self._count_kept_rows(states)
        # A crowd would be rearranged on a taller stage, and free play has no narration to give up.
        self._may_grow = bool(states) and self._has_cards

    def _count_kept_rows(self, states: Sequence[State]) -> int:
        """Return the rows that the cards leave to a caption, unless the band can lend them.

        It does so only if the script has few messages, which would leave those rows blank.
        """
        if not (self._has_history and self._has_cards):
            return 0
        if not (states and self._band):
            return CAPTION_ROWS
        wires = max(len(group_sends(state.flights.values())) for state in states)
        return CAPTION_ROWS - min(max(FLIGHT_ROWS - wires, 0), CAPTION_ROWS)

    def _reserve(self, states: Sequence[State]) -> int:
        """Size the cards and the table's columns for all states, and return the picture's rows."""
        panes = self._panes
        views = NodeViews()
        if states:
            with suppress(Exception):  # a protocol's error is reported at the step that has it
                for state in states:
                    panes.stage.reserve(views.of(state, state), self.room.width)
                return panes.picture.reserve(states, self.room.width)
        return self.room.height if panes.picture.drawings else 0

    def _measure_stage(self, limit: int) -> int:
        """Choose the layout of a drawing of at most `limit` rows, and return its least height."""
        stage = self._panes.stage
        self._panes.set_history(self._has_history, self._screen_rows)
        return stage.measure_rows(self.room.width, limit + stage.caption_rows) - stage.caption_rows

    def _measure_picture(self) -> tuple[int, int]:
        return self._panes.picture.measure_size(self.room.width) if self._band else (0, 0)

    def count_picture_rows(self) -> int:
        """Return the rows of the band that the picture uses now."""
        _, rows = self._measure_picture()
        return min(rows, self._band)

    def fit_stage(self, rows: int) -> int:
        """Lay out the stage, and return its height if it shares `rows` and has no caption."""
        least = self._measure_stage(self._limit)
        return min(max(rows - self._band, least), self._stage_rows, rows)

    def make_plan(self, area: Region) -> Plan:
        """Place a stage that has `held_rows` above the picture."""
        stage = self._panes.stage
        rows = min(stage.held_rows, area.height - self.count_picture_rows())
        rows = max(rows, stage.count_needed_rows(area.width))
        return self._panes.fill_band(area, rows, False, self._measure_picture())

    def make_unnarrated_plan(self, area: Region, steady_rows: int, requests: bool) -> Plan:
        """Place the panes above a status. The area has `steady_rows` even below a violation."""
        picture = self._measure_picture()
        _, below = picture
        if requests:
            below = max(below, len(self._panes.selection.state.requests) + TITLE_ROW)
        limit = self._limit
        rows = min(self._stage_rows + CAPTION_ROWS, area.height - self._band)
        if self._may_grow:
            untitled = max(below - TITLE_ROW, 0)
            limit += max(steady_rows - untitled - CAPTION_ROWS - self._stage_rows, 0)
            rows = max(rows, area.height - below)
        least = self._measure_stage(limit)
        rows = max(rows, min(least, limit) + CAPTION_ROWS)
        if not self._band:
            rows = min(rows, area.height - MIN_REQUEST_ROWS) if requests else area.height
        return self._panes.fill_band(area, rows, requests, picture)
