"""The entries of the menu: protocols and scenarios by family, each with a short description."""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING

from playground.catalog import comparisons, courses, protocol_index, scenarios
from playground.session.journal.last_session import LastSession, find_all
from playground.text.encodings import read_text
from playground.text.errors import BadInput
from playground.text.styled_text import Line, clip, line, make_visible, style_prose
from playground.tui import host
from playground.tui.lazy import lazy_import
from playground.tui.session.first_lessons import FIRST_LESSONS, read_completed
from playground.values import Record, replace

if TYPE_CHECKING:
    from playground.catalog import scenario
    from playground.catalog.scenario import Scenario
    from playground.text import markdown
    from playground.tui.session import narrator
else:
    markdown = lazy_import("playground.text.markdown")
    scenario = lazy_import("playground.catalog.scenario")
    narrator = lazy_import("playground.tui.session.narrator")

RESUME_ENTRY = ":resume"

EARLIER_FAMILY = "earlier runs"
"""The family of all journals but the newest."""

FAMILIES = (
    "courses",
    "challenges",
    "impossibility",
    "consensus",
    "commit",
    "synchronous",
    "detectors",
    "leases",
    "registers",
    "broadcast",
    "groups",
    "replication",
    "byzantine",
    "available",
    "coordination",
    "compare",
)
"""The families in teaching order. Any others follow."""

LOCAL_FAMILY, MAX_LOCAL_FILES = "yours", 100
"""The family of the scenarios in the current folder, and the most files to examine there."""


START_FAMILY = "start here"


class MenuEntry(Record):
    """A menu entry, whose `kind` is "protocol", "scenario", "comparison", "course" or "continue".

    `protocol` names the protocol that it is or plays. `more` is additional text for searching.
    """

    kind: str
    name: str
    family: str
    title: str
    about: str
    protocol: str = ""
    more: str = ""
    done: bool = False


def all_entries() -> list[MenuEntry]:
    """Return all entries: the run to continue, local scenarios, first lessons, each family's
    protocols with their scenarios, and earlier runs.
    """
    journals, done = [*find_all()], read_completed()
    packaged = [replace(b, done=b.name in done) for b in _installed_entries()]
    first = [
        replace(b, family=START_FAMILY)
        for name in FIRST_LESSONS
        for b in packaged
        if b.name == name
    ]
    return [
        *map(_continue_entry, journals[:1]),
        *_local_entries(),
        *first,
        *packaged,
        *map(_earlier_entry, journals[1:]),
    ]


def _installed_entries() -> list[MenuEntry]:
    """Return the installed courses, challenges, protocols, scenarios and comparisons, by family."""
    found: list[MenuEntry] = []
    titles = protocol_index.titles()
    protocols = [
        _protocol_entry(name, titles.get(name, "")) for name in protocol_index.teaching_order()
    ]
    files = scenarios.files()
    lessons = [_scenario_entry(name, path, name.split("/")[0]) for name, path in files.items()]
    for family in sorted({b.family for b in (*protocols, *lessons)}, key=_family_rank):
        own = sorted((b for b in lessons if b.family == family), key=_difficulty)
        played = {b.name: b for b in protocols if b.family == family}
        for protocol in played.values():
            found += [protocol, *(b for b in own if b.protocol == protocol.name)]
        found += [b for b in own if b.protocol not in played]
    lectures = [_course_entry(name, path) for name, path in courses.files().items()]
    tasks = [
        _scenario_entry(name, path, scenarios.CHALLENGES)
        for name, path in scenarios.challenges().items()
    ]
    compared = [_comparison_entry(name, path) for name, path in sorted(comparisons.files().items())]
    return [*lectures, *tasks, *found, *compared]


def _difficulty(lesson: MenuEntry) -> tuple[bool, bool]:
    """Return a sort key that puts fault-free lessons first and violations last."""
    return not lesson.name.endswith(
        ("_happy", "_basic", "_normal", "_steady")
    ), "violated" in lesson.more


