"""Tests of nondeterministic choices, such as coins and gossip partners."""

import pytest

from playground.catalog.catalog import load
from playground.checking.inputs import parse_inputs
from playground.checking.model_checker.engine import run
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.liveness.livelock import find_livelock
from playground.checking.model_checker.result import Bounds
from playground.checking.search.find import compute_valence, find_path
from playground.checking.search.options import SearchOptions
from playground.checking.search.report import valence
from playground.core import (
    Ask,
    Crash,
    Elapse,
    Fire,
    HandlerFailed,
    NotEnabled,
    Tick,
    World,
    begin,
    enabled_actions,
    perform,
    step,
)
from playground.notation.grammar import parse
from playground.protocol import Choice, Input, Instant, Model, Nodes, Output, Role, layer, upon
from playground.protocol.events import Emit
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.session.simulate import Plan, simulate
from playground.text.errors import BadInput
from tests.checking.model_checker.plain import explore
from tests.helpers import played

BEN_OR, GOSSIP = "tests/protocol/examples/ben_or.py", "tests/protocol/examples/gossip.py"
DIFFERENT = ("ask p1 Propose x=1", "ask p2 Propose x=0", "deliver Report *")


def tossing(*lines: str) -> Session:
    """A run in which p2 has to toss a coin, and a message waits for it."""
    run = played(BEN_OR, *DIFFERENT, "deliver Proposal p1>p2", "forge Report p1>p2 r=1 x=1")
    for line in lines:
        run.execute(line)
    return run


def test_a_pending_choice_blocks_other_events() -> None:
    run = tossing()
    assert run.world.choosing == {"p2"}
    for line in ("deliver Report p1>p2", "ask p2 Propose x=0"):
        with pytest.raises(BadInput, match="p2 has to choose first: Coin 0 or Coin 1"):
            run.execute(line)


def test_choosing_an_option_removes_the_others() -> None:
    run = tossing("choose p2 Coin side=1")
    assert (run.world.choosing, run.world.timers) == (frozenset(), frozenset())
    assert run.world.nodes["p2"].x == 1  # type: ignore[attr-defined]
    assert str(parse("choose p2 Coin side=1")) == script_lines(run)[-1] == "choose p2 Coin side=1"


def test_a_choice_can_be_undone_and_made_differently() -> None:
    run = tossing("choose p2 Coin side=1", "undo", "choose p2 Coin side=0")
    assert run.world.nodes["p2"].x == 0  # type: ignore[attr-defined]
    assert len(run.history.branches) == 2


def test_a_crash_discards_a_pending_choice() -> None:
    run = tossing("crash p2", "recover p2")
    assert (run.world.choosing, run.world.timers) == (frozenset(), frozenset())


def test_only_a_pending_option_can_be_chosen() -> None:
    with pytest.raises(BadInput, match="unknown choice 'Beat'; choose from Partner"):
        played(GOSSIP, "ask p1 Tell", "choose p1 Beat")


def test_a_seed_tosses_the_coins_and_always_in_the_same_way() -> None:
    plan = Plan(load(BEN_OR))
    first, again = (simulate(plan, runs=12).outcomes for _ in range(2))
    assert first == again
    assert len({outcome.cost["total"] for outcome in first}) > 1
    assert {outcome.verdicts["decided"] for outcome in first} == {"reached"}


def test_random_runs_toss_coins_too() -> None:
    outcomes = simulate(Plan(load(GOSSIP), policy="random"), runs=8).outcomes
    assert {outcome.verdicts["known"] for outcome in outcomes} == {"reached"}


FILE = load(BEN_OR)


def started(rounds: int = 2) -> World:
    nodes = FILE.setup({"rounds": rounds})
    observed = dict.fromkeys(o for p in FILE.properties for o in p.sees)
    world = begin(nodes, FILE.model(nodes), observed)
    for pid, asked in FILE.workload(nodes):
        world = step(world, Ask(pid, asked))
    return world


@pytest.mark.parametrize("faults", [Faults(timers=0), Faults(crashes=1, recoveries=1)])
def test_a_search_tries_every_side_and_spends_no_timers(faults: Faults) -> None:
    """The counts come from the reference search, which uses only `core.step`."""
    world = started()
    found, plain = run(world, FILE.properties, faults, exact=True), explore(world, (), faults)
    assert found.complete and (found.states, found.transitions) == (plain.worlds, plain.transitions)


