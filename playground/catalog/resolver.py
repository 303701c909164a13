"""Finds what a typed name means, for the command line, the menu and links.

The exact name of an entry whose kind the caller accepts means that entry. Otherwise the first of
these that fits decides, regardless of case, separators, plurals and words such as "algorithm":

1. a name, where a protocol's comes before a course's, and a scenario's after a protocol's alias
2. an alias
3. a title, or the part of a protocol's title before its colon
4. a topic of scenarios/topics.txt
5. the part of any other title after its colon
6. the title of a slide in an index, or one of its terms
7. a family, which stands for all its entries
8. whole words of names, aliases and titles

If a name fits only an entry of a kind that the caller does not accept, a related entry stands in:
a protocol's normal case, a scenario's protocol, or the course that covers it. A typo never matches.
The name of a protocol that is known to be lacking matches only as a whole, by the rules 1 to 5.
Files refer to each other by exact names, and come here only for an error's suggestion.

In the functions, `listed` are the entries to choose from, and `accepted` those of them whose kind
the caller accepts. An entry's `parts` are the names of what it plays.
"""

from __future__ import annotations

import os
import re
from collections import Counter
from collections.abc import Callable, Collection, Sequence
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
from playground.catalog.spelling import has_phrase, make_keys, split_words, squeeze
from playground.shell import quote
from playground.text.english import join_words
from playground.text.errors import BadInput, describe_unlisted, nearest_name

if TYPE_CHECKING:
    from playground.catalog.slides import IndexedSlide

MAX_NAME_LENGTH = 200
"""A longer text is no name. The limit keeps matching fast, and file names valid."""

MAX_LISTED_CANDIDATES = 4
"""The most items in the sentence about an ambiguous name."""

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
    check_path(name, kinds)
    exact_kind = find_exact_kind(name)
    if not _needs_help(name, exact_kind, kinds):
        return None
    if not exact_kind:
        _refuse_local_file(name, kinds)
    listed = list_nameable()
    candidates = find_candidates(name, listed, kinds)
    if len(candidates) > 1:
        raise AmbiguousName(name, candidates)
    if candidates:
        return candidates[0]
    if exact_kind:
        return None
    raise BadInput(_describe_miss(name, listed, kinds))


def list_nameable() -> list[Entry]:
    """Return the installed entries, and the files in the working directory that have aliases."""
    local = [*entries.list_local(".toml"), *entries.list_local(".py")]
    return [*entries.list_installed(), *(entry for entry in local if entry.aliases)]


def _needs_help(name: str, exact_kind: str, kinds: Collection[str]) -> bool:
    """Check whether a name is inexact, or that of a protocol where a script is wanted."""
    if is_path(name) or exact_kind in kinds:
        return False
    if set(kinds) == {"course"} and name in courses.files():  # then its short name is exact
        return False
    if exact_kind == "protocol":
        return "scenario" in kinds or "course" in kinds
    return not exact_kind


def _refuse_local_file(name: str, kinds: Collection[str]) -> None:
    """Raise BadInput for the name of a program, or of a file whose suffix was left out."""
    if "protocol" in kinds:
        program_names.refuse_bare_program(Path(name))
    for suffix in dict.fromkeys(SUFFIXES[kind] for kind in kinds):
        if is_file(name + suffix):  # a bundled namesake must not replace the user's file
            wanted = _describe_kinds(kinds)
            meant = name if is_path(name) else f"./{name}"
            raise BadInput(f"unknown {wanted} {name!r}; did you mean {meant}{suffix}?")


def check_path(name: str, kinds: Collection[str]) -> None:
    """Raise BadInput for a path that lacks the suffix of anything that can be opened."""
    if is_file_name(name) or not is_path(name):
        return
    wanted = _describe_kinds(kinds)
    if is_folder(name):
        raise BadInput(f"{name} is a folder; name the file of a {wanted}")
    _refuse_local_file(name, kinds)
    if is_file(name):
        raise BadInput(describe_unlisted(wanted, name, (), SUFFIXES[next(iter(kinds))]))
    raise BadInput(f"there is no file or folder {name}")


def _describe_kinds(kinds: Collection[str]) -> str:
    """Name the accepted kinds. If all are, the two most common stand for them."""
    return " or ".join(kinds if len(kinds) < len(KINDS) else KINDS[:2])


