"""Sessions with rounds, and with Byzantine nodes."""

import pickle
from pathlib import Path

import pytest

from playground.catalog.catalog import load
from playground.catalog.scenario import parse
from playground.checking.inputs import parse_inputs
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.checking.search.report import report_path
from playground.checking.search.request import read, run_request
from playground.protocol import Model, Signed
from playground.session.playback.playback import Playback
from playground.session.schedule import Odds, RandomSchedule
from playground.session.session import Session
from playground.session.state import cost
from playground.session.verdicts import bugs
from playground.text.errors import BadInput
from playground.views.assumptions import describe_assumptions
from protocols.byzantine.pbft import Prepare
from tests.helpers import played, session

PROPOSALS = ("ask p1 Propose value=A", "ask p2 Propose value=B", "ask p3 Propose value=B")


def flooded(*lines: str, **setup: object) -> Session:
    return played("synchronous/flood_set", *PROPOSALS, *lines, setup=setup)


def test_a_round_is_one_delay_even_for_a_node_that_receives_nothing() -> None:
    run = flooded("tick", "crash p2", "drop * p2>*", "crash p3", "drop * p3>*", "tick", "tick")
    assert (cost(run.state)["delays"], run.state.decisions["p1"].depth) == (2, 2)


@pytest.mark.parametrize(
    ("lines", "detail"),
    [
        (["tick", "crash p3", "tick"], "2 lost: their receivers are down"),
        (["cut p1>p2", "tick"], "1 lost: across the partition"),
        (
            ["tick", "deliver * p1>p2", "cut p1>p2", "crash p3", "tick"],
            "2 lost: their receivers are down; 1 lost: across the partition",
        ),
    ],
)
def test_a_new_round_says_why_it_loses_messages(lines, detail) -> None:
    run = Session(load("flood_set"), model=Model(timing="rounds", crashes=1, partitions="drop"))
    for line in (*PROPOSALS, *lines):
        run.execute(line)
    assert run.last().detail == detail


def test_time_that_loses_a_message_is_still_stated() -> None:
    run = Session(load("heartbeat"))
    for line in ("deliver * *>p1,p2", "deliver * p1>p3", "crash p3", "advance 5"):
        run.execute(line)
    assert run.last().detail == "the time is now 5; 1 lost: its receiver is down"


def test_a_tick_that_is_cut_short_at_one_node_is_whole_at_the_others() -> None:
    run = flooded("tick", "crash p1 after=1")
    assert [f"{f.envelope.src}>{f.envelope.dst}" for f in run.state.in_flight()] == [
        "p1>p2", "p2>p1", "p2>p3", "p3>p1", "p3>p2",
    ]  # fmt: skip
    assert run.outside() == []


def test_finish_ends_round_after_round_till_all_have_decided() -> None:
    run = flooded("finish", f=2)
    assert run.verdicts()["decided"] == "reached"
    assert run.state.ticks == 4


def test_when_nobody_has_proposed_anything_rounds_go_by_and_nothing_is_decided() -> None:
    run = played("synchronous/flood_set", "finish")
    assert run.verdicts()["decided"] == "blocked"


def test_by_chance_a_node_that_crashes_in_a_round_reaches_some_of_the_others() -> None:
    reached = set()
    for seed in range(40):
        run = flooded("tick", "crash p1")
        run.run(RandomSchedule(seed, Odds()), 6)
        assert run.outside() == []
        heard = {c.pid for e in run.past() for c in e.changes if e.src == "p1" and c.field == "W"}
        reached.add(frozenset(heard))
    assert reached == {frozenset(), frozenset({"p2"}), frozenset({"p3"}), frozenset({"p2", "p3"})}


def test_random_runs_have_no_recoveries_in_a_crash_stop_model() -> None:
    for seed in range(20):
        run = flooded(n=5, f=3)
        run.run(RandomSchedule(seed, Odds(crashes=3)), 60)
        assert run.outside() == []


