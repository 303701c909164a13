"""Tests of transport layers, and of layers with many instances."""

from pathlib import Path

import pytest

from playground.catalog.catalog import load
from playground.checking.model_checker.engine import run
from playground.checking.model_checker.faults import Faults
from playground.core import Ask, Deliver, Envelope, Fire, Forge, World, begin, step
from playground.protocol import Crashed, Input, Map, Role, Timer, layer, layers, trace, upon
from playground.protocol.consensus import Decided, Propose
from playground.protocol.role import variables
from playground.session.playback.save import script_lines
from playground.session.schedule import Odds
from playground.session.session import Session
from playground.session.simulate import Plan, simulate
from playground.text.errors import BadInput
from playground.values import replace
from playground.views.queue_rows import queue_row
from protocols.consensus import synod_ofcons
from tests.checking.model_checker.plain import explore
from tests.helpers import played, session

CARRIED = "tests/protocol/examples/carried_letters.py"
SLOTS = "tests/protocol/examples/slots.py"


def started(name: str) -> World:
    file = load(name)
    nodes = file.setup()
    observed = dict.fromkeys(o for p in file.properties for o in p.sees)
    world = begin(nodes, file.model(nodes), observed)
    for pid, asked in file.workload(nodes):
        world = step(world, Ask(pid, asked))
    return world


def values(session: Session, pid: str) -> dict[str, object]:
    return {name: value for name, value, _ in variables(session.world.nodes[pid])}


# ---- a transport below another protocol


def test_a_transport_delivers_in_order_over_any_links() -> None:
    faults = Faults(drops=1, duplicates=1, timers=1)
    found = run(started(CARRIED), load(CARRIED).properties, faults)
    assert found.complete and found.violation is None


def test_a_transport_delivers_although_a_third_of_all_packets_are_lost() -> None:
    outcomes = simulate(Plan(load(CARRIED), policy="random", odds=Odds(loss=0.3)), runs=10).outcomes
    assert {outcome.verdicts["spelt"] for outcome in outcomes} == {"reached"}


def test_a_stack_promises_what_its_transport_provides() -> None:
    file = load(CARRIED)
    model = file.model(file.setup())
    assert (model.fifo, model.makes("fifo"), model.makes("reliable links")) == (False, True, True)


def test_a_carrier_must_be_a_layer_too() -> None:
    with pytest.raises(TypeError, match="Lonely has no layer 'net'"):

        class Lonely(Role):
            app: Role = layer(over="net")


# ---- layers with many instances


def test_a_layer_starts_on_its_first_request_or_message() -> None:
    session = played(SLOTS, "ask p1 Append slot=3 value=a", "deliver Read p1>p2")
    slots = {pid: list(node.slots) for pid, node in session.world.nodes.items()}  # type: ignore[attr-defined]
    assert slots == {"p1": [3], "p2": [3], "p3": []}


def test_a_handler_receives_the_key_of_the_instance() -> None:
    session = played(SLOTS, "ask p1 Append slot=3 value=a", "ask p2 Append slot=1 value=b")
    session.execute("run fifo 100")
    assert values(session, "p3")["log"] == {3: "a", 1: "b"}


def test_a_factory_that_returns_none_creates_no_layer() -> None:
    session = played(SLOTS, "ask p1 Append slot=3 value=a")
    with pytest.raises(BadInput, match=r"Replica has no layer slots\.10"):
        session.execute("ask p1 Append slot=10 value=a")


def test_a_crash_keeps_the_disk_of_each_instance() -> None:
    session = played(SLOTS, "ask p1 Append slot=3 value=a", "deliver Read p1>p2")
    before = values(session, "p2")["slots.3.read_ballot"]
    for line in ("crash p2", "recover p2"):
        session.execute(line)
    assert values(session, "p2")["slots.3.read_ballot"] == before


@pytest.mark.parametrize(("after", "ballot"), [(1, None), (2, -2), (3, 1)])
def test_a_crash_in_mid_step_keeps_what_a_new_layer_had_written(
    after: int, ballot: int | None
) -> None:
    session = played(SLOTS, f"crash p1 after={after}", "ask p1 Append slot=3 value=a")
    assert session.world.down == {"p1"}
    assert values(session, "p1").get("slots.3.ballot") == ballot


def test_a_saved_run_of_a_tower_plays_again() -> None:
    session = played(SLOTS, "ask p1 Append slot=3 value=a", "run fifo 100", "crash p2")
    again = played(SLOTS, *script_lines(session))
    assert str(again.world.nodes) == str(session.world.nodes)


