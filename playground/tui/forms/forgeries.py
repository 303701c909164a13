"""Finds alternative messages that a Byzantine node could send and a receiver would accept."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import islice
from types import NoneType
from typing import Any, NamedTuple, get_args

from playground.core import Corrupt, Envelope, Forge
from playground.protocol import Message, Pid, Record, Signed
from playground.search.traitors import select_forgeries
from playground.session.session import Session
from playground.session.state import State
from playground.text.errors import BadInput
from playground.text.notation import conform, fields_of, read
from playground.text.signatures import format_compact
from playground.text.styled_text import format_short
from playground.tui.forms.form import event_fields
from playground.values import replace
from playground.views.preview import Preview, preview_arrival

MAX_CANDIDATES = 40
"""The number of candidate messages to try on a receiver."""

MAX_FORGERIES = 3
"""The number of accepted messages to offer."""

MAX_REFUSED = 2
"""The number of rejected messages to offer if none is accepted."""


class Forgery(NamedTuple):
    """A forged message and the preview of its delivery."""

    message: Message
    reaction: Preview


def suggest_forgeries(
    session: Session,
    state: State,
    src: Pid,
    dst: Pid,
    kind: type[Message],
    original: Message | None,
) -> list[Forgery]:
    """Return alternatives to the original message `original`, best first.

    In `state`, src must be Byzantine. Rejected messages are returned only if none is accepted.
    """
    accepted: dict[Message, Forgery] = {}
    refused: dict[Message, Forgery] = {}
    for message in islice(_candidates(session, state, src, dst, kind, original), MAX_CANDIDATES):
        forgery = _correct_forgery(session, state, Envelope(src, dst, message))
        if forgery is not None and forgery.message != original:
            (refused if forgery.reaction.idle else accepted).setdefault(forgery.message, forgery)
    if not accepted:  # sending the receiver's default has no effect but is still a forgery
        return [
            forgery
            for forgery in refused.values()
            if original is None or not forgery.reaction.refused
        ][:MAX_REFUSED]
    return sorted(
        accepted.values(), key=lambda forgery: _count_changed_numbers(original, forgery.message)
    )[:MAX_FORGERIES]


def _candidates(
    session: Session,
    state: State,
    src: Pid,
    dst: Pid,
    kind: type[Message],
    original: Message | None,
) -> Iterator[Message]:
    """Yield the protocol's own forgeries, then the original message with one field changed."""
    known = [
        e.message
        for e in declared_forgeries(session, [src])
        if (e.src, e.dst) == (src, dst) and type(e.message) is kind
    ]
    yield from known
    for like in [original] if original is not None else known[:1]:
        for field in event_fields(kind, session, {}, like):
            hint = fields_of(kind)[field.name]
            old, more = getattr(like, field.name), list[str]()
            if NoneType in get_args(hint):
                more.append("-")
            if type(old) is int:
                more.append(str(old + 1))
            for value in dict.fromkeys((*field.choices, *field.recent, *more)):
                new = conform(read(value), hint, session.protocol.classes)
                if new != "":  # the empty string means unset
                    yield replace(like, **{field.name: new})
            yield from (replace(like, **{field.name: new}) for new in _clear_optional_fields(old))


def _clear_optional_fields(value: Any) -> Iterator[Any]:
    """Yield copies of a tuple of records, each with an optional field of the last set to None.

    For a chain of blocks, this gives a chain that ends in an empty block.
    """
    if type(value) is tuple and value and isinstance(last := value[-1], Record):
        for name, hint in fields_of(type(last)).items():
            if NoneType in get_args(hint):
                yield (*value[:-1], replace(last, **{name: None}))


def declared_forgeries(session: Session, traitors: Iterable[Pid]) -> Sequence[Envelope]:
    """Return the forgeries that the protocol declares for these nodes; none if that code fails."""
    if hasattr(session.protocol.module, "forgeries"):
        with suppress(BadInput):
            return select_forgeries(session, tuple(Corrupt(pid) for pid in traitors))
    return ()


def _correct_forgery(session: Session, state: State, envelope: Envelope) -> Forgery | None:
    """Return a forgery with its preview, after fixing fields that the receiver would reject.

    An example is a digest that must match the value. Return None if the message needs a signature
    that the sender cannot produce.
    """
    message = envelope.message
    try:
        _, reaction = preview_arrival(session, state, Forge(envelope))
        if reaction.required:
            other = replace(message, **reaction.required)
            _, better = preview_arrival(session, state, Forge(replace(envelope, message=other)))
            if not better.idle:
                return Forgery(other, better)
    except BadInput:
        return None
    return Forgery(message, reaction)


def _count_changed_numbers(original: Message | None, message: Message) -> int:
    """Count the numeric fields, such as a round number, that differ from the original message."""
    return sum(_is_numeric(new) for _, new in _changed_fields(original or message, message))


def _is_numeric(value: Any) -> bool:
    return type(value) is int or (type(value) is tuple and any(map(_is_numeric, value)))


def name_messages(messages: Sequence[Message]) -> dict[Message, str]:
    """Name each message briefly by how it differs from the first."""
    if not messages:
        return {}
    first, *rest = messages
    names: dict[str, Message] = {}
    common = sorted(first.names(), key=lambda name: _informativeness(getattr(first, name)))
    for message in rest:
        changed = {n: new for n, new in _changed_fields(first, message) if new is not None}
        field = min(changed, key=lambda n: len(_format_field(n, changed[n])), default=common[-1])
        if not names and not _is_numeric(changed.get(field)):
            common.append(field)
        name = _format_field(field, getattr(message, field))
        names[format_short(getattr(message, field)) if name in names else name] = message
    own = _format_field(common[-1], getattr(first, common[-1])) if common else type(first).__name__
    if own in names:
        own = format_short(getattr(first, common[-1]))
    return {first: own, **{message: name for name, message in names.items()}}


def _informativeness(value: Any) -> int:
    """Rank how well a value identifies a message: words best, numbers and empty sets worst."""
    return 0 if _is_numeric(value) or value == frozenset() else 2 if isinstance(value, str) else 1


def _changed_fields(old: Message, new: Message) -> Iterator[tuple[str, Any]]:
    return ((n, getattr(new, n)) for n in new.names() if getattr(new, n) != getattr(old, n))


def _format_field(name: str, value: Any) -> str:
    """Format a field briefly, without its signatures."""
    while isinstance(value, Signed):
        value = value.body
    text = re.sub(r", signed \w+", "", format_compact(value))
    return f"{name}={text}" if isinstance(value, int) else text
