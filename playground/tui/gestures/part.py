"""What a gesture may ask of the screen, and the base class of all gestures."""

from collections.abc import Callable, Coroutine
from typing import Any, Protocol

from textual.screen import Screen
from textual.worker import WorkType

from playground.player.narrator import ScriptNarrator
from playground.player.open_session import OpenSession
from playground.text.styled_text import Line
from playground.views.selection import Selection


class PlayView(Protocol):
    """A screen that shows a session. Gestures know none of its widgets."""

    opened: OpenSession
    narrator: ScriptNarrator
    selection: Selection
    since: int
    """The step since which changes are marked."""

    @property
    def screen(self) -> Screen[Any]:
        """The provider of Textual's own services: timers, dialogs and messages."""

    @property
    def gone(self) -> bool:
        """Whether the screen is being closed. Its panes are removed first."""

    @property
    def selected_step(self) -> int | None:
        """The step that the user is pointing at in the diagram."""

    @property
    def is_attended(self) -> bool:
        """Whether the user sees the session, and is neither typing nor in a dialog."""

    @property
    def lists_messages(self) -> bool:
        """Whether the messages are shown as a table, which always marks the current one."""

    @property
    def explains_idle(self) -> bool:
        """Whether the screen says that nothing is in flight, and why. No notice repeats that."""

    async def perform(self, action: str) -> None:
        """Run an action as its key would."""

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
        """Show a temporary notification: as a warning if something went `wrong`."""


class GesturePart:
    """A group of actions. Each `action_<id>` method implements one action."""

    def __init__(self, play: PlayView) -> None:
        self.play = play
        self.screen = play.screen
        self.opened = play.opened
        self.session = play.opened.session

    def report(self, wrong: str | None) -> None:
        """Show an error message, if there is one."""
        if wrong:
            self.play.notice(wrong)

    def run_in_background(self, job: Callable[[], Coroutine[Any, Any, None]]) -> None:
        """Run a search as a worker of the screen, so that it ends with the screen."""
        work: WorkType[None] = job
        self.screen.run_worker(work, description="search")
