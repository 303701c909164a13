"""Names a message by its kind, link and fields. Unlike an id, these survive an edit of a script."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import combinations
from typing import Any

from playground.core import Envelope
from playground.notation.commands import Fields, Selector
from playground.notation.syntax_trees import read
from playground.protocol import Message, Pid
from playground.protocol.typed_values import fields_of
from playground.session.state import InFlightMessage
from playground.text.errors import BadInput
from playground.values import text

MAX_FIELDS = 4
"""The most fields in a selector. It bounds the number of their combinations."""

MAX_VALUE_LENGTH = 40
"""The length above which a value is written only if it is needed to tell two messages apart."""

TYPED_FIELDS = ("m", "body", "command")
"""These hold what the author typed. A number beside them shifts if an earlier request is added."""


def find_kind_and_link(envelope: Envelope) -> tuple[str, Pid, Pid]:
    """Return a message's kind and link."""
    return type(envelope.message).__name__, envelope.src, envelope.dst


def propose_selectors(
    flight: InFlightMessage, among: Sequence[InFlightMessage]
) -> Iterator[Selector]:
    """Yield the selectors that tell a message from others of its kind and link, with the fewest
    fields first.
    """
    envelope = flight.envelope
    kind, src, dst = find_kind_and_link(envelope)
    similar = [f.envelope for f in among if find_kind_and_link(f.envelope) == (kind, src, dst)]
    older = among[: among.index(flight)]
    if any(each.envelope == envelope for each in older):  # a selector would take that copy
        return
    others = [each for each in similar if each != envelope]
    layer: tuple[str, ...] = ()
    if envelope.path and any(other.path != envelope.path for other in others):
        layer = tuple(map(text, envelope.path))
        others = [other for other in others if other.path == envelope.path]
    for fields in _propose_fields(envelope.message, others):
        yield Selector(kind=kind, src=src, dsts=(dst,), fields=fields, layer=layer)


def _propose_fields(message: Message, others: Sequence[Envelope]) -> Iterator[Fields]:
    """Yield the sets of fields that none of the `others` match. Short values are preferred, then
    typed texts, and then the first fields, which tend to be a term or a ballot.
    """
    held = {path: get_field(message, path) for path in _list_paths(message, type(message))}
    differences = {
        frozenset(path for path in held if get_field(other.message, path) != held[path])
        for other in others
    }
    differing = frozenset[str]().union(*differences)
    values = {path: text(value) for path, value in held.items() if path in differing}

    def rank(path: str) -> tuple[bool, bool]:
        is_typed = path.split(".")[-1] in TYPED_FIELDS and isinstance(held[path], str)
        return len(values[path]) > MAX_VALUE_LENGTH, not is_typed

    names = sorted(values, key=rank)
    for count in range(MAX_FIELDS + 1):
        for chosen in combinations(names, count):
            if any(difference.isdisjoint(chosen) for difference in differences):
                continue
            with suppress(BadInput):  # the notation can't read every value back
                yield tuple((name, read(values[name])) for name in chosen)


def _list_paths(value: Any, kind: Any) -> Iterator[str]:
    """Yield the fields of a message or record. The parts of a record come before the whole."""
    for name, declared in fields_of(kind).items():
        if hasattr(value, name):  # nothing enforces a declared type
            yield from (f"{name}.{part}" for part in _list_paths(getattr(value, name), declared))
            yield name


def get_field(value: Any, path: str) -> Any:
    """Return a field or a part of one, or None: a message of another layer may lack it."""
    for name in path.split("."):
        value = getattr(value, name, None)
    return value