def _describe_miss(name: str, listed: Sequence[Entry], kinds: Collection[str]) -> str:
    wanted = _describe_kinds(kinds)
    if others := match_whole_name(name, listed):
        other = others[0]
        remedy = f"playground {quote(other.name)} opens it"
        return f"{name!r} is the {other.kind} {other.name}, not a {wanted}; {remedy}"
    if name and is_folder(f"{name}/"):
        return f"unknown {wanted} {name!r}; the folder of that name is written {name}/"
    if lacking := not_included.find_mention(name[:MAX_NAME_LENGTH]):
        return lacking.describe()
    if suggestion := suggest(name, [entry for entry in listed if entry.kind in kinds]):
        return f"unknown {wanted} {name!r}; did you mean {suggestion}?"
    return describe_unlisted(wanted, name[:MAX_NAME_LENGTH], (), SUFFIXES[next(iter(kinds))])


def is_path(name: str) -> bool:
    """Check whether a word of a command line is a path, and so never a name."""
    typed = name.replace(os.sep, "/")
    if is_file_name(name) or typed in (".", ".."):
        return True
    if typed.startswith(("./", "../", "/")) or typed.endswith("/"):
        return True
    return "/" in typed and os.path.lexists(name)


def is_folder(name: str) -> bool:
    return is_path(name) and os.path.isdir(name)  # noqa: PTH112 - never raises


def is_file_name(name: str) -> bool:
    """Check whether a name has the form of a user's protocol, script or program."""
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
    listed = _reserve_installed_name(name, listed)
    accepted = [entry for entry in listed if entry.kind in kinds]
    others = [entry for entry in listed if entry.kind not in kinds]

    # A topic yields only to an accepted entry with this very name, alias or title. Otherwise the
    # many lessons of a course of that name would stand in for the course, and be ambiguous.
    if topic := _match_topic(name, accepted):
        return _try_matchers(name, accepted, (*NAME_MATCHERS, _match_title)) or topic
    loose_matchers = (match_slide, _match_family, _match_words)
    # No accepted entry has this topic, so the last round can only find stand-ins.
    for matchers in (NAME_MATCHERS, TITLE_MATCHERS, loose_matchers, (_match_topic,)):
        if found := _try_matchers(name, accepted, matchers):
            return found
        # What stands in for an entry of another kind is better than a looser match.
        stand_ins = [_merge_stand_ins(match(name, others), accepted, listed) for match in matchers]
        unambiguous_first = sorted(filter(None, stand_ins), key=lambda group: len(group) > 1)
        if unambiguous_first:
            return unambiguous_first[0]
    return []


def _reserve_installed_name(name: str, listed: Sequence[Entry]) -> Sequence[Entry]:
    """Leave out the files if an installed entry of any kind has this name or alias. A file must not
    take it over, since opening the file may run code.
    """
    installed = [entry for entry in listed if not is_file_name(entry.name)]
    has_files = len(installed) < len(listed)
    return installed if has_files and _try_matchers(name, installed, NAME_MATCHERS) else listed


def _try_matchers(name: str, listed: Sequence[Entry], matchers: Sequence[Matcher]) -> list[Entry]:
    """Return the entries of the first matcher that finds any."""
    for match in matchers:
        if found := match(name, listed):
            return found
    return []


def match_whole_name(name: str, listed: Sequence[Entry]) -> list[Entry]:
    """Return the entries that have this name, alias, topic or title, best first."""
    listed = _reserve_installed_name(name, listed)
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
    if close := get_close_matches(typed.lower(), aliases, 1, ALIAS_SIMILARITY):
        return nearest_name(typed, [aliases[close[0]], *names], NAME_SIMILARITY)
    if with_all_words := _select_with_all_words(typed, listed):
        return with_all_words[0].short_name
    return nearest_name(typed, names, NAME_SIMILARITY)


def describe_inexact(name: str, kinds: Sequence[str]) -> str:
    """Return the error for a name in a file that only the command line would take, or ""."""
    candidates = find_candidates(name, entries.list_installed(), kinds)
    if len(candidates) > 1:
        return f"{describe_candidates(name, candidates)}; choose one"
    return f"unknown {kinds[0]} {name!r}; did you mean {candidates[0].name}?" if candidates else ""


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
        # The sentence has just named the nearest protocol, so the warning need not suggest it.
        return f"{sentence}. {lacking._replace(nearest='').describe()}"
    if not is_phrase(name, [entry]) and not is_phrase(name, entries.list_installed()):
        return f"{sentence}, although nothing has that name"
    return sentence


