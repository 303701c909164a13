"""Optional declarations for the forging sheet, which otherwise derives all it needs from types."""

from collections.abc import Callable
from typing import Any

from playground.protocol.events import Message
from playground.values import Record


class NamedAttack(Record):
    """A forgery that a protocol offers under its own name. See `attack`."""

    name: str
    kind: type[Message]
    forge: Callable[[Any, Any], Message | None]


def attack(
    name: str, kind: type[Message]
) -> Callable[[Callable[[Any, Any], Message | None]], NamedAttack]:
    """Declare a named attack for the forging sheet: a function from a message of this kind and its
    receiver to the forged message, or to None where the attack does not apply.
    """
    if not (type(kind) is type(Message) and issubclass(kind, Message)):
        raise TypeError('attack() takes a name and a message class, as in @attack("Lie", Vote)')
    return lambda forge: NamedAttack(name, kind, forge)


def name_fields(*kinds: Any, **names: str) -> None:
    """Give short fields of messages or records readable names in the forging sheet:
    `name_fields(Prepare, Accept, n="ballot")`.
    """
    if unknown := names.keys() - {name for kind in kinds for name in kind.names()}:
        raise TypeError(f"name_fields(): none of these classes has a field {min(unknown)}")
    for kind in kinds:
        kind.__field_names__ = getattr(kind, "__field_names__", {}) | names
