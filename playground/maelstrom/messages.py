"""JSON messages as ordinary messages: one class for each type and set of keys.

The body {"type": "add", "delta": 1} becomes an instance of a class `add` with the field `delta`, so
the notation, the views and the checkers treat it like any protocol's message. Classes are made on
demand. A key need not be an identifier, so a class keeps the original keys beside its fields, and
converting back gives the same body, apart from the order of its keys.
"""

import json
import re
from collections.abc import Iterable, Mapping
from functools import cache
from typing import Any, ClassVar, NoReturn, cast

from playground.notation.syntax_trees import MAX_DEPTH
from playground.protocol import Map, Message, Pid
from playground.protocol.display import describe, label_as, phrase

Body = dict[str, Any]

CLAIMED_SRC = "claimed_src"
"""The field that holds a message's `src`, if that is not the node that sent it."""

ID_KEYS = ("msg_id", "in_reply_to")

_CLAIMED_KEY = "\0src"
"""Stands for that field among the keys of a body, where no real key should look like it."""

_RESERVED_NAMES = ("label", "leaves", "names", "signed", CLAIMED_SRC)
"""Attributes that messages already have, and that a field must not hide."""

MAX_VALUE_DEPTH = MAX_DEPTH - 2
"""The deepest nesting of a field, which leaves the notation room for what surrounds it."""


class JsonMessage(Message):
    """The base of the classes that `message_class` creates."""

    __keys__: ClassVar[tuple[str, ...]] = ()
    __type__: ClassVar[Any] = None

    def __eq__(self, other: Any) -> bool:
        """In Python 1, 1.0 and True are equal, but a program can tell them apart."""
        if self is other:
            return True
        same = type(self) is type(other) and tuple(self) == tuple(other)
        return same and encode(tuple(self)) == encode(tuple(other))

    def __ne__(self, other: Any) -> bool:
        return not self == other

    __hash__ = Message.__hash__

    def __reduce__(self) -> tuple[Any, ...]:
        return _unpickle_message, (self.__type__, self.__keys__, tuple(self))


_classes_by_name: dict[str, list[type[JsonMessage]]] = {}


def _unpickle_message(kind: Any, keys: tuple[str, ...], values: tuple[Any, ...]) -> JsonMessage:
    return message_class(kind, keys)(*values)


@cache
def message_class(kind: str | None, keys: tuple[str, ...]) -> type[JsonMessage]:
    """Return the class of the bodies with this `type` and these other keys."""
    fields: dict[str, Any] = {}
    for key in keys:
        field = _field_name(key)
        while field in fields:
            field += "_"
        fields[field] = Any
    namespace = {"__annotations__": fields, "__keys__": keys, "__type__": kind}
    metaclass: Any = type(JsonMessage)
    made = metaclass(_class_name(kind), (JsonMessage,), {"__module__": __name__, **namespace})
    label_as(made, _label)
    _classes_by_name.setdefault(made.__name__, []).append(made)
    return cast(type[JsonMessage], made)


def _class_name(kind: str | None) -> str:
    """Return a name that the notation can read, and that does not look like a message id."""
    name = re.sub(r"[^\w-]", "_", kind or "untyped", flags=re.ASCII)
    return f"_{name}" if re.match(r"m\d", name) else name


def _field_name(key: str) -> str:
    if key == _CLAIMED_KEY:
        return CLAIMED_SRC
    name = re.sub(r"\W", "_", key, flags=re.ASCII)
    if not name[:1].isalpha():
        name = f"field_{name}"
    return f"{name}_" if name in _RESERVED_NAMES else name


def _label(message: JsonMessage) -> str:
    """Show short names first and ids last: the end of a label is dropped where space is short."""
    fields = dict(zip(message.names(), message, strict=True))
    names = sorted(fields, key=lambda name: (name in ID_KEYS, len(name)))
    short = {"msg_id": "#", "in_reply_to": "re #", CLAIMED_SRC: "as "}
    return phrase(*(f"{short.get(name, name + ' ')}{describe(fields[name])}" for name in names))


