"""How stored files refer to scripts and protocols: an included one by its name, others by path.

A name survives an upgrade or a move of the installation. Files from an earlier release may have
the path of an included file, which `recognize_script` and `recognize_protocol` turn into its name.
"""

import os
from pathlib import Path

from playground.catalog import plugins, protocol_index, scenarios


def name_script(path: Path) -> str:
    """Return the full name of an included scenario, comparison or course; else its full path."""
    real = Path(os.path.realpath(path))
    if real.parent.parent == scenarios.ROOT:
        return _join_name(real)
    plugged = (name for name, file in plugins.find_scripts().items() if file.resolve() == real)
    return next(plugged, str(real))


def locate_script(stored: str) -> Path:
    """Return the file that a result of `name_script` stands for. It may no longer exist."""
    if is_path(stored):
        return Path(stored)
    bundled = scenarios.ROOT / f"{stored}.toml"
    return bundled if _exists(bundled) else plugins.find_scripts().get(stored, bundled)


def is_path(stored: str) -> bool:
    return scenarios.is_path(stored) or Path(stored).is_absolute()


def recognize_script(stored: str) -> str:
    """Return the name for the path of a script in another installation; else `stored`."""
    if not is_path(stored):
        return stored
    path = Path(stored)
    if _was_bundled(path, scenarios.ROOT):
        return _join_name(path)
    for name, file in plugins.find_scripts().items():
        is_namesake = _join_name(file) == _join_name(path)
        if is_namesake and (file == path or not _exists(path.parent)):  # else it is another file
            return name
    return stored


def name_protocol(place: str) -> str:
    """Return the name of an included protocol that was loaded by its path; else `place`."""
    path = Path(place)
    is_included = path.is_absolute() and protocol_index.files().get(_join_name(path)) == path
    return _join_name(path) if is_included else place


def recognize_protocol(stored: str) -> str:
    """Return the name for the path of a protocol in a removed installation; else `stored`."""
    path = Path(stored)
    is_gone = path.is_absolute() and not _exists(path)
    return _join_name(path) if is_gone and _was_bundled(path, protocol_index.PROTOCOLS) else stored


def _was_bundled(path: Path, root: Path) -> bool:
    """Check whether a path names a file of `root` in another installation, present or removed.

    It must end like a bundled file, as in `scenarios/consensus/px_duel.toml`. If that folder still
    exists without the playground's code beside it, it is the user's own.
    """
    folder = path.parent.parent
    if folder.name != root.name or not _exists(root / path.parent.name / path.name):
        return False
    return not _exists(folder) or _exists(folder.parent / "playground" / "catalog")


def _join_name(path: Path) -> str:
    """Return family/name, from a file's folder and stem."""
    return f"{path.parent.name}/{path.stem}"


def _exists(path: Path) -> bool:
    return os.path.exists(path)  # noqa: PTH110 - `Path.exists` raises for an unreadable folder
