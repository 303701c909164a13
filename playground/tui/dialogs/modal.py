"""The base class of modal dialogs."""

from __future__ import annotations

from textual.await_complete import AwaitComplete
from textual.screen import ModalScreen, ScreenResultType


class Modal(ModalScreen[ScreenResultType]):
    """A dialog that closes only once. Otherwise a queued second click or key press would also close
    the screen below it.
    """

    def on_mount(self) -> None:
        """Clear old notifications, which would cover the dialog."""
        self.app.clear_notifications()

    def dismiss(self, result: ScreenResultType | None = None) -> AwaitComplete:
        return super().dismiss(result) if self.app.screen is self else AwaitComplete()
