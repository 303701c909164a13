"""Facts about state machines: one object that never fails, made of replicas that do."""

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog.scenario import load
from playground.catalog.scenarios import find
from playground.core.perfect_detector import detector_inputs
from playground.protocol import Input, upon
from playground.protocol.detector import Appoint
from playground.protocol.display import describe, pane_of
from playground.protocol.logs import Committed
from playground.protocol.services import Call
from playground.search import Faults
from playground.session.playback.playback import Playback
from playground.session.schedule import Odds, RandomSchedule
from playground.session.state import cost
from playground.session.verdicts import bugs
from playground.text.errors import BadInput
from playground.views.pictures import drawing_of
from protocols.replication import state_machine
from tests.helpers import played, session
from tests.protocols.planting import list_failures
from tests.protocols.searches import search

NAME = "replication/state_machine"

LEADS: tuple[str, Input] = ("p1", Appoint("p1"))
ADD: tuple[str, Input] = ("c1", Call("add", 1))
CRASH = Faults(timers=1, crashes=1, recoveries=1, crash_points=9)


@pytest.mark.parametrize(
    ("asks", "options", "faults", "states"),
    [
        pytest.param([LEADS, ADD], {"clients": 1}, Faults(timers=1), 2636, id="one request"),
        pytest.param([LEADS, ADD, ("c2", Call("read"))], {"n": 2}, Faults(timers=1), 5399,
                     id="a read beside a write"),
        pytest.param([LEADS, ADD], {"n": 2, "clients": 1}, CRASH, 1_217, id="one crash"),
        pytest.param([LEADS, ("p2", Appoint("p2")), ADD], {"n": 2, "clients": 1}, Faults(timers=1),
                     1763, id="two leaders"),
    ],
)  # fmt: skip
def test_no_run_breaks_a_property(
    asks: list[Any], options: dict[str, Any], faults: Faults, states: int
) -> None:
    found = search(state_machine, None, faults, setup=options, asks=asks)
    found.check()
    assert found.states == states


@pytest.mark.parametrize("n", [1, 2, 3, 5, 7])
def test_an_operation_costs_2n_messages_and_the_others_are_told(n: int) -> None:
    run = played(NAME, "leader * p1", "finish", setup={"n": n, "clients": 1})
    before = cost(run.state)
    run.execute("ask c1 Call f=add value=1")
    run.execute("finish")
    after = cost(run.state)
    assert after["total"] - before["total"] == 2 * n + (n - 1)


@settings(max_examples=6)
@given(seed=st.integers(0, 2**32), kind=st.sampled_from(["counter", "queue", "bank"]))
def test_clients_that_go_on_asking_are_answered_once_and_in_order(seed: int, kind: str) -> None:
    calls = {
        "counter": ["f=add value=1", "f=read"],
        "queue": ["f=enqueue value=x", "f=dequeue"],
        "bank": ["f=transfer value=(a,b,60)", "f=read"],
    }[kind]
    run = session(NAME, {"object": kind})
    run.execute("leader * p1")
    schedule = RandomSchedule(seed, Odds(loss=0.1, duplicate=0.1, crashes=1))
    for i in range(4):
        for client in ("c1", "c2"):
            if client not in run.world.down:
                run.execute(f"ask {client} Call {calls[(i + seed) % 2]}")
        run.run(schedule, 40)
    for down in sorted(run.world.down):
        run.execute(f"recover {down}")
    run.execute("leader * p2")
    run.execute("finish")
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])
    assert run.verdicts()["answered"] == "reached"


ORDERS = ["multi_paxos", "raft", "viewstamped_replication", "primary_backup", "master_lease",
          "paxos_primary", "reconfiguration"]  # fmt: skip


@pytest.mark.parametrize("order", ORDERS)
def test_clients_can_not_tell_the_logs_apart(order: str) -> None:
    run = session(NAME, {"order": f"replication/{order}", "n": 3})
    model = run.world.rules.model
    odds = Odds(
        loss=0.1 if "lossy" in model.links else 0,
        duplicate=0.1 if "duplicating" in model.links else 0,
    )
    named = any("leader" in detector_inputs(node) for node in run.nodes)
    for i in range(4):
        if named and i % 2 == 0:
            run.execute(f"leader * p{i // 2 + 1}")
        run.execute(f"ask c1 Call f=add value={i}")
        run.execute("ask c2 Call f=read")
        run.run(RandomSchedule(i, odds), 40)
    run.execute("finish")
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])
    assert run.verdicts()["answered"] == "reached"


def test_it_stands_on_a_log_only() -> None:
    for other in ("detectors/omega", NAME):
        with pytest.raises(BadInput, match="is not a log"):
            session(NAME, {"order": other})
    with pytest.raises(BadInput, match="cannot confirm reads"):
        session(NAME, {"reads": "confirmed"})


# ---- planted changes


class Mute(state_machine.Replica):
    def send(self, *_: Any, **__: Any) -> None:
        """Send no reply. The log below still sends its messages."""


class Forgetful(state_machine.Replica):
    @upon(Committed)
    def execute(self, slot: int, command: Any) -> None:
        before = self.state
        super().execute(slot, command)
        self.state = before


@pytest.mark.parametrize(("wrong", "name"), [(Mute, "answered"), (Forgetful, "linearizable")])
def test_a_request_without_a_reply_or_an_effect_is_noticed(wrong: Any, name: str) -> None:
    script = "leader * p1; ask c1 Call f=add value=1 then Call f=read; run fifo 100"
    assert list_failures(NAME, wrong, script) == {name}


def draw_log(run):
    table = drawing_of(run.protocol.pictures[0], run.world)
    return {row[0].split()[0]: [cell.value for cell in row[1:] if cell] for row in table.rows}


@pytest.mark.parametrize("order", ORDERS)
def test_the_picture_and_the_cards_show_the_log_of_every_kind(order):
    run = session(NAME, {"order": f"replication/{order}", "clients": 1})
    if order == "multi_paxos":
        run.execute("leader * p1")
    for line in ("ask c1 Call f=add value=7", "finish"):
        run.execute(line)
    replica = next(node for node in run.world.all(state_machine.Replica) if node.state == 7)
    assert any(entry.startswith("add 7") for entry in draw_log(run)[replica.pid])
    assert "add 7" in describe(pane_of(replica).rows["log"])


def test_a_decision_behind_a_gap_is_not_drawn_as_undecided():
    playback = Playback(load(find("replicated_log")))
    for _ in playback.play(6):
        pass
    assert draw_log(playback.session)["p3"] == ["write A (1,p1) ?", "write B waits"]


def test_the_picture_leaves_out_the_log_of_configurations_below_the_log():
    run = session(NAME, {"order": "replication/paxos_primary", "clients": 1})
    for line in ("leader * p2", "finish", "crash p3", "suspect p2 p3", "finish"):
        run.execute(line)
    assert run.world.all(state_machine.Replica)[1].order.group.epoch == 1
    assert draw_log(run) == {"p1": [], "p2": [], "p3": []}
