"""Programs that run in real time are fuzzed by timed runs, several at once."""

from pathlib import Path

import psutil
import pytest

from playground.checking.search.snapshot import SessionSnapshot as SessionSnapshot
from playground.testing import fuzz, load
from playground.tui.search_job import Searcher, SearchTask
from tests.maelstrom.programs import (
    EXAMPLES,
    WRONG_ONCE,
    echo_program,
    opened,
    violations,
    wait_for_end,
    wrap,
)

GOSSIP = """
    if "values" not in globals():
        import threading
        values, lock, unlocked = set(), threading.Lock(), send
        def send(dest, **body):
            with lock:
                unlocked(dest, **body)
        def gossip():
            while True:
                time.sleep(0.02)
                for peer in {"n0", "n1"} - {me}:
                    send(peer, type="have", values=list(values.copy()))
        threading.Thread(target=gossip, daemon=True).start()
    values.update(body.get("values", [body["element"]] if "element" in body else []))
    if body["type"] != "have":
        answer = {"value": list(values)} if body["type"] == "read" else {}
        send(src, type=body["type"] + "_ok", in_reply_to=body["msg_id"], **answer)
"""


def test_gossip_from_a_timer_is_no_storm():
    executable = wrap(echo_program(GOSSIP))
    session = opened(executable, "g-set", "ask c0 add element=1", "finish", nodes=2)
    assert violations(session) == {} and session.state.requests[-1].reply.result == (1,)
    asks = ["c0 add element=1"]
    result = fuzz(load(f"node:g-set:{executable}"), steps=1, asks=asks, setup={"nodes": 2}).check()
    assert "converged" in result.checked and result.unchecked == ["quiescent"]


def test_a_failure_is_shrunk_confirmed_and_saved(cli):
    wrap(echo_program("body['echo'] = 'wrong'"))
    ran = cli("fuzz", "./run", "-wecho", "--nodes=1", "--jobs=1", "--json")
    found = ran.json["violation"]
    assert (ran.status, found["property"], found["confirmed"]) == (1, "echoed", True)
    assert sum(line.startswith("ask") for line in found["trace"]) == 1


def test_a_node_that_exits_is_reported_with_its_message():
    action = "print('no such row', file=sys.stderr, flush=True); time.sleep(0.2); sys.exit(1)"
    executable = wrap(echo_program(action))
    found = fuzz(load(f"node:echo:{executable}"), steps=1, setup={"nodes": 1}).violation
    assert found.property.name == "well_behaved" and "no such row" in found.why


def test_the_children_of_a_launcher_end_with_their_run():
    launcher = wrap(echo_program())
    launcher.write_text(launcher.read_text().replace("exec", "sleep 600 & echo $! >$0.child\n"))
    session = opened(launcher, nodes=1)
    child = psutil.Process(int(Path("run.child").read_text()))
    assert child.is_running()
    session.protocol.module.program.stop()
    wait_for_end([child])


def test_only_the_start_of_a_session_can_be_fuzzed():
    session = opened(wrap(echo_program()), "echo", "ask c0 echo echo=1", "deliver m1", nodes=1)
    update = Searcher().answer(SearchTask(SessionSnapshot.of(session), "fuzz"), lambda _: None)
    assert update.kind == "wrong" and "before the first delivery" in update.what


def test_the_screen_says_that_a_replay_has_not_confirmed_a_violation():
    session = opened(wrap(echo_program(WRONG_ONCE)), nodes=1)
    report = Searcher().answer(SearchTask(SessionSnapshot.of(session), "fuzz"), lambda _: None).what
    said = " ".join(sentence.text for sentence in report.grounds)
    assert "A replay has not confirmed this" in said and "c0 Echo" in said


@pytest.mark.slow
def test_a_missing_retry_is_found_among_runs_that_wait_together(cli):
    wrap(EXAMPLES / "broadcast_no_retry.py")
    ran = cli("fuzz", "./run", "-wbroadcast", "--nodes=5", "--jobs=2", "--time=120")
    said = " ".join(ran.out.split())
    assert ran.status == 1 and "runs at once" in said and "confirmed by replay" in said
    assert cli("play", "run_failure.toml", "--allow-programs").status == 0


@pytest.mark.slow
def test_restarts_reach_a_program_in_real_time():
    protocol = load(f"node:lin-kv:{EXAMPLES / 'kv.py'}")
    found = fuzz(protocol, seconds=300, setup={"real_time": True, "crashes": True}).violation
    assert found.property.name == "linearizable"


@pytest.mark.slow
def test_duplicates_reach_a_program_in_real_time():
    program = echo_program("""
        if body["type"] == "echo":
            for copy in range(10):
                send("n1" if me == "n0" else "n0", type="once", name=f"{body['msg_id']} {copy}")
        else:
            assert body["name"] not in globals(), "it came twice"
            globals()[body["name"]] = True
    """)
    setup = {"nodes": 2, "real_time": True, "duplicates": True}
    found = fuzz(load(f"node:echo:{program}"), seconds=100, setup=setup).violation
    assert "it came twice" in found.why
