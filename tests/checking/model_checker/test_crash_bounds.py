"""Facts about crashes that are bounded role by role."""

import pytest

from playground.catalog.catalog import load
from playground.checking.model_checker import engine
from playground.checking.model_checker.faults import Faults
from playground.core import Ask, Crash, NotEnabled, World, begin, step
from playground.core.crash_bounds import Crashes
from playground.protocol import Map
from playground.protocol.consensus import Propose
from playground.session.schedule import Odds, RandomSchedule
from playground.session.session import Session
from playground.session.simulate import Plan, run
from tests.checking.model_checker.plain import explore

PAXOS = load("consensus/paxos")


def asked() -> World:
    """Return a world with one leader, whose first message to the only acceptor is in flight."""
    nodes = PAXOS.setup({"proposers": 1, "acceptors": 1})
    return step(begin(nodes, PAXOS.model(nodes)), Ask("p1", Propose("A")))


def states(crashes: Crashes) -> int:
    found = engine.run(asked(), faults=Faults(crashes=crashes, timers=0), exact=True)
    assert found.complete
    return found.states


def test_only_nodes_of_these_roles_crash() -> None:
    """One crash overall is one crash of either role; both searches include crash-free worlds."""
    one = [states(Map({role: 1})) for role in ("acceptor", "proposer")]
    assert states(1) == sum(one) - states(0)
    assert states(1) == explore(asked(), (), Faults(crashes=1, timers=0)).worlds
    assert states(Map({"acceptor": 1, "proposer": 1})) > states(1)


def test_an_unknown_role_is_named() -> None:
    with pytest.raises(NotEnabled, match="no node has the role leader; choose from Acceptor, Prop"):
        states(Map({"leader": 1}))


def test_random_crashes_keep_to_their_roles() -> None:
    session = Session(PAXOS)
    session.execute("ask p1 Propose value=A")
    odds = Odds(crashes=Map({"acceptor": 2}), recover=0)
    session.run(RandomSchedule(1, odds), 200)
    crashes = [
        d.pid
        for d in map(session.history.action, range(1, session.state.step + 1))
        if isinstance(d, Crash)
    ]
    assert len(crashes) == 2 and all(pid.startswith("a") for pid in crashes)
    assert run(Plan(PAXOS, odds=odds, policy="random"), 1).violations == []
