"""Facts about C, BG and IC: each can be built from the others, and inherits what they promise."""

from collections.abc import Iterator
from itertools import product
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog.catalog import load
from playground.checking.inputs import parse_inputs
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.core import Corrupt, Deliver, Edit, Tick, World
from playground.protocol import upon
from playground.protocol.byzantine import ATTACK, RETREAT, Command, Value
from playground.protocol.consensus import Propose
from playground.protocol.pictures import Table
from playground.session.state import cost
from playground.session.transitions import EditInFlight
from playground.values import replace
from playground.views.marks import text_of
from playground.views.pictures import draw_state
from protocols.synchronous import bg_from_c, bg_from_ic, c_from_ic, ic_from_bg
from tests.helpers import played, session
from tests.protocols.adversaries import delivered, done, started
from tests.protocols.planting import list_failures

OM, SM = "synchronous/om", "synchronous/sm"
REDUCTIONS = ["ic_from_bg", "c_from_ic", "c_from_bg", "bg_from_ic", "bg_from_c", "ic_from_c"]


@pytest.mark.parametrize(
    ("name", "setup", "messages", "delays"),
    [
        ("ic_from_bg", {}, 36, 2),
        ("ic_from_bg", {"n": 5}, 5 * 16, 2),
        ("ic_from_bg", {"bg": SM}, 4 * 9, 2),
        ("c_from_ic", {}, 36, 2),
        ("c_from_bg", {"bg": SM, "n": 5, "m": 2}, 5 * 16, 3),
        ("bg_from_ic", {}, 36, 2),
        ("bg_from_c", {}, 3 + 36, 3),
        ("bg_from_c", {"c": "synchronous/flood_set"}, 3 + 2 * 4 * 3, 3),
        ("ic_from_c", {}, 4 * (3 + 36), 3),
    ],
)
def test_a_reduction_costs_what_its_inner_instances_cost(
    name: str, setup: dict[str, Any], messages: int, delays: int
) -> None:
    run = session(f"synchronous/{name}", setup)
    for pid, asked in run.protocol.workload(run.nodes):
        run.execute(f"ask {pid} {type(asked).__name__} value={asked.value}")
    run.execute("finish")
    assert (cost(run.state)["total"], cost(run.state)["delays"]) == (messages, delays)


@pytest.mark.parametrize("name", REDUCTIONS)
def test_a_reduction_bears_no_more_traitors_than_its_inner_protocol(name: str) -> None:
    model = session(f"synchronous/{name}").world.rules.model
    assert (model.byzantine, model.crashes, model.resilience) == (1, 0, 3)


def lying(data: st.DataObject, name: str, liar: str) -> None:
    """It changes whatever it sends, as it likes."""
    run = session(f"synchronous/{name}")
    run.execute(f"corrupt {liar}")
    for pid, asked in run.protocol.workload(run.nodes):
        run.execute(f"ask {pid} {type(asked).__name__} value={data.draw(words)}")
    for _ in range(4):
        run.execute("tick")
        for key, flight in [*run.state.flights.items()]:
            message: Any = flight.envelope.message
            if flight.envelope.src == liar:
                word = data.draw(words)
                run.history.do(EditInFlight(key, replace(message, value=word)))
        if run.state.flights:
            run.execute("deliver * *>*")
    run.execute("finish")
    assert (run.outside(), run.state.broken) == ([], ())
    assert "blocked" not in run.verdicts().values()


def ends(name: str, liar: str, instance: str = "") -> set[World]:
    """How it may end if one of four changes what it sends to any value, in every way; if an
    instance is named, only what belongs to that."""
    protocol = load(f"synchronous/{name}")
    asked = started(protocol, protocol.workload(protocol.setup()))
    worlds = {done(asked, Corrupt(liar))}
    for _ in range(4):
        begun = [with_loyal_messages_delivered(done(world, Tick()), liar) for world in worlds]
        worlds = {delivered(lie) for world in begun for lie in retold(world, liar, instance)}
    return worlds


def with_loyal_messages_delivered(world: World, liar: str) -> World:
    """Deliver these once for all lies, because the order within a round makes no difference."""
    return done(world, *(Deliver(e) for e in world.network if e.src != liar))


def retold(world: World, liar: str, instance: str) -> Iterator[World]:
    said = [e for e in world.network if e.src == liar and instance in ("", *e.path[1:2])]
    for values in product([ATTACK, RETREAT], repeat=len(said)):
        told = [(e, replace(e.message, value=v)) for e, v in zip(said, values, strict=True)]
        yield done(world, *(Edit(e, lie) for e, lie in told if lie != e.message))


