"""Lazy imports of modules that the first screen does not need.

They load on first use or shortly after startup, so that forms, searches and lectures do not delay
the first frame.
"""

from collections.abc import Iterator
from importlib import import_module
from types import ModuleType
from typing import Any

_pending_modules: dict[str, None] = {}


class _LazyModule(ModuleType):
    """A proxy that imports the module of its name on first use."""

    def __getattr__(self, name: str) -> Any:
        return getattr(import_module(self.__name__), name)


def lazy_import(name: str) -> ModuleType:
    """Return a proxy that imports the named module on first use."""
    _pending_modules[name] = None
    return _LazyModule(name)


def load() -> Iterator[None]:
    """Import the remaining lazy modules, yielding after each."""
    while _pending_modules:
        import_module(_pending_modules.popitem()[0])
        yield
