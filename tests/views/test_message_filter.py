"""The queue's filter matches the messages whose rows contain every word."""

import pytest

from playground.catalog.catalog import load
from playground.protocol import Model
from playground.session.session import Session
from playground.views.message_filter import MessageFilter


@pytest.fixture
def paxos() -> Session:
    """Return a run in which p1 has sent Prepare to eleven acceptors, as m1 to m11."""
    session = Session(load("consensus/paxos"), {"proposers": 1, "acceptors": 11})
    session.execute("ask p1 Propose value=A")
    return session


def fitting(session: Session, words: str) -> list[str]:
    message_filter = MessageFilter(session.world.rules.pids)
    message_filter.set_words(words)
    return again(message_filter, session)


def again(message_filter: MessageFilter, session: Session) -> list[str]:
    flights = session.state.flights
    return [flights[key].name for key in message_filter.filter_keys(sorted(flights), session.state)]


def receivers(session: Session, words: str) -> set[str]:
    flights = (session.state.flight(name) for name in fitting(session, words))
    return {flight.envelope.dst for flight in flights if flight is not None}


def test_a_link_matches_whole_node_names(paxos: Session) -> None:
    assert receivers(paxos, "p1>a1") == receivers(paxos, ">a1") == {"a1"}
    assert receivers(paxos, "a1") == {"a1", "a10", "a11"}


def test_links_and_fields_match_in_script_syntax(paxos: Session) -> None:
    assert receivers(paxos, "prepare *>a2 n=(1,p1)") == {"a2"}
    assert len(fitting(paxos, "p1>*")) == 11 and not fitting(paxos, "a1>*")


def test_the_blocking_reason_matches_in_full_and_in_brief(paxos: Session) -> None:
    paxos.execute("crash a1")
    paxos.execute("cut p1>a2")
    assert receivers(paxos, "a1 is down") == receivers(paxos, "down") == {"a1"}
    assert receivers(paxos, "cut") == {"a2"} and not fitting(paxos, "cut down")


def test_the_blocking_reason_is_checked_again_in_each_state(paxos: Session) -> None:
    message_filter = MessageFilter(paxos.world.rules.pids)
    message_filter.set_words("down")
    assert not again(message_filter, paxos)
    paxos.execute("crash a1")
    assert len(again(message_filter, paxos)) == 1
    paxos.execute("recover a1")
    assert not again(message_filter, paxos)


def test_a_changed_message_is_matched_again(paxos: Session) -> None:
    message_filter = MessageFilter(paxos.world.rules.pids)
    message_filter.set_words("held")
    paxos.execute("hold m3")
    assert again(message_filter, paxos) == ["m3"]
    paxos.execute("release m3")
    assert not again(message_filter, paxos)
    message_filter.set_words("edited (9,")
    paxos.execute("edit m4 n=(9,p1)")
    assert len(again(message_filter, paxos)) == 1


def test_in_order_all_but_the_first_message_of_a_link_are_stuck() -> None:
    session = Session(load("consensus/paxos"), {}, Model(links=("fifo",)))
    session.execute("ask p1 Propose value=A")
    session.execute("forge Prepare p1>a1,a2 n=(2,p1)")
    assert fitting(session, "prepare p1>a1") == ["m1", "m4"]
    assert fitting(session, "not first") == fitting(session, "older") == ["m4", "m5"]
