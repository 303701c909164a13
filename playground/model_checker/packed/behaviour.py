"""Memoized node transitions: a handler runs once for each node state and event.

A node sees only its own fields and the event, so its part of a step is the result of `core.perform`
on a world that contains nothing else, and can be cached. A new transition is computed twice to
check that the handler is deterministic.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache
from itertools import chain
from sys import getsizeof
from typing import Any, NamedTuple, TypeVar

from playground.core import (
    Action,
    Ask,
    Deliver,
    Envelope,
    Fire,
    HandlerFailed,
    Recover,
    Tick,
    World,
    perform,
)
from playground.core.clocks import Clock, Time
from playground.core.errors import nondeterminism_message
from playground.core.handling import RunCall, delivery_steps, is_ignored, run_handlers
from playground.core.layers import RECOVER, LayerCall, call_for
from playground.core.network import Network
from playground.core.world import ClientProgram
from playground.model_checker.errors import Raised, SearchError
from playground.model_checker.packed.fields import Facts
from playground.model_checker.packed.identity import Collisions, Numbering
from playground.model_checker.packed.networks import Traces
from playground.protocol import Choice, Event, Instant, Message, Pid, Role, Timer
from playground.protocol import Tick as TickEvent
from playground.protocol.channels import Arrived, opened
from playground.protocol.containment import describe_exception
from playground.protocol.crypto import unproved
from playground.protocol.events import Indicate, Request, Send
from playground.protocol.execution import find_handling_layer
from playground.protocol.observations import NodeStep, Observation, Trace
from playground.protocol.roles import stack
from playground.values import Map
from playground.values import replace as replace_record

R = TypeVar("R", bound=Role)

HANDLER_ACTIONS = Deliver | Fire | Ask | Recover | Tick
"""The actions that run a handler."""

SAMPLE_INTERVAL = 16
"""The sampling interval of the determinism check, when not every transition is checked."""

CACHE_TRIAL_CALLS = 20_000
"""The number of handler calls after which a node's cache is dropped if it rarely hits, that is, if
the search has found fewer than two worlds per call.
"""

INDEX_BYTES = 250
"""The estimated bytes of a node state's index entry."""

REACTION_BYTES = 700
"""The estimated bytes of a cached transition, including the steps compiled from it."""


TimerDeadline = tuple[Timer, Instant]
"""A timer and its due time on the node's local clock."""


class Body(NamedTuple):
    """One node's part of a world. In an untimed model, `clock` is None and `due` is empty."""

    role: Role
    timers: frozenset[Timer] = frozenset()
    down: bool = False
    crash_point: int | None = None
    clock: Clock | None = None
    due: frozenset[TimerDeadline] = frozenset()
    program: ClientProgram | None = None

    @property
    def options(self) -> tuple[Timer, ...]:
        if not _has_options(self.timers):
            return ()
        return tuple(sorted((t for t in self.timers if isinstance(t.bare, Choice)), key=repr))

    def local_time(self, now: Instant | None) -> Instant:
        if now is None or self.clock is None:
            raise AttributeError(f"{self.role.pid} has no clock: timing is not timed")
        return self.clock.shows(now)

    def due_time(self, timer: Timer) -> Instant:
        """Return the local time at which a timer is due."""
        return next(when for t, when in self.due if t == timer)


class Reaction(NamedTuple):
    """A node's transition: the index of its next state, its observations and messages, and the
    number of its effects, after any of which it may crash.
    """

    body: int
    facts: Facts | None  # None: nothing was observed
    traced: Traces  # (): no trace grew
    sent: tuple[Envelope, ...]
    effects: int


Reactions = dict[tuple[int, Action, Instant | None], Reaction]
"""The transition cache, keyed by node state, action and time."""


