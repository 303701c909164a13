"""Nothing that the user did not choose decides whether a condition is possible."""

from dataclasses import replace

import pytest

from playground.catalog import catalog
from playground.checking.findings.syntax import SHELL
from playground.checking.inputs import parse_inputs
from playground.checking.model_checker.result import Bounds
from playground.checking.portfolio import stopwatch
from playground.checking.portfolio.report import answer_request
from playground.checking.portfolio.way import answer, series
from playground.checking.portfolio.way.answer import find_way
from playground.checking.search.options import SearchOptions
from playground.checking.search.request import list_replayed_commands, read
from playground.checking.search.snapshot import SessionSnapshot
from playground.core.crash_bounds import crashable_nodes
from playground.session.session import Session
from playground.text.errors import BadInput
from tests.sweeps import sweep

LOGS = {"p1.log": "1 1 2", "p2.log": "1 1", "p3.log": "1"}
LEADER = {"n": 5, "p1.state": "leader", "p1.log": "1 2", "p2.log": "1 2"}
TWO_LEADERS = "p1.state == leader and p2.state == leader"

TICKER = '''\
"""A node that counts its timeouts, and can be poked."""
from playground.protocol import *

class Tick(Timer): pass
class Poke(Input): pass

class Ticker(Role):
    count: int = stable(0)
    is_odd: bool = False
    is_poked: bool = False

    def start(self): self.set_timer(Tick())

    def recover(self):
        assert not {fails}

    @upon(Tick)
    def tick(self):
        self.count += 1
        self.set_timer(Tick())

    @upon(Poke)
    def poke(self): self.is_poked = True

def setup(): return [Ticker("t")]
def model(nodes): return Model(crashes=1)
def workload(nodes): return []
'''


@pytest.fixture
def ticker(tmp_path):
    def write(fails=False):
        (file := tmp_path / f"ticker_{fails}.py").write_text(TICKER.format(fails=fails))
        return start(str(file))

    return write


def start(name, setup=None, *commands):
    session = Session(catalog.load(name), setup or {})
    for line in commands:
        session.execute(line)
    return session


def ask(session, condition, has_workload=True, **bounds):
    asks = parse_inputs(session) if has_workload else ()
    return find_way(session, condition, SearchOptions(asks=asks, given=frozenset(bounds), **bounds))


def tell(way):
    return [sentence.text for sentence in way.describe(SHELL)]


def test_both_answers_are_given_and_the_named_bounds_repeat_the_run():
    session = start("raft", LOGS)
    way = ask(session, TWO_LEADERS, has_workload=False)
    first, second, third = tell(way)
    assert first == f"Possible with a second timeout: {TWO_LEADERS}."
    assert second == "It is impossible within the default bounds."
    assert third.endswith(": --timers 2")
    assert way.report()["raised"]["bounds"] == {"timers": 2}
    assert ask(session, TWO_LEADERS, False, timers=2).run.trace == way.run.trace
    assert ask(session, TWO_LEADERS, False, timers=1).answer == "impossible"


@pytest.mark.parametrize(
    ("protocol", "condition", "bounds", "asks"),
    [
        ("two_phase_commit", "c down and p1.state == prepared", {"crashes": 1}, []),
        ("paxos", "a1.learned == Z", {}, ["p1 Propose value=Z"]),
        ("best_effort_broadcast", "p1 down", {"crashes": 1}, []),
        ("om", "l1 down", {"crashes": 1}, []),
        ("lamport_mutex", "p1 down and p2.phase == waiting", {"crashes": 1}, []),
    ],
)
def test_only_what_the_run_needs_is_named(protocol, condition, bounds, asks):
    raised = ask(start(protocol), condition).report()["raised"]
    assert (raised["default_verdict"], raised["bounds"]) == ("impossible", bounds)
    assert raised["asks"] == asks


