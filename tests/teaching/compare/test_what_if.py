"""A what-if about one lane's node, in all lanes of a comparison."""

import re

import pytest

from playground.catalog import comparisons
from playground.teaching.compare.counterparts import find_counterparts
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.overview.drawing import OverviewLook, draw_overview
from playground.teaching.compare.overview.recorder import Overview
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text
from playground.views.hues import Hues


def play(name, until=0):
    lanes = SideBySide(comparisons.find(name))
    for _ in lanes.play(until):
        pass
    return lanes


def ask(lanes, *lines):
    """Return the first command of each lane in the last turn."""
    for line in lines:
        lanes.finish(lanes.begin(line))
    return [commands[0] if commands else "" for commands in lanes.turns[-1].lines.values()]


def draw(lanes):
    rows = Overview(lanes, Hues(lanes.list_commands(), lanes.list_nodes())).describe_lanes(False)
    return "\n".join(map(plain_text, draw_overview(rows, OverviewLook(120)).lines))


@pytest.mark.parametrize(
    ("name", "lane", "pid", "expected"),
    [
        ("cap_tour", 0, "S3", {0: "S3", 1: "p3", 2: "S3", 3: "p3"}),
        ("cap_tour", 2, "c1", {2: "c1", 3: "c1"}),
        ("coordinator_dies", 2, "p1", {0: "c", 1: "c", 2: "p1"}),
        ("coordinator_dies", 0, "p2", {0: "p2", 1: "p2"}),  # Paxos's p2 is a proposer
        ("pbft_hotstuff", 0, "r0", {0: "r0", 1: "r1"}),  # the leader of each
        ("kafka_divergence", 0, "b2", {0: "b2", 1: "b2"}),
        ("pbft_vs_paxos", 1, "r3", {1: "r3"}),
    ],
)
def test_counterparts(name, lane, pid, expected):
    assert find_counterparts(play(name).scripted_lanes, lane, pid) == expected


def test_a_lane_without_a_counterpart_stays_as_it_is():
    lanes = play("coordinator_dies", 1)
    assert ask(lanes, "crash a1 in lane 3") == ["", "", "crash a1"]
    assert lanes.turns[-1].summary == "crash a1; the others have no counterpart"


def test_each_write_has_a_new_value_and_a_read_is_answered_on_its_side():
    lanes = play("cap_tour", 2)
    assert ask(lanes, "write at S5 in lane 1") == [
        "ask w2 Write value=D",
        "ask p5 Put key=x value=D",
        "ask c3 Write value=D",
        "ask c3 Call f=write value=D",
    ]
    assert ask(lanes, "write at p3 in lane 2")[0] == "ask w2 Write value=E"
    ask(lanes, "read at S1 in lane 1")
    assert re.findall(r"read → (\w+)", draw(lanes)) == ["waits", "A", "A", "waits"]


def test_an_isolated_server_has_one_column_in_all_lanes():
    lanes = play("cap_tour", 2)
    ask(lanes, "isolate S3 in lane 1")
    rows = [row for row in draw(lanes).splitlines() if re.search(r"[Sp]3", row)]
    assert len(rows) == 4 and len({re.search(r"[Sp]3", row).start() for row in rows}) == 1
    assert ask(lanes, "read at S3 in lane 1") == ["", "ask p3 Get key=x", "", ""]


def test_a_what_if_keeps_the_fields_of_its_step():
    lanes = play("commit_in_partition", 2)
    ask(lanes, "crash p2 in lane 1")
    assert "(p3  prepared)" in draw(lanes)


@pytest.mark.parametrize(
    ("name", "line", "message"),
    [
        ("cap_tour", "crash S1 in lane 5", "there is no lane 5; choose from 1 to 4"),
        ("cap_tour", "crash S1 in lane 0", "there is no lane 0"),
        ("cap_tour", "crash S1 in lane 2", "unknown node 'S1'"),
        ("elections", "write at p1 in lane 1", "all lanes must be stores"),
        ("elections", "recover p2 in lane 1", "p2"),
    ],
)
def test_a_wrong_what_if_has_no_effect(name, line, message):
    lanes = play(name, 1)
    turns = len(lanes.turns)
    with pytest.raises(BadInput, match=message):
        ask(lanes, line)
    assert len(lanes.turns) == turns
