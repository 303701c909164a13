"""The base class of modal dialogs."""

from textual import on
from textual.await_complete import AwaitComplete
from textual.screen import ModalScreen, ScreenResultType

from playground.tui.widgets.bars import Buttons


class Modal(ModalScreen[ScreenResultType]):
    """A dialog that closes only once. Otherwise a queued second click or key press would also close
    the screen below it.
    """

    def on_mount(self) -> None:
        """Clear old notifications, which would cover the dialog."""
        self.app.clear_notifications()

    @on(Buttons.Pressed)
    async def _handle_press(self, event: Buttons.Pressed) -> None:
        event.stop()
        await self.run_action(event.action)

    def recover(self) -> None:
        """Close after an internal error, since the dialog may be left half built."""
        self.dismiss()

    def dismiss(self, result: ScreenResultType | None = None) -> AwaitComplete:
        return super().dismiss(result) if self.app.screen is self else AwaitComplete()