@pytest.mark.parametrize("name", sweep(catalog.names()))
def test_in_any_protocol_the_bounds_that_are_named_repeat_the_answer(name, monkeypatch):
    monkeypatch.setattr(answer, "SEARCH_STATES", 300)
    session = start(name)
    node = min(crashable_nodes(session.world, 1) or session.world.rules.pids)
    way = ask(session, f"{node} down", has_workload=False)
    assert way.answer == "possible"
    typed = way.beyond.path.bounds.bounds
    assert list(typed) == ["crashes"]
    assert ask(session, f"{node} down", False, **typed).answer == "possible"


def test_a_request_that_the_workload_lacks_is_tried_unless_the_inputs_are_given(ticker):
    way = ask(ticker(), "t.is_poked == true")
    assert tell(way)[0].startswith("Possible with a Poke input")
    chosen = SearchOptions(given=frozenset({"ask"}))
    assert find_way(ticker(), "t.is_poked == true", chosen).answer == "impossible"


def test_a_script_with_requests_is_not_answered_by_further_ones():
    session = start("best_effort_broadcast", {}, "ask p1 Broadcast m=a")
    way = ask(session, "p2.seq == 1", has_workload=False)
    assert way.answer == "impossible" and "if there is no further broadcast" in tell(way)[0]


def test_a_further_request_neither_repeats_a_value_nor_brings_a_misspelt_one():
    session = start("reliable_broadcast")
    assert ask(session, "p2 delivered a before a").answer != "possible"
    with pytest.raises(BadInput, match="did you mean a"):
        ask(session, "p2 delivered A")


def test_impossible_names_how_far_the_bounds_were_raised():
    way = ask(start("flood_set"), "p1.decision == A and p2.decision == B")
    assert tell(way)[0].startswith("Impossible within bounds (three proposals; up to one crash): ")


def test_a_bound_that_no_complete_search_has_raised_leaves_the_answer_unknown(monkeypatch):
    monkeypatch.setattr(series, "SEARCH_STATES", 500)
    way = ask(start("flood_set"), "p1.decision == A and p2.decision == B")
    assert way.answer == "unknown" and "more crashes is too large" in tell(way)[1]


def test_a_number_that_is_still_being_approached_is_not_impossible(ticker):
    assert ask(ticker(), "t.is_odd == true").answer == "impossible"
    way = ask(ticker(), "t.count == 100000")
    assert way.answer == "unknown" and "still grows" in tell(way)[1]


def test_a_protocol_with_only_goals_gets_more_timeouts(tmp_path):
    goal = "@eventually()\ndef ticked(system): return all(t.count for t in system.all(Ticker))\n"
    (file := tmp_path / "goals.py").write_text(TICKER.format(fails=False) + goal)
    assert ask(start(str(file)), "t.count == 3").report()["raised"]["bounds"] == {"timers": 3}


@pytest.mark.parametrize(
    ("protocol", "condition"),
    [
        ("paxos", "a1.promised >= (90, p1)"),
        pytest.param("cbcast", "p1.vt == [90, 0, 0]", marks=pytest.mark.slow),
        ("ricart_agrawala", "p1.clock >= 90"),
    ],
)
def test_a_number_that_grows_with_the_requests_is_never_impossible(
    protocol, condition, monkeypatch
):
    monkeypatch.setattr(answer, "RANDOM_STEPS", 6_000)
    way = ask(start(protocol), condition)
    assert way.answer == "unknown" and "still grows" in tell(way)[1]


def test_a_value_of_the_workload_may_come_from_another_node():
    way = ask(start("reliable_broadcast"), "p2 delivered m=a sender=p3")
    assert way.answer == "possible" and way.report()["raised"]["asks"] == ["p3 Broadcast m=a"]


def test_a_run_that_repeats_a_value_is_named_but_does_not_answer():
    first, *rest = tell(ask(start("reliable_broadcast"), "p2 delivered a before a"))
    assert "if there is no further broadcast" in first
    assert any("Broadcast m=a" in each and "reaches it" in each for each in rest)


def test_a_request_is_fitted_to_a_letter_in_an_output_and_named_in_the_first_line():
    first, *_ = tell(ask(start("paxos"), "p1 decided Q"))
    assert first == 'Possible with the input "p1 Propose value=Q": p1 decided Q.'