def classes_with_fields(
    name: str, fields: Iterable[str], seen: Iterable[type[JsonMessage]]
) -> list[type[JsonMessage]]:
    """Return the classes that a user may mean by a message's name and fields: the one with exactly
    these fields, and then all with that name.

    `seen` are the classes of a program's messages, which show how it spells the names: the field
    `last_seen` may stand for the key "last-seen".
    """
    kind: str | None = name
    spelling = {CLAIMED_SRC: _CLAIMED_KEY}
    for known in (each for each in seen if each.__name__ == name):
        kind = known.__type__
        spelling |= zip(known.names(), known.__keys__, strict=True)
    exact = message_class(kind, _sort_keys(spelling.get(field, field) for field in fields))
    return [exact, *_classes_by_name.get(name, ())]


def _sort_keys(keys: Iterable[str]) -> tuple[str, ...]:
    """Order keys alphabetically, with the ids last. Maelstrom does not keep their order either."""
    return tuple(sorted(keys, key=lambda key: (key in ID_KEYS, key == _CLAIMED_KEY, key)))


def from_body(body: Mapping[str, Any], claimed_src: str | None = None) -> JsonMessage:
    """Convert a body.  Raises ValueError if it is nested too deeply."""
    fields = {key: freeze(value) for key, value in body.items()}
    kind = fields.pop("type") if isinstance(fields.get("type"), str) else None
    if claimed_src is not None:
        fields[_CLAIMED_KEY] = claimed_src
    keys = _sort_keys(fields)
    return message_class(kind, keys)(*(fields[key] for key in keys))


def body_of(message: JsonMessage) -> Body:
    """Return the body, with tuples for arrays and Maps for objects."""
    body: Body = {} if message.__type__ is None else {"type": message.__type__}
    body.update(zip(message.__keys__, message, strict=True))
    body.pop(_CLAIMED_KEY, None)
    return body


def sender_of(message: JsonMessage, src: Pid) -> str:
    """Return the sender that the receiver sees."""
    return str(getattr(message, CLAIMED_SRC, src))


def line_of(src: Pid, dst: Pid, message: JsonMessage) -> str:
    """Return the line that the receiver reads."""
    return encode({"src": sender_of(message, src), "dest": dst, "body": body_of(message)})


def parse_line(line: str, src: Pid) -> tuple[Pid, JsonMessage]:
    """Return the receiver and the message of a line of output.  Raises ValueError with a phrase."""
    try:
        found = _DECODER.decode(line)
    except ValueError, RecursionError:
        raise ValueError("is not JSON; log to stderr instead") from None
    if not isinstance(found, dict):
        raise ValueError("is not a JSON object; log to stderr instead")
    required = ("src", str, "string"), ("dest", str, "string"), ("body", dict, "object")
    for key, kind, what in required:
        if not isinstance(found.get(key), kind):
            raise ValueError(f'has no {what} "{key}"')
    if extra := found.keys() - {"src", "dest", "body", "id"}:
        raise ValueError(f'has {encode(min(extra))} outside "body", which Maelstrom does not allow')
    if type(found.get("id", 0)) is not int:
        raise ValueError('has an "id" that is not an integer')
    claimed_src = None if found["src"] == src else found["src"]
    return found["dest"], from_body(found["body"], claimed_src)


def check_reply_keys(reply: Body, allowed: Iterable[str] = ()) -> None:
    """Raise ValueError with a phrase unless a successful reply fits Maelstrom's closed schema."""
    if extra := reply.keys() - {"type", *ID_KEYS, *allowed}:
        raise ValueError(f"has the key {encode(min(extra))}, which Maelstrom does not allow")
    if type(reply.get("msg_id", 0)) is not int:
        raise ValueError('has a "msg_id" that is not an integer')


def freeze(value: Any, depth: int = 0) -> Any:
    """Convert decoded JSON to an immutable value."""
    if not isinstance(value, list | dict):
        return value
    if depth >= MAX_VALUE_DEPTH:
        raise ValueError(f"is nested more than {MAX_VALUE_DEPTH} levels deep")
    if isinstance(value, list):
        return tuple([freeze(item, depth + 1) for item in value])
    return Map({key: freeze(item, depth + 1) for key, item in value.items()})


def _encode_typed_value(value: Any) -> Any:
    """Encode what only a user can type.  The notation reads {} as an empty set."""
    if isinstance(value, frozenset):
        return sorted(value, key=repr) or {}
    return str(value)


def _refuse_constant(name: str) -> NoReturn:
    raise ValueError(name)


_DECODER = json.JSONDecoder(parse_constant=_refuse_constant)
encode = json.JSONEncoder(separators=(",", ":"), default=_encode_typed_value).encode
