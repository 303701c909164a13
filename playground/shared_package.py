"""Lets a project's own package `protocols` share its name with the included one.

Python imports only one package of a name, so either would hide the modules of the other.

`python -m playground` runs this file while the current folder is still on `sys.path`. So it imports
only modules that Python has loaded by then.
"""

import os
import sys
from importlib import machinery  # to import names from it would load `warnings`

PACKAGE = "protocols"

# Every command imports this module, and pathlib would slow down its start.
_ROOT = os.path.dirname(os.path.dirname(__file__))  # noqa: PTH120


class _NamesakeFinder:
    """Finds a module that the imported `protocols` lacks in the other packages of that name."""

    def find_spec(
        self, name: str, path: object, target: object = None
    ) -> machinery.ModuleSpec | None:
        parents = name.split(".")[:-1]
        if parents[:1] != [PACKAGE]:
            return None
        roots = [_ROOT, *map(str, sys.path)]
        folders = [os.path.join(root, *parents) for root in roots]  # noqa: PTH118
        return machinery.PathFinder.find_spec(name, folders)


def share_package_name() -> None:
    """Install the finder last, so that it changes no import that succeeds without it."""
    sys.meta_path.append(_NamesakeFinder())
