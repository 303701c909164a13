"""What a traitor could send to one receiver instead of its honest message.

Candidates are tried on the receiver, and those that it acts on are offered. A lie about a value
shows equivocation better than one about a round number, so those that change the fewest numbers
come first. `name_messages` then gives the alternatives short names that tell them apart.
"""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from itertools import islice
from typing import Any

from playground.attacks.forger import Forger
from playground.attacks.rows import Draft
from playground.attacks.trials import Attack, try_attack
from playground.attacks.variants import declare_variants, derive_variants
from playground.core import Envelope
from playground.protocol import Message, Pid, Signed
from playground.text.errors import BadInput
from playground.text.signatures import format_labelled
from playground.values import parts_of

MAX_TRIALS = 160
"""The number of messages to try on all receivers together."""

MAX_ACCEPTED = 3
MAX_IGNORED = 2
"""The number of messages to offer that have an effect or, if none has, that have none."""


def suggest_lies(
    forger: Forger, src: Pid, dst: Pid, kind: type[Message], honest: Envelope | None
) -> dict[Message, Attack]:
    """Return alternatives to the `honest` message from the traitor `src`, best first."""
    original = honest.message if honest else None
    tried: dict[Message, Attack] = {}
    share = max(MAX_TRIALS // len(forger.world.nodes), MAX_ACCEPTED)
    for draft in islice(_candidates(forger, src, dst, kind, honest), share):
        with suppress(BadInput):
            message = forger.build(draft)
            if message != original and message not in tried:
                tried[message] = try_attack(forger, "", draft)
    # An attack has a `trial` if the traitor can create it, and an `outcome` if the receiver reacts.
    accepted = [message for message, attack in tried.items() if attack.outcome]
    accepted.sort(key=lambda message: _count_changed_numbers(original, message))
    possible = [message for message, attack in tried.items() if attack.trial]
    offered = accepted[:MAX_ACCEPTED] or possible[:MAX_IGNORED]
    return {message: tried[message] for message in offered}


def _candidates(
    forger: Forger, src: Pid, dst: Pid, kind: type[Message], honest: Envelope | None
) -> Iterator[Draft]:
    """Yield the protocol's listed forgeries, then variants of the original or a similar message."""
    known = _find_known_messages(forger, src, dst, kind)
    layer = honest.path if honest else ()  # an edited message stays in its layer
    drafts = [Draft.of(Envelope(src, dst, message, path=layer)) for message in known]
    yield from drafts
    if honest or drafts:
        base = Draft.of(honest) if honest else drafts[0]
        yield from (draft for _, draft in declare_variants(forger, base) if draft.kind is kind)
        yield from (draft for _, draft in derive_variants(forger, base))


def _find_known_messages(forger: Forger, src: Pid, dst: Pid, kind: type[Message]) -> list[Message]:
    """Return the listed forgeries of a kind on this link, or else one real message of that kind."""
    on_link = [e.message for e in forger.listed if (e.src, e.dst) == (src, dst)]
    if listed := [message for message in on_link if type(message) is kind]:
        return listed
    namesakes = [e.message for e in forger.samples.get(kind.__name__, ())]  # of any layer
    return [message for message in namesakes if type(message) is kind][:1]


def _count_changed_numbers(original: Message | None, message: Message) -> int:
    """Count the numeric fields, such as a round number, that differ from the original message."""
    return sum(1 for _, new in _changed_fields(original or message, message) if _is_numeric(new))


def _is_numeric(value: Any) -> bool:
    return type(value) is int or (type(value) is tuple and any(map(_is_numeric, value)))


def name_messages(messages: Sequence[Message], taken: Collection[str] = ()) -> dict[Message, str]:
    """Name some different messages of one kind, apart from each other and from the names `taken`.

    A name is one value, if that sets the message apart. Otherwise it lists the fields that differ
    from the first message or, if that is still ambiguous, the innermost parts that do. That is the
    last attempt, so two names can still be equal.

    Order(round=1, value=A), Order(1, B) and Order(2, A) get the names "A", "B" and "round=2".
    """
    if not messages:
        return {}
    first, *rest = messages
    main = _find_main_field(first, rest)
    names = {first: _format_field(main, getattr(first, main)) if main else type(first).__name__}
    if names[first] in taken:
        names[first] = f"{main}={names[first]}"
    names |= {message: _name_by_value(first, message) for message in rest}
    for list_changes in (_list_changed_fields, _list_changed_parts):
        uses = Counter([*taken, *names.values()])
        for message in rest:
            if uses[names[message]] > 1:
                names[message] = list_changes(first, message)
    return names


def _find_main_field(first: Message, rest: Sequence[Message]) -> str:
    """Return the field that names the first message, or "" if it has no fields.

    It is the one that names the second message, so that the two read as a pair, such as "A" and
    "B". If that is a number or empty, it is the most informative field, and of several the last.
    """
    if rest:
        field = _find_briefest_change(first, rest[0])
        value = getattr(rest[0], field)
        if value is not None and not _is_numeric(value):
            return field
    fields = reversed(first.names())
    return max(fields, key=lambda name: _informativeness(getattr(first, name)), default="")


def _find_briefest_change(old: Message, new: Message) -> str:
    """Return the changed field with the shortest value. An empty one is the last resort."""
    changed = dict(_changed_fields(old, new))

    def rank(name: str) -> tuple[bool, int]:
        is_empty = changed[name] is None
        return is_empty, len(_format_field(name, changed[name]))

    return min(changed, key=rank)


def _name_by_value(old: Message, new: Message) -> str:
    field = _find_briefest_change(old, new)
    return _format_field(field, getattr(new, field))


def _list_changed_fields(old: Message, new: Message) -> str:
    changes = _changed_fields(old, new)
    return " ".join(f"{name}={_format_unsigned(value)}" for name, value in changes)


def _list_changed_parts(old: Message, new: Message) -> str:
    changes = _find_changed_parts("", old, new)
    return " ".join(f"{name}={format_labelled(value)}" for name, value in changes)


def _find_changed_parts(name: str, old: Any, new: Any) -> Iterator[tuple[str, Any]]:
    """Yield the innermost parts of `new` that differ from `old`, each with its field's name."""
    if old == new:
        return
    is_same_type = type(old) is type(new)
    parts = parts_of(new)
    shows_signers = isinstance(new, Signed) and format_labelled(old) != format_labelled(new)
    if is_same_type and parts and not shows_signers:
        for field, value in parts.items():
            yield from _find_changed_parts(field, getattr(old, field), value)
    elif is_same_type and isinstance(new, tuple) and len(old) == len(new):
        for was, value in zip(old, new, strict=True):
            yield from _find_changed_parts(name, was, value)
    else:
        yield name, new


def _informativeness(value: Any) -> int:
    """Rank how well a value identifies a message: words best, then structures, then numbers."""
    if value is None or value == frozenset():
        return 0
    if _is_numeric(value):
        return 1
    return 3 if isinstance(value, str) else 2


def _changed_fields(old: Message, new: Message) -> Iterator[tuple[str, Any]]:
    return ((n, getattr(new, n)) for n in new.names() if getattr(new, n) != getattr(old, n))


def _format_field(name: str, value: Any) -> str:
    """Format a field briefly. A number or an empty value says nothing without its name."""
    body = _strip_signatures(value)
    text = _format_unsigned(body)
    return f"{name}={text}" if body is None or isinstance(body, int) else text


def _format_unsigned(value: Any) -> str:
    return format_labelled(_strip_signatures(value))


def _strip_signatures(value: Any) -> Any:
    while isinstance(value, Signed):
        value = value.body
    return value
