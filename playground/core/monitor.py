"""Checks properties along a run, and skips those that a step cannot have affected.

A property sees the world through a view that records its *read set*: the roles whose nodes it has
looked at, and whether it has read a clock. A check is deterministic, so its verdict stands until a
step changes something in that set or one of its observations. Read sets only grow. A crash,
recovery or corruption changes which nodes a query returns, so then every property is checked.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import Any, overload

from playground.core.errors import MeasureFailed, PropertyFailed
from playground.core.network import Envelope
from playground.core.step import Step
from playground.core.system import SystemView
from playground.core.world import World, in_flight_indices
from playground.protocol import Instant, Pid, Property, Role, Verdict
from playground.protocol.clashes import Unchecked
from playground.protocol.containment import bounded
from playground.protocol.execution import pair_layers
from playground.protocol.measures import Measure, Number
from playground.protocol.observations import InFlight, Observation, granted
from playground.values import Record

Verdicts = list[tuple[Property, Verdict]]


class _ClockMarker(Role):
    """A marker class that is added to a property's read set when the property reads a clock."""


class VisibleChange(Record):
    """The changes of one step that are visible to properties.

    nodes         (before, after) for each changed node and each of its layers
    observations  the indices in `World.ghosts` of the observations that changed
    clocks        whether time passed or a clock was adjusted
    faults        whether the set of crashed or corrupted nodes changed
    """

    nodes: Sequence[tuple[Role, Role]] = ()
    observations: Sequence[int] = ()
    clocks: bool = False
    faults: bool = False


class _WatchedProperty:
    """A property with its read set: the roles that it has read so far."""

    def __init__(self, watched: Property, observed: Sequence[Observation[object]]) -> None:
        self.property = watched
        self.role = None if watched.kind == "eventually" else watched.each
        """The role on whose changed nodes alone the property can be checked, if there is one."""
        self._between = watched.kind == "between"
        self._observations = frozenset(observed.index(each) for each in watched.sees)
        self._evaluated = False  # until then the read set is unknown, and any change counts
        self._read: set[type[Role]] = set()
        self._has_read_cache: dict[type[Role], bool] = {}

    def evaluate(self, *systems: World) -> Verdict:
        roles_before = len(self._read)
        try:
            verdict = self.property(
                *[_TrackedView(system, self._read, self.property.sees) for system in systems]
            )
        except Exception as error:  # the check is protocol code
            raise PropertyFailed(self.property.name, error) from error
        if len(self._read) > roles_before or not self._evaluated:
            self._evaluated = True
            self._has_read_cache.clear()
        return verdict

    def check(self, before: World, after: World) -> Verdict:
        return self.evaluate(before, after) if self._between else self.evaluate(after)

    def check_nodes(self, changed: Iterable[tuple[Role, Role]], role: type[Role]) -> Verdict | None:
        """Check a per-node property on the changed nodes of `role`; None if there are none."""
        verdict: Verdict | None = None
        try:
            for old, new in changed:
                if isinstance(new, role):
                    nodes = (old, new) if self._between else (new,)
                    verdict = self.property.run_check(*nodes)
                    if not verdict:
                        break
        except Exception as error:  # the check is protocol code
            raise PropertyFailed(self.property.name, error) from error
        return verdict

    def is_affected(self, change: VisibleChange) -> bool:
        if change.faults or (change.clocks and self._has_read(_ClockMarker)):
            return True
        for _, node in change.nodes:
            if self._has_read(type(node)):
                return True
        return not self._observations.isdisjoint(change.observations)

    def _has_read(self, role: type[Role]) -> bool:
        has_read = self._has_read_cache.get(role)
        if has_read is None:
            has_read = not self._evaluated or issubclass(role, tuple(self._read))
            self._has_read_cache[role] = has_read
        return has_read


class _TrackedNodes[R: Role](Sequence[R]):
    """The nodes of a role, as a sequence that records that a property has read that role.

    Only access to an element is recorded. The length changes only in steps after which every
    property is checked anyway.
    """

    __slots__ = ("_nodes", "_read", "_role")

    def __init__(self, nodes: Sequence[R], role: type[R], read: set[type[Role]]) -> None:
        self._nodes = nodes
        self._role = role
        self._read = read

    def __len__(self) -> int:
        return len(self._nodes)

    def __iter__(self) -> Iterator[R]:
        self._read.add(self._role)
        return iter(self._nodes)

    @overload
    def __getitem__(self, index: int) -> R: ...
    @overload
    def __getitem__(self, index: slice) -> Sequence[R]: ...
    def __getitem__(self, index: int | slice) -> R | Sequence[R]:
        self._read.add(self._role)
        return self._nodes[index]

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Sequence) and list(self) == list(other)