def test_the_budget_of_faults_reports_how_much_of_it_is_spent() -> None:
    run = played("synchronous/om", "corrupt c")
    assert "byzantine 1/1, n=4 > 3f" in describe_assumptions(run.world)
    run.execute("undo")
    assert "byzantine 0/1" in describe_assumptions(run.world)
    three = played("synchronous/om", "corrupt c", setup={"n": 3})
    assert "byzantine 1/0" in describe_assumptions(three.world)


def test_a_strategy_is_one_of_the_sibling_module_or_silence() -> None:
    with pytest.raises(
        BadInput, match=r"strategy for l1 .two_faced.; choose from silent, turncoat"
    ):
        played("synchronous/om", "corrupt l1 two_faced")


def test_a_traitor_may_fall_silent_to_some_and_go_on_with_the_others() -> None:
    lines = "corrupt c silent to=l3", "corrupt c silent to=l2", "ask c Command value=ATTACK", "tick"
    run = played("synchronous/om", *lines)
    assert [event.command for event in run.past()] == [*lines]
    assert [str(flight.envelope) for flight in run.state.in_flight()] == [
        "Order((c,), ATTACK) c>l1"
    ]
    assert run.outside() == []
    assert pickle.loads(pickle.dumps(run.world)) == run.world


def test_a_signed_message_can_be_replayed_to_other_nodes() -> None:
    lines = "ask c1 Call f=write value=A", "deliver Request *", "deliver PrePrepare r0>r1"
    run = played("byzantine/pbft", *lines, "replay m5 to=r3", "deliver m8")
    assert run.outside() == []
    assert run.world.nodes["r3"].log == {Signed(Prepare(0, 1, "write_A.c1.1"), "r1")}
    run.execute("forge Prepare r2>r3 v=0 n=1 d=write_A.c1.1")  # which r2 never sent
    run.execute("deliver m9")
    assert run.last().rejected


def test_a_role_with_a_bug_has_the_strategies_of_its_role() -> None:
    run = played("synchronous/om", "corrupt l1 turncoat", setup={"bug": "tie_own"})
    assert type(run.world.nodes["l1"]).__name__ == "Turncoat"


def test_what_a_model_gives_up_is_no_bug_when_it_breaks() -> None:
    lines = (
        *PROPOSALS, "tick", "crash p1 after=1", "deliver * *>p2", "deliver * *>p3",
        "tick", "crash p2 after=1", "finish",
    )  # fmt: skip
    run = played("synchronous/early_stopping", *lines, setup={"rule": "nonuniform"})
    assert [b.property for b in run.state.broken] == ["agreement"]
    assert bugs(run.state, run.properties) == []
    promised = Session(load("synchronous/early_stopping"), {"rule": "nonuniform"}, Model("rounds"))
    assert promised.world.rules.model.gives_up == ()


# ---- what is refused


FORGED = "forge Order l2>l1 order=Signed(Signed(RETREAT, c), l2)"
LESSON = """
title = "Refused"
protocol = "synchronous/sm"

[[step]]
say = "l2 would like to."
do = ["corrupt l2", "ask c Command value=ATTACK", "tick"]
expect = { refused = ['%s'] }
"""


def test_a_refusal_says_why_and_leaves_no_trace() -> None:
    run = played("synchronous/sm", "corrupt l2", "ask c Command value=ATTACK")
    before = run.state, run.history.branches[:]
    assert run.refusal(FORGED) == "refused: c never signed RETREAT, and you do not hold its key"
    assert run.refusal("forge Order l2>l1 order=Signed(RETREAT, l2)") is None
    assert (run.state, run.history.branches) == before


def test_a_line_that_makes_no_sense_is_not_refused_but_wrong() -> None:
    with pytest.raises(BadInput, match=r"unknown node .l7."):
        session("synchronous/sm").refusal("crash l7")


