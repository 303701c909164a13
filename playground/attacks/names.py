"""Readable names for the parts of a message.

A type alias leaves no trace at run time, so names come from the source: the parts of
`Entry = tuple[Term, Command]` are "term" and "command", and the field `v: View` is "view".
"""

import ast
import inspect
import sys
from collections.abc import Iterable
from functools import lru_cache
from types import ModuleType
from typing import Any

from playground.notation.value_parser import to_snake_case
from playground.notation.value_types import has_fields
from playground.protocol.typed_values import (
    arguments_of,
    has_mark,
    list_members,
    read_type,
    strip_marks,
)

MAX_CRYPTIC_LENGTH = 2
"""The length up to which a field is named after its type instead."""

TYPE_WORDS = {"Pid": "node", "int": "number", "bool": "flag", "str": "value", "Any": "value"}

ITEM_NAME = "item"
"""The name of a list's items if the list's own name is no plural."""

Annotations = dict[Any, ast.expr]


class Names:
    """Names the parts of values, given the classes of a protocol."""

    def __init__(self, classes: Iterable[type[Any]]) -> None:
        self._modules = list(dict.fromkeys(kind.__module__ for kind in classes))

    def of_field(self, record: type[Any], name: str) -> str:
        """Return the declared name of a field, or else its own or that of its type."""
        if declared := getattr(record, "__field_names__", {}).get(name):
            return str(declared)
        written = _read_annotations(sys.modules.get(record.__module__)).get((record.__name__, name))
        alias = written.id if isinstance(written, ast.Name) else ""
        if len(name) <= MAX_CRYPTIC_LENGTH < len(alias) and alias not in TYPE_WORDS:
            return _to_words(alias)
        return name.replace("_", " ")

    def of_parts(self, kind: Any, record: type[Any]) -> list[str]:
        """Return a name for each argument of a generic type that a field of `record` contains."""
        modules = (sys.modules.get(name) for name in (record.__module__, *self._modules))
        aliases = (_read_annotations(module).get(kind) for module in modules)
        written = next((each for each in aliases if isinstance(each, ast.Tuple)), None)
        names = [_name_type(part) for part in arguments_of(kind)]
        for at, part in enumerate(written.elts[: len(names)] if written else ()):
            if isinstance(part, ast.Name):
                names[at] = TYPE_WORDS.get(part.id) or _to_words(part.id)
        return names


def to_singular(name: str) -> str:
    """Return the name of one item of a list: "entry" for "entries", and "item" for "log"."""
    if name.endswith("ies"):
        return f"{name[:-3]}y"
    is_plural = name.endswith("s") and not name.endswith(("ss", "us"))
    return name[:-1] if is_plural else ITEM_NAME


def _name_type(kind: Any) -> str:
    if len(list_members(kind)) == 1 and has_mark(kind, "pid"):
        return "node"
    kind = strip_marks(kind)
    name = getattr(kind, "__name__", "")
    return _to_words(name) if has_fields(kind) else TYPE_WORDS.get(name, "value")


def _to_words(name: str) -> str:
    return name if name.isupper() else to_snake_case(name).replace("_", " ")


@lru_cache(maxsize=256)
def _read_annotations(module: ModuleType | None) -> Annotations:
    """Return a module's annotations by (class, field), and its aliases' arguments by type."""
    try:
        body = ast.parse(inspect.getsource(module)).body if module else []
    except OSError, TypeError, SyntaxError:  # it has no source, or the file has changed
        return {}
    found: Annotations = {}
    for statement in body:
        match statement:
            case ast.Assign([ast.Name(name)], ast.Subscript(_, arguments)):
                if arguments_of(alias := read_type(getattr(module, name, None))):
                    found.setdefault(alias, arguments)
            case ast.ClassDef(name):
                for field in statement.body:
                    if isinstance(field, ast.AnnAssign) and isinstance(field.target, ast.Name):
                        found[name, field.target.id] = field.annotation
    return found
