"""Sessions that start from a given state."""

from itertools import combinations, product

import pytest

from playground.catalog import catalog
from playground.protocol import majority
from playground.session.playback.conditions import read
from playground.session.schedule import Odds, RandomSchedule
from playground.session.session import Session
from playground.text.errors import BadInput
from tests.helpers import playback, played, session

FIGURE_8 = {"n": 5, "p1.log": "1 2 4", "p2.log": "1 2", "p3.log": "1 2", "p5.log": "1 3"}


def refusal(protocol, **setup):
    with pytest.raises(BadInput) as raised:
        session(protocol, {name.replace("__", "."): value for name, value in setup.items()})
    return str(raised.value)


def from_file(setup, protocol="raft"):
    return playback(f'title = "t"\nprotocol = "{protocol}"\n[setup]\n{setup}').session


@pytest.mark.parametrize(
    "typed",
    [
        'p1.log = "1 1 4"',
        '"p1.log" = "1 1 4"',
        "p1.log = [1, 1, 4]",
        'p1.log = " 1,1,\\t4 "',
        'p1.log = "[1, 1, 4]"',
        'p1.log = "1|1|4"',
        'p1 = { log = "1\u00a01 4" }',
        'p1.log = "{1: (1, t1), 2: (1, t1), 3: (4, t4)}"',
    ],
)
def test_a_log_may_be_typed_in_several_ways(typed):
    assert from_file(typed).world.nodes == session("raft", {"p1.log": "1 1 4"}).world.nodes


@pytest.mark.parametrize("typed", ["7.1 X", "7 X", "(7.1, X)", "7.p1 X", "((7, p1), X)"])
def test_a_proposal_may_be_typed_in_several_ways(typed):
    assert session("paxos", {"a1.accepted": typed}).world.nodes["a1"].accepted == ((7, "p1"), "X")


@pytest.mark.parametrize(
    ("setup", "message"),
    [
        ("\na1.promised = 7.10", ':5:1: a1.promised: put the value in quotes, as in "7.1"'),
        ('a9.promised = "7.1"', "unknown node 'a9'"),
        ('a1.acepted = "7.1 X"', "a1.acepted can't be given; did you mean accepted?"),
        ('a1.accepted = "X"', "'X' is not a ballot followed by a value"),
        ('a1.promised = "7.3"', "needs a proposer p3"),
        ('a1.promised = "1"\n"a1.promised" = "2"', "a1.promised is set twice"),
    ],
)
def test_a_mistake_is_named(setup, message):
    with pytest.raises(BadInput) as raised:
        from_file(setup, "paxos")
    assert message in str(raised.value)


def test_only_raft_and_paxos_take_given_states():
    others = [name for name in catalog.names() if name.split("/")[-1] not in ("raft", "paxos")]
    for name in others:
        assert "takes no given states: its properties examine a past" in refusal(name, p1__x=1)


def test_what_is_filled_in_is_shown():
    assert session("raft", {"p1.log": "1 3", "p2.log": "1"}).given.describe() == [
        "Given: p1.log = 1 3; p2.log = 1.",
        "Filled in: term = 3 at p1, p2, p3; voted_for = p1 at p1, p2, p3.",
        "All other variables are as in a new node, and no message is in flight. "
        "Nothing was given for p3.",
    ]
    assert session("raft").given is None


@pytest.mark.parametrize(
    ("setup", "reason"),
    [
        ({"p1.log": "2 1"}, "term 1 in slot 2, after term 2"),
        ({"p1.log": "{2: (1, A)}"}, "has a gap"),
        ({"p1.log": "1 3", "p1.term": 2}, "is in term 2 and has an entry of term 3"),
        ({"p1.log": "1 1 2", "p2.log": "1 2"}, "term 2 begins in slot 3 at p1 and in slot 2 at p2"),
        ({"p1.log": "1 3", "p2.log": "2 3"}, "Log Matching"),
        ({"p1.log": "1", "p1.commit_index": 1, "p2.log": "2", "p3.log": "2"}, "no majority stores"),
        ({"p1.log": "1", "p1.commit_index": 2}, "beyond its log"),
        ({"p1.log": "2", "p1.term": 2, "p2.term": 1, "p3.term": 1}, "no majority can have voted"),
        ({"p1.state": "leader", "p1.term": 2, "p2.log": "1", "p3.log": "1"}, "no majority can"),
        ({"p1.state": "leader", "p1.term": 1, "p2.log": "1"}, "lacks an entry of that term"),
        ({"p1.state": "leader", "p2.state": "leader", "p1.log": "1", "p2.log": "1"}, "both"),
        ({"p1.term": 1, "p2.term": 1, "p3.term": 2, "p3.voted_for": "p1"}, "p1 has not reached"),
        ({"p1.term": 2, "p1.voted_for": "p2", "p2.voted_for": "p3"}, "votes for itself"),
        ({"p1.term": 1, "p2.term": 1, "p3.term": 2, "p3.voted_for": "none"}, "none has that"),
    ],
)
def test_a_contradictory_state_of_raft_is_unreachable(setup, reason):
    message = refusal("raft", **setup)
    assert message.startswith("the given state is unreachable: ") and reason in message


