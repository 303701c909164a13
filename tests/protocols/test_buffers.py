"""Facts about the disciplines of a switch."""

import pytest

from playground.protocol.transports import Arrived, handed
from playground.session.session import Session
from playground.session.state import cost
from protocols.substrate.buffers import Packet, Switch
from tests.helpers import played
from tests.protocols.planting import list_failures


def queued(discipline: str, *packets: str) -> Session:
    """Packets such as "s1 r1 a" have reached the switch in this order."""
    run = played("substrate/buffers", setup={"discipline": discipline, "senders": 3, "room": 3})
    for src, to, body in map(str.split, packets):
        run.execute(f"ask {src} Transmit to={to} body={body}")
        run.execute(f"deliver Packet {src}>sw")
    return run


def arrivals(run: Session) -> str:
    run.execute("finish")
    return "".join(e.body for _, e in run.world.told(handed) if isinstance(e, Arrived))


@pytest.mark.parametrize(
    ("discipline", "order", "fair"),
    [
        ("fifo", "azbcy", "holds"),
        ("priority", "abcyz", "violated"),
        ("round_robin", "ayzbc", "holds"),
    ],
)
def test_the_discipline_decides_the_order(discipline: str, order: str, fair: str) -> None:
    run = queued(discipline, "s1 r1 a", "s3 r1 z", "s1 r1 b", "s1 r1 c", "s2 r1 y")
    assert arrivals(run) == order
    assert run.verdicts()["fair"] == fair
    assert cost(run.state)["total"] == 4 * len(order)


@pytest.mark.parametrize("discipline", ["fifo", "priority", "round_robin"])
def test_only_a_shared_queue_blocks_the_way_to_a_free_receiver(discipline: str) -> None:
    run = queued(discipline, "s1 r1 a", "s1 r1 b", "s2 r2 x")
    assert (run.verdicts()["no_blocking"] == "violated") == (discipline == "fifo")


def test_a_sender_without_credit_is_blocked_until_its_packet_has_left() -> None:
    asked = [f"ask s1 Transmit to=r1 body={body}" for body in "abc"]
    run = played("substrate/buffers", *asked, setup={"room": 1})
    assert len(run.world.network) == 1
    assert arrivals(run) == "abc"


class SeesOneQueue(Switch):
    def heads(self) -> list[Packet]:
        return super().heads()[:1]


def test_blocking_is_judged_by_the_queue_and_not_by_the_switch() -> None:
    lines = []
    for src, to, body in map(str.split, ["s1 r1 a", "s1 r1 b", "s2 r2 x"]):
        lines += [f"ask {src} Transmit to={to} body={body}", f"deliver Packet {src}>sw"]
    assert list_failures("substrate/buffers", SeesOneQueue, "; ".join([*lines, "finish"])) == {
        "no_blocking"
    }
