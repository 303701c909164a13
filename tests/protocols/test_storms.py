"""Random runs of every protocol with each of its options, harsher than those of `simulate`: some
links are very slow, detectors are wrong, and nodes crash in the middle of a step."""

from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from random import Random
from typing import Any, Literal, get_args, get_origin

import pytest

from playground.catalog.catalog import load, names
from playground.core import Ask, Fire, NotEnabled, Recover
from playground.core.client_programs import start_client
from playground.core.enabled import next_inputs
from playground.core.perfect_detector import detector_inputs
from playground.protocol import Pid
from playground.session.schedule import (
    enabled_timers,
    idle_action,
    pick_option,
    why_not_deliverable,
)
from playground.session.session import Session
from playground.session.transitions import CrashInStep, MessageAction, SessionAction, Verb
from playground.session.verdicts import bugs
from playground.text.errors import BadInput
from tests.advice import describe_failing_run
from tests.helpers import session

RUNS, STEPS = 8, 150
VERBS: tuple[Verb, ...] = ("deliver", "drop", "duplicate")


def options(name: str) -> Iterator[dict[str, Any]]:
    """The defaults, and each setup that differs in one switch, in one choice, or by one node."""
    yield {}
    for key, parameter in load(name).parameters.items():
        default = parameter.default
        if isinstance(default, bool):
            yield {key: not default}
        elif get_origin(parameter.annotation) is Literal and key != "object":
            yield from ({key: each} for each in get_args(parameter.annotation) if each != default)
        elif key in ("n", "clients", "participants"):
            yield {key: default + 1}


def accepted(name: str, setup: dict[str, Any]) -> bool:
    try:
        session(name, setup)
    except BadInput:
        return False
    return True


class Storm:
    """Draws the steps of one run, and takes back those that leave the model."""

    def __init__(self, run: Session, seed: int) -> None:
        self.run, self.random = run, Random(seed)
        self.speeds = defaultdict[tuple[Pid, Pid], int](lambda: self.random.choice([1, 50, 50]))
        self.impatience = self.random.choice([0.03, 0.1, 0.25])

    def step(self) -> None:
        mark = self.run.history.mark()
        if (action := self.action()) is not None:
            with suppress(NotEnabled):
                self.run.history.do(action)
        if self.run.state.outside:
            self.run.history.roll_back(mark)

    def action(self) -> SessionAction | None:
        world, draw = self.run.world, self.random.random
        if world.choosing:
            return pick_option(world, draw())
        if draw() < 0.2:
            return self.fault()
        own: list[SessionAction] = [Fire(*timer) for timer in enabled_timers(self.run.state)]
        own += next_inputs(world)
        if draw() > self.impatience and (message := self.message()):
            return message
        return self.random.choice(own) if own else idle_action(self.run.state)

    def fault(self) -> SessionAction | None:
        world, choice = self.run.world, self.random.choice
        pid = choice(world.rules.pids)
        if pid in world.down:
            return Recover(pid)
        if self.run.just_ran(pid):
            return CrashInStep(pid, self.random.randint(1, 4))
        opinions = [*detector_inputs(world.nodes[pid]).values()]
        peers = [node.pid for node in self.run.nodes if detector_inputs(node)]
        return Ask(pid, choice(opinions)(choice(peers))) if opinions else None

    def message(self) -> MessageAction | None:
        state = self.run.state
        ready = [
            flight for flight in state.in_flight() if why_not_deliverable(state, flight) is None
        ]
        if not ready:
            return None
        speeds = [self.speeds[flight.envelope.src, flight.envelope.dst] for flight in ready]
        [flight], [verb] = (
            self.random.choices(ready, speeds),
            self.random.choices(VERBS, [18, 1, 1]),
        )
        return MessageAction(verb, flight.key)


def storms(name: str, setup: dict[str, Any], seeds: range) -> Iterator[Session]:
    for seed in seeds:
        run = session(name, setup)
        for ask in run.protocol.workload(run.nodes):
            run.history.do(start_client(*ask))
        storm = Storm(run, seed)
        for _ in range(STEPS):
            storm.step()
        yield run


def test_a_storm_finds_a_bug_that_takes_a_crash_in_the_middle_of_a_step() -> None:
    runs = storms(
        "commit/two_phase_commit", {"bug": "vote_before_log", "participants": 1}, range(20)
    )
    assert any(bugs(run.state, run.properties) for run in runs)


@pytest.mark.slow
@pytest.mark.parametrize("name", names())
def test_no_storm_breaks_a_property_with_any_option(name: str) -> None:
    setups = [each for each in options(name) if accepted(name, each)]
    assert {} in setups
    for i, setup in enumerate(setups):  # most code is shared, so each set-up takes other seeds
        for run in storms(name, setup, range(RUNS * i, RUNS * (i + 1))):
            assert bugs(run.state, run.properties) == [], (
                f"with the set-up {setup}, {describe_failing_run(run)}"
            )