@pytest.mark.parametrize(
    ("line", "ok"), [(FORGED, True), (FORGED.replace("RETREAT, c", "RETREAT, l2"), False)]
)
def test_a_scenario_may_expect_that_something_is_refused(line: str, ok: bool) -> None:
    playback = Playback(parse(LESSON % line, Path("lesson.toml")))
    [played] = playback.play()
    [compared] = played.expectations
    assert (compared.what, compared.expected, compared.ok) == ("refused", line, ok)


@pytest.mark.parametrize(
    ("line", "ok"),
    [("fire p2 Beat", True), ("heal p2>p1", True), ("fire p2 ElectionTimeout", False)],
)
def test_an_absent_timer_or_cut_link_meets_an_expected_refusal(line: str, ok: bool) -> None:
    lesson = 'title = "T"\nprotocol = "replication/raft"\n[[step]]\nsay = "Start."\n'
    playback = Playback(parse(f"{lesson}expect.refused = ['{line}']", Path("lesson.toml")))
    [played] = playback.play()
    assert [compared.ok for compared in played.expectations] == [ok]


def test_refused_takes_lines() -> None:
    wrong = parse(LESSON.replace("['%s']", "true"), Path("lesson.toml"))
    with pytest.raises(BadInput, match="refused takes a list of strings"):
        Playback(wrong)


def test_in_a_fair_run_each_timer_fires_once_a_round() -> None:
    """In Paxos with rounds, a leader whose first message was lost retries."""
    rounds = Model(timing="rounds")
    run = Session(load("consensus/paxos"), {"proposers": 1, "acceptors": 1}, rounds)
    for line in ("ask p1 Propose value=A", "drop Prepare p1>a1"):
        run.execute(line)
    assert run.verdicts()["decided"] == "open"
    run.execute("finish")
    assert run.verdicts()["decided"] == "reached"
    fired = [event.number for event in run.past() if event.verb == "fire"]
    assert fired == [3]
    chance = Session(load("consensus/paxos"), {"proposers": 1, "acceptors": 1}, rounds)
    chance.execute("ask p1 Propose value=A")
    chance.run(RandomSchedule(1), 60)
    assert chance.state.ticks > 5


LATE = '''
"""Late: who is asked in its second round is sorry."""
from playground.protocol import *

class Begin(Input): pass
class Sorry(Output): pass

class Node(Role):
    r: int = 0

    @upon(Tick)
    def tick(self) -> None:
        self.r = min(self.r + 1, 3)

    @upon(Begin)
    def begin(self) -> None:
        if self.r == 2:
            self.output(Sorry())

@always(sees=[outputs(Sorry)])
def never_sorry(system: System) -> Verdict:
    return not system.seen(outputs(Sorry))

@showpiece(sees=[outputs(Sorry)])
def sorry(system: System) -> Verdict:
    """It was asked too late."""
    return bool(system.seen(outputs(Sorry)))

def setup() -> Nodes:
    return [Node("a")]

def model(nodes: Nodes) -> Model:
    return Model(timing="rounds")

def workload(nodes: Nodes) -> list[Ask]:
    return [("a", Begin())]
'''


def test_a_search_asks_in_any_round(tmp_path: Path) -> None:
    (tmp_path / "late.py").write_text(LATE)
    late = session(f"{tmp_path}/late.py")
    way = ("tick", "tick", "ask a Begin")
    assert find_violation(late, SearchOptions(asks=parse_inputs(late))).trace == way
    assert run_request(late, read(late, "show sorry")).trace == way


def test_what_is_shown_begins_with_what_is_asked() -> None:
    om = session("synchronous/om")
    aim = read(om, "show outvoted")
    found = run_request(om, aim)
    assert found.trace[:3] == ("corrupt l3 turncoat", "ask c Command value=ATTACK", "tick")
    assert "may not be the shortest" in report_path(om, aim, found).grounds[0].text
