"""Presents a packed world to a property, and records what the property reads.

A property is ordinary Python, so its reads are observed as it runs. `View` notes which bits of the
world it is given. To learn which fields of a node it uses, the role's `__getattribute__` is patched
for the duration of one evaluation. The patch affects all threads, so a lock guards it.
"""

from bisect import bisect_left
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from threading import RLock
from typing import Any

from playground.checking.model_checker.errors import PropertyRaised
from playground.checking.model_checker.packed.space import Space
from playground.core.network import Envelope, sort_envelopes
from playground.core.system import SystemView
from playground.protocol import Instant, Pid, Property, Role, Verdict
from playground.protocol.containment import describe_exception
from playground.protocol.observations import InFlight, Observation, Trace, granted
from playground.protocol.role import has_read_clock

Field = tuple[type[Role], str]
"""A role, and the name of one of its fields."""

ALL_FIELDS = "*"
"""The pseudo field that stands for a role's entire state."""

ANY_FIELD = "?"
"""The pseudo field that stands for the set of nodes and layers that have a role."""

DOWN_FIELD: Field = (Role, "down")
CLOCK_FIELD: Field = (Role, "clock")
"""The pseudo fields for whether nodes are down, and for their clocks."""


class _ReadLog:
    """The process-wide state of `track_reads`.

    fields   the set to which reads are added now
    patched  the roles whose `__getattribute__` must be restored
    """

    def __init__(self) -> None:
        self.fields = set[Field]()
        self.patched = set[type[Role]]()
        self.lock = RLock()

    @contextmanager
    def record_in(self, fields: set[Field]) -> Iterator[set[Field]]:
        before = self.fields
        self.fields = fields
        try:
            yield fields
        finally:
            self.fields = before


_READ_LOG = _ReadLog()


def _note_read(node: Role, name: str) -> Any:
    """Record the read of a field. This is the `__getattribute__` of a watched role."""
    if name in ("__dict__", "_hash"):  # as when a node is compared or hashed
        _READ_LOG.fields.add((type(node), ALL_FIELDS))
    elif name in object.__getattribute__(node, "__dict__"):
        _READ_LOG.fields.add((type(node), name))
    return object.__getattribute__(node, name)


def watch_role(role: type[Role]) -> None:
    """Record the reads of a role's fields until `track_reads` ends.

    Patching a class takes time for each of its subclasses, so normally only this role is patched.
    If it has a `__getattribute__` of its own, that stays, and the one of `Role` is patched.
    """
    if role.__getattribute__ is not _note_read:
        patched: Any = role if role.__getattribute__ is Role.__getattribute__ else Role
        _READ_LOG.patched.add(patched)  # first, in case of Ctrl-C
        patched.__getattribute__ = _note_read


@contextmanager
def track_reads() -> Iterator[set[Field]]:
    """Collect the fields of watched roles that are read in the block. Comparing or unpacking a node
    counts as reading all its fields.
    """
    with _READ_LOG.lock, _READ_LOG.record_in(set()) as fields:
        try:
            yield fields
        finally:
            while _READ_LOG.patched:
                with suppress(AttributeError):
                    del _READ_LOG.patched.pop().__getattribute__


class View(SystemView):
    """The `System` of a packed world. `read` accumulates the bits that are accessed."""

    def __init__(self, space: Space, world: int, sees: tuple[Observation[Any], ...]) -> None:
        self.read = 0
        self.tampered = space.start.tampered
        self._sees = sees
        self._space = space
        self._world = world

    def members[R: Role](self, role: type[R]) -> list[R]:
        return [node for node, _ in self._parts(role)]

    def crashed(self, role: type[Role]) -> set[Pid]:
        _READ_LOG.fields.add(DOWN_FIELD)
        return {node.pid for node, down in self._parts(role) if down}

    def traitors(self) -> frozenset[Pid]:
        return self._space.start.corrupt

    def local_time(self, pid: Pid) -> Instant:
        _READ_LOG.fields.add(CLOCK_FIELD)
        has_read_clock.set(True)
        space = self._space
        i = space.pids.index(pid)
        self.read |= space.now.mask | space.body_fields[i].mask
        return space.body(i, self._world).local_time(space.time(self._world))

    def recorded(self, observation: Observation[Any]) -> Any:
        """Return what an observation has recorded: a trace, or the union of all nodes' facts."""
        granted(observation, self._sees)  # raises unless the property has declared it
        space = self._space
        k = space.behaviour.observation_index(observation)
        if isinstance(observation, Trace):
            self.read |= space.history
            return space.history_of(self._world)[k]
        self.read |= space.all_facts
        parts = []
        rest = self._world & space.all_facts
        while rest:  # in a large cluster, most nodes have no facts
            # Find the node whose field has the highest bit that is set.
            i = bisect_left(space.fact_fields, rest.bit_length(), key=lambda field: field.at) - 1
            # That field holds the number of the node's facts, which have one set per observation.
            parts.append(space.fact_tables[i].values[rest >> space.fact_fields[i].at][k])
            rest &= ~space.fact_fields[i].mask
        return frozenset().union(*parts)

    def envelopes(self, messages: InFlight[Any]) -> Iterable[Envelope]:
        """The read set gains the whole network, including messages that are not yet known."""
        granted(messages, self._sees)
        self.read |= self._space.traffic
        return sort_envelopes(self._space.network.contents(self._world), self._space.fifo)

    def _parts[R: Role](self, role: type[R]) -> list[tuple[R, bool]]:
        """Return the nodes and layers of a role, each with whether its node is down."""
        space = self._space
        found: list[tuple[R, bool]] = []
        _READ_LOG.fields.add((role, ANY_FIELD))
        with _READ_LOG.record_in(set()):  # these reads are ours, not the property's
            for i in space.members(role):
                field = space.body_fields[i]
                self.read |= field.mask
                body = field.of(self._world)
                found += space.behaviour.parts(i, body, role)
                for part, _ in space.behaviour.parts(i, body, Role):
                    watch_role(type(part))
        return found


def evaluate_property(p: Property, *views: View) -> Verdict:
    try:
        return p(*views)
    except Exception as error:  # the check is protocol code
        raise PropertyRaised(f"the property {p.name} raised {describe_exception(error)}") from error
