"""Facts about active replication: one copy, as it seems, until the network splits."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog.catalog import load
from playground.core import Ask
from playground.protocol.services import Call
from playground.session.schedule import Odds, RandomSchedule
from playground.session.state import cost
from playground.session.verdicts import bugs
from tests.checking.model_checker.plain import Faults
from tests.helpers import played
from tests.protocols.searches import verify

NAME = "available/active_replication_ca"


@pytest.mark.parametrize("n", [2, 3, 5])
def test_an_update_costs_its_broadcast_and_a_read_costs_nothing(n: int) -> None:
    update = cost(played(NAME, "ask p2 Call f=push value=A", "finish", setup={"n": n}).state)
    assert (update["total"], update["delays"]) == (n, 2)
    read = cost(played(NAME, "ask p2 Call f=read", setup={"n": n, "object": "counter"}).state)
    assert read["total"] == 0


@pytest.mark.parametrize(
    ("calls", "worlds"), [(2, 74), pytest.param(3, 2869, marks=pytest.mark.slow)]
)
def test_no_run_of_one_group_looks_like_two_copies(calls: int, worlds: int) -> None:
    protocol = load(NAME)
    promised = [p for p in protocol.properties if p.name != "linearizable"]
    asks = (Ask("p1", Call("push", "A")), Ask("p2", Call("pop")), Ask("p3", Call("pop")))
    verify(played(NAME).world, promised, Faults(extra=asks[:calls]), worlds)


@settings(max_examples=10)
@given(st.integers(0, 2**32), st.integers(0, 12), st.integers(0, 4))
def test_a_replica_that_crashes_is_replaced(seed: int, steps: int, effects: int) -> None:
    chance = RandomSchedule(seed, Odds(duplicate=0.1))
    run = played(NAME, "ask p1 Call f=push value=A", "ask p2 Call f=push value=B")
    run.run(chance, steps)
    run.execute(f"crash p1 after={effects}")
    run.run(chance, steps)
    if "p1" not in run.world.down:
        run.execute("crash p1")
    for line in ("ask p2 NewView members=(p2, p3)", "finish", "ask p3 Call f=pop", "finish"):
        run.execute(line)
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])
    assert run.verdicts()["answered"] == "reached"


@pytest.mark.parametrize(("uniform", "verdict"), [(True, "holds"), (False, "violated")])
def test_only_a_uniform_broadcast_keeps_the_pop_of_a_crashed_sequencer(uniform, verdict):
    pop = "ask p2 Call f=push value=A", "finish", "ask p1 Call f=pop", "crash p1"
    change = "ask p2 NewView members=(p2,p3)", "deliver Flush p2>p3", "finish"
    run = played(NAME, *pop, *change, "ask p2 Call f=pop", "finish", setup={"uniform": uniform})
    assert (run.verdicts()["sequential"], bugs(run.state, run.properties)) == (verdict, [])
    assert ("sequential" not in run.world.rules.model.gives_up) == uniform
