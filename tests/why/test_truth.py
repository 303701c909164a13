"""Each claim of `why` about a random run comes true when it is carried out in a fresh session."""

from __future__ import annotations

from dataclasses import replace
from functools import cache

import pytest

from playground.catalog.catalog import load, names
from playground.session.verdicts import FAILURES
from playground.views.violation import find_violation
from playground.why import explain
from tests.sweeps import is_core, sweep
from tests.why.claims import list_false_claims
from tests.why.explanations import lesson
from tests.why.random_runs import list_runs, make_duel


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
