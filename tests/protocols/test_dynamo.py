"""Facts about Dynamo."""

from __future__ import annotations

import pytest

from playground.catalog.catalog import load
from playground.model_checker.faults import Faults
from playground.protocol import Map
from playground.protocol.registers import Get, Put
from playground.session.schedule import Odds
from playground.session.simulate import Plan, run, simulate
from protocols.available.dynamo import Answer, Node, Version, newest
from tests.helpers import played
from tests.protocols.searches import search

NAME = "available/dynamo"
FILE = load(NAME)
SMALL = {"n": 3, "N": 2, "R": 1, "W": 1}


def test_only_versions_that_were_seen_are_replaced() -> None:
    a, b = Version("a", Map({"w1": 1})), Version("b", Map({"w2": 1}))
    both = Version("c", Map({"w1": 2, "w2": 1}))
    assert newest([a, b]) == {a, b} and newest([a, b, both]) == {both}


def test_what_was_replaced_takes_no_room() -> None:
    run = played(NAME, "ask w1 Put value=A key=x", "finish", "ask w1 Put value=B key=x", "finish")
    node = run.world.nodes["n1"]
    assert isinstance(node, Node) and [v.value for v in node.store["x"]] == ["B"]


@pytest.mark.parametrize("sloppy", [True, False])
def test_no_acknowledged_write_is_lost_whoever_crashes(sloppy: bool) -> None:
    setup = {**SMALL, "sloppy": sloppy, "writers": 2, "readers": 0}
    asks = [("w1", Put("A", "x")), ("w2", Put("B", "x"))]
    lost = [FILE.property("nothing_lost"), FILE.property("on_w_nodes")]
    found = search(FILE.module, lost, Faults(crashes=1, timers=1), setup=setup, asks=asks)
    found.check()


@pytest.mark.parametrize(("n", "faults"), [(3, Faults(timers=3, crashes=1)), (4, Faults(timers=3))])
def test_an_owner_and_its_substitute_do_not_count_as_two(n: int, faults: Faults) -> None:
    """They are one copy as soon as the one has handed over to the other."""
    setup = {"n": n, "N": 2, "R": 1, "W": 2, "readers": 0}
    asks = [("w1", Put("A", "y"))]  # w1 works with n1, which is no owner
    kept = [FILE.property("on_w_nodes")]
    search(FILE.module, kept, faults, setup=setup, asks=asks).check()


def test_w_nodes_are_enough_even_if_one_stood_in_for_the_other() -> None:
    """n1 stands in for n2, which answers after all; so n1 has to stand in for n3 as well."""
    setup = {"n": 3, "N": 2, "R": 1, "W": 2, "readers": 0}
    early = ["ask w1 Put value=A key=y", "deliver PUT w1>n1", "fire n1 Again"]
    run = played(NAME, "crash n3", *early, setup=setup)
    assert list(run.world.nodes["n1"].hints) == ["n2"]
    run.say("finish")
    assert run.verdicts()["answered"] == "reached" and run.verdicts()["on_w_nodes"] == "holds"


def test_a_strict_quorum_is_regular_and_a_sloppy_one_or_a_small_one_is_not() -> None:
    asks = [("w1", Put("A", "x")), ("r1", Get("x"))]
    regular = [FILE.property("regular")]
    for given, right in (({"R": 2, "W": 2}, True), ({"R": 1, "W": 2}, False)):
        setup = {"n": 3, "N": 3, "sloppy": False, **given}
        found = search(FILE.module, regular, Faults(timers=0), setup=setup, asks=asks)
        assert (found.violation is None) == right
        assert FILE.model(FILE.setup(setup)).gives_up == (() if right else ("regular",))


def test_in_the_end_all_owners_store_the_same() -> None:
    asks = ["w1 Put value=A key=x", "w2 Put value=B key=x", "r1 Get key=x"]
    odds = Odds(duplicate=0.2, crashes=3)
    runs = simulate(Plan(FILE, {"writers": 2}, asks, "random", odds), runs=15)
    assert runs.verdicts()["nothing_lost"] == {"holds": 15}
    assert runs.verdicts()["converged"] == {"reached": 15}


@pytest.mark.parametrize("n", [2, 3, 4])
def test_a_write_costs_2n_messages_and_4_delays(n: int) -> None:
    """If the node that is asked is one of the N."""
    asks = ["w1 Put value=A key=x"]
    cost = run(Plan(FILE, {"n": 5, "N": n, "R": n, "W": n}, asks)).cost
    assert (cost["total"], cost["delays"]) == (2 * n, 4)


def test_who_has_seen_one_key_has_not_seen_the_others() -> None:
    """w2 reads y, which w1 wrote after x.  What w2 then writes to x does not replace A."""
    run = played(NAME, setup={"writers": 2})
    for line in (
        "ask w1 Put value=A key=x",
        "ask w1 Put value=B key=y",
        "ask w2 Get key=y",
        "ask w2 Put value=C key=x",
        "ask r1 Get key=x",
    ):
        run.say(line)
        run.say("finish")
    assert str(run.state.told["r1"].output) == "Returned(Siblings((A, C)))"


def test_the_answer_to_an_older_question_is_none_to_this_one() -> None:
    run = played(NAME, "ask r1 Get key=x")
    while not any(isinstance(f.envelope.message, Answer) for f in run.state.in_flight()):
        run.say("step")
    run.say("ask r1 Get key=y")
    run.say("deliver RESULT *>r1")
    assert "r1" not in run.state.told


def test_a_retry_reaches_owners_that_crashed_before_they_answered() -> None:
    run = played("available/dynamo", "ask w1 Put value=A key=x", "step", setup={"n": 3})
    for pid in ("n2", "n3"):
        for line in (f"deliver Replicate n1>{pid}", f"crash {pid} after=1", f"recover {pid}"):
            run.say(line)
    run.say("finish")
    assert (run.outside(), run.verdicts()["answered"]) == ([], "reached")


@pytest.mark.parametrize(
    "faults",
    [["crash n1", "crash n2", "crash n3"], ["cut {n1, n2} | {n3, n4, n5, w1, r1}"]],
)
def test_clients_fail_over_to_any_coordinator_that_replies(faults: list[str]) -> None:
    run = played(NAME, *faults, "ask w1 Put value=A key=x", "run live 200")
    run.say("ask r1 Get key=x")
    run.say("run live 200")
    assert [str(request.reply) for request in run.state.requests] == ["Written(A)", "Returned(A)"]
    assert not [timer for pid, timer in run.world.timers if pid in ("w1", "r1")]


def test_a_client_that_has_tried_every_coordinator_waits_for_one_to_recover() -> None:
    crashes = [f"crash n{i}" for i in (1, 2, 3)]
    run = played(NAME, *crashes, "ask w1 Put value=A key=x", "run live 50", setup=SMALL)
    assert run.verdicts()["answered"] == "blocked"
    run.say("recover n3")
    run.say("finish")
    assert run.verdicts()["answered"] == "reached"


def test_two_coordinators_of_one_request_keep_a_strict_quorum_regular() -> None:
    setup = {"n": 2, "N": 2, "R": 1, "W": 2, "sloppy": False}
    asks = [("w1", Put("A", "x")), ("r1", Get("x"))]
    search(FILE.module, None, Faults(timers=1), setup=setup, asks=asks).check()
