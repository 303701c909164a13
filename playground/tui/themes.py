"""The two built-in themes, whose only accent marks the latest change, and the user's themes."""

from contextlib import suppress
from pathlib import Path

import msgspec
from textual.color import Color, ColorParseError
from textual.theme import BUILTIN_THEMES, Theme

from playground.config import Config, ThemeFile, config_error, load_theme_files
from playground.files.encodings import try_read_text
from playground.folders import state_folder
from playground.text.errors import describe_unknown

DEFAULT_THEME = "playground"

CHOICE_FILE = "theme"

THEMES = (
    Theme(
        name=DEFAULT_THEME,
        primary="#7aa2d8",
        secondary="#8fb6c9",
        accent="#ffb454",
        warning="#e6c07b",
        error="#ff6b6b",
        success="#8cc98f",
        foreground="#e4e6ea",
        background="#14171c",
        surface="#1b1f26",
        panel="#262b34",
        dark=True,
    ),
    Theme(
        name="playground-light",
        primary="#2f5d9b",
        secondary="#3f7186",
        accent="#b04a00",
        warning="#8a6100",
        error="#b3261e",
        success="#23713a",
        foreground="#1c1f24",
        background="#fbfbf8",
        surface="#f1f1ec",
        panel="#e2e3dd",
        dark=False,
    ),
)

BUILTIN_NAMES = (*BUILTIN_THEMES, *(theme.name for theme in THEMES))

SIGNAL_COLOURS = ("secondary", "accent", "warning", "error", "success")
"""The colours that carry meaning, and so must all differ."""

BASE_COLOURS = ("foreground", "background", "surface", "panel")
"""The colours that must match each other."""


def themes() -> list[Theme]:
    """Return the built-in and the user's themes. Raises BadInput for an invalid theme file."""
    return [*THEMES, *(_build_theme(path, found) for path, found in load_theme_files().items())]


def wanted(config: Config, available: list[str]) -> str:
    """Return the configured theme, or else the last chosen. Raises BadInput for an unknown one."""
    if config.theme and config.theme not in available:
        raise config_error(describe_unknown("theme", config.theme, available), "theme")
    name = config.theme or try_read_text(state_folder() / CHOICE_FILE)
    return name if name in available else DEFAULT_THEME


def remember_theme(name: str) -> None:
    with suppress(OSError):  # the theme then lasts until the app ends
        state_folder().mkdir(mode=0o700, parents=True, exist_ok=True)
        (state_folder() / CHOICE_FILE).write_text(name, encoding="utf-8")


def _build_theme(path: Path, found: ThemeFile) -> Theme:
    values = msgspec.to_builtins(found)
    for key, value in values.items():
        if isinstance(value, str):
            try:
                Color.parse(value)
            except ColorParseError:
                why = f"{key}: {value!r} is not a colour; use one such as '#7aa2d8' or 'orange'"
                raise config_error(why, key, path=path) from None
    dark, light = THEMES
    built_in = dark if found.dark else light
    # The built-in base colours might not match a background of the user's own.
    inherited = SIGNAL_COLOURS if found.background else (*SIGNAL_COLOURS, *BASE_COLOURS)
    for colour in inherited:
        values.setdefault(colour, getattr(built_in, colour))
    return Theme(name=path.stem, **values)
