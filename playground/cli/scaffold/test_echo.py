"""Tests of Echo. Run them with `python -m pytest`.

To look for a new bug, run `playground search ./echo.py --auto`. If you add `--save test_bug.py`,
a bug that it finds becomes another test.
"""

from playground.testing import Faults, fuzz, load, replay, search, simulate

PROTOCOL = load("echo.py", __file__)


def test_without_failures_it_costs_two_messages_and_two_delays() -> None:
    run = simulate(PROTOCOL)
    assert run.verdicts() == {"validity": {"holds": 1}, "termination": {"reached": 1}}
    assert (run.cost()["total"], run.cost()["delays"]) == (2, 2)


def test_a_lost_reply_leaves_the_client_waiting() -> None:
    run = replay(PROTOCOL, ["ask c1 Submit text=hi", "deliver Request c1>s", "drop Reply s>c1"])
    assert run.refused is None
    assert (run.nodes["c1"].payload, run.nodes["c1"].result) == ("hi", None)


def test_no_run_with_two_faults_breaks_anything() -> None:
    search(PROTOCOL, faults=Faults(drops=1, duplicates=1, timers=2)).check()


def test_fuzzing_finds_no_bug() -> None:
    fuzz(PROTOCOL, steps=5_000).check()


def test_a_reply_arrives_despite_losses_and_duplicates() -> None:
    runs = simulate(PROTOCOL, 20, setup={"clients": 2}, schedule="random", loss=0.3, duplicate=0.3)
    assert runs.violations == []
    assert runs.verdicts()["termination"] == {"reached": 20}
