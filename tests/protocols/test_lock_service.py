"""Facts about the lock service."""

import pytest

from playground.checking.model_checker.result import Bounds
from playground.protocol import Instant
from playground.protocol.detector import Appoint
from playground.session.state import cost
from playground.testing import BadInput, Faults
from protocols.coordination import lock_service as lk
from protocols.replication import multi_paxos
from tests.helpers import played, session
from tests.protocols.planting import list_failures, list_mechanisms
from tests.protocols.searches import search

NAME = "coordination/lock_service"


def test_no_short_run_gives_the_lock_to_two() -> None:
    asks = [("p1", Appoint("p1")), ("c1", lk.Lock()), ("c2", lk.Lock())]
    setup = {"n": 1, "term": Instant(6), "patience": Instant(4), "order": multi_paxos}
    faults, properties = Faults(until=Instant(10)), [lk.one_holder, lk.own_token]
    found = search(lk, properties, faults, Bounds(states=2_000), setup=setup, asks=asks)
    assert found.violation is None and found.states >= 2_000


def test_who_gives_the_lock_back_hands_it_on_at_once() -> None:
    run = played(NAME, "ask p1 Appoint who=p1", "ask c1 Lock", setup={"n": 1})
    for line in ("deliver KeepAlive c1>p1", "deliver Alive p1>c1", "ask c1 Unlock"):
        run.execute(line)
    for line in ("deliver KeepAlive c1>p1", "ask c2 Lock", "deliver KeepAlive c2>p1"):
        run.execute(line)
    run.execute("deliver Alive p1>c2")
    assert run.world.nodes["c2"].token == 2  # type: ignore[attr-defined]
    assert run.world.time is not None and run.world.time.now == 0


def test_a_closed_session_is_never_renewed() -> None:
    run = played(NAME, "ask p1 Appoint who=p1", "ask c1 Lock", setup={"n": 1, "patience": 15})
    for line in ("duplicate KeepAlive c1>p1", "hold m1'", "deliver m1", "advance 20"):
        run.execute(line)
    for line in (
        "fire p1 Silent session=(c1, 1)",
        "release m1'",
        "deliver m1'",
        "deliver Closed *",
    ):
        run.execute(line)
    server, client = run.world.nodes["p1"], run.world.nodes["c1"]
    assert (server.holder, client.session) == (None, 2)  # type: ignore[attr-defined]


def test_each_keepalive_costs_2_messages_more_than_the_log() -> None:
    run = played(NAME, "ask p1 Appoint who=p1", "ask c1 Lock", "finish", setup={"n": 1})
    assert cost(run.state)["total"] == 2


def test_a_client_must_be_heard_of_within_its_term() -> None:
    with pytest.raises(BadInput, match="0 < patience < term"):
        session(NAME, {"patience": 20})


def test_any_number_of_clients_may_crash_and_a_minority_of_the_servers() -> None:
    """Though the log below knows of no clients, and counts all nodes."""
    run = played(NAME, "crash c1", "crash c2", "crash p1")
    assert run.outside() == []
    run.execute("crash p2")
    assert run.outside() != []


def test_an_answer_to_an_old_session_does_not_grant_the_lock() -> None:
    run = played(
        NAME, "ask p1 Appoint who=p1", "ask c1 Lock", "deliver KeepAlive c1>p1", "crash c1",
        "advance 20", "fire p1 Silent session=(c1, 1)", "ask c2 Lock", "deliver KeepAlive c2>p1",
        "deliver Alive p1>c2", "recover c1", "ask c1 Lock", "deliver Alive p1>c1", setup={"n": 1},
    )  # fmt: skip
    assert (run.outside(), run.state.broken) == ([], ())


class ReportsNothing(lk.Client):
    def output(self, output):
        pass


class HidesTheLoss(lk.Client):
    def output(self, output):
        if not isinstance(output, lk.Lost):
            super().output(output)


class TakesAnyAnswer(lk.Client):
    def hear(self, src, session, number, token):
        super().hear(src, session, self.number, token)


class AsksOnce(lk.Client):
    def set_timer(self, timer, after=None):
        pass


class CountsDown(lk.Server):
    def answer(self, session, number):
        self.send(lk.Alive(session, number, 9 - self.token), to=session[0])


class NeverCloses(lk.Server):
    def set_timer(self, timer, after=None):
        pass


class NeverFrees(lk.Server):
    def free(self, session):
        pass


ASKED = "ask p1 Appoint who=p1; ask c1 Lock; deliver KeepAlive c1>p1"
HELD = f"{ASKED}; deliver Alive p1>c1"
HANDED_ON = f"{HELD}; ask c1 Unlock; deliver KeepAlive c1>p1; ask c2 Lock; deliver *; deliver *"
SILENT = f"{HELD}; crash c1; advance 20; fire p1 Silent session=(c1, 1)"


@pytest.mark.parametrize(
    ("wrong", "script", "name"),
    [
        (ReportsNothing, HELD, "outputs_faithful"),
        (HidesTheLoss, f"{HELD}; advance 20; fire c1 Over", "outputs_faithful"),
        (CountsDown, HANDED_ON, "tokens_grow"),
        (TakesAnyAnswer, f"{ASKED}; ask c1 Lock; deliver Alive p1>c1", "sessions_follow_renewals"),
        (AsksOnce, ASKED, "sessions_follow_renewals"),
        (NeverCloses, ASKED, "sessions_follow_renewals"),
        (NeverFrees, SILENT, "sessions_follow_renewals"),
    ],
)
def test_a_planted_mistake_is_noticed(wrong, script, name) -> None:
    assert list_failures(NAME, wrong, script, n=1) == {name}


def test_the_checks_of_the_mechanism_spare_another_design():
    script = "ask c1 Lock"
    assert "sessions_follow_renewals" in list_mechanisms("lock_service", AsksOnce, script)
