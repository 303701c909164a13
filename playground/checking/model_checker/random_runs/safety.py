"""Checks properties along random runs, once for all states that a property cannot distinguish.

Each `Check` caches its verdicts under a key that holds the state numbers of the watched nodes,
which are those whose role the property has ever asked for, and the observations that it declares. A
step at any other node then costs one lookup. The invariant is that a key covers all that the
property has read, so the cache is emptied when a further node is watched.
"""

from collections.abc import Callable, Hashable, Iterable
from contextlib import suppress
from itertools import compress, count
from operator import itemgetter, ne
from typing import Any

from playground.checking.model_checker.errors import PropertyRaised
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.core import Envelope
from playground.core.network import sort_envelopes
from playground.core.system import SystemView
from playground.protocol import Instant, Pid, Property, Role
from playground.protocol.containment import Overrun, bounded, describe_exception
from playground.protocol.observations import InFlight, Observation, granted
from playground.values import Record, replace

MAX_CACHED_VERDICTS = 20_000
"""The maximum number of cached verdicts per property."""

VERDICT_BYTES = 600
"""The approximate memory that a cached verdict retains."""

_SELECT_NONE = itemgetter(slice(0))
"""Selects no item of a tuple; `itemgetter` can't be called without arguments."""

Strategies = tuple[tuple[Pid, type[Role]], ...]
"""The roles that traitors have taken."""


class VisibleState(Record):
    """The state that properties can read.

    bodies    the number of each node's state in `Behaviour.bodies`
    ghosts    what each observation has recorded
    network   the messages in flight; empty unless a property observes them
    corrupt   the traitors
    tampered  an attack may have given nodes values that their code does not expect
    """

    bodies: tuple[int, ...]
    ghosts: tuple[Any, ...]
    now: Instant | None
    network: tuple[Envelope, ...]
    corrupt: frozenset[Pid]
    tampered: bool
    strategies: Strategies


class Violated(Exception):
    """The last state or step of a run violates this property."""

    def __init__(self, broken: Property) -> None:
        super().__init__(broken.name)
        self.property = broken


class Check:
    """A property with a cache of its verdicts.

    A verdict is stored under everything that the property has ever read.  Properties are
    deterministic, so one that finds the same values again also reads nothing else.
    """

    def __init__(self, behaviour: Behaviour, checked: Property) -> None:
        self.behaviour = behaviour
        self.property = checked
        self.reads_time = False
        self.roles: set[type[Role]] = set()
        # The index in `VisibleState.ghosts` of each observation that the property reads.
        self.places = {o: behaviour.start.rules.observed.index(o) for o in checked.sees}
        self.verdicts: dict[Hashable, bool] = {}
        self._nodes_of: dict[tuple[type[Role], Strategies], list[int]] = {}
        self._watched = frozenset[int]()
        self._select_watched: Callable[[tuple[int, ...]], Hashable] = _SELECT_NONE
        self._select_ghosts = itemgetter(*self.places.values()) if self.places else _SELECT_NONE

    def holds(self, *states: VisibleState) -> bool:
        """Return the verdict on a state, or on a step between two. Raises PropertyRaised."""
        verdict = self.verdicts.get(self.make_key(*states))
        if verdict is None:
            try:
                verdict = bool(self.property(*[_View(self, state) for state in states]))
            except Exception as error:  # a user's property may raise anything
                cause = describe_exception(error)
                raise PropertyRaised(f"the property {self.property.name} raised {cause}") from error
            if len(self.verdicts) >= MAX_CACHED_VERDICTS:
                self.verdicts.clear()
            self.verdicts[self.make_key(*states)] = verdict  # the key may have grown meanwhile
        return verdict

    def read_nodes(self, role: type[Role], strategies: Strategies) -> list[int]:
        """Note that the property reads a role, and return the indexes of nodes that may have it.

        That includes every node with layers, which may create one of this role later, and each
        traitor that has taken it.
        """
        nodes = self._nodes_of.get((role, strategies))
        if nodes is None:
            initial = [bodies[0].role for bodies in self.behaviour.bodies]
            kinds = [*((node.pid, type(node)) for node in initial), *strategies]
            pids = {pid for pid, kind in kinds if issubclass(kind, role) or kind.layers}
            nodes = [i for i, node in enumerate(initial) if node.pid in pids]
            self._nodes_of[role, strategies] = nodes
            self.roles.add(role)
            self.watch(nodes)
        return nodes

    def watch(self, nodes: Iterable[int]) -> None:
        """Add these nodes' states to the key of the cache."""
        if (watched := self._watched.union(nodes)) != self._watched:
            self._watched = watched
            self._select_watched = itemgetter(*watched)
            self.verdicts.clear()

    def is_stutter(self, before: VisibleState, after: VisibleState) -> bool:
        """Return whether a step changes nothing that the property reads. A session does not check
        such a step, so it is no violation here either.
        """
        old, new = _View(self, before), _View(self, after)
        # The keys are compared without the nodes' state numbers, since a node may have changed in a
        # layer that the property does not read. The roles that it reads are compared by value.
        return (
            not self.reads_time
            and self.make_key(replace(before, bodies=after.bodies)) == self.make_key(after)
            and all(old.parts(role) == new.parts(role) for role in self.roles)
        )

    def make_key(self, state: VisibleState, after: VisibleState | None = None) -> tuple[Any, ...]:
        """Return all that the property has read of a state, or of both states of a step."""
        return (
            self._select_watched(state.bodies),
            state.now if self.reads_time else None,
            state.corrupt,
            state.tampered,
            state.strategies,
            state.network,
            self._select_ghosts(state.ghosts),
            after and self.make_key(after),
        )


