"""Warns of an invalid config file in the commands that can do without it."""

from __future__ import annotations

from contextlib import suppress

from platformdirs import user_config_path

from playground import __version__
from playground.cli.out import print_error
from playground.folders import state_folder
from playground.text.errors import BadInput


def warn_of_invalid_config(reported: str = "") -> None:
    """Print what the screen would refuse, unless that is the error that the command `reported`."""
    try:
        if user_config_path("playground", appauthor=False).is_dir():  # else spare the imports
            _check_config()
    except (BadInput, OSError) as bad:
        if str(bad) != reported:
            print_error(f"warning: {bad}", 0)


def _check_config() -> None:
    from playground import config

    settings = config.load()
    own = sorted(path.stem for path in config.load_theme_files())
    if not (settings.keys or settings.theme):
        return
    # Checking these imports Textual, which would double the time of a short command.
    checked = state_folder() / "valid_config"
    valid = ascii((__version__, settings, own))
    with suppress(OSError):
        if checked.read_bytes() == valid.encode():
            return
    from playground.tui.keys.keymap import keymap
    from playground.tui.themes import BUILTIN_NAMES, wanted

    keymap(settings)
    wanted(settings, sorted({*BUILTIN_NAMES, *own}))
    with suppress(OSError):
        checked.parent.mkdir(parents=True, exist_ok=True)
        checked.write_bytes(valid.encode())
