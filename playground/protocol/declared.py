"""Records each property that a module makes while it is imported, wherever that property ends up.

Only a module's globals are checked, so the catalog compares them with this record.
"""

from __future__ import annotations

import sys
from inspect import CO_OPTIMIZED
from types import CodeType, FrameType, ModuleType
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from playground.protocol.properties import Property

_RECORD_NAME = "__declared_properties__"


class Declaration(NamedTuple):
    """A property, and the line of the statement of a module or class that has made it."""

    property: Property
    line: int


class _Record(NamedTuple):
    """`code` tells one execution of a module from the next, as `importlib.reload` keeps globals."""

    code: CodeType
    declarations: list[Declaration]


def record_property(made: Property) -> None:
    """Add a new property to the record of the module whose import has led to it, if any."""
    frame: FrameType | None = sys._getframe(1)
    line = 0
    while frame and not _is_engine(frame):
        is_function = frame.f_code.co_flags & CO_OPTIMIZED
        if not (line or is_function):
            line = frame.f_lineno
        if frame.f_code.co_name == "<module>":
            record = frame.f_globals.get(_RECORD_NAME)
            if record is None or record.code is not frame.f_code:
                record = frame.f_globals[_RECORD_NAME] = _Record(frame.f_code, [])
            record.declarations.append(Declaration(made, line))
            return
        frame = frame.f_back


def _is_engine(frame: FrameType) -> bool:
    """Check for the playground's code outside the vocabulary, which runs loaded protocols."""
    module = str(frame.f_globals.get("__name__"))
    return module.startswith("playground.") and not module.startswith("playground.protocol.")


def list_declarations(module: ModuleType) -> list[Declaration]:
    record = vars(module).get(_RECORD_NAME)
    return list(record.declarations) if record else []
