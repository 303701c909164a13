"""Exam questions of the form "one line changes; is the protocol still safe?".

They are restated from the exams of MIT 6.824/6.5840 and from Diego Ongaro's Raft and Paxos quizzes.
The time limit is out of reach, so budgets of states and a seed decide the results.
"""

import re
from dataclasses import replace
from inspect import getsource, isfunction
from math import inf
from pathlib import Path
from textwrap import dedent
from typing import Any

import pytest

from playground.catalog import catalog, scenario
from playground.checking.findings.lemmas import list_promises
from playground.checking.findings.syntax import SHELL
from playground.checking.fuzz.campaign import Budget, fuzz
from playground.checking.fuzz.planning import Scope
from playground.checking.inputs import parse_inputs
from playground.checking.portfolio import auto
from playground.checking.portfolio.check import check_protocol
from playground.checking.portfolio.outcome import PortfolioOutcome
from playground.checking.portfolio.report import describe_verdict
from playground.checking.search.options import SearchOptions
from playground.notation.grammar import parse
from playground.protocol.consensus import decisions
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.why import explain

PAXOS = "from protocols.consensus.paxos import *\n"
RAFT = "from protocols.replication.raft import *\n"
RIVALS = ["p1 Propose value=A", "p2 Propose value=B"]

FORGETS_VOTE = """
class Mine(BasicServer):
    def recover(self):
        self.voted_for = None
        super().recover()
"""

REORDERED = """
class Mine(Acceptor):
    def promise(self, src, n):
        if n[::-1] >= self.promised[::-1]:
            self.promised = n
            self.send(Promise(n, self.accepted), to=src)
        else:
            self.send(PrepareRefused(n, self.promised), to=src)

    def accept(self, src, n, value):
        if n[::-1] >= self.promised[::-1]:
            self.promised = n
            self.accepted = (n, value)
            self.send(Accepted(n, value), to=src)
        else:
            self.send(AcceptRefused(n, self.promised), to=src)

class Latest(Proposer):
    def highest_accepted_value(self):
        reported = filter(None, self.promises.values())
        return max(reported, default=(self.n, self.value), key=lambda p: p[0][::-1])[1]
"""


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def start(head: str, source: str, **setup: Any) -> Session:
    Path("mine.py").write_text(head + dedent(source), encoding="utf-8")
    return Session(catalog.load("mine.py"), {"bug": "mine", **setup})


def search(session: Session, asks: list[str] | None = None, **bounds: Any) -> PortfolioOutcome:
    """Search as the command does, with a limit that no machine reaches."""
    given = frozenset({"time", *bounds, *(["ask"] if asks else [])})
    options = SearchOptions(asks=parse_inputs(session, asks or ()), given=given)
    return check_protocol(session, replace(options, **bounds).with_bounds(seconds=3600))


def read_answer(found: PortfolioOutcome) -> tuple[str, str]:
    """Return the violated property, and the original rule at the decisive step."""
    explanation = (found.finding or found.search).counterexample.explanation
    assert explanation and explanation.bug and explanation.bug.rule and explanation.bug.rule.right
    assert found.result.violation
    return found.result.violation.property.name, explanation.bug.rule.right.name


def read_verdict(found: PortfolioOutcome) -> str:
    return "\n".join(sentence.text for sentence in describe_verdict(found, SHELL))


@pytest.mark.slow
def test_a_proposer_that_adopts_any_reported_value_replaces_a_chosen_one() -> None:
    """MIT: a proposer takes some value from its promises, not that of the highest ballot."""
    source = """
    class Mine(Proposer):
        def highest_accepted_value(self):
            return min(filter(None, self.promises.values()), default=(self.n, self.value))[1]
    """
    found = search(start(PAXOS, source))
    assert read_answer(found) == ("decision_agreement", "BasicProposer.highest_accepted_value")


def test_a_server_that_forgets_its_vote_elects_two_leaders_in_a_term() -> None:
    """Ongaro: a Raft server does not keep its vote across a restart."""
    found = search(start(RAFT, FORGETS_VOTE))
    assert read_answer(found) == ("one_leader_per_term", "BasicServer.recover")
    assert len(found.actions) == 8


def test_a_proposer_that_ignores_reported_values_gets_two_decided() -> None:
    """MIT: a proposer always proposes its own value. The lemma P2c fails earlier."""
    source = """
    class Mine(Proposer):
        def highest_accepted_value(self):
            return self.value
    """
    found = search(start(PAXOS, source, acceptors=1))
    assert read_answer(found) == ("decision_agreement", "BasicProposer.highest_accepted_value")
    Path("found.toml").write_text(found.format_file(Path("found.toml")), "utf-8")
    playback = Playback(scenario.load(Path("found.toml")))
    assert all(each.ok for played in playback.play() for each in played.expectations)
    explanation = explain(playback.session)
    assert explanation and explanation.to_json()["property"] == "decision_agreement"


def test_ballots_may_be_ordered_by_proposer_and_then_by_round() -> None:
    """Ongaro: the proposer's name is the more significant part of a ballot."""
    session = start(PAXOS, REORDERED, bug="mine+latest", acceptors=2)
    found = search(session, [*RIVALS, "p1 Propose value=C"], timers=0)
    assert found.result.complete
    # It keeps every promise, but the lemma of the original proof states the old order.
    doubt = "Unknown whether the changes Mine and Latest are safe: a lemma fails."
    assert read_verdict(found).startswith(doubt)