@pytest.mark.parametrize("condition", ["a1 down and a2 down", "not a1 up and not a2 up"])
def test_crashes_that_a_condition_wants_are_said_to_be_outside_the_model(condition):
    first, *_ = tell(ask(start("paxos"), condition))
    assert first == f"Possible with two crashes, outside the model: {condition}."


def test_what_no_alternative_reaches_either_stays_impossible():
    way = ask(start("raft", LOGS), "p1.log == empty", has_workload=False)
    assert way.answer == "impossible" and way.dependence is None


def test_an_exception_under_raised_bounds_leaves_the_answer_unknown(ticker):
    way = ask(ticker(fails=True), "t.is_odd == true")
    assert way.answer == "unknown" and "AssertionError" in tell(way)[1]


def test_a_node_that_the_question_has_crashed_stays_down():
    way = ask(start("best_effort_broadcast", {}, "crash p2"), "p2 up")
    assert way.answer == "impossible" and "p2 down" in tell(way)[0]


def test_a_partition_of_the_question_stays():
    session = start("best_effort_broadcast", {}, "cut {p1} | {p2,p3}")
    options = SearchOptions(asks=parse_inputs(session), given=frozenset({"ask"}))
    way = find_way(session, "p2.delivered != {}", options)
    assert way.answer == "impossible" and "no healing" in tell(way)[0]


def test_a_node_in_the_condition_does_not_reach_it_by_turning_traitor():
    condition = "l1.decision == ATTACK and l2.decision == RETREAT"
    assert ask(start("om"), condition).answer == "impossible"


def test_a_traitor_that_the_cluster_does_not_tolerate_leaves_the_answer_unknown():
    way = ask(start("om", {"n": 3}), "l1.decision == RETREAT and c.decision == ATTACK")
    assert way.answer == "unknown" and "no traitor" in tell(way)[1]


def test_only_a_typed_time_limit_cuts_the_work(ticker, monkeypatch):
    late = SearchOptions().with_bounds(seconds=1000)
    monkeypatch.setattr(stopwatch.Stopwatch, "elapsed", property(lambda watch: next(clock)))
    clock = iter(range(0, 10**9, 300))
    assert find_way(ticker(), "t.is_odd == true", late).answer == "impossible"
    clock = iter(range(0, 10**9, 300))
    way = find_way(ticker(), "t.is_odd == true", replace(late, given=frozenset({"time"})))
    assert way.answer == "unknown" and "--time 1000 stopped it" in tell(way)[1]


def test_the_no_op_is_named_if_it_decides():
    session = start("raft", LOGS, "crash p2")
    way = ask(session, "p3.log == 1 1 2", False, timers=1)
    assert way.answer == "impossible" and "if a new leader appends a no-op" in tell(way)[0]
    assert way.report()["depends_on"]["settings"] == {"noop": "false"}
    way = ask(session, "p3.log == 1 1 2", False)
    assert way.answer == "unknown" and "no-op" in tell(way)[0]
    way = ask(session, "p1.commit_index == 4", False)
    assert tell(way)[0].startswith("Possible if a new leader appends a no-op: ")


@pytest.mark.parametrize(
    ("setup", "condition"),
    [
        (LOGS, "p1.state == leader"),
        (LOGS, "p3.state == leader"),
        (LOGS | {"noop": True}, "p3.log == 1 1 2"),
    ],
)
def test_a_default_that_was_chosen_or_does_not_decide_is_not_named(setup, condition):
    assert ask(start("raft", setup), condition, False, timers=1).dependence is None


def test_the_acknowledgements_of_a_given_leader_are_named_if_they_decide():
    crashes = ["crash p2", "crash p4", "cut {p5} | {p1,p3}", "fire p1 Beat"]
    way = ask(start("raft", LEADER, *crashes), "p1.commit_index == 2", False, timers=0)
    assert "if p1 has received no acknowledgements yet" in tell(way)[0]
    stated = LEADER | way.report()["depends_on"]["settings"]
    again = ask(start("raft", stated, *crashes), "p1.commit_index == 2", False, timers=0)
    assert again.answer == "possible"


