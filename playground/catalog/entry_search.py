"""The search of the menu and of `playground list`, over names, titles, slides and narration.

Words match regardless of case, hyphens and common endings: "equivocation" finds "equivocating", and
"hinted handoff" finds "hinted hand-off". What the resolver would open for a query comes first.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from enum import IntEnum, auto
from functools import cache
from typing import NamedTuple

from playground.catalog import protocol_index, resolver, slides
from playground.catalog.entries import Entry, read_values
from playground.catalog.slides import IndexedSlide
from playground.catalog.spelling import americanize
from playground.text.encodings import try_read_text

SUFFIX_PATTERN = (
    "(?:at(?:e|ed|ing|ion|or)|ion(?:ed|ing)?|abilit[yi]|able|enc[ey]|ent|ing|ied|ed|[iy])?e?s?"
)
"""The word endings that a search ignores."""

WORD = re.compile(r"[^\W_]+")

MIN_PHRASE_LENGTH = 3
"""A shorter query is not looked for in pages and narration, where it would match everything."""


class Rank(IntEnum):
    """Where an entry matches a query, best first."""

    RESOLVED = auto()
    NAME = auto()
    PROTOCOL_NAME = auto()
    SLIDE = auto()
    CANDIDATE = auto()
    TITLE_WORDS = auto()
    TITLE_PREFIXES = auto()
    SLIDE_WORDS = auto()
    SUMMARY_PHRASE = auto()
    PAGE_PHRASE = auto()
    SCATTERED_WORDS = auto()
    NARRATION_PHRASE = auto()
    SUBSTRINGS = auto()


class Match(NamedTuple):
    """An entry that a query has found, with the slide that led to it, if any."""

    entry: Entry
    rank: Rank
    slide: IndexedSlide | None = None


def search(entries: Sequence[Entry], query: str) -> list[Match]:
    """Return the entries that match a query, best first."""
    query = query[: resolver.MAX_NAME_LENGTH]
    parsed = _Query(query)
    openable = [entry for entry in entries if entry.kind != "continue"]
    if resolver.is_lacking(query, openable):  # "Fast Paxos" must not find "Faster Paxos Commit"
        return []
    best = resolver.find_candidates(query, openable)
    named = resolver.match_whole_name(query, openable)
    protocols = {e.name for e in (*named, *best[: len(best) == 1]) if e.kind == "protocol"}
    exact = resolver.find_slides(query)
    found = [Match(entry, Rank.RESOLVED) for entry in best if len(best) == 1 or entry in named]
    found += [Match(entry, Rank.NAME) for entry in named]
    if protocols:  # a slide's main lesson must not drown in the lessons of a protocol of its name
        found += [Match(e, Rank.PROTOCOL_NAME) for e in resolver.match_slide(query, openable)]
    found += [Match(e, Rank.PROTOCOL_NAME) for e in openable if e.protocol in protocols]
    by_name = {entry.name: entry for entry in openable}
    on_slides = [
        Match(by_name[slide.lesson], Rank.SLIDE if slide in exact else Rank.SLIDE_WORDS, slide)
        for slide in (*exact, *filter(parsed.fits_slide, slides.find_all()))
        if slide.lesson in by_name
    ]
    found += [Match(entry, Rank.CANDIDATE) for entry in best]
    found += [Match(entry, rank) for entry in entries if (rank := parsed.rank(entry))]
    first: dict[Entry, Match] = {}
    for match in sorted([*on_slides, *found], key=_order):
        first.setdefault(match.entry, match)
    for match in on_slides:  # also where the slide is what the resolver went by
        if match.rank == Rank.SLIDE and not named and first[match.entry].slide is None:
            first[match.entry] = first[match.entry]._replace(slide=match.slide)
    return [*first.values()]


def _order(match: Match) -> tuple[int, ...]:
    """Return a sort key. Among equal matches, a protocol comes first and homework last; the lessons
    of slides stay in the order of their index.
    """
    entry = match.entry
    if match.slide is not None:
        return (match.rank,)
    if entry.is_challenge and match.rank > Rank.RESOLVED:
        return max(match.rank, Rank.TITLE_PREFIXES), 1
    if match.rank == Rank.CANDIDATE:
        return match.rank, entry.has_bug
    return match.rank, 0, entry.kind != "protocol", not entry.is_normal_case, entry.has_bug


class _Query:
    def __init__(self, query: str) -> None:
        self._text = query.lower().strip()
        words = WORD.findall(americanize(self._text))
        self._stems = [*map(_stem, words)]
        inflected = [f"{stem}{stem[-1]}?{SUFFIX_PATTERN}" for stem in self._stems]
        # A word may be incomplete, since the menu searches on every key press.
        begun = [rf"(?:{word}|{forms}\b)" for word, forms in zip(words, inflected, strict=True)]
        self._words = [rf"\b{forms}\b" for forms in inflected]
        self._prefixes = [rf"\b{each}" for each in begun]
        self._phrase = [r"\b" + " ?".join([*inflected[:-1], *begun[-1:]])]

    def rank(self, entry: Entry) -> Rank | None:
        """Return how well the words match an entry's own text."""
        name = "" if entry.kind == "continue" else entry.name  # the path of a journal
        title = " ".join((entry.title, name, *entry.aliases, *entry.topics))
        text = " ".join((title, entry.about, entry.kind, entry.protocol, entry.more))
        literal = all(word in text.lower() for word in self._text.split())
        if entry.kind == "continue":  # never ahead of the protocol or lesson that it played
            explicit = self._text.startswith(("earlier", "continue"))
            return (Rank.RESOLVED if explicit else Rank.SUBSTRINGS) if literal else None
        if self._matches(self._words, f"{title} {entry.headline}"):
            return Rank.TITLE_WORDS
        if self._matches(self._prefixes, title):
            return Rank.TITLE_PREFIXES
        if self._matches(self._phrase, text):
            return Rank.SUMMARY_PHRASE
        # A long text contains most words somewhere, so they must be adjacent there.
        told = len(self._text) >= MIN_PHRASE_LENGTH and self._is_in_long_text(entry)
        if told and entry.kind == "protocol":
            return Rank.PAGE_PHRASE
        if self._matches(self._prefixes, text):
            return Rank.SCATTERED_WORDS
        return Rank.NARRATION_PHRASE if told else Rank.SUBSTRINGS if literal else None

    def fits_slide(self, slide: IndexedSlide) -> bool:
        return self._matches(self._prefixes, " ".join((slide.title, *slide.terms)))

    def _is_in_long_text(self, entry: Entry) -> bool:
        text = _read_long_text(entry)
        # Normalizing all narration would delay the first key press. Three letters of each stem
        # are the same in every spelling.
        likely = all(stem[:3] in text for stem in self._stems)
        return likely and self._matches(self._phrase, text)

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
    return "\n".join(" ".join(WORD.findall(americanize(each.lower()))) for each in spellings)


@cache
def _read_long_text(entry: Entry) -> str:
    """Return a protocol's docstring and labels, or a script's narration without private notes."""
    source = entry.source
    if entry.kind != "protocol":
        return " ".join(read_values(source, "say|text|recap")).lower()
    labels = [*re.findall(r'label="([^"]+)"', source), *_shared_labels(source)]
    return " ".join([protocol_index.parse_docstring(source), *labels]).lower()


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
