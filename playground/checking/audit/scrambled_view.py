"""Shows a property a world in which what it has read so far is scrambled.

Leaving the rest alone spends every change where it can matter. A property's first try therefore
sees a real world, and each further try may reach code that reads more.
"""

from collections.abc import Sequence
from fractions import Fraction
from typing import Any

from playground.checking.audit.constants import collect_constants, list_members
from playground.checking.audit.examples import Examples, Place
from playground.checking.audit.scrambling import Scrambler
from playground.checking.audit.trial import AuditRuns
from playground.checking.model_checker.properties.view import ALL_FIELDS
from playground.core import World
from playground.core.system import SystemView
from playground.protocol import Instant, Map, Message, Pid, Role
from playground.protocol.execution import with_fields
from playground.protocol.observations import InFlight, Observation, granted
from playground.values import replace

ALIKE_SHARE = 0.35
"""The share of worlds in which nodes get the same values, as two leaders of one term have."""

_DOWN = "down"
_TRAITORS = "traitors"
_CLOCKS = "clocks"


def collect_examples(trial: AuditRuns) -> Examples:
    """Learn the values of the trial, and the constants that the roles' code could assign."""
    examples = Examples()
    parts = {id(part): part for world in trial.worlds for part in world.members(Role)}
    for part in parts.values():
        for name in part.names():
            if name not in part.layers:
                examples.learn((type(part), name), getattr(part, name))
    for world in trial.worlds:
        for observation in world.rules.observed:
            examples.learn(observation, _read_observation(world, observation))
    for envelope in trial.sent:
        examples.learn(type(envelope.message), envelope.message)
    roles = dict.fromkeys(map(type, parts.values()))
    constants = collect_constants(member for role in roles for member in list_members(role))
    for constant in (*constants.texts, *constants.numbers):
        examples.learn(type(constant), constant)
    return examples


def _read_observation(world: World, observation: Observation[Any]) -> Any:
    if isinstance(observation, InFlight):
        return tuple(world.in_flight(observation))
    return world.recorded(observation)


class ScrambledView(SystemView):
    """The `System` of a scrambled world.

    reads  the places that the property has read. This view adds all but the fields of nodes.
    rate   the chance that the value at such a place is scrambled
    """

    def __init__(
        self,
        world: World,
        sees: Sequence[Observation[Any]],
        reads: set[Place],
        scrambler: Scrambler,
        rate: float,
    ) -> None:
        self._sees = sees
        self._reads = reads
        self._scrambler = scrambler
        self._rate = rate
        self._is_alike = scrambler.toss(ALIKE_SHARE)
        self._latest: dict[Place, Any] = {}
        nodes = Map({pid: self._scramble_node(node) for pid, node in world.nodes.items()})
        self._world = replace(world, nodes=nodes)
        self._facts = {each: self._scramble(each, _read_observation(world, each)) for each in sees}
        self._down = self._scramble_pids(_DOWN, world.down)
        self._traitors = self._scramble_pids(_TRAITORS, world.corrupt)
        self._skews = {pid: self._scramble(_CLOCKS, Fraction()) for pid in world.nodes}

    def members[R: Role](self, role: type[R]) -> list[R]:
        return self._world.members(role)

    def crashed(self, role: type[Role]) -> frozenset[Pid]:
        self._reads.add(_DOWN)
        return self._down

    def traitors(self) -> frozenset[Pid]:
        self._reads.add(_TRAITORS)
        return self._traitors

    def local_time(self, pid: Pid) -> Instant:
        self._reads.add(_CLOCKS)
        skew: Instant = self._skews[pid]
        return self._world.local_time(pid) + skew

    def recorded(self, observation: Observation[Any]) -> Any:
        granted(observation, self._sees)
        self._reads.add(observation)
        return self._facts[observation]

    def in_flight[M: Message](self, messages: InFlight[M]) -> Sequence[tuple[Pid, Pid, M]]:
        return list(self.recorded(messages))

    def _scramble(self, place: Place, value: Any) -> Any:
        if place not in self._reads or not self._scrambler.toss(self._rate):
            return value
        if not (self._is_alike and place in self._latest):
            self._latest[place] = self._scrambler.scramble(place, value)
        return self._latest[place]

    def _scramble_node(self, node: Role) -> Role:
        role = type(node)
        if (role, ALL_FIELDS) in self._reads:
            for name in node.variables():
                self._reads.add((role, name))
        state = vars(node)
        values = {name: self._scramble_layers(state[name]) for name in role.layers}
        for name in role.variables():
            if name not in values:
                values[name] = self._scramble((role, name), state[name])
        return with_fields(node, values)

    def _scramble_layers(self, held: Role | Map[Any, Role]) -> Role | Map[Any, Role]:
        if isinstance(held, Role):
            return self._scramble_node(held)
        return Map({key: self._scramble_node(layer) for key, layer in held.items()})

    def _scramble_pids(self, place: Place, pids: frozenset[Pid]) -> frozenset[Pid]:
        """Mostly keep the set, since a property tends to ignore the nodes in it."""
        if place not in self._reads or self._scrambler.toss(0.75):
            return pids
        return frozenset(pid for pid in self._world.nodes if self._scrambler.toss(self._rate))
