"""The folders in which the playground records what its user does."""

import os
from pathlib import Path

from platformdirs import user_data_path, user_state_path

DATA_VARIABLE = "PLAYGROUND_DATA"
"""The environment variable that replaces both folders, as for each visitor of a server."""


def data_folder() -> Path:
    """Return the folder of journals and of the running lecture."""
    return Path(os.environ.get(DATA_VARIABLE) or user_data_path("playground", appauthor=False))


def state_folder() -> Path:
    """Return the folder of the command history and of the chosen theme."""
    return Path(os.environ.get(DATA_VARIABLE) or user_state_path("playground", appauthor=False))
