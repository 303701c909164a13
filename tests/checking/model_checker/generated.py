"""Small protocols, models and fault budgets generated from a seed."""

from fractions import Fraction
from functools import cache
from random import Random
from typing import Any, NamedTuple

from playground.checking.model_checker.faults import ALL_CRASH_POINTS
from playground.core import Ask, Corrupt, Cut, Envelope, begin, step
from playground.protocol import (
    Choice,
    Crashed,
    Decision,
    Input,
    Instant,
    Map,
    Message,
    Model,
    Pid,
    Role,
    Tick,
    Timer,
    ever,
    from_setup,
    in_flight,
    initially,
    inputs,
    layer,
    layers,
    outputs,
    sent,
    stable,
    trace,
    upon,
)
from playground.protocol.channels import Arrived, Transmit
from playground.protocol.memory import Memory
from playground.protocol.observations import traces
from playground.search import Faults


class Left(NamedTuple):
    k: int


class Right(NamedTuple):
    k: int


class Note(Message, signed=True):
    k: int


class Packet(Message):
    body: Any


class Alarm(Timer):
    pass


class Coin(Choice):
    k: int


class Go(Input):
    k: int


class Done(Decision):
    k: int


EFFECTS = ("send", "send", "write", "output", "timer", "cancel", "loop", "choose", "layer", "close")


@cache
def program(situation):
    """Return the next value and the effects of a handler."""
    random = Random(situation)
    effects = [(effect, random.randrange(2)) for effect in random.sample(EFFECTS, 4)]
    return random.choice([None, 1, True, Left(0), Right(0)]), effects


class Actor(Role):
    """Has effects until its fuel is spent, which keeps the state space finite."""

    seed: int
    peer: Pid
    timed: bool
    fuel: int = from_setup(stable)
    value: Any = initially(lambda self: self.seed % 2)
    disk: int = stable(0)

    def react(self, *event):
        now = self.timed and self.local_time()
        value, effects = program(repr((self.seed, self.pid, event, self.value, self.disk, now)))
        if value is None:
            return
        self.value = value
        if self.fuel:
            self.fuel -= 1
            for effect, k in effects:
                if effect != "choose" or event[0] == "go":
                    self.perform(effect, k)

    def perform(self, effect, k):
        match effect:
            case "send":
                self.send(Note(k), to=self.peer)
            case "loop":
                self.send(Note(k), to=self.pid)
            case "write":
                self.disk = 1 - self.disk
            case "output":
                self.output(Done(k))
            case "timer":
                self.set_timer(Alarm(), after=1 + k)
            case "cancel":
                (self.cancel_timer if k else self.restart_timer)(Alarm())
            case "choose":
                self.choose(Coin(0), Coin(1))

    def recover(self) -> None:
        self.react("recover")

    @upon(Go)
    def go(self, k: int) -> None:
        self.react("go", k)

    @upon(Note)
    def note(self, src: Pid, k: int) -> None:
        self.react("note", k)

    @upon(Alarm)
    def alarm(self) -> None:
        self.react("alarm")

    @upon(Coin)
    def coin(self, k: int) -> None:
        self.react("coin", k)

    @upon(Tick)
    def tick(self) -> None:
        self.react("tick")


class Cell(Actor):
    pass


class Register(Actor, Memory):
    pass


class Wire(Role):
    @upon(Transmit)
    def transmit(self, to: Pid, body: Any) -> None:
        self.send(Packet(body), to=to)

    @upon(Packet)
    def packet(self, src: Pid, body: Any) -> None:
        self.output(Arrived(src, body))


class Wired(Role):
    wire: Role = layer()
    actor: Role = layer(over="wire")


class Host(Actor):
    cells: Map[int, Role] = layers(lambda s, key: Cell(s.pid, s.seed + 1, s.peer, s.timed, key))

    def perform(self, effect, k):
        if effect == "layer":
            self.request("cells", k, Go(k))
        elif effect == "close":
            self.cells = self.cells.without(0)
        else:
            super().perform(effect, k)


OBSERVATIONS = (
    sent(Note), inputs(Go), outputs(Done), ever(Actor, "disk"), in_flight(Note),
    trace(Go, Done, Crashed), traces(Go, Done),
)  # fmt: skip


def generate(seed):
    """Return a world, its fault budget, and whether links duplicate without bound."""
    random = Random(seed)
    pick = random.choice
    timing, shape = pick(["async", "async", "rounds", "timed"]), pick("aahhwm")
    timed, role = timing == "timed", Host if shape == "h" else Actor
    nodes = [
        role("a", seed, "b", timed, pick([1, 1, 2])),
        (Register if shape == "m" else role)("b", seed, "a", timed, pick([0, 1])),
    ]
    if shape == "w":
        nodes = [Wired(node.pid, Wire(node.pid), node) for node in nodes]
    model = Model(
        timing,
        links=pick([(), (), ("fifo",)]),
        auth=pick(["none", "none", "mac", "sig"]),
        partitions=pick(["hold", "drop"]),
        delay=pick([None, Instant(1)]) if timed else None,
        drift=Fraction(1, 2),
        capacity=pick([None, None, None, 2]) if timing != "rounds" else None,
    )
    observed = random.sample(OBSERVATIONS, pick([0, 1, 2]))
    world = begin(nodes, model, observed)
    for action in (Corrupt("a"), Cut(frozenset({("b", "a")}))):
        world = step(world, action) if random.random() < 0.2 else world
    budget = pick([
        {"crashes": 1, "recoveries": 1}, {"crashes": 2}, {"crashes": 1, "duplicates": 1},
        {"forgeries": 1, "duplicates": 1}, {"drops": 1, "duplicates": 1},
        {"forgeries": 1, "drifts": int(timed)},
    ])  # fmt: skip
    faults = Faults(
        **budget,
        timers=pick([1, None]),
        crash_points=ALL_CRASH_POINTS,
        forgeable=(Envelope("a", "b", Note(1)),),
        until=Instant(2),
        grain=pick([None, Instant(1)]) if timed else None,
        extra=(Ask("a", Go(0), pick([(), (Go(1),)])),),
    )
    unordered = not (model.fifo or model.capacity or in_flight(Note) in observed)
    return world, faults, unordered and random.random() < 0.25
