"""No report opens with "Complete" above a failure, or above a question that it has not tested."""

import runpy

import pytest

from playground.testing import Faults, fuzz, search
from tests.checking.fuzz.subjects import ADDER, WAVE, WAVE_PARTS

IDLE = "Unknown: the known bug no_incarnation was not seen to take effect within the bounds."

INITIATOR = "Unknown whether it is a bug that a run with a second initiator fails."


@pytest.fixture
def wave(tmp_path):
    (path := tmp_path / "greeting.py").write_text(WAVE.format(**WAVE_PARTS))
    return path


def test_a_known_bug_whose_code_never_ran_is_unknown(cli):
    ran = cli("search", "reliable_transport", "--set", "bug=no_incarnation", "--timers", "0")
    assert (ran.status, ran.out.splitlines()[0]) == (0, IDLE)
    assert "Next: playground search rt_restart_no_incarnation --until 2" in ran.out
    result = search("reliable_transport", faults=Faults(timers=0), setup={"bug": "no_incarnation"})
    assert (result.outcome, result.headline) == ("unknown", IDLE)
    with pytest.warns(UserWarning, match="known bug"):
        result.check()


def test_a_known_bug_that_only_reorders_its_effects_has_taken_effect():
    setup = {"bug": "vote_before_log", "participants": 2}
    assert search("two_phase_commit", faults=Faults(timers=0), setup=setup).complete


@pytest.mark.parametrize("command", ["search", "search --auto", "fuzz --steps 1000"])
@pytest.mark.usefixtures("brief_auto")
def test_a_failure_with_a_second_initiator_opens_the_report(cli, wave, command):
    ran = cli(*command.split(), wave)
    assert (ran.status, ran.out.splitlines()[0]) == (0, INITIATOR)


@pytest.mark.usefixtures("brief_auto")
def test_the_library_warns_of_a_second_initiator(wave):
    for result in (search(wave, auto=True), fuzz(wave, 1_000)):
        with pytest.warns(UserWarning, match=INITIATOR):
            result.check()


def test_the_only_initiator_can_be_named(cli, wave):
    assert cli("search", wave, "--ask", "p1 Start").out.startswith("Complete")


@pytest.mark.usefixtures("brief_auto")
def test_a_goal_that_further_requests_break_keeps_a_search_from_being_complete(cli, tmp_path):
    source = ADDER.format(goal="3 in s.totals", capacity=99, links=(), lasting="")
    (path := tmp_path / "adder.py").write_text(source)
    first = cli("search", path, "--auto").out.splitlines()[0]
    assert (
        first == "No violation found with the workload: further requests make the goal done fail."
    )


def test_a_search_calls_a_bug_what_why_does(cli, tmp_path):
    """Its run has a silent traitor, which the model excludes and the violation does not need."""
    command = ("search", "paxos", "--set", "bug=decide_on_accept", "--corrupt", "p2")
    ran = cli(*command, "--save", tmp_path / "run.toml")
    assert "BUG: it also fails without" in ran.out and "Not a bug" not in ran.out
    assert "BUG: it also fails without" in cli("why", tmp_path / "run.toml").out
    cli(*command, "--save", tmp_path / "test_run.py")
    saved = runpy.run_path(str(tmp_path / "test_run.py"))
    with pytest.raises(AssertionError, match="BUG"):
        saved["test_only_chosen_survives_this_run"]()