def _family_rank(family: str) -> tuple[int, str]:
    return FAMILIES.index(family) if family in FAMILIES else len(FAMILIES), family


def _continue_entry(journal: LastSession) -> MenuEntry:
    steps = f"{journal.steps} command{'s' if journal.steps != 1 else ''} so far"
    return MenuEntry("continue", RESUME_ENTRY, "", f"Continue: {_title(journal)}", steps)


def _earlier_entry(journal: LastSession) -> MenuEntry:
    about = _continue_entry(journal).about
    return MenuEntry(
        "continue",
        str(journal.path),
        EARLIER_FAMILY,
        clip(_title(journal), 45),
        about,
        more=EARLIER_FAMILY,
    )


def _title(journal: LastSession) -> str:
    name = str(journal.title)
    return f"{name.partition(':')[0]} ({journal.setup})" if journal.setup else name


def _protocol_entry(name: str, title: str) -> MenuEntry:
    return MenuEntry("protocol", name, name.split("/")[0], name.split("/")[-1], title, name)


def _local_entries() -> list[MenuEntry]:
    """Return the scenarios in the current folder: the TOML files that name a protocol."""
    preview.cache_clear()  # they may have changed
    if (offered := host.current.files()) is not None:
        return [_file_entry(name, family) for name, family in offered.items()]
    files = [path for path in sorted(Path().glob("*.*")) if path.suffix.lower() == ".toml"]
    found = [
        _scenario_entry(path.name, path, LOCAL_FAMILY)
        for path in files[:MAX_LOCAL_FILES]
        if path.is_file()
    ]
    return [entry for entry in found if entry.protocol]


def _file_entry(name: str, family: str) -> MenuEntry:
    """Describe a protocol, course, comparison or scenario that is given by its path."""
    path = Path(name)
    if path.suffix.lower() == ".py":
        return MenuEntry("protocol", name, family, path.stem, protocol_index.read_title(path), name)
    if courses.exists(name):
        return replace(_course_entry(name, path), name=name, family=family)
    if comparisons.exists(name):
        return replace(_comparison_entry(name, path), name=name, family=family)
    return _scenario_entry(name, path, family)


def _scenario_entry(name: str, path: Path, family: str) -> MenuEntry:
    """Build a scenario's entry. Parsing hundreds of files as TOML would delay the menu."""
    try:
        source = read_text(path)
    except BadInput:  # an unrelated file may be unreadable
        source = ""
    top = f"\n{source}".partition("\n[")[0]  # also where the first line begins a table
    title, lesson, protocol = (_read_key(top, key) for key in ("title", "lesson", "protocol"))
    seeds = re.search(r"^seeds\s*=\s*\[([^\]]*)", top, re.MULTILINE)
    end = source.partition("\n[end]\n")[2]
    more = f"{seeds.group(1) if seeds else ''} {end}"
    return MenuEntry("scenario", name, family, title or name, lesson, protocol, more)


def _comparison_entry(name: str, path: Path) -> MenuEntry:
    source = read_text(path)
    title, lesson = _read_key(source, "title"), _read_key(source, "lesson")
    more = " ".join(["side by side", *re.findall(r'"([a-z]+/\w+)"', source)])
    return MenuEntry("comparison", f"compare/{name}", "compare", title or name, lesson, more=more)


def _course_entry(name: str, path: Path) -> MenuEntry:
    source = read_text(path)
    minutes = sum(map(int, re.findall(r"^minutes\s*=\s*(\d+)", source, re.MULTILINE)))
    full = name if "/" in name else f"{courses.NAME_PREFIX}{name}"
    title, lesson = _read_key(source, "title") or name, _read_key(source, "lesson")
    return MenuEntry("course", full, full.split("/")[0], title, lesson, more=f"{minutes} min")


