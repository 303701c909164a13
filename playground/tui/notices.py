"""Notifications that are deduplicated and leave no artefacts on the screen."""

from __future__ import annotations

from time import monotonic
from typing import Any

from textual.notifications import Notification

from playground.tui.textual_internals import GuardedApp

REDRAW_DELAY = 0.02
"""The time in seconds that Textual needs to remove a notification."""


class Notices(GuardedApp):
    def __init__(self) -> None:
        super().__init__()
        self._noticed: dict[str, float] = {}  # when each notification expires

    def notify(self, message: str, *, timeout: float | None = None, **how: Any) -> None:
        """Show a notification unless it is already visible.

        Redraw after it expires, because Textual does not repaint what it covered on a small screen.
        """
        gone = self.NOTIFICATION_TIMEOUT if timeout is None else timeout
        now = monotonic()
        self._noticed = {text: end for text, end in self._noticed.items() if end > now}
        if message in self._noticed:
            return
        self._noticed[message] = now + gone
        super().notify(message, timeout=timeout, **how)
        self.set_timer(gone + REDRAW_DELAY, self._redraw)

    def notification_removed(self, notification: Notification) -> None:
        """Forget a dismissed or expired notification, so that it can be shown again."""
        self._noticed.pop(notification.message, None)
        self.set_timer(REDRAW_DELAY, self._redraw)

    def clear_notifications(self) -> None:
        """Remove all notifications, so that they can be shown again."""
        self._noticed.clear()
        super().clear_notifications()

    def _redraw(self) -> None:
        if self.screen_stack:  # it may be about to end
            self.screen.refresh()
