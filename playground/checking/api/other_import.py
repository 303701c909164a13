"""Refuses a test's own property if it uses a class from another import of the protocol.

Each import of a file makes new classes. No event or record of the nodes equals one of another
import, or is an instance of its class, so a property that forbids one would always hold.
"""

from collections.abc import Iterable, Iterator, Mapping
from enum import Enum
from functools import partial
from types import FunctionType, MethodType, ModuleType

from playground.catalog.catalog import ProtocolFile
from playground.protocol import Property, Role
from playground.protocol.function_parts import list_values_read
from playground.protocol.role import describe_other_import
from playground.text.errors import BadInput
from playground.values import Record, parts_of


def refuse_other_import(given: Property, protocol: ProtocolFile) -> None:
    observed = [observation.kind for observation in given.sees]
    for kind in _list_classes([given.check, *observed]):
        own = vars(protocol.module).get(kind.__name__, kind)
        if own is not kind and getattr(own, "__module__", None) == kind.__module__:
            raise BadInput(describe_other_import(kind))


def _list_classes(roots: Iterable[object]) -> Iterator[type]:
    """Yield the classes that are compared by identity, among these values and all that they use."""
    pending = list(roots)
    seen: dict[int, object] = {}  # it keeps each value alive, so that no id is reused
    while pending:
        value = pending.pop()
        if id(value) in seen:
            continue
        seen[id(value)] = value
        kind = value if isinstance(value, type) else type(value)
        if issubclass(kind, Record | Role | Enum) and not issubclass(kind, int | str):
            yield kind
        pending += _list_parts(value)


def _list_parts(value: object) -> Iterable[object]:
    match value:
        case FunctionType() if not str(value.__module__).startswith("playground."):
            return list_values_read(value)
        case ModuleType():  # it is passed on as a whole
            return [each for each in vars(value).values() if isinstance(each, type)]
        case MethodType():
            return [value.__func__]
        case Property():
            return [value.check]
        case partial():
            return [value.func, value.args, value.keywords]
        case Mapping():
            return [*value, *value.values()]
        case tuple() | list() | set() | frozenset():
            return value
    return (parts_of(value) or {}).values()
