"""Tests of layered nodes, whose internal events form one atomic step."""

import pytest

from playground.core import (
    Ask,
    Crash,
    Deliver,
    Envelope,
    Fire,
    Forge,
    HandlerFailed,
    NotEnabled,
    Recover,
    World,
    begin,
    step,
)
from playground.core.ranks import canonical_key
from playground.core.step import perform
from playground.protocol import (
    Input,
    Message,
    Model,
    Output,
    Pid,
    Role,
    Timer,
    ever,
    inputs,
    layer,
    outputs,
    stable,
    upon,
)
from playground.protocol.events import Emit, Indicate, Request
from playground.protocol.role import variables


class Ping(Message):
    k: int


class Go(Input):
    k: int


class Start(Input):
    pass


class Heard(Output):
    k: int


class Sum(Output):
    total: int


class Beat(Timer):
    pass


class Low(Role):
    others: tuple[Pid, ...]
    boots: int = stable(0)
    seen: int = 0

    def start(self) -> None:
        self.set_timer(Beat())

    def recover(self) -> None:
        self.boots += 1
        self.set_timer(Beat())

    @upon(Go)
    def go(self, k: int) -> None:
        self.send(Ping(k), to=self.others)

    @upon(Beat)
    def beat(self) -> None:
        self.go(1)

    @upon(Ping)
    def ping(self, src: Pid, k: int) -> None:
        self.seen += k
        self.output(Heard(k))


class Mid(Role):
    low: Role = layer()
    heard: int = 0

    @upon(Heard)
    def hear(self, k: int) -> None:
        self.heard += 1
        self.output(Heard(10 * k))


class Top(Role):
    mid: Role = layer()
    total: int = stable(0)

    @upon(Start)
    def begin(self) -> None:
        self.request("mid", Go(7))

    @upon(Heard)
    def hear(self, k: int) -> None:
        self.total += k
        self.output(Sum(self.total))


class Passing(Role):
    """Has no handler for the outputs of its lower layer."""

    low: Role = layer()


def stacked() -> World:
    nodes = [Top(p, Mid(p, Low(p, (q,)))) for p, q in (("p", "q"), ("q", "p"))]
    return begin(nodes, Model(), [ever(Low, "seen"), inputs(Go), outputs(Heard)])


def values(world: World, pid: Pid) -> dict[str, object]:
    return {name: value for name, value, _ in variables(world.nodes[pid])}


def pinged() -> World:
    """Return the world after q has received the 5 that p's lowest layer sent."""
    world = step(stacked(), Ask("p", Go(5)))
    return step(world, Deliver(world.network.heads()[0]))


def test_a_forgery_goes_to_the_layer_that_handles_its_type() -> None:
    world = step(stacked(), Forge(Envelope("q", "p", Ping(5))))
    [forged] = world.network.heads()
    assert forged.path == ("mid", "low")
    assert values(step(world, Deliver(forged)), "p")["mid.low.seen"] == 5


def test_an_input_goes_to_the_highest_layer_that_handles_it() -> None:
    [envelope] = step(stacked(), Ask("p", Go(5))).network.heads()
    assert (envelope.message, envelope.path) == (Ping(5), ("mid", "low"))


def test_a_message_reaches_its_layer_and_the_outputs_go_up_in_the_same_step() -> None:
    assert values(pinged(), "q") == {
        "total": 50, "mid.heard": 1, "mid.low.boots": 0, "mid.low.seen": 5,
    }  # fmt: skip


def test_events_between_layers_are_recorded_and_only_the_top_layer_outputs() -> None:
    world = step(stacked(), Ask("p", Go(5)))
    [node_step] = perform(world, Deliver(world.network.heads()[0])).node_steps
    told = [e for e in node_step.effects if isinstance(e, Emit | Indicate)]
    assert told == [Indicate("mid.low", Heard(5)), Indicate("mid", Heard(50)), Emit(Sum(50))]


def test_an_output_that_no_layer_handles_leaves_the_node() -> None:
    world = begin([Passing("p", Low("p", ("q",))), Passing("q", Low("q", ("p",)))])
    world = step(world, Ask("p", Go(5)))
    [node_step] = perform(world, Deliver(world.network.heads()[0])).node_steps
    assert list(node_step.effects) == [Emit(Heard(5), ("low",))]


def test_a_request_reaches_the_highest_sublayer_that_handles_it() -> None:
    asked = step(stacked(), Ask("p", Start())).network.heads()
    assert asked == step(stacked(), Ask("p", Go(7))).network.heads()


def test_an_unhandled_request_is_an_error_of_the_protocol() -> None:
    class Asking(Role):
        mid: Role = layer()

        @upon(Go)
        def begin(self, k: int) -> None:
            self.request("mid", Start())

    with pytest.raises(HandlerFailed, match="Mid takes no Start"):
        step(begin([Asking("p", Mid("p", Low("p", ())))]), Ask("p", Go(1)))


def test_a_request_goes_down_in_the_same_step() -> None:
    class Asking(Role):
        low: Role = layer()

        @upon(Start)
        def begin(self) -> None:
            self.request("low", Go(3))

    world = begin([Asking("p", Low("p", ("q",))), Asking("q", Low("q", ()))])
    outcome = perform(world, Ask("p", Start()))
    assert Request("low", Go(3)) in outcome.node_steps[0].effects
    assert [e.message for e in outcome.world.network.heads()] == [Ping(3)]


def test_a_timer_fires_in_the_layer_that_set_it() -> None:
    world = stacked()
    [timer] = [t for pid, t in world.timers if pid == "p"]
    assert (timer.path, timer.bare, str(timer)) == (("mid", "low"), Beat(), "mid.low.Beat()")
    assert [e.message for e in step(world, Fire("p", timer)).network.heads()] == [Ping(1)]


def test_a_crash_forgets_the_volatile_fields_of_all_layers() -> None:
    world = step(step(pinged(), Crash("q")), Recover("q"))
    assert values(world, "q") == {
        "total": 50, "mid.heard": 0, "mid.low.boots": 1, "mid.low.seen": 0,
    }  # fmt: skip


def test_amnesia_erases_the_disks_of_all_layers() -> None:
    world = step(pinged(), Crash("q"))
    world = step(world, Recover("q", amnesia=True))
    assert values(world, "q")["total"] == 0 and values(world, "q")["mid.low.boots"] == 1


@pytest.mark.parametrize(("after", "total"), [(2, 0), (3, 50)])
def test_a_crash_in_mid_step_keeps_what_the_layers_had_written_by_then(
    after: int, total: int
) -> None:
    world = step(step(stacked(), Ask("p", Go(5))), Crash("q", after))
    world = step(world, Deliver(world.network.heads()[0]))
    assert world.down == {"q"}
    assert (values(world, "q")["total"], values(world, "q")["mid.heard"]) == (total, 0)


def test_observers_and_properties_see_into_the_layers() -> None:
    world = pinged()
    assert world.seen(ever(Low, "seen")) == {("q", 5)}
    assert world.seen(inputs(Go)) == {("p", Go(5))}
    assert world.seen(outputs(Heard)) == {("q", Heard(5)), ("q", Heard(50))}
    assert [low.seen for low in world.all(Low)] == [0, 5]


def test_worlds_of_stacks_have_a_canonical_form() -> None:
    assert canonical_key(pinged()) == canonical_key(pinged()) != canonical_key(stacked())


def test_an_input_that_no_layer_handles_is_refused() -> None:
    class Other(Input):
        pass

    with pytest.raises(NotEnabled, match="p is a top, which does not accept Other"):
        step(stacked(), Ask("p", Other()))
