"""Programs in a session: notation, time, undo, and saving."""

import pickle
from pathlib import Path

import pytest

from playground.protocol.display import pane_of
from playground.session.playback.save import as_scenario, write
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.views.preview import preview
from tests.cli.running import Cli
from tests.maelstrom.programs import EXAMPLES, counts, echo_program, opened, violations

BROADCAST = "ask c0 broadcast message=7", "deliver broadcast c0>n0"


def pane(session: Session, pid: str) -> dict[str, str]:
    return pane_of(session.world.nodes[pid]).rows


def in_flight(session: Session) -> list[str]:
    return [str(flight.envelope) for flight in session.state.in_flight()]


def test_messages_can_be_selected_edited_and_forged_by_type_and_field() -> None:
    session = opened("broadcast.py", "broadcast", *BROADCAST, "edit m3 message=8")
    session.execute("deliver gossip * message=8")
    session.execute("forge gossip n2>n1 message=9")
    session.execute("deliver gossip n2>n1")
    assert pane(session, "n1")["log"] == "has [8, 9]"
    with pytest.raises(BadInput, match="no gosip n0>n2 is in flight; there are m2 broadcast_ok"):
        session.execute("deliver gosip n0>n2")


def test_the_pane_follows_undo_which_starts_no_process() -> None:
    session = opened("broadcast.py", "broadcast", *BROADCAST, "fire n0 Alarm", nodes=2)
    after, before = counts(session), pane(session, "n0")
    assert before == {
        "log": "retries 7 to n1",
        "clock": "1.003 s",
        "deadline": "2.003 s",
        "answer": "broadcast_ok re #1",
    }
    session.execute("undo")
    assert (pane(session, "n0")["log"], pane(session, "n0")["deadline"]) == ("has [7]", "1.003 s")
    session.execute("undo")
    assert "sends gossip" in " ".join(preview(session, session.state.flight("m1")).effects)
    session.execute("redo 2")
    assert "deliver it and undo" in preview(session, session.state.flight("m3")).effects[-1]
    session.verdicts()
    assert (pane(session, "n0"), counts(session)) == (before, after)


def test_a_branch_replays_the_history_in_one_new_process() -> None:
    session = opened("broadcast.py", "broadcast", *BROADCAST, "undo 2", nodes=1)
    for line in ("ask c0 broadcast message=8", "deliver *"):
        session.execute(line)
    assert pane(session, "n0")["log"] == "has [8]"
    assert counts(session) == {"starts": 2, "replayed": 2, "inputs": 4}
    assert pickle.loads(pickle.dumps(session.world)) == session.world


def test_nodes_are_numbered_from_zero_as_in_maelstrom() -> None:
    assert opened("echo.py", nodes=2).world.rules.pids == ("n0", "n1", "c0", "c1")


def test_a_restart_loses_all_state_and_leaves_the_model() -> None:
    lines = *BROADCAST, "deliver *", "crash n0", "recover n0", "finish"
    session = opened("broadcast.py", "broadcast", *lines, nodes=1)
    assert list(violations(session)) == ["converged"]
    assert session.outside()


def test_finish_lets_retries_repair_a_loss() -> None:
    lines = *BROADCAST, "cut {n0} | {n1}", "fire n0 Wake", "finish"
    session = opened("broadcast.py", "broadcast", *lines, nodes=2)
    assert (violations(session), pane(session, "n1")["answer"][:21]) == (
        {},
        "read_ok messages (7) ",
    )


def test_the_user_chooses_a_stale_answer() -> None:
    lines = "ask c0 add delta=2", "run fifo 6", "ask c1 read", "run fifo 2"
    session = opened("counter_stale_read.py", "g-counter", *lines, nodes=2)
    for stale, value in ((1, 0), (0, 2)):
        for line in (f"choose seq-kv Answer stale={stale}", "run fifo 2"):
            session.execute(line)
        assert session.state.requests[-1].reply.result == value
        session.execute("undo 3")


