"""Maelstrom's options mean what they mean there, and the figures are Jepsen's."""

import re
import shlex
from itertools import combinations
from pathlib import Path

import pytest

from playground.maelstrom.clients import Operation
from playground.maelstrom.definition import neighbours
from playground.maelstrom.process import SECOND
from playground.maelstrom.timed.measures import list_stable_latencies
from playground.maelstrom.timed.schedule import Load, TimedPartition, draw_full_schedule
from playground.maelstrom.workloads.sets import Add, Read
from playground.protocol import Model
from tests.maelstrom.programs import EXAMPLES, echo_program

PAGE = Path(__file__).parents[2] / "docs" / "programs.md"

RELAY = """
    if body["type"] == "echo" and me != "n0":
        send("n0", type="there", client=src, request=body)
        continue
    if body["type"] == "there":
        send(src, type="back", client=body["client"], request=body["request"])
    if body["type"] == "back":
        src, body = body["client"], body["request"]
"""


def run_timed(cli, program, *options):
    return cli("fuzz", "--bin", str(program), "--time=0", "--json", *options)


def test_rate_time_limit_and_latency_set_the_figures(cli):
    options = "-wecho", "--node-count=2", "--time-limit=10", "--rate=20", "--latency=100"
    ran = run_timed(cli, echo_program(RELAY), *options, "--concurrency=10n")
    figures = ran.json["timed_run"]
    assert (ran.status, figures["concurrency"]) == (0, 20)
    assert 170 < figures["operations"] == figures["succeeded"] < 230
    assert figures["response_time_ms"]["max"] == 200
    assert figures["messages"] % 2 == 0 and 0.7 < figures["messages_per_operation"] < 1.3


def test_a_client_sends_one_request_at_a_time(cli):
    options = "-wecho", "--node-count=1", "--time-limit=10", "--rate=100", "--concurrency=1"
    ran = run_timed(cli, echo_program("time.sleep(1)"), *options)
    assert ran.json["timed_run"]["operations"] == 10
    assert ran.json["timed_run"]["response_time_ms"] == {"median": 1000, "max": 1000}


def test_a_commit_is_part_of_the_poll_before_it(cli):
    options = "-wkafka", "--node-count=1", "--time-limit=4", "--rate=100"
    report = run_timed(cli, EXAMPLES / "kafka_sharded.py", *options).json
    figures = report["timed_run"]
    assert 370 < figures["operations"] == figures["succeeded"] < 430
    # A request takes three steps: the client's input, its delivery, and that of the answer.
    assert figures["messages"] == 0 and report["steps"] > 3 * figures["operations"]


def test_bin_has_five_nodes_and_no_partitions_unless_they_are_asked_for(cli):
    ran = run_timed(cli, echo_program(RELAY), "-wecho", "--rate=0.2")
    figures = ran.json["timed_run"]
    assert (ran.status, figures["concurrency"], figures["time_limit"]) == (0, 5, 60)
    assert "partitions" not in ran.json["faults"]
    plain = cli("fuzz", "node.py", "-wecho", "--nodes=2", "--steps=1", "--json")
    assert "partitions" in plain.json["faults"] and plain.json["timed_run"] is None


@pytest.mark.parametrize(("wanted", "status"), [("total", 1), ("0.1", 0)])
def test_a_node_that_needs_another_is_not_totally_available(cli, wanted, status):
    program = echo_program(
        RELAY.replace('"echo"', '"generate"')
        + """
    if body["type"] == "generate":
        send(src, type="generate_ok", in_reply_to=body["msg_id"], id=[src, body["msg_id"]])
    """
    )
    options = "--node-count=2", "--time-limit=5", "--nemesis=partition", "--availability", wanted
    ran = run_timed(cli, program, "-wunique-ids", *options)
    assert ran.status == status
    if status:
        assert ran.json["verdict"] == "failed"
        assert re.search(
            "c1's Generate .* during partition .* no answer", ran.json["complaints"][0]
        )


def test_a_failure_that_needs_many_requests_becomes_a_confirmed_counterexample(cli):
    program = echo_program("""
        count = globals().get("count", 0) + 1
        body["echo"] = "wrong" if count == 3 else body["echo"]
    """)
    found = run_timed(cli, program, "-wecho", "--node-count=1", "--time-limit=2").json["violation"]
    requests = [line.split()[0] for line in found["trace"] if line.startswith(("ask", "finish"))]
    assert found["confirmed"] and requests == ["ask", "ask", "finish"]
    assert cli("play", "node_failure.toml", "--allow-programs").status == 0


