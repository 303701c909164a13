"""A fast path for long runs: a batch of simple deliveries, applied in place.

`advance` builds an immutable State for every step, which is wasted on most steps of a long run. A
batch mutates one state instead, and builds a State on request. It handles only simple deliveries: a
genuine, unheld message reaches a single-layer node in a world without partitions or clocks, and the
node only sends to others, writes to disk and outputs. Everything else is left to `advance`, and the
tests compare the two paths.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence

from msgspec.structs import astuple

from playground.core import Envelope
from playground.core.monitor import Change, Monitor, changed_observations
from playground.core.network import Bag
from playground.core.persistent import PersistentMap
from playground.core.step import observe
from playground.core.world import WorldView, in_flight_indices
from playground.protocol import Pid, Role, Timer
from playground.protocol.events import Effect, Emit, Send, Write
from playground.protocol.observations import NodeStep
from playground.protocol.roles import acted
from playground.session.checkpoint import Checkpoint, pack
from playground.session.requests import after_output
from playground.session.state import Depth, InFlightMessage, OutputRecord, State, is_decision
from playground.session.transitions import ZERO_DEPTH, record_verdicts
from playground.values import Map, replace


def begin_batch(state: State, monitor: Monitor) -> DeliveryBatch | None:
    """Start a batch from this state, or return None if the world does not support batches."""
    world = state.world
    unusual = (
        world.cuts or world.crash_points or world.time or world.rules.model.auth in ("mac", "sig")
    )
    model = world.rules.model
    shaped = model.capacity or model.graph or world.rules.memory
    more = shaped or world.tampered or world.programs or in_flight_indices(world.rules.observed)
    ordered = not isinstance(world.network, Bag)
    return None if unusual or more or ordered else DeliveryBatch(state, monitor)


class _BatchWorld(WorldView):
    """The mutable world of a batch, without its network."""

    __slots__ = (
        "choosing",
        "corrupt",
        "cuts",
        "down",
        "ghosts",
        "nodes",
        "programs",
        "rules",
        "tampered",
        "time",
        "timers",
    )

    nodes: dict[Pid, Role]

    def __init__(self, world: WorldView) -> None:
        self.programs, self.tampered = world.programs, world.tampered
        self.rules, self.nodes, self.timers = world.rules, dict(world.nodes), world.timers
        self.down, self.cuts, self.ghosts = world.down, world.cuts, world.ghosts
        self.corrupt, self.time, self.choosing = world.corrupt, world.time, world.choosing


class DeliveryBatch:
    """A state that advances in place. Its fields mirror those of State."""

    def __init__(self, state: State, monitor: Monitor) -> None:
        self._start = state  # supplies the fields that the batch does not change
        self._monitor = monitor
        self._compares = any(p.kind == "between" and p.each is None for p in monitor.properties)
        self.world = _BatchWorld(state.world)
        self.flights = dict(state.flights)
        self.step, self.keys, self.numbers = state.step, state.keys, state.numbers
        self.ran: Pid = ""  # the node that took the last step
        self._depths, self._sent = dict(state.depths), dict(state.sent)
        self._writes, self._outputs = dict(state.writes), dict(state.told)
        self._decisions, self._latest = dict(state.decisions), dict(state.latest)
        self._requests = state.requests

    @property
    def fired(self) -> Mapping[tuple[Pid, Timer], int]:
        return self._start.fired

    @property
    def ticked(self) -> int:
        return self._start.ticked

    def pause(self) -> int:
        """Return the earliest step at which to try another batch after this one ends.

        Starting a batch costs about one ordinary step for every few messages in flight.
        """
        return self.step + len(self.flights) // 4

    def in_flight(self) -> list[InFlightMessage]:
        return [self.flights[key] for key in sorted(self.flights)]

    def state(self) -> State:
        """Return the current state as an immutable value."""
        counts = Counter(flight.envelope for flight in self.flights.values())
        rest = self._rest()
        world = replace(rest.world, network=Bag(PersistentMap(counts)))
        return replace(rest, world=world, flights=PersistentMap(self.flights))

    def checkpoint(self) -> Checkpoint:
        """Return a checkpoint of the current state."""
        return pack(self._rest(), self.in_flight())

    def _rest(self) -> State:
        """Return the current state without its messages in flight."""
        nodes, ghosts = Map(self.world.nodes), self.world.ghosts
        return replace(
            self._start,
            world=replace(self._start.world, nodes=nodes, ghosts=ghosts),
            step=self.step,
            keys=self.keys,
            numbers=self.numbers,
            depths=PersistentMap(self._depths),
            sent=PersistentMap(self._sent),
            writes=PersistentMap(self._writes),
            told=PersistentMap(self._outputs),
            decisions=PersistentMap(self._decisions),
            latest=PersistentMap(self._latest),
            requests=self._requests,
        )

    def deliver(self, key: int) -> bool:
        """Deliver a message if that is simple. Otherwise change nothing and return False."""
        flight = self.flights.get(key)
        if flight is None or flight.held or not flight.envelope.genuine:
            return False
        envelope, world = flight.envelope, self.world
        pid, message = envelope.dst, envelope.message
        before = world.nodes[pid]
        handler = before.handlers.get(type(message))
        unusual = before.layers or before._ignores or envelope.path
        if handler is None or unusual or pid in world.down:
            return False
        try:
            after, effects = acted(before, handler, (envelope.src, *astuple(message)))
        except Exception:  # noqa: BLE001 - `advance` will raise it again, and report it
            return False
        for effect in effects:
            if isinstance(effect, Send):
                to = effect.to
                if to == pid or to not in world.nodes:
                    return False
            elif not isinstance(effect, Write | Emit):
                return False
        del self.flights[key]
        self.step += 1
        self.ran = pid
        self._apply_effects(pid, effects, flight)
        earlier = _BatchWorld(world) if self._compares else world
        world.nodes[pid] = after
        seen: Sequence[int] = ()
        if ghosts := world.ghosts:
            world.ghosts = observe(world, [NodeStep(pid, message, before, after, effects)])
            seen = changed_observations(ghosts, world.ghosts)
        verdicts = self._monitor.check(earlier, world, Change(((before, after),), seen))
        for p, verdict in verdicts:
            if bool(verdict) != (p.kind != "eventually" or p.name in self._start.goals):
                self._start = record_verdicts(replace(self._start, step=self.step), verdicts)
                break
        return True

    def _apply_effects(self, pid: Pid, effects: list[Effect], cause: InFlightMessage) -> None:
        own = self._depths.get(pid, ZERO_DEPTH)
        delays = cause.depth if cause.depth > own.delays else own.delays
        written = cause.writes if cause.writes > own.writes else own.writes
        for effect in effects:
            if isinstance(effect, Send):
                envelope = Envelope(pid, effect.to, effect.message)
                name = type(envelope.message).__name__
                self._sent[name] = self._sent.get(name, 0) + 1
                self.numbers += 1
                key = self.keys
                self.keys = key + 1
                self.flights[key] = InFlightMessage(
                    key, self.numbers, 0, envelope, self.step, delays + 1, written
                )
            elif isinstance(effect, Write):
                written += 1
                self._writes[pid] = self._writes.get(pid, 0) + 1
            elif isinstance(effect, Emit):
                record = OutputRecord(effect.output, self.step, delays, written)
                self._outputs[pid] = record
                self._requests = after_output(self._requests, pid, effect.output)
                if is_decision(record.output):
                    self._decisions.setdefault(pid, record)
                    self._latest[pid] = record
        if delays != own.delays or written != own.writes:
            self._depths[pid] = Depth(delays, written)