@pytest.mark.parametrize(
    ("setup", "reason"),
    [
        ({"a1.accepted": "2.1 X", "a1.promised": "1.1"}, "raises its promise"),
        ({"a1.accepted": "2.1 X", "a2.accepted": "2.1 Y"}, "two values, X and Y"),
        ({"a1.accepted": "2.1 X", "p1.round": 1}, "at least 2"),
        ({"a1.accepted": "1.1 X", "a2.accepted": "1.1 X", "a3.accepted": "9.2 Y"}, "(P2c)"),
    ],
)
def test_a_contradictory_state_of_paxos_is_unreachable(setup, reason):
    message = refusal("paxos", **setup)
    assert message.startswith("the given state is unreachable: ") and reason in message


@pytest.mark.parametrize(
    ("protocol", "setup", "question"),
    [
        ("raft", {"p1.state": "leader", "p1.log": "1 2 2", "p2.log": "1 3"}, "give p1.term"),
        ("raft", {"p1.term": 2, "p3.term": 3}, "give the term of p2"),
        ("raft", {"p1.term": 3, "p2.term": 3, "p3.term": 2}, "say which"),
        ("raft", {"p1.log": "1", "p1.commit_index": 1}, "give the logs of a majority"),
        ("raft", {"p1.log": "1114"}, "put spaces between the terms"),
        (
            "paxos",
            {"a1.accepted": "1 Y", "a2.accepted": "2 Y", "a3.accepted": "3 X"},
            "set proposers = 1",
        ),
    ],
)
def test_what_could_change_an_answer_is_asked_for(protocol, setup, question):
    message = refusal(protocol, **setup)
    assert question in message and "unreachable" not in message


@pytest.mark.parametrize(
    "setup",
    [
        {"p1.term": 3, "p2.term": 3, "p2.voted_for": "p1", "p3.term": 2},
        {"p1.term": 3, "p2.term": 2, "p3.term": 2},
    ],
)
def test_a_candidate_has_voted_for_itself(setup):
    assert session("raft", setup).world.nodes["p1"].voted_for == "p1"


def test_a_promise_without_a_vote_binds_no_other_acceptor():
    nodes = session("paxos", {"a1.promised": "5.1", "a3.accepted": "2.2 X"}).world.nodes
    assert (nodes["a2"].promised, nodes["p2"].round) == ((2, "p2"), 5)


def test_with_a_bug_a_state_is_unreachable_only_without_it():
    bug = next(iter(catalog.load("raft").bugs))
    assert "unreachable without the bug" in refusal("raft", bug=bug, p1__log="2 1")


def test_an_overwritten_vote_can_explain_a_state():
    run = session("paxos", {"a1.accepted": "1.1 Y", "a2.accepted": "3.1 Y", "a3.accepted": "4.1 X"})
    assert "Assumed earlier: a3.accepted = 2.1 X." in run.given.describe()
    assert run.given.is_proved and not run.state.broken


def test_only_unchanged_paxos_proves_that_a_state_can_occur():
    assert not session("raft", FIGURE_8).given.is_proved
    for setup in ({"n": 3}, {"bug": "decide_on_accept"}):
        assert not session("paxos", {"p1.round": 1, **setup}).given.is_proved


def list_last_votes(acceptors, ballots):
    """Enumerate the last votes of all runs, from the rule of phase 2a alone."""
    states = {(None,) * acceptors}
    everyone = range(acceptors)
    for n in ballots:
        for state in states.copy():
            values = set()
            for quorum in combinations(state, majority(everyone)):
                reported = [vote for vote in quorum if vote]
                values |= {max(reported)[1]} if reported else {"X", "Y"}
            for value, voters in product(values, product((False, True), repeat=acceptors)):
                states.add(tuple((n, value) if voters[a] else state[a] for a in everyone))
    return states


def test_a_state_of_paxos_is_refused_exactly_if_no_run_reaches_it():
    ballots = range(1, 6)
    reachable = list_last_votes(3, ballots)
    votes = [None, *product(ballots, "XY")]
    paxos = catalog.load("paxos")
    for state in combinations([*votes, *votes], 3):
        if list(state) != sorted(state, key=votes.index) or not any(state):
            continue  # acceptors are interchangeable
        setup = {f"a{a}.accepted": "{} {}".format(*v) for a, v in enumerate(state, 1) if v}
        try:
            Session(paxos, {"proposers": 1, **setup})
        except BadInput:
            assert state not in reachable
        else:
            assert state in reachable


def describe_nodes(run, variables):
    """Return the set-up that states these variables as they are now."""
    forms = run.protocol.given_states.short_forms
    setup = {}
    for pid, node in run.world.nodes.items():
        for name in set(variables) & set(node.variables()):
            value = getattr(node, name)
            if name != "state" or value == "leader":
                setup[f"{pid}.{name}"] = forms[name].write(value) if name in forms else value
    return {name: "none" if value is None else value for name, value in setup.items()}


