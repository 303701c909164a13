"""Every use of Textual's private API, each with the reason why no public API serves.

Any release of Textual may change these names, so `pyproject.toml` allows only tested releases.
`tests/tui/test_textual_internals.py` rejects such names in all other modules.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from textual.app import App
from textual.scroll_view import ScrollView

if TYPE_CHECKING:
    from textual._xterm_parser import XTermParser
    from textual.driver import Driver
    from textual.geometry import Size
    from textual.notifications import Notification
    from textual.screen import Screen
    from textual.strip import Strip
    from textual.widget import Widget


class HookedApp(App[int]):
    """An app with hooks for two events that Textual does not announce."""

    if not hasattr(App, "native_ansi_color"):  # added in Textual 8.2.5
        native_ansi_color = property(lambda app: app.ansi_color)

    def report_crash(self, error: Exception) -> None:
        """Called with the unhandled exception that ends the app."""

    def notification_removed(self, notification: Notification) -> None:
        """Called when a notification has expired or was dismissed."""

    def _fatal_error(self) -> None:
        """Omit the traceback with local variables, which no setting of Textual turns off."""
        if self._exception is not None:
            self.report_crash(self._exception)
        self.panic()

    def _unnotify(self, notification: Notification, refresh: bool = True) -> None:
        """Call the hook. Textual posts no message when a click dismisses a notification."""
        super()._unnotify(notification, refresh)
        self.notification_removed(notification)


class HookedScrollView(ScrollView):
    """A scroll view with a hook for every layout."""

    def laid_out(self, resized: bool) -> None:
        """Called whenever a layout has given the widget its size."""

    def _size_updated(
        self, size: Size, virtual_size: Size, container_size: Size, layout: bool = True
    ) -> bool:
        """Call the hook. Textual may omit `Resize` and `Show` events if it has looked up a
        widget's position since the last layout.
        """
        before = self.outer_size
        updated = super()._size_updated(size, virtual_size, container_size, layout)
        self.laid_out(self.outer_size != before)
        return updated


def unhandled_exception(app: App[Any]) -> Exception | None:
    """Return the exception that ended an app. `App.run` only prints it and sets a return code."""
    return app._exception


def make_replaceable(screen: Screen[Any]) -> None:
    """Let `switch_screen` replace the default screen.

    It pops a result callback, which only `push_screen` adds, and that needs a screen below.
    """
    screen._push_result_callback(screen, None)


def apply_ansi_theme(app: App[Any]) -> None:
    """Translate ANSI colours as the current theme does.

    The public way, assigning `App.theme`, also parses all style sheets again.
    """
    app._refresh_truecolor_filter(app.ansi_theme)


def forget_arrangement(container: Widget) -> None:
    """Make the next layout ask a container's `Layout` again.

    `refresh(layout=True)` keeps the cached result while the size and the children are the same.
    """
    container._clear_arrangement_cache()


def count_unsent_writes(app: App[Any]) -> int:
    """Return the number of writes that wait for the terminal. Drivers report no back pressure."""
    writer = getattr(app._driver, "_writer_thread", None)
    waiting = getattr(writer, "_queue", None)
    return waiting.qsize() if waiting is not None else 0


def render_rows(screen: Screen[Any]) -> list[Strip]:
    """Render a whole screen. The public `export_screenshot` returns only SVG."""
    return screen._compositor.render_strips()


def set_terminal_size(driver: Driver, size: Size) -> None:
    """Set the size that `App.size` reads from its driver. It has no setter."""
    driver._size = size.width, size.height


def create_input_parser() -> XTermParser:
    """Return the parser that turns terminal input into events. No public module exports it."""
    from textual._xterm_parser import XTermParser  # not needed before a driver starts

    return XTermParser()
