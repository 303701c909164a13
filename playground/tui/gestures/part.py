"""The base class of the play screen's action handlers."""

from __future__ import annotations

from typing import TYPE_CHECKING, TypeVar

from textual.widget import Widget

if TYPE_CHECKING:
    from playground.tui.screens.play import Play

W = TypeVar("W", bound=Widget)


class Part:
    """A group of the play screen's actions. Each `action_<id>` method implements one action."""

    def __init__(self, play: Play) -> None:
        self.play = play

    def pane(self, kind: type[W]) -> W:
        """Return the visible pane of this class, which is the lecture screen's during a lecture."""
        return (self.play.lecture or self.play).query_one(kind)