class Behaviour:
    """The states of all nodes, numbered in order of discovery, and their transitions.

    calls      the number of distinct (node state, event) pairs handled
    effective  the (role, event type) pairs that ever had an effect
    forged     the message types that could be forged
    trusting   check only a sample for determinism, because another search has checked the handlers
    poll       called between pieces of slow work; it may raise an exception to end the search
    """

    def __init__(self, start: World, trusting: bool = False) -> None:
        self._trusting = trusting
        self.poll: Callable[[], None] = lambda: None
        self._ignored = set[Action]()  # deliveries that had no effect last time
        self.start = start
        self.pids = start.rules.pids
        unbounded = replace(start.rules.model, capacity=None)  # a node cannot see its links
        # A trace may omit events depending on earlier ones, which a single node cannot know. So
        # record every event here, and let the history filter them.
        heard = tuple(
            Trace(o.kind, o.of) if isinstance(o, Trace) else o for o in start.rules.observed
        )
        self._rules = replace_record(start.rules, model=unbounded, observed=heard)
        self._auth = unbounded.auth if unbounded.auth in ("mac", "sig") else None
        self._is_plain = not (start.tampered or start.cuts)
        self._ids = [Numbering() for _ in self.pids]
        self.bodies: list[list[Body]] = [ids.values for ids in self._ids]
        self.earlier: list[Behaviour] = []  # of the same search with other traitors, for coverage
        self.collisions = Collisions()
        self.collisions.check(e.message for e in start.network)
        self._calls = [0 for _ in self.pids]
        self.effective: set[tuple[type[Role], type[Event]]] = set()
        self.forged: set[type[Message]] = set()
        self._empty: Network = type(start.network)()
        observed = start.rules.observed
        self._sets = [k for k, o in enumerate(observed) if not isinstance(o, Trace)]
        self._traces = [k for k, o in enumerate(observed) if isinstance(o, Trace)]
        self.traces = [o for o in observed if isinstance(o, Trace)]
        self._unseen = tuple(o.none for o in observed)
        self.no_facts, self.no_traces = self.split_observations(self._unseen, frozenset())
        self._uncached: set[int] = set()
        self._reactions: list[Reactions] = [{} for _ in self.pids]
        self._asked: list[tuple[int, int, Action, Instant | None]] = []  # the cached transitions
        self._elsewhere: dict[tuple[int, int, Action, Instant | None], None] = {}
        self._parts: dict[tuple[int, int, type[Role]], list[tuple[Any, bool]]] = {}
        self._clocks = start.time.clocks if start.time else None
        for i, body in enumerate(self.split(start)):
            self.body_id(i, body)

    def split(self, world: World) -> list[Body]:
        return [self._extract_body(world, pid) for pid in self.pids]

    @property
    def calls(self) -> int:
        return sum(self._calls)

    def uncacheable_nodes(self, states: int) -> frozenset[int]:
        """Return the nodes that are no longer worth caching, because they have had nearly as many
        distinct handler calls as the search has visited `states`.
        """
        most = max(CACHE_TRIAL_CALLS, states / 2)
        return frozenset(i for i, calls in enumerate(self._calls) if calls > most) - self._uncached

    @property
    def bytes(self) -> int:
        """The estimated memory of the node states and their cached transitions."""
        held = 0
        for bodies, reactions in zip(self.bodies, self._reactions, strict=True):
            held += len(bodies) * (INDEX_BYTES + _estimate_bytes(bodies[-1]))
            held += len(reactions) * REACTION_BYTES
        return held

    def body_id(self, i: int, body: Body) -> int:
        try:
            return self._ids[i].number(body)
        except TypeError as error:
            message = f"{_find_unhashable_field(body.role)} can't be compared or hashed: {error}"
            raise SearchError(message) from error

    def split_observations(
        self, ghosts: tuple[Any, ...], spoken: frozenset[Any]
    ) -> tuple[Facts, Traces]:
        facts = (*(ghosts[k] for k in self._sets), spoken)
        return facts, tuple(ghosts[k] for k in self._traces)

    def observation_index(self, observation: Observation[Any]) -> int:
        """Return the observation's index among the fact sets, or among the traces."""
        k = self.start.rules.observed.index(observation)
        return (self._traces if k in self._traces else self._sets).index(k)

    def join_observations(self, facts: Facts, traced: Traces) -> tuple[Any, ...]:
        """Join sets and traces into `World.ghosts`, without signatures."""
        parts = dict(zip(self._sets, facts[:-1], strict=True))
        parts |= dict(zip(self._traces, traced, strict=True))  # type: ignore[arg-type]
        return tuple(parts[k] for k in sorted(parts))

    def react(self, i: int, body: int, action: Action, now: Instant | None = None) -> Reaction:
        """Return node `i`'s transition on `action` in this state and time. Raises Raised."""
        key = body, action, now
        reaction = self._reactions[i].get(key)
        if reaction is None:
            self.poll()
            reaction = self._compute_reaction(i, body, action, now)
            if i not in self._uncached:
                self._reactions[i][key] = reaction
                self._asked.append((i, *key))
        return reaction

    def discard(self, i: int, body: int, action: Action, now: Instant | None) -> Reaction:
        """Return node `i`'s transition for an action whose handler raises. The run is treated as
        tampered, so the failure is tolerated.
        """
        network = self._empty.put(action.envelope) if isinstance(action, Deliver) else None
        before = self.isolate_node(i, self.bodies[i][body], network, now)
        world = perform(replace_record(before, tampered=True), action).world
        # A preset crash still happens, and may be observed.
        facts, traced = self.split_observations(world.ghosts, world.spoken)
        after = self.body_id(i, self._extract_body(world, self.pids[i]))
        return Reaction(after, facts if any(facts) else None, traced if any(traced) else (), (), 0)

    def forget(self, i: int) -> None:
        """Stop caching this node's transitions, and check only a sample for determinism."""
        self._uncached.add(i)
        self._reactions[i].clear()
        self._asked = [question for question in self._asked if question[0] != i]

    def with_crash_point(self, i: int, body: int, after: int) -> int:
        """Return the same state with a crash point after `after` effects of the next step."""
        return self.body_id(i, self.bodies[i][body]._replace(crash_point=after))

    def parts(self, i: int, body: int, role: type[R]) -> list[tuple[R, bool]]:
        """Return the node and its layers that have this role, each with whether it is down."""
        found = self._parts.get((i, body, role))
        if found is None:
            whole = self.bodies[i][body]
            layers = (part for _, part in stack(whole.role) if isinstance(part, role))
            found = self._parts[i, body, role] = [(part, whole.down) for part in layers]
        return found

    def cached_calls(self) -> Iterator[tuple[int, Body, Action, Instant | None]]:
        """Yield (node, state, action, time) for each cached transition."""
        return ((i, self.bodies[i][body], action, now) for i, body, action, now in self._asked)

    def calls_since(self, count: int) -> list[tuple[int, int, Action, Instant | None]]:
        """Return the cached transitions after the first `count`, with states as indices."""
        return self._asked[count:]

    def record_call(self, i: int, body: Body, action: Action, now: Instant | None) -> None:
        """Record, for coverage, a transition that another process has explored."""
        question = self.body_id(i, body), action, now
        if question not in self._reactions[i] and (i, *question) not in self._elsewhere:
            self._elsewhere[i, *question] = None
            self._calls[i] += isinstance(action, HANDLER_ACTIONS)

    def rerun(self, run: RunCall, trace: Callable[..., object]) -> None:
        """Repeat every recorded transition to measure line coverage: only its handlers, through
        `run`, or else all of it, through `trace`.
        """
        for i, number, action, now in [*self._asked, *self._elsewhere]:
            body = self.bodies[i][number]
            if not body.program and (found := self._find_call(body, action, now)):
                run_handlers(body.role, *found, run)
            else:
                trace(self._perform, i, body, action, now)

    def _find_call(
        self, body: Body, action: Action, now: Instant | None
    ) -> tuple[Event | None, LayerCall, Instant | None] | None:
        """Return the event of an ordinary action, the call that handles it, and the local time."""
        node = body.role
        down = body.down
        call = None
        if down != (type(action) is Recover) or body.crash_point is not None or not self._is_plain:
            return None
        event: Event | None = None
        if type(action) is Deliver:
            e = action.envelope
            event = e.message
            if e.genuine and not (self._auth and unproved(event, self._auth, e.dst) is not None):
                call = call_for(node, event, e.src, path=e.path)
        elif type(action) is Fire:
            event = action.timer.bare
            if action.timer in body.timers and not isinstance(event, Choice):
                call = call_for(node, event, path=action.timer.path)
        elif type(action) is Ask:
            event = action.input
            if (
                not (action.then or body.program)
                and (path := find_handling_layer(node, type(event))) is not None
            ):
                call = call_for(node, event, path=path)
        elif type(action) is Tick and self._rules.model.timing == "rounds":
            call = call_for(node, event := TickEvent())
        elif type(action) is Recover and not action.amnesia:
            call = RECOVER
        clock = body.clock.shows(now) if body.clock and now is not None else None
        return None if call is None else (event, call, clock)

    def isolate_node(
        self, i: int, body: Body, network: Network | None = None, now: Instant | None = None
    ) -> World:
        """Build a world in which only this node is up, so that no other node handles a tick."""
        start = self.start
        pid = self.pids[i]
        others = frozenset(self.pids) - {pid}
        return World(
            rules=self._rules,
            nodes=start.nodes | {pid: body.role},
            network=self._empty if network is None else network,
            timers=frozenset((pid, timer) for timer in body.timers),
            down=others | {pid} if body.down else others,
            cuts=start.cuts,
            crash_points=Map() if body.crash_point is None else Map({pid: body.crash_point}),
            ghosts=self._unseen,
            corrupt=start.corrupt,
            tampered=start.tampered,
            time=None if now is None else self._make_time(pid, body, now),
            programs=Map() if body.program is None else Map({pid: body.program}),
        )

    def _make_time(self, pid: Pid, body: Body, now: Instant) -> Time:
        assert self._clocks is not None and body.clock is not None
        due = Map(((pid, timer), when) for timer, when in body.due)
        return Time(self._clocks | {pid: body.clock}, now, due)

    def _extract_body(self, world: World, pid: Pid) -> Body:
        return Body(
            world.nodes[pid],
            frozenset(timer for owner, timer in world.timers if owner == pid),
            pid in world.down,
            world.crash_points.get(pid),
            *_clock_and_deadlines(world, pid),
            world.programs.get(pid),
        )

    def _compute_reaction(self, i: int, body: int, action: Action, now: Instant | None) -> Reaction:
        state = self.bodies[i][body]
        if self._trusting and isinstance(action, Deliver) and self._is_ignored_again(state, action):
            self._calls[i] += 1
            return Reaction(body, None, (), (), 0)
        after, facts, traced, sent, node_steps = self._perform(i, state, action, now)
        if self._trusting and now is None and not sent and after == state:
            self._ignored.add(action)
        sampled = self._calls[i] % SAMPLE_INTERVAL == 0
        attentive = sampled or i not in self._uncached
        if isinstance(action, HANDLER_ACTIONS):
            self._calls[i] += 1
            twice = sampled if self._trusting else attentive
            if twice and not self._is_repeatable(i, state, action, now, node_steps):
                raise SearchError(
                    nondeterminism_message(self.pids[i], state.role, _event_of(action))
                )
        if attentive:
            self.note(node_steps)
        # The network has already merged equal messages of one step, so look at the effects.
        sends = [e.message for h in node_steps for e in h.effects if type(e) is Send]
        self.collisions.check(chain(sends, *facts[:-1], *traced))
        return Reaction(
            self.body_id(i, after),
            None if facts == self.no_facts else facts,
            () if traced == self.no_traces else traced,
            sent,
            sum(len(list(h.effects)) for h in node_steps),
        )

    def _is_repeatable(
        self, i: int, body: Body, action: Action, now: Instant | None, steps: tuple[NodeStep, ...]
    ) -> bool:
        """Return whether running the handlers again gives the same steps."""
        if isinstance(action, Deliver) and steps and now is None and body.crash_point is None:
            with suppress(HandlerFailed):
                return tuple(delivery_steps(body.role, action.envelope)) == steps
            return False
        return self._perform(i, body, action, now)[-1] == steps

    def _is_ignored_again(self, body: Body, arrival: Deliver) -> bool:
        """Return whether a message that a node ignored before is also ignored in this state.

        This is cheaper than computing the full transition, and is true of most deliveries in a
        proof.
        """
        if arrival not in self._ignored or body.crash_point is not None or self.start.tampered:
            return False
        if is_ignored(body.role, arrival.envelope, self._rules.observed):
            return True
        self._ignored.remove(arrival)
        return False

    def note(self, node_steps: Iterable[NodeStep]) -> None:
        """Record which event types had an effect, including events between a node's layers."""
        for h in node_steps:
            effects = list(h.effects)
            events: list[Event | None] = [h.event] if effects or h.after != h.before else []
            events += [e.input for e in effects if isinstance(e, Request)]
            events += [e.output for e in effects if isinstance(e, Indicate)]
            events += [opened(e.body) for e in events if isinstance(e, Arrived)]
            roles = [type(part) for _, part in stack(h.after)]
            self.effective |= {(role, type(e)) for role in roles for e in events if e is not None}

    def _perform(
        self, i: int, body: Body, action: Action, now: Instant | None
    ) -> tuple[Body, Facts, Traces, tuple[Envelope, ...], tuple[NodeStep, ...]]:
        network = self._empty
        if isinstance(action, Deliver):
            network = network.put(action.envelope)
        try:
            step = perform(self.isolate_node(i, body, network, now), action)
        except HandlerFailed as failed:
            raise Raised(_describe_failure(failed, body.role), action) from failed
        world = step.world
        facts, traced = self.split_observations(world.ghosts, world.spoken)
        after = self._extract_body(world, self.pids[i])
        return after, facts, traced, tuple(world.network), step.node_steps


