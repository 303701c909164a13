"""A program's counterexample shows what happened inside `finish`."""

from pathlib import Path

import pytest

from playground.protocol import Map
from playground.values import replace
from playground.why import analysis
from playground.why.facts import diff_variables
from tests.cli.running import Cli
from tests.maelstrom.programs import EXAMPLES, echo_program, opened, violations, wrap

STALE_READ = "fuzz", EXAMPLES / "counter_stale_read.py", "-wg-counter", "--nodes=2", "--save=a.toml"


def test_a_stale_answer_is_in_the_report_the_narration_and_why(cli: Cli) -> None:
    report = " ".join(cli(*STALE_READ).out.split())
    [stale] = cli("why", "a.toml", "--allow-programs", "--json").json["why"]["stale_answers"]
    assert "a stale answer to read key" in stale["text"] and " instead of read_ok" in stale["text"]
    assert stale["text"] in report and f"{stale['step']} seq-kv chooses" in report
    assert stale["text"] in Path("a.toml").read_text()


def test_a_run_that_is_too_long_to_explain_still_shows_its_final_read(
    cli: Cli, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(analysis, "MAX_STEPS", 1)
    report = cli(*STALE_READ).out
    assert "seq-kv chooses" in report and "read_ok" in report and "violates converged" in report


def test_an_exit_inside_finish_is_narrated(cli: Cli) -> None:
    echo_program("raise KeyError('no row')")
    assert cli("fuzz", "node.py", "-wecho", "--nodes=1", "--save=a.toml").status == 1
    narration = Path("a.toml").read_text().partition("[[step]]")[2]
    assert "n0 exited with status 1: KeyError: 'no row'" in narration


LOST_UPDATE = """
if body["type"] in ("add", "read"):
    send("lin-kv", type="read", key="sum", msg_id=[src, body])
elif (asked := body["in_reply_to"][1])["type"] == "read":
    total = body.get("value", 0)
    send(body["in_reply_to"][0], type="read_ok", in_reply_to=asked["msg_id"], value=total)
elif body["type"] == "write_ok":
    send(body["in_reply_to"][0], type="add_ok", in_reply_to=asked["msg_id"])
else:
    total = body.get("value", 0) + asked["delta"]
    send("lin-kv", type="write", key="sum", value=total, msg_id=body["in_reply_to"])
"""


def test_why_names_the_write_that_loses_an_update_and_not_the_end_of_the_test() -> None:
    lines = "ask c0 add delta=1", "ask c1 add delta=2", "finish"
    found = analysis.explain(opened(echo_program(LOST_UPDATE), "g-counter", *lines, nodes=2))
    assert found is not None
    [(step, text)] = found.suspects.items()
    assert text == "n1's write key sum value 2 at lin-kv overwrites 1, which it had not read"
    assert step in found.steps and "GiveUp" not in " ".join(found.lines)


def test_a_write_after_a_current_read_is_no_suspect() -> None:
    program = echo_program(LOST_UPDATE.replace('+ asked["delta"]', "+ 7"))
    lines = "ask c0 add delta=1", "run fifo 6", "ask c1 add delta=2", "finish"
    found = analysis.explain(opened(program, "g-counter", *lines, nodes=2))
    assert found is not None and found.suspects == {}


def test_the_report_of_a_storm_names_the_messages_that_go_round(cli: Cli) -> None:
    echo_program("""
        if body["type"] == "echo":
            send("n1", type="hello")
        else:
            send(src, type="tick" if body["type"] == "tock" else "tock")
    """)
    report = cli("fuzz", "node.py", "-wecho", "--nodes=2", "--save=a.toml").out
    assert "tick keeps being sent" in report and "tock keeps being sent" in report
    assert "hello keeps" not in report and "keeps being sent" in Path("a.toml").read_text()


READS_REPEATEDLY = """
if body["type"] == "add":
    mine = globals().get("mine", 0) + body["delta"]
    send(STORE, type="write", key=me, value=mine, msg_id=[src, body, 0])
elif body["type"] == "read":
    send(STORE, type="read", key="n1" if me == "n0" else "n0", msg_id=[src, body, READS - 1])
elif (state := body["in_reply_to"])[2]:
    send(STORE, type="read", key="n1" if me == "n0" else "n0", msg_id=[*state[:2], state[2] - 1])
elif body["type"] == "write_ok":
    send(state[0], type="add_ok", in_reply_to=state[1]["msg_id"])
else:
    total = globals().get("mine", 0) + body.get("value", 0)
    send(state[0], type="read_ok", in_reply_to=state[1]["msg_id"], value=total)
"""


def test_finish_gives_as_many_stale_answers_as_the_service_lags() -> None:
    program = echo_program(READS_REPEATEDLY.replace("STORE", "'seq-kv'").replace("READS", "3"))
    for lag, broken in ((2, []), (3, ["converged"])):
        lines = "ask c0 add delta=1", f"ask seq-kv Lag answers={lag}", "finish"
        assert [*violations(opened(program, "g-counter", *lines, nodes=2))] == broken


WAITS_FOR_A_LOCK = """
def call(step, **fields):
    send("seq-kv", msg_id=[*asked, step], **fields)
*asked, step = body.get("in_reply_to") or [src, body, body["type"]]
if step == "add":
    call("locked", type="write", key="lock", value=True)
elif step == "locked":
    call("added", type="write", key="sum", value=asked[1]["delta"])
elif step == "added":
    call("freed", type="write", key="lock", value=False)
elif step == "freed":
    send(asked[0], type="add_ok", in_reply_to=asked[1]["msg_id"])
elif step == "read" or (step == "lock" and body.get("value") is not False):
    call("lock", type="read", key="lock")
elif step == "lock":
    call("sum", type="read", key="sum")
else:
    send(asked[0], type="read_ok", in_reply_to=asked[1]["msg_id"], value=body.get("value", 0))
"""


def test_a_lagging_store_gives_the_current_answer_from_its_oldest_state() -> None:
    adds = "ask c1 add delta=0", "run fifo 8", "ask c0 add delta=4", "run fifo 8"
    lines = *adds, "ask seq-kv Lag answers=4", "finish"
    session = opened(echo_program(WAITS_FOR_A_LOCK), "g-counter", *lines, nodes=2)
    assert [*violations(session)] == ["converged"]


def test_the_last_answer_of_a_lag_differs_from_the_current_one() -> None:
    adds = [("c1", 1), ("c0", 4), ("c0", -4)]
    lines = [line for c, n in adds for line in (f"ask {c} add delta={n}", "run fifo 6")]
    lines += ["ask seq-kv Lag answers=1", "finish"]
    session = opened("counter_stale_read.py", "pn-counter", *lines, nodes=2)
    assert [*violations(session)] == ["converged"]


@pytest.mark.slow
@pytest.mark.parametrize(("store", "reads"), [("seq-kv", 2), ("lww-kv", 1)])
def test_a_timed_failure_that_needs_more_stale_answers_than_finish_gives_is_confirmed(
    cli: Cli, store: str, reads: int
) -> None:
    echo_program(READS_REPEATEDLY.replace("STORE", repr(store)).replace("READS", str(reads)))
    options = "--nodes=2", "--time=0", "--time-limit=0.3", "--rate=20", "--save=a.toml", "--json"
    found = cli("fuzz", "--bin=node.py", "-wg-counter", *options).json
    assert found["violation"]["confirmed"] and len(found["why"]["stale_answers"]) >= reads
    assert any(f"ask {store} Lag" in line for line in found["violation"]["trace"])
    assert cli("play", "a.toml", "--allow-programs").status == 0


@pytest.mark.slow
def test_an_executable_gets_a_replay_for_each_lag(cli: Cli) -> None:
    source = echo_program(READS_REPEATEDLY.replace("STORE", "'seq-kv'").replace("READS", "2"))
    options = "--nodes=2", "--time=30", "--save=a.toml", "--json"
    found = cli("fuzz", wrap(source), "-wg-counter", *options).json["violation"]
    assert found["confirmed"] and any("ask seq-kv Lag" in line for line in found["trace"])


def test_a_service_that_starts_in_a_step_has_no_changes() -> None:
    session = opened("counter_stale_read.py", "g-counter", "ask c0 add delta=1", "finish", nodes=1)
    after = session.world
    before = replace(after, nodes=Map({"n0": after.nodes["n0"], "c0": after.nodes["c0"]}))
    assert "seq-kv" in after.nodes and not list(diff_variables(before, after))


@pytest.mark.parametrize("reads", [2, 3])
def test_short_runs_let_seq_kv_lag(cli: Cli, reads: int) -> None:
    echo_program(READS_REPEATEDLY.replace("STORE", "'seq-kv'").replace("READS", str(reads)))
    found = cli("fuzz", "node.py", "-wg-counter", "--nodes=2", "--steps=2000", "--json").json
    assert any("ask seq-kv Lag" in line for line in found["violation"]["trace"])


def test_a_delay_is_named_as_the_fault_and_the_timed_run_gets_its_own_verdict(cli: Cli) -> None:
    ran = cli("fuzz", "--bin", EXAMPLES / "kv_false_failure.py", "--nodes=3", "--time-limit=2")
    report = " ".join(ran.out.split())
    assert ran.status == 1 and "to n0 is delayed by 1.000 s" in report
    assert "no faults" not in report and "as Maelstrom would make it, passes" in report


def test_a_timed_run_that_agrees_with_a_short_run_says_so(cli: Cli) -> None:
    ran = cli("fuzz", "--bin", EXAMPLES / "echo_same_type.py", "-wecho", "--nodes=1", "--json")
    assert ran.json["notes"][-1].endswith("fails too: it violates well_behaved.")


KEEPS_OWN_LOG = """
log = globals().setdefault("log", [])
reply = {}
if body["type"] == "send":
    reply = {"offset": len(log)}
    log.append((body["key"], body["msg"]))
elif body["type"] == "poll":
    if FAILS_ON_POLL and any(body["offsets"].values()):
        raise KeyError
    reply = {"msgs": {
        key: [[at, msg] for at, (k, msg) in enumerate(log) if k == key and at >= start]
        for key, start in body["offsets"].items()
    }}
elif body["type"] == "list_committed_offsets":
    reply = {"offsets": {}}
elif not FAILS_ON_POLL:
    raise KeyError
send(src, type=body["type"] + "_ok", in_reply_to=body["msg_id"], **reply)
"""


@pytest.mark.parametrize("last", ["CommitOffsets", "Poll"])
@pytest.mark.parametrize("options", [(), ("--time=0", "--time-limit=2", "--rate=300")])
def test_a_shrunk_run_only_uses_offsets_that_were_polled(cli: Cli, last: str, options) -> None:
    echo_program(KEEPS_OWN_LOG.replace("FAILS_ON_POLL", str(last == "Poll")))
    found = cli("fuzz", "node.py", "-wkafka", "--nodes=1", *options, "--json").json["violation"]
    requests = [line.split()[2] for line in found["trace"] if line.startswith("ask")]
    assert found["confirmed"] and requests == ["Send", "Poll", last]


def test_requests_that_the_user_gives_are_not_adapted(cli: Cli) -> None:
    echo_program(KEEPS_OWN_LOG.replace("FAILS_ON_POLL", "False"))
    asks = '--ask=c0 send key="0" msg=1', '--ask=c0 CommitOffsets offsets={"0": 5}'
    found = cli("fuzz", "node.py", "-wkafka", "--nodes=1", *asks, "--json").json["violation"]
    assert len(found["trace"]) == 2 and "CommitOffsets" in found["trace"][0]
