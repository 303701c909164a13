"""Tests of Byzantine nodes, and of what the adversary can do with their keys."""

from typing import cast

import pytest

from playground.core import (
    Action,
    Ask,
    Corrupt,
    Deliver,
    Drop,
    Edit,
    Envelope,
    Forge,
    NotEnabled,
    World,
    begin,
    step,
)
from playground.core.assumptions import find_breaches
from playground.core.step import perform
from playground.protocol import Input, Message, Model, Pid, Role, Signed, Tagged, pids, upon
from playground.protocol.model import Auth


class Go(Input):
    word: str


class Tell(Input):
    word: str


class Poll(Input):
    word: str


class Say(Message):
    word: Signed


class Vote(Message, signed=True):
    word: str


class Node(Role):
    others: tuple[Pid, ...]
    mood: str = "honest"
    got: frozenset[Signed] = frozenset()

    @upon(Go)
    def go(self, word: str) -> None:
        self.send(Say(self.sign(word)), to=self.others)

    @upon(Poll)
    def poll(self, word: str) -> None:
        self.send(Vote(word), to=self.others)

    @upon(Tell)
    def tell(self, word: str) -> None:
        self.send(Say(self.tag(word, to=self.others)), to=self.others)

    @upon(Say)
    def hear(self, src: Pid, word: Signed) -> None:
        self.got |= {word}


class Liar(Node):
    mood: str = "sly"
    lies: int = 0

    @upon(Go)
    def go(self, word: str) -> None:
        self.lies += 1
        self.send(Say(self.sign(f"not {word}")), to=self.others)


def started(auth: Auth = "sig", byzantine: int = 1) -> World:
    p = pids("p", 3)
    nodes = [Node(pid, tuple(q for q in p if q != pid)) for pid in p]
    return begin(nodes, Model(auth=auth, byzantine=byzantine))


def after(world: World, *actions: Action) -> World:
    for action in actions:
        world = step(world, action)
    return world


def left(world: World, action: Action) -> list[str]:
    return [
        f"{b.assumption}: {b.what}" for b in find_breaches(world, action, perform(world, action))
    ]


def said(word: str, by: Pid, src: Pid = "", dst: Pid = "p2") -> Envelope:
    return Envelope(src or by, dst, Say(Signed(word, by)))


def got(world: World, pid: Pid) -> frozenset[Signed]:
    return cast(Node, world.nodes[pid]).got


GO = Ask("p1", Go("A"))


def test_a_traitor_without_a_strategy_keeps_its_behaviour() -> None:
    world = after(started(), Corrupt("p1"), GO)
    assert world.network.count(said("A", "p1")) == 1
    assert [node.pid for node in world.correct(Node)] == ["p2", "p3"]


def test_a_strategy_keeps_the_nodes_fields_and_adds_its_own() -> None:
    world = after(started(), Corrupt("p1", Liar), GO)
    node = cast(Liar, world.nodes["p1"])
    assert (node.mood, node.lies, node.others) == ("honest", 1, ("p2", "p3"))
    assert world.network.count(said("not A", "p1")) == 1


def test_a_traitors_messages_may_be_edited_dropped_and_forged() -> None:
    world = after(started("channel"), Corrupt("p1"), GO)
    for action in (
        Edit(said("A", "p1"), Say(Signed("B", "p1"))),
        Drop(said("A", "p1")),
        Forge(said("C", "p1")),
    ):
        assert left(world, action) == []


def test_tampering_with_other_messages_is_outside_the_model() -> None:
    world = after(started("channel"), Corrupt("p2"), GO)
    assert left(world, Edit(said("A", "p1"), Say(Signed("B", "p1")))) == ["auth: edited Say"]
    assert left(world, Drop(said("A", "p1"))) == ["reliable links: drop on a reliable link"]
    assert left(world, Forge(said("C", "p1"))) == ["auth: forged Say"]


def test_too_many_traitors_violate_the_byzantine_bound() -> None:
    assert left(started(), Corrupt("p1")) == []
    assert left(after(started(), Corrupt("p1")), Corrupt("p1", Liar)) == []
    assert left(after(started(), Corrupt("p1")), Corrupt("p2")) == [
        "byzantine bound: 2 traitors > 1"
    ]
    assert left(started(byzantine=0), Corrupt("p1")) == ["byzantine bound: 1 traitor > 0"]


# ---- signatures


