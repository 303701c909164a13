"""A screen that borrows actions of the play screen: a lecture or a comparison.

Borrowed actions are not among its bindings. A config file may have given one of their keys to an
action of the screen's own, which then takes precedence.
"""

from abc import abstractmethod
from collections.abc import Sequence
from typing import ClassVar

from textual import events, on

from playground.player.actions import (
    PLAY_ACTIONS,
    PlayAction,
    UserAction,
    action_for,
    available_actions,
)
from playground.tui.screens.command_screen import CommandScreen


class BorrowingScreen(CommandScreen):
    """Each key of the play screen either acts here, or says that it is not available."""

    BORROWED: ClassVar[Sequence[PlayAction]] = ()
    """Empty on a follower's screen, which takes no keys."""

    @abstractmethod
    async def borrow(self, action: PlayAction) -> None:
        """Run one of the borrowed actions."""

    @abstractmethod
    def describe_limit(self) -> str:
        """Say where the user is, and how to reach the play screen, as in "in a lecture; ..."."""

    def list_actions(self) -> Sequence[UserAction]:
        return [*self.ACTIONS, *self.BORROWED]

    def find_play_action(self, key: str) -> UserAction | None:
        """Return the play screen's action for a key that this screen does not use itself."""
        if not self.BORROWED or action_for(key, self.ACTIONS):
            return None
        id = action_for(key, PLAY_ACTIONS)
        return next((each for each in available_actions(PLAY_ACTIONS) if each.id == id), None)

    @on(events.Key)
    async def _handle_play_key(self, event: events.Key) -> None:
        if self.typing or (action := self.find_play_action(event.key)) is None:
            return
        event.stop()
        if action in self.BORROWED:
            await self.perform(action.id)
        else:
            self.inform(self.explain_absence(action))

    async def perform(self, action: str) -> None:
        if borrowed := next((each for each in self.BORROWED if each.id == action), None):
            await self.borrow(borrowed)
        else:
            await self.run_action(action)

    def explain_absence(self, action: UserAction) -> str:
        """Say that an action of the play screen has another key here, or is not available."""
        twin = next((each for each in self.ACTIONS if each.name == action.name), None)
        if twin is not None and twin.pressed:
            return f"here, the key for {twin.label!r} is {twin.key}"
        return self.describe_unavailable(action.label)

    def describe_unavailable(self, label: str) -> str:
        return f"{label!r} is not available {self.describe_limit()}"
