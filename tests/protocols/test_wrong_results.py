"""Properties judge what clients receive: each result is replaced by a wrong one, and the nodes'
own records stay as they are."""

from __future__ import annotations

import pytest

from playground.session.verdicts import is_guaranteed
from tests.helpers import played
from tests.protocols.sequences import start
from tests.protocols.sweeps import PROTOCOLS
from tests.protocols.wrong_results import (
    falsify_results,
)

ECHOES = {"Written.value", "Stored.value", "Aborted.reason"}
"""Fields that only repeat the request, or describe a refusal in words."""

EXPLAINED = {
    "Locked.token": "no property can call a token wrong",
    "Acquired.epoch": "no property can call an epoch too high",
    "Confirmed.slot": "No property can call an index too high",
    "Compacted.slot": "which no property needs to check",
}
"""Fields that no property judges, and the words in which the protocol's page says why."""


@pytest.mark.sampled
@pytest.mark.parametrize("name", PROTOCOLS)
def test_a_property_notices_each_wrong_result_or_the_page_says_why_none_can(name: str) -> None:
    protocol = PROTOCOLS[name]
    page = " ".join(" ".join([protocol.doc, *(p.doc for p in protocol.properties)]).split())
    explained = {field for field, words in EXPLAINED.items() if words in page}
    model = protocol.model(start(name).nodes)
    promised = {p.name for p in protocol.properties if is_guaranteed(model, p)}
    unnoticed = {field for field, failed in falsify_results(name) if not failed & promised}
    assert unnoticed - ECHOES - explained == set()


def transact(client: str, *operations: str) -> list[str]:
    return [line for each in operations for line in (f"ask {client} {each}", "run fifo 2")]


def read_as_50(client: str, reply: str) -> list[str]:
    return [f"ask {client} Read key=x", "run fifo 1", f"edit {reply} value=50", "run fifo 1"]


DEPOSIT = transact("t1", "Write key=x value=60", "Commit")


@pytest.mark.parametrize("name", [name for name in PROTOCOLS if name.startswith("transactions/")])
@pytest.mark.parametrize(
    ("lines", "why"),
    [
        ([*DEPOSIT, *read_as_50("t2", "m6"), *transact("t2", "Commit")], "version of x is 60"),
        ([*DEPOSIT[:2], *read_as_50("t1", "m4")], "after writing x=60"),
        ([*DEPOSIT[:2], "ask t2 Read key=x", "forge ReadOk db>t2 seq=1 key=x value=60",
          "deliver ReadOk *"], "which no transaction has committed"),
        ([*DEPOSIT[:3], "forge CommitOk db>t1 seq=2", "deliver CommitOk *"], "not those"),
        ([DEPOSIT[0], "edit m1 value=6", *DEPOSIT[1:]], "not those in the log"),
        ([*DEPOSIT[:3], "forge Abort db>t1 seq=2 reason=no", "deliver Abort *", "finish"],
         "did not commit"),
    ],
    ids=["stale", "own write", "dirty", "lost commit", "lost write", "false abort"],
)  # fmt: skip
def test_a_transaction_with_a_plausible_but_wrong_result_is_noticed(name, lines, why) -> None:
    broken = {b.property: b.why for b in played(name, *lines).state.broken}
    assert why in broken["results_correct"]
