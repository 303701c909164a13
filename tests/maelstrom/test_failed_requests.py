"""A report quotes the errors that the program itself has given."""

import re
from pathlib import Path

import pytest

from tests.maelstrom.programs import EXAMPLES, echo_program, wrap

COUNTER = """
import traceback
def handle():
    global total
    total = globals().get("total", 0)
    MISTAKE
    return {"value": total} if body["type"] == "read" else {}
try:
    send(src, type=body["type"] + "_ok", in_reply_to=body["msg_id"], **handle())
except Exception as error:
    REACTION
"""
ANSWERS = 'send(src, type="error", code=13, text=str(error), in_reply_to=body["msg_id"])'
LOGS = "traceback.print_exc()"
MISSPELT_ADD = 'total += amuont if body["type"] == "add" else 0'
FUZZ = "fuzz", "node.py", "-wg-counter", "--nodes=1", "--steps=100"


def write_counter(mistake, reaction):
    return echo_program(COUNTER.replace("MISTAKE", mistake).replace("REACTION", reaction))


def test_requests_that_all_fail_are_counted_quoted_and_saved(cli):
    write_counter(MISSPELT_ADD, ANSWERS)
    ran = cli(*FUZZ)
    report = " ".join(ran.out.split())
    assert ran.status == 1 and "got crash" in report and "Next:" not in report
    assert "with crash: `name 'amuont' is not defined`" in report
    played = cli("play", "node_failure.toml", "--allow-programs")
    assert played.status == 0 and "amuont" in played.out


def test_a_request_without_an_answer_is_explained_by_the_log(cli):
    write_counter(MISSPELT_ADD, LOGS)
    report = cli(*FUZZ, "--json").json
    assert report["verdict"] == "failed" and "got no answer" in report["complaints"][0]
    [_unanswered, logged] = report["notes"]
    assert logged.startswith("n0 logged NameError: name 'amuont' is not defined (node.py:")


def test_a_log_without_an_exception_is_quoted_by_its_last_lines(cli):
    write_counter(MISSPELT_ADD, 'print("oops,", error, file=sys.stderr)')
    assert "| oops, name 'amuont' is not defined" in cli(*FUZZ, "--json").json["notes"]


def test_a_pass_counts_its_failed_requests_and_suggests_the_same_program(cli):
    write_counter('total += body.get("delta", 0) if body.get("delta") != 3 else amuont', ANSWERS)
    ran = cli(
        "fuzz", "-wg-counter", "--bin=node.py", "--nodes=1", "--time=0", "--rate=20", "--", "x"
    )
    assert ran.status == 0 and re.search(r"succeeded; \d+ got crash", ran.out)
    assert re.search(r"Next: playground fuzz --.* -- x\n", ran.out)


def test_a_failed_request_is_not_saved_as_a_test(cli):
    write_counter(MISSPELT_ADD, ANSWERS)
    ran = cli(*FUZZ, "--save=test_found.py")
    assert ran.status == 1 and "--save has no effect" in ran.err
    assert not Path("test_found.py").exists()


@pytest.mark.parametrize("reaction", [ANSWERS, LOGS])
def test_a_final_read_that_fails_is_quoted(cli, reaction):
    write_counter('total += amuont if body["type"] == "read" else 0', reaction)
    report = cli(*FUZZ, "--json").json
    assert report["violation"]["property"] == "available"
    assert any("amuont" in note for note in report["notes"])


def test_an_exception_that_a_node_survives_is_quoted_with_a_wrong_result(cli):
    echo_program("""
        import traceback
        try:
            body["ecco"]
        except KeyError:
            traceback.print_exc()
            body["echo"] = ""
    """)
    report = cli("fuzz", "node.py", "-wecho", "--nodes=1", "--json").json
    assert report["violation"]["property"] == "echoed"
    assert report["notes"] == ["n0 logged KeyError: 'ecco' (node.py:15)."]


def test_a_failure_that_needs_earlier_requests_is_repeated_after_them(cli):
    mistake = 'total += body.get("delta", 0) if total < 9 or body["type"] == "read" else amuont'
    write_counter(mistake, ANSWERS)
    options = "--time=0", "--time-limit=5", "--rate=20", "--availability=total", "--json"
    report = cli("fuzz", "node.py", "-wg-counter", "--nodes=1", *options).json
    assert report["verdict"] == "failed" and "amuont" in report["notes"][0]
    assert "amuont" in cli("play", "node_failure.toml", "--allow-programs").out


def test_a_request_that_waits_for_a_partition_is_saved_with_it(cli):
    options = "--time=0", "--time-limit=1", "--availability=total", "--nemesis=partition"
    program = EXAMPLES / "txn_waits_for_peers.py"
    workload = "-wtxn-rw-register/read-uncommitted"
    assert cli("fuzz", program, workload, "--nodes=2", *options, "--save=a.toml").status == 1
    assert "cut {n0} | {n1}" in Path("a.toml").read_text()


@pytest.mark.slow
@pytest.mark.parametrize("reaction", [ANSWERS, LOGS])
def test_an_executable_is_quoted_too(cli, reaction):
    program = wrap(write_counter(MISSPELT_ADD, reaction))
    report = cli("fuzz", program, "-wg-counter", "--nodes=1", "--time=5", "--json").json
    assert report["verdict"] == "failed" and any("amuont" in note for note in report["notes"])
