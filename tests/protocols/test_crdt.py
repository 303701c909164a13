"""Facts about data types that merge: whatever happens, equal news make equal states."""

from contextlib import suppress
from typing import get_args

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.protocol import Map, upon
from playground.protocol.display import describe
from playground.session.state import cost
from playground.text.errors import BadInput
from protocols.available import crdt
from protocols.available.crdt import KINDS, NOTHING, Verb
from tests.helpers import played
from tests.protocols.planting import play_planted

CRDT = "available/crdt"
UPDATES = [
    f"ask p{n} Update verb={verb} value={value}"
    for n in (1, 2, 3)
    for verb in get_args(Verb)
    for value in ("A", "B")
]
NETWORK = ["fire p1 Gossip", "fire p2 Gossip", "fire p3 Gossip", "deliver *", "drop *"]
FAULTS = ["duplicate *", "crash p1", "recover p1", "cut {p1} | {p2,p3}", "heal"]


@pytest.mark.parametrize("kind", KINDS)
@settings(max_examples=15, deadline=None)
@given(st.lists(st.sampled_from([*UPDATES, *NETWORK * 3, *FAULTS]), max_size=30))
def test_the_value_is_always_what_the_updates_come_to(kind: str, lines: list[str]) -> None:
    run = played(CRDT, setup={"n": 3, "type": kind})
    for line in lines:
        with suppress(BadInput):  # what can't be done at that moment
            run.execute(line)
    assert "violated" not in run.verdicts().values()


@pytest.mark.parametrize("n", [2, 5])
def test_an_update_costs_no_message_and_gossip_one_for_each_other(n: int) -> None:
    run = played(CRDT, "ask p1 Update verb=add value=A", setup={"n": n})
    assert cost(run.state)["total"] == 0
    run.execute("fire p1 Gossip")
    assert cost(run.state)["total"] == n - 1


def test_who_removes_one_element_keeps_the_others() -> None:
    updates = [f"ask p1 Update verb={what}" for what in ("add value=A", "add value=B")]
    run = played(CRDT, *updates, "ask p1 Update verb=remove value=A", "ask p1 Read")
    assert str(run.state.last_outputs["p1"].output) == "Answer({B})"


@pytest.mark.parametrize(
    "lines",
    [
        ("crash p1", "recover p1"),
        ("fire p1 Gossip", "deliver Merge p1>p2", "drop Merge p1>p3", "crash p1"),
    ],
)
def test_an_update_spreads_though_its_origin_crashed(lines: tuple[str, ...]) -> None:
    run = played(CRDT, "ask p1 Update verb=add value=milk", *lines, "finish", setup={"n": 3})
    assert run.verdicts()["all_equal"] == "reached"


# ---- the promises of the page


class KeepsFirstWrite(crdt.LwwRegister):
    def updated(self, dot, verb, value):
        return super().updated(dot, verb, self.value() or value)


class CountsOnlyOwnWrites(crdt.LwwRegister):
    def updated(self, dot, verb, value):
        return dot[1], self.pid, value


class IgnoresRemoves(crdt.OrSet):
    @upon(crdt.Update)
    def update(self, verb, value):
        super().update("add", value)


class AsksBeforeReading(crdt.OrSet):
    @upon(crdt.Read)
    def read(self):
        self.tell()


ASSIGN = "Update verb=assign value="


@pytest.mark.parametrize(
    ("wrong", "kind", "name", "script"),
    [
        (KeepsFirstWrite, "lww_register", "as_meant", f"ask p1 {ASSIGN}A; ask p1 {ASSIGN}B"),
        (
            CountsOnlyOwnWrites,
            "lww_register",
            "as_meant",
            f"ask p2 {ASSIGN}A; finish; ask p1 {ASSIGN}B; fire p2 Gossip; deliver STATE p2>p1",
        ),
        (
            IgnoresRemoves,
            "or_set",
            "served_at_once",
            "ask p1 Update verb=add value=A; ask p1 Update verb=remove value=A",
        ),
        (AsksBeforeReading, "or_set", "served_at_once", "ask p1 Read"),
    ],
)
def test_a_broken_promise_is_noticed(wrong, kind, name, script) -> None:
    lines, setup = script.split("; "), {"type": kind}
    assert played(CRDT, *lines, setup=setup).verdicts()[name] == "holds"
    assert play_planted(CRDT, wrong, "; ".join(lines), **setup).verdicts()[name] == "violated"


@pytest.mark.parametrize("kind", KINDS)
def test_no_specification_accepts_whatever_value_a_replica_has(kind) -> None:
    role, _ = KINDS[kind]
    wrong = type("Invents", (role,), {"value": lambda self: "Z"})
    assert play_planted(CRDT, wrong, "", type=kind).verdicts()["as_meant"] == "violated"


@pytest.mark.parametrize(("kind", "tags"), [("compact_or_set", 3), ("optimized_or_set", 1)])
def test_only_the_optimized_set_keeps_one_tag_for_repeated_adds(kind, tags) -> None:
    run = played(CRDT, *["ask p1 Update verb=add value=A", "finish"] * 3, setup={"type": kind})
    assert [len(node.state[0]) for node in run.world.nodes.values()] == [tags, tags]


def test_an_increment_adds_one_whatever_its_value() -> None:
    run = played(CRDT, "ask p1 Update verb=increment value=5", setup={"type": "g_counter"})
    assert run.state.last_outputs["p1"].output == crdt.Answer(1)


def test_of_two_concurrent_writes_the_earlier_may_win() -> None:
    writes = f"ask p2 {ASSIGN}early", f"ask p1 {ASSIGN}late"
    run = played(CRDT, *writes, "finish", setup={"type": "lww_register"})
    assert run.world.nodes["p1"].value() == "early"


def test_the_message_of_a_grow_only_counter_shows_its_counts() -> None:
    merge = crdt.Merge(Map({"p1": 2}), frozenset({crdt.Done(("p1", 1), "increment", "", NOTHING)}))
    assert describe(merge) == "Merge counts p1:2"


def test_a_merge_that_counts_twice_is_not_said_to_lose_an_update() -> None:
    setup = {"type": "g_counter", "bug": "add_merge"}
    run = played(CRDT, "ask p1 Update verb=increment value=1", "fire p1 Gossip", setup=setup)
    assert [broken.why for broken in run.state.broken] == [
        "merging the state of p1 again changes the result",
        "merging in an earlier state of p1 would change its state",
    ]
