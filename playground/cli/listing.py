"""playground list"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Annotated

import typer

from playground.catalog import entries, not_included, resolver
from playground.catalog.entries import Entry
from playground.cli.options import JSON, argument
from playground.cli.out import print_error, print_json, print_text
from playground.text.english import format_count
from playground.text.errors import BadInput

Filter = Annotated[
    list[str] | None, argument("[FILTER]...", "A name, a family or a topic, as in the menu.")
]
All = Annotated[bool, typer.Option("--all", help="Show every lesson under its protocol.")]

SECTIONS = ("protocols", "scenarios", "comparisons", "courses", "challenges")
"""The keys of the JSON object."""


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
    if caveat := _describe_caveat(query, installed):
        print_error(caveat, 0)
    rows = [*_arrange(found, installed, unfold or bool(query))]
    width = max(indent + len(entry.name) for entry, indent, _ in rows)
    family = ""
    for entry, indent, remark in rows:
        if not query and entry.family != family:
            print_text(family := entry.family, "bold")
        text = f"{entry.name.ljust(width - indent)}  {entry.headline}{remark}"
        style = "bold" if query and entry.kind == "protocol" else ""
        print_text(text, style, indent + (0 if query else 2), hang=width - indent + 2)
    if not query and not unfold:
        print_text()
        print_text("playground list FILTER shows lessons, as in playground list paxos.", "dim")


def _select(installed: list[Entry], query: str) -> list[Entry]:
    """Return the matches, leaving out mere mentions if a name, title or summary fits."""
    from playground.catalog.entry_search import Rank, search

    found = search(installed, query)
    strong = [match for match in found if match.rank <= Rank.SUMMARY_PHRASE]
    return [match.entry for match in strong or found]


def _describe_miss(query: str, installed: list[Entry]) -> str:
    if lacking := not_included.find_mention(query):
        return lacking.describe()
    near = resolver.suggest(query, installed)
    hint = f"did you mean {near}?" if near else "playground list --all shows everything"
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


def _arrange(
    found: Sequence[Entry], installed: Sequence[Entry], unfold: bool
) -> Iterator[tuple[Entry, int, str]]:
    """Yield each entry with its indentation and a remark. Lessons follow their protocol or are
    counted. Among the matches of a filter, a protocol ranks as high as its best lesson.
    """
    protocols = {entry.name: entry for entry in installed if entry.kind == "protocol"}
    lessons = entries.group_lessons([*protocols.values(), *found])
    above = {lesson: protocols[name] for name, own in lessons.items() for lesson in own}
    filtered = len(found) < len(installed)
    tops = (above.get(entry, entry) for entry in found if filtered or entry not in above)
    for entry in dict.fromkeys(tops):
        own = lessons.get(entry.name, [])
        yield entry, 0, f" ({format_count(len(own), 'lesson')})" if own and not unfold else ""
        yield from ((lesson, 2, "") for lesson in own if unfold)


def _report(found: Sequence[Entry]) -> dict[str, list[dict[str, str]]]:
    report: dict[str, list[dict[str, str]]] = {section: [] for section in SECTIONS}
    for entry in sorted(found, key=lambda entry: "" if entry.kind == "course" else entry.name):
        family = entry.name.split("/")[0]
        row = {"name": entry.name, "family": family, "title": entry.headline}
        section = family if family == "challenges" else f"{entry.kind}s"
        report[section].append(row)
    return report
