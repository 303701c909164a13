"""What a traitor could send to one receiver instead of its honest message."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice
from typing import Any

from playground.core import Envelope
from playground.protocol import Message, Pid, Signed
from playground.search.attacks.forger import Forger
from playground.search.attacks.ready import Attack, try_attack
from playground.search.attacks.rows import Draft
from playground.search.attacks.variants import declare_variants, derive_variants
from playground.text.errors import BadInput
from playground.text.signatures import format_compact
from playground.text.styled_text import format_short

MAX_TRIALS = 160
"""The number of messages to try on all receivers together."""

MAX_ACCEPTED, MAX_IGNORED = 3, 2
"""The number of messages to offer that have an effect or, if none has, that have none."""


def suggest_lies(
    forger: Forger, src: Pid, dst: Pid, kind: type[Message], original: Message | None
) -> dict[Message, Attack]:
    """Return alternatives to the message `original` from the traitor `src`, best first."""
    tried: dict[Message, Attack] = {}
    share = max(MAX_TRIALS // len(forger.world.nodes), MAX_ACCEPTED)
    for draft in islice(_candidates(forger, src, dst, kind, original), share):
        with suppress(BadInput):
            if (message := forger.build(draft)) not in (original, *tried):
                tried[message] = try_attack(forger, "", draft)
    accepted = [message for message, attack in tried.items() if attack.outcome]
    accepted.sort(key=lambda message: _count_changed_numbers(original, message))
    possible = [message for message, attack in tried.items() if attack.trial]
    return {m: tried[m] for m in accepted[:MAX_ACCEPTED] or possible[:MAX_IGNORED]}


def _candidates(
    forger: Forger, src: Pid, dst: Pid, kind: type[Message], original: Message | None
) -> Iterator[Draft]:
    """Yield the protocol's listed forgeries, then variants of the original or a similar message."""
    listed = [e for e in forger.listed if e.dst == dst and e.src == src]
    known = [e.message for e in listed if type(e.message) is kind]
    known = known or [e.message for e in forger.samples.get(kind.__name__, ())][:1]
    yield from (Draft.of(Envelope(src, dst, message)) for message in known)
    for message in [original] if original else known[:1]:
        draft = Draft.of(Envelope(src, dst, message))
        yield from (d for _, d in declare_variants(forger, draft) if d.kind is kind)
        yield from (d for _, d in derive_variants(forger, draft))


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
    text = format_compact(value, signers=False)
    return f"{name}={text}" if isinstance(value, int) else text
