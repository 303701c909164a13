"""Every use of Textual's private API, each with the reason why no public API serves.

Any release of Textual may change these names, so `pyproject.toml` allows only tested releases.
`tests/tui/test_textual_internals.py` rejects such names in all other modules.
"""

from __future__ import annotations

import codecs
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import TYPE_CHECKING, Any

from textual._context import active_message_pump
from textual.app import App
from textual.dom import DOMNode
from textual.geometry import NULL_SPACING
from textual.layout import DockArrangeResult
from textual.scroll_view import ScrollView
from textual.strip import Strip
from textual.worker import WorkerFailed, get_current_worker

if TYPE_CHECKING:
    from rich.console import RenderableType
    from textual._xterm_parser import XTermParser
    from textual.app import ComposeResult
    from textual.driver import Driver
    from textual.geometry import Region, Size
    from textual.message import Message
    from textual.notifications import Notification
    from textual.screen import Screen
    from textual.widget import Widget


class HookedApp(App[int]):
    """An app with hooks for two events that Textual does not announce."""

    def report_crash(self, error: Exception) -> None:
        """Called with the unhandled exception that ends the app."""

    def notification_removed(self, notification: Notification) -> None:
        """Called when a notification has expired or was dismissed."""

    def _fatal_error(self) -> None:
        """Omit the traceback with local variables, which no setting of Textual turns off."""
        self.panic()

    def panic(self, *renderables: RenderableType) -> None:
        """Report the error. If its input thread fails, Textual passes only a traceback to print."""
        if self._exception is None:
            text = "".join(part.text for each in renderables for part in self.console.render(each))
            self._exception = RuntimeError(f"the screen has failed\n{text}")
        self.report_crash(self._exception)
        super().panic()

    def _unnotify(self, notification: Notification, refresh: bool = True) -> None:
        """Call the hook. Textual posts no message when a click dismisses a notification."""
        super()._unnotify(notification, refresh)
        self.notification_removed(notification)


FALLBACKS: dict[str, Callable[..., Any]] = {
    "render_lines": lambda crop: [Strip.blank(crop.width)] * crop.height,
    "arrange": lambda *_, **__: DockArrangeResult([], set(), NULL_SPACING),
    "get_content_height": lambda *_: 1,
    "_size_updated": lambda *_, **__: False,
}
"""The methods through which a frame calls a widget, and their results if the widget raises."""


class GuardedApp(HookedApp):
    """An app that passes exceptions to `handle_error`, and goes on.

    Textual has no such mode. It ends the app, and before that the message loop of the widget that
    raised. One widget that cannot be drawn also costs the whole frame, with its notifications.

    So exceptions are caught in three places: where a message is dispatched to the app or a widget,
    in the methods that a frame calls (`FALLBACKS`), and in Textual's own `_handle_exception`.
    """

    _is_looping = False
    """Whether the app's message loop runs. Before and after it, an exception ends the app."""

    def handle_error(self, error: Exception, source: DOMNode) -> None:
        """Called with an exception from a handler, timer, worker or frame of `source`."""
        self.crash_with(error)

    def crash_with(self, error: Exception) -> None:
        """End the app, as Textual does after any exception."""
        super()._handle_exception(error)

    @contextmanager
    def guard(self, source: DOMNode) -> Iterator[None]:
        """Pass an exception in the block to `handle_error`."""
        try:
            yield
        except Exception as error:  # noqa: BLE001 - it is reported
            self.handle_error(error, source)

    async def _process_messages_loop(self) -> None:
        self._is_looping = True
        try:
            await super()._process_messages_loop()
        finally:
            self._is_looping = False

    async def _dispatch_message(self, message: Message) -> None:
        if not self._is_looping:
            await super()._dispatch_message(message)
            return
        with self.guard(self):
            await super()._dispatch_message(message)

    def _handle_exception(self, error: Exception) -> None:
        """Take the exceptions of timers, idle handlers and workers, which end no message loop."""
        if not self._is_looping:  # the app could not start, or is ending
            self.crash_with(error)
        elif isinstance(error, WorkerFailed):
            # Its `error` is declared as a BaseException, but a worker catches only Exception.
            self.handle_error(error.error, get_current_worker().node)  # type: ignore[arg-type]
        else:
            source = active_message_pump.get(self)
            self.handle_error(error, source if isinstance(source, DOMNode) else self)

    def _register_child(
        self, parent: DOMNode, child: Widget, before: int | None, after: int | None
    ) -> None:
        """Guard a new screen or widget, by shadowing its methods with instance attributes.

        A base class would not reach the widgets that Textual itself defines. The guards call the
        original methods through the widget's class.
        """
        attributes = vars(child)
        attributes["_dispatch_message"] = partial(self._dispatch_to, child)
        attributes["compose"] = partial(self._compose_children, child)
        for name in FALLBACKS:
            attributes[name] = partial(self._call_or_fall_back, child, name)
        super()._register_child(parent, child, before, after)

    async def _dispatch_to(self, widget: Widget, message: Message) -> None:
        with self.guard(widget):
            await type(widget)._dispatch_message(widget, message)

    def _compose_children(self, widget: Widget) -> ComposeResult:
        """Compose a widget, and after an error keep the children that it has yielded so far.

        A screen gets its container for notifications only if composing ends normally.
        """
        with self.guard(widget):
            yield from type(widget).compose(widget)

    def _call_or_fall_back(self, widget: Widget, name: str, *args: Any, **kwargs: Any) -> Any:
        try:
            return getattr(type(widget), name)(widget, *args, **kwargs)
        except Exception as error:  # noqa: BLE001 - it is reported
            self.handle_error(error, widget)
            return FALLBACKS[name](*args, **kwargs)


class HookedScrollView(ScrollView):
    """A scroll view without scrollbars, and with a hook for every layout."""

    def laid_out(self, resized: bool) -> None:
        """Called whenever a layout has given the widget its size."""

    def repaint(self, *regions: Region) -> None:
        """Repaint these regions in the next frame. `refresh` takes two more messages to do so."""
        self._set_dirty(*regions)
        screen = self.screen
        screen._dirty_widgets.add(self)
        screen.check_idle()

    def repaint_with_layout(self) -> None:
        """Repaint the widget in the frame of the current layout. `refresh` waits for the next."""
        self._set_dirty()
        self.screen._compositor.update_widgets({self})

    def _refresh_scrollbars(self) -> None:
        """Do nothing. Textual would mount a scrollbar even of size 0, and lay out the screen again
        whenever the content begins or ceases to fit.
        """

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


def configure_terminal_input(kitty_keys: bool) -> None:
    """Adjust Textual's driver for Linux and macOS, which has no settings for this."""
    if sys.platform == "win32":
        return
    from textual.drivers import linux_driver

    names = vars(linux_driver)
    # Beyond column 95, an X10 mouse report is not valid UTF-8, which would end the input thread.
    decoder = partial(codecs.getincrementaldecoder("utf-8"), errors="replace")
    names["getincrementaldecoder"] = lambda _encoding: decoder
    # With the kitty keyboard protocol, Textual misreads input methods and ctrl keys on non-Latin
    # layouts, so none of its features is requested. Textual's own variable would also turn off the
    # parser of ordinary keys with modifiers.
    if not kitty_keys:
        names.update({name: 0 for name in names if name.startswith("KITTY_")})


def create_input_parser() -> XTermParser:
    """Return the parser that turns terminal input into events. No public module exports it."""
    from textual._xterm_parser import XTermParser  # not needed before a driver starts

    return XTermParser()
