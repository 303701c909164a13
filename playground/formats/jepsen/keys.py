"""Histories with several objects.

An entry names its object with `:key`, or starts its value with the key, as in Jepsen's
`independent`: `:write [key 1]`, `:read [key nil]`, `:cas [key [1 2]]` or `:cas [key 1 2]`.
"""

from dataclasses import replace

from playground.formats.jepsen.entries import HistoryEntry

ARGUMENTLESS_CALLS = ("read", "dequeue", "acquire", "release")
"""The operations whose only argument is the key."""


def split_keys(found: list[HistoryEntry]) -> list[HistoryEntry]:
    """Return the entries with values of the form `[key value]` split into `key` and `value`.

    The form is recognised from operations that have no argument of their own, such as `:read`, or
    from the shape of a `cas`. Other histories are returned unchanged.
    """
    if any(e.key is not None for e in found):
        return found
    # After :fail or :info, the value may be an error's description instead.
    valued = [e for e in found if isinstance(e.value, tuple) or e.type in ("invoke", "ok")]
    if _shows_keys(valued) and all(map(_may_have_key, valued)):
        return list(map(_split_entry, found))
    return found


def _shows_keys(entries: list[HistoryEntry]) -> bool:
    """Check whether some values have a part that can only be a key."""
    argumentless = [e for e in entries if e.f in ARGUMENTLESS_CALLS and e.type == "invoke"]
    if argumentless:
        return all(isinstance(e.value, tuple) and e.value[1:] == (None,) for e in argumentless)
    swaps = [e for e in entries if e.f == "cas" and e.value is not None]
    has_three_parts = any(_count_parts(e) == 3 for e in swaps)
    return has_three_parts or (bool(swaps) and all(map(_has_key_and_pair, swaps)))


def _has_key_and_pair(entry: HistoryEntry) -> bool:
    """Check for `[key [old new]]`. In a register of pairs, the first part is a pair or nil."""
    match entry.value:
        case (key, (_, _)):
            return key is not None and not isinstance(key, tuple)
    return False


def _count_parts(entry: HistoryEntry) -> int:
    return len(entry.value) if isinstance(entry.value, tuple) else 0


def _may_have_key(entry: HistoryEntry) -> bool:
    parts = _count_parts(entry)
    return entry.value is None or parts == 2 or (entry.f == "cas" and parts == 3)


def _split_entry(entry: HistoryEntry) -> HistoryEntry:
    if not isinstance(entry.value, tuple):
        return entry
    key, *rest = entry.value
    return replace(entry, key=key, value=rest[0] if len(rest) == 1 else tuple(rest))