def test_requests_wait_for_an_init_that_uses_a_service() -> None:
    Path("maelstrom.py").write_text((EXAMPLES / "maelstrom.py").read_text())
    program = Path("node.py").resolve()
    program.write_text(
        "from maelstrom import Node\n"
        "node = Node()\n"
        "@node.on\n"
        "def init(body):\n"
        "    node._init(body)\n"
        "    node.call('lin-tso', {'type': 'ts'})\n"
        "node.on(lambda body: {'echo': body['echo']}, 'echo')\n"
        "node.run()\n"
    )
    session = opened(program, "echo", "ask c0 echo echo=1", "deliver echo c0>n0", nodes=1)
    assert in_flight(session) == ["ts(1) n0>lin-tso"]
    session.execute("run fifo 2")
    assert in_flight(session) == ["echo_ok(1, 1) n0>c0"]


def test_a_forwarded_request_keeps_its_claimed_sender() -> None:
    program = echo_program("""
        if me == "n0":
            print(json.dumps({**request, "dest": "n1"}), flush=True)
            continue
    """)
    session = opened(program, "echo", "ask c0 echo echo=1", "deliver *", nodes=2)
    session.execute("deliver echo n0>n1 claimed_src=c0")
    assert in_flight(session) == ["echo_ok(1, 1) n1>c0"]


def test_a_session_with_a_forgery_is_saved_without_hidden_state(cli: Cli) -> None:
    lines = "forge hello n0>n0 data={a: (1, true, -)}", "deliver *", "ask c0 echo echo=1", "finish"
    session = opened(echo_program(), "echo", *lines, nodes=1)
    write(as_scenario(session, "Saved"), Path("saved.toml"))
    saved = Path("saved.toml").read_text()
    assert 'protocol = "node:echo:node.py"' in saved and "history_" not in saved
    assert cli("play", "saved.toml", "--allow-programs").status == 0


@pytest.mark.parametrize("name", ["node.py", "node.js"])
def test_a_program_without_a_workload_is_not_imported_as_a_protocol(cli: Cli, name: str) -> None:
    ran = cli("fuzz", echo_program(name=name))
    assert ran.status == 2 and "looks like a Maelstrom program" in ran.err


def test_files_beside_a_program_are_not_imported_as_known_bugs() -> None:
    Path("node_wrong.py").write_text("raise SystemExit")
    assert opened(echo_program(), nodes=1).protocol.whole().bugs == {}


@pytest.mark.parametrize(
    ("arguments", "why"),
    [
        ("node.py", "needs --workload; choose from echo"),
        ("node.py -w ecko", "did you mean echo"),
        ("gone.py -w echo", "gone.py does not exist"),
        (". -w echo", "a folder without Go files"),
        ("node.py -w echo --nodes 0", "from 1 to 25"),
        ("node.py -w echo --set services=kv", "unknown service 'kv'"),
        ("notes.txt -w echo", "notes.txt is not executable"),
    ],
)
def test_a_bad_command_line_is_explained(cli: Cli, arguments: str, why: str) -> None:
    echo_program()
    Path("notes.txt").write_text("hello")
    ran = cli("node", *arguments.split())
    assert ran.status == 2 and why in ran.err


RETRANSMITTING_COUNTER = """\
import json, sys, threading
total, acknowledged = 0, False

def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)

def replicate(delta):
    if not acknowledged:
        send("n1", type="inc", delta=delta, msg_id=1)
        threading.Timer(2, replicate, [delta]).start()

for line in sys.stdin:
    request = json.loads(line)
    me, body = request["dest"], request["body"]
    if body["type"] == "inc_ok":
        acknowledged = True
        continue
    total += body.get("delta", 0)
    send(request["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], value=total)
    if body["type"] == "add":
        replicate(body["delta"])
"""


def test_finish_waits_for_a_retransmission_that_spoils_a_counter(tmp_path: Path) -> None:
    program = tmp_path / "counter.py"
    program.write_text(RETRANSMITTING_COUNTER)
    lines = "ask c0 add delta=1", "deliver add c0>n0", "deliver inc n0>n1", "drop inc_ok n1>n0"
    session = opened(program, "g-counter", *lines, "finish", nodes=2)
    assert "is 2, but the acknowledged adds sum to 1" in violations(session)["converged"]
