"""Every kind of session action shows in the views that are keyed by a verb or a class name."""

from typing import get_args

import pytest

from playground.session.transitions import SessionAction
from playground.slides.diagram.record import record_run
from playground.views.overview import RunOverview
from tests.helpers import played

PAXOS = "consensus/paxos", "ask p1 Propose value=A"

RUNS = {
    "MessageAction": (*PAXOS, "drop m1"),
    "EditInFlight": (*PAXOS, "edit m1 n=(7,p1)"),
    "ReplayMessage": (*PAXOS, "deliver m1", "replay m1"),
    "CrashInStep": (*PAXOS, "crash p1 after=1"),
    "Fire": ("detectors/heartbeat", "fire p1 Beat"),
    "Ask": PAXOS,
    "Forge": (*PAXOS, "forge Prepare p1>a1 n=(7,p1)"),
    "Crash": (*PAXOS, "crash a1"),
    "Recover": (*PAXOS, "crash a1", "recover a1"),
    "Cut": (*PAXOS, "cut p1>a1"),
    "Heal": (*PAXOS, "cut p1>a1", "heal"),
    "Corrupt": (*PAXOS, "corrupt a1"),
    "Tick": ("synchronous/om", "tick"),
    "Elapse": ("leases/lease_service", "advance 1"),
    "SetClock": ("leases/lease_service", "clock h1 rate=2"),
}
"""A protocol, and commands of which the last is of that kind."""


@pytest.mark.parametrize("kind", [kind.__name__ for kind in get_args(SessionAction)])
def test_each_kind_of_action_is_counted_in_the_overview_and_drawn_on_slides(kind):
    session = played(*RUNS[kind])
    history, last = session.history, session.state.step
    assert type(history.action(last)).__name__ == kind
    assert [count for _, count in RunOverview(session).span(last, last).counts] == [1]
    taken = [(history.action(n), result) for n, result in history.walk(1, last)]
    step = record_run(history.at(0), taken)[-1]
    assert step.events or step.sent or step.ended or step.is_global
