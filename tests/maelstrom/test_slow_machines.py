"""A deadline that the machine may have caused a program to miss is not held against it."""

from contextlib import closing

import pytest

from playground.maelstrom import finishing, settling
from playground.maelstrom.process import SECOND
from playground.maelstrom.timed import cluster, trial
from playground.maelstrom.timed.schedule import Load, TimedSchedule
from playground.text.errors import BadInput
from tests.cli.running import Cli
from tests.maelstrom.programs import echo_program, opened, wrap

TIMED_RUN = (
    "fuzz",
    "--bin=./run",
    "--nodes=1",
    "--time=0",
    "--time-limit=0.2",
    "--rate=50",
    "--json",
)

SLOW_STARTS = """
if body["type"] == "topology":
    with open(__file__ + ".starts", "a") as file:
        file.write("x")
    if os.path.getsize(file.name) in {slow}:
        time.sleep(3600)
answer = dict(messages=[*globals().setdefault("seen", [])]) if body["type"] == "read" else dict()
globals().setdefault("seen", []).extend([body["message"]] if "message" in body else [])
send(src, type=body["type"] + "_ok", in_reply_to=body["msg_id"], **answer)
"""

STOPS = "import signal; os.kill(os.getpid(), signal.SIGSTOP)"


@pytest.fixture(autouse=True)
def short_deadlines(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(cluster, "REAL_SETUP_LIMIT", 2 * SECOND)
    monkeypatch.setattr(trial, "RECOVERY_TIME", 0)
    for module in (settling, trial):
        monkeypatch.setattr(module, "TIMEOUT", SECOND // 4)
    monkeypatch.setattr(settling.settle, "__defaults__", ((0, SECOND),))
    monkeypatch.setattr(trial, "PAUSES", (0, SECOND))
    for module in (finishing, trial):
        monkeypatch.setattr(module, "MAX_HOLDUP", SECOND // 10)


@pytest.mark.slow
@pytest.mark.parametrize(("slow", "status"), [("[2]", 0), ("range(2, 99)", 3)])
def test_a_slow_start_is_retried_and_then_inconclusive(cli: Cli, slow: str, status: int) -> None:
    wrap(echo_program(SLOW_STARTS.format(slow=slow)))
    ran = cli(*TIMED_RUN, "-wbroadcast")
    assert (ran.status, ran.json["violation"]) == (status, None)
    assert "did not answer topology" in ran.json["gave_up_because"]


@pytest.mark.slow
@pytest.mark.parametrize(("action", "status"), [(STOPS, 3), ("continue", 1)])
def test_silence_only_counts_if_the_node_could_run(cli: Cli, action: str, status: int) -> None:
    wrap(echo_program(action))
    assert cli(*TIMED_RUN, "-wecho").status == status


def test_finish_gives_up_on_a_node_that_is_stopped() -> None:
    session = opened(wrap(echo_program(STOPS)), nodes=1)
    with pytest.raises(BadInput, match="this machine kept the nodes from running"):
        session.execute("finish")


@pytest.mark.slow
def test_a_start_that_outlasts_the_budget_is_no_pass(cli: Cli) -> None:
    wrap(echo_program(SLOW_STARTS.format(slow="range(2, 99)")))
    assert cli("fuzz", "./run", "-wbroadcast", "--nodes=1", "--time=1").status == 3


def test_no_node_gets_its_topology_before_all_have_answered_init() -> None:
    """A message that follows from the topology would overtake the set-up of a slow node."""
    program = echo_program("""
        if body["type"] == "topology":
            send("n1", type="hello", early=time.monotonic() < 1)
        assert not body.get("early"), "n0 had its topology before n1 was ready"
        answer = {"messages": []} if body["type"] == "read" else {}
        if "msg_id" in body:
            send(src, type=body["type"] + "_ok", in_reply_to=body["msg_id"], **answer)
    """)
    slow = 'if body["type"] == "init":\n        time.sleep(me == "n1")'
    program.write_text(program.read_text().replace('if body["type"] == "init":', slow))
    session = opened(program, "broadcast", nodes=2)
    timed = cluster.TimedCluster(session.world, TimedSchedule((), 0, "seed", Load()), lambda: None)
    with closing(timed.hosts):
        timed.boot()
        timed.pass_time(SECOND)
    assert timed.messages == 2