def test_a_broken_lemma_is_no_bug() -> None:
    """With two acceptors, one promise meets every majority that can accept."""
    source = """
    class Mine(Proposer):
        def on_promise(self, src, n, accepted):
            super().on_promise("a1", n, accepted)
            super().on_promise("a2", n, accepted)
    """
    found = search(start(PAXOS, source, acceptors=2), RIVALS, timers=0)
    assert found.result.complete
    assert read_verdict(found).startswith("Unknown whether the change Mine is safe: a lemma fails")
    assert '"Safe proposals (P2c)" is violated after 3 events' in read_verdict(found)
    assert "Assumed: 4 nodes;" in read_verdict(found)


def start_with_quorums(promises: int, accepts: int) -> Session:
    """Start Paxos with two acceptors, and quorums of these sizes."""
    source = f"""
    class Mine(Proposer):
        def on_promise(self, src, n, accepted):
            for each in {"self.acceptors" if promises == 1 else "[src]"}:
                super().on_promise(each, n, accepted)

        def on_accepted(self, src, n, value):
            for each in {"self.acceptors" if accepts == 1 else "[src]"}:
                super().on_accepted(each, n, value)
    """
    return start(PAXOS, source, acceptors=2)


def test_quorums_that_intersect_are_no_bug() -> None:
    session = start_with_quorums(promises=2, accepts=1)
    found = search(session, RIVALS, timers=0)
    assert found.result.complete
    assert read_verdict(found).startswith("Unknown whether the change Mine is safe: a lemma fails")
    assert fuzz(session, Scope(), Budget(inf, 3_000)).violation is None


def test_a_quorum_of_all_acceptors_may_wait_for_one_that_is_down() -> None:
    source = """
    class Mine(Proposer):
        def on_promise(self, src, n, accepted):
            if n == self.n and self.phase == "prepare":
                self.promises |= {src: accepted}
                if len(self.promises) == len(self.acceptors):
                    super().on_promise(src, n, accepted)
    """
    session = start(PAXOS, source)
    session.do(parse("crash a1"))
    assert fuzz(session, Scope(), Budget(inf, 3_000)).violation is None


def test_quorums_that_do_not_intersect_let_nodes_decide_differently() -> None:
    found = search(start_with_quorums(promises=1, accepts=1), RIVALS, timers=0)
    assert found.search.bug
    assert {each.value for _, each in found.search.replay().world.seen(decisions)} == {"A", "B"}


def test_a_change_must_decide_a_proposed_value() -> None:
    source = """
    class Mine(Proposer):
        def highest_accepted_value(self):
            return "Z"
    """
    found = search(start(PAXOS, source, acceptors=1), RIVALS[:1], timers=0)
    assert read_answer(found)[0] == "decision_validity"


def test_only_a_change_has_the_promises_about_decisions() -> None:
    changed = start_with_quorums(promises=2, accepts=1)
    original = Session(changed.protocol)
    added = {p.name for p in changed.properties} - {p.name for p in original.properties}
    assert added == {"decision_agreement", "decision_validity"}
    assert "agreement" in list_promises(original)
    assert "agreement" not in list_promises(changed)


def test_no_promise_to_a_change_counts_a_majority() -> None:
    def list_names(function: Any, depth: int = 3) -> set[str]:
        if not (isfunction(function) and depth):
            return set()
        names = set(re.findall(r"(\w+)\(", getsource(function)))
        return names.union(*(list_names(function.__globals__.get(n), depth - 1) for n in names))

    for name in catalog.names():
        for p in catalog.load(name).properties:
            if not p.lemma and p.instead is None:
                assert not list_names(p.check) & {"majority", "is_majority"}, (name, p.name)


def test_a_search_that_never_runs_the_change_is_unknown() -> None:
    verdict = read_verdict(search(start(RAFT, FORGETS_VOTE), timers=0))
    assert verdict.startswith("Unknown whether the change Mine is safe: no completed search")
    assert "mine.py:5 recover: self.voted_for = None" in verdict


def test_committing_old_terms_is_found_from_the_lesson_of_figure_8() -> None:
    source = """
    class Mine(BasicServer):
        def advance_commit_index(self):
            self.commit(max(filter(self.is_stored, self.log), default=0))
    """
    found = search(start(RAFT, source))
    assert read_answer(found) == ("leaders_have_it_all", "BasicServer.advance_commit_index")
    assert "of the lesson rf_figure8, with its set-up noop=false" in read_verdict(found)


@pytest.mark.parametrize(
    ("needed", "verdict"),
    [(0, "No violation found with the change"), (inf, "Unknown whether the change")],
)
def test_a_missed_goal_says_whether_safety_was_checked(monkeypatch, needed, verdict) -> None:
    source = """
    class Mine(Acceptor):
        def accept(self, src, n, value):
            pass
    """
    monkeypatch.setattr(auto, "MIN_SAFETY_SECONDS", needed)
    session = start(PAXOS, source, acceptors=1, proposers=1)
    options = SearchOptions(given=frozenset({"time"})).with_bounds(seconds=3600)
    assert verdict in read_verdict(check_protocol(session, options))