def test_a_signature_cannot_be_forged_without_the_key() -> None:
    with pytest.raises(NotEnabled, match="refused: p1 never signed B, and you do not hold its key"):
        step(after(started(), GO, Corrupt("p3")), Forge(said("B", "p1", src="p3")))


def test_a_forged_signature_cannot_be_nested_in_a_genuine_one() -> None:
    inner = Signed(Signed("B", "p1"), "p3")
    with pytest.raises(NotEnabled, match="p1 never signed B"):
        step(after(started(), Corrupt("p3")), Forge(Envelope("p3", "p2", Say(inner))))


def test_a_traitor_can_forward_the_signatures_of_others() -> None:
    world = after(started(), GO, Corrupt("p3"), Forge(said("A", "p1", src="p3")))
    world = after(world, Deliver(said("A", "p1", src="p3")))
    assert got(world, "p2") == {Signed("A", "p1")}


def test_with_the_key_anything_can_be_signed() -> None:
    world = after(started(), Corrupt("p1"), Forge(said("B", "p1")), Deliver(said("B", "p1")))
    assert got(world, "p2") == {Signed("B", "p1")}


def test_the_receiver_of_a_signed_message_can_forward_it() -> None:
    world = after(started(), Ask("p1", Poll("A")), Corrupt("p3"))
    shown = Envelope("p3", "p2", Say(Signed(Vote("A"), "p1")))
    assert got(after(world, Forge(shown), Deliver(shown)), "p2") == {Signed(Vote("A"), "p1")}
    with pytest.raises(NotEnabled, match="p1 never signed Vote B"):
        step(world, Forge(Envelope("p3", "p2", Say(Signed(Vote("B"), "p1")))))


def tagged(word: str, by: Pid, good: str, src: Pid = "", dst: Pid = "p2") -> Envelope:
    return Envelope(src or by, dst, Say(Tagged(word, by, frozenset(good.split()))))


@pytest.mark.parametrize("auth", ["mac", "sig"])
def test_a_mac_can_be_made_by_its_author_or_its_receiver(auth: Auth) -> None:
    world = after(started(auth), Corrupt("p1"))
    step(world, Forge(tagged("A", "p1", "p2 p3")))
    step(world, Forge(tagged("A", "p3", "p1", src="p1")))
    with pytest.raises(NotEnabled, match="refused: p3 never tagged A for p2, and you do not hold"):
        step(world, Forge(tagged("A", "p3", "p2", src="p1")))


@pytest.mark.parametrize("auth", ["mac", "sig"])
def test_any_subset_of_sent_macs_may_be_forwarded(auth: Auth) -> None:
    world = after(started(auth), Corrupt("p1"), Ask("p3", Tell("A")))
    for good in ("p1 p2", "p2", ""):
        step(world, Forge(tagged("A", "p3", good, src="p1")))
    with pytest.raises(NotEnabled, match="p3 never tagged B for p2"):
        step(world, Forge(tagged("B", "p3", "p2", src="p1")))


@pytest.mark.parametrize(("good", "heard"), [("p2", True), ("p3", False), ("", False)])
def test_a_receiver_without_a_valid_mac_rejects_the_message(good: str, heard: bool) -> None:
    world = after(started("mac"), Corrupt("p1"), Forge(letter := tagged("A", "p1", good)))
    arrived = perform(world, Deliver(letter))
    assert (arrived.rejected is None) == heard == bool(got(arrived.world, "p2"))


def test_macs_are_not_checked_without_authentication() -> None:
    world = after(started("channel"), Forge(letter := tagged("A", "p3", "", src="p1")))
    assert got(step(world, Deliver(letter)), "p2")


def test_without_signatures_a_signed_value_can_be_fabricated() -> None:
    world = after(started("channel"), Corrupt("p3"), Forge(said("B", "p1", src="p3")))
    assert world.network.count(said("B", "p1", src="p3")) == 1


@pytest.mark.parametrize("auth", ["mac", "sig"])
def test_a_spoofed_message_is_rejected_on_arrival(auth: Auth) -> None:
    world = after(started(auth), GO, Corrupt("p3"))
    forgery = Forge(said("A", "p1"))
    assert left(world, forgery) == []
    [bad] = [e for e in step(world, forgery).network if not e.genuine]
    arrived = perform(step(world, forgery), Deliver(bad))
    assert arrived.rejected == bad and got(arrived.world, "p2") == frozenset()
