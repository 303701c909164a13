"""Read sets: the observations and node fields that a property depends on.

A property that reads only `decided` gives the same verdict on all worlds whose nodes agree on that
field, whatever their ballots and logs. So the values that a node has in the fields read get a
number, and a verdict is cached under these numbers, one per node.

A read set starts empty, and grows as evaluations read further fields. That is safe because a
deterministic property reads the same things again in a world that agrees on all that it has read.
"""

from collections.abc import Iterable, Sequence
from functools import partial, reduce
from itertools import filterfalse, repeat
from operator import and_, or_
from typing import Any

from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.packed.body import Body
from playground.checking.model_checker.packed.fields import Facts
from playground.checking.model_checker.packed.identity import Interner
from playground.checking.model_checker.packed.networks import Memo
from playground.checking.model_checker.packed.space import Space
from playground.checking.model_checker.properties.view import (
    ALL_FIELDS,
    ANY_FIELD,
    CLOCK_FIELD,
    DOWN_FIELD,
    Field,
    View,
    evaluate_property,
    track_reads,
)
from playground.protocol import Property, Verdict
from playground.protocol.execution import stack
from playground.protocol.observations import Observation, Trace


class ReadSet:
    """The observations of a property, and the node fields that it has read so far."""

    def __init__(self, behaviour: Behaviour, observations: Iterable[Observation[Any]]) -> None:
        self.fields = frozenset[Field]()
        self._sets = [
            behaviour.observation_index(o) for o in observations if not isinstance(o, Trace)
        ]

    def facts(self, facts: Facts) -> Facts:
        """Return those of a node's sets of facts that the property observes."""
        return tuple(facts[k] for k in self._sets)

    def project(self, body: Body) -> tuple[Any, ...]:
        """Return the projection of a node and its layers onto the read set."""
        found: list[Any] = [body.down] if DOWN_FIELD in self.fields else []
        found += [body.clock] if CLOCK_FIELD in self.fields else []
        # A field is a role with a name. The pseudo name ANY_FIELD says that the property has asked
        # for the role's nodes, and ALL_FIELDS that it has read their entire state.
        roles = tuple(role for role, name in self.fields if name == ANY_FIELD)
        for _, part in stack(body.role) if roles else ():
            kind = type(part)
            if (kind, ALL_FIELDS) in self.fields:
                found.append(part)
            elif isinstance(part, roles):
                seen = [v for name, v in vars(part).items() if (kind, name) in self.fields]
                found.append((kind, *seen))
        return tuple(found)

    def evaluate(self, p: Property, space: Space, *worlds: int) -> tuple[Verdict, int]:
        """Evaluate a property on these worlds, and return its verdict and the bits that it read."""
        views = [View(space, world, p.sees) for world in worlds]
        with track_reads() as fields:
            verdict = evaluate_property(p, *views)
        self.fields |= fields
        return verdict, reduce(or_, (view.read for view in views))


class VerdictCache:
    """The verdicts of one property, evaluated once for all worlds that it cannot distinguish.

    A deterministic property takes the same path through worlds that agree on everything it has
    read. So the cache is keyed by the read set, and emptied whenever that grows.

    read     the bits that it depends on
    version  how often the read set has grown
    """

    def __init__(self, p: Property, space: Space) -> None:
        self.read = 0
        self.version = 0
        self._property = p
        self._space = space
        self._reads = ReadSet(space.behaviour, p.sees)
        self._reset_cache()

    def evaluate(self, *worlds: int) -> Verdict:
        """Return the verdict on a world, or on a step from one to the next."""
        self._space.behaviour.poll()
        key = self._key(worlds)
        verdict = self._known.get(key)
        if verdict is None:
            fields = self._reads.fields
            verdict, read = self._reads.evaluate(self._property, self._space, *worlds)
            if read & ~self.read or self._reads.fields != fields:
                self.read |= read
                self.version += 1
                self._reset_cache()
                key = self._key(worlds)
            # A violation is not cached, because `find_unknown` must not skip it.
            if verdict or self._property.kind == "eventually":
                self._known[key] = verdict
        return verdict

    def find_unknown(self, worlds: Sequence[int], columns: dict[int, list[int]]) -> list[int]:
        """Return the indices of the worlds on which the property must still be evaluated: the first
        of each group of indistinguishable worlds that has no cached verdict.

        `columns` caches the masked worlds, in reverse order, across properties. The loops use
        built-ins for speed.
        """
        # In effect: keys = [self._key((world,)) for world in reversed(worlds)].
        for mask, _ in self._parts:
            if mask not in columns:
                columns[mask] = [*map(and_, repeat(mask), reversed(worlds))]
        # A column of projection numbers for each part, so that `zip` gives each world's key.
        numbers = [[*map(ids.__getitem__, columns[mask])] for mask, ids in self._parts]
        if all(map(self._known.__contains__, zip(*numbers, strict=True))):
            return []
        # The order is reversed, so the index that a key keeps is that of its first world.
        first = dict(zip(zip(*numbers, strict=True), reversed(range(len(worlds))), strict=True))
        return [first[key] for key in filterfalse(self._known.__contains__, first)]

    def _reset_cache(self) -> None:
        """Forget all verdicts, and split the bits read into the parts of a key: one for each node,
        which is projected, and the rest, which is taken as it is.
        """
        space = self._space
        rest = self.read
        self._known = dict[tuple[int, ...], Verdict]()
        self._projections = Interner()
        self._parts = list[tuple[int, Memo]]()  # a mask, and the number for each value under it
        for i, (body, facts) in enumerate(zip(space.body_fields, space.fact_fields, strict=True)):
            if mask := self.read & (body.mask | facts.mask):
                self._parts.append((mask, Memo(partial(self._project, i))))
                rest &= ~mask
        if rest or not self._parts:
            self._parts.append((rest, Memo(int)))  # these bits are their own number

    def _project(self, i: int, bits: int) -> int:
        """Return the number of node `i`'s projection."""
        space = self._space
        reads = self._reads
        facts = space.facts(i, bits)
        return self._projections.number((reads.project(space.body(i, bits)), reads.facts(facts)))

    def _key(self, worlds: tuple[int, ...]) -> tuple[int, ...]:
        return tuple([ids[world & mask] for world in worlds for mask, ids in self._parts])
