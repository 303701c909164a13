"""Shortens a message's label, in the same way on a wire, in a stack and in the diagram.

Whole parts are dropped, never the words that say what a number means. The last to go are a value
(`ATTACK`), what tells the message from others of its name, and an outcome (`rejected`).
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from functools import lru_cache
from typing import NamedTuple

from playground.protocol import Event
from playground.protocol.labels import SEPARATOR
from playground.text.elision import elide
from playground.text.styled_text import clip, width
from playground.views.hues import PAYLOAD_FIELDS
from playground.views.view import event_text

Parts = tuple[str, ...]

MIN_NAME_COLUMNS = 6
"""The width to which a message's name may shrink for its value, or for what sets it apart."""

_VALUE = re.compile(r"(?:\w+=)?[A-Z](?![a-z])\S*")
"""A word that holds a value, such as ATTACK, C₁ or x=A."""

_BALLOT = re.compile(r"^\(\S+\)")


class Content(NamedTuple):
    """A shortened label, whether it shows the message's value, and whether it is unambiguous."""

    text: str
    valued: bool = True
    distinct: bool = True


@lru_cache(maxsize=1024)
def split_label(message: Event) -> tuple[str, Parts]:
    """Return a message's name and the parts of its label."""
    name, _, rest = event_text(message).partition(" ")
    return name, tuple(rest.split(SEPARATOR)) if rest else ()


def _is_value(word: str, message: Event) -> bool:
    return bool(_VALUE.fullmatch(word)) and not (word[1:] and word.lower() in message.names())


def fit_message(message: Event, columns: int, others: Sequence[Parts] = ()) -> tuple[str, str]:
    """Return the name and the content that fit on one line. `others` are labels of that name."""
    name = split_label(message)[0]
    content = fit_content(message, columns - width(name) - 1, others)
    if not (content.valued and content.distinct):
        longer = fit_content(message, columns - MIN_NAME_COLUMNS - 1, others)
        content = longer if longer[1:] > content[1:] else content
    return clip(name, columns - (width(content.text) + 1 if content.text else 0)), content.text


def fit_content(message: Event, columns: int, others: Sequence[Parts] = ()) -> Content:
    """Shorten a label without its name. One that no longer differs from `others` ends with "…"."""
    parts = split_label(message)[1]
    if not parts or width(SEPARATOR.join(parts)) <= columns:
        return Content(SEPARATOR.join(parts))
    others = [other for other in others if other != parts]
    payloads = {getattr(message, name) for name in PAYLOAD_FIELDS if name in message.names()}
    payloads = {each for each in payloads if isinstance(each, str) and not each.isdigit()}
    values = {p: [w for w in p.split() if _is_value(w, message) or w in payloads] for p in parts}
    kept: dict[str, str] = {}

    def join(chosen: dict[str, str]) -> str:
        return SEPARATOR.join(chosen[part] for part in parts if part in chosen)

    def list_alike() -> list[Parts]:
        words = set(join(kept).split()) - {SEPARATOR.strip()}
        return [other for other in others if words <= set(" ".join(other).split())]

    def rate(part: str) -> tuple[bool, int, bool]:
        told_apart = sum(part not in other for other in list_alike())
        return bool(values[part]), told_apart, part.isalpha()

    rest = [*parts]
    while rest:
        rest.remove(part := max(rest, key=rate))
        forms = part, " ".join(values[part]), *values[part][-1:], *_BALLOT.findall(part)
        fitting = (form for form in forms if form and width(join(kept | {part: form})) <= columns)
        if form := next(fitting, ""):
            kept[part] = form
    text, distinct = join(kept), not list_alike()
    valued = any(value in text for each in values.values() for value in each)
    if not text and columns > MIN_NAME_COLUMNS:
        text = elide(parts[0], columns)
    elif not distinct and width(text) < columns:
        text += "…"
    elif not distinct and text:  # the mark is worth a part, but not the value
        shorter = fit_content(message, columns - 1, others)
        if shorter.valued:
            return shorter._replace(text=f"{shorter.text.removesuffix('…')}…", distinct=False)
    return Content(text, valued or not any(values.values()), distinct)
