"""A change passes only if a completed search has exercised it. No test depends on the time."""

import json
from dataclasses import replace
from math import inf
from pathlib import Path
from textwrap import dedent
from typing import Any

import pytest

from playground.catalog import catalog
from playground.checking.findings.exercise import DIFFERENCE, ChangeCoverage
from playground.checking.findings.syntax import SCREEN
from playground.checking.fuzz.campaign import Budget, fuzz
from playground.checking.fuzz.planning import Scope
from playground.checking.inputs import parse_inputs
from playground.checking.portfolio.check import check_protocol
from playground.checking.portfolio.outcome import PortfolioOutcome
from playground.checking.portfolio.random_runs import RandomRuns, follow_lemmas
from playground.checking.portfolio.reaching_bounds import ReachingBounds
from playground.checking.portfolio.report import describe_verdict
from playground.checking.portfolio.stopwatch import Stopwatch
from playground.checking.portfolio.time_slices import TimeSlice
from playground.checking.search.options import SearchOptions
from playground.protocol import Map
from playground.search import Faults, search
from playground.session.session import Session
from playground.testing import fuzz as fuzz_in_library

PAXOS = "consensus.paxos"
SMALL = {"acceptors": 1, "proposers": 1}
UNKNOWN = "Unknown whether the change Mine is safe: "

RELABELS_VOTE = """
class Mine(Acceptor):
    def recover(self):
        if self.accepted:
            self.accepted = (self.promised, self.accepted[1])
"""

FORGETS_PROMISE = """
class Mine(Acceptor):
    promised: Ballot = NONE
"""

SKIPS_ROUND = """
class Mine(Proposer):
    def recover(self):
        self.round += 1
"""

RETRIES_TWICE = """
class Mine(Proposer):
    def retry(self):
        super().retry()
        super().retry()
"""

COUNTS_DUPLICATES = """
class Mine(Proposer):
    repeated: bool = False

    def on_promise(self, src, n, accepted):
        if src in self.promises:
            self.repeated = True
        super().on_promise(src, n, accepted)
"""

PICKS_VOTE = """
class Mine(Proposer):
    def highest_accepted_value(self):
        _, value = {}(filter(None, self.promises.values()), default=(self.n, self.value))
        return value
"""

DECIDES_EARLY = """
class Mine(Proposer):
    def on_accepted(self, src, n, value):
        if n == self.n and self.phase == "accept":
            self.phase = "done"
            self.send(Decide(self.value), to={self.pid, *self.learners})
"""


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def start(source: str, protocol: str = PAXOS, **setup: Any) -> Session:
    text = f"from protocols.{protocol} import *\n{dedent(source)}"
    Path("mine.py").write_text(text, encoding="utf-8")
    return Session(catalog.load("mine.py"), {"bug": "mine", **setup})


def search_within(session: Session, **bounds: Any) -> PortfolioOutcome:
    options = SearchOptions(asks=parse_inputs(session), given=frozenset(bounds))
    return check_protocol(session, replace(options, **bounds))


def read_headline(found: PortfolioOutcome) -> str:
    return describe_verdict(found, SCREEN)[0].text


def reach(session: Session) -> tuple[ReachingBounds, ChangeCoverage]:
    """Run the first slice of the searches that reach a change, which ends with their limits."""
    exercise = ChangeCoverage(session)
    options = SearchOptions(asks=parse_inputs(session), auto=True)
    searches = ReachingBounds(session, options, lambda _: None, Stopwatch(None), exercise)
    searches.run(TimeSlice(states=2_000))
    return searches, exercise


def test_a_change_to_recovery_is_searched_with_a_restart_of_its_role() -> None:
    searches, exercise = reach(start(SKIPS_ROUND))
    assert not exercise.missing and searches.needs_restarts
    assert all(each.bounds["crashes"] == {"proposer": 1} for each in searches.completed)
    assert [each.inputs for each in searches.completed][:2] == [0, 1]


def test_a_change_to_a_timer_is_searched_with_a_timeout_and_no_crash() -> None:
    searches, exercise = reach(start(RETRIES_TWICE, **SMALL))
    assert not exercise.missing and not searches.needs_restarts
    assert searches.completed[0].bounds == {"timers": 1}


def test_a_branch_for_repeated_messages_is_searched_with_one() -> None:
    searches, exercise = reach(start(COUNTS_DUPLICATES, acceptors=1, proposers=1))
    assert exercise.missing == {DIFFERENCE}  # it only sets a field of its own
    bounds = [each.bounds for each in searches.completed]
    assert any(each.get("duplicates") or each["timers"] for each in bounds)


def test_lines_that_run_without_making_a_difference_do_not_exercise_a_change() -> None:
    """With one proposal, the promise and the vote have the same ballot."""
    found = search_within(start(RELABELS_VOTE), timers=0, crashes=Map({"acceptor": 1}))
    gap = "no completed search had an event that the original handles differently."
    assert read_headline(found) == UNKNOWN + gap


def test_a_copy_of_the_original_needs_only_its_lines_to_run() -> None:
    source = """
    class Mine(Proposer):
        def abandon_ballot(self):
            self.phase = "idle"
    """
    assert not ChangeCoverage(start(source)).is_copy  # it copies the method of a more distant class
    found = search_within(start(PICKS_VOTE.format("max"), **SMALL), timers=0)
    assert read_headline(found).startswith("No violation found with the change Mine.")
    assert describe_verdict(found, SCREEN)[1].text.endswith("same code as the original.")
    assert found.report()["change"]["verdict"] == "not found"