@pytest.mark.parametrize(
    ("protocol", "size", "always_stated"),
    [
        ("raft", {"n": 3}, ["log"]),
        ("raft", {"n": 5, "noop": False}, ["log"]),
        ("paxos", {"acceptors": 5, "proposers": 3}, ["accepted"]),
        ("paxos", {"n": 3}, ["accepted"]),
    ],
)
def test_no_state_of_a_real_run_is_called_unreachable(protocol, size, always_stated):
    request = "Submit command" if protocol == "raft" else "Propose value"
    seen = set()
    for seed in range(2):
        run = session(protocol, size)
        schedule = RandomSchedule(seed, Odds(loss=0.1))
        for turn in range(20):
            run.execute(f"ask p{turn % 3 + 1} {request}=V{turn}")
            run.run(schedule, 25)
            for variables in (always_stated, run.protocol.given_states.variables):
                setup = describe_nodes(run, variables)
                assert Session(run.protocol, size | setup).given
                seen.add(frozenset(setup.items()))
    assert len(seen) > 20


@pytest.mark.parametrize(
    ("protocol", "setup"),
    [
        ("raft", FIGURE_8),
        ("raft", {"p1.log": "1 1", "p2.log": "1", "p1.commit_index": 1, "p1.state": "leader"}),
        ("raft", {"p1.log": "1 2", "p1.term": 2, "p2.term": 1, "p3.term": 2, "prevote": True}),
        ("paxos", {"a1.accepted": "1.1 Y", "a2.accepted": "3.1 Y", "a3.accepted": "4.1 X"}),
        ("paxos", {"n": 3, "p1.accepted": "2.2 X", "timeout": 3}),
    ],
)
def test_runs_from_a_given_state_raise_no_false_alarm(protocol, setup):
    for seed in range(3):
        run = session(protocol, setup)
        run.execute("ask p2 Submit command=A" if protocol == "raft" else "ask p2 Propose value=A")
        run.execute(f"seed {seed} random 150")
        assert not run.state.broken


def test_the_properties_see_the_past_of_a_given_state():
    votes = {"a1.accepted": "7.1 X", "a2.accepted": "7.1 X"}
    forged = ["forge Decide p1>a3 value=Z", "deliver Decide p1>a3"]
    assert session("paxos", votes).verdicts()["chosen"] == "reached"
    assert played("paxos", *forged, setup=votes).verdicts()["agreement"] == "violated"


def test_a_given_leader_repairs_the_logs_with_its_heartbeat():
    setup = {"p1.log": "1 3", "p1.state": "leader", "p2.log": "1 2 2"}
    run = played("raft", "fire p1 Beat", "run fifo 12", setup=setup)
    assert read(run, "p2.log == 1 3 and p3.log == 1 3").holds(run.state)


@pytest.mark.parametrize(
    ("condition", "holds"),
    [
        ('p1.log == "1 2 4"', True),
        ("p1.log == 1 * 4", True),
        ("p1.log == 1 *", False),
        ("p4.log == empty", True),
        ("p4.log == *", False),
        ("p1.log[3] == 4", True),
        ("p1.log[3] != 4", False),
        ("p1.log[3] == (4, t4)", True),
        ("p2.log[3] == none", True),
        ("p2.log[3] == empty", True),
        ("p2.log[3] != 4", True),
        ("p1.voted_for == p2.voted_for", True),
        ("p1.voted_for != p2.voted_for", False),
        ("p1.log == p2.log", False),
        ("p1.log[2] == p2.log[2]", True),
        ("p1.log[2] == p5.log[2]", False),
        ("p1.term > p2.commit_index", True),
        ("p2.log[3] == *", False),
        ("p1.term >= 4 and p1.term < 5", True),
        ("p1.term>4", False),
        ("p1.leader == none", True),
        ("p1.voted_for == none", False),
        ("p1 down or p2 up", True),
        ("p1 down and p2 up or p3 down", False),
        ("p1 up or p2 up and p3 down", True),
    ],
)
def test_a_search_and_a_run_agree_on_a_condition(condition, holds):
    run = session("raft", FIGURE_8)
    parsed = read(run, condition)
    assert parsed.holds(run.state) == bool(parsed.goal()(run.world)) == holds


@pytest.mark.parametrize(
    ("condition", "message"),
    [
        ("p1.log[x] == 1", "x is not an integer"),
        ("p1.log[1] == 1 2", "an entry is one word"),
        ("p1.log == 1 x", "'x' is not a term"),
        ("p1.term[1] == 1", "term is not a map"),
        ("p1.next_index[p9] == 1", "unknown node 'p9'"),
        ("p1.state > leader", "compares only numbers"),
        ("p1.state > p2.state", "compares only numbers"),
        ("p1.leader == p2.leeder", "did you mean leader"),
        ("p1.log[0] == 1", "slots start at 1"),
    ],
)
def test_a_mistake_in_a_condition_is_named(condition, message):
    with pytest.raises(BadInput, match=message):
        read(session("raft"), condition)


def test_every_field_of_every_protocol_equals_itself():
    for name in catalog.names():
        run = session(name)
        pid, node = next(iter(run.world.nodes.items()))
        for field in node.variables():
            assert read(run, f"{pid}.{field} == {pid}.{field}").goal()(run.world), (name, field)
