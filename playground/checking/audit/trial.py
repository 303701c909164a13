"""A few short runs of a protocol in this process, which supply the guards with states.

A search may run the handlers in other processes, so these runs also give the guards a chance to see
them at work. They are seeded, and limited in steps and in lines of protocol code, so the trial is
the same on every machine. The first run has no faults, and fires a timer only when nothing else can
happen. The others are random, with the crashes, losses and duplicates that the model allows.
"""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from random import Random

from playground.checking.audit.handles import HandleLog
from playground.checking.audit.inventory import Inventory
from playground.checking.audit.metering import TimeLimit
from playground.core import (
    Action,
    Ask,
    CannotStep,
    Corrupt,
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Elapse,
    Envelope,
    Fire,
    Forge,
    NotEnabled,
    Recover,
    Step,
    World,
    enabled_actions,
    perform,
    step,
)
from playground.core.crash_bounds import crashable_nodes
from playground.core.monitor import Monitor
from playground.protocol import Property
from playground.protocol.containment import bounded, is_accident
from playground.session.session import Session

MAX_RUNS = 12
MAX_STEPS = 200
"""The steps of all runs together. A protocol with short runs thus gets more of them."""

MAX_RUN_STEPS = 50
MAX_STEP_LINES = 50_000
"""The lines of protocol code in the first step of each kind. With more, the trial would be slow."""

MAX_FAULTS = 2
"""The faults of one run. With more, few runs would get far."""

FAULT_CHANCE = 0.1
TIMER_CHANCE = 0.2
"""The chance that timers compete for a step with the messages and inputs."""


@dataclass
class AuditRuns:
    """What the runs saw.

    worlds   those that they passed through, from the first on
    sent     the messages that the nodes sent
    handles  whether the code used a file, a database or the like
    watched  the kinds of step that they have taken
    """

    worlds: list[World] = field(default_factory=list)
    sent: list[Envelope] = field(default_factory=list)
    inventory: Inventory = field(default_factory=Inventory)
    handles: HandleLog = field(default_factory=HandleLog)
    watched: set[tuple[type, ...]] = field(default_factory=set)


def list_file_properties(session: Session) -> list[Property]:
    """Return the properties of the protocol's file. One that a test adds may collect what it is
    shown, so it must see only the states of the search.
    """
    members = vars(session.protocol.module).values()
    checks = {id(each.check) for each in members if type(each) is Property}
    return [p for p in session.properties if id(p.check) in checks]


def make_trial(
    session: Session, asks: Sequence[Ask] | None = None, faults: Sequence[Action] = ()
) -> AuditRuns:
    """Run the workload from the session's start, which changes nothing in the session.

    `asks` are inputs in its place, and `faults` further ones such as forgeries. A handler that
    raises ends its run. One that loops or is slow ends the trial, which always has the first world.
    """
    trial = AuditRuns()
    start = session.first_world
    trial.worlds.append(start)
    trial.sent.extend(start.network)
    with suppress(Exception):  # it is for the search to report what the protocol's code raises
        for node in start.nodes.values():
            trial.inventory.add(node)
        for envelope in trial.sent:
            trial.inventory.add(envelope.message)
        _make_runs(trial, session, list_workload(session) if asks is None else asks, faults)
    return trial


def _make_runs(
    trial: AuditRuns, session: Session, asks: Sequence[Ask], faults: Sequence[Action]
) -> None:
    start = trial.worlds[0]
    monitor = Monitor(tuple(list_file_properties(session)), start.rules.observed)
    limit = TimeLimit()
    for seed in range(MAX_RUNS):
        steps = min(MAX_RUN_STEPS, MAX_STEPS - len(trial.worlds))
        if steps <= 0 or limit.has_ended:
            return
        run = _Run(trial, start, asks, faults, seed)
        try:
            run.take_steps(steps, limit)
            monitor.first(run.world)  # a property may have hidden state too
        except CannotStep as error:
            if is_accident(error):
                return


