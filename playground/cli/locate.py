"""playground locate"""

from pathlib import Path
from typing import Annotated

from playground.cli.options import argument, complete_among
from playground.cli.out import print_table
from playground.text.errors import BadInput, describe_unknown

PLACES = ("config", "themes", "data", "log")


def command(
    what: Annotated[
        str | None, argument("[WHAT]", f"One of {', '.join(PLACES)}.", complete_among(PLACES))
    ] = None,
) -> None:
    """Print the path of the config file, or of the folder for themes, journals (data) or crash
    reports (log).

    Without an argument, print all four. The paths need not exist yet.
    """
    if what is None:
        print_table(("name", "path"), [(name, str(path)) for name, path in _locate_paths().items()])
    elif what in PLACES:
        print(_locate_paths()[what])
    else:
        raise BadInput(describe_unknown("place", what, PLACES))


def _locate_paths() -> dict[str, Path]:
    from platformdirs import user_log_path

    from playground.config import config_path, themes_path
    from playground.folders import data_folder

    log = user_log_path("playground", appauthor=False)
    return dict(zip(PLACES, (config_path(), themes_path(), data_folder(), log), strict=True))