def test_a_change_is_unknown_if_its_inputs_never_let_it_differ() -> None:
    found = search_within(start(PICKS_VOTE.format("min"), **SMALL), timers=1)
    gap = "no completed search had an event that the original handles differently."
    assert read_headline(found) == UNKNOWN + gap


def test_a_failed_lemma_within_given_bounds_leaves_the_change_unknown() -> None:
    found = search_within(start(DECIDES_EARLY), timers=0)
    text = " ".join(each.text for each in describe_verdict(found, SCREEN))
    assert text.startswith(f"{UNKNOWN}a lemma fails")


def test_a_lemma_that_fails_in_a_search_is_followed_to_a_broken_promise() -> None:
    session = start(DECIDES_EARLY)
    violations = search_within(session, timers=0).result.not_promised
    options = SearchOptions(asks=parse_inputs(session), auto=True)
    runs = follow_lemmas(session, options, lambda _: None, Stopwatch(None), violations)
    assert runs and runs.finding and runs.finding.property.name == "decision_agreement"
    assert runs.finding.minimal and runs.has_prefixes


def test_random_runs_of_a_safe_change_note_the_lemmas_that_fail() -> None:
    source = """
    def on_promise(self, src, n, accepted):
        if n == self.n and self.phase == "prepare":
            self.promises |= {src: accepted}
            if len(self.promises) == len(self.acceptors):
                super().on_promise(src, n, accepted)
    """
    session = start(DECIDES_EARLY + source.lstrip("\n"))
    runs = RandomRuns(fuzz(session, Scope(properties=("decision_agreement",)), Budget(inf, 1_500)))
    assert runs.result and not runs.result.violation
    assert "only_chosen" in [each.property.name for each in runs.list_broken_lemmas()]


def test_erasing_a_vote_on_recovery_is_a_bug_and_breaks_no_check() -> None:
    source = """
    class Mine(Acceptor):
        def recover(self):
            self.accepted = None
    """
    found = fuzz(start(source), Scope(restarts=True), Budget(inf, 20_000)).violation
    assert found and found.blame.bug and found.property.name == "decision_agreement"


def test_a_changed_field_is_unknown_without_a_step_that_it_affects() -> None:
    found = search_within(start(FORGETS_PROMISE, **SMALL), timers=0)
    gap = "no completed search had an event that the original handles differently."
    assert read_headline(found) == UNKNOWN + gap


def test_an_incomplete_search_exercises_nothing() -> None:
    session = start(SKIPS_ROUND)
    options = SearchOptions(asks=parse_inputs(session), crashes=1, given=frozenset({"states"}))
    found = check_protocol(session, options.with_bounds(states=300))
    assert read_headline(found) == f"{UNKNOWN}no search was completed."


def test_the_report_the_json_and_the_library_agree_on_unknown() -> None:
    found = search_within(start(SKIPS_ROUND, **SMALL), timers=0)
    headline = f"{UNKNOWN}no completed search executed 2 changed lines."
    assert read_headline(found) == headline
    change = json.loads(json.dumps(found.report()))["change"]
    assert (change["verdict"], change["exercised"]) == ("unknown", False)
    assert change["lines_never_run"][-1] == "mine.py:5 recover: self.round += 1"
    setup = {"bug": "mine", **SMALL}
    result = search("mine.py", faults=Faults(timers=0), setup=setup)
    assert result.headline == headline
    with pytest.warns(UserWarning, match=UNKNOWN):
        result.check()
    restart = Faults(timers=0, crashes=1, recoveries=1)
    exercised = search("mine.py", faults=restart, setup=setup).check()
    assert exercised.headline == "No violation found with the change Mine."


def test_random_runs_that_leave_out_a_line_of_the_change_are_unknown() -> None:
    source = """
    class Mine(Proposer):
        def lead(self):
            if self.round < 0:
                return
            super().lead()
    """
    start(source)
    result = fuzz_in_library("mine.py", 500, setup={"bug": "mine"})
    assert result.headline() == f"{UNKNOWN}no run executed 1 changed line."
    assert result.report()["change"]["verdict"] == "unknown"
    with pytest.warns(UserWarning, match=UNKNOWN):
        result.check()


def test_random_runs_carry_two_chosen_values_through_to_their_decisions() -> None:
    found = fuzz(start(FORGETS_PROMISE), Scope(), Budget(inf, 20_000)).violation
    assert found and found.blame.bug and found.property.name == "decision_agreement"


def test_erasing_an_estimate_on_recovery_breaks_no_check_of_the_synod() -> None:
    source = """
    class Mine(Process):
        def recover(self):
            self.estimate = None
    """
    session = start(source, "consensus.synod_ofcons")
    result = fuzz(session, Scope(restarts=True), Budget(inf, 4_000))
    assert result.violation or result.stopped == "steps"


@pytest.mark.slow
def test_frequent_restarts_expose_a_vote_that_takes_the_ballot_of_a_later_promise() -> None:
    found = fuzz(start(RELABELS_VOTE), Scope(restarts=True), Budget(inf, 120_000)).violation
    assert found and found.property.name == "decision_agreement"