def list_workload(session: Session) -> list[Ask]:
    workload = session.protocol.workload(session.nodes)
    return [Ask(pid, first, tuple(then)) for pid, first, *then in workload]


def _classify(world: World, action: Action) -> tuple[type, ...]:
    """Return a value that is the same for actions which run the same handler."""
    match action:
        case Deliver(envelope):
            return type(world.nodes[envelope.dst]), type(envelope.message)
        case Fire(pid, timer):
            return type(world.nodes[pid]), type(timer.bare)
        case Ask(pid, asked):
            return type(world.nodes[pid]), type(asked)
        case Recover(pid):
            return type(world.nodes[pid]), Recover
    return (type(action),)


class _Run:
    def __init__(
        self,
        trial: AuditRuns,
        start: World,
        asks: Sequence[Ask],
        faults: Sequence[Action],
        seed: int,
    ) -> None:
        self.world = start
        self._trial = trial
        self._asks = [*asks]
        self._extra_faults = faults
        self._random = Random(seed)
        self._is_calm = seed == 0
        self._faults_left = 0 if self._is_calm else MAX_FAULTS

    def take_steps(self, steps: int, limit: TimeLimit) -> None:
        for _ in range(steps):
            action = self._choose_action()
            if action is None or limit.has_ended:
                return
            if action in self._asks:
                self._asks.remove(action)
            if isinstance(action, Forge) and self.world.rules.model.byzantine:
                self.world = step(self.world, Corrupt(action.envelope.src))  # to get its keys
            with suppress(NotEnabled):
                self._record(action, self._perform(action))

    def _perform(self, action: Action) -> Step:
        """Take a step, and watch it closely if it is the first of its kind. Raises Overrun."""
        kind = _classify(self.world, action)
        if kind in self._trial.watched and not self._trial.handles.has_written:
            return perform(self.world, action)
        self._trial.watched.add(kind)
        with self._trial.handles.record():
            return bounded(partial(perform, self.world, action), lines=MAX_STEP_LINES)

    def _choose_action(self) -> Action | None:
        """Choose the next action. A run that has come to rest goes on with a fault."""
        actions = self._list_actions()
        is_fault_due = not actions or self._random.random() < FAULT_CHANCE
        if self._faults_left and is_fault_due and (kinds := self._list_faults()):
            self._faults_left -= 1
            return self._random.choice(self._random.choice(kinds))
        if self._is_calm or self._random.random() > TIMER_CHANCE:
            actions = [each for each in actions if not isinstance(each, Fire | Elapse)] or actions
        return self._random.choice(actions) if actions else None

    def _list_actions(self) -> list[Action]:
        world = self.world
        busy = world.down | world.choosing
        actions = [*enabled_actions(world), *(ask for ask in self._asks if ask.pid not in busy)]
        if world.rules.model.recovery:
            actions += map(Recover, sorted(world.down))
        return actions

    def _list_faults(self) -> list[Sequence[Action]]:
        """Return the possible faults by kind, so that each kind can be equally likely."""
        world = self.world
        model = world.rules.model
        kinds: list[Sequence[Action]] = [self._extra_faults]
        if (model.declares_crashes or model.byzantine) and not world.down:
            kinds.append([*map(Crash, sorted(crashable_nodes(world, 1)))])
        if "lossy" in model.links:
            kinds.append([*map(Drop, world.network.heads())])
        if "duplicating" in model.links:
            kinds.append([*map(Duplicate, world.network.heads())])
        return [kind for kind in kinds if kind]

    def _record(self, action: Action, done: Step) -> None:
        self.world = done.world
        trial = self._trial
        trial.worlds.append(done.world)
        if not done.node_steps:  # no handler ran, so what was sent is a duplicate or a forgery
            if isinstance(action, Crash):
                trial.inventory.add(done.world.nodes[action.pid])
            return
        trial.sent.extend(done.sent)
        for node_step in done.node_steps:
            trial.inventory.add(node_step.after)
            if node_step.event is not None:
                trial.inventory.add(node_step.event)
        for envelope in done.sent:
            trial.inventory.add(envelope.message)