def test_a_coin_can_still_decide_otherwise() -> None:
    run = played(BEN_OR, *DIFFERENT, "deliver Proposal *", "choose p2 Coin side=1")
    assert valence(compute_valence(run)) == "bivalent 0|1"
    run.execute("choose p1 Coin side=1")
    assert valence(compute_valence(run)) == "1-valent"


def test_a_search_finds_the_tosses_that_lead_to_a_goal() -> None:
    run = played(BEN_OR)
    found = find_path(
        run, run.protocol.property("decided"), SearchOptions(asks=parse_inputs(run), timers=0)
    )
    assert [line for line in found.trace if line.startswith("choose")] in (
        ["choose p1 Coin side=0", "choose p2 Coin side=0"],
        ["choose p2 Coin side=0", "choose p1 Coin side=0"],
    )


def test_coins_do_not_cause_a_livelock() -> None:
    assert find_livelock(started(100), FILE.property("decided"), Bounds(), walks=10) is None
    unlucky = played(BEN_OR, *DIFFERENT, "deliver Proposal *", "choose p1 Coin side=1")
    unlucky.execute("choose p2 Coin side=0")
    assert unlucky.verdicts()["decided"] == "open"


class Go(Input):
    pass


class Side(Choice):
    n: int


class Below(Role):
    n: int = 0

    @upon(Go)
    def go(self) -> None:
        self.choose(Side(1), Side(2))

    @upon(Side)
    def toss(self, n: int) -> None:
        self.n = n


class Above(Role):
    below: Role = layer()
    n: int = 0

    @upon(Side)
    def toss(self, n: int) -> None:
        self.n = n

    @upon(Go)
    def go(self) -> None:
        self.choose(Side(3), Side(4))
        self.request("below", Go())


def test_each_layer_has_its_own_choices() -> None:
    world = step(begin([Above("p", below=Below("p"))], Model()), Ask("p", Go()))
    assert len(list(enabled_actions(world))) == 4
    world = step(
        world, next(a for a in enabled_actions(world) if isinstance(a, Fire) and a.timer.path)
    )
    assert world.choosing == {"p"} and len(list(enabled_actions(world))) == 2
    world = step(world, next(enabled_actions(world)))
    [node] = world.nodes.values()
    assert (node.n, node.below.n) == (3, 1)  # type: ignore[attr-defined]


class Hasty(Below):
    @upon(Go)
    def go(self) -> None:
        self.choose(Side(1))
        self.choose(Side(2))


class Nothing(Below):
    @upon(Go)
    def go(self) -> None:
        self.choose()


@pytest.mark.parametrize(
    ("role", "why"), [(Hasty, "one choice at a time"), (Nothing, "at least one option")]
)
def test_an_invalid_choice_is_an_error_of_the_protocol(role: type[Below], why: str) -> None:
    nodes: Nodes = [role("p")]
    with pytest.raises(HandlerFailed, match=why):
        step(begin(nodes, Model()), Ask("p", Go()))


@pytest.mark.parametrize("timing", ["rounds", "timed"])
def test_a_pending_choice_blocks_rounds_and_time(timing: str) -> None:
    world = step(begin([Below("p")], Model(timing=timing)), Ask("p", Go()))  # type: ignore[arg-type]
    with pytest.raises(NotEnabled, match="p has to choose first"):
        step(world, Tick() if timing == "rounds" else Elapse(Instant(1)))
    assert {type(action) for action in enabled_actions(world)} == {Fire}
    assert step(world, Crash("p")).choosing == frozenset()


class Older(Role):
    choose: int

    @upon(Go)
    def go(self) -> None:
        self.output(Chosen(self.choose))


class Chosen(Output):
    n: int


class Oldest(Role):
    @upon(Go)
    def choose(self) -> None:  # type: ignore[override]
        self.output(Chosen(1))


def test_roles_may_have_a_field_or_a_handler_named_choose() -> None:
    for node in (Older("p", 1), Oldest("p")):
        [done] = perform(begin([node], Model()), Ask("p", Go())).node_steps
        assert list(done.effects) == [Emit(Chosen(1))]
