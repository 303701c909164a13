"""The menu's search, over titles and lessons and then over protocol pages and property labels.

Words match regardless of case, hyphens and common endings: "equivocation" finds "equivocating", and
"hinted handoff" finds "hinted hand-off". Files are scanned as text, on the first key press, because
importing every protocol would take seconds.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from enum import IntEnum, auto
from functools import cache

from playground.catalog import protocol_index
from playground.text.encodings import try_read_text
from playground.tui.screens.menu_entries import EARLIER_FAMILY, START_FAMILY, MenuEntry

SUFFIX_PATTERN = (
    "(?:at(?:e|ed|ing|ion|or)|ion(?:ed|ing)?|abilit[yi]|able|enc[ey]|ent|ing|ied|ed|[iy])?e?s?"
)
"""The word endings that a search ignores."""

WORD = re.compile(r"[^\W_]+")


class Rank(IntEnum):
    """Where an entry matches a query, best first."""

    NAME = auto()
    PROTOCOL_NAME = auto()
    TITLE_WORDS = auto()
    TITLE_PREFIXES = auto()
    SUMMARY_PHRASE = auto()
    PAGE_PHRASE = auto()
    SCATTERED_WORDS = auto()
    SUBSTRINGS = auto()


def search(entries: Iterable[MenuEntry], query: str) -> list[MenuEntry]:
    """Return the entries that match a query, best first."""
    parsed = _Query(query)
    ranked = ((parsed.rank(entry), entry) for entry in entries if entry.family != START_FAMILY)
    found = [(rank, entry) for rank, entry in ranked if rank is not None]
    return [entry for _, entry in sorted(found, key=lambda pair: pair[0])]


class _Query:
    def __init__(self, query: str) -> None:
        self._text = query.lower().strip()
        words = WORD.findall(self._text)
        self._stems = [*map(_stem, words)]
        inflected = [f"{stem}{stem[-1]}?{SUFFIX_PATTERN}" for stem in self._stems]
        # A word may be incomplete, since the menu searches on every key press.
        begun = [rf"(?:{word}|{forms}\b)" for word, forms in zip(words, inflected, strict=True)]
        self._words = [rf"\b{forms}\b" for forms in inflected]
        self._prefixes = [rf"\b{each}" for each in begun]
        self._phrase = [r"\b" + " ?".join([*inflected[:-1], *begun[-1:]])]

    def rank(self, entry: MenuEntry) -> Rank | None:
        earlier = entry.family == EARLIER_FAMILY
        name = "" if earlier else entry.name  # the path of a journal
        text = " ".join((name, entry.title, entry.about, entry.kind, entry.protocol, entry.more))
        literal = all(word in text.lower() for word in self._text.split())
        if earlier:  # never ahead of the protocol or lesson that it played
            explicit = self._text.startswith("earlier")
            return (Rank.NAME if explicit else Rank.SUBSTRINGS) if literal else None
        if self._text in (entry.title.lower(), name.rpartition("/")[2]):
            return Rank.NAME
        if self._text == entry.protocol.rpartition("/")[2]:
            return Rank.PROTOCOL_NAME
        title = f"{entry.title} {name}"
        if self._matches(self._words, title):
            return Rank.TITLE_WORDS
        if self._matches(self._prefixes, title):
            return Rank.TITLE_PREFIXES
        if self._matches(self._phrase, text):
            return Rank.SUMMARY_PHRASE
        # A page is long enough to contain most words somewhere, so they must be adjacent there.
        if entry.kind == "protocol" and self._matches(self._phrase, _searchable_text(name)):
            return Rank.PAGE_PHRASE
        if self._matches(self._prefixes, text):
            return Rank.SCATTERED_WORDS
        return Rank.SUBSTRINGS if literal else None

    def _matches(self, patterns: list[str], text: str) -> bool:
        words = _normalize(text)
        possible = self._stems and all(stem in words for stem in self._stems)  # much faster
        return bool(possible) and all(re.search(pattern, words) for pattern in patterns)


def _stem(word: str) -> str:
    """Remove a word's suffix and a doubled letter before it, keeping at least three letters."""
    parts = re.fullmatch(rf"(\w{{2,}}?(\w))\2?{SUFFIX_PATTERN}", word)
    return parts[1] if parts else word


@cache
def _normalize(text: str) -> str:
    """Return the words in lower case, followed by a copy in which hyphenated words are joined."""
    spellings = dict.fromkeys((text, text.replace("-", "")))
    return "\n".join(" ".join(WORD.findall(each.lower())) for each in spellings)


@cache
def _searchable_text(name: str) -> str:
    """Return the searchable text of a bundled protocol: its docstring and its labels."""
    path = protocol_index.bundled_files().get(name)
    source = try_read_text(path) if path else ""
    docstring = source.split('"""', 2)[1:2]
    return " ".join([*docstring, *re.findall(r'label="([^"]+)"', source), *_shared_labels(source)])


def _shared_labels(source: str) -> Iterator[str]:
    """Yield the labels of the properties that a protocol takes from the vocabulary."""
    imports = re.findall(r"\nfrom playground\.protocol\.(\w+) import (\([^)]*|.*)", source)
    assigned = " ".join(re.findall(r"\n\w[\w, ]* = (.*)", source))
    for module, names in (*imports, *re.findall(r"(\w+)\.(\w+)", assigned)):
        labels = _labels_in(module)
        yield from (labels[name] for name in re.findall(r"\w+", names) if name in labels)


@cache
def _labels_in(module: str) -> dict[str, str]:
    """Return the labels in a module of the vocabulary, by the name of the property."""
    source = try_read_text(protocol_index.ROOT / "playground" / "protocol" / f"{module}.py")
    return {name: label for label, name in re.findall(r'label="([^"]+)"\s*\)\ndef (\w+)', source)}
