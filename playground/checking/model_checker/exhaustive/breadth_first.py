"""The main loop of the exhaustive breadth-first search.

The search expands one *level* at a time: all worlds at the same distance from the first. `seen`
maps each visited world to its parent, so the parents of the first violation form a shortest trace.

A level is expanded in chunks, so that the inner loop (`advance`) does nothing but compute
successors. Properties are checked after each chunk, and then come the bounds, the prover and the
caches. The invariant is that between chunks every world in `seen` has been checked. If a limit or
Ctrl-C ends a chunk early, its new worlds are removed again, so the result counts none unchecked.
"""

from __future__ import annotations

import sys
from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING

from playground.checking.model_checker.alarm import pause_alarms
from playground.checking.model_checker.errors import (
    AsymmetricProperty,
    CoreMismatch,
    Raised,
    Stopped,
)
from playground.checking.model_checker.packed.networks import Overflow, PackedEdge, ParentMap
from playground.checking.model_checker.packed.space import LARGE_CLUSTER, MAX_CACHED_STEPS, Space
from playground.checking.model_checker.properties.checks import (
    Checks,
    PackedViolation,
    find_vacuous,
)
from playground.checking.model_checker.result import (
    Bound,
    Bounds,
    Ending,
    Minimality,
    Progress,
    Result,
    Violation,
)
from playground.checking.model_checker.symmetry.canonical import Symmetry
from playground.checking.model_checker.timekeeping import read_clock
from playground.checking.model_checker.traces.trace import (
    actions_of,
    find_path,
    insert_duplicates,
    trace_back,
)
from playground.core import Action, NotEnabled
from playground.protocol import Property
from playground.values import pause_gc

if TYPE_CHECKING:
    from playground.checking.model_checker.proof.prover import Prover

CHUNK_SIZE = 2_048
"""The number of worlds between two checks of the bounds. It shrinks for large clusters, because
checking a world may take time quadratic in the number of nodes.
"""

POLL_SECONDS = 0.25
"""The time after which the limits on time and memory are also checked within a chunk."""

POINTER_BYTES = 8

PROOF_THRESHOLD = 20_000
"""The number of visited states at which the search starts to share its time with the prover."""

SYMMETRY_COST = 30
"""How many plain states or transitions take as long as one with its renamings: about 23 in PBFT and
50 in Paxos. Without this weight, the prover would start late and get too little of the time.
"""


class _BoundReached(Exception):
    """Ends a search in the middle of a chunk."""


def _choose_chunk_size(nodes: int) -> int:
    """Return CHUNK_SIZE for up to LARGE_CLUSTER nodes, and a quarter for each doubling beyond."""
    scaled = CHUNK_SIZE * LARGE_CLUSTER**2 // nodes**2
    return max(1, min(scaled, CHUNK_SIZE))


