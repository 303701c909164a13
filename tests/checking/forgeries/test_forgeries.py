"""Tests of docs/forgeries.md: the violations that forgeries cause under each authentication."""

import pytest

from docs.generate import forgeries
from playground.catalog.catalog import names
from tests.advice import describe_stale
from tests.sweeps import pick_core, slow_unless

PAGE = forgeries.FILE.read_text(encoding="utf-8")

REGENERATE = describe_stale("docs/forgeries.md")

CHEAP = {*pick_core(names(), also="bft_vote")} - {
    "available/dynamo",
    "byzantine/pbft",
    "leases/lease_service",
}
"""The searches of those three take up to ten seconds each."""


@pytest.mark.timeout(1800)
@pytest.mark.parametrize("protocol", [slow_unless(name in CHEAP, name) for name in names()])
def test_a_forgery_breaks_what_the_page_says(protocol: str) -> None:
    assert f"\n{forgeries.row(protocol)}\n" in PAGE, describe_stale("docs/forgeries.md", protocol)


def test_the_generator_writes_the_page_from_these_results(monkeypatch: pytest.MonkeyPatch) -> None:
    assert len(forgeries.known()) == len(names()), REGENERATE
    monkeypatch.setattr(forgeries, "row", dict(zip(names(), forgeries.known(), strict=True)).get)
    assert forgeries.page() == PAGE, REGENERATE


def test_every_protocol_is_on_the_page() -> None:
    listed = [row.split(" | ")[0].removeprefix("| ") for row in forgeries.known()]
    assert listed == names(), REGENERATE


@pytest.mark.slow
def test_macs_and_signatures_stop_every_external_attacker() -> None:
    """Therefore the page needs a column only for traitors."""
    for auth in ("mac", "sig"):
        found = forgeries.searched(
            "consensus/paxos", f"--auth {auth} --timers 0 --forgeries 1 --states 20000"
        )
        assert found.breaks == "–"
