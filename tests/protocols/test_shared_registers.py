"""Facts about shared memory, as a kind of node and as registers."""

import pytest

from playground.catalog.catalog import load
from playground.checking.model_checker.engine import run
from playground.checking.model_checker.faults import Faults
from playground.core import Ask, begin
from playground.core.client_programs import start_client
from playground.protocol.registers import Read, Returned, Write
from playground.session.schedule import Odds, RandomSchedule
from tests.helpers import played, session

NAME = "registers/shared_registers"
FILE = load(NAME)
ASKS = start_client("w1", Write("A"), Write("B")), start_client("r1", Read(), Read())


@pytest.mark.parametrize(
    ("kind", "holds", "breaks"),
    [
        ("atomic", ["atomic"], []),
        ("regular", ["regular"], ["atomic"]),
        ("safe", ["safe"], ["regular", "atomic"]),
    ],
)
@pytest.mark.parametrize("crashes", [0, pytest.param(1, marks=pytest.mark.slow)])
def test_each_kind_is_what_it_says_and_no_more(
    crashes: int, kind: str, holds: list[str], breaks: list[str]
) -> None:
    nodes = FILE.setup({"kind": kind, "readers": 1})
    faults = Faults(extra=ASKS, crashes=crashes)
    for name in holds + breaks:
        p = FILE.property(name)
        found = run(begin(nodes, FILE.model(nodes), p.sees), [p], faults)
        assert (found.violation is not None) == (name in breaks)
        assert found.complete or name in breaks


def test_an_answer_to_what_was_given_up_counts_for_nothing() -> None:
    nodes = FILE.setup({"readers": 1})
    p = FILE.property("atomic")
    asks = Ask("w1", Write("A")), Ask("r1", Read()), Ask("r1", Read())
    found = run(begin(nodes, FILE.model(nodes), p.sees), [p], Faults(extra=asks))
    assert found.complete and found.violation is None


def test_only_the_register_can_answer() -> None:
    run = played(NAME, "ask r1 Read", "forge Loaded r2>r1 n=0 value=B", "deliver Loaded r2>r1")
    assert run.world.nodes["r1"].busy  # type: ignore[attr-defined]


def test_every_operation_ends_though_others_crash() -> None:
    for seed in range(20):
        here = session(NAME, {"kind": "regular"})
        for ask in (*ASKS, Ask("r2", Read())):
            here.history.do(ask)
        here.run(RandomSchedule(seed, Odds(crashes=2)), 60)
        assert here.verdicts()["answered"] == "reached"


def test_an_access_is_no_message() -> None:
    run = played(NAME, "ask w1 Write value=A", "finish")
    latest = run.state.latest["w1"]
    assert latest.depth == 0 and not run.state.sent


def test_memory_neither_fails_nor_lies_in_any_model() -> None:
    run = played(NAME, "ask w1 Write value=A")
    for line in ("crash R", "corrupt R silent", "drop m1", "duplicate m1", "edit m1 value=B"):
        run.execute(line)
        assert [o.breach.assumption for o in run.state.outside] == ["stable memory"]
        run.execute("undo")
    for seed in range(20):
        here = played(NAME, "ask w1 Write value=A", "ask r1 Read", "ask r2 Read")
        here.run(RandomSchedule(seed, Odds(loss=0.9, crashes=3)), 60)
        assert "R" not in here.world.down and here.outside() == []


def test_a_write_may_overlap_one_that_its_writer_gave_up() -> None:
    writes = "ask w1 Write value=A", "ask w1 Write value=B", "finish"
    run = played(NAME, *writes, "ask r1 Read", "finish", setup={"kind": "regular"})
    assert run.state.last_outputs["r1"].output == Returned("B")