def test_any_variable_that_was_filled_in_is_named_if_it_decides():
    session = start("paxos", {"a1.accepted": "7.1 X", "a2.accepted": "7.1 X"})
    way = ask(session, "a3.promised == none", timers=0)
    assert "if a3.promised is 7.1" in tell(way)[0]


def test_a_majority_of_acknowledgements_has_committed():
    setup = LEADER | {"p3.log": "1 2", "p1.match_index": "{p2: 2, p3: 2}"}
    assert start("raft", setup).world.nodes["p1"].commit_index == 2


@pytest.mark.parametrize(
    ("more", "reason"),
    [
        ({"p1.match_index": "{p3: 2}"}, "give it that entry"),
        ({"p1.match_index": "{p2: 3}"}, "give it that entry"),
        ({"p1.match_index": "{p1: 2}"}, "not a follower"),
        ({"p2.match_index": "{p1: 2}"}, "only a leader"),
        ({"n": 3, "p1.match_index": "{p2: 2}", "p1.commit_index": 0}, "has committed"),
    ],
)
def test_a_match_index_must_fit_the_logs(more, reason):
    with pytest.raises(BadInput, match=reason):
        start("raft", LEADER | more)


def ask_bare(condition, **bounds):
    session = start("paxos", {"acceptors": 2})
    options = SearchOptions(asks=parse_inputs(session), given=frozenset(bounds), **bounds)
    return find_way(session, condition, options, is_bare=True)


@pytest.mark.parametrize("condition", ["p1 decided B", "p2 decided A", "p2 decided B"])
def test_a_bare_protocol_gets_fitting_inputs_within_a_typed_bound(condition):
    way = ask_bare(condition, timers=0)
    assert (way.answer, way.found.options.timers) == ("possible", 0)


def test_a_misspelt_value_is_not_fitted_within_a_typed_bound():
    with pytest.raises(BadInput, match="did you mean A"):
        ask_bare("p1 decided a", timers=0)


def test_inputs_that_make_the_search_too_large_get_an_answer_with_fewer_timeouts(monkeypatch):
    monkeypatch.setattr(answer, "SEARCH_STATES", 1_000)
    condition = "p1 decided A and p2 decided B"
    way = ask_bare(condition)
    assert way.answer == "impossible" and "no timeouts)" in tell(way)[0]
    assert way.largest.bounds.bounds == {"timers": 0}
    assert ask_bare(condition, timers=0).answer == "impossible"


def test_a_typed_number_of_timeouts_is_not_lowered_for_an_answer():
    condition = "p1 decided A and p2 decided B"
    few = Bounds(states=1_000)
    assert ask_bare(condition, crashes=0, bounds=few).answer == "impossible"
    assert ask_bare(condition, timers=1, bounds=few).answer == "unknown"


def test_a_plain_number_is_said_to_be_a_ballot_of_the_first_proposer():
    way = ask_bare("a1.promised >= 7 and a2.accepted != 3 A and a2.promised == 4.2", timers=0)
    assert any("read 7 as 7.1 and 3 as 3.1." in each for each in tell(way))


def answer_on_screen(session, line, has_script=True):
    request = read(session, line)
    script = list_replayed_commands(session, request) if has_script else ()
    restored, asks = SessionSnapshot.of(session).restore(session.protocol)
    return answer_request(restored, request, asks, script=script)


def test_the_screen_raises_its_bounds_too():
    report = answer_on_screen(start("paxos"), "way a1.learned == A")
    assert report.head == "Possible with a proposal: a1.learned == A."
    assert report.lines[0] == "ask p1 Propose value=A"


def test_the_screen_names_a_default_only_if_it_can_replay_its_past():
    session = start("raft", LOGS, "fire p1 ElectionTimeout")
    line = "way p3.log == 1 1 2 timers=0 crashes=0"
    assert "no-op" in answer_on_screen(session, line).head
    assert "no-op" not in answer_on_screen(session, line, has_script=False).head


def test_what_is_called_impossible_does_not_fit_the_run():
    second = tell(ask(start("paxos"), "a1.learned == Z"))[1]
    assert second.endswith('default bounds, for the input "p1 Propose value=A" alone.')
