"""playground list"""

from collections.abc import Iterator, Sequence
from typing import Annotated, NamedTuple

import typer

from playground.catalog import entries, not_included, resolver, spelling
from playground.catalog.entries import Entry
from playground.cli.options import JSON, argument
from playground.cli.out import print_json, print_notice, print_text
from playground.text.english import format_count
from playground.text.errors import BadInput

Filter = Annotated[
    list[str] | None, argument("[FILTER]...", "A name, a family or a topic, as in the menu.")
]
All = Annotated[bool, typer.Option("--all", help="Show every lesson under its protocol.")]

SECTIONS = ("protocols", "scenarios", "comparisons", "courses", "challenges")
"""The keys of the JSON object."""

INDENT = 2


class _Row(NamedTuple):
    entry: Entry
    indent: int = 0
    remark: str = ""


def command(words: Filter = None, unfold: All = False, as_json: JSON = False) -> None:
    """List protocols, challenges, comparisons and courses by family.

    A protocol's lessons are only counted, unless you give a filter or --all. A filter lists what
    fits, best first.
    """
    installed = entries.list_installed()
    query = " ".join(words or ()).strip()
    found = _select(installed, query) if query else installed
    if as_json:
        print_json(_report(found))
        return
    if not found:
        raise BadInput(_describe_miss(query, installed))
    if query and (caveat := _describe_caveat(query, installed)):
        print_notice(caveat)
    if spelling.QUESTION.search(query):  # the best answer comes first, not its protocol
        return _print_rows([*map(_Row, found)], by_family=False)
    _print_rows([*_arrange(found, installed, unfold or bool(query))], by_family=not query)
    if not query and not unfold:
        print_text()
        print_text("playground list FILTER shows lessons, as in playground list paxos.", "dim")


def _print_rows(rows: list[_Row], by_family: bool) -> None:
    """Print names and titles in two columns: under their families, or with protocols in bold."""
    name_width = max(row.indent + len(row.entry.name) for row in rows)
    margin = INDENT if by_family else 0
    family = ""
    for entry, indent, remark in rows:
        if by_family and entry.family != family:
            family = entry.family
            print_text(family, "bold")
        name = f"{entry.name.ljust(name_width - indent)}  "
        style = "bold" if entry.kind == "protocol" and not by_family else ""
        print_text(f"{name}{entry.headline}{remark}", style, margin + indent, hang=len(name))


def _select(installed: list[Entry], query: str) -> list[Entry]:
    """Return the matches, leaving out mere mentions if a name, title or summary fits."""
    from playground.catalog.entry_search import MatchRank, search

    found = search(installed, query)
    strong = [match for match in found if match.rank <= MatchRank.SUMMARY_PHRASE]
    return [match.entry for match in strong or found]


def _describe_miss(query: str, installed: list[Entry]) -> str:
    if lacking := not_included.find_mention(query):
        return lacking.describe()
    closest = resolver.suggest(query, installed)
    hint = f"did you mean {closest}?" if closest else "playground list --all shows everything"
    return f"nothing fits {query!r}; {hint}"


def _describe_caveat(query: str, installed: list[Entry]) -> str:
    """Return a warning if the matches are not what the filter names, or else ""."""
    named = resolver.match_whole_name(query, installed)
    lacking = not_included.find(query)
    if lacking and named and named[0].protocol == lacking.nearest:
        return lacking.describe()
    if resolver.is_phrase(query, installed):
        return ""
    return f"nothing is called {query!r}; these entries have similar words"


def _arrange(found: Sequence[Entry], installed: Sequence[Entry], unfold: bool) -> Iterator[_Row]:
    """Yield a row for each entry. Lessons follow their protocol, or are only counted."""
    protocols = {entry.name: entry for entry in installed if entry.kind == "protocol"}
    lessons = entries.group_lessons([*protocols.values(), *found])
    protocol_of = {lesson: protocols[name] for name, own in lessons.items() for lesson in own}
    is_filtered = len(found) < len(installed)
    if is_filtered:  # a protocol ranks as high as its best lesson
        top_level = [protocol_of.get(entry, entry) for entry in found]
    else:
        top_level = [entry for entry in found if entry not in protocol_of]
    for entry in dict.fromkeys(top_level):
        own = lessons.get(entry.name, [])
        if unfold or not own:
            yield _Row(entry)
            yield from (_Row(lesson, INDENT) for lesson in own)
        else:
            yield _Row(entry, remark=f" ({format_count(len(own), 'lesson')})")


def _report(found: Sequence[Entry]) -> dict[str, list[dict[str, str]]]:
    report: dict[str, list[dict[str, str]]] = {section: [] for section in SECTIONS}
    # Courses keep their teaching order, and the other entries are sorted by name.
    for entry in sorted(found, key=lambda entry: "" if entry.kind == "course" else entry.name):
        family = entry.name.split("/")[0]
        row = {"name": entry.name, "family": family, "title": entry.headline}
        section = family if family == "challenges" else f"{entry.kind}s"
        report[section].append(row)
    return report
