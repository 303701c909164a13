"""The pane with a protocol's pictures, such as a table of ballots against acceptors."""

from __future__ import annotations

from typing import ClassVar

from playground.session.session import Session
from playground.session.state import State
from playground.text.styled_text import Line
from playground.tui.keys.actions import key_of
from playground.tui.widgets.lines import Lines
from playground.views.pictures import (
    drawings,
    fit_pictures,
    is_truncated,
    split_wide_tables,
    stack_pictures,
)


class PicturePane(Lines):
    """Shows the current pictures with their changes marked.

    If they are too tall, it shows only the most important rows, unless it has focus.
    """

    RULED: ClassVar[bool] = False

    def __init__(self, session: Session) -> None:
        about = (picture.name.replace("_", " ") for picture in session.protocol.pictures)
        super().__init__(id="picture", title=" · ".join(about))
        self._session = session
        self._moments = session.state, session.state
        self.whole: list[Line] = []

    def draw(self, before: State, state: State) -> None:
        """Show the pictures of `state`, marking changes since `before`."""
        self._moments = before, state
        self.fit_to_size()

    def fit_to_size(self) -> None:
        if self.hidden or not self.columns:
            return
        before, state = self._moments
        pictures = drawings(self._session, before, state)
        self.whole = stack_pictures(pictures, self.columns)
        parts = split_wide_tables(pictures, self.columns)
        if self.has_focus:
            lines = stack_pictures(parts, self.columns)
            hint = f"↓ shows all {len(lines)} rows" if len(lines) > self.rows else ""
        else:
            tall = len(self.whole) > self.rows
            lines = fit_pictures(pictures, self.columns, self.rows)[0] if tall else self.whole
            cut = tall or len(parts) > len(pictures) or is_truncated(self.whole)
            hint = f"{key_of('picture')} shows all" if cut else ""
        self.show(lines)
        self.set_title(self._title, hint)

    def watch_has_focus(self, has_focus: bool) -> None:
        super().watch_has_focus(has_focus)
        self.fit_to_size()
