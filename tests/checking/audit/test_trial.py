"""The trial runs are repeatable, cover the model's faults, and survive any handler."""

import pytest

from playground.checking.audit.trial import MAX_STEPS, make_trial
from playground.core import Envelope, Forge
from playground.session.session import Session
from playground.testing import load
from tests.checking.audit.doorman import open_doorman


def test_a_trial_is_repeatable_and_leaves_the_session_alone():
    session = Session(load("raft"))
    state = session.state
    trial = make_trial(session)
    assert trial.worlds[0] == state.world and len(trial.worlds) == MAX_STEPS
    assert make_trial(session).worlds == trial.worlds
    assert session.state is state and session.transcript == []


@pytest.mark.parametrize(
    ("model", "expected"),
    [
        ("", {"timer"}),
        ("groups={Doorman: 1}", {"timer", "recovery"}),
        ("groups={Doorman: 1}, recovery=False", {"timer"}),
        ("links=('duplicating',)", {"timer", "duplicate"}),
    ],
)
def test_a_trial_has_the_faults_of_the_model(tmp_path, model, expected):
    members = """knocks: int = 0
def recover(self): SEEN.add("recovery")
@upon(Doze)
def doze(self): SEEN.add("timer")"""
    handler = "self.set_timer(Doze())\nself.knocks += 1\nif self.knocks > 2: SEEN.add('duplicate')"
    session = open_doorman(tmp_path, "SEEN = set()", handler, members, model)
    make_trial(session)
    assert expected == session.protocol.module.SEEN


def test_a_trial_delivers_the_forgeries_that_it_is_given(tmp_path):
    session = open_doorman(tmp_path, model="byzantine=1, auth='sig'")
    forgery = Forge(Envelope("d", "b", session.protocol.module.Welcome()))
    worlds = make_trial(session, faults=[forgery]).worlds
    assert any(world.nodes["a"].is_in and world.nodes["b"].is_in for world in worlds)


@pytest.mark.parametrize("handler", ["1 / 0", "raise SystemExit", "while src:\n    src += ''"])
def test_a_handler_that_fails_or_loops_only_shortens_the_trial(tmp_path, handler):
    worlds = make_trial(open_doorman(tmp_path, handler=handler)).worlds
    assert len(worlds) > 1 and not any(world.nodes["d"].admitted for world in worlds)
