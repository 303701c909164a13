"""playground list"""

from __future__ import annotations

from typing import Annotated

import typer

from playground.catalog import comparisons, courses, protocol_index, scenarios
from playground.cli.out import colour_text, print_json, print_text

JSON = Annotated[bool, typer.Option("--json", help="Print one JSON object.")]


def command(as_json: JSON = False) -> None:
    """List protocols, scenarios, challenges, comparisons and courses by family."""
    protocols, lessons, lectures = protocol_index.titles(), scenarios.titles(), courses.titles()
    compared = {f"compare/{name}": title for name, title in comparisons.titles().items()}
    challenges = {name: scenarios.read_title(path) for name, path in scenarios.challenges().items()}
    for name in protocol_index.plugin_modules():
        protocols.setdefault(name, "from another package")
    if as_json:
        catalog = {"protocols": protocols, "scenarios": lessons, "comparisons": compared}
        catalog |= {"courses": lectures, "challenges": challenges}
        print_json({kind: _entries_json(titles) for kind, titles in catalog.items()})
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
                print(colour_text(f"{family} {kind}", "bold"))
            for name, title in found.items():
                print_text(f"{name.ljust(width)}  {title}", indent=2, hang=width + 2)
    if not lessons and not protocols:
        print_text("There are no protocols and no scenarios.")


def _entries_json(titles: dict[str, str]) -> list[dict[str, str]]:
    return [
        {"name": name, "family": name.split("/")[0], "title": title}
        for name, title in titles.items()
    ]