class Checker:
    """A `Check` for each property of a run: goals, invariants, and `transitions` about steps."""

    def __init__(self, behaviour: Behaviour, properties: Iterable[Property]) -> None:
        self._checks = checks = [Check(behaviour, p) for p in properties]
        self.goals = [c for c in checks if c.property.kind == "eventually"]
        self._invariants = [c for c in checks if c.property.kind == "always"]
        self.transitions = [c for c in checks if c.property.kind == "between"]
        # The step properties that are about the whole system, and not about each node alone.
        self._system_wide = [c for c in self.transitions if c.property.each is None]
        # The (node, state before, state after) that have passed the properties about each node.
        self._passed_node_steps: set[tuple[int, int, int]] = set()

    @property
    def bytes(self) -> int:
        cached = sum(len(check.verdicts) for check in self._checks) + len(self._passed_node_steps)
        return VERDICT_BYTES * cached

    def check_state(self, state: VisibleState) -> None:
        """Check the invariants on a state. Raises Violated."""
        # Those without a cached verdict, or with a false one.
        unknown = [c for c in self._invariants if not c.verdicts.get(c.make_key(state))]

        def check_all() -> None:
            for check in unknown:
                if not check.holds(state):
                    raise Violated(check.property)

        # A forged value, such as a huge number, may make a property run without end, so its work is
        # `bounded`. Starting a limit costs more than most checks, so they share one.
        if unknown and state.tampered:
            with suppress(Violated, Overrun):
                return bounded(check_all)
            # A failure may only mean that together they have exceeded the limit. So forget these
            # verdicts, and check again outside it, where each property sets a limit of its own.
            for check in unknown:
                check.verdicts.pop(check.make_key(state), None)
        return check_all()

    def check_step(self, before: VisibleState, after: VisibleState) -> None:
        """Check the step properties. Raises Violated.

        A property about each node alone depends only on that node's states before and after. So it
        is skipped if every node that changes has made the same change in a step that passed.
        """
        old, new = before.bodies, after.bodies
        changed_nodes = compress(count(), map(ne, old, new))  # with built-ins, for speed
        steps = {(i, old[i], new[i]) for i in changed_nodes}
        have_passed_before = steps <= self._passed_node_steps
        checks = self._system_wide if have_passed_before else self.transitions
        for check in checks:
            if not (check.holds(before, after) or check.is_stutter(before, after)):
                raise Violated(check.property)
        if len(self._passed_node_steps) >= MAX_CACHED_VERDICTS:
            self._passed_node_steps.clear()
        self._passed_node_steps |= steps


class _View(SystemView):
    """A snapshot as the `System` that a property takes."""

    def __init__(self, check: Check, state: VisibleState) -> None:
        self._check = check
        self._state = state
        self.tampered = state.tampered

    def members[R: Role](self, role: type[R]) -> list[R]:
        behaviour = self._check.behaviour
        numbers = self._state.bodies
        found: list[R] = []
        for i in self._check.read_nodes(role, self._state.strategies):
            node = behaviour.bodies[i][numbers[i]].role
            if node.layers:
                found += [part for part, _ in behaviour.parts(i, numbers[i], role)]
            elif isinstance(node, role):
                found.append(node)
        return found

    def crashed(self, role: type[Role]) -> set[Pid]:
        behaviour = self._check.behaviour
        numbers = self._state.bodies
        nodes = self._check.read_nodes(role, self._state.strategies)
        return {behaviour.pids[i] for i in nodes if behaviour.bodies[i][numbers[i]].down}

    def traitors(self) -> frozenset[Pid]:
        return self._state.corrupt

    def local_time(self, pid: Pid) -> Instant:
        self._check.reads_time = True
        behaviour = self._check.behaviour
        now = self._state.now
        i = behaviour.pids.index(pid)
        self._check.watch([i])
        return behaviour.bodies[i][self._state.bodies[i]].local_time(now)

    def recorded(self, observation: Observation[Any]) -> Any:
        granted(observation, self._check.property.sees)
        return self._state.ghosts[self._check.places[observation]]

    def envelopes(self, messages: InFlight[Any]) -> Iterable[Envelope]:
        granted(messages, self._check.property.sees)
        return sort_envelopes(self._state.network, self._check.behaviour.start.rules.model.fifo)

    def parts[R: Role](self, role: type[R]) -> list[tuple[R, bool]]:
        parts = self._check.behaviour.parts
        bodies = self._state.bodies
        nodes = self._check.read_nodes(role, self._state.strategies)
        return [part for i in nodes for part in parts(i, bodies[i], role)]
