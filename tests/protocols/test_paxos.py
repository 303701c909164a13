"""Facts about Paxos: what it costs, what no adversary inside its model can break, and which slip
breaks what."""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog import scenarios
from playground.catalog.catalog import load
from playground.catalog.scenario import load as load_scenario
from playground.core import Ask, World
from playground.protocol import Instant, Map
from playground.protocol.consensus import Propose
from playground.search import Faults as SearchFaults
from playground.session.playback.playback import Playback
from playground.session.schedule import Odds, RandomSchedule
from playground.session.session import Session
from playground.session.state import cost
from playground.session.verdicts import bugs
from playground.text.errors import BadInput
from protocols.consensus.paxos import NONE, Proposal, Proposer
from tests.checking.model_checker.plain import Faults, explore
from tests.helpers import played, session
from tests.protocols.searches import search, verify

PAXOS = load("consensus/paxos")

A = Ask("p1", Propose("A"))
QUIET = Faults(timers=0)


def started(*lines: str, **arguments: Any) -> World:
    return played("consensus/paxos", *lines, setup=arguments).world


def fields(run: Session, pid: str) -> dict[str, Any]:
    return vars(run.world.nodes[pid])


# ---- costs


@pytest.mark.parametrize("acceptors", range(1, 8))
def test_n_acceptors_and_one_leader_cost_5n_messages_and_5_delays(acceptors: int) -> None:
    run = played(
        "consensus/paxos", "ask p1 Propose value=A", "finish", setup={"acceptors": acceptors}
    )
    costs = cost(run.state)
    assert set(costs["messages"].values()) == {acceptors}
    assert (costs["total"], costs["delays"]) == (5 * acceptors, 5)
    assert costs["first_decision"] == 4
    assert costs["stable_writes_by_node"] == {"p1": 1} | {
        f"a{i}": 2 for i in range(1, acceptors + 1)
    }


@pytest.mark.parametrize("n", range(2, 8))
def test_n_nodes_in_all_roles_cost_5_times_n_less_1_messages(n: int) -> None:
    run = played("consensus/paxos", "ask p1 Propose value=A", "finish", setup={"n": n})
    costs = cost(run.state)
    assert set(costs["messages"].values()) == {n - 1}
    assert (costs["total"], costs["delays"], costs["first_decision"]) == (5 * (n - 1), 5, 4)


@pytest.mark.parametrize(("acceptors", "learners"), [(1, 1), (3, 1), (3, 4), (5, 2)])
def test_learners_of_their_own_are_told_in_place_of_the_acceptors(
    acceptors: int, learners: int
) -> None:
    sizes = {"acceptors": acceptors, "learners": learners}
    run = played("consensus/paxos", "ask p1 Propose value=A", "finish", setup=sizes)
    costs = cost(run.state)
    assert (costs["total"], costs["delays"]) == (4 * acceptors + learners, 5)
    assert (fields(run, "l1")["learned"], fields(run, "a1")["learned"]) == ("A", None)


# ---- every run of a small system, counted


def run_of_two(**arguments: Any) -> World:
    return started("ask p1 Propose value=A", "ask p2 Propose value=B", **arguments)


def run_of_one(**arguments: Any) -> World:
    return started("ask p1 Propose value=A", **arguments)


LOST = replace(QUIET, drops=1, duplicates=1)
DOWN = Faults(timers=1, crashes=1, recoveries=1)
TORN = replace(DOWN, crash_points=3)


@pytest.mark.parametrize(
    ("start", "faults", "worlds"),
    [
        pytest.param(run_of_one(proposers=1), QUIET, 1_076, id="one leader, any order"),
        pytest.param(
            run_of_one(proposers=1, acceptors=2),
            TORN,
            5_483,
            id="torn steps",
            marks=pytest.mark.slow,
        ),
        pytest.param(run_of_one(proposers=1, acceptors=1), TORN, 463, id="torn steps of two"),
        pytest.param(run_of_two(acceptors=1), Faults(timers=1), 673, id="duel for one"),
        pytest.param(run_of_two(acceptors=2), QUIET, 966, id="duel for two"),
        pytest.param(run_of_two(n=2), DOWN, 1_213, id="two in all roles, one down"),
        pytest.param(run_of_one(n=3), QUIET, 216, id="three in all roles"),
    ],
)
def test_no_run_breaks_a_property(start: World, faults: Faults, worlds: int) -> None:
    assert verify(start, PAXOS.properties, faults, worlds) == {"chosen", "decided"}