def is_phrase(name: str, listed: Sequence[Entry]) -> bool:
    """Check whether the words of a name stand in a row in some name, alias, title or slide.

    Otherwise they only happen to occur together, like those of "Paxos disk".
    """
    if len(split_words(name)) < 2 or match_whole_name(name, listed) or find_slides(name):
        return True
    texts = (text for entry in listed for text in (entry.name, entry.headline, *entry.aliases))
    return any(has_phrase(text, name) for text in texts)


def describe_candidates(name: str, candidates: Sequence[Entry]) -> str:
    """Return an ambiguity in one sentence, for where a table does not fit."""
    names = [entry.name for entry in candidates]
    if len(names) > MAX_LISTED_CANDIDATES:
        shown = names[: MAX_LISTED_CANDIDATES - 1]
        names = [*shown, f"{len(names) - len(shown)} more"]
    return f"{name!r} fits {join_words(names)}"


# ---- matchers
# Each returns the entries that fit a name by one of the rules at the top of this file. A matcher
# that ends in `[entry for entry in found if ...] or found` prefers those entries, if there are any.


def _select_by_spelling(
    name: str, listed: Sequence[Entry], spell: Callable[[Entry], Sequence[str]]
) -> list[Entry]:
    """Return the entries for which one of the texts from `spell` is a spelling of `name`."""
    keys = make_keys(name)
    found = (e for e in listed for text in spell(e) if not keys.isdisjoint(make_keys(text)))
    return [*dict.fromkeys(found)]


def _match_name(name: str, listed: Sequence[Entry]) -> list[Entry]:
    installed = [entry for entry in listed if not is_file_name(entry.name)]
    found = _select_by_spelling(name, installed, lambda entry: (entry.name, entry.short_name))
    # The same letters are better than the same words, which ignore plurals and fillers.
    literal = [entry for entry in found if squeeze(name).endswith(squeeze(entry.short_name))]
    found = literal or found
    if any(entry.kind == "protocol" for entry in _match_alias(name, installed)):
        found = [entry for entry in found if entry.kind != "scenario"]  # a protocol's alias wins
    return [entry for entry in found if entry.kind != "course"] or found


def _match_alias(name: str, listed: Sequence[Entry]) -> list[Entry]:
    return _select_by_spelling(name, listed, lambda entry: entry.aliases)


def _match_title(name: str, listed: Sequence[Entry]) -> list[Entry]:
    def spell(entry: Entry) -> tuple[str, ...]:
        if entry.kind != "protocol":
            return (entry.title,)
        before_colon = entry.about.partition(":")[0]
        without_parentheses = re.sub(r" \(.*?\)", "", before_colon)
        return entry.about, before_colon, without_parentheses

    found = _select_by_spelling(name, listed, spell)
    return [entry for entry in found if entry.kind == "protocol"] or found


def _match_subtitle(name: str, listed: Sequence[Entry]) -> list[Entry]:
    lessons = [entry for entry in listed if entry.kind != "protocol"]
    found = _select_by_spelling(name, lessons, lambda entry: (entry.title.partition(":")[2],))
    return [entry for entry in found if not entry.is_challenge] or found


def _match_topic(name: str, listed: Sequence[Entry]) -> list[Entry]:
    return _select_by_spelling(name, listed, lambda entry: entry.topics)


NAME_MATCHERS = (_match_name, _match_alias)
TITLE_MATCHERS = (_match_title, _match_subtitle)


def find_slides(name: str) -> list[IndexedSlide]:
    """Return the slides with this title, the part of it after a colon, or this term."""
    from playground.catalog import slides  # imported late: it parses TOML

    keys = make_keys(name)
    found = []
    for slide in slides.find_all():
        spellings = (slide.title, slide.title.partition(":")[2], *slide.terms)
        if any(keys & make_keys(each) for each in spellings):
            found.append(slide)
    return found


def match_slide(name: str, listed: Sequence[Entry]) -> list[Entry]:
    """Match the main lesson of each slide, which its index names first."""
    by_name = {entry.name: entry for entry in listed}
    main: dict[str, Entry] = {}  # by the slide's title
    for slide in find_slides(name):
        if slide.lesson in by_name:
            main.setdefault(slide.title, by_name[slide.lesson])
    return [*dict.fromkeys(main.values())]


def _match_family(name: str, listed: Sequence[Entry]) -> list[Entry]:
    found = _select_by_spelling(name, listed, lambda entry: (entry.family,))
    return [entry for entry in found if entry.kind == "protocol"] or found


