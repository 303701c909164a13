"""The schedules match simple reference implementations, however many messages are stuck."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from itertools import product
from random import Random

import pytest

from playground.catalog.catalog import load, names
from playground.core import CannotStep, Crash, Cut, Fire, begin
from playground.core.client_programs import start_client
from playground.core.enabled import next_inputs
from playground.core.monitor import Monitor
from playground.protocol import Decision, Input, Message, Model, Pid, Role, upon
from playground.session.history import History
from playground.session.schedule import (
    FairSchedule,
    FaultSource,
    FaultySchedule,
    Odds,
    RandomSchedule,
    Schedule,
    enabled_timers,
    idle_action,
    pick_option,
    why_not_deliverable,
)
from playground.session.state import State
from playground.session.transitions import MessageAction, SessionAction, start
from tests.sweeps import sweep

STEPS = 80


class Plain:
    """The reference random schedule. It draws among the messages not known to be gone until one is
    deliverable, and appends the others to the list again.
    """

    def __init__(self, seed: int, odds: Odds) -> None:
        self.source = FaultSource(seed, odds)
        self.keys: list[int] = []
        self.known = 0
        self.drawn: int | None = None

    def next(self, state: State) -> SessionAction | None:
        source, world = self.source, state.world
        if world.choosing:
            return pick_option(world, source.draw())
        if source.odds.crashes and (action := source.draw_node_fault(state)):
            return action
        if world.time is not None and (action := source.draw_time_fault(state)):
            return action
        self.drawn = self.draw(state)
        own = [*(Fire(*timer) for timer in enabled_timers(state)), *next_inputs(world)]
        if own and (
            self.drawn is None or source.draw_below(len(self.keys) + 1 + len(own)) < len(own)
        ):
            return own[source.draw_below(len(own))]
        return (
            idle_action(state)
            if self.drawn is None
            else source.draw_message_action(state, self.drawn)
        )

    def draw(self, state: State) -> int | None:
        if self.drawn is not None and self.drawn in state.flights:
            self.keys.append(self.drawn)
        self.keys += range(self.known, state.keys) if self.known else sorted(state.flights)
        self.known = state.keys
        found: int | None = None
        back: list[int] = []
        while self.keys and found is None:
            i = self.source.draw_below(len(self.keys))
            self.keys[i], self.keys[-1] = self.keys[-1], self.keys[i]
            key = self.keys.pop()
            if key in state.flights and why_not_deliverable(state, state.flights[key]) is None:
                found = key
            elif key in state.flights:
                back.append(key)
        self.keys += back
        return found


class Oldest:
    """The reference fair schedule."""

    def next(self, state: State) -> SessionAction | None:
        if state.world.choosing:
            return pick_option(state.world, Random(f"0 {state.step}").random())
        if asks := next_inputs(state.world):
            return asks[0]
        for flight in state.in_flight():
            if why_not_deliverable(state, flight) is None:
                return MessageAction("deliver", flight.key)
        return idle_action(state)


def troubled(name: str, random: Random, fifo: bool) -> History:
    """Return a run in which many messages are stuck, or soon will be. It checks no properties."""
    given, monitor = load(name), Monitor((), ())
    nodes = given.setup({})
    model = given.model(nodes)
    world = begin(nodes, replace(model, links=(*model.links, "fifo")) if fifo else model)
    history = History(start(world, monitor), monitor)
    pids = world.rules.pids
    for _ in range(random.randrange(3)):
        for ask in given.workload(nodes):
            with suppress(CannotStep):
                history.do(start_client(*ask))
    pairs = [(a, b) for a in pids for b in pids if a != b]
    troubles: list[SessionAction] = [Crash(random.choice(pids)), Crash(random.choice(pids), 1)]
    troubles += [Cut(frozenset(random.sample(pairs, random.randrange(1, len(pairs)))))]
    troubles += [MessageAction("hold", key) for key in sorted(history.state.flights) if key % 2]
    for action in troubles:
        if random.random() < 0.5:
            with suppress(CannotStep):
                history.do(action)
    return history


def trials(name: str) -> Iterator[tuple[History, int, Odds]]:
    """Yield runs with and without FIFO links and crashes, with different seeds per protocol."""
    random = Random(name)
    for fifo, crashes in product((False, True), (0, 2)):
        loss = random.choice((0, 0.1))
        yield troubled(name, random, fifo), random.getrandbits(32), Odds(loss, loss, crashes)


def assert_alike(history: History, quick: Schedule, plain: Schedule) -> None:
    for _ in range(STEPS):
        action = plain.next(history.state)
        assert quick.next(history.state) == action
        if action is None:
            break
        history.do(action)


@pytest.mark.parametrize("name", sweep(names()))
def test_a_seed_draws_what_the_plain_rule_draws(name: str) -> None:
    for history, seed, odds in trials(name):
        assert_alike(history, RandomSchedule(seed, odds), Plain(seed, odds))


@pytest.mark.parametrize("name", sweep(names()))
def test_the_fair_schedule_takes_the_oldest_message_that_can_be_delivered(name: str) -> None:
    for history, seed, odds in trials(name):
        fair, plain = (
            FaultySchedule(each, FaultSource(seed, odds)) for each in (FairSchedule(), Oldest())
        )
        assert_alike(history, fair, plain)


class Post(Input):
    """Send a letter."""


class Posted(Decision):
    """The letter was sent."""


class Letter(Message):
    pass


class Writer(Role):
    peer: Pid
    letters: int = 0

    @upon(Post)
    def post(self) -> None:
        self.send(Letter(), to=self.peer)
        self.output(Posted())

    @upon(Letter)
    def read(self, src: Pid) -> None:
        self.letters += 1


@pytest.mark.parametrize("schedule", [FairSchedule(), RandomSchedule(1), RandomSchedule(2)])
def test_a_client_waits_until_there_is_room_for_what_it_wants(
    schedule: FairSchedule | RandomSchedule,
) -> None:
    monitor = Monitor((), ())
    world = begin([Writer("p", "q"), Writer("q", "p")], Model(capacity=1))
    history = History(start(world, monitor), monitor)
    history.do(start_client("p", Post(), Post(), Post()))
    assert history.run(schedule, 100) == 5  # two more letters are posted, and three arrive
    assert [vars(node)["letters"] for node in history.state.world.nodes.values()] == [0, 3]
