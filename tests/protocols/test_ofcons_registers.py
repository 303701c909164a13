"""Facts about consensus in shared memory."""

import pytest

from playground.catalog.catalog import load
from playground.checking.model_checker.faults import Faults
from playground.protocol.consensus import Propose
from playground.session.schedule import Odds
from playground.session.simulate import Plan, simulate
from protocols.consensus.ofcons_registers import Process
from tests.helpers import played
from tests.protocols.planting import list_failures
from tests.protocols.searches import search

NAME = "consensus/ofcons_registers"
FILE = load(NAME)
SAFE = [FILE.property("agreement"), FILE.property("validity")]
TWICE = [("p1", Propose("A")), ("p2", Propose("B")), ("p1", Propose("C")), ("p2", Propose("D"))]


@pytest.mark.parametrize(
    ("kind", "asks"),
    [
        ("atomic", TWICE[:2]),
        ("regular", TWICE[:2]),
        pytest.param("atomic", TWICE, marks=pytest.mark.slow),
    ],
)
def test_nobody_disagrees_whoever_crashes(kind: str, asks) -> None:
    found = search(FILE.module, SAFE, Faults(crashes=1, timers=0), setup={"kind": kind}, asks=asks)
    found.check()
    assert found.complete


def test_every_propose_returns_whatever_others_do() -> None:
    plan = Plan(FILE, {"n": 3}, [f"p{i} Propose value=v{i}" for i in (1, 2, 3)], "random")
    runs = simulate(plan, runs=40)
    assert runs.verdicts()["returned"] == {"reached": 40}
    assert runs.verdicts()["decided"] == {"reached": 40}  # nobody can abort the highest ballot


def test_it_also_runs_on_registers_that_servers_keep() -> None:
    asks = ["p1 Propose value=A", "p2 Propose value=B"]
    odds = Odds(loss=0.1, duplicate=0.1, crashes=1)
    plan = Plan(FILE, {"memory": "registers/abd_regular"}, asks, "random", odds)
    runs = simulate(plan, runs=15)
    assert not runs.violations and runs.verdicts()["returned"] == {"reached": 15}


@pytest.mark.parametrize("n", [1, 2, 3, 7])
def test_it_takes_two_writes_and_two_reads_of_each_other_process(n: int) -> None:
    run = played(NAME, "ask p1 Propose value=A", "finish", setup={"n": n})
    done = [type(event.event).__name__ for event in run.past()]
    assert (done.count("Store"), done.count("Load")) == (2, 2 * (n - 1))


# ---- planted changes


class Silent(Process):
    def output(self, output) -> None:
        pass


def test_a_proposal_that_ends_without_returning_is_noticed() -> None:
    script = "ask p1 Propose value=A; finish"
    assert list_failures("ofcons_registers", Silent, script) == {"returned", "decided"}
