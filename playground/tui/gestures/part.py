"""The base class of the play screen's action handlers."""

from __future__ import annotations

from typing import TYPE_CHECKING, TypeVar

from textual.widget import Widget

if TYPE_CHECKING:
    from playground.tui.screens.play import Play

W = TypeVar("W", bound=Widget)


class Part:
    """A part of the play screen.  Its methods `action_…` are actions of the registry."""

    def __init__(self, play: Play) -> None:
        self.play = play

    def pane(self, kind: type[W]) -> W:
        """Return the queue, nodes or diagram that the user sees: in a lecture, the lecture's."""
        return (self.play.lecture or self.play).query_one(kind)
