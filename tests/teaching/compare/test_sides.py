"""A comparison judges the same sides of a partition that the stage shows."""

import json

import pytest

from playground.catalog import catalog
from playground.cli.compare import comparison_json, print_comparison
from playground.notation.grammar import parse
from playground.session.session import Session
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.partition_status import partition_status
from playground.views.partitions import partition_of

SETUP = {"servers": 3, "writers": 2, "readers": 2}
CUT = "cut {S1,r1} | {S2,S3,w1,r2}"
READS = ["ask r1 Read", "ask r2 Read", *["deliver *"] * 4]


def play(*commands):
    session = Session(catalog.load("registers/abd_mwmr"), SETUP)
    for command in commands:
        session.do(parse(command))
    return session


def compare(tmp_path, *commands):
    lane = 'protocol = "registers/abd_mwmr"\nsetup = { servers = 3, writers = 2, readers = 2 }'
    lanes = "".join(f'[[lane]]\nname = "{name}"\n{lane}\n' for name in "XY")
    path = tmp_path / "sides.toml"
    path.write_text(f'title = "T"\n{lanes}[[step]]\ndo = {json.dumps(commands)}\n')
    return SideBySide(path)


@pytest.mark.parametrize(
    ("commands", "sides", "bridges"),
    [
        ([CUT], ["w1 S2 S3 r2", "S1 r1"], "w2"),
        ([CUT, "cut {w2} | {S2}"], ["w1 S2 S3 r2", "S1 r1"], "w2"),
        ([CUT, "cut {w2} | {S1,r1}"], ["w1 w2 S2 S3 r2", "S1 r1"], ""),
        (["cut {r1} | {S1,S2,S3,w1,w2,r2}"], ["w1 w2 S1 S2 S3 r2", "r1"], ""),
        (["cut {S1,w1} | {S2,w2} | {S3,r1}"], ["w1 S1", "w2 S2", "S3 r1"], "r2"),
        (["cut {S1,w1,r1} | {S2,w2,r2}"], ["w1 w2 S1 S2 S3 r1 r2"], ""),
        (["cut {S1,w1,r1} | {S2,w2,r2}", "crash S3"], ["w1 S1 r1", "w2 S2 r2"], "S3"),
        ([CUT, "crash S1"], ["w1 S2 S3 r2", "S1 r1"], "w2"),
        (
            [f"cut S1>{pid}" for pid in ("S2", "S3", "w1", "w2", "r1", "r2")],
            ["w1 w2 S1 S2 S3 r1 r2"],
            "",
        ),
    ],
)
def test_only_running_servers_join_sides(commands, sides, bridges):
    session = play(*commands)
    partition = partition_of(session.world)
    assert [" ".join(side) for side in partition.sides] == sides
    assert " ".join(partition.bridges) == bridges
    assert partition_status(session).sides == partition.sides


def test_a_server_that_recovers_joins_the_sides_again():
    session = play("cut {S1,w1,r1} | {S2,w2,r2}", "crash S3")
    assert partition_of(session.world).split
    session.do(parse("recover S3"))
    assert not partition_of(session.world).split


def test_an_idle_client_between_the_sides_gets_no_verdict(tmp_path):
    lane = comparison_json("", compare(tmp_path, CUT, *READS))["steps"][0]["lanes"]["X"]
    assert [(each["side"], each["available"]) for each in lane["served"]] == [(0, True), (1, False)]


def test_a_client_between_the_sides_is_judged_apart_from_both(tmp_path, capsys):
    commands = [CUT, "ask w2 Write value=A", *["deliver *"] * 4, *READS]
    lane = comparison_json("", compare(tmp_path, *commands))["steps"][0]["lanes"]["X"]
    assert {each["who"]: each["side"] for each in lane["clients"]} == {"r2": 0, "r1": 1, "w2": None}
    assert [each["available"] for each in lane["served"]] == [True, False, True]
    print_comparison(compare(tmp_path, *commands))
    printed = capsys.readouterr().out
    assert "between the sides (w2): available" in printed
    assert "side 2 (S1 r1): not available" in printed
