"""Facts about Bracha's broadcast: what a liar can do to it, and what its thresholds are for."""

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog.catalog import load
from playground.checking.inputs import parse_inputs
from playground.checking.model_checker.result import Result
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.core import Envelope, Forge
from playground.protocol import Output
from playground.protocol.events import Message
from playground.session.session import Session
from playground.session.state import cost
from playground.session.verdicts import bugs
from playground.testing import fuzz
from playground.text.errors import BadInput
from protocols.byzantine.bracha_broadcast import Delivered, Echo, Process, Ready, Send
from tests.helpers import played, session
from tests.protocols.planting import list_failures

NAME = "byzantine/bracha_broadcast"
BRACHA = load(NAME)


@pytest.mark.parametrize(("n", "f"), [(4, 1), (5, 1), (7, 2), (10, 3)])
def test_it_costs_n_less_1_times_2n_plus_1_messages_and_3_delays(n: int, f: int) -> None:
    run = played(NAME, "ask s Broadcast value=X", "finish", setup={"n": n, "f": f})
    assert (cost(run.state)["total"], cost(run.state)["delays"]) == ((n - 1) * (2 * n + 1), 3)
    assert {node.delivered for node in run.world.all(Process)} == {"X"}


# ---- one liar


def searched(corrupt: int | tuple[str, ...], forgeries: int) -> Result:
    run = session(NAME)
    return find_violation(
        run, SearchOptions(asks=parse_inputs(run), corrupt=corrupt, forgeries=forgeries)
    ).result


def test_no_three_lies_of_the_sender_break_a_property() -> None:
    result = searched(("s",), 3)
    assert (result.complete, result.violation, result.states) == (True, None, 6127)


@pytest.mark.slow
@pytest.mark.parametrize("liar", ["s", "p1"])
def test_no_four_lies_of_a_node_break_a_property(liar: str) -> None:
    result = searched((liar,), 4)
    assert (result.complete, result.violation) == (True, None)


def lie(data: st.DataObject, run: Session, liars: list[str]) -> None:
    kind: type[Message] = data.draw(st.sampled_from([Send, Echo, Ready]))
    src = data.draw(st.sampled_from(liars))
    dst = data.draw(st.sampled_from(run.world.rules.pids))
    value: Any = data.draw(st.sampled_from(["X", "Y"]))
    if src != dst:
        run.history.do(Forge(Envelope(src, dst, kind(value))))


@settings(max_examples=10)
@given(st.data())
def test_nothing_that_liars_say_breaks_a_property(data: st.DataObject) -> None:
    n, f = data.draw(st.sampled_from([(4, 1), (5, 1), (7, 2)]))
    run = session(NAME, {"n": n, "f": f})
    run.execute("ask s Broadcast value=X")
    liars = data.draw(st.permutations(run.world.rules.pids))[:f]
    for liar in liars:
        known = run.protocol.strategies(type(run.world.nodes[liar]))
        run.execute(f"corrupt {liar} {data.draw(st.sampled_from(['', *known]))}")
    for _ in range(data.draw(st.integers(0, 12))):
        lie(data, run, liars)
        run.execute(f"seed {data.draw(st.integers(0, 99))} random 6")
    run.execute("finish")
    assert (run.outside(), run.state.broken) == ([], ())
    verdicts = run.verdicts()
    assert (verdicts["validity"], verdicts["totality"]) == ("reached", "reached")


# ---- what the thresholds are for

STORIES = "corrupt s", "forge Send s>p1 value=X", "forge Send s>p2 value=X"
ALONE = *STORIES, "forge Echo s>p1 value=X", "forge Ready s>p1 value=X"
FOUND: dict[str, tuple[str, ...]] = {
    "no_join": ("corrupt s two_faced", "ask s Broadcast value=X"),
    "deliver_at_f1": ALONE,
    "deliver_on_echo": ALONE,
    "join_at_f": ("corrupt p3", "forge Ready p3>p1 value=Y", "forge Ready p3>p2 value=Y"),
}


def test_there_is_a_run_for_every_known_bug() -> None:
    assert {*FOUND, "majorities"} == set(BRACHA.bugs)


@pytest.mark.parametrize("bug", FOUND)
def test_a_known_bug_breaks_what_it_should(bug: str) -> None:
    [breaks] = [BRACHA.property(p).name for p in BRACHA.bugs[bug].breaks]
    run = played(NAME, *FOUND[bug], "finish", setup={"bug": bug})
    assert (run.verdicts()[breaks], run.outside()) in [("violated", []), ("blocked", [])]
    right = played(NAME, *FOUND[bug], "finish")
    assert right.verdicts()[breaks] in ("holds", "reached")


def test_two_majorities_of_five_may_have_only_a_liar_in_common() -> None:
    """s gives p1 and p2 X, and p3 and p4 Y, and makes a third for both."""
    lines = "corrupt s two_faced", "ask s Broadcast value=X", "finish"
    wrong = played(NAME, *lines, setup={"n": 5, "bug": "majorities"})
    assert [b.property for b in bugs(wrong.state, wrong.properties)] == ["agreement"]
    right = played(NAME, *lines, setup={"n": 5})
    assert {node.delivered for node in right.world.correct(Process)} == {None}


# ---- rules


def test_only_the_sender_can_send_and_only_once() -> None:
    run = played(NAME, "corrupt p3", "forge Send p3>p1 value=Y", "deliver Send p3>p1")
    run.execute("ask s Broadcast value=X")
    run.execute("ask s Broadcast value=Y")
    run.execute("finish")
    assert {node.delivered for node in run.world.correct(Process)} == {"X"}


@pytest.mark.parametrize("sizes", [{"n": 1}, {"f": -1}])
def test_impossible_sizes_are_refused(sizes: dict[str, int]) -> None:
    with pytest.raises(BadInput, match="n must be at least 2"):
        session(NAME, sizes)


class DeliversBoth(Process):
    def output(self, output: Output) -> None:
        super().output(Delivered("X"))
        super().output(Delivered("Y"))


@pytest.mark.parametrize("value", ["X", "Y"])
def test_a_second_value_at_the_same_node_is_noticed(value: str) -> None:
    lines = f"ask s Broadcast value={value}", "finish"
    assert list_failures(NAME, DeliversBoth, "; ".join(lines)) == {"agreement", "integrity"}


def test_delivery_is_not_promised_if_it_needs_a_byzantine_node() -> None:
    setup = {"n": 5, "f": 2}
    run = played(NAME, "crash p1", "ask s Broadcast value=X", "finish", setup=setup)
    assert (run.verdicts()["validity"], run.outside()) == ("blocked", [])
    assert "validity" not in fuzz(BRACHA, 1_000, setup=setup).check().checked
