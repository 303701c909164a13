"""Facts about docs/forgeries.md: what forged messages break, with each way to know a sender."""

from __future__ import annotations

import pytest

from docs.generate import forgeries
from playground.catalog.catalog import names

PAGE = forgeries.FILE.read_text(encoding="utf-8")

QUICK = [
    "broadcast/reliable_broadcast",
    "byzantine/bft_vote",
    "byzantine/hotstuff",
    "byzantine/pbft",
    "commit/two_phase_commit",
    "consensus/paxos",
    "coordination/ricart_agrawala",
    "registers/abd_atomic",
    "replication/multi_paxos",
    "synchronous/om",
]
"""These take a second and a half together."""


@pytest.mark.parametrize("protocol", QUICK)
def test_a_forgery_breaks_what_the_page_says(protocol: str) -> None:
    assert f"\n{forgeries.row(protocol)}\n" in PAGE


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_the_page_is_what_the_searches_say() -> None:
    assert forgeries.page() == PAGE


def test_every_protocol_is_on_the_page() -> None:
    assert [row.split(" | ")[0].removeprefix("| ") for row in forgeries.known()] == names()


def test_authentication_codes_and_signatures_stop_every_stranger() -> None:
    """So only what a traitor does is worth a column."""
    for auth in ("mac", "sig"):
        found = forgeries.searched(
            "consensus/paxos", f"--auth {auth} --timers 0 --forgeries 1 --states 20000"
        )
        assert found.breaks == "–"