@pytest.mark.slow
@pytest.mark.timeout(600)
@pytest.mark.parametrize(
    ("start", "faults", "worlds"),
    [
        pytest.param(run_of_one(proposers=1), LOST, 58_936, id="one leader, one lost, one doubled"),
        pytest.param(
            run_of_one(proposers=1), replace(QUIET, crashes=1), 5_036, id="one leader, one down"
        ),
        pytest.param(run_of_two(acceptors=1), TORN, 13_807, id="duel for one, torn steps"),
        pytest.param(run_of_two(acceptors=2), Faults(timers=1), 50_047, id="duel for two, a retry"),
        pytest.param(
            run_of_two(acceptors=2), replace(QUIET, duplicates=1), 17_254, id="duel, one doubled"
        ),
        pytest.param(
            run_of_two(acceptors=2), replace(DOWN, timers=0), 7_813, id="duel for two, one down"
        ),
        pytest.param(run_of_two(n=3), QUIET, 27_482, id="duel among three in all roles"),
        pytest.param(
            run_of_two(n=3), replace(QUIET, crashes=1), 103_418, id="three in all roles, one down"
        ),
    ],
)
def test_no_run_of_a_larger_system_breaks_a_property(
    start: World, faults: Faults, worlds: int
) -> None:
    test_no_run_breaks_a_property(start, faults, worlds)


# ---- random runs with every fault of the model

sizes = st.sampled_from(
    [
        {"acceptors": 3},
        {"proposers": 3, "acceptors": 4},
        {"proposers": 2, "acceptors": 5, "learners": 2},
        {"n": 3},
        {"n": 4},
    ]
)


def stormy(setup: Mapping[str, Any], seed: int, steps: int) -> Session:
    """Everybody who can lead does so, again and again, in a network that does its worst."""
    run = session("consensus/paxos", setup)
    leaders = [node.pid for node in run.nodes if isinstance(node, Proposer)]
    odds = Odds(loss=0.1, duplicate=0.1, crashes=run.world.rules.model.crashes)
    for i, pid in enumerate(leaders * 2):
        if pid not in run.world.down:
            run.history.do(Ask(pid, Propose("ABCDEFGH"[i])))
        run.run(RandomSchedule(seed + i, odds), steps)
        for down in sorted(run.world.down):
            run.execute(f"recover {down}")
    return run


@settings(max_examples=8)
@given(sizes, st.integers(0, 2**32))
def test_no_storm_breaks_a_property(setup: Mapping[str, Any], seed: int) -> None:
    run = stormy(setup, seed, 40)
    assert (run.outside(), run.state.broken) == ([], ())


@pytest.mark.slow
@pytest.mark.timeout(600)
@pytest.mark.parametrize("setup", [{"acceptors": 3}, {"n": 3}], ids=["apart", "in one"])
def test_three_hundred_storms_break_no_property(setup: Mapping[str, Any]) -> None:
    for seed in range(150):
        run = stormy(setup, 1000 * seed, 60)
        assert (run.outside(), run.state.broken) == ([], ())


@settings(max_examples=5)
@given(sizes, st.integers(0, 2**32))
def test_after_a_storm_one_leader_is_enough(setup: Mapping[str, Any], seed: int) -> None:
    run = stormy(setup, seed, 20)
    run.execute("ask p1 Propose value=Z")
    run.execute("finish")
    assert run.verdicts()["decided"] == "reached"


numbers = st.builds("({},p{})".format, st.integers(1, 4), st.integers(1, 2))
values = st.sampled_from("ABX")
proposals = st.just("-") | st.builds("({},{})".format, numbers, values)
forgeries = st.one_of(
    st.builds("forge Prepare p{}>a{} n={}".format, *[st.integers(1, 2)] * 2, numbers),
    st.builds("forge Accept p1>a{} n={} value={}".format, st.integers(1, 3), numbers, values),
    st.builds(
        "forge Promise a{}>p1 n={} accepted={}".format, st.integers(1, 3), numbers, proposals
    ),
    st.builds("forge Accepted a{}>p1 n={} value={}".format, st.integers(1, 3), numbers, values),
    st.builds("forge AcceptRefused a1>p2 n={} seen={}".format, numbers, numbers),
    st.builds("forge Decide p1>a{} value={}".format, st.integers(1, 3), values),
    st.builds("seed {} random 8".format, st.integers(0, 99)),
)


@settings(max_examples=15)
@given(st.lists(forgeries, min_size=5, max_size=15))
def test_no_forgery_makes_a_node_break_a_promise_or_use_a_ballot_twice(lines: list[str]) -> None:
    run = played("consensus/paxos", "ask p1 Propose value=A", "ask p2 Propose value=B", *lines)
    run.execute("seed 1 random 40")
    assert {b.property for b in run.state.broken}.isdisjoint(
        {"promises_kept", "one_value_per_ballot", "irrevocable"}
    )


