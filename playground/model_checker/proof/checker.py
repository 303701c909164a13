"""Checks a property on a region, evaluating it once per group of indistinguishable worlds."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import cache, partial
from typing import NamedTuple

from playground.model_checker.errors import UnsupportedModel
from playground.model_checker.packed.identity import Numbering
from playground.model_checker.packed.space import Space
from playground.model_checker.proof.automaton import Automaton, Closure, States
from playground.model_checker.proof.budgets import Budgets, SpentBudgets
from playground.model_checker.proof.effort import CALL_COST, STATE_COST, ProofEffort
from playground.model_checker.properties.read_sets import ReadSet
from playground.protocol import Property


class Representative(NamedTuple):
    """Representative states of a node before and after a step, as far as a property can distinguish
    them. Both are equal if the node takes no step.
    """

    before: int
    after: int
    spent: SpentBudgets


Representatives = frozenset[Representative]
Steps = frozenset[tuple[int, int]]


class ReadSetGrew(Exception):
    """The property's read set has grown, so its equivalence classes are out of date."""


class RegionChecker:
    """Searches regions for a world that violates one property, or that reaches one goal."""

    def __init__(
        self,
        p: Property,
        space: Space,
        nodes: Sequence[Automaton],
        budgets: Budgets,
        effort: ProofEffort,
    ) -> None:
        self.property = p
        self._space = space
        self._nodes = nodes
        self._budgets = budgets
        self._effort = effort
        self._reads = ReadSet(space.behaviour, p.sees)
        self._shared = 0  # the bits of the time and the history that it reads
        self._reset_caches()

    @property
    def held(self) -> int:
        """The number of cache entries."""
        return len(self._passed) + len(self._done) + self._moving.cache_info().currsize

    def has_witness(self, shared: int, region: Sequence[Closure]) -> bool:
        """Return whether a world of the region, or one node's step from it, violates the property
        or reaches the goal. Raises SliceExpired.
        """
        while True:
            try:
                return self._find_witness(shared, region)
            except ReadSetGrew:
                self._reset_caches()

    def has_witness_in_tick(self, shared: int, steps: Sequence[Steps]) -> bool:
        """Return whether the end of a round, which all nodes handle together, violates the
        property.

        Raises SliceExpired.
        """
        while self.property.kind == "between":
            try:
                return self._check_combinations(
                    shared, [self._project(i, each) for i, each in enumerate(steps)]
                )
            except ReadSetGrew:
                self._reset_caches()
        return False

    def _reset_caches(self) -> None:
        self._examples = [cache(partial(self._representative, node.i)) for node in self._nodes]
        self._first_alike = dict[int, int]()
        self._classes = Numbering()
        self._interned = dict[Representatives, Representatives]()
        self._still = cache(self._project_states)
        self._moving = cache(self._project_steps)
        self._done = set[object]()
        self._passed = set[tuple[int, int, int]]()

    def _find_witness(self, shared: int, region: Sequence[Closure]) -> bool:
        nodes = self._nodes
        still = tuple(map(self._still, nodes, [closure.states for closure in region]))
        moving = tuple(map(self._moving, nodes, region)) if self.property.kind == "between" else ()
        kind = shared & self._shared, still, moving
        if kind not in self._done:
            steps = [(*still[:i], each, *still[i + 1 :]) for i, each in enumerate(moving) if each]
            if any(self._check_combinations(shared, looks) for looks in (still, *steps)):
                return True
            self._done.add(kind)
        return False

    def _project_states(self, node: Automaton, states: States) -> Representatives:
        return self._project(node.i, ((state, state) for state in states))

    def _project_steps(self, node: Automaton, closure: Closure) -> Representatives:
        """Return the node's steps that the property can observe."""
        example = self._examples[node.i]
        steps = [step for step in node.steps(closure) if example(step[0]) != example(step[1])]
        return self._project(node.i, steps)

    def _project(self, i: int, steps: Iterable[tuple[int, int]]) -> Representatives:
        example = self._examples[i]
        alike = defaultdict[tuple[int, int], list[int]](list)
        for before, after in steps:
            alike[example(before), example(after)].append(after)
        looks = frozenset(
            Representative(*step, self._budgets.min_spending(ends)) for step, ends in alike.items()
        )
        return self._interned.setdefault(looks, looks)

    def _representative(self, i: int, state: int) -> int:
        space = self._space
        reads = self._reads
        facts = space.ghost[i].values[space.ghosts[i].of(state)]
        seen = i, reads.project(space.body(i, state)), reads.facts(facts)
        own = state & (space.bodies[i].mask | space.ghosts[i].mask)
        return self._first_alike.setdefault(self._classes.number(seen), own)

    def _check_combinations(self, shared: int, looks: Sequence[Representatives]) -> bool:
        for before, after in self._combinations(looks):
            kind = shared & self._shared, before, after
            if kind not in self._passed:
                if self._is_witness(shared | before, shared | after):
                    return True
                self._passed.add(kind)
                self._effort.spend(CALL_COST)
        return False

    def _combinations(self, looks: Sequence[Representatives]) -> Iterator[tuple[int, int]]:
        """Yield each combination of one class per node that fits within the fault budgets."""
        todo = [(0, 0, 0, self._budgets.nothing)]
        while todo:
            i, before, after, spent = todo.pop()
            if i == len(looks):
                self._effort.spend(STATE_COST)
                yield before, after
                continue
            for look in looks[i]:
                both = self._budgets.together(spent, look.spent)
                if both is not None:
                    todo.append((i + 1, before | look.before, after | look.after, both))

    def _is_witness(self, before: int, after: int) -> bool:
        """Return whether the world `before`, or the step to `after`, violates the property or
        reaches the goal. Raises ReadSetGrew or UnsupportedModel.
        """
        p = self.property
        space = self._space
        fields = self._reads.fields
        worlds = (before, after) if p.kind == "between" else (before,)
        verdict, read = self._reads.evaluate(p, space, *worlds)
        if p.kind == "between" and read & space.now.mask:
            raise UnsupportedModel(f"{p.name} compares clocks before and after a step")
        shared = self._shared | read & (space.history | space.now.mask)
        if (shared, fields) != (self._shared, self._reads.fields):
            self._shared = shared
            raise ReadSetGrew
        return bool(verdict) == (p.kind == "eventually")