def _match_words(name: str, listed: Sequence[Entry]) -> list[Entry]:
    """Match entries that have every word. A protocol that matches replaces its lessons. If all but
    one of the rest are known bugs or challenges, that one is meant.
    """
    found = _select_with_all_words(name, listed)
    protocols = {entry.name for entry in found if entry.kind == "protocol"}
    found = [e for e in found if e.kind == "protocol" or e.protocol not in protocols]
    plain = [entry for entry in found if not entry.is_challenge and not entry.has_bug]
    protocols_first = sorted(found, key=lambda entry: entry.kind != "protocol")
    found = plain if len(plain) == 1 else protocols_first
    words = split_words(name)
    is_decided_by_one_word = len(found) == 1 and len(words) == 1
    if is_decided_by_one_word and words[0] not in _collect_naming_words(found[0]):
        return []  # one word of a title, such as "nothing", is too little to go by
    return found


def _select_with_all_words(name: str, listed: Sequence[Entry]) -> list[Entry]:
    words = frozenset(split_words(name))
    return [entry for entry in listed if words and words <= _collect_all_words(entry)]


@cache
def _collect_all_words(entry: Entry) -> frozenset[str]:
    """Return the words of an entry's aliases, name and title, and of its protocol's name."""
    protocol_name = entry.protocol.rpartition("/")[2]
    texts = [*entry.aliases, entry.short_name, protocol_name, entry.headline]
    return frozenset(word for text in texts for word in split_words(text))


def _collect_naming_words(entry: Entry) -> frozenset[str]:
    """Return the words that name an entry rather than describe it: its aliases and, for a protocol,
    its name and the part of its title before the colon.
    """
    texts = [*entry.aliases]
    if entry.kind == "protocol":
        texts += [entry.short_name, entry.about.partition(":")[0]]
    return frozenset(word for text in texts for word in split_words(text))


# ---- entries of other kinds


def _merge_stand_ins(
    found: Sequence[Entry], accepted: Sequence[Entry], listed: Sequence[Entry]
) -> list[Entry]:
    related = (other for entry in found for other in _find_stand_ins(entry, accepted, listed))
    return [*dict.fromkeys(related)]


def _find_stand_ins(
    entry: Entry, accepted: Sequence[Entry], listed: Sequence[Entry]
) -> list[Entry]:
    """Return the accepted entries that can stand in for one of another kind.

    Courses play scripts, and scripts play protocols. The first of these that exists is taken:

        first lesson  a protocol gives its normal case, if scenarios are accepted
        parts         a scenario gives its protocol, and a course its scripts
        containers    a scenario or a protocol gives what plays it, such as a course
    """
    if entry.kind == "protocol" and (lesson := _find_first_lesson(entry, accepted)):
        return [lesson]
    return _find_parts(entry, accepted) or _find_containers(entry, accepted, listed)


def _find_parts(entry: Entry, accepted: Sequence[Entry]) -> list[Entry]:
    """Return the protocols that a script plays, or the scripts that a course plays.

    Nothing plays a course, so one that merely has such a name counts only if no other entry does.
    """
    parts = {*entry.parts, entry.protocol}
    played = [other for other in accepted if other.name in parts or other.short_name in parts]
    return [other for other in played if other.kind != "course"] or played


def _find_containers(
    entry: Entry, accepted: Sequence[Entry], listed: Sequence[Entry]
) -> list[Entry]:
    """Return the entries that name this one or its lessons. If all are courses, return the one
    that does so most often.
    """
    lessons = [other for other in listed if other.protocol == entry.name]
    names = {name for each in (entry, *lessons) for name in (each.name, each.short_name)}
    mentions: Counter[Entry] = Counter()
    for other in accepted:
        # The semester covers every subject, so it stands in only for a scenario, and comes last.
        is_too_general = other.name == courses.SEMESTER and entry.kind != "scenario"
        if not other.is_index and not is_too_general:
            mentions.update(other for part in other.parts if part in names)
    if any(other.kind != "course" for other in mentions):
        return [*mentions]
    best_first = sorted(mentions, key=lambda each: (each.name == courses.SEMESTER, -mentions[each]))
    return best_first[:1]


def _find_first_lesson(protocol: Entry, listed: Sequence[Entry]) -> Entry | None:
    """Return a protocol's normal case, which may run it as a layer, or else its first lesson."""
    lessons = [entry for entry in listed if entry.kind == "scenario"]
    declared = [lesson for lesson in lessons if lesson.introduces(protocol.name)]
    declared += _match_alias(f"{protocol.short_name} {entries.NORMAL_CASE}", lessons)
    if declared:
        return declared[0]
    own = entries.group_lessons([protocol, *lessons])[protocol.name]
    return own[0] if own else None
