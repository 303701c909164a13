"""Finds what a typed name means, for the command line, the menu and links.

An exact name always means itself. Otherwise the first of these that fits decides, regardless of
case, separators, plurals and words such as "algorithm":

1. a name, where a protocol's comes before a course's, and a scenario's after a protocol's alias
2. an alias, or else a topic of scenarios/topics.txt
3. a title, or the part of a protocol's title before its colon
4. the part of any other title after its colon
5. the title of a slide in an index, or one of its terms
6. a family, which stands for all its entries
7. whole words of names, aliases and titles

If a name fits only an entry of a kind that the caller does not accept, a related entry stands in:
a protocol's normal case, a scenario's protocol, or the course that covers it. A typo never matches.
The name of a protocol that is known to be lacking matches only as a whole, by the rules 1 to 4.
Files refer to each other by exact names, and never come here.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING

from playground.catalog import (
    comparisons,
    courses,
    entries,
    not_included,
    program_names,
    protocol_index,
    scenarios,
)
from playground.catalog.entries import KINDS, Entry
from playground.catalog.spelling import make_keys, split_words, squeeze
from playground.text.english import join_words
from playground.text.errors import BadInput, describe_unlisted, nearest_name

if TYPE_CHECKING:
    from playground.catalog.slides import IndexedSlide

MAX_NAME_LENGTH = 200

ALIAS_SIMILARITY = 0.8
"""How close an alias must be to be suggested. Among so many, some resemble any phrase a little."""

NAME_SIMILARITY = 0.75
"""How close a name must be: one slip in four letters. Anything less is a different word."""

SUFFIXES = {"scenario": ".toml", "protocol": ".py", "comparison": ".toml", "course": ".toml"}

Matcher = Callable[[str, Sequence[Entry]], list[Entry]]


class AmbiguousName(BadInput):
    """A name fits several entries equally well."""

    def __init__(self, name: str, candidates: Sequence[Entry]) -> None:
        super().__init__(f"{name!r} fits {len(candidates)} entries; choose one of them")
        self.candidates = candidates


def resolve(name: str, kinds: Collection[str] = KINDS) -> Entry | None:
    """Return the entry that a user means, or None if `name` is exact or a path, and needs no help.

    An exact name of another kind is left for the caller to refuse, except that a protocol
    leads to its normal case or its course. Raises AmbiguousName, or BadInput with a suggestion.
    """
    exact = find_exact_kind(name)
    if is_path(name) or exact in kinds or (set(kinds) == {"course"} and name in courses.files()):
        return None
    if exact and not (exact == "protocol" and {"scenario", "course"} & {*kinds}):
        return None
    if "protocol" in kinds and not exact:
        program_names.refuse_bare_program(Path(name))
    what = " or ".join(kinds if len(kinds) < len(KINDS) else KINDS[:2])
    for suffix in () if exact else dict.fromkeys(SUFFIXES[kind] for kind in kinds):
        if is_file(name + suffix):  # a bundled namesake must not replace the user's file
            raise BadInput(f"unknown {what} {name!r}; did you mean ./{name}{suffix}?")
    own = [*entries.list_local(".toml"), *entries.list_local(".py")]
    listed = [*entries.list_installed(), *(entry for entry in own if entry.aliases)]
    found = find_candidates(name, listed, kinds)
    if len(found) > 1:
        raise AmbiguousName(name, found)
    if found or exact:
        return next(iter(found), None)
    raise BadInput(_describe_miss(name, what, listed, kinds))


def _describe_miss(name: str, what: str, listed: Sequence[Entry], kinds: Collection[str]) -> str:
    if other := match_whole_name(name, listed):
        return f"{name!r} is the {other[0].kind} {other[0].name}, not a {what}"
    if lacking := not_included.find_mention(name[:MAX_NAME_LENGTH]):
        return lacking.describe()
    if near := suggest(name, [entry for entry in listed if entry.kind in kinds]):
        return f"unknown {what} {name!r}; did you mean {near}?"
    return describe_unlisted(what, name[:MAX_NAME_LENGTH], (), SUFFIXES[next(iter(kinds))])


def is_path(name: str) -> bool:
    return program_names.is_program(name) or name.lower().endswith((".py", ".toml"))


def is_file(name: str) -> bool:
    try:
        return Path(name).is_file()
    except OSError:  # too long for a file name
        return False


def find_exact_kind(name: str) -> str:
    """Return the kind of the installed entry with exactly this name, or "". It reads no titles."""
    tests = {
        "comparison": comparisons.exists,
        "course": courses.exists,
        "scenario": scenarios.exists,
        "protocol": protocol_index.is_known,
    }
    if is_path(name) or len(name.encode(errors="replace")) > MAX_NAME_LENGTH:
        return ""
    return next((kind for kind, exists in tests.items() if exists(name)), "")


def find_candidates(
    name: str, listed: Sequence[Entry], kinds: Collection[str] = KINDS
) -> list[Entry]:
    """Return the entries of these kinds that fit a name best. More than one is an ambiguity."""
    if len(name) > MAX_NAME_LENGTH or is_lacking(name, listed):
        return []
    accepted = [entry for entry in listed if entry.kind in kinds]
    others = [entry for entry in listed if entry.kind not in kinds]

    def try_each(matchers: Sequence[Matcher]) -> Iterator[list[Entry]]:
        yield from (match(name, accepted) for match in matchers)
        related = [_find_related(match(name, others), accepted, listed) for match in matchers]
        yield from sorted(related, key=lambda found: len(found) > 1)

    if topic := _match_topic(name, accepted):  # before the many lessons of a course of that name
        exact = (match(name, accepted) for match in (*NAME_MATCHERS, _match_title))
        return next(filter(None, exact), topic)
    loose = (match_slide, _match_family, _match_words)
    for matchers in (NAME_MATCHERS, TITLE_MATCHERS, loose, (_match_topic,)):
        if found := next(filter(None, try_each(matchers)), None):
            return found
    return []


def match_whole_name(name: str, listed: Sequence[Entry]) -> list[Entry]:
    """Return the entries that have this name, alias, topic or title, best first."""
    matchers = (*NAME_MATCHERS, _match_topic, *TITLE_MATCHERS)
    return [*dict.fromkeys(e for match in matchers for e in match(name, listed))]


def is_lacking(name: str, listed: Sequence[Entry]) -> bool:
    """Check whether a name is that of a protocol that is not included, and of no entry."""
    return not_included.find(name) is not None and not match_whole_name(name, listed)


def suggest(name: str, listed: Sequence[Entry]) -> str | None:
    """Return the name or alias that is closest to a mistyped one."""
    from difflib import get_close_matches  # imported late: only errors need it

    names = [entry.name if "/" in name else entry.short_name for entry in listed]
    aliases = {
        alias.lower(): alias for entry in listed for alias in (*entry.aliases, *entry.topics)
    }
    typed = name[:MAX_NAME_LENGTH]
    close = get_close_matches(typed.lower(), aliases, 1, ALIAS_SIMILARITY)
    mentions = [] if close else [entry.short_name for entry in _find_by_words(typed, listed)]
    similar = [*map(aliases.__getitem__, close), *names]
    return next(iter(mentions), None) or nearest_name(typed, similar, NAME_SIMILARITY)


def describe_choice(name: str, entry: Entry) -> str:
    """Return the sentence that tells the user what an inexact name was taken to mean."""
    return _add_caveat(f"taking {name!r} as the {entry.kind} {entry.name}", name, entry)


def describe_opened(typed: str, name: str) -> str:
    """Return the notice with which a screen says what an inexact name has opened."""
    sentence = f"{typed!r} opened {name}"
    entry = next((entry for entry in entries.list_installed() if entry.name == name), None)
    return _add_caveat(sentence, typed, entry) if entry else sentence


def _add_caveat(sentence: str, name: str, entry: Entry) -> str:
    """Follow a sentence on what a name opened with a warning, if that may be something else."""
    lacking = not_included.find(name)
    if lacking and lacking.nearest == entry.protocol:
        return f"{sentence}. {lacking._replace(nearest='').describe()}"
    if not is_phrase(name, [entry]) and not is_phrase(name, entries.list_installed()):
        return f"{sentence}, although nothing has that name"
    return sentence


def is_phrase(name: str, listed: Sequence[Entry]) -> bool:
    """Check whether the words of a name stand in a row in some name, alias, title or slide.

    Otherwise they only happen to occur together, like those of "Paxos disk".
    """
    words = split_words(name)
    if len(words) < 2 or match_whole_name(name, listed) or find_slides(name):
        return True
    texts = (text for entry in listed for text in (entry.name, entry.headline, *entry.aliases))
    phrase = f" {' '.join(words)} "
    return any(phrase in f" {' '.join(split_words(text))} " for text in texts)


def describe_candidates(name: str, candidates: Sequence[Entry]) -> str:
    """Return an ambiguity in one sentence, for where a table does not fit."""
    names = [entry.name for entry in candidates]
    shown = names if len(names) <= 4 else [*names[:3], f"{len(names) - 3} more"]
    return f"{name!r} fits {join_words(shown)}"


# ---- matchers


def _match_any(
    name: str, listed: Sequence[Entry], spell: Callable[[Entry], Sequence[str]]
) -> list[Entry]:
    keys = make_keys(name)
    return [entry for entry in listed if any(keys & make_keys(each) for each in spell(entry))]


def _match_name(name: str, listed: Sequence[Entry]) -> list[Entry]:
    installed = [entry for entry in listed if not is_path(entry.name)]
    found = _match_any(name, installed, lambda entry: (entry.name, entry.short_name))
    literal = [entry for entry in found if squeeze(name).endswith(squeeze(entry.short_name))]
    found = literal or found
    if any(entry.kind == "protocol" for entry in _match_alias(name, installed)):
        found = [entry for entry in found if entry.kind != "scenario"]  # "replicated log"
    return [entry for entry in found if entry.kind != "course"] or found


def _match_alias(name: str, listed: Sequence[Entry]) -> list[Entry]:
    """Match aliases. A file cannot take over an installed alias, since opening it may run code."""
    found = _match_any(name, listed, lambda entry: entry.aliases)
    return [entry for entry in found if not is_path(entry.name)] or found


def _match_title(name: str, listed: Sequence[Entry]) -> list[Entry]:
    def spell(entry: Entry) -> tuple[str, ...]:
        if entry.kind != "protocol":
            return (entry.title,)
        head = entry.about.partition(":")[0]
        return entry.about, head, re.sub(r" \(.*?\)", "", head)

    found = _match_any(name, listed, spell)
    return [entry for entry in found if entry.kind == "protocol"] or found


def _match_subtitle(name: str, listed: Sequence[Entry]) -> list[Entry]:
    lessons = [entry for entry in listed if entry.kind != "protocol"]
    found = _match_any(name, lessons, lambda entry: (entry.title.partition(":")[2],))
    return [entry for entry in found if not entry.is_challenge] or found


def _match_topic(name: str, listed: Sequence[Entry]) -> list[Entry]:
    return _match_any(name, listed, lambda entry: entry.topics)


NAME_MATCHERS = (_match_name, _match_alias)
TITLE_MATCHERS = (_match_title, _match_subtitle)


def find_slides(name: str) -> list[IndexedSlide]:
    """Return the slides with this title, the part of it after a colon, or this term."""
    from playground.catalog import slides  # imported late: it parses TOML

    keys = make_keys(name)
    return [
        slide
        for slide in slides.find_all()
        for spellings in [(slide.title, slide.title.partition(":")[2], *slide.terms)]
        if any(keys & make_keys(each) for each in spellings)
    ]


def match_slide(name: str, listed: Sequence[Entry]) -> list[Entry]:
    """Match the main lesson of each slide, which its index names first."""
    by_name = {entry.name: entry for entry in listed}
    main: dict[str, Entry] = {}
    for slide in find_slides(name):
        if slide.lesson in by_name:
            main.setdefault(slide.title, by_name[slide.lesson])
    return [*dict.fromkeys(main.values())]


def _match_family(name: str, listed: Sequence[Entry]) -> list[Entry]:
    found = _match_any(name, listed, lambda entry: (entry.family,))
    return [entry for entry in found if entry.kind == "protocol"] or found


def _match_words(name: str, listed: Sequence[Entry]) -> list[Entry]:
    """Match entries that have every word. A protocol stands for its lessons, and a lesson about the
    correct protocol comes before known bugs and challenges.
    """
    found = _find_by_words(name, listed)
    protocols = {entry.name for entry in found if entry.kind == "protocol"}
    found = [e for e in found if e.kind == "protocol" or e.protocol not in protocols]
    plain = [entry for entry in found if not entry.is_challenge and not entry.has_bug]
    found = plain if len(plain) == 1 else sorted(found, key=lambda entry: entry.kind != "protocol")
    words = split_words(name)
    if len(found) == len(words) == 1 and words[0] not in _collect_words(found[0], titled=False):
        return []  # one word of a title, such as "nothing", is too little to go by
    return found


def _find_by_words(name: str, listed: Sequence[Entry]) -> list[Entry]:
    words = frozenset(split_words(name))
    return [entry for entry in listed if words and words <= _collect_words(entry)]


@cache
def _collect_words(entry: Entry, titled: bool = True) -> frozenset[str]:
    """Return the words of an entry's aliases and of its name and title. Without `titled`, the only
    name or title that counts is that of a protocol, up to the colon.
    """
    texts = [*entry.aliases]
    if titled:
        texts += [entry.short_name, entry.protocol.rpartition("/")[2], entry.headline]
    elif entry.kind == "protocol":
        texts += [entry.short_name, entry.about.partition(":")[0]]
    return frozenset(word for text in texts for word in split_words(text))


# ---- entries of other kinds


def _find_related(
    found: Sequence[Entry], accepted: Sequence[Entry], listed: Sequence[Entry]
) -> list[Entry]:
    related = (other for entry in found for other in _relate(entry, accepted, listed))
    return [*dict.fromkeys(related)]


def _relate(entry: Entry, accepted: Sequence[Entry], listed: Sequence[Entry]) -> list[Entry]:
    """Return the accepted entries that can stand in for one of another kind."""
    if entry.kind == "protocol" and (lesson := _find_first_lesson(entry, accepted)):
        return [lesson]
    parts = {*entry.parts, entry.protocol}
    if contained := [other for other in accepted if {other.name, other.short_name} & parts]:
        return [other for other in contained if other.kind != "course"] or contained
    lessons = [other for other in listed if other.protocol == entry.name]
    names = {name for each in (entry, *lessons) for name in (each.name, each.short_name)}
    mentions = Counter(
        other
        for other in accepted
        if other.more != entries.INDEX_LABEL
        and (other.name != courses.SEMESTER or entry.kind == "scenario")
        for part in other.parts
        if part in names
    )
    if all(other.kind == "course" for other in mentions):  # the semester covers every subject
        return sorted(mentions, key=lambda c: (c.name == courses.SEMESTER, -mentions[c]))[:1]
    return [*mentions]


def _find_first_lesson(protocol: Entry, listed: Sequence[Entry]) -> Entry | None:
    """Return a protocol's normal case, which may run it as a layer, or else its first lesson."""
    lessons = [entry for entry in listed if entry.kind == "scenario"]
    declared = [lesson for lesson in lessons if lesson.introduces(protocol.name)]
    declared += _match_alias(f"{protocol.short_name} {entries.NORMAL_CASE}", lessons)
    own = entries.group_lessons([protocol, *lessons])[protocol.name]
    return next(iter(declared or sorted(own, key=entries.rank_lesson)), None)
