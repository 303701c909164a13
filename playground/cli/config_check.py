"""Warns of an invalid config file in the commands that can do without it."""

from contextlib import suppress

from platformdirs import user_config_path

from playground import __version__
from playground.cli.out import print_warning
from playground.folders import state_folder
from playground.text.errors import BadInput


def warn_of_invalid_config(reported: BadInput | None = None) -> None:
    """Print what the screen would refuse, unless that is the error that the command `reported`."""
    try:
        if user_config_path("playground", appauthor=False).is_dir():  # else spare the imports
            _check_config()
    except (BadInput, OSError) as bad:
        # The file was read again, so the same error is another exception with equal arguments.
        if reported is None or bad.args != reported.args:
            print_warning(str(bad))


def _check_config() -> None:
    """Raise BadInput for an invalid config file or theme."""
    from playground import config

    settings = config.load()
    own_themes = sorted(path.stem for path in config.load_theme_files())
    if not (settings.keys or settings.theme):
        return
    # Checking these imports Textual, which would double the time of a short command. So a file
    # records the settings that were last found valid.
    record = state_folder() / "valid_config"
    fingerprint = ascii((__version__, settings, own_themes)).encode()
    with suppress(OSError):
        if record.read_bytes() == fingerprint:
            return
    from playground.tui.keys.keymap import keymap
    from playground.tui.themes import BUILTIN_NAMES, wanted

    keymap(settings)
    wanted(settings, sorted({*BUILTIN_NAMES, *own_themes}))
    with suppress(OSError):
        record.parent.mkdir(parents=True, exist_ok=True)
        record.write_bytes(fingerprint)