def test_histories_record_events_between_layers_and_crashes() -> None:
    session = played(SLOTS, "ask p1 Append slot=3 value=a", "crash p3", "run fifo 100")
    told = session.world.told(trace(Propose, Decided, Crashed, of="slots"))
    assert told == (
        ("p1", (3, Propose("a"))), ("p3", Crashed()),
        ("p1", (3, Decided("a"))), ("p2", (3, Decided("a"))),
    )  # fmt: skip


LOWER = """
from playground.protocol import *
class Retry(Timer): times: int
class Hello(Message): n: int
class Low(Role):
    fired: int = 0
    def start(self) -> None: self.set_timer(Retry(1))
    @upon(Retry)
    def retry(self, times: int) -> None: self.fired += times; self.send(Hello(1), to=("q",))
    @upon(Hello)
    def hello(self, src: Pid, n: int) -> None: self.fired = n
"""
UPPER = """
import lower
from playground.protocol import *
class Retry(Timer): pass
class Hello(Message): pass
class High(Role):
    low: Role = layer()
    fired: int = 0
    def start(self) -> None: self.set_timer(Retry())
    @upon(Retry)
    def retry(self) -> None: self.fired += 1; self.send(Hello(), to=("q",))
    @upon(Hello)
    def hello(self, src: Pid) -> None: self.fired = 7
def setup() -> Nodes: return [High(pid, lower.Low(pid)) for pid in "pq"]
def model(nodes: Nodes) -> Model: return Model()
def workload(nodes: Nodes) -> list[Ask]: return []
"""


def test_events_of_two_layers_may_have_the_same_name(tmp_path: Path) -> None:
    (tmp_path / "lower.py").write_text(LOWER)
    (tmp_path / "upper.py").write_text(UPPER)
    run = played(str(tmp_path / "upper.py"), "fire p low.Retry", "fire p Retry")
    assert (values(run, "p")["fired"], values(run, "p")["low.fired"]) == (1, 1)
    run.execute("deliver Hello p>q n=1")
    run.execute("deliver Hello p>q")
    assert (values(run, "q")["fired"], values(run, "q")["low.fired"]) == (7, 1)


def test_messages_for_several_layers_are_told_apart_and_in_a_fixed_order() -> None:
    run = played(SLOTS, "ask p1 Append slot=3 value=a", "ask p1 Append slot=4 value=a")
    rows = [queue_row(run.state, flight) for flight in run.state.in_flight()]
    flags = [[flag.text for flag in row.flags] for row in rows if row.dst == "p2"]
    assert flags == [["for slots.3"], ["for slots.4"]]
    assert [e.path[1] for e in run.world.network.heads() if e.dst == "p2"] == [3, 4]


def test_a_message_for_a_missing_layer_is_ignored() -> None:
    run = session(SLOTS)
    strange = Envelope("p1", "p2", synod_ofcons.Read(1), path=("slots", 99))
    world = step(step(run.world, Forge(strange)), Deliver(strange))
    assert world.nodes == run.world.nodes


class Open(Input):
    n: int


class Alarm(Timer):
    pass


class Cell(Role):
    fired: int = 0

    @upon(Open)
    def open(self, n: int) -> None:
        self.set_timer(Alarm())

    @upon(Alarm)
    def ring(self) -> None:
        self.fired += 1


class Rack(Role):
    cell: Role
    cells: Map[int, Role] = layers(lambda self, n: self.cell)

    @upon(Open)
    def open(self, n: int) -> None:
        if n in self.cells:
            self.cells = self.cells.without(n)
        else:
            self.request("cells", n, Open(n))


def test_the_timers_of_a_discarded_layer_are_ignored() -> None:
    world = step(begin([Rack("p", Cell("p"))]), Ask("p", Open(1)))
    [(_, timer)] = world.timers
    assert step(world, Fire("p", timer)).nodes["p"].cells[1].fired == 1  # type: ignore[attr-defined]
    world = step(step(world, Ask("p", Open(1))), Fire("p", timer))
    assert world.nodes["p"].cells == Map()  # type: ignore[attr-defined]


@pytest.mark.parametrize(
    ("name", "asked", "faults"),
    [
        (CARRIED, "Spell word=ab", Faults(timers=1, drops=1)),
        (SLOTS, "Append slot=1 value=a", Faults(timers=0, crashes=1, recoveries=1)),
    ],
)
def test_a_search_takes_the_same_steps_as_the_core(name: str, asked: str, faults: Faults) -> None:
    moment = session(name, {"n": 2} if name == SLOTS else {})
    moment.execute(f"ask p1 {asked}")
    rules = replace(moment.world.rules, observed=())
    world = replace(moment.world, rules=rules, ghosts=())
    found, plain = run(world, (), faults, exact=True), explore(world, (), faults)
    assert found.complete and (found.states, found.transitions) == (plain.worlds, plain.transitions)
