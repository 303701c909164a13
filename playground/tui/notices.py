"""Notifications that are deduplicated and leave no artefacts on the screen."""

from time import monotonic
from typing import Any

from textual.notifications import Notification

from playground.text.styled_text import quote_code
from playground.tui.textual_internals import GuardedApp

REDRAW_DELAY = 0.02
"""The time in seconds that Textual needs to remove a notification."""


class Notices(GuardedApp):
    def __init__(self) -> None:
        super().__init__()
        self._expiries: dict[str, float] = {}  # of the visible notifications, by their text

    def notify(self, message: str, *, timeout: float | None = None, **how: Any) -> None:
        """Show a notification unless it is already visible.

        Redraw after it expires, because Textual does not repaint what it covered on a small screen.
        """
        message = quote_code(message)
        seconds = self.NOTIFICATION_TIMEOUT if timeout is None else timeout
        now = monotonic()
        self._expiries = {text: end for text, end in self._expiries.items() if end > now}
        if message in self._expiries:
            return
        self._expiries[message] = now + seconds
        super().notify(message, timeout=timeout, **how)
        self.set_timer(seconds + REDRAW_DELAY, self._redraw)

    def notification_removed(self, notification: Notification) -> None:
        """Forget a dismissed or expired notification, so that it can be shown again."""
        self._expiries.pop(notification.message, None)
        self.set_timer(REDRAW_DELAY, self._redraw)

    def clear_notifications(self) -> None:
        """Remove all notifications, so that they can be shown again."""
        self._expiries.clear()
        super().clear_notifications()

    def _redraw(self) -> None:
        if self.screen_stack:  # it may be about to end
            self.screen.refresh()
