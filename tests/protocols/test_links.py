"""Facts about links: each promises what its model says, and no more."""

from typing import Any

import pytest

from playground.protocol import upon
from playground.testing import BadInput, load, simulate
from protocols.substrate.links import Node, Text
from tests.helpers import played, session
from tests.protocols.planting import notice

NAME = "substrate/links"
LINKS = load(NAME)
ASKS = [f"p1 Transmit to=p2 body={body}" for body in "abc"]


@pytest.mark.parametrize(
    ("setup", "faults", "broken"),
    [
        ({"fifo": True}, {}, set()),
        ({}, {}, {"in_order"}),
        ({"loss": True}, {"loss": 0.3}, {"in_order"}),
        ({"duplication": True}, {"duplicate": 0.3}, {"in_order", "at_most_once"}),
    ],
    ids=["fifo", "reordering", "lossy", "duplicating"],
)
def test_a_link_breaks_what_it_does_not_promise(
    setup: dict[str, bool], faults: dict[str, Any], broken: set[str]
) -> None:
    summary = simulate(LINKS, 60, setup=setup, asks=ASKS, schedule="random", **faults)
    assert {v.property for v in summary.violations} == broken
    assert not summary.bug


@pytest.mark.parametrize(("partitions", "word"), [("hold", "reached"), ("drop", "blocked")])
def test_a_partition_delays_or_loses(partitions: str, word: str) -> None:
    lines = "cut {p1} | {p2}", "ask p1 Transmit to=p2 body=a", "heal", "finish"
    run = played(NAME, *lines, setup={"partitions": partitions})
    assert run.verdicts()["delivered"] == word


def test_a_full_link_takes_nothing_more() -> None:
    run = played(NAME, "ask p1 Transmit to=p2 body=a", setup={"capacity": 1})
    with pytest.raises(BadInput, match="cannot send Text: p1>p2 is full"):
        run.execute("ask p1 Transmit to=p2 body=b")
    run.execute("deliver Text p1>p2")
    run.execute("ask p1 Transmit to=p2 body=b")


def test_where_delays_are_bounded_a_late_message_is_outside() -> None:
    run = played(NAME, "ask p1 Transmit to=p2 body=a", "advance 3", setup={"delay": 3})
    assert run.outside() == []
    run.execute("advance 1")
    assert len(run.outside()) == 1


def test_a_link_needs_two_ends() -> None:
    with pytest.raises(BadInput, match="n must be at least 2"):
        session(NAME, {"n": 1})


# ---- planted mistakes


class Garbles(Node):
    @upon(Text)
    def receive(self, src, body):
        super().receive(src, body.upper())


def test_a_garbled_message_is_noticed() -> None:
    assert "no_creation" in notice(NAME, Garbles, "ask p1 Transmit to=p2 body=a; finish")
