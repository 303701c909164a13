"""Tests of which actions violate the model's assumptions, and how that is reported."""

from typing import Any

import pytest

from playground.core import (
    Action,
    Ask,
    Corrupt,
    Crash,
    Cut,
    Deliver,
    Drop,
    Duplicate,
    Edit,
    Envelope,
    Forge,
    Heal,
    NotEnabled,
    Recover,
    Replay,
    Tick,
    World,
    begin,
    step,
)
from playground.core.assumptions import find_breaches
from playground.core.step import perform
from playground.protocol import Input, Message, Model, Pid, Role, pids, upon


class Say(Message):
    word: str


class Go(Input):
    word: str


class Cheat(Input, leaves="operator"):
    pass


class Client(Role):
    pass


class Node(Role):
    others: tuple[Pid, ...]

    @upon(Go)
    def go(self, word: str) -> None:
        self.send(Say(word), to=self.others)

    @upon(Cheat)
    def cheat(self) -> None:
        pass

    @upon(Say)
    def hear(self, src: Pid, word: str) -> None:
        pass


def started(**assumptions: Any) -> World:
    """Return a world of three nodes in which p1 has sent A."""
    p = pids("p", 3)
    nodes = [Node(pid, tuple(q for q in p if q != pid)) for pid in p]
    return step(begin(nodes, Model(**assumptions)), Ask("p1", Go("A")))


def left(world: World, *actions: Action) -> list[str]:
    """Apply the actions in order, and return the assumptions that they violate."""
    said = []
    for action in actions:
        result = perform(world, action)
        said += [f"{b.assumption}: {b.what}" for b in find_breaches(world, action, result)]
        world = result.world
    return said


A = Envelope("p1", "p2", Say("A"))
FORGED = Envelope("p3", "p2", Say("B"))


@pytest.mark.parametrize(
    "action",
    [Deliver(A), Ask("p2", Go("B")), Cut(frozenset({("p1", "p2")})), Heal()],
    ids=lambda a: type(a).__name__,
)
def test_some_actions_are_allowed_in_every_model(action: Action) -> None:
    assert left(started(), action) == []


def test_a_drop_violates_only_reliable_links() -> None:
    assert left(started(), Drop(A)) == ["reliable links: drop on a reliable link"]
    assert left(started(links=("lossy",)), Drop(A)) == []


def test_dropping_a_message_to_a_crashed_node_is_inside_the_model() -> None:
    assert left(started(crashes=1), Crash("p2"), Drop(A)) == []


@pytest.mark.parametrize("action", [Duplicate(A), Replay(A)], ids=lambda a: type(a).__name__)
def test_a_duplicate_violates_no_duplication(action: Action) -> None:
    what = type(action).__name__.lower()
    assert left(started(), action) == [f"no duplication: {what} on a link that does not duplicate"]
    assert left(started(links=("duplicating",)), action) == []


def test_overtaking_violates_fifo() -> None:
    world = step(started(links=("fifo",)), Ask("p1", Go("B")))
    later = Envelope("p1", "p2", Say("B"))
    assert left(world, Deliver(later)) == ["fifo: reordering on a FIFO link"]
    assert left(world, Deliver(A), Deliver(later)) == []
    assert left(step(started(), Ask("p1", Go("B"))), Deliver(later)) == []


@pytest.mark.parametrize("auth", ["none", "channel"])
def test_a_forgery_or_an_edit_violates_authentication(auth: str) -> None:
    assert left(started(auth=auth), Forge(FORGED)) == ["auth: forged Say"]
    assert left(started(auth=auth), Edit(A, Say("B"))) == ["auth: edited Say"]


@pytest.mark.parametrize("auth", ["mac", "sig"])
def test_a_forgery_with_a_bad_tag_is_inside_the_model(auth: str) -> None:
    assert left(started(auth=auth), Forge(FORGED), Edit(A, Say("B"))) == []


