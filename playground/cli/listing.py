"""playground list"""

from __future__ import annotations

from typing import Annotated

import typer

from playground.catalog import comparisons, courses, protocol_index, scenarios
from playground.cli.out import emit, painted, say

JSON = Annotated[bool, typer.Option("--json", help="Print one JSON object.")]


def command(as_json: JSON = False) -> None:
    """List protocols, scenarios, challenges, comparisons and courses by family."""
    protocols, lessons, lectures = protocol_index.titles(), scenarios.titles(), courses.titles()
    compared = {f"compare/{name}": title for name, title in comparisons.titles().items()}
    challenges = {name: scenarios.title(path) for name, path in scenarios.challenges().items()}
    for name in protocol_index.offered():
        protocols.setdefault(name, "from another package")
    if as_json:
        catalog = {"protocols": protocols, "scenarios": lessons, "comparisons": compared}
        catalog |= {"courses": lectures, "challenges": challenges}
        emit({kind: _entries(titles) for kind, titles in catalog.items()})
        return
    width = max(map(len, (*protocols, *lessons, *compared, *lectures, *challenges)), default=0)
    kinds = (
        ("protocols", protocols),
        ("scenarios", lessons),
        ("challenges", challenges),
        ("comparisons", compared),
        ("courses", lectures),
    )
    for family in sorted({name.split("/")[0] for _, titles in kinds for name in titles}):
        for kind, titles in kinds:
            found = {n: t for n, t in titles.items() if n.split("/")[0] == family}
            if found:
                print(painted(f"{family} {kind}", "bold"))
            for name, title in found.items():
                say(f"{name.ljust(width)}  {title}", indent=2, hang=width + 2)
    if not lessons and not protocols:
        say("There are no protocols and no scenarios.")


def _entries(titles: dict[str, str]) -> list[dict[str, str]]:
    return [
        {"name": name, "family": name.split("/")[0], "title": title}
        for name, title in titles.items()
    ]
