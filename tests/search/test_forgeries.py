"""Tests of docs/forgeries.md: the violations that forgeries cause under each authentication."""

from __future__ import annotations

import pytest

from docs.generate import forgeries
from playground.catalog.catalog import names

PAGE = forgeries.FILE.read_text(encoding="utf-8")

QUICK = [
    "broadcast/reliable_broadcast",
    "byzantine/bft_vote",
    "commit/two_phase_commit",
    "consensus/paxos",
    "coordination/ricart_agrawala",
    "registers/abd_atomic",
    "replication/multi_paxos",
    "synchronous/om",
]
"""The protocols with quick searches. The slow test below covers all of them."""


@pytest.mark.parametrize("protocol", QUICK)
@pytest.mark.sampled
def test_a_forgery_breaks_what_the_page_says(protocol: str) -> None:
    assert f"\n{forgeries.row(protocol)}\n" in PAGE


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_the_page_matches_the_searches() -> None:
    assert forgeries.page() == PAGE


def test_every_protocol_is_on_the_page() -> None:
    assert [row.split(" | ")[0].removeprefix("| ") for row in forgeries.known()] == names()


@pytest.mark.slow
def test_macs_and_signatures_stop_every_external_attacker() -> None:
    """Therefore the page needs a column only for traitors."""
    for auth in ("mac", "sig"):
        found = forgeries.searched(
            "consensus/paxos", f"--auth {auth} --timers 0 --forgeries 1 --states 20000"
        )
        assert found.breaks == "–"
