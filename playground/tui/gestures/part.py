"""What a gesture may ask of the screen, and the base class of all gestures."""

from __future__ import annotations

from typing import TYPE_CHECKING, Protocol

from playground.text.styled_text import Line
from playground.tui.session.narrator import ScriptNarrator
from playground.tui.session.open_session import OpenSession
from playground.views.selection import Selection

if TYPE_CHECKING:
    from playground.tui.gestures.gestures import Gestures


class PlayView(Protocol):
    """A screen that shows a session. Gestures know none of its widgets."""

    opened: OpenSession
    narrator: ScriptNarrator
    selection: Selection
    since: int
    """The step since which changes are marked."""

    @property
    def selected_step(self) -> int | None:
        """The step that the user is pointing at in the diagram."""

    @property
    def is_attended(self) -> bool:
        """Whether the user sees the session, and is neither typing nor in a dialog."""

    def sync(self, since: int | None = None) -> None:
        """Show the current state or the narrator's wave, marking changes after `since`."""

    def show_selection(self, pane: str = "") -> None:
        """Show a changed selection, in `pane` or wherever messages are selected."""

    def show_story(self) -> None:
        """Bring the narration into view."""

    def show_status(self) -> None:
        """Show the progress of a search, the speed of a run, and the valence."""

    def add_to_log(self, *lines: Line) -> None: ...

    def notice(self, text: str, wrong: bool = True) -> None:
        """Show a temporary notification."""


class Part:
    """A group of actions. Each `action_<id>` method implements one action."""

    def __init__(self, gestures: Gestures) -> None:
        self.gestures = gestures
        self.play = gestures.view
        self.screen = gestures.screen
        """For Textual's own services: timers, dialogs and messages."""