@pytest.mark.slow
@pytest.mark.timeout(300)
@pytest.mark.parametrize(
    ("name", "liar", "instance", "number"),
    [
        *((name, liar, "", 512) for name in REDUCTIONS[:4] for liar in ("p1", "p4")),
        ("bg_from_c", "p1", "", 4096),
        ("bg_from_c", "p4", "", 512),
        ("ic_from_c", "p4", "p1", 512),
    ],
)
def test_no_way_in_which_one_of_four_may_lie_breaks_a_reduction(
    name: str, liar: str, instance: str, number: int
) -> None:
    """Silence counts as RETREAT.  The instances of `ic_from_c` have nothing to do with each other,
    so the traitor lies in one of them at a time."""
    found = ends(name, liar, instance)
    properties = [p for p in load(f"synchronous/{name}").properties if p.kind != "between"]
    assert len(found) == number
    assert [p.name for world in found for p in properties if not p(world)] == []


@pytest.mark.slow
def test_no_lies_in_any_order_and_round_break_interactive_consistency() -> None:
    run = session("synchronous/ic_from_bg")
    assert find_violation(
        run, SearchOptions(asks=parse_inputs(run), corrupt=("p1",), forgeries=None)
    ).result.complete


words: Any = st.sampled_from([ATTACK, RETREAT])


@pytest.mark.parametrize("name", REDUCTIONS[:-1])
@settings(max_examples=4)
@given(data=st.data(), liar=st.sampled_from(["p1", "p4"]))
def test_nothing_that_one_of_four_says_breaks_a_property(
    name: str, data: st.DataObject, liar: str
) -> None:
    lying(data, name, liar)


@pytest.mark.parametrize("values", product([ATTACK, RETREAT], repeat=3))
def test_everybody_learns_what_the_loyal_ones_propose(values: tuple[str, ...]) -> None:
    asks = [f"ask p{i} Propose value={value}" for i, value in enumerate(values, start=1)]
    run = played("synchronous/ic_from_bg", "corrupt p4 silent", *asks, "finish")
    told: Any = run.state.last_outputs["p2"].output
    assert [told.values[f"p{i}"] for i in (1, 2, 3)] == list(values)


@pytest.mark.parametrize("name", REDUCTIONS)
def test_two_loyal_generals_keep_all_promises_whenever_they_are_asked(name: str) -> None:
    """A proposal that comes after the first round counts for nothing."""
    run = session(f"synchronous/{name}", {"n": 2, "m": 0})
    result = find_violation(run, SearchOptions(asks=parse_inputs(run))).result
    assert (result.complete, result.violation) == (True, None)


# ---- planted changes


@pytest.mark.parametrize("module", [bg_from_c, bg_from_ic])
def test_a_commander_that_ignores_its_command_is_noticed(module: Any) -> None:
    class Deaf(module.Commander):
        @upon(Command)
        def command(self, value: Value) -> None:
            pass

    name = module.__name__.rpartition(".")[2]
    assert list_failures(name, Deaf, "ask p1 Command value=ATTACK; finish") == {"validity"}


@pytest.mark.parametrize(
    ("name", "commander"), [("om", "c"), ("sm", "c"), ("bg_from_c", "p1"), ("bg_from_ic", "p1")]
)
def test_a_command_after_the_first_tick_need_not_be_obeyed(name: str, commander: str) -> None:
    run = played(name, "tick", f"ask {commander} Command value=ATTACK", "finish")
    assert run.verdicts()["validity"] == "holds"


@pytest.mark.parametrize(
    ("name", "role", "broken"),
    [("ic_from_bg", ic_from_bg.General, "truth"), ("c_from_ic", c_from_ic.Process, "unanimity")],
)
def test_a_general_that_replaces_its_proposal_is_noticed(name: str, role: Any, broken: str) -> None:
    class Timid(role):
        @upon(Propose)
        def propose(self, value: str) -> None:
            super().propose(RETREAT)

    asks = "; ".join(f"ask p{i} Propose value=ATTACK" for i in range(1, 5))
    assert list_failures(name, Timid, f"{asks}; finish") == {broken}


@pytest.mark.parametrize("name", ["ic_from_bg", "ic_from_c", "c_from_ic", "c_from_bg"])
def test_a_proposal_after_the_first_tick_need_not_be_used(name: str) -> None:
    run = played(name, "tick", "ask p1 Propose value=ATTACK", "finish")
    assert "violated" not in run.verdicts().values()


def test_the_table_of_ic_from_c_has_the_proposals_until_the_instances_decide() -> None:
    def list_row_of_p3() -> list[str]:
        [picture] = run.protocol.pictures
        table = draw_state(picture, run.state)
        assert isinstance(table, Table)
        return [*map(text_of, table.rows[2])]

    run = played("ic_from_c", "ask p2 Propose value=RETREAT", "tick", "deliver Order p2>*")
    assert list_row_of_p3() == ["p3", "", "RETREAT ?", "RETREAT ?", ""]
    run.execute("finish")
    assert list_row_of_p3() == ["p3", *[RETREAT] * 4]
