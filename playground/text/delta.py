"""What came to a long collection and what went: in the whole of it nobody would find that."""

from __future__ import annotations

from typing import Any

from playground.protocol.labels import describe
from playground.text.signatures import brief
from playground.text.styled_text import short
from playground.values import Map

GLANCE = 40
"""So many characters of an old and a new value can be compared at a glance."""


def delta(was: object, now: object) -> str:
    """ "+{(c,l2):ATTACK} -{(c,l1):ATTACK}"; "" where both values in full say it better."""
    came, went = changes(was, now)
    return " ".join(f"{sign}{part}" for sign, part in (("+", came), ("-", went)) if part)


def change_label(was: object, now: object) -> str:
    """A change in terms of labels: "(1,p1) → (2,p1)", or "+{a2} -{a1}" for a long collection."""
    parts = _parts(was, now)
    if parts is None or _are_short(was, now):
        old, new = describe(was), describe(now)
        return f"{old} → {new}" if old != new else f"{new} (updated)"
    return " ".join(
        f"{sign}{describe(part)}" for sign, part in zip("+-", parts, strict=True) if part
    )


def changes(was: object, now: object) -> tuple[str, str]:
    """What came, and what went; "" for nothing, and where both values in full say it better."""
    parts = _parts(was, now)
    if parts is None or _are_short(was, now):
        return "", ""
    came, went = (brief(part) if part else "" for part in parts)
    return came, went


def _are_short(was: Any, now: Any) -> bool:
    """Counts entries before characters, so that long collections are not printed."""
    least = (len(was) + len(now)) * len("k:v," if isinstance(now, Map) else "v,")
    return least <= GLANCE and len(short(was)) + len(short(now)) <= GLANCE


def _parts(was: Any, now: Any) -> tuple[Any, Any] | None:
    """What came and what went; None if they are no collections, or have nothing in common."""
    came: Any = None
    went: Any = None
    match was, now:
        case Map(), Map():
            came = Map({k: v for k, v in now.items() if k not in was or was[k] != v})
            went = Map({k: v for k, v in was.items() if k not in now or now[k] != v})
        case frozenset(), frozenset():
            came, went = now - was, was - now
        case tuple(), tuple() if now[: len(was)] == was:
            came, went = now[len(was) :], ()
        case tuple(), tuple() if was[len(was) - len(now) :] == now:
            came, went = (), was[: len(was) - len(now)]
        case _:
            return None
    if len(went) < len(was) and len(came) < len(now):
        return came, went
    signed = now and any(brief(value) != short(value) for value in (was, now))
    return (came, went) if signed else None
