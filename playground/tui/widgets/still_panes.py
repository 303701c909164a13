"""Gives a lecture's stage and picture places that they keep from step to step.

The division depends only on the screen and on the whole script, never on the current state. It is
made once for the states of a rehearsal: the cards get the most rows that any of them needs, and so
does the *band* below the stage, which holds the protocol's picture. The stage has a history if the
rest is enough for one. The space-time diagram is shown only when it is maximised.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress

from textual.geometry import Region, Size

from playground.session.state import State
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
        self._lent_rows = self._count_lent_rows(states)

    def _count_lent_rows(self, states: Sequence[State]) -> int:
        """Return the rows that the band lends to a caption, so that the cards can have as many.

        The caption would else take the last rows for messages, which few messages leave blank.
        """
        if not (states and self._band and self._has_history and self._has_cards):
            return 0
        wires = max(len(group_sends(state.flights.values())) for state in states)
        return min(max(FLIGHT_ROWS - wires, 0), CAPTION_ROWS)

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

    def _measure_stage(self) -> int:
        """Choose the stage's layout, and return the rows that it asks for."""
        stage = self._panes.stage
        self._panes.set_history(self._has_history, self._screen_rows)
        limit = self._stage_rows
        if self._has_history and self._has_cards:
            # So a selection finds room without shortening the cards.
            limit -= CAPTION_ROWS - self._lent_rows
        return stage.measure_rows(self.room.width, limit + stage.caption_rows)

    def make_plan(self, area: Region, requests: bool) -> Plan:
        """Place the panes in an area, which differs from the room below notes or off the script.

        Rows beyond the room go to the caption, then to the band. Missing ones are the band's.
        """
        least = self._measure_stage()
        if not (self._band or requests):
            return {"stage": area}
        caption_rows = self._panes.stage.caption_rows
        lent = min(self._lent_rows, caption_rows)
        rows = min(self._stage_rows + caption_rows, area.height - self._band)
        rows = max(rows, min(least, self._stage_rows + lent))
        if requests and not self._band:
            rows = min(rows, area.height - MIN_REQUEST_ROWS)
        picture = self._panes.picture.measure_size(area.width) if self._band else (0, 0)
        return self._panes.fill_band(area, rows, requests, picture)
