"""Checks properties on packed worlds, once for each value of their read sets.

Evaluating a property costs far more than finding a world, so most worlds must be skipped. There are
two filters. A world is skipped if it equals a checked one in all the bits that properties have
read. The rest go to each property's `VerdictCache`, which compares only the nodes' fields that were
read.

The invariant is that the set of checked worlds was built with the current mask: it is emptied
whenever a property reads a further bit. `between` properties are checked on steps in the same way.
The bits that they read are watched, and a step that changes none of those is skipped.

For example, if Agreement has read only the nodes' decisions, all worlds with the same decisions
form one class, and only the first of them is checked. Once it also reads a ballot, the classes
split. The *images* of a world are those with interchangeable nodes permuted; without symmetry
reduction there are none. The kinds of property are "always" (an invariant), "eventually" (a goal)
and "between" (a condition on the worlds before and after a step).
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from typing import NamedTuple

from playground.checking.model_checker.errors import AsymmetricProperty
from playground.checking.model_checker.packed.networks import (
    ALL_BITS,
    PackedEdge,
    StepCache,
    Steps,
    Table,
)
from playground.checking.model_checker.packed.space import Space
from playground.checking.model_checker.properties.read_sets import VerdictCache
from playground.protocol import Property, Verdict
from playground.protocol.observations import InFlight, Observation, OfOutputs, Trace

MIN_BATCH_SIZE = 16
"""The number of worlds below which checking them one by one is faster."""


class PackedViolation(NamedTuple):
    """A violation of a property in `world`, or by the `edge` from it."""

    property: Property
    verdict: Verdict
    world: int
    edge: PackedEdge | None = None


class _Group:
    """Properties that are checked together. `read` masks the bits of a world that they have read,
    and `done` holds the masked worlds that are already checked.
    """

    def __init__(self, properties: Iterable[Property]) -> None:
        self.members = list(properties)
        self.read = 0
        self.done: set[int] = set()


class Checks:
    """The property checks of one search. A world is checked only if it differs from all earlier
    ones in the bits that a property reads.

    reached   the goals that held in some world
    images    returns a world's symmetric images; if a safety property distinguishes them, the check
              raises AsymmetricProperty
    """

    def __init__(
        self, space: Space, properties: Sequence[Property], images: Callable[[int], list[int]]
    ) -> None:
        self._images = images
        self.space = space
        self.reached: set[str] = set()
        self._always = _Group(p for p in properties if p.kind == "always")
        self._goals = _Group(p for p in properties if p.kind == "eventually")
        self._between = _Group(p for p in properties if p.kind == "between")
        self._verdicts = {id(p): VerdictCache(p, space) for p in properties}  # names may repeat
        # Each is (the watched bits before the step, the number that the step adds to those bits).
        self._passed_steps: set[tuple[int, int]] = set()
        # For each node, its edges that change a watched bit.
        nodes = range(len(space.pids))
        self._watched_caches = [StepCache(self._make_step_finder(i)) for i in nodes]
        for p in self._between.members:
            self._evaluate_step(p, space.first, space.first)  # learn what it reads

    def check_worlds(self, worlds: Sequence[int]) -> PackedViolation | None:
        """Return the first violation of an invariant in these worlds, and note reached goals."""
        broken = self._check_in_bulk(self._always, worlds)
        if self._goals.members:
            self._check_in_bulk(self._goals, worlds)
        return broken

    def holds(self, p: Property, world: int) -> bool:
        """Return whether the goal holds in this world, and record it if so."""
        if not self._evaluate_world(self._goals, p, world):
            return False
        self.reached.add(p.name)
        return True

    def check_steps(self, worlds: Sequence[int]) -> PackedViolation | None:
        """Return the first violation of a `between` property by a step from these worlds."""
        if not self._between.members:
            return None
        done = self._passed_steps
        watched, table = self.watched_steps()
        for world in worlds:
            before = world & watched
            for mask, cache in table:
                for delta, edge in cache[world & mask]:
                    if (before, delta) not in done:
                        if broken := self._check_step(world, edge):
                            return broken
                        if self._between.read != watched:  # the read set grew, so start again
                            return self.check_steps(worlds)
                        done.add((before, delta))
        return None

    def _check_in_bulk(self, group: _Group, worlds: Sequence[int]) -> PackedViolation | None:
        """Return the first violation of the group's properties in `worlds`, or None.

        This is a shortcut for the usual case, in which nothing is found: it filters all worlds at
        once. At the first violation, reached goal or wider read set, it hands that world and the
        rest to `_check_one_by_one`. It knows no images, so it is not used with symmetry reduction.
        """
        if len(worlds) < MIN_BATCH_SIZE or self._images(worlds[0]):
            return self._check_one_by_one(group, worlds)
        read = group.read
        done = group.done
        # First filter: keep one world of each class that is not yet checked.
        new = dict[int, int]()  # for each unchecked value of those bits, its first world's index
        for at, world in enumerate(worlds):
            if (key := world & read) not in done:
                new.setdefault(key, at)
        if not new:
            return None
        first_indices = list(new.values())
        distinct = list(new)  # the masked worlds, in the same order
        # Second filter: keep those for which a property has no cached verdict.
        columns = dict[int, list[int]]()  # a cache that the calls of `find_unknown` share
        members = [(p, self._verdicts[id(p)]) for p in group.members]
        todo: list[tuple[int, int]] = []  # (index in `distinct`, index in `members`)
        for k, (_, verdicts) in enumerate(members):
            todo += [(at, k) for at in verdicts.find_unknown(distinct, columns)]
        for at, k in sorted(todo):  # in the order of the worlds, to find the first violation
            p, verdicts = members[k]
            version = verdicts.version
            verdict = self._evaluate_world(group, p, worlds[first_indices[at]])
            is_violated_or_reached = verdict if p.kind == "eventually" else not verdict
            has_read_more = verdicts.version != version  # which splits the classes
            if is_violated_or_reached or has_read_more:
                return self._check_one_by_one(group, worlds[first_indices[at] :])
        done.update(new)
        return None

    def _check_one_by_one(self, group: _Group, worlds: Sequence[int]) -> PackedViolation | None:
        """Check each world and its symmetric images in turn. Drop each goal that is reached."""
        done = group.done
        read = group.read
        for world in worlds:
            if world & read not in done:
                images = self._images(world)
                for p in tuple(group.members):
                    verdict = self._evaluate_world(group, p, world)
                    if p.kind == "always" and not verdict:
                        return PackedViolation(p, verdict, world)
                    others = (
                        [self._evaluate_world(group, p, other) for other in images]
                        if images
                        else ()
                    )
                    if p.kind == "always" and not all(others):
                        raise AsymmetricProperty(p.name)
                    if p.kind == "eventually" and (verdict or any(others)):
                        self.reached.add(p.name)
                        group.members.remove(p)
                read = group.read  # an evaluation may have widened it, and emptied `done`
                done.add(world & read)
        return None

    def _evaluate_world(self, group: _Group, p: Property, world: int) -> Verdict:
        """Return a property's verdict. If it has read further bits, widen the group's mask."""
        verdicts = self._verdicts[id(p)]
        verdict = verdicts.evaluate(world)
        if verdicts.read & ~group.read:
            group.read |= verdicts.read
            group.done.clear()
        return verdict

    def watched_steps(self) -> tuple[int, Table]:
        """Return the bits that step properties read, and a table of the steps that change them.

        The table has (mask, cache) entries, as in `Space.table`, but a cache gives the pairs of
        `_keep_watched`. A node whose bits no property reads has no entry. The last entry, if
        needed, is for the end of a round and the passing of time.
        """
        space = self.space
        read = self._between.read
        table = []
        for i, cache in enumerate(self._watched_caches):
            if read & (space.body_fields[i].mask | space.fact_fields[i].mask):
                table.append((space.mask(i), cache))
        if space.rounds or read & space.now.mask:
            relevant = StepCache(
                lambda w: self._keep_watched(w, space.common_edges(w)), remember=False
            )
            table.append((ALL_BITS, relevant))
        return read, table

    def _make_step_finder(self, i: int) -> Callable[[int], Steps]:
        return lambda bits: self._keep_watched(bits, self.space.local_edges(i, bits))

    def _keep_watched(self, bits: int, edges: Iterable[PackedEdge]) -> Steps:
        """Return (delta, edge) for each different change that an edge makes to the watched bits.

        Properties cannot tell two edges with the same change apart, so the first stands for both.
        """
        read = self._between.read
        found: dict[int, PackedEdge] = {}
        for edge in edges:
            delta = ((bits + edge.delta) & read) - (bits & read)
            if delta:
                found.setdefault(delta, edge)
        return tuple(found.items())

    def _check_step(self, world: int, edge: PackedEdge) -> PackedViolation | None:
        after = world + edge.delta
        images = [*zip(self._images(world), self._images(after), strict=True)]
        for p in self._between.members:
            verdict = self._evaluate_step(p, world, after)
            if not verdict:
                return PackedViolation(p, verdict, world, edge)
            if not all(self._evaluate_step(p, *other) for other in images):
                raise AsymmetricProperty(p.name)
            # The verdict is not needed. This widens the watched bits to what the property reads in
            # the new world, or the next step might be skipped although it changes one of those.
            self._evaluate_step(p, after, after)
        return None

    def _evaluate_step(self, p: Property, world: int, after: int) -> Verdict:
        """Return a `between` property's verdict. If it has read further bits, forget all steps."""
        verdicts = self._verdicts[id(p)]
        verdict = verdicts.evaluate(world, after)
        if verdicts.read & ~self._between.read:
            self._between.read |= verdicts.read
            self._passed_steps.clear()
            for cache in self._watched_caches:
                cache.clear()
        return verdict


def find_vacuous(space: Space, properties: Iterable[Property]) -> tuple[str, ...]:
    """Return the safety properties that hold vacuously because their observations stayed empty.

    Two kinds of observation never count as empty. `InFlight` stores nothing. `OfOutputs` may record
    only wrong results, and then stays empty precisely if its property holds.
    """
    observed = space.start.rules.observed
    empty = {
        o
        for o in observed
        if not (isinstance(o, InFlight | OfOutputs) or any(_observed_values(space, o)))
    }
    safe = (p for p in properties if p.kind != "eventually")
    return tuple(p.name for p in safe if p.sees and empty.issuperset(p.sees))


def _observed_values[F](space: Space, observation: Observation[F]) -> Iterator[Collection[object]]:
    """Yield every value that an observation had in any world, per node or as a trace."""
    k = space.behaviour.observation_index(observation)
    if isinstance(observation, Trace):
        return (traced[k] for traced in space.histories)
    return (facts[k] for table in space.fact_tables for facts in table.values)
