"""The pane with a protocol's pictures, such as a table of ballots against acceptors."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import ClassVar

from playground.protocol.pictures import Drawing, Table
from playground.session.session import Session
from playground.session.state import State
from playground.text.styled_text import Line, justify, line, line_width, plain_text, width
from playground.tui.keys.actions import key_of
from playground.tui.widgets.lines import FRAME_COLUMNS, Lines
from playground.views.open_question import hide_conclusions
from playground.views.pictures import (
    Drawings,
    count_kept_pictures,
    draw_state,
    fit_pictures,
    split_wide_tables,
    stack_pictures,
    stack_rows,
)
from playground.views.tables import measure_columns, split_table, widen_columns
from playground.views.violation import find_violation


class PicturePane(Lines):
    """Shows the current pictures with their changes marked.

    If they are too tall, it shows only the most important rows, unless it has focus.
    """

    HEADED: ClassVar[bool] = True
    RULED: ClassVar[bool] = False
    EDGED: ClassVar[bool] = False

    def __init__(self, session: Session) -> None:
        self._names = [picture.name.replace("_", " ") for picture in session.protocol.pictures]
        super().__init__(id="picture", title=" · ".join(self._names))
        self._session = session
        self._state: State | None = None
        self._current: list[Drawing] = []  # the pictures of that state, with nothing hidden
        self.drawings: Drawings = ()  # each picture now, paired with its earlier form
        self._whole: list[Line] = []  # the cached lines of the unabridged pictures
        self._is_whole_cut = False  # whether a text or a column did not fit into those lines
        self._whole_columns = 0  # the width for which they were drawn; 0 if there are none
        self._fitted: object = None  # the drawings, the size and the focus of the lines on screen
        self._widths: list[list[int]] = [[] for _ in session.protocol.pictures]  # see `reserve`
        self.blamed: frozenset[str] = frozenset()
        """The nodes that the violation names."""
        self.key = key_of("picture")
        """The key that shows all of an abridged picture."""

    def reserve(self, states: Sequence[State], columns: int) -> int:
        """Give each column of a table the width that it needs in any of these states.

        Return the greatest height of a pane of `columns` in these states.
        """
        room = columns - FRAME_COLUMNS
        pictures = self._session.protocol.pictures
        series = [[draw_state(picture, state) for state in states] for picture in pictures]
        self._widths = [measure_columns(t for t in each if isinstance(t, Table)) for each in series]
        self._whole_columns = 0
        self._fitted = None
        moments = ([(now, now) for now in moment] for moment in zip(*series, strict=True))
        return max((len(stack_rows(moment, room)) + 1 for moment in moments), default=0)

    def _widen(self, columns: int) -> Drawings:
        """Return the drawings, with the reserved widths in each table that then fits."""
        pairs = zip(self.drawings, self._widths, strict=False)
        return [(_widen_table(now, widths, columns), then) for (now, then), widths in pairs]

    def draw(self, before: State, state: State, asking: bool = False) -> None:
        """Take the pictures of `state`, marking changes since `before`. Then call `fit_to_size`."""
        pictures = self._session.protocol.pictures
        if before is self._state:  # as after every single step
            earlier = self._current
        else:
            earlier = [draw_state(picture, before) for picture in pictures]
        self._current = [draw_state(picture, state) for picture in pictures]
        self._state = state
        violation = find_violation(state)
        self.blamed = violation.nodes if violation else frozenset()
        drawings = [*zip(self._current, earlier, strict=True)]
        if asking:
            drawings = [(hide_conclusions(now), hide_conclusions(then)) for now, then in drawings]
        if drawings != self.drawings:
            self.drawings = drawings
            self._whole = []
            self._whole_columns = 0

    def measure_size(self, columns: int) -> tuple[int, int]:
        """Return the width and the height of the whole pictures in a pane of at most `columns`."""
        lines = self._stack(columns - FRAME_COLUMNS)
        height = len(lines) + 1 if lines else 0  # with the header
        return max([len(" · ".join(self._names)), *map(line_width, lines)]), height

    def _stack(self, columns: int) -> list[Line]:
        """Return the unabridged pictures, drawing them only if those in the cache do not suit."""
        if self._whole_columns != columns and not self._fits(columns):
            rows = stack_rows(self._widen(columns), columns)
            self._whole = [row.cells for row in rows]
            self._is_whole_cut = any(row.is_cut for row in rows)
            self._whole_columns = columns
        return self._whole

    def _fits(self, columns: int) -> bool:
        """Return whether the lines were drawn for a wider pane, and also suit this one."""
        return max(map(line_width, self._whole), default=0) <= columns <= self._whole_columns

    def head(self) -> Line:
        return justify(line((self._title, "title")), line((self._remark, "dim")), self.columns)

    def fit_to_size(self) -> None:
        if self.hidden or not self.columns:
            return
        pictures = self.drawings
        fitted = pictures, self.blamed, self.outer_size, self.has_focus
        if fitted == self._fitted:  # as after most steps
            return
        self._fitted = fitted
        whole = self._stack(self.columns)
        parts = split_wide_tables(pictures, self.columns)
        shown = len(pictures)
        if self.has_focus:
            lines = stack_pictures(parts, self.columns)
            hint = f"↓ shows all {len(lines)} rows" if len(lines) > self.rows else ""
        else:
            lines = whole
            is_too_tall = len(whole) > self.rows
            if is_too_tall:
                widened = self._widen(self.columns)
                lines, _ = fit_pictures(widened, self.columns, self.rows, self.blamed)
                shown = count_kept_pictures(widened, self.columns, self.rows)
            cut = is_too_tall or len(parts) > len(pictures) or self._is_whole_cut
            hint = f"{self.key} shows all" if cut else ""
        self.show(lines)
        title = " · ".join(self._names[:shown])
        remark = f"{self._find_legend(lines)}   {hint}".strip()
        self.set_title(title, remark if width(f"{title}   {remark}") <= self.columns else hint)

    def _find_legend(self, lines: Sequence[Line]) -> str:
        """Return what a caption says about "?", if that mark is in view."""
        captions = "\n".join(picture.doc for picture in self._session.protocol.pictures)
        legend = re.search(r"(?<= )\? [^,.]+", captions)
        is_used = any("?" in plain_text(each) for each in lines)
        return " ".join(legend[0].split()) if legend and is_used else ""

    def watch_has_focus(self, has_focus: bool) -> None:
        super().watch_has_focus(has_focus)
        self.fit_to_size()


def _widen_table(drawing: Drawing, widths: Sequence[int], columns: int) -> Drawing:
    if not (widths and isinstance(drawing, Table) and drawing.rows):
        return drawing
    wide = widen_columns(drawing, widths)
    return wide if len(split_table(wide, columns)) == 1 else drawing
