"""Describes a change to a long collection as the entries that were added and removed.

A value's label may omit fields, so two different values can have the same one; then the differing
fields are named.

function        writes        a long set gains a2 and loses a1  a number goes from 1 to 2
format_changes  the notation  ("{a2}", "{a1}")                  ("", "")
format_delta    the notation  "+{a2} -{a1}"                     ""
change_label    labels        "+{a2} -{a1}"                     "1 → 2"
"""

from collections.abc import Callable, Mapping
from typing import Any

from playground.protocol import Signed
from playground.protocol.labels import describe
from playground.text.signatures import format_compact, format_unrounded
from playground.text.styled_text import format_short
from playground.values import Map, parts_of

Show = Callable[[object], str]

MAX_SHORT_LENGTH = 40
"""The combined length up to which the old and new values are shown in full."""


def format_delta(was: object, now: object, show: Show = format_compact) -> str:
    """Format a change as "+{(c,l2):ATTACK} -{(c,l1):ATTACK}", or "" if full values are clearer."""
    added, removed = format_changes(was, now, show)
    return " ".join(f"{sign}{part}" for sign, part in (("+", added), ("-", removed)) if part)


def change_label(was: object, now: object, brief: bool = False) -> str:
    """Format a change with labels: "(1,p1) → (2,p1)", or "+{a2} -{a1}" for a long collection.

    If the labels omit what has changed, that follows in parentheses: "p1:105 (open {p2} → {})".
    With `brief`, a collection that keeps its entries and gains some shows those however short it
    is. One that was empty is shown in full, as in "{} → {a1}", unless it holds signed messages.
    """
    if difference := _diff_entries(was, now):
        added, removed = difference
        if not _are_short(was, now) or (brief and not removed):
            return _join_added_and_removed(added, removed)
    old, new = describe(was), describe(now)
    return f"{old} → {new}" if old != new else f"{new} ({_describe_hidden_change(was, now)})"


def _join_added_and_removed(added: Any, removed: Any) -> str:
    added_labels = _label_entries(added)
    removed_labels = _label_entries(removed)
    if added_labels == removed_labels:  # an entry was replaced by one that looks the same
        return f"{', '.join(added_labels)} ({_describe_hidden_change(removed, added)})"
    words = [f"+{label}" for label in added_labels] + [f"-{label}" for label in removed_labels]
    return " ".join(words)


def _label_entries(entries: Any) -> list[str]:
    """Return the label of a collection, or none if it is empty.

    A set of signed values gets a label for each body that is signed, since one label would only
    count them.
    """
    signed = isinstance(entries, frozenset) and all(isinstance(e, Signed) for e in entries)
    if not signed:
        return [describe(entries)] if entries else []
    bodies = {entry.body for entry in entries}
    return sorted(describe(frozenset(e for e in entries if e.body == body)) for body in bodies)


def _describe_hidden_change(was: Any, now: Any, name: str = "") -> str:
    """Describe the innermost parts in which two values with the same label differ.

    It descends into fields, entries and items until their labels differ, or the values no longer
    have the same parts. `name` is that of the current part.
    """
    old, new = _list_parts(was), _list_parts(now)
    if describe(was) != describe(now):
        return f"{name} {describe(was)} → {describe(now)}".lstrip()
    if not old or type(was) is not type(now) or old.keys() != new.keys():
        return f"{name} {format_delta(was, now) or _format_exactly(was, now)}".lstrip()
    differing = (key for key in old if old[key] != new[key])
    return ", ".join(
        _describe_hidden_change(old[key], new[key], describe(key)) for key in differing
    )


def _list_parts(value: Any) -> Mapping[Any, Any]:
    """Return a map's entries, a record's fields or a tuple's items; nothing for other values."""
    if isinstance(value, Map):
        return value
    if (fields := parts_of(value)) is not None:
        return fields
    return dict(enumerate(value)) if isinstance(value, tuple) else {}


def _format_exactly(was: object, now: object) -> str:
    """Format both values in the notation, abridged only if they then still differ."""
    show = format_compact if format_compact(was) != format_compact(now) else format_short
    return f"{show(was)} → {show(now)}"


def format_changes(was: object, now: object, show: Show = format_compact) -> tuple[str, str]:
    """Format the added and the removed entries. Both are "" if the full values are clearer."""
    parts = _diff_entries(was, now)
    if parts is None or _are_short(was, now):
        return "", ""
    added, removed = (show(part) if part else "" for part in parts)
    return added, removed


def _are_short(was: Any, now: Any) -> bool:
    """Check whether both values are short. Count entries first, to avoid printing long ones."""
    shortest_entry = "k:v," if isinstance(now, Map) else "v,"
    if (len(was) + len(now)) * len(shortest_entry) > MAX_SHORT_LENGTH:
        return False
    return len(format_short(was)) + len(format_short(now)) <= MAX_SHORT_LENGTH


def _diff_entries(was: Any, now: Any) -> tuple[Any, Any] | None:
    """Return the added and removed entries, or None if the change is not worth showing that way.

    The values must be collections of one kind. A tuple must have grown at its end, like a log, or
    shrunk at its start, like a queue. A map's entry with a new value is both removed and added.
    """
    added: Any
    removed: Any
    match was, now:
        case Map(), Map():
            added = Map({k: v for k, v in now.items() if k not in was or was[k] != v})
            removed = Map({k: v for k, v in was.items() if k not in now or now[k] != v})
        case frozenset(), frozenset():
            added = now - was
            removed = was - now
        case tuple(), tuple() if now[: len(was)] == was:
            added = now[len(was) :]
            removed = ()
        case tuple(), tuple() if was[len(was) - len(now) :] == now:
            added = ()
            removed = was[: len(was) - len(now)]
        case _:
            return None
    keeps_an_entry = len(removed) < len(was) and len(added) < len(now)
    if keeps_an_entry:
        return added, removed
    # The difference repeats both values in full, which is worthwhile only for signed messages.
    if now and (_has_signed_messages(was) or _has_signed_messages(now)):
        return added, removed
    return None


def _has_signed_messages(value: object) -> bool:
    """Check whether a value holds signed messages, which are all that the compact form abridges."""
    return format_unrounded(value) != format_short(value)
