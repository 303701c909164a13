"""Notices that neither pile up nor leave traces."""

from __future__ import annotations

from time import monotonic
from typing import Any

from textual.app import App
from textual.notifications import Notification

MOMENT = 0.02
"""Seconds that Textual needs to take a notice down."""


class Notices(App[int]):
    def __init__(self) -> None:
        super().__init__()
        self._noticed: dict[str, float] = {}  # until when each notice is up

    def notify(self, message: str, *, timeout: float | None = None, **how: Any) -> None:
        """One that is up already is not put up again.  Those that fill a small screen leave their
        traces when they go: Textual does not redraw what was below them."""
        gone = self.NOTIFICATION_TIMEOUT if timeout is None else timeout
        now = monotonic()
        self._noticed = {text: end for text, end in self._noticed.items() if end > now}
        if message in self._noticed:
            return
        self._noticed[message] = now + gone
        super().notify(message, timeout=timeout, **how)
        self.set_timer(gone + MOMENT, self._redraw)

    def _unnotify(self, notification: Notification, refresh: bool = True) -> None:
        """It was clicked away, or its time is over: then it may come again."""
        super()._unnotify(notification, refresh)
        self._noticed.pop(notification.message, None)
        self.set_timer(MOMENT, self._redraw)

    def clear_notifications(self) -> None:
        """Those that are up; what they say may be said again."""
        self._noticed.clear()
        super().clear_notifications()

    def _redraw(self) -> None:
        if self.screen_stack:  # it may be about to end
            self.screen.refresh()
