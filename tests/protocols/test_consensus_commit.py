"""Facts about commit by one consensus: what it costs, and that nobody has to wait."""

import pytest

from playground.search import Faults
from playground.session.state import cost
from protocols.commit import consensus_commit
from tests.helpers import played
from tests.protocols.searches import search

NAME = "commit/consensus_commit"


@pytest.mark.parametrize("n", [1, 2, 3, 6])
@pytest.mark.parametrize("everybody", [False, True])
def test_the_votes_cost_more_if_everybody_hears_them(n: int, everybody: bool) -> None:
    setup = {"n": n, "everybody": everybody}
    spent = cost(played(NAME, "ask p1 Begin", "finish", setup=setup).state)
    assert spent["total"] == (n - 1) * (n + 6 if everybody else 7)
    assert spent["delays"] == (7 if n > 1 else 0)


def test_no_crash_and_no_impatience_breaks_a_property() -> None:
    faults = Faults(timers=1, crashes=1, crash_points=9)
    found = search(consensus_commit, None, faults, setup={"n": 2})
    found.check()
    assert found.states == 890


@pytest.mark.parametrize("crashed", ["p1", "p2", "p3"])
def test_all_others_decide_without_it(crashed: str) -> None:
    run = played(NAME, "ask p1 Begin", "run fifo 3", f"crash {crashed}", "finish")
    assert run.verdicts()["decided"] == "reached"


def test_one_veto_aborts_and_nobody_has_to_lose_patience() -> None:
    run = played(NAME, "ask p2 Refuse", "ask p1 Begin", "finish")
    assert {vars(site)["decided"] for site in run.world.nodes.values()} == {"abort"}
    assert not run.state.fired


def test_a_site_never_changes_its_vote() -> None:
    run = played(NAME, "ask p1 Begin", "duplicate m1", "deliver m1", "ask p2 Refuse", "deliver m1'")
    assert vars(run.world.nodes["p2"])["vote"] == "yes"


def test_if_all_crash_after_the_vote_they_still_decide() -> None:
    run = played(NAME, "ask p1 Begin", "deliver PREPARE p1>*")
    for line in ("crash {}", "recover {}"):
        for pid in ("p1", "p2", "p3"):
            run.execute(line.format(pid))
    run.execute("ask p1 Lock tx=T2")
    run.execute("finish")
    assert run.verdicts()["decided"] == "reached"
    assert "T2" not in str(run.state.last_outputs)
    run.execute("ask p1 Lock tx=T2")
    assert "T2" in str(run.state.last_outputs)


@pytest.mark.parametrize("name", ["consensus_commit", "spanner_style"])
def test_a_site_that_missed_everything_learns_of_the_abort(name):
    run = played(f"commit/{name}", "cut {p1,p2} | {p3}", "ask p1 Refuse", "ask p1 Begin")
    while "abort" not in str(run.state.last_outputs.get("p2")):
        assert run.state.step < 100
        run.execute("step")
    for line in ("drop * *>p3", "crash p1", "heal", "finish"):
        run.execute(line)
    assert (run.verdicts()["decided"], run.outside()) == ("reached", [])


@pytest.mark.parametrize("name", ["consensus_commit", "spanner_style"])
def test_a_transaction_without_any_vote_needs_another_begin(name: str) -> None:
    run = played(f"commit/{name}", "ask p1 Begin", "crash p1 after=0", "recover p1", "finish")
    assert run.verdicts()["decided"] != "reached"
    run.execute("ask p1 Begin")
    run.execute("finish")
    assert (run.verdicts()["decided"], run.outside()) == ("reached", [])
