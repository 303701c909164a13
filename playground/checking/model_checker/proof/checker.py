"""Checks a property on a region, evaluating it once per group of indistinguishable worlds.

A region has a set of states for each node (its `Closure`), and stands for every combination of one
state per node, which are far too many to try. But a property reads few fields (its `ReadSet`), so
each node's states fall into few classes that it can distinguish: if it reads only `decided`, a
node's states form one class per decision. One representative stands for each class, and the
property is evaluated on the combinations of representatives that fit the fault budgets. A *witness*
is a combination that violates the property or, for a goal, reaches it.

The read set is only learned by evaluating. The invariant is that every cached class and verdict was
computed with the current read set: when it grows, all are discarded and the region is checked anew.

A representative is an integer with only its node's bits, so `|` combines several into a world.
`shared` are the bits of the time and the history. A `between` property compares the worlds before
and after a step, so for it a node's steps fall into classes too.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from functools import cache, partial
from typing import NamedTuple

from playground.checking.model_checker.errors import UnsupportedModel
from playground.checking.model_checker.packed.identity import Interner
from playground.checking.model_checker.packed.space import Space
from playground.checking.model_checker.proof.automaton import Automaton, Closure, States
from playground.checking.model_checker.proof.budgets import Budgets, SpentBudgets
from playground.checking.model_checker.proof.effort import CALL_COST, STATE_COST, ProofEffort
from playground.checking.model_checker.properties.read_sets import ReadSet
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
        self._shared_read = 0  # the bits of the time and the history that it reads
        self._reset_caches()

    @property
    def held(self) -> int:
        """The number of cache entries."""
        return (
            len(self._passed_combinations)
            + len(self._passed_regions)
            + self._cached_steps.cache_info().currsize
        )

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
        if self.property.kind != "between":
            return False
        while True:
            try:
                return self._has_witness_among(
                    shared, [self._project(i, each) for i, each in enumerate(steps)]
                )
            except ReadSetGrew:
                self._reset_caches()

    def _reset_caches(self) -> None:
        self._representative_of = [
            cache(partial(self._representative, node.i)) for node in self._nodes
        ]
        self._first_alike = dict[int, int]()  # the representative of each class, by its number
        self._classes = Interner()
        # One shared object for each set of classes.
        self._interned = dict[Representatives, Representatives]()
        self._cached_states = cache(self._project_states)
        self._cached_steps = cache(self._project_steps)
        # The regions and the combinations in which no witness was found.
        self._passed_regions = set[object]()
        self._passed_combinations = set[tuple[int, int, int]]()

    def _find_witness(self, shared: int, region: Sequence[Closure]) -> bool:
        nodes = self._nodes
        states = tuple(map(self._cached_states, nodes, [closure.states for closure in region]))
        steps: tuple[Representatives, ...] = ()
        if self.property.kind == "between":
            steps = tuple(map(self._cached_steps, nodes, region))
        key = shared & self._shared_read, states, steps
        if key in self._passed_regions:
            return False
        # Either no node takes a step, or one does while the others stay in their states.
        cases = [states]
        cases += [(*states[:i], own, *states[i + 1 :]) for i, own in enumerate(steps) if own]
        if any(self._has_witness_among(shared, classes) for classes in cases):
            return True
        self._passed_regions.add(key)
        return False

    def _project_states(self, node: Automaton, states: States) -> Representatives:
        """Return the classes of a node's states, each as a step that changes nothing."""
        return self._project(node.i, ((state, state) for state in states))

    def _project_steps(self, node: Automaton, closure: Closure) -> Representatives:
        """Return the node's steps that the property can observe."""
        represent = self._representative_of[node.i]
        steps = [(old, new) for old, new in node.steps(closure) if represent(old) != represent(new)]
        return self._project(node.i, steps)

    def _project(self, i: int, steps: Iterable[tuple[int, int]]) -> Representatives:
        """Return one representative for each class of node `i`'s steps, with its least faults."""
        represent = self._representative_of[i]
        alike = defaultdict[tuple[int, int], list[int]](list)
        for before, after in steps:
            alike[represent(before), represent(after)].append(after)
        classes = frozenset(
            Representative(*step, self._budgets.min_spending(ends)) for step, ends in alike.items()
        )
        return self._interned.setdefault(classes, classes)

    def _representative(self, i: int, state: int) -> int:
        """Return the first state of node `i` that the property can't tell from this one."""
        space = self._space
        reads = self._reads
        visible = i, reads.project(space.body(i, state)), reads.facts(space.facts(i, state))
        own_bits = state & (space.body_fields[i].mask | space.fact_fields[i].mask)
        return self._first_alike.setdefault(self._classes.number(visible), own_bits)

    def _has_witness_among(self, shared: int, classes: Sequence[Representatives]) -> bool:
        """Return whether some combination of one of these classes per node is a witness."""
        for before, after in self._combinations(classes):
            key = shared & self._shared_read, before, after
            if key not in self._passed_combinations:
                if self._is_witness(shared | before, shared | after):
                    return True
                self._passed_combinations.add(key)
                self._effort.spend(CALL_COST)
        return False

    def _combinations(self, classes: Sequence[Representatives]) -> Iterator[tuple[int, int]]:
        """Yield each combination of one class per node that fits within the fault budgets."""
        # Depth first: the next node, the worlds assembled so far, and the faults spent in them.
        todo = [(0, 0, 0, self._budgets.nothing)]
        while todo:
            i, before, after, spent = todo.pop()
            if i == len(classes):
                self._effort.spend(STATE_COST)
                yield before, after
                continue
            for representative in classes[i]:
                both = self._budgets.together(spent, representative.spent)
                if both is not None:
                    todo.append(
                        (i + 1, before | representative.before, after | representative.after, both)
                    )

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
            raise UnsupportedModel(f"{p.name} compares clocks before and after an event")
        shared = self._shared_read | (read & (space.history | space.now.mask))
        if (shared, fields) != (self._shared_read, self._reads.fields):
            self._shared_read = shared
            raise ReadSetGrew
        return bool(verdict) if p.kind == "eventually" else not verdict
