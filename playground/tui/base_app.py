"""The base class of the app, which handles keys, themes, warnings and the clipboard."""

import asyncio
import gc
import os
import subprocess
import warnings
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from functools import partial
from importlib import import_module
from typing import Any

from textual import events
from textual.app import App, SystemCommand
from textual.filter import LineFilter
from textual.screen import Screen

from playground.config import Config
from playground.lazy import load
from playground.player.actions import REMAPPED_KEYS
from playground.text.styled_text import make_visible
from playground.tui.keys.keymap import keymap
from playground.tui.recovery import RecoveringApp
from playground.tui.signals import on_termination
from playground.tui.textual_internals import apply_ansi_theme
from playground.tui.themes import remember_theme, themes, wanted
from playground.tui.typed_ahead import TypedAhead
from playground.tui.widgets.ascii_filter import AsciiFilter

GC_THRESHOLD = 20_000
"""The garbage collector's allocation threshold. The default would trigger it several times per key.
"""

KEY_SECONDS = 0.1
"""The seconds after a key for which that threshold is doubled, so that a collection that is due
waits until the key's frame has been drawn.
"""

WARM_UP_DELAY = 0.5
PAUSE_SECONDS = 0.02
"""The seconds without a key before lazy modules are loaded, and the pause between two of them."""


class BaseApp(TypedAhead, RecoveringApp):
    def __init__(self, config: Config | None) -> None:
        super().__init__()
        self.config = config or Config()
        self.shows_details = self.config.details
        """Whether a session opens with the details. The user's choice lasts until the app ends."""
        REMAPPED_KEYS.clear()
        REMAPPED_KEYS.update(keymap(self.config))
        self.set_keymap(REMAPPED_KEYS)
        if not self.config.motion:
            self.animation_level = "none"
        self._ascii = [AsciiFilter()] if self.config.wants_ascii else []
        self._print_warning = warnings.showwarning
        self._last_key: events.Key | None = None
        for theme in themes():
            self.register_theme(theme)
        configured = wanted(self.config, sorted(self.available_themes))
        override = os.environ.get("TEXTUAL_THEME", "")
        self._set_initial_theme(override if override in self.available_themes else configured)

    def get_line_filters(self) -> Sequence[LineFilter]:
        return [*super().get_line_filters(), *self._ascii]

    def _set_initial_theme(self, theme: str) -> None:
        """Set the initial theme. Assigning `theme` would parse all style sheets twice."""
        self.set_reactive(App.theme, theme)
        self.stylesheet.set_variables(self.get_css_variables())
        dark = self.current_theme.dark
        classes = {f"-theme-{theme}": True, "-dark-mode": dark, "-light-mode": not dark}
        self.update_classes(classes, update=False)
        apply_ansi_theme(self)

    def watch_theme(self, name: str) -> None:
        remember_theme(name)

    def on_mount(self) -> None:
        on_termination(self.exit)  # restores the terminal
        warnings.showwarning = self._show_warning
        gc.set_threshold(GC_THRESHOLD)
        self._schedule_warm_up(WARM_UP_DELAY, load())

    async def on_event(self, event: events.Event) -> None:
        if isinstance(event, events.Key) and not event.is_forwarded:
            self._last_key = event
            gc.set_threshold(2 * GC_THRESHOLD)
            asyncio.get_running_loop().call_later(KEY_SECONDS, gc.set_threshold, GC_THRESHOLD)
        await super().on_event(event)

    def get_screen(self, screen: Any, screen_class: Any = None) -> Any:
        """Load a screen's style sheet when Textual looks the screen up, before it is mounted.

        Textual loads it afterwards.  Its tasks start eagerly, so the widgets that are mounted by
        then would stay unstyled.
        """
        found = super().get_screen(screen, screen_class)
        if unread := [path for path in found.css_path if not self.stylesheet.has_source(str(path))]:
            self.stylesheet.read_all(unread)
            self.stylesheet.reparse()
            self.stylesheet.update(self)
        return found

    def on_unmount(self) -> None:
        gc.set_threshold(GC_THRESHOLD)  # the last key may have doubled it
        warnings.showwarning = self._print_warning

    def _show_warning(
        self, message: Warning | str, category: type[Warning], *_: Any, **__: Any
    ) -> None:
        """Show a warning about a protocol as a notification, and ignore Python's other warnings."""
        if category is UserWarning:
            self.notify(make_visible(str(message)), severity="warning", markup=False)

    def _schedule_warm_up(self, delay: float, rest: Iterator[None]) -> None:
        self.set_timer(delay, partial(self._warm_up, rest, self._last_key))

    def _warm_up(self, rest: Iterator[None], key_before: events.Key | None) -> None:
        """Load a lazy module, unless a key was pressed during the delay.

        An import cannot be interrupted, and may take as long as ten keys. Modules live until the
        end, so the heap is frozen to keep them out of garbage collections.
        """
        if not gc.isenabled():  # start-up has disabled it
            gc.freeze()
            gc.enable()
        if self._last_key is not key_before:
            self._schedule_warm_up(WARM_UP_DELAY, rest)
            return
        try:
            next(rest)  # imports one module
        except StopIteration:
            gc.collect()
            gc.freeze()
        else:
            self._schedule_warm_up(PAUSE_SECONDS, rest)

    def copy_to_clipboard(self, text: str) -> None:
        """Copy through the terminal (OSC 52) and, as not all terminals support that, through
        pyperclip.

        tmux blocks OSC 52 by default, so its buffer is set directly.
        """
        super().copy_to_clipboard(text)
        if self.is_headless:
            return
        if "TMUX" in os.environ:
            with suppress(OSError, subprocess.TimeoutExpired):
                command = ["tmux", "load-buffer", "-w", "-"]
                subprocess.run(command, input=text.encode(), capture_output=True, timeout=1)
        with suppress(Exception):
            import_module("pyperclip").copy(text)

    def get_system_commands(self, screen: Screen[Any]) -> Iterable[SystemCommand]:
        """Keep only Textual's theme and screenshot commands; the registry covers the rest."""
        kept = ("Theme", "Screenshot")
        return (c for c in super().get_system_commands(screen) if c.title in kept)