def test_a_dropping_partition_violates_reliable_links() -> None:
    cut = Cut(frozenset({("p1", "p2")}))
    lost = "reliable links: loss on reliable links across a partition"
    dropping = started(partitions="drop")
    assert left(dropping, cut) == [lost]
    assert left(dropping, Deliver(A), cut, Ask("p1", Go("B"))) == [lost]
    assert left(started(partitions="drop", links=("lossy",)), cut) == []
    assert left(started(partitions="hold"), cut) == []


def test_one_crash_too_many_violates_the_crash_bound() -> None:
    assert left(started(), Crash("p1")) == ["crash bound: 1 crash > 0"]
    world = started(crashes=1)
    assert left(world, Crash("p1")) == []
    assert left(world, Crash("p1"), Crash("p2")) == ["crash bound: 2 crashes > 1"]
    assert left(world, Crash("p1"), Recover("p1"), Crash("p2")) == []


def test_a_crash_point_counts_when_it_is_reached() -> None:
    assert left(started(), Crash("p2", after=0)) == []
    assert left(started(), Crash("p2", after=0), Deliver(A)) == ["crash bound: 1 crash > 0"]


def test_a_recovery_violates_a_crash_stop_model() -> None:
    world = step(started(crashes=1, recovery=False), Crash("p1"))
    assert left(world, Recover("p1")) == ["crash-stop: recovery of p1 in a crash-stop model"]
    assert left(step(started(crashes=1), Crash("p1")), Recover("p1")) == []


def test_amnesia_violates_stable_memory() -> None:
    world = step(started(crashes=1), Crash("p1"))
    assert left(world, Recover("p1", amnesia=True)) == ["stable memory: amnesia of p1"]


def test_one_traitor_too_many_violates_the_byzantine_bound() -> None:
    world = started(byzantine=1)
    assert left(world, Corrupt("p1")) == []
    assert left(world, Corrupt("p1"), Corrupt("p2")) == ["byzantine bound: 2 traitors > 1"]


def test_dropping_a_traitors_message_is_inside_the_model() -> None:
    world = step(started(byzantine=1), Corrupt("p1"))
    assert left(world, Drop(A)) == []
    assert left(world, Forge(Envelope("p1", "p3", Say("B")))) == []


def test_an_input_may_violate_an_assumption() -> None:
    assert left(started(), Ask("p1", Cheat())) == ["operator: Cheat at p1"]


def test_late_messages_violate_synchrony() -> None:
    world = started(timing="rounds")
    assert left(world, Tick()) == ["synchrony: 2 messages late for the round"]
    assert left(world, Deliver(A), Tick()) == ["synchrony: 1 message late for the round"]
    arrived = step(step(world, Deliver(A)), Deliver(Envelope("p1", "p3", Say("A"))))
    assert left(arrived, Tick()) == []


def test_a_tick_needs_a_round_based_model() -> None:
    with pytest.raises(NotEnabled, match="there are no rounds to end: timing is async"):
        step(started(), Tick())
    with pytest.raises(NotEnabled, match="advance 10 moves this model's clocks"):
        step(started(timing="timed"), Tick())


def of_clients(model: Model, nodes: int = 4) -> World:
    """Return a world with this many nodes and two clients."""
    names = pids("p", nodes)
    return begin([*(Node(pid, names) for pid in names), Client("c1"), Client("c2")], model)


def test_any_number_of_nodes_of_uncounted_roles_may_fail() -> None:
    clients = Crash("c1"), Crash("c2")
    some = of_clients(Model(crashes=1, among=Node))
    assert left(some, *clients, Crash("p1")) == []
    assert left(some, *clients, Crash("p1"), Crash("p2")) == ["crash bound: 2 crashes > 1"]
    assert left(of_clients(Model(crashes=1)), *clients) == ["crash bound: 2 crashes > 1"]
    assert left(some, Corrupt("c1")) != []  # no theory of crashes bears a liar


def test_resilience_limits_traitors_by_cluster_size() -> None:
    liars = Model(byzantine=1, resilience=3, among=Node)
    assert left(of_clients(liars), Corrupt("c1"), Corrupt("p1")) == []
    assert left(of_clients(liars, 3), Corrupt("p1")) != []
