"""Each claim of `why` about a random run comes true when it is carried out in a fresh session."""

from dataclasses import replace
from functools import cache

import pytest

from playground.catalog.catalog import load, names
from playground.session.verdicts import FAILURES, run_to_end
from playground.views.violation import find_violation
from playground.why import Answer, answer_why, explain
from tests.sweeps import is_core, sweep
from tests.why.claims import list_false_answers, list_false_claims
from tests.why.explanations import lesson
from tests.why.first_faults import list_fates
from tests.why.random_runs import list_runs, make_duel
from tests.why.replay_claims import Keyboard, check_comparison, check_comparisons
from tests.why.student_runs import draw_commands, play_commands, play_twin


def assert_explained_truthfully(label, session):
    found, verdicts = explain(session), session.verdicts()
    failed = [name for name, verdict in verdicts.items() if verdict in FAILURES]
    assert bool(failed) == bool(found and not found.ended), label
    if violation := find_violation(session.state):
        assert (found.failed.name, found.step) == (violation.property, violation.step), label
    elif failed:
        assert found.failed.name in failed, label
    if found:
        assert list_false_claims(session, found) == [], label


@pytest.mark.parametrize("name", sweep(names(), also="buffers to_broadcast universal_construction"))
def test_claims_about_a_few_random_runs_are_true(name):
    for label, session in list_runs(name, range(2)):
        assert_explained_truthfully(label, session)


@pytest.mark.slow
@pytest.mark.parametrize("name", names())
def test_claims_about_many_random_runs_are_true(name):
    for label, session in list_runs(name, range(2, 20 if is_core(name) else 8)):
        assert_explained_truthfully(label, session)


@pytest.mark.slow
@pytest.mark.parametrize("name", names())
def test_claims_about_runs_with_steady_timeouts_are_true(name):
    for seed in range(4):
        assert_explained_truthfully(seed, make_duel(load(name), seed))


def assert_answered_truthfully(name, commands):
    session = play_commands(name, commands)
    answer = run_to_end(answer_why(session))
    assert list_false_answers(session, answer, play_twin(name, commands)) == [], commands
    if answer.found:
        assert list_false_claims(session, answer.found) == [], commands


@pytest.mark.parametrize("name", sweep(names(), also="bully reliable_broadcast token_mutex"))
def test_the_answers_to_a_few_students_are_true(name):
    for seed in range(8):
        assert_answered_truthfully(name, draw_commands(name, seed))


@pytest.mark.slow
@pytest.mark.parametrize("name", names())
def test_the_answers_to_many_students_are_true(name):
    for seed in range(8, 40 if is_core(name) else 16):
        assert_answered_truthfully(name, draw_commands(name, seed))


@pytest.mark.parametrize(
    ("name", "commands"),
    [
        ("two_phase_commit", "cut {p2} | {c,p1,p3}; heal; drop Prepare c>p3; F"),
        ("two_phase_commit", "run live 3; crash c; recover c; F"),
        ("bully", "F; crash p3; ask p1 Elect; F; recover p3; F"),
        ("reliable_broadcast", "cut {p1} | {p2,p3}; ask p2 Broadcast m=b; heal; F"),
        ("reliable_broadcast", "drop RB p1>p2; ask p2 Broadcast m=b; F"),
    ],
)
def test_the_answer_is_true_after_a_repair_or_an_idle_fault(name, commands):
    assert_answered_truthfully(name, commands.split("; "))


def assert_replays_are_real(protocols, seeds, least):
    """The keys are inferred, and `enter` need not take the oldest message, so a few differ."""
    runs = ((name, draw_commands(name, seed)) for name in protocols for seed in seeds)
    claims = [claim for run in runs for claim in check_comparisons(*run)]
    false = [claim for claim in claims if not claim.is_true]
    assert {claim.kind for claim in claims} == {"same results", "other results"}
    assert len(claims) >= least and len(false) <= len(claims) // 50, false


def test_a_few_replays_have_the_results_of_real_play():
    assert_replays_are_real(["paxos", "raft", "two_phase_commit", "pbft", "bully"], range(16), 50)


@pytest.mark.slow
def test_many_replays_have_the_results_of_real_play():
    assert_replays_are_real(names(), range(6), 400)


def test_the_checker_notices_a_false_comparison():
    played = Keyboard("two_phase_commit", ["drop Prepare c>p1", "F"])
    twin = Keyboard("two_phase_commit", ["F"])
    [fate] = list_fates(played.session)
    assert check_comparison(fate.comparison, played, twin).is_true
    assert not check_comparison(fate.comparison, played, played).is_true
    same = fate.comparison._replace(extra=[], lacking=[])
    assert not check_comparison(same, played, twin).is_true


def shift_first_fact(found):
    return {"facts": [found.facts[0]._replace(step=found.facts[0].step + 1), *found.facts[1:]]}


def name_another_victim(found):
    first, second = found.preemptions
    return {"preemptions": [first._replace(victim="a1"), second]}


@cache
def explain_once(name):
    session = lesson(name)
    return session, explain(session)


@pytest.mark.parametrize(
    ("name", "falsify", "kind"),
    [
        ("rf_figure8", shift_first_fact, "observation fact"),
        ("rf_figure8", lambda found: {"needed": found.needed[1:]}, "needed faults suffice"),
        ("rf_figure8", lambda found: {"needed": found.faults}, "fault is needed"),
        ("rf_figure8", lambda found: {"needed": []}, "needs no fault"),
        ("rf_figure8", lambda found: {"faults": [], "needed": []}, "no faults"),
        ("rf_figure8", lambda found: {"bug": found.bug._replace(steps=(29,))}, "decisive step"),
        ("rf_figure8", lambda f: {"bug": f.bug._replace(steps=())}, "correct code fails too"),
        ("rf_figure8", lambda found: {"step": found.step - 1, "facts": []}, "verdict"),
        (
            "of_forgotten_ballot",
            lambda found: {"lost": [found.lost[0]._replace(fields=(("ballot", 0),))]},
            "state must survive",
        ),
        ("rf_figure8", lambda f: {"alternatives": [f.needed[:1]]}, "needed faults suffice"),
        ("px_duel", lambda found: {"cycle": found.cycle[5:]}, "cycle"),
        ("px_duel", lambda found: {"escapes": found.escapes + 1}, "fair schedule"),
        ("px_duel", name_another_victim, "preemption"),
    ],
)
def test_the_checker_notices_a_false_claim(name, falsify, kind):
    session, found = explain_once(name)
    falsified = replace(found, **falsify(found))
    assert kind in {claim.kind for claim in list_false_claims(session, falsified)}


@pytest.mark.parametrize(
    ("name", "commands", "kind"),
    [
        ("two_phase_commit", "cut {p2} | {c,p1,p3}; heal; drop Prepare c>p3; F", "fault count"),
        ("two_phase_commit", "run live 3; crash c; recover c; F", "changed decision"),
    ],
)
def test_the_checker_notices_an_answer_that_stops_at_an_ended_block(name, commands, kind):
    session, twin = play_commands(name, commands.split("; ")), play_twin(name, commands.split("; "))
    claims = list_false_answers(session, Answer(explain(session)), twin)
    assert kind in {claim.kind for claim in claims}