# ---- known bugs

FOUND_BY_SEARCH: dict[str, tuple[World, Faults]] = {
    "no_log_round": (
        started(proposers=1, acceptors=1, bug="no_log_round"),
        replace(QUIET, crashes=1, recoveries=1, extra=(A, Ask("p1", Propose("B")))),
    ),
    "count_twice": (run_of_one(bug="count_twice"), replace(QUIET, duplicates=1)),
    "small_quorum": (run_of_one(acceptors=4, bug="small_quorum"), QUIET),
    "second_command": (
        started(
            "ask p1 Propose value=A",
            "deliver Prepare p1>*",
            "deliver Promise *>p1",
            "deliver Accept p1>a1",
            "drop * *>*",
            "ask p2 Propose value=B",
            bug="second_command",
        ),
        QUIET,
    ),
    "pick_frequent": (
        started(
            "ask p1 Propose value=A",
            "deliver Prepare p1>*",
            "deliver Promise *>p1",
            "deliver Accept p1>a1,a2",
            "drop * *>*",
            "ask p2 Propose value=B",
            "deliver Prepare p2>a3,a4,a5",
            "deliver Promise *>p2",
            "deliver Accept p2>a3,a4,a5",
            "drop * *>*",
            "ask p1 Propose value=A",
            "drop Prepare p1>a4,a5",
            acceptors=5,
            bug="pick_frequent",
        ),
        QUIET,
    ),
    "reply_before_log": (
        run_of_one(acceptors=1, bug="reply_before_log"),
        replace(QUIET, crashes=1, crash_points=2),
    ),
    "stale_promise": (run_of_one(bug="stale_promise"), QUIET),
    "decide_on_accept": (run_of_one(bug="decide_on_accept"), QUIET),
    "no_prepare": (started(bug="no_prepare"), replace(QUIET, extra=(A,))),
    "own_value": (
        started(
            "ask p1 Propose value=A",
            "deliver Prepare p1>*",
            "deliver Promise *>p1",
            "deliver Accept p1>a1",
            "drop * *>*",
            "ask p2 Propose value=B",
            "drop Prepare p2>a3",
            bug="own_value",
        ),
        QUIET,
    ),
    "broken_promise": (
        started(
            "ask p1 Propose value=A",
            "deliver Prepare p1>*",
            "deliver Promise *>p1",
            "ask p2 Propose value=B",
            bug="broken_promise",
        ),
        QUIET,
    ),
}

SHORTEST = {
    "no_log_round": 8,
    "count_twice": 4,
    "small_quorum": 4,
    "second_command": 6,
    "pick_frequent": 6,
    "reply_before_log": 5,
    "stale_promise": 5,
    "decide_on_accept": 5,
    "no_prepare": 1,
    "own_value": 4,
    "broken_promise": 2,
}


def test_there_is_a_search_for_every_known_bug() -> None:
    assert set(FOUND_BY_SEARCH) == set(SHORTEST) == set(PAXOS.bugs)


@pytest.mark.parametrize("bug", SHORTEST)
def test_a_search_finds_what_a_known_bug_breaks_first(bug: str) -> None:
    start, faults = FOUND_BY_SEARCH[bug]
    report = explore(start, PAXOS.properties, faults)
    assert report.violation is not None
    assert report.violation.property.name == PAXOS.bugs[bug].breaks[0]
    assert len(report.violation.trace) == SHORTEST[bug]


BUGGY = [
    name
    for name in scenarios.names()
    if "/px_" in name and "bug" in load_scenario(scenarios.find(name)).scenario.setup
]


def without_bug(name: str) -> Session:
    """The script of a scenario, as far as it makes sense, with the right Paxos."""
    scenario = load_scenario(scenarios.find(name)).scenario
    arguments = {k: v for k, v in scenario.setup.items() if k != "bug"}
    run = session(scenario.protocol, arguments)
    for line in (line for step in scenario.step for line in step.do):
        with suppress(BadInput):  # what the bug alone would have sent is not in flight
            run.execute(line)
    return run


@pytest.mark.parametrize("name", BUGGY)
def test_a_scenario_breaks_by_all_that_its_bug_breaks(name: str) -> None:
    playback = Playback(load_scenario(scenarios.find(name)))
    list(playback.play())
    bug = PAXOS.bugs[playback.scenario.setup["bug"]]
    broken = {b.property for b in bugs(playback.session.state, playback.session.properties)}
    assert {PAXOS.property(p).name for p in bug.breaks} <= broken


