"""Facts about primary-backup: one replica too many is enough, as long as nobody is mistaken."""

from typing import Any

import pytest

from playground.protocol import Input, Instant
from playground.protocol.detector import Accuse
from playground.protocol.logs import Submit
from playground.search import Faults
from playground.session.schedule import FairSchedule
from playground.session.state import cost
from playground.session.verdicts import bugs, is_guaranteed
from playground.testing import fuzz, load
from playground.text.errors import BadInput
from protocols.replication import primary_backup
from tests.helpers import played, session
from tests.protocols.planting import notice
from tests.protocols.searches import search
from tests.readability import card, make_scene

NAME = "replication/primary_backup"
YOU = {"detector": "detectors/scripted"}

A: tuple[str, Input] = ("p1", Submit("A"))
CRASH = Faults(crashes=1, crash_points=9, until=Instant(16))


@pytest.mark.parametrize(
    ("options", "states"),
    [
        pytest.param({"n": 2}, 1_272, id="a detector"),
        pytest.param({"n": 2, "lease": 10}, 28_919, id="a lease", marks=pytest.mark.slow),
    ],
)
def test_no_run_with_a_crash_breaks_a_property(options: dict[str, Any], states: int) -> None:
    found = search(primary_backup, None, CRASH, setup=options, asks=[A])
    found.check()
    assert found.states == states


def test_with_suspicions_that_are_right_all_but_one_may_crash() -> None:
    run = played(NAME, "ask p1 Submit command=A", "finish", setup={"n": 4, **YOU})
    for dead in ("p1", "p3", "p2"):
        run.execute(f"crash {dead}")
        run.execute("ask p4 Submit command=" + dead)
        run.execute("finish")
    assert run.state.broken == () and run.outside() == []
    log = vars(run.world.nodes["p4"])
    assert log["primary"] == "p4" and log["log"][1] == "A" and log["done"] == len(log["log"])


def test_one_wrong_suspicion_makes_two_primaries() -> None:
    found = search(primary_backup, [primary_backup.one_primary], Faults(),
                   setup={"n": 2, **YOU}, asks=[("p2", Accuse("p1"))])  # fmt: skip
    assert found.violation is not None


@pytest.mark.parametrize("n", [1, 2, 3, 5, 7])
def test_a_command_costs_2n_minus_2_messages_and_2_delays(n: int) -> None:
    run = played(NAME, "ask p1 Submit command=A", setup={"n": n, **YOU})
    run.run(FairSchedule(), 2 * (n - 1))
    costs = cost(run.state)
    assert costs["messages"].get("Done", 0) == n - 1
    assert costs["total"] - (n - 1) == 2 * (n - 1)
    assert (costs["first_decision"], costs["stable_writes"]) == (2 if n > 1 else 0, n)


def test_a_backup_passes_on_what_it_is_asked_for() -> None:
    run = played(NAME, "ask p2 Submit command=A", "finish", setup=YOU)
    assert {vars(replica)["done"] for replica in run.world.nodes.values()} == {1}


def test_a_lease_is_for_two() -> None:
    with pytest.raises(BadInput, match="a lease needs n=2"):
        session(NAME, {"n": 3, "lease": 10})


def test_a_backup_that_has_missed_a_command_does_not_confirm_the_next_one() -> None:
    run = played(NAME, "ask p1 Submit command=A", "drop Update p1>p2", "ask p1 Submit command=B",
                 "finish", setup={"n": 2, **YOU})  # fmt: skip
    primary, backup = run.world.nodes.values()
    assert (len(vars(primary)["log"]), vars(primary)["done"], vars(backup)["log"]) == (2, 0, {})


def test_a_backup_that_suspects_the_primary_renews_no_lease() -> None:
    late = "advance 16", "fire p2 detector.Check of=p1", "deliver Renew p1>p2"
    run = played(NAME, *late, setup={"n": 2, "lease": 20})
    assert "Promised" not in cost(run.state)["messages"]


def test_successive_primaries_never_share_an_epoch():
    second = "crash p1", "suspect p2 p1", "deliver TakeOver p2>p4", "crash p2"
    third = "suspect p3 p1", "suspect p3 p2", "ask p3 Submit command=B"
    early = "ask p1 Submit command=X", "deliver Update p1>p3"
    setup = {"n": 4, "detector": "detectors/scripted"}
    run = played("replication/primary_backup", *early, *second, *third, "finish", setup=setup)
    assert run.outside() == []
    assert run.world.nodes["p4"].log == run.world.nodes["p3"].log


def test_the_late_takeover_of_a_crashed_primary_does_not_stop_failover():
    second = "crash p1", "suspect p2 p1", "crash p2", "suspect p4 p1", "suspect p4 p2"
    late = "deliver TakeOver p2>p4", "crash p3", "suspect p4 p3"
    setup = {"n": 4, "detector": "detectors/scripted"}
    run = played("replication/primary_backup", *second, *late, setup=setup)
    assert run.world.nodes["p4"].primary == "p4"


def test_with_a_lease_a_crash_of_the_backup_stops_the_primary_as_the_model_admits() -> None:
    stopped = "crash p2", "ask p1 Submit command=A", "run live 100"
    leased = played(NAME, *stopped, setup={"n": 2, "lease": 10})
    assert vars(leased.world.nodes["p1"])["done"] == 0 and leased.outside() == []
    assert not is_guaranteed(leased.world.rules.model, primary_backup.committed)
    plain = played(NAME, *stopped, setup={"n": 2})
    assert vars(plain.world.nodes["p1"])["done"] == 1
    assert is_guaranteed(plain.world.rules.model, primary_backup.committed)


# ---- planted mistakes


class TakesOverAtOnce(primary_backup.Leased):
    def take_over(self):
        primary_backup.Replica.take_over(self)


def test_a_takeover_before_the_lease_ends_is_a_bug_even_if_messages_are_late() -> None:
    script = "deliver * *>*; deliver * *>*; cut {p1} | {p2}; advance 15; fire p2 Check of=p1"
    assert "lease_exclusive" in notice(NAME, TakesOverAtOnce, script, n=2, lease=20)
    assert "synchrony" not in primary_backup.lease_exclusive.needs


def test_with_a_lease_false_suspicions_are_inside_the_model() -> None:
    setup = {"n": 2, "lease": 20, **YOU}
    assert {"one_primary", "nothing_lost"} <= {
        *fuzz(load(NAME), 1_000, setup=setup).check().checked
    }
    script = "deliver * *>*", "deliver * *>*", "suspect p1 p2", "suspect p2 p1"
    run = played(
        NAME,
        *script,
        "ask p1 Submit command=A",
        "run live 30",
        setup={**setup, "bug": "go_on_alone"},
    )
    assert "nothing_lost" in [broken.property for broken in bugs(run.state, run.properties)]


@pytest.mark.parametrize("detector", ["eventually_perfect", "omega", "recovery_notice"])
def test_an_unsuitable_detector_is_no_bug_of_primary_backup(detector) -> None:
    fuzz(load(NAME), 1_000, setup={"n": 2, "detector": f"detectors/{detector}"}).check()


def test_a_backup_shows_the_lease_while_it_waits_to_take_over() -> None:
    script = ["crash p1", "drop * *>*", "advance 15", "fire p2 Check of=p1"]
    scene = make_scene(played(NAME, *script, setup={"n": 2, "lease": 20}).state)
    [view] = [view for view in scene.views if view.pid == "p2"]
    text = " ".join(card(scene, view, 40))
    assert "until 20" in text
