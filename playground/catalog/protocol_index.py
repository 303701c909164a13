"""Lists protocols without importing them, for menus and completion."""

import re
from collections.abc import Mapping
from functools import cache
from pathlib import Path
from types import ModuleType

from playground.catalog import plugins
from playground.files.encodings import try_read_text

ROOT = Path(__file__).resolve().parents[2]
PROTOCOLS = ROOT / "protocols"

ALIASES_LABEL = "Aliases"

_DOCSTRING_START = re.compile(r'(?:\s|#.*\n)*[rR]?"""')
"""The opening quotes of a module's docstring, after blank lines and comments."""


def names() -> list[str]:
    """Return the name of every protocol, as family/name."""
    return sorted({*bundled_files(), *plugin_modules()})


def teaching_order() -> list[str]:
    """Return the names by family, and in teaching order within each.

    That is the order in which they first appear as words anywhere in the family's `__init__.py`,
    normally in its docstring. Those that do not appear follow alphabetically.
    """
    return sorted(names(), key=_teaching_rank)


def _teaching_rank(name: str) -> tuple[str, int, str]:
    family, _, protocol = name.partition("/")
    order = _read_family_words(family)
    position = order.index(protocol) if protocol in order else len(order)
    return family, position, protocol


@cache
def _read_family_words(family: str) -> tuple[str, ...]:
    path = PROTOCOLS / family / "__init__.py"
    return (*re.findall(r"\w+", path.read_text(encoding="utf-8")),) if path.is_file() else ()


def is_known(name: str) -> bool:
    """Check whether `name` is a protocol's name, with or without its family."""
    return any(name in (full, full.split("/")[-1]) for full in names())


def name_module(module: ModuleType) -> str:
    """Return the name that loads an imported protocol: that in the catalog, or else its path."""
    if not (file := getattr(module, "__file__", None)):
        return module.__name__
    path = Path(file).resolve()
    bundled = f"{path.parent.name}/{path.stem}"
    if bundled_files().get(bundled) == path:
        return bundled
    plugged = (name for name, target in plugin_modules().items() if target == module.__name__)
    return next(plugged, str(path))


def files() -> dict[str, Path]:
    """Return the file of each protocol that is on disk, by name."""
    found = dict(bundled_files())
    for name, module in plugin_modules().items():
        if (path := plugins.file_of(module)) is not None:
            found[name] = path / "__init__.py" if path.is_dir() else path
    return {name: path for name, path in sorted(found.items()) if path.is_file()}


def titles() -> dict[str, str]:
    """Return the title of each protocol: the first line of its docstring."""
    return {name: read_title(path) for name, path in files().items()}


def read_title(path: Path) -> str:
    """Return the first line of a module's docstring."""
    return parse_title(try_read_text(path), path.stem)


def parse_title(source: str, default: str) -> str:
    return parse_docstring(source).strip().partition("\n")[0].strip() or default


def parse_docstring(source: str) -> str:
    """Return a module's docstring, without compiling the module."""
    opening = _DOCSTRING_START.match(source)
    if not opening:
        return ""
    end = source.find('"""', opening.end())  # `partition` would copy the whole file
    return source[opening.end() : end if end >= 0 else None]


def parse_aliases(source: str) -> tuple[str, ...]:
    """Return the comma-separated names in the section "Aliases" of a module's docstring."""
    section = re.search(rf"\n{ALIASES_LABEL}:? +(.*(?:\n +.*)*)", parse_docstring(source))
    names = " ".join(section[1].split()).rstrip(".").split(",") if section else ()
    return tuple(filter(None, map(str.strip, names)))


@cache
def bundled_files() -> Mapping[str, Path]:
    """Return the files in protocols/ by family/name, except siblings such as paxos_wrong."""
    found = {f"{path.parts[-2]}/{path.stem}": path for path in PROTOCOLS.glob("*/[!_]*.py")}
    siblings = {f"{name}{end}" for name in found for end in ("_wrong", "_traitor")}
    return {name: found[name] for name in sorted(found.keys() - siblings)}


def plugin_modules() -> dict[str, str]:
    """Return the protocol modules of other packages, by family/name."""
    return plugins.find_entry_points(plugins.PROTOCOLS)
