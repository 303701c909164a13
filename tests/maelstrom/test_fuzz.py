"""Fuzzing finds the bugs of the buggy examples, and none in the correct ones."""

import runpy
import shutil
from pathlib import Path

import pytest

from playground.checking.search.find import find_violation
from playground.testing import fuzz, load
from playground.text.errors import BadInput
from tests.cli.running import Cli
from tests.maelstrom.programs import EXAMPLES, echo_program, opened

slow = pytest.mark.slow


def test_a_lost_broadcast_is_shrunk_saved_exported_and_rerun_after_the_fix(cli: Cli) -> None:
    assert cli("new", "programs", "demo").status == 0
    ran = cli("fuzz", "demo/broadcast_no_retry.py", "--workload", "broadcast", "--json")
    found, saved = ran.json["violation"], "broadcast_no_retry_failure.toml"
    assert (ran.status, found["property"], found["bug"]) == (1, "converged", True)
    assert [line.split()[0] for line in found["trace"]] == ["ask", "deliver", "drop", "finish"]

    assert "The facts that clash" in cli("why", saved).out
    played = cli("play", saved, "--allow-programs", "--json")
    assert played.status == 0 and len(played.json["events"]) <= 15
    assert "gossip" in cli("export", saved, "--to", "mermaid", "--allow-programs").out

    shutil.copy("demo/broadcast.py", "demo/broadcast_no_retry.py")
    fixed = cli("play", saved, "--allow-programs")
    assert "Holds: converged" in fixed.out and "the program has been edited" in fixed.out


def test_a_saved_test_fails_until_the_program_is_fixed(cli: Cli) -> None:
    echo_program("body['echo'] = 'wrong'")
    assert cli("fuzz", "node.py", "-wecho", "--nodes=1", "--save=test_found.py").status == 1
    test = runpy.run_path("test_found.py")["test_echoed_survives_this_run"]
    with pytest.raises(AssertionError):
        test()
    echo_program()
    test()


def test_a_program_that_never_answers_is_unavailable(cli: Cli) -> None:
    echo_program("continue")
    ran = cli("fuzz", "node.py", "-wecho", "--nodes=1")
    assert ran.status == 1 and "c0 still got no answer" in ran.out


def test_a_request_type_that_always_fails_is_reported(cli: Cli) -> None:
    echo_program("""
        read, error = dict(type="read_ok", value=[]), dict(type="error", code=10)
        send(src, in_reply_to=body["msg_id"], **(read if body["type"] == "read" else error))
    """)
    ran = cli("fuzz", "node.py", "-wg-set", "--nodes=1", "--steps=100")
    assert ran.status == 1 and "add requests succeeded" in ran.out


def test_an_exhaustive_search_points_to_fuzz() -> None:
    with pytest.raises(BadInput, match="use fuzz"):
        find_violation(opened("echo.py", nodes=1))


@pytest.mark.parametrize(
    ("program", "workload", "setup", "broken"),
    [
        ("unique_ids_clock.py", "unique-ids", {}, "unique"),
        ("echo_same_type.py", "echo", {"nodes": 1}, "well_behaved"),
        ("broadcast_extra_key.py", "broadcast", {"nodes": 1}, "well_behaved"),
        ("txn_missing_key.py", "txn-rw-register/read-uncommitted", {"nodes": 1}, "available"),
        pytest.param("broadcast_one_hop.py", "broadcast", {"loss": False}, "converged", marks=slow),
        pytest.param("kafka_off_by_one.py", "kafka", {"nodes": 1}, "converged", marks=slow),
        pytest.param(
            "txn_dirty_writes.py",
            "txn-rw-register/read-committed",
            {},
            "read_committed",
            marks=slow,
        ),
        pytest.param("counter_stale_read.py", "g-counter", {}, "converged", marks=slow),
        pytest.param("kafka_no_cas.py", "kafka", {}, "consistent_offsets", marks=slow),
        pytest.param("kv_false_failure.py", "lin-kv", {}, "linearizable", marks=slow),
        pytest.param("txn_local.py", "txn-rw-register", {}, "strict_serializable", marks=slow),
        pytest.param("kv.py", "lin-kv", {"crashes": True}, "linearizable", marks=slow),
        pytest.param("kv.py", "lin-kv", {"duplicates": True}, "linearizable", marks=slow),
    ],
)
def test_the_bug_is_found(program: str, workload: str, setup: dict[str, bool], broken: str) -> None:
    protocol = load(f"node:{workload}:{EXAMPLES / program}")
    found = fuzz(protocol, steps=20_000, setup=setup).violation
    assert found and (found.property.name, found.blame.bug, found.minimal) == (broken, True, True)


@pytest.mark.parametrize("steps", [25, pytest.param(400, marks=slow)])
@pytest.mark.parametrize(
    ("program", "workload", "setup"),
    [
        ("echo.py", "echo", {}),
        ("unique_ids.py", "unique-ids", {}),
        ("broadcast.py", "broadcast", {}),
        ("broadcast_no_retry.py", "broadcast", {"loss": False}),
        ("broadcast_flood.py", "broadcast", {}),
        ("broadcast_batched.py", "broadcast", {}),
        ("g_set.py", "g-set", {}),
        ("kafka_sharded.py", "kafka", {}),
        ("txn_available.py", "txn-rw-register/read-committed", {}),
        ("counter.py", "pn-counter", {}),
        ("kv.py", "lin-kv", {}),
        ("kafka.py", "kafka", {}),
        ("txn.py", "txn-rw-register", {}),
        ("txn_local.py", "txn-rw-register/read-committed", {}),
    ],
)
def test_a_correct_example_passes(
    program: str, workload: str, setup: dict[str, bool], steps: int
) -> None:
    protocol = load(f"node:{workload}:{EXAMPLES / program}")
    fuzz(protocol, steps=steps, setup={"nodes": 2 if steps < 100 else 3, **setup}).check()


def test_fuzzing_does_not_overwrite_a_file_of_the_user(cli: Cli) -> None:
    echo_program("sys.exit()")
    Path("node_failure.toml").write_text("mine")
    ran = cli("fuzz", "node.py", "-wecho")
    assert "Saved as node_failure_2.toml" in ran.out + ran.err
    assert Path("node_failure_2.toml").exists()
    assert Path("node_failure.toml").read_text() == "mine"


def test_the_suggested_replay_command_quotes_a_name_with_a_space(cli: Cli) -> None:
    echo_program("body['echo'] = 'wrong'", "my node.py")
    ran = cli("fuzz", "my node.py", "-wecho", "--nodes=1")
    assert "playground play 'my node_failure.toml' replays it" in " ".join(ran.out.split())