class _TrackedView(SystemView):
    """A view of a world that records which roles a property reads."""

    __slots__ = ("_read", "_sees", "_world", "tampered")

    def __init__(
        self, world: World, read: set[type[Role]], sees: tuple[Observation[Any], ...]
    ) -> None:
        self._world = world
        self.tampered = world.tampered
        self._read = read
        self._sees = sees

    def members[R: Role](self, role: type[R]) -> list[R]:
        return self._world.members(role)

    def crashed(self, role: type[Role]) -> frozenset[Pid]:
        return self._world.down

    def traitors(self) -> frozenset[Pid]:
        return self._world.corrupt

    def local_time(self, pid: Pid) -> Instant:
        self._read.add(_ClockMarker)
        return self._world.local_time(pid)

    def recorded(self, observation: Observation[Any]) -> Any:
        granted(observation, self._sees)
        return self._world.recorded(observation)

    def envelopes(self, messages: InFlight[Any]) -> Iterable[Envelope]:
        granted(messages, self._sees)
        return self._world.network

    def _wrap_nodes[R: Role](self, role: type[R], nodes: list[R]) -> Sequence[R]:
        return _TrackedNodes(nodes, role, self._read)


class Monitor:
    """An incremental property checker: after a step, it checks only the properties whose read set
    may have changed.
    """

    def __init__(
        self,
        properties: Iterable[Property],
        observed: Sequence[Observation[object]],
        waived: frozenset[str] = frozenset(),
    ):
        self.properties = tuple(properties)
        self.waived = waived
        """The properties whose violation is recorded, but raises no alarm."""
        self._watches = [_WatchedProperty(p, observed) for p in self.properties]
        self._in_flight = in_flight_indices(observed)

    def first(self, world: World) -> Verdicts:
        """Return the verdicts on the initial world."""
        watches = [w for w in self._watches if w.property.kind != "between"]
        return [(w.property, w.evaluate(world)) for w in watches]

    def next(self, before: World, step: Step) -> Verdicts:
        """Return the new verdicts after a step. Omitted properties keep their previous verdict."""
        after = step.world
        change = self._find_change(before, step)
        if change is None:
            return []
        if change.faults and _changes_layers(before, after):
            # A new strategy changes no field, and a property of a step expects the same layers
            # on both sides of it.
            before = after
        if after.tampered:
            return self._check_with_limits(before, after, change)
        verdicts = []
        for watch in self._watches:
            if watch.role is not None and not change.faults:
                verdict = watch.check_nodes(change.nodes, watch.role)
            else:
                verdict = watch.check(before, after) if watch.is_affected(change) else None
            if verdict is not None:
                verdicts.append((watch.property, verdict))
        return verdicts

    def _check_with_limits(self, before: World, after: World, change: VisibleChange) -> Verdicts:
        """Check whole properties, since only those calls survive a loop or an exception.

        Starting a limit costs more than most checks, so they share one. A check that fails under it
        is repeated outside it, where it sets a limit of its own.
        """
        due = [watch for watch in self._watches if watch.is_affected(change)]
        shared = bounded(lambda: [watch.check(before, after) for watch in due])
        return [
            (watch.property, watch.check(before, after) if type(verdict) is Unchecked else verdict)
            for watch, verdict in zip(due, shared, strict=True)
        ]

    def _find_change(self, before: World, step: Step) -> VisibleChange | None:
        """Return what the step has changed for properties, or None if nothing. A step keeps the
        parts of a world that it does not change, so they are compared by identity.
        """
        after = step.world
        clocks = before.time is not after.time
        of_messages = self._in_flight if before.network is not after.network else []
        is_same = before.ghosts is after.ghosts and before.nodes is after.nodes
        if is_same and not (clocks or of_messages):
            return None
        pids = {node_step.pid for node_step in step.node_steps}
        return VisibleChange(
            nodes=[p for pid in pids for p in pair_layers(before.nodes[pid], after.nodes[pid])],
            observations=[*changed_observations(before.ghosts, after.ghosts), *of_messages],
            clocks=clocks,
            faults=before.down is not after.down or before.corrupt is not after.corrupt,
        )


def _changes_layers(before: World, after: World) -> bool:
    """Check whether a traitor lost or regained its layers, which a silent node does not have."""
    return any(before.nodes[pid].layers != after.nodes[pid].layers for pid in after.corrupt)


def evaluate_measure(measure: Measure, world: World) -> tuple[Number, ...]:
    """Evaluate a measure on this world. Raises MeasureFailed."""
    try:
        return measure(_TrackedView(world, set(), measure.sees))
    except Exception as error:  # the measure is protocol code
        if world.tampered:
            return ()
        raise MeasureFailed(measure.name, error) from error


def changed_observations(before: tuple[Any, ...], after: tuple[Any, ...]) -> Sequence[int]:
    """Return the indices in `World.ghosts` of the observations that grew."""
    if before is after:
        return ()
    pairs = zip(before, after, strict=True)
    return [i for i, (old, new) in enumerate(pairs) if old is not new]
