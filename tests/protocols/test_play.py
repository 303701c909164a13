"""What protocols show in play: reasons, true tallies and goals, and tables that change."""

import re

import pytest

from playground.catalog import catalog
from playground.notation.property_names import find_property
from tests.tui.driver import on_screen, playing

LAGGING = [5, "drop AppendEntries p1>p2", "crash p1"]
SPLIT = ["fire p1 ElectionTimeout", "fire p2 ElectionTimeout"]
LATE_VOTES = [2, "fire p2 Impatience", "hold Vote *>p1", "run live 12", "release Vote *>p1"]


@pytest.mark.parametrize(
    ("name", "moves", "pattern"),
    [
        ("raft", [*LAGGING, 3], "p2 reports a log behind its own"),
        ("raft", [*LAGGING, 7], "rejects AppendEntries: it lacks slot 2"),
        ("raft", [*SPLIT, "deliver RequestVote p1>p2"], "in term 1 it has voted for p2"),
        ("raft", [*SPLIT, SPLIT[1], "deliver RequestVote p1>p2"], "rejects p1's old term 1"),
        ("consensus_commit", [*LATE_VOTES, "run live 9"], r"yes votes.3/3 \(too late\)"),
        ("ofcons_registers", ["crash p1"], r'(?s)safe so far.*"Value decided" not'),
        ("ofcons_registers", ["drop * p1>*"], r"\n +p1 +(0|-) "),
        ("azure_stream", [1, "drop Replicate en1>en2", 10], r"sm received Length .*sent Seal"),
        ("synod_ofcons", ["crash p1"], r'(?s)safe so far.*"Running processes decide"'),
        ("hotstuff", ["crash r1", 14], r"votes.3/3 NewV"),
        ("hotstuff_chained", ["crash r2", 15], r"has 3 of 3 NewViews(?s:.*)3/3 ✓ NewViews"),
        ("hotstuff_chained", ["crash r2", 27], r"proposed B3 and has a QC for B1"),
        ("to_broadcast", [29], r"(?s)Retry \(instance 1\).*Retry \(instance 2\)"),
        ("mixture", [], r"Read \(1,p1\) · log from #1"),
        ("viewstamped_replication", ["duplicate Forward p3>p1", 16], r"B has 2 slots: no client"),
        ("paxos_commit", ["drop * p1>a1", 25], r"(?s)l1 leader.*l2 leader"),
        ("recovery_notice", ["crash p3", "recover p3", 1], r"p1 +no notice .restart 1"),
        ("om", ["crash l1", "crash l2", 3], r"count l1 l2 for RETREAT"),
    ],
)
@on_screen
async def test_a_frame_has_the_point_of_its_event(name, moves, pattern):
    async with playing(name, (80, 24)) as d:
        for move in moves:
            if isinstance(move, int):
                await d.press(*["enter"] * move)
            else:
                await d.command(move)
        await d.pass_time(1)  # a verdict waits for a pause
        assert re.search(pattern, d.text()), d.text()


@on_screen
async def test_the_receiver_of_a_channel_is_asked_to_reply():
    async with playing("register_channel", (80, 24)) as d:
        await d.command("crash p1")
        await d.press("a")
        assert "ask p2 Transmit to=p1" in d.text()


@pytest.mark.parametrize(
    ("name", "label", "goal"),
    [
        ("ofcons_registers", "Obstruction-free termination", "decided"),
        ("synod_ofcons", "Termination", "decided"),
        ("group_membership", "View Convergence", "settled"),
    ],
)
def test_a_former_label_names_its_goal(name, label, goal):
    assert find_property(catalog.load(name).properties, label).name == goal