@lru_cache(maxsize=1024)
def _has_options(timers: frozenset[Timer]) -> bool:
    return any(isinstance(timer.bare, Choice) for timer in timers)


def _clock_and_deadlines(world: World, pid: Pid) -> tuple[Clock | None, frozenset[TimerDeadline]]:
    if world.time is None:
        return None, frozenset()
    due = world.time.due.items()
    return world.time.clocks[pid], frozenset((t, when) for (owner, t), when in due if owner == pid)


def _estimate_bytes(body: Body) -> int:
    """Estimate a node state's bytes, although its fields' values may be shared."""
    state = vars(body.role)
    return sum(map(getsizeof, (body, body.role, state, body.timers, body.due, *state.values())))


def _find_unhashable_field(role: Role) -> str:
    """Return the name of the field that holds an unhashable value."""
    for _, part in stack(role):
        for name, value in vars(part).items():
            try:
                hash(value)
            except TypeError:
                if not isinstance(value, Role):
                    return f"{type(part).__name__}.{name}"
    return f"a field of {type(role).__name__}"


def _describe_failure(failed: HandlerFailed, role: Role) -> str:
    """Describe a failure, as in "Node.hit raised ValueError: too many, on Hit(1) at p3"."""
    cause = failed.cause
    event = failed.event
    parts = [part for _, part in stack(role) if type(event) in part.handlers]
    part = parts[0] if parts else role
    name = part.handlers.get(type(event), "recover") if event is not None else "recover"
    on = f", on {event!r}" if event is not None else ""
    return (
        f"{type(part).__name__}.{name} raised {describe_exception(cause, f'{on} at {failed.pid}')}"
    )


def _event_of(action: Action) -> Event | None:
    if isinstance(action, Deliver):
        return action.envelope.message
    event: Event | None = getattr(action, "timer", getattr(action, "input", None))
    return event
