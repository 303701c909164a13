"""Lazy imports of modules that the first screen does not need.

They load on first use or shortly after startup, so that forms, searches and lectures do not delay
the first frame.
"""

from __future__ import annotations

from collections.abc import Iterator
from importlib import import_module
from types import ModuleType
from typing import Any

_waiting: dict[str, None] = {}


class _Later(ModuleType):
    """A proxy that imports the module of its name on first use."""

    def __getattr__(self, name: str) -> Any:
        return getattr(import_module(self.__name__), name)


def later(name: str) -> ModuleType:
    """Return a proxy that imports the named module on first use."""
    _waiting[name] = None
    return _Later(name)


def load() -> Iterator[None]:
    """Import the remaining lazy modules, yielding after each."""
    while _waiting:
        import_module(_waiting.popitem()[0])
        yield
