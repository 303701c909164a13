"""Tests of variables: their initial values, and what survives a crash."""

import pickle

import pytest

from playground.core import Ask, Corrupt, Crash, Recover, World, begin, step
from playground.core.errors import HandlerFailed
from playground.protocol import (
    Input,
    Map,
    Model,
    Pid,
    Role,
    System,
    Verdict,
    always,
    from_setup,
    initially,
    stable,
    upon,
)  # fmt: skip
from playground.protocol.role import variables


class Pay(Input):
    amount: int


class Account(Role):
    """Starts with its opening balance and no debts to its peers."""

    peers: tuple[Pid, ...]
    balance: int = from_setup(stable)
    limit: int = from_setup()
    owed: Map[Pid, int] = initially(lambda self: Map(dict.fromkeys(self.peers, 0)))
    first: int = initially(lambda self: self.balance, stable)
    paid: int = 0

    @upon(Pay)
    def pay(self, amount: int) -> None:
        self.balance -= amount
        self.limit -= amount
        self.owed |= {self.peers[0]: amount}
        self.paid += amount


class Hoarder(Account):
    hoard: int = initially(lambda self: self.balance)


def opened() -> World:
    return begin([Account("a", ("b",), 10, 5), Account("b", ("a",), 20, 5)], Model())


def values(world: World) -> dict[str, object]:
    return {name: value for name, value, _ in variables(world.nodes["a"])}


def test_variables_start_with_given_or_computed_values() -> None:
    assert values(opened()) == {
        "balance": 10, "limit": 5, "owed": Map({"b": 0}), "first": 10, "paid": 0,
    }  # fmt: skip


def test_a_crash_restores_initial_values_and_keeps_the_disk() -> None:
    world = step(step(opened(), Ask("a", Pay(3))), Crash("a"))
    assert values(world) == {
        "balance": 7,
        "limit": 5,
        "owed": Map({"b": 0}),
        "first": 10,
        "paid": 0,
    }
    assert step(world, Recover("a", amnesia=True)).nodes["a"] == opened().nodes["a"]


def test_a_converted_node_keeps_its_fields_and_gets_the_missing_ones() -> None:
    world = step(step(opened(), Ask("a", Pay(3))), Corrupt("a", Hoarder))
    assert values(world)["balance"] == values(world)["hoard"] == 7


def test_a_pickled_node_keeps_its_initial_values() -> None:
    world = step(opened(), Ask("a", Pay(3)))
    again = pickle.loads(pickle.dumps(world))
    assert again == world and step(again, Crash("a")) == step(world, Crash("a"))


def test_a_mutable_initial_value_is_refused() -> None:
    class Listing(Role):
        peers: list[Pid] = initially(lambda self: [self.pid])

    with pytest.raises(TypeError, match=r"Listing\.peers: a list is mutable"):
        Listing("a")


def test_an_initial_value_that_fails_after_a_crash_is_an_error_of_the_protocol() -> None:
    class Dividing(Role):
        parts: int = stable(2)
        share: int = initially(lambda self: 10 // self.parts)

        @upon(Pay)
        def pay(self, amount: int) -> None:
            self.parts -= amount

    world = step(begin([Dividing("a")]), Ask("a", Pay(2)))
    with pytest.raises(HandlerFailed, match="ZeroDivisionError"):
        step(world, Crash("a"))


@pytest.mark.parametrize("declare", [initially, from_setup])
def test_an_invalid_declaration_explains_its_arguments(declare: object) -> None:
    with pytest.raises(TypeError, match=f"^{declare.__name__}\\(\\) takes "):  # type: ignore[attr-defined]
        declare(0)  # type: ignore[operator]


def test_an_assigned_constant_becomes_a_variable_with_a_warning() -> None:
    """A crash restores the value that setup() passed."""
    with pytest.warns(UserWarning, match=r"Node.leader is assigned, so it is not a constant"):

        class Node(Role):
            leader: Pid
            peers: frozenset[Pid]

            @upon(Pay)
            def pay(self, amount: int) -> None:
                self.leader = max(self.peers)

    assert Node.variables() == ("leader",)
    world = step(begin([Node("a", "a", frozenset({"a", "b"}))], Model()), Ask("a", Pay(1)))
    assert values(world) == {"leader": "b"}
    assert values(step(step(world, Crash("a")), Recover("a"))) == {"leader": "a"}


@pytest.mark.parametrize("needs", [{"reliable link"}, {"auth", "fifos"}])
def test_a_misspelt_assumption_is_named(needs: set[str]) -> None:
    near = {"reliable link": "reliable links", "fifos": "fifo"}
    [strange] = needs & near.keys()
    with pytest.warns(UserWarning, match=f"assumption '{strange}'; use {near[strange]}"):

        @always(needs=needs)
        def wrong(system: System) -> Verdict:
            return True


def test_an_initial_set_has_a_fixed_order() -> None:
    class Spelling(Role):
        letters: frozenset[str] = initially(lambda self: frozenset("qwertyuiop"))

    assert list(Spelling("a").letters) == sorted("qwertyuiop")
