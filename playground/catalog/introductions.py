"""Decides which script introduces a protocol, and so begins with its rules.

In a course, that is the protocol's first lesson or, if the course has none, the first comparison
or challenge that plays it. Outside a course, it is the protocol's normal case, the lesson that
the menu lists first, and its introduction in the semester. A protocol that is given by its path has
none of these, so all of its lessons begin with its rules.

A *lesson* is a scenario that is not a challenge. A protocol's *normal case* is the lesson that
shows it without faults; an alias such as "paxos normal case" may mark it.

Files are only searched, not loaded, because the screen asks before it draws its first frame.
"""

from collections.abc import Iterator
from functools import cache, lru_cache
from pathlib import Path

from playground.catalog import course, courses, order, protocol_index, scenarios
from playground.catalog.course import CourseFile, CoursePlace
from playground.catalog.entries import (
    NORMAL_CASE,
    Entry,
    describe_file,
    rank_lesson,
    read_topics,
)
from playground.catalog.spelling import make_keys
from playground.files.encodings import try_read_text


def find_introduced(script: Path, place: CoursePlace | None = None) -> frozenset[str]:
    """Return the protocols that a script introduces, named as `name_module` names them.

    `place` is the script's place in a course, if it is opened from one. A course that only indexes
    a lecture's slides counts as none.
    """
    if place is not None and not place.file.is_index:
        return _find_introduced_in(place)
    entry = _describe(script)
    if not _is_lesson(entry):
        return frozenset()
    taught = _list_taught(entry, script)
    is_own_protocol = entry.protocol.lower().endswith(".py")
    if entry.is_normal_case or is_own_protocol or _is_listed_first(entry, script):
        return frozenset(taught)
    in_semester = (each for each in _read_semester().places if each.part.play == entry.name)
    return frozenset().union(*map(_find_introduced_in, in_semester))


def _is_listed_first(entry: Entry, script: Path) -> bool:
    """Check whether the menu lists a bundled lesson first among those of its protocol."""
    if not (_is_bundled(script) and entry.protocol.startswith(f"{entry.family}/")):
        return False
    siblings = sorted(  # in the menu's order, so that few files are read
        script.parent.glob("*.toml"),
        key=lambda path: order.find_position(f"{entry.family}/{path.stem}"),
    )
    own = (each for each in map(_describe, siblings) if each.protocol == entry.protocol)
    rank = rank_lesson(entry)
    return not any(rank_lesson(each) < rank for each in own)


def _is_bundled(script: Path) -> bool:
    return scenarios.ROOT in script.resolve().parents


def begins_with_rules(script: Path) -> bool:
    """Check whether a script that is opened outside a course shows rules before its first step."""
    return bool(find_introduced(script)) and not course.load_script(script).rules_after


@cache
def _read_semester() -> CourseFile:
    return course.parse(courses.find(courses.SEMESTER))


def _find_introduced_in(place: CoursePlace) -> frozenset[str]:
    """Return the protocols that this part of a course introduces."""
    if place.script is None:
        return frozenset()
    entry = _describe(place.script)
    remaining = frozenset(_list_taught(entry, place.script))
    for earlier in _list_earlier(place, _is_lesson(entry)):
        remaining = remaining.difference(_list_taught(_describe(earlier), earlier))
        if not remaining:
            break
    return remaining


def _list_earlier(place: CoursePlace, is_lesson: bool) -> Iterator[Path]:
    """Yield the scripts of a course that introduce their protocols in preference to this part.

    The nearest earlier ones come first. They mostly settle it, so that few files are read.
    """
    for earlier in reversed(place.file.places[: place.number]):
        if earlier.script and (not is_lesson or _is_lesson(_describe(earlier.script))):
            yield earlier.script
    if not is_lesson:  # a lesson wins, even over an earlier comparison or challenge
        for later in place.file.places[place.number + 1 :]:
            if later.script and _is_lesson(_describe(later.script)):
                yield later.script


def _describe(script: Path) -> Entry:
    """Describe a script by its path. A bundled one gets the name and topics of its menu entry."""
    return _describe_version(script.absolute(), try_read_text(script))


@lru_cache(maxsize=1024)
def _describe_version(script: Path, _text: str) -> Entry:
    """The text is part of the cache's key, because an author may edit the file."""
    entry = describe_file(str(script), script.parent.name)
    if not _is_bundled(script):
        return entry
    name = f"{script.parent.name}/{script.stem}"
    return entry._replace(name=name, topics=read_topics().get(name, ()))


def _is_lesson(entry: Entry) -> bool:
    return entry.kind == "scenario" and not entry.is_challenge


def _list_taught(entry: Entry, script: Path) -> list[str]:
    """Return the protocols that a script names, and the layers whose normal case it is.

    A layer is recognised by an alias of the script: "NAME normal case" adds the bundled protocol
    NAME, even if the script plays another one on top of it.
    """
    named = [_identify(name, script.parent) for name in entry.parts]
    aliases = [alias for alias in entry.aliases if NORMAL_CASE in alias.lower()]
    keys = {key for alias in aliases for key in make_keys(alias)}
    if not keys:
        return named
    layers = [name for name, spellings in _list_normal_case_keys().items() if spellings & keys]
    return [*named, *layers]


@cache
def _list_normal_case_keys() -> dict[str, frozenset[str]]:
    """Return the spellings of the alias that marks each protocol's normal case."""
    return {
        name: frozenset(make_keys(f"{name.rpartition('/')[2]} {NORMAL_CASE}"))
        for name in protocol_index.bundled_files()
    }


def _identify(protocol: str, folder: Path) -> str:
    """Return the full name or the absolute path of the protocol that a script in `folder` names."""
    if protocol.lower().endswith(".py"):
        beside = folder / protocol
        return str((beside if beside.is_file() else Path(protocol)).resolve())
    if "/" in protocol:
        return protocol
    known = [*protocol_index.bundled_files(), *protocol_index.plugin_modules()]
    return next((name for name in known if name.rpartition("/")[2] == protocol), protocol)
