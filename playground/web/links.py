"""Links to a scenario or a run.  A link holds names and lines of the notation, never code."""

import re
import zlib
from base64 import urlsafe_b64decode, urlsafe_b64encode
from contextlib import suppress
from dataclasses import dataclass, fields, replace
from difflib import get_close_matches
from typing import Any
from urllib.parse import parse_qsl, urlencode

from playground.catalog.parts import Until
from playground.text.errors import BadInput
from playground.web.link_repair import read_pairs

MAX_COMMANDS = 2000
"""Anybody can write a link, so this and the other limits bound the work of opening one."""

MAX_LENGTH = 200_000
"""Characters of a link's parameters, after decompression."""

MAX_READABLE_LENGTH = 400
"""A longer link has its commands compressed, since mail and chat programs cut long links."""

TYPO_SIMILARITY = 0.8
"""How close an unknown parameter must be to a known one to get a warning."""

MAX_CHECKED_PARAMETERS = 50
"""The unknown parameters that are compared with the known ones."""

MAX_QUOTED_LENGTH = 20
"""The characters of a key or a value that a message repeats."""


@dataclass(frozen=True)
class Link:
    """The parameters of a link.

    open     a scenario, protocol, comparison or course; "" for the menu
    part     of a course: its name (see `catalog.part_names`), or its number
    until    the step of the script, or a part such as 5a; for a protocol, 0 leaves out its workload
    set      NAME=VALUE: sizes and options of a protocol
    model    NAME=JSON: assumptions that differ from the protocol's
    do       commands to run afterwards; in a comparison, "next" is a step of the script
    lecture  1 opens it as a lecture
    """

    open: str = ""
    part: int | str | None = None
    until: Until | None = None
    set: tuple[str, ...] = ()
    model: tuple[str, ...] = ()
    do: tuple[str, ...] = ()
    lecture: int | None = None

    def suffix(self) -> str:
        """Return what follows the address of the page."""
        whole = self.query()
        if len(whole) <= MAX_READABLE_LENGTH or not self.do:
            return f"?{whole}" if whole else ""
        # Web servers limit the length of a query, but never see a fragment.
        return f"?{replace(self, do=()).query()}#run={_compress(Link(do=self.do).query())}"

    def query(self) -> str:
        given = {key: value for key in KEYS if (value := getattr(self, key)) not in ("", None)}
        query = urlencode(given, doseq=True, safe="/")
        return re.sub(r"\.\Z", "%2E", query)  # or it would be taken for the end of a sentence


KEYS = tuple(field.name for field in fields(Link))
_NUMBER_KEYS = ("part", "until", "lecture")
_LIST_KEYS = ("set", "model", "do")


def parse(suffix: str) -> Link:
    """Read the query and the fragment of an address.  Raises BadInput.

    Unknown parameters are ignored, since hosts and mail programs add their own.
    """
    found: dict[str, Any] = {}
    pairs = [(key, value) for key, value in _parse_pairs(suffix) if key in KEYS]
    for key, value in _drop_repetition(pairs):
        if key in _LIST_KEYS:
            found.setdefault(key, []).append(value)
        elif key in found:
            raise BadInput(f"{key} is given twice")
        else:
            found[key] = _parse_value(key, value)
    if len(found.get("do", ())) > MAX_COMMANDS:
        raise BadInput(f"a link may hold at most {MAX_COMMANDS:,} commands")
    if found and not found.get("open"):
        raise BadInput("it does not say what to open; add one such as open=px_duel")
    for key in _LIST_KEYS:
        found[key] = tuple(found.get(key, ()))
    return Link(**found)


def _drop_repetition(pairs: list[tuple[str, str]]) -> list[tuple[str, str]]:
    """Return the parameters once, if a redirect has appended the whole query again."""
    half = pairs[: len(pairs) // 2]
    return half if pairs == half * 2 and "open" in dict(half) else pairs


def _parse_value(key: str, value: str) -> int | str:
    if key not in _NUMBER_KEYS or _names_part(key, value):
        return value
    if not re.fullmatch("[0-9]{1,6}", value):
        raise BadInput(f"{key} must be a whole number, not {value[:MAX_QUOTED_LENGTH]!r}")
    return int(value)


def _names_part(key: str, value: str) -> bool:
    """Check whether a value is a part of a step, such as 5a, or the name of a course's part."""
    if key == "until":
        return bool(re.fullmatch("[0-9]{1,6}[a-z]", value))
    return key == "part" and not re.fullmatch("[0-9]*", value)


def names_target(suffix: str) -> bool:
    """Check whether an address says what to open."""
    return "open" in dict(read_pairs(suffix))


def describe_typo(suffix: str) -> str:
    """Return a warning about an ignored parameter that looks like a misspelling, or ""."""
    unknown = [(key, value) for key, value in read_pairs(suffix[:MAX_LENGTH]) if key not in KEYS]
    for key, value in unknown[:MAX_CHECKED_PARAMETERS]:
        typed = key[:MAX_QUOTED_LENGTH]
        closest = get_close_matches(typed.lower(), KEYS, 1, TYPO_SIMILARITY)
        if closest and _suits_key(value, closest[0]):
            return f"The link's parameter {typed!r} was ignored; did you mean {closest[0]}?"
    return ""


def _suits_key(value: str, key: str) -> bool:
    """Check whether a value looks meant for a key, and not like one that a host has added."""
    if key in _NUMBER_KEYS:
        return value.isdecimal()
    return key == "open" or "=" in value


def _parse_pairs(suffix: str) -> list[tuple[str, str]]:
    if len(suffix) > MAX_LENGTH:
        raise BadInput("it is too long")
    pairs = []
    for key, value in read_pairs(suffix):
        pairs += parse_qsl(_unpack(value)) if key == "run" else [(key, value)]
        if len(pairs) > 2 * MAX_COMMANDS:  # `parse` applies the exact limit
            raise BadInput("it is too long")
    return pairs


def _compress(query: str) -> str:
    packed = zlib.compress(query.encode(), zlib.Z_BEST_COMPRESSION)
    return urlsafe_b64encode(packed).decode().rstrip("=")


def _unpack(packed: str) -> str:
    """Decompress a run.  Mail programs leave a final - or _ out of a link; the checksum tells."""
    for end in "-_":
        with suppress(BadInput):
            return _decompress(packed + end)
    return _decompress(packed)


def _decompress(packed: str) -> str:
    inflater = zlib.decompressobj()
    try:
        text = inflater.decompress(urlsafe_b64decode(f"{packed}=="), MAX_LENGTH).decode()
    except ValueError, zlib.error:
        raise BadInput("its run is damaged; ask for the link again") from None
    if inflater.unconsumed_tail:
        raise BadInput("it is too long")
    if not inflater.eof:
        raise BadInput("its end is missing; copy the whole link")
    return text
