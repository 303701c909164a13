"""docs/json.md names the keys that the commands print."""

import re
from collections.abc import Iterator
from typing import Any

import pytest

from tests.cli.running import Cli
from tests.helpers import ROOT

BUG = "paxos --set proposers=1 --set bug=decide_on_accept"

NAMED_BY_THE_RUN = {
    "bounds", "fields", "histograms", "lanes", "measures", "messages", "per_decision",
    "properties", "setups", "stable_writes_by_node", "state", "value", "verdicts", "stated",
    "filled",
}  # fmt: skip
"""Objects whose keys come from the protocol or the script."""


def list_keys(value: Any) -> Iterator[str]:
    if isinstance(value, list):
        for item in value:
            yield from list_keys(item)
    elif isinstance(value, dict):
        yield from value
        yield from list_keys([v for key, v in value.items() if key not in NAMED_BY_THE_RUN])


@pytest.mark.parametrize(
    "line",
    [
        "play px_happy",
        "why tpc_block",
        "simulate paxos --runs 2 --histogram messages",
        "simulate paxos --vary acceptors=3,5",
        f"search {BUG} --auto",
        "search raft --set p1.log=1 --way p1.term>1",
        f"fuzz {BUG} --jobs 1",
        "fuzz paxos --steps 100 --jobs 1",
        "compare cap_tour --until 1",
        "check px_happy",
        "list paxos",
    ],
)
def test_the_page_names_every_key(line: str, cli: Cli) -> None:
    page = (ROOT / "docs/json.md").read_text(encoding="utf-8")
    printed = set(list_keys(cli(*line.split(), "--json").json))
    assert printed and printed - set(re.findall(r"`(\w+)`", page)) == set()