def _read_key(source: str, key: str) -> str:
    match = re.search(rf'^{key}\s*=\s*"((?:[^"\\]|\\.)*)"', source, re.MULTILINE)
    return match.group(1).replace('\\"', '"') if match else ""


@cache
def preview(entry: MenuEntry) -> tuple[Line, ...]:
    """Return the description shown beside the list."""
    if entry.kind == "continue":
        return (
            line((make_visible(entry.title), "strong")),
            (),
            line(f"This run has {entry.about}. Continue where it stopped."),
        )
    if entry.kind == "protocol":
        return tuple(_describe_protocol(entry))
    if entry.kind == "comparison":
        return tuple(_describe_comparison(entry))
    if entry.kind == "course":
        return tuple(_describe_course(entry))
    try:
        return tuple(_describe_scenario(entry, scenario.load(scenarios.find(entry.name)).scenario))
    except BadInput as error:
        return (line(("✗ ", "bad"), make_visible(str(error))),)


def _describe_protocol(entry: MenuEntry) -> list[Line]:
    from playground.catalog.catalog import load
    from playground.text.property_names import short_titles

    try:
        protocol = load(entry.name)
    except BadInput as error:
        return [line(("✗ ", "bad"), make_visible(str(error)))]
    roles = ", ".join(role.__name__ for role in protocol.roles)
    head = [line((entry.name, "strong")), line((roles, "dim")), (), style_prose(protocol.title)]
    titles = ", ".join(short_titles(protocol.properties).values())
    checked = [(), line(("Properties. ", "strong"), make_visible(titles))] if titles else []
    return head + narrator.docstring_lines(protocol) + checked


def _describe_comparison(entry: MenuEntry) -> list[Line]:
    from playground.teaching.compare.lanes import SideBySide

    try:
        found = SideBySide(comparisons.find(entry.name)).comparison
    except BadInput as error:
        return [line(("✗ ", "bad"), make_visible(str(error)))]
    lines = [line((make_visible(found.title), "strong")), line((entry.name, "dim"))]
    lines += [(), *markdown.parse_paragraphs(found.lesson), (), line(("Side by side:", "dim"))]
    for lane in found.lane:
        lines.append(
            line(("  ", ""), (make_visible(lane.name), "strong"), (f"  {lane.protocol}", "dim"))
        )
    lines.append(line((f"{len(found.step)} steps", "dim")))
    return lines + narrator.format_sources(found.seeds)


def _describe_course(entry: MenuEntry) -> list[Line]:
    from playground.catalog.course import load

    try:
        file = load(courses.find(entry.name))
    except BadInput as error:
        return [line(("✗ ", "bad"), make_visible(str(error)))]
    lines = [line((make_visible(entry.title), "strong")), line((f"{file.minutes} minutes", "dim"))]
    lines += [(), *markdown.parse_paragraphs(file.course.lesson), ()]
    for number, part in enumerate(file.course.part):
        lines.append(line((f"{part.minutes:4} min  ", "dim"), make_visible(file.title(number))))
    return lines


def _describe_scenario(entry: MenuEntry, found: Scenario) -> list[Line]:
    lines = [line((make_visible(found.title), "strong")), line((entry.name, "dim"))]
    lines += [(), *markdown.parse_paragraphs(found.lesson), ()]
    lines.append(line(("protocol ", "dim"), make_visible(found.protocol.rpartition("/")[2])))
    counts = {
        "step": 0 if found.exercise or found.challenge else len(found.step),
        "question": sum(step.ask is not None for step in found.step),
        "exercise": len(found.exercise),
    }
    length = [f"{count} {noun}{'s' * (count > 1)}" for noun, count in counts.items() if count]
    length += [f"can be solved in {found.challenge.par} moves"] if found.challenge else []
    lines.append(line((", ".join(length), "dim")))
    if found.step:
        lines += [(), line(("First step:", "dim")), *markdown.parse_paragraphs(found.step[0].say)]
    return lines + narrator.format_sources(found.seeds)