@pytest.mark.parametrize("name", BUGGY)
def test_without_its_bug_the_same_script_breaks_nothing(name: str) -> None:
    assert without_bug(name).state.broken == ()


def test_the_most_recent_value_is_suitable_not_the_most_frequent_one() -> None:
    run = without_bug("consensus/px_most_frequent")
    old, new = ((1, "p1"), "A"), ((1, "p2"), "B")
    assert fields(run, "p1")["promises"] == Map({"a1": old, "a2": old, "a3": new})
    assert fields(run, "p1")["value"] == "B"


# ---- the rules, one by one


ballots = st.tuples(st.integers(1, 5), st.sampled_from(["p1", "p2"]))


@given(st.dictionaries(st.sampled_from("abcde"), st.none() | ballots, min_size=1))
def test_the_leader_adopts_the_value_of_the_highest_reported_ballot(
    told: dict[str, tuple[int, str] | None],
) -> None:
    promises: Map[str, Proposal | None] = Map(
        (pid, n and (n, f"{n[1]}'s in {n[0]}")) for pid, n in told.items()
    )
    state: dict[str, Any] = {"value": "own", "promises": promises}
    leader = Proposer("p1", (), (), Instant(0), backoff=False, **state)
    highest = max((n for n in told.values() if n), default=None)
    expected = "own" if highest is None else f"{highest[1]}'s in {highest[0]}"
    assert leader.highest_accepted_value() == expected


def test_an_acceptor_that_is_asked_again_promises_again_and_writes_nothing() -> None:
    run = played("consensus/paxos", "ask p1 Propose value=A", "deliver Prepare p1>a1", "replay m1")
    run.execute("deliver Prepare p1>a1")
    assert cost(run.state)["messages"]["Promise"] == 2
    assert cost(run.state)["stable_writes_by_node"] == {"a1": 1, "p1": 1}


def test_an_acceptor_that_missed_the_request_obeys_the_command_with_one_write() -> None:
    run = played(
        "consensus/paxos",
        "ask p1 Propose value=A",
        "deliver Prepare p1>a1,a2",
        "deliver Promise *>p1",
        "deliver Accept p1>a3",
    )
    assert fields(run, "a3")["promised"] == (1, "p1")
    assert cost(run.state)["stable_writes_by_node"]["a3"] == 1


def test_a_refusal_ends_the_round_and_the_next_try_is_above_all_that_was_seen() -> None:
    run = played(
        "consensus/paxos",
        *["ask p2 Propose value=B"] * 3,
        "deliver Prepare p2>a1 n=(3,p2)",
        "ask p1 Propose value=A",
        "deliver Prepare p1>a1",
        "deliver PrepareRefused a1>p1",
    )
    assert (fields(run, "p1")["phase"], fields(run, "p1")["round"]) == ("idle", 3)
    run.execute("fire p1 Retry")
    assert fields(run, "p1")["n"] == (4, "p1")


def test_a_refusal_of_an_older_ballot_changes_nothing() -> None:
    run = played(
        "consensus/paxos",
        "ask p2 Propose value=B",
        "deliver Prepare p2>a1",
        "ask p1 Propose value=A",
        "deliver Prepare p1>a1",
        "ask p1 Propose value=C",
        "deliver PrepareRefused a1>p1",
    )
    assert (fields(run, "p1")["phase"], fields(run, "p1")["n"]) == ("prepare", (2, "p1"))


@pytest.mark.parametrize(
    ("lost", "again"),
    [("Prepare", "Prepare"), ("Promise", "Prepare"), ("Accept", "Accept"), ("Accepted", "Accept")],
)
def test_a_leader_that_hears_nothing_says_the_same_again(lost: str, again: str) -> None:
    run = played("consensus/paxos", "ask p1 Propose value=A")
    while not any(type(f.envelope.message).__name__ == lost for f in run.state.in_flight()):
        run.execute("deliver * *>*")
    run.execute("drop * *>*")
    run.execute("fire p1 Retry")
    assert [type(f.envelope.message).__name__ for f in run.state.in_flight()] == [again] * 3
    run.execute("finish")
    assert fields(run, "p1")["n"] == (1, "p1")
    assert run.verdicts()["decided"] == "reached"


