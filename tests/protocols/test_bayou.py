"""Facts about Bayou."""

import pytest

from playground.catalog.catalog import load
from playground.checking.model_checker.faults import Faults
from playground.protocol import Map, Pid, upon
from playground.session.schedule import Odds
from playground.session.simulate import Plan, simulate
from protocols.available import bayou
from protocols.available.bayou import Book, Booked, Look, Move, Server
from tests.helpers import played
from tests.protocols.planting import play_planted
from tests.protocols.searches import search

NAME = "available/bayou"
FILE = load(NAME)


@pytest.mark.parametrize(
    ("servers", "faults"),
    [(2, Faults(crashes=1, recoveries=1, duplicates=1, timers=2)), (3, Faults(timers=2))],
)
def test_logs_and_calendars_agree_whatever_happens(servers: int, faults: Faults) -> None:
    found = search(FILE.module, faults=faults, setup={"servers": servers})
    found.check()
    assert found.complete


def test_in_the_end_all_hold_the_same_and_it_is_final() -> None:
    odds = Odds(loss=0.3, duplicate=0.1, crashes=2, recover=0.9)
    runs = simulate(Plan(FILE, {"servers": 3}, policy="random", odds=odds), runs=6)
    assert not runs.violations and set(runs.verdicts()["agreed"]) <= {"reached", "blocked"}
    alone = simulate(Plan(FILE, {"servers": 3}, policy="random", odds=Odds(loss=0.3)), runs=6)
    assert alone.verdicts()["agreed"] == {"reached": 6}


def server(run: object, pid: Pid) -> Server:
    node = run.world.nodes[pid]  # type: ignore[attr-defined]
    assert isinstance(node, Server)
    return node


def test_a_booking_made_after_another_was_seen_is_later() -> None:
    """So an effect is never put before its cause."""
    script = ["ask s1 Book who=Ann hours=(10,)", "fire s2 Meet other=s1", "deliver Pull s2>s1"]
    run = played(NAME, *script, "deliver Push s1>s2", "ask s2 Book who=Bob hours=(11,)")
    assert server(run, "s2").tentative[0].stamp == (2, "s2")


def test_a_meeting_costs_two_messages_however_much_there_is_to_tell() -> None:
    asks = [f"ask s2 Book who=g{i} hours=({i},)" for i in range(9)]
    run = played(NAME, *asks, "fire s1 Meet other=s2", "deliver Pull s1>s2", "deliver Push s2>s1")
    assert sum(run.state.sent.values()) == 2 and len(server(run, "s1").committed) == 9


@pytest.mark.parametrize("session", [True, False])
def test_only_with_a_session_does_a_client_that_moves_find_again_what_it_has_seen(
    session: bool,
) -> None:
    asks = [("c1", Book("Ann", (10,))), ("c1", Move("s2")), ("c1", Look())]
    kept = [FILE.property("nothing_forgotten")]
    setup = {"clients": 1, "session": session}
    found = search(FILE.module, kept, Faults(timers=2, crashes=1), setup=setup, asks=asks)
    assert found.complete == session and (found.violation is None) == session


def test_a_client_that_asks_again_is_booked_once() -> None:
    again = ["deliver Request c1>s1", "fire c1 Retry", "deliver Request c1>s1", "finish"]
    run = played(NAME, "ask c1 Book who=Ann hours=(10, 11)", *again, setup={"clients": 1})
    assert server(run, "s2").calendar == {10: "Ann"}


def test_a_second_booking_of_one_guest_reports_its_own_hour() -> None:
    run = played(NAME)
    for hour in (10, 11, None):
        run.execute("ask s1 Book who=Ann hours=(10, 11)")
        assert run.state.last_outputs["s1"].output == Booked("Ann", hour, final=True)


# ---- the promises of the page


class RepliesBeforeBooking(Server):
    @upon(bayou.Request)
    def serve(self, src, number, who, hours, seen):
        super().serve(src, number, "", (), seen)
        if hours:
            self.add(who, hours)


class ServesOnlyAsPrimary(Server):
    @upon(Book)
    def book(self, who, hours):
        if self.primary:
            super().book(who, hours)

    @upon(bayou.Request)
    def serve(self, src, number, who, hours, seen):
        if self.primary:
            super().serve(src, number, who, hours, seen)


class ReplaysBackwards(Server):
    def replayed(self):
        return Map({booking.hours[0]: booking.who for booking in self.log()})


class DropsTentative(Server):
    @upon(bayou.Push)
    def hear(self, src, start, committed, tentative):
        self.tentative = ()
        super().hear(src, start, committed, tentative)


class KeepsNoVector(bayou.Client):
    @upon(bayou.Reply)
    def hear(self, src, number, calendar, known):
        super().hear(src, number, calendar, Map())


ANN, BOB = "Book who=Ann hours=(10,)", "Book who=Bob hours=(10,)"
AT_S1 = "deliver Request c1>s1; deliver Reply s1>c1"
LOOK_AT_S2 = "ask c1 Move to=s2; ask c1 Look; deliver Request c1>s2; run fifo 1"


@pytest.mark.parametrize(
    ("wrong", "name", "script"),
    [
        (RepliesBeforeBooking, "nothing_forgotten", f"ask c1 {ANN}; {AT_S1}"),
        (RepliesBeforeBooking, "served_at_once", f"ask c1 {ANN}; {AT_S1}"),
        (ServesOnlyAsPrimary, "served_at_once", f"ask s2 {ANN}"),
        (ServesOnlyAsPrimary, "served_at_once", LOOK_AT_S2),
        (ReplaysBackwards, "final_is_final", f"ask s1 {ANN}; ask s2 {BOB}; finish"),
        (
            DropsTentative,
            "bookings_kept",
            f"ask s1 {ANN}; ask s2 {BOB}; fire s2 Meet other=s1; run fifo 2",
        ),
        (KeepsNoVector, "nothing_forgotten", f"ask c1 {ANN}; {AT_S1}; {LOOK_AT_S2}"),
        (KeepsNoVector, "nothing_forgotten", f"ask s1 {ANN}; ask c1 Look; {AT_S1}; {LOOK_AT_S2}"),
    ],
)
def test_a_broken_promise_is_noticed(wrong, name, script) -> None:
    lines, setup = script.split("; "), {"clients": 1}
    assert played(NAME, *lines, setup=setup).verdicts()[name] == "holds"
    assert play_planted(NAME, wrong, "; ".join(lines), **setup).verdicts()[name] == "violated"


def test_a_client_whose_tentative_booking_loses_its_hour_has_forgotten_nothing() -> None:
    book = "ask c1 Move to=s2", f"ask c1 {BOB}", "run fifo 2"
    run = played(
        NAME, f"ask s1 {ANN}", *book, "finish", "ask c1 Look", "run fifo 30", setup={"clients": 1}
    )
    assert run.state.last_outputs["c1"].output == bayou.Shown(Map({10: "Ann"}))
    assert "violated" not in run.verdicts().values()
