"""Seeded random runs with faults, for testing what `why` says about them.

Each run draws a few kinds of fault and its own rates, because a run with every kind rarely gets far
enough to fail in an interesting way.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from random import Random

from playground.catalog.catalog import ProtocolFile, load
from playground.core import Ask, CannotStep, Crash, Fire, Recover
from playground.core.client_programs import start_client
from playground.core.enabled import next_inputs
from playground.core.perfect_detector import detector_inputs
from playground.protocol import Model
from playground.session.schedule import (
    FairSchedule,
    enabled_timers,
    idle_action,
    pick_option,
    why_not_deliverable,
)
from playground.session.session import Session
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    SessionAction,
)
from playground.session.verdicts import FAILURES
from playground.text.errors import BadInput
from playground.values import parts_of, replace

FAULTS = (
    *("drop", "duplicate", "replay", "reorder", "hold", "cut", "crash", "crash_point", "amnesia"),
    *("suspect", "corrupt", "forge", "edit", "clock", "late"),
)


def list_allowed_faults(model: Model) -> list[str]:
    """Return the kinds of fault of which the model allows at least one."""
    allowed = {
        "drop": "lossy" in model.links,
        "duplicate": "duplicating" in model.links,
        "replay": "duplicating" in model.links,
        "hold": model.timing == "async",
        "cut": model.partitionable,
        "crash": True,
        "crash_point": True,
        "suspect": not model.fail_stop,
        "corrupt": model.byzantine,
        "forge": model.byzantine,
        "edit": model.byzantine,
        "clock": model.drift,
    }
    return [kind for kind, is_allowed in allowed.items() if is_allowed]


def make_run(protocol: ProtocolFile, seed: int, bug: str = "") -> Session:
    """Return a run that ends soon after its first violation, if it has one.

    An even seed stays inside the model. An odd seed may leave it.
    """
    setup = {"bug": bug} if bug else {}
    session = Session(protocol, {**setup, **protocol.find_mask(setup).needs})
    driver = _Driver(session, Random(f"{protocol.name} {bug} {seed}"), is_inside=seed % 2 == 0)
    for _ in range(driver.random.choice([15, 30, 60, 100])):
        if session.state.broken and driver.random.random() < 0.5:
            break
        driver.take_step()
    return session


def make_duel(protocol: ProtocolFile, seed: int) -> Session:
    """Return a run whose timers fire in turn at a fixed pace, which often ends in a livelock."""
    session, random = Session(protocol), Random(f"{protocol.name} {seed}")
    pace = random.randint(2, 9)
    for ask in protocol.workload(session.nodes):
        session.history.do(start_client(*ask))
    for step in range(1, 90):
        timeout = idle_action(session.state) if step % pace == 0 else None
        is_due = isinstance(timeout, Fire) and not session.world.choosing
        if action := timeout if is_due else FairSchedule(seed).next(session.state):
            session.history.do(action)
    return session


def list_failing_runs(name: str, seeds: Iterable[int]) -> Iterator[tuple[str, Session]]:
    """Yield the runs with a failed property, each with a label such as "forget_vote 3".

    Each seed is tried without a bug, and with one of the protocol's known bugs.
    """
    for label, session in list_runs(name, seeds):
        if session.state.broken or not FAILURES.isdisjoint(session.verdicts().values()):
            yield label, session


def list_runs(name: str, seeds: Iterable[int]) -> Iterator[tuple[str, Session]]:
    """Yield runs as `list_failing_runs` does, whether or not they fail."""
    protocol = load(name)
    bugs = sorted(protocol.bugs)
    for seed in seeds:
        for bug in ["", bugs[seed // 2 % len(bugs)]] if bugs else [""]:
            yield f"{bug or 'correct'} {seed}", make_run(protocol, seed, bug)


class _Driver:
    """Draws the steps of one run. It skips those that are impossible."""

    def __init__(self, session: Session, random: Random, is_inside: bool) -> None:
        self.session, self.random, self.is_inside = session, random, is_inside
        kinds = list_allowed_faults(session.world.rules.model) if is_inside else FAULTS
        self.kinds = random.sample(kinds, random.randint(1, min(4, len(kinds))))
        self.fault_rate = random.choice([0.03, 0.1, 0.25])
        self.timeout_rate = random.choice([0.02, 0.1, 0.3])
        self.disorder = random.choice([0.1, 1])
        self.workload = [start_client(*ask) for ask in session.protocol.workload(session.nodes)]

    def take_step(self) -> None:
        history = self.session.history
        mark = history.mark()
        with suppress(CannotStep, BadInput):
            match self._draw_step():
                case None:
                    pass
                case str(line):
                    self.session.execute(line)
                case action:
                    history.do(action)
        if self.is_inside and self.session.state.outside:
            history.roll_back(mark)

    def _draw_step(self) -> SessionAction | str | None:
        state, world, draw = self.session.state, self.session.world, self.random.random
        if world.choosing:
            return pick_option(world, draw())
        if draw() < self.fault_rate:
            return self._draw_fault(self.random.choice(self.kinds))
        if draw() < 0.06 and (repairs := self._list_repairs()):
            return self.random.choice(repairs)
        ready = [f for f in state.in_flight() if why_not_deliverable(state, f) is None]
        if self.workload and (not ready or draw() < 0.3):
            return self.workload.pop(0)
        own = [*(Fire(*timer) for timer in enabled_timers(state)), *next_inputs(world)]
        if own and (not ready or draw() < self.timeout_rate):
            return self.random.choice(own)
        if not ready:
            return idle_action(state)
        flight = self.random.choice(ready) if draw() < self.disorder else ready[0]
        return MessageAction("deliver", flight.key)

    def _list_repairs(self) -> list[SessionAction | str]:
        state, world = self.session.state, self.session.world
        amnesia = "amnesia" in self.kinds and self.random.random() < 0.7
        return [
            *(Recover(pid, amnesia) for pid in sorted(world.down)),
            *(["heal"] if world.cuts else []),
            *(MessageAction("release", f.key) for f in state.in_flight() if f.held),
        ]

    def _draw_fault(self, kind: str) -> SessionAction | str | None:
        session, choice = self.session, self.random.choice
        pids = session.world.rules.pids
        pid, other = choice(pids), choice(pids)
        match kind:
            case "crash" | "amnesia":
                return Crash(pid)
            case "crash_point":
                after = self.random.randint(0, 3)
                return CrashInStep(pid, after) if session.just_ran(pid) else Crash(pid, after)
            case "cut":
                rest = ",".join(each for each in pids if each != pid)
                return choice([f"cut {pid}>{other}", f"cut {{{pid}}} | {{{rest}}}"])
            case "suspect":
                reports = [*detector_inputs(session.world.nodes[pid]).values()]
                who = choice([other, *sorted(session.world.down)])
                return Ask(pid, choice(reports)(who)) if reports and who != pid else None
            case "corrupt":
                strategies = session.protocol.strategies(type(session.world.nodes[pid]))
                return f"corrupt {pid} {choice(['', *sorted(strategies)])}"
            case "clock":
                return f"clock {pid} {choice(['rate=0.5', 'rate=1.01', 'rate=2', 'offset=7'])}"
            case "late":
                return "tick" if session.world.time is None else f"advance {choice([1, 4, 20])}"
            case "replay":
                return f"replay m{self.random.randint(1, max(session.state.numbers, 1))}"
        return self._draw_message_fault(kind, other)

    def _draw_message_fault(self, kind: str, other: str) -> SessionAction | str | None:
        if not (flights := self.session.state.in_flight()):
            return None
        flight = self.random.choice(flights)
        message = flight.envelope.message
        match kind:
            case "forge":
                return f"replay {flight.name} to={other}"
            case "edit":
                fields = parts_of(message).items()
                numbers = {name: value + 1 for name, value in fields if type(value) is int}
                words = {name: "Z" for name, value in fields if value in ("A", "B", "x", "y")}
                if not (changes := [*(numbers | words).items()]):
                    return None
                name, value = self.random.choice(changes)
                return EditInFlight(flight.key, replace(message, **{name: value}))
        return MessageAction("deliver" if kind == "reorder" else kind, flight.key)