def test_a_leader_tells_what_it_commanded_whatever_an_acceptance_claims() -> None:
    run = played(
        "consensus/paxos",
        "ask p1 Propose value=A",
        "deliver Prepare p1>*",
        "deliver Promise *>p1",
        "deliver Accept p1>a1",
        "deliver Accepted a1>p1",
        "forge Accepted a2>p1 n=(1,p1) value=X",
        "deliver Accepted a2>p1",
    )
    assert fields(run, "p1")["learned"] == "A"


def test_a_decision_is_told_again_to_whoever_missed_it() -> None:
    run = played("consensus/paxos", "crash a3", "ask p1 Propose value=A", "finish")
    assert run.verdicts()["decided"] == "reached"
    run.execute("recover a3")
    assert run.verdicts()["decided"] == "open"
    run.execute("finish")
    assert fields(run, "a3")["learned"] == "A"


def test_a_crash_takes_all_but_the_round_the_promise_and_the_accepted_proposal() -> None:
    run = played("consensus/paxos", "ask p1 Propose value=A", "finish", setup={"n": 3})
    run.execute("crash p1")
    left = {k: v for k, v in fields(run, "p1").items() if k not in ("pid", "acceptors", "learners")}
    assert left == {
        "timeout": 0,
        "backoff": False,
        "learned": None,
        "promised": (1, "p1"),
        "accepted": ((1, "p1"), "A"),
        "round": 1,
        "value": "",
        "n": NONE,
        "phase": "idle",
        "promises": Map(),
        "accepts": frozenset(),
    }


@pytest.mark.parametrize(
    ("acceptors", "minority"), [(1, 0), (2, 0), (3, 1), (4, 1), (5, 2), (7, 3)]
)
def test_the_model_allows_a_minority_of_the_acceptors_to_be_down(
    acceptors: int, minority: int
) -> None:
    assert (
        session("consensus/paxos", {"acceptors": acceptors}).world.rules.model.crashes == minority
    )


@pytest.mark.parametrize("sizes", [{"proposers": 0}, {"acceptors": 0}, {"learners": -1}, {"n": -1}])
def test_a_system_in_which_nobody_can_lead_or_accept_is_refused(sizes: dict[str, int]) -> None:
    with pytest.raises(BadInput, match="at least one proposer and one acceptor"):
        session("consensus/paxos", sizes)


def test_colocated_means_as_many_nodes_in_all_roles_as_there_would_be_acceptors() -> None:
    assert session("consensus/paxos", {"colocated": True, "acceptors": 5}).world.rules.pids == (
        "p1", "p2", "p3", "p4", "p5",
    )  # fmt: skip


# ---- how long to wait


def test_the_more_rounds_there_were_the_longer_a_usurped_leader_may_back_off() -> None:
    usurped = ["ask p1 Propose value=A", "ask p2 Propose value=B", "deliver Prepare p2>*",
               "deliver Prepare p1>*", "deliver PrepareRefused a1>p1"]  # fmt: skip
    run = played("consensus/paxos", *usurped, setup={"timeout": Instant(2), "backoff": True})
    with pytest.raises(BadInput):
        run.execute("choose p1 Backoff timeouts=3")
    run.execute("choose p1 Backoff timeouts=2")
    run.execute("deliver PrepareRefused a2>p1")
    assert not run.world.choosing
    for line in ("drop * *>*", "advance 2", "fire p2 Retry", "drop * *>*", "advance 2",
                 "fire p1 Retry"):  # fmt: skip
        run.execute(line)
    assert (fields(run, "p1")["n"], run.outside()) == ((2, "p1"), [])


def test_to_back_off_takes_clocks() -> None:
    with pytest.raises(BadInput, match="set a timeout"):
        session("consensus/paxos", {"backoff": True})


def test_the_basic_proposer_alone_is_safe_in_a_duel(tmp_path):
    (file := tmp_path / "made_simple.py").write_text(
        "from protocols.consensus.paxos import *\n"
        "def setup():\n"
        "    a = pids('a', 2)\n"
        "    return [BasicProposer(p, a, a) for p in pids('p', 2)] + [Acceptor(p, a, a) for p in a]"
    )
    asks = [("p1", Propose("A")), ("p2", Propose("B"))]
    found = search(load(str(file)).module, None, SearchFaults(timers=0), asks=asks).check()
    assert found.complete and not found.never_reached


def test_a_leader_that_has_restarted_must_be_asked_again() -> None:
    run = played("paxos", "ask p1 Propose value=A", "crash p1", "recover p1", "run live 50")
    assert run.verdicts()["decided"] == "blocked"
    run.execute("ask p1 Propose value=B")
    run.execute("run live 50")
    assert run.verdicts()["decided"] == "reached"
