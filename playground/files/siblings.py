"""Finds the sibling files of a protocol, which hold its known bugs and Byzantine strategies."""

import os
from pathlib import Path

SIBLING_ENDINGS = ("_wrong", "_traitor")
"""What follows the protocol's name in those of its siblings."""


def list_siblings(protocol: Path) -> list[Path]:
    """Return the siblings that a protocol's file has now."""
    paths = (protocol.parent / f"{protocol.stem}{ending}.py" for ending in SIBLING_ENDINGS)
    return [*filter(os.path.isfile, paths)]
