"""The user's configuration: the look and the key bindings. `playground locate` prints the paths."""

import os
from pathlib import Path
from typing import Annotated, Any

import msgspec
from platformdirs import user_config_path

from playground.files.encodings import read_text
from playground.files.toml_reader import locate_key, read
from playground.text.errors import BadInput


class Config(msgspec.Struct, forbid_unknown_fields=True, omit_defaults=True):
    """The contents of config.toml:

    theme = "playground-light"

    [keys]
    "message.drop" = "x,delete"
    """

    theme: Annotated[str, msgspec.Meta(description="a theme from the command palette")] = ""
    motion: Annotated[bool, msgspec.Meta(description="whether messages move")] = True
    ascii: Annotated[bool, msgspec.Meta(description="draw with ASCII signs only")] = False
    keys: Annotated[dict[str, Any], msgspec.Meta(description="action = comma-separated keys")] = {}
    details: Annotated[bool, msgspec.Meta(description="start with the details open")] = False
    plain: Annotated[bool, msgspec.Meta(description="play line by line, not on the screen")] = False

    @property
    def wants_ascii(self) -> bool:
        """Whether the setting or the environment asks for ASCII signs only."""
        return self.ascii or bool(os.environ.get("PLAYGROUND_ASCII"))

    @property
    def bindings(self) -> dict[str, Any]:
        """The configured keys by action name, flattening an unquoted `message.drop`, which TOML
        nests.
        """
        found: dict[str, Any] = {}
        for name, keys in self.keys.items():
            nested = keys if isinstance(keys, dict) else {"": keys}
            for suffix, binding in nested.items():
                found[f"{name}.{suffix}" if suffix else name] = binding
        return found

    def place_of(self, name: str) -> tuple[str, ...]:
        """Return the key path of an action's binding in the file."""
        return ("keys", name) if name in self.keys else ("keys", *name.split(".", 1))


class ThemeFile(msgspec.Struct, forbid_unknown_fields=True, omit_defaults=True):
    """A theme, named after its file. Only `primary` is required; the other colours have defaults.

    primary = "#7aa2d8"  # the focused pane
    accent = "#ffb454"   # the latest change
    """

    primary: str
    dark: bool = True
    secondary: str | None = None
    accent: str | None = None
    warning: str | None = None
    error: str | None = None
    success: str | None = None
    foreground: str | None = None
    background: str | None = None
    surface: str | None = None
    panel: str | None = None


def _folder() -> Path:
    return user_config_path("playground", appauthor=False)


def config_path() -> Path:
    """Return the path of the config file, which need not exist."""
    return _folder() / "config.toml"


def themes_path() -> Path:
    """Return the folder of theme files, which need not exist."""
    return _folder() / "themes"


def load(path: Path | None = None) -> Config:
    """Load the config file, or return the defaults if there is none. Raises BadInput."""
    path = path or config_path()
    return read(read_text(path), path, Config) if path.is_file() else Config()


def load_theme_files() -> dict[Path, ThemeFile]:
    """Load the user's themes. Raises BadInput, with the location."""
    paths = sorted(themes_path().glob("*.toml"))
    return {path: read(read_text(path), path, ThemeFile) for path in paths}


def config_error(sentence: str, *keys: str, path: Path | None = None) -> BadInput:
    """Return an error located at a key path in the config file, or in the file at `path`."""
    path = path or config_path()
    return BadInput(sentence, locate_key(read_text(path), path, *keys) if path.is_file() else None)