def test_stable_latency_lasts_until_the_last_read_that_lacks_a_value():
    ops = [
        Operation("c0", Add(1), 0, 1, "ok"),
        Operation("c0", Add(2), 2, 3, "ok"),
        Operation("c1", Read(), 4, 5, "ok", (1,)),
        Operation("c0", Read(), 6, 7, "ok", (1, 2)),
        Operation("c1", Read(), 8, 9, "ok", (1,)),
        Operation("c1", Read(), 10, 11, "ok", (1, 2)),
    ]
    assert sorted(list_stable_latencies(ops, range(0, 1200, 100))) == [0, 500]


@pytest.mark.parametrize("size", [2, 3, 5, 8, 25])
def test_every_partition_separates_some_nodes_and_the_first_outlasts_a_timeout(size):
    nodes = [f"n{i}" for i in range(size)]
    schedule = draw_full_schedule(Load(300, rate=0), nodes, Model(links=("lossy",)), "seed")
    assert schedule.events[0].at == 0 and schedule.events[1].at > 5 * SECOND
    assert {event.what for event in schedule.events[1::2]} == {TimedPartition()}
    for _, partition in schedule.events[::2]:
        assert any(partition.separates(*pair) for pair in combinations(nodes, 2))


@pytest.mark.parametrize(
    ("nemesis", "has_partitions"), [("kill", False), ("partition, kill,kill", True)]
)
@pytest.mark.parametrize("seed", range(3))
def test_the_nemesis_kill_restarts_a_node_in_every_timed_run(cli, nemesis, has_partitions, seed):
    echo_program("assert time.monotonic() < 3600, 'restarted'")
    options = "--time=0", "--time-limit=1", "--node-count=2", f"--seed={seed}"
    ran = cli("fuzz", "-wecho", "--bin=node.py", *options, "--nemesis", nemesis)
    saved = Path("node_failure.toml").read_text()
    assert ran.status == 1 and "AssertionError: restarted" in ran.out
    assert "crashes = true" in saved and ("loss = false" not in saved) == has_partitions


def test_a_tree_has_the_fan_out_of_its_name():
    tree = neighbours(tuple(f"n{i}" for i in range(7)), "tree4")
    assert (tree["n0"], tree["n1"]) == (("n1", "n2", "n3", "n4"), ("n0", "n5", "n6"))


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ("--time-limit=0", "--time-limit must be above 0"),
        ("--time-limit=nan", "--time-limit must be above 0"),
        ("--rate=inf", "finite"),
        ("--rate=1e6", "at most 200,000 requests"),
        ("--concurrency=two", "one like 2n"),
        ("--concurrency=50n", "at most 99 clients"),
        ("--availability=2", "total, or a share"),
        ("--nemesis=kill,pause", "--nemesis 'pause' is not supported"),
        ("--nemesis=kil", "choose from partition, kill"),
        ("--topology=ring", "tree4"),
        ("--consistency-models=read-committed", "has no consistency models"),
        ("--log-stderr", "enter on a node lists its log"),
        ("--key-count=4", "this option of Maelstrom is not supported"),
        ("--latency-dist=uniform", "this option of Maelstrom is not supported"),
        ("test", "unexpected argument 'test'"),
    ],
)
def test_a_bad_option_is_named(cli, options, message):
    ran = cli("fuzz", "-wecho", "--bin", str(echo_program()), options)
    assert ran.status == 2 and message in " ".join(ran.err.split())


CHALLENGES = re.findall(
    r"^\| (\d.*?) \| `(-w .*?)` \| `(.*?)` \| `(.*?)` \|$", PAGE.read_text(), re.M
)

LIMITS = {"3d": (30, 400, 600), "3e": (20, 1_000, 2_000)}


def test_the_manual_has_every_challenge_and_its_examples_exist():
    names = "1, 2, 3a, 3b, 3c, 3d, 3e, 4, 5a, 5b, 5c, 6a, 6b, 6c"
    assert ", ".join(row[0] for row in CHALLENGES) == names
    assert all((EXAMPLES / name).is_file() for row in CHALLENGES for name in row[2:])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "options", "right", "wrong"), CHALLENGES, ids=[c[0] for c in CHALLENGES]
)
def test_a_challenge_tells_a_correct_solution_from_a_wrong_one(cli, name, options, right, wrong):
    def is_accepted(program, steps):
        budget = f"--steps={steps}", "--time=600", "--json"
        ran = cli("fuzz", "--bin", str(EXAMPLES / program), *shlex.split(options), *budget)
        assert ran.status in (0, 1)
        if ran.status or name not in LIMITS:
            return ran.status == 0
        timed = ran.json["timed_run"]
        figures = timed["messages_per_operation"], *timed["stable_latency_ms"].values()
        return all(figure < limit for figure, limit in zip(figures, LIMITS[name], strict=True))

    assert is_accepted(right, 300)
    assert not is_accepted(wrong, 300 if name in LIMITS else 1_500)
