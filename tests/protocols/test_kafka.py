"""Kafka: costs, changes of the ISR, and truncation."""

import pytest

from playground.session.state import cost
from playground.testing import fuzz, load
from tests.helpers import played

NAME = "replication/kafka"
FETCH, RECORDS = "deliver Fetch *>*", "deliver Records *>*"
ANNOUNCE = "deliver LeaderAndIsr ctl>*"
RESTART = ["crash b2", "recover b2"]
REPLICATE = [FETCH, RECORDS, FETCH, RECORDS]


def produce(value, at="b1"):
    return f"ask {at} Produce value={value}"


def values(run, pid):
    return "".join(entry.value for entry in run.world.nodes[pid].log)


@pytest.mark.parametrize("n", [2, 3, 5])
def test_a_commit_takes_two_messages_per_follower_and_its_watermark_two_more(n):
    run = played(NAME, FETCH, produce("A"), RECORDS, setup={"n": n})
    assert cost(run.state)["total"] == (n - 1) + 2 * (n - 1)
    for line in (FETCH, RECORDS, FETCH):
        run.execute(line)
    assert cost(run.state)["total"] == (n - 1) + 4 * (n - 1) and not run.state.flights
    assert run.verdicts()["caught_up"] == "reached"


def test_a_follower_refuses_a_record():
    run = played(NAME, produce("A", at="b2"))
    assert (
        values(run, "b2") == ""
        and type(run.state.last_outputs["b2"].output).__name__ == "NotLeader"
    )


def test_the_live_schedule_replaces_a_leader_which_later_rejoins_the_isr():
    live = "run live 100"
    run = played(NAME, produce("A"), live, "crash b1", live, produce("B", "b2"), "recover b1", live)
    assert [values(run, pid) for pid in ("b1", "b2", "b3")] == ["AB"] * 3
    assert run.world.nodes["ctl"].isr == {"b1", "b2", "b3"}


def test_a_leader_waits_for_a_joining_follower_even_after_a_restart():
    shrink = ["suspect ctl b2", "trust ctl b2", ANNOUNCE, FETCH]
    run = played(NAME, *shrink, "crash b1", "recover b1", produce("A"), setup={"n": 2})
    assert run.world.nodes["b1"].hw == 0


def test_a_late_reply_to_an_earlier_epoch_request_deletes_nothing():
    ask = [*RESTART, "deliver EpochRequest b2>b1"]
    late = ["duplicate EpochReply b1>b2", "deliver EpochReply b1>b2"]
    lines = [produce("A"), *REPLICATE, *ask, *late, produce("B"), *REPLICATE, *RESTART]
    run = played(NAME, *lines, "deliver EpochReply b1>b2", setup={"n": 2})
    assert values(run, "b2") == "AB"


def test_a_follower_that_lacks_the_leaders_epoch_asks_again():
    """b2 has A1 B3, and the leader's answer is about epoch 2, which b2 lacks."""
    run = played(
        NAME,
        "forge Records b1>b2 epoch=1 offset=0 entries=(Entry(1, A), Entry(3, B)) hw=0",
        "deliver Records b1>b2",
        "forge LeaderAndIsr ctl>b2 epoch=4 leader=b1 isr={b1}",
        ANNOUNCE,
        "forge EpochReply b1>b2 epoch=4 last=EpochEnd(3, 2) end=EpochEnd(2, 2)",
        "deliver EpochReply b1>b2",
    )
    assert values(run, "b2") == "A" and run.world.nodes["b2"].truncating


def test_the_fuzzer_finds_the_truncation_bug_as_the_course_says():
    with pytest.raises(AssertionError, match="durable"):
        fuzz(load(NAME), setup={"bug": "truncate_to_hw"}, steps=20_000).check()