class Search:
    """An exact breadth-first search that stores each visited world as one integer.

    clock     the reading of the clock from which its time limit counts
    frontier  the number of worlds that are found but not yet expanded
    broken    the first violation
    advance   the inner loop: it adds the unseen successors of some worlds to `seen` and to a list
    """

    def __init__(
        self,
        space: Space,
        properties: tuple[Property, ...],
        bounds: Bounds,
        progress: Callable[[Progress], None],
        clock: float,
        symmetry: Symmetry | None,
    ) -> None:
        self.space = space
        self.symmetry = symmetry
        self._cost = SYMMETRY_COST if symmetry else 1
        self.first = symmetry.canonical(space.first) if symmetry else space.first
        self.advance = symmetry.advance if symmetry else space.network.advance
        self.properties = properties
        self.bounds = bounds
        self.report_progress = progress
        self.clock = clock
        self.checks = Checks(space, properties, self._symmetric_images)
        self.seen: ParentMap = {self.first: None}
        self.level = [self.first]  # found but not yet expanded
        self.transitions = 0
        self.depth = 0
        self.frontier = 1
        self.broken: PackedViolation | None = None
        self.stopped: Bound | None = None
        self.prover: Prover | None = None
        self._next_poll = read_clock() + POLL_SECONDS

    @property
    def states(self) -> int:
        return len(self.seen)

    def run(self) -> Result:
        with pause_gc():
            try:
                self.explore()
            except KeyboardInterrupt, Stopped:
                self.stopped = "interrupt"
        outcome: Ending = "bounded" if self.stopped else "complete"
        violation = None
        if self.broken is not None:
            with pause_alarms():
                outcome = "violation"
                violation = self._build_violation(self.broken)
        goals = [p.name for p in self.properties if p.kind == "eventually"]
        return Result(
            outcome=outcome,
            start=self.space.start,
            states=self.states,
            transitions=self.transitions,
            depth=self.depth,
            frontier=self.frontier,
            seconds=read_clock() - self.clock,
            calls=self.space.behaviour.calls,
            stopped=None if violation else self.stopped,
            violation=violation,
            never_reached=tuple(g for g in goals if g not in self.checks.reached),
            unseen=find_vacuous(self.space, self.properties),
            behaviour=self.space.behaviour,
        )

    def explore(self) -> None:
        """Expand level by level until a violation, a bound, or the end of the state space.

        Meanwhile `behaviour.poll`, which is called between pieces of slow work, checks this
        search's limits.
        """
        behaviour = self.space.behaviour
        outer_poll = behaviour.poll
        behaviour.poll = self._poll
        try:
            with suppress(_BoundReached):
                self._expand_levels()
        finally:
            behaviour.poll = outer_poll

    def _expand_levels(self) -> None:
        self.broken = self.checks.check_worlds(self.level)
        while self.level and self.broken is None and self.stopped is None:
            if self.bounds.depth is not None and self.depth >= self.bounds.depth:
                self.stopped = "depth"
                return
            if self._expand(self.level):
                self.depth += 1
                self.space.regroup(len(self.seen))  # may merge two caches of steps, for speed

    def _expand(self, level: list[int]) -> int:
        """Expand one level, and return the number of new worlds."""
        chunk = _choose_chunk_size(len(self.space.pids))
        new: list[int] = []
        checked = 0  # how many of the new worlds are from finished chunks
        for at in range(0, len(level), chunk):
            part = level[at : at + chunk]
            try:
                self._expand_chunk(part, new)
            except _BoundReached, KeyboardInterrupt, Stopped:
                self._forget_worlds(new[checked:])
                self.level = level[at:] + new[:checked]
                self.frontier = len(self.level)
                raise
            checked = len(new)
            self.frontier = len(level) - at - len(part) + len(new)
            if self.broken is None:
                with suppress(_BoundReached):
                    self.do_housekeeping()
            if self.broken is not None or self.stopped is not None:
                self.level = level[at + len(part) :] + new
                return len(new)
        self.level = new
        return len(new)

    def _expand_chunk(self, part: list[int], new: list[int]) -> None:
        """Append the unvisited successors of these worlds to `new`, and check them."""
        space = self.space
        known = len(new)
        try:
            self.transitions += self.advance(part, space.table(), self.seen, new)
        except Raised as raised:
            # A handler has failed. Add the trace to the error, and let no limit interrupt that.
            space.behaviour.poll = lambda: None
            if self.symmetry is None:  # a path through renamed worlds is not a real trace
                with pause_alarms():
                    trace_back(space, self.path, part, raised)
            raise
        fresh = new[known:]
        # A guard bit is set if a message's counter has overflowed, which would corrupt its
        # neighbour in the next step.
        if (guard := space.network.guard) and any(map(guard.__and__, fresh)):
            raise Overflow("copies")
        self.broken = self.check(part, fresh)

    def _forget_worlds(self, unchecked: list[int]) -> None:
        """Remove the worlds of an unfinished chunk, so that they do not count as explored."""
        if self.broken is None:  # else the trace may need them
            for world in unchecked:
                self.seen.pop(world, None)

    def check(self, expanded: list[int], new: list[int]) -> PackedViolation | None:
        """Return the first property violation by a step from the `expanded` worlds or in the `new`
        worlds, or None.
        """
        return self.checks.check_steps(expanded) or self.checks.check_worlds(new)

    def _symmetric_images(self, world: int) -> list[int]:
        """Return the worlds obtained by permuting the interchangeable nodes. There may be many, so
        this raises _BoundReached if the time limit has passed.
        """
        if self.symmetry is None:
            return []
        seconds = self.bounds.seconds
        if seconds is not None and self.frontier and read_clock() - self.clock >= seconds:
            self.stopped = "seconds"
            raise _BoundReached
        return self.symmetry.images(world)

    def do_housekeeping(self) -> None:
        """Do the work between chunks: check bounds and symmetry, run the prover, trim caches."""
        self._check_bounds_and_report()
        # The verification is slow, and yields wherever the search may stop.
        for _ in self.symmetry.verify() if self.symmetry else ():
            self._check_bounds_and_report()
            if self.stopped:
                return
        is_large = self.states * self._cost >= PROOF_THRESHOLD
        if self.prover and is_large and self.frontier and not self.stopped:
            self._try_proof(self.prover)
        if self.space.remembered > MAX_CACHED_STEPS:
            self.space.forget()
        for node in self.space.behaviour.uncacheable_nodes(self.states):
            (self.symmetry or self.space).stop_caching(node)

    def _poll(self) -> None:
        """Raise _BoundReached if a slow chunk has used up the time or the memory."""
        if read_clock() >= self._next_poll:
            self._check_time_and_memory()
            if self.stopped:
                raise _BoundReached

    def _check_bounds_and_report(self) -> None:
        """Set `stopped` at the limit on time, memory or states, and report the progress."""
        self._check_time_and_memory()
        if self.bounds.states is not None and self.states >= self.bounds.states and self.frontier:
            self.stopped = "states"
        states = self.states + (self.prover.states if self.prover else 0)
        now = read_clock() - self.clock
        self.report_progress(Progress(states, self.transitions, self.depth, self.frontier, now))

    def _check_time_and_memory(self) -> None:
        """Set `stopped` if time or memory is used up. With an empty frontier the search is
        complete, so no limit applies.
        """
        bounds = self.bounds
        now = read_clock() - self.clock
        self._next_poll = self.clock + now + POLL_SECONDS
        if bounds.seconds is not None and now >= bounds.seconds and self.frontier:
            self.stopped = "seconds"
        elif bounds.memory is not None and self.estimate_bytes() >= bounds.memory and self.frontier:
            self.stopped = "memory"

    def _try_proof(self, prover: Prover) -> None:
        """Run the prover for one time slice. It is abandoned if it and the search together exceed
        the memory limit.
        """
        memory = self.bounds.memory

        def crowded() -> bool:
            return memory is not None and prover.bytes > max(0, memory - self.estimate_bytes())

        def must_stop() -> bool:
            self._check_bounds_and_report()
            return self.stopped is not None or crowded()

        prover.run_slice(self.space, self.transitions * self._cost, must_stop)
        if prover.proved:
            self.stopped = "proof"
        elif crowded():
            prover.give_up("it needs more memory")

    def estimate_bytes(self) -> int:
        # The size of the newest world stands for that of all.
        world = sys.getsizeof(next(reversed(self.seen)))
        worlds = sys.getsizeof(self.seen) + len(self.seen) * world + POINTER_BYTES * self.frontier
        return worlds + self.space.behaviour.bytes + self.space.bytes

    def _build_violation(self, broken: PackedViolation) -> Violation:
        if self.symmetry is not None:
            return self._unpermute_violation(self.symmetry, broken)
        edges = self.path(broken.world)
        if broken.edge is not None:
            edges.append(broken.edge)
        trace = actions_of(self.space, edges)
        return self._replay(broken, trace)

    def _replay(self, broken: PackedViolation, trace: tuple[Action, ...]) -> Violation:
        """No run has fewer edges. But an edge may be two events, as a step and a crash in it
        are."""
        edges = 0 if broken.edge is None else 1
        world = broken.world
        while (parent := self.seen[world]) is not None:
            world = parent
            edges += 1
        minimal: Minimality = "shortest" if len(trace) <= edges else "short"
        return Violation.of(self.space.start, broken.property, trace, minimal)

    def path(self, world: int) -> list[PackedEdge]:
        return find_path(self.space, self.seen, world)

    def _unpermute_violation(self, symmetry: Symmetry, broken: PackedViolation) -> Violation:
        """Convert a violation found under symmetry reduction to a trace with the real node names.

        Raises AsymmetricProperty if that trace does not violate the property.
        """
        start = self.space.start
        try:
            actions = symmetry.path(self.seen, broken.world, broken.edge)
            if self.space.copies:
                actions = insert_duplicates(start, actions)
            return self._replay(broken, actions)
        except (CoreMismatch, NotEnabled) as error:
            raise AsymmetricProperty(broken.property.name) from error
