"""Tests that a complete search omits no run by mistake."""

import pytest

from playground.checking.model_checker.exhaustive import breadth_first
from playground.core import Crash, World, begin
from playground.protocol import (
    Input,
    Map,
    Message,
    Model,
    Output,
    Pid,
    Property,
    Role,
    Timer,
    in_flight,
    layers,
    outputs,
    stable,
    upon,
)
from playground.protocol.memory import Memory
from playground.search import Faults, search


class Order(Message):
    pass


class Done(Message):
    pass


class Pause(Timer):
    pass


class Client(Role):
    shop: Pid

    def start(self) -> None:
        self.send(Order(), to=self.shop)


class Shop(Role):
    """Writes an intent to disk, and clears it at the end of the step."""

    client: Pid
    begun: bool = stable(False)
    again: bool = stable(False)

    @upon(Order)
    def deliver(self, src: Pid) -> None:
        self.begun = True
        self.send(Done(), to=self.client)
        self.begun = False

    def recover(self) -> None:
        self.again = self.begun


class SilentShop(Shop):
    """Takes a step that has no net effect, although its intermediate states differ."""

    @upon(Order)
    def deliver(self, src: Pid) -> None:
        self.begun = True
        self.set_timer(Pause())
        self.begun = False
        self.cancel_timer(Pause())


class Open(Input):
    which: int


class Part(Role):
    @upon(Open)
    def open(self, which: int) -> None:
        pass


class Whole(Role):
    part: Role
    parts: Map[int, Role] = layers(lambda self, which: self.part)

    @upon(Open)
    def open(self, which: int) -> None:
        self.request("parts", which, Open(which))


def never(check: object) -> Property:
    return Property("never", "always", lambda system: not check(system))  # type: ignore[operator]


again = never(lambda system: any(shop.again for shop in system.all(Shop)))
begun = never(lambda system: any(shop.begun for shop in system.all(Shop)))
nothing = never(lambda system: False)


@pytest.fixture(
    params=[0, breadth_first.PROOF_THRESHOLD], ids=["with a proof", "without one"], autouse=True
)
def many(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(breadth_first, "PROOF_THRESHOLD", request.param)


def shop(kind: type[Shop] = Shop) -> World:
    return begin([Client("client", "shop"), kind("shop", "client")])


@pytest.mark.parametrize("kind", [Shop, SilentShop])
def test_a_crash_preserves_a_write_that_the_full_step_would_undo(kind: type[Shop]) -> None:
    faults = Faults(crashes=1, recoveries=1, crash_points=9)
    assert search(shop(kind), [again], faults).violation


def test_a_requested_crash_may_occur_in_the_middle_of_a_step() -> None:
    assert search(shop(), [begun], Faults(crashes=1, extra=(Crash("shop", 1),))).violation


def test_two_properties_may_have_the_same_name() -> None:
    faults = Faults(crashes=1, crash_points=9)
    for properties in ([begun, nothing], [nothing, begun]):
        assert search(shop(), properties, faults).violation


def test_a_property_may_count_layers_without_reading_their_fields() -> None:
    start = begin([Whole("p", Part("p"))])
    two = never(lambda system: len(system.all(Part)) == 2)
    assert search(start, [two], asks=[("p", Open(1)), ("p", Open(2))]).violation


class Adder(Role):
    accesses: int

    def start(self) -> None:
        for _ in range(self.accesses):
            self.send(Order(), to="counter")


class LateAdder(Adder):
    def start(self) -> None:
        self.set_timer(Pause())

    @upon(Pause)
    def add(self) -> None:
        super().start()


class Counter(Memory):
    value: int = 0

    @upon(Order)
    def add(self, src: Pid) -> None:
        self.value += 1


@pytest.mark.parametrize("accesses", [2, 5])  # five overflow the initial width of a counter
@pytest.mark.parametrize("adder", [Adder, LateAdder])
@pytest.mark.parametrize("timing", ["async", "rounds"])
def test_equal_memory_accesses_each_take_effect_once_on_duplicating_links(timing, adder, accesses):
    start = begin([adder("p", accesses), Counter("counter")], Model(timing))

    def reaches(value: int) -> bool:
        p = never(lambda system: system.all(Counter)[0].value == value)
        return search(start, [p], copies=True).violation is not None

    assert reaches(accesses) and not reaches(accesses + 1)


class Opener(Whole):
    opened: bool = stable(False)

    @upon(Order)
    def order(self, src: Pid) -> None:
        self.request("parts", 1, Open(1))
        self.opened = True


def test_a_crash_after_the_last_effect_loses_a_layer_that_the_step_created() -> None:
    start = begin([Client("client", "p"), Opener("p", Part("p"))])
    lost = never(lambda system: any(p.opened and not p.parts for p in system.all(Opener)))
    assert search(start, [lost], Faults(crashes=1)).violation


class Served(Output):
    pass


class Waiter(Role):
    @upon(Order)
    def serve(self, src: Pid) -> None:
        self.output(Served())


def test_a_step_property_sees_a_fact_and_a_crash_in_one_step() -> None:
    served = outputs(Served)

    def is_up_after_serving(before, after):
        return after.seen(served) == before.seen(served) or bool(after.up(Waiter))

    start = begin([Client("client", "p"), Waiter("p")], observed=[served])
    p = Property("up", "between", is_up_after_serving, sees=(served,))
    assert search(start, [p], Faults(crashes=1)).violation


class Sender(Role):
    def start(self) -> None:
        self.send(Order(), to="p")
        self.send(Done(), to="p")


def test_a_crash_in_a_round_may_lose_a_message_from_the_middle_of_a_fifo_link() -> None:
    sees = in_flight(Order), in_flight(Done)

    def keeps_order(system):
        return bool(system.in_flight(sees[1])) or not system.in_flight(sees[0])

    start = begin([Sender("s"), Waiter("p")], Model("rounds", links=("fifo",)), sees)
    p = Property("order", "always", keeps_order, sees=sees)
    assert search(start, [p]).complete and search(start, [p], Faults(crashes=1)).violation
