"""The loop of the exhaustive search: breadth first, every world once."""

from __future__ import annotations

import gc
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

from playground.core import NotEnabled
from playground.protocol import Property
from playground.search.errors import Asymmetric, Mismatch, Raised, Stopped
from playground.search.packed.networks import Move, Overflow, Seen
from playground.search.packed.space import Space
from playground.search.properties.checks import Broken, Checks, unseen
from playground.search.result import Bound, Bounds, Outcome, Progress, Result, Violation
from playground.search.symmetry.canonical import Symmetry
from playground.search.traces.trace import actions_of, path, trace_back, with_copies

if TYPE_CHECKING:
    from playground.search.proof.prover import Prover

CHUNK = 2_048
"""Worlds between two looks at the clock, but fewer where there are many nodes: what is asked of a
world may take as long as their number squared."""

FEW = 16
"""Nodes."""

MANY = 20_000
"""When there are more worlds than this, the search takes turns with that for a proof."""

REMEMBERED = 400_000
"""Situations whose consequences are remembered, before it starts with an empty memory."""


class _TimeIsUp(Exception):
    """Ends a search in the middle of a chunk."""


class Search:
    """One search: exact, as each world that it has seen is one integer."""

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
        self.first = symmetry.canonical(space.first) if symmetry else space.first
        self.advance = symmetry.advance if symmetry else space.network.advance
        self.properties = properties
        self.bounds = bounds
        self.tell = progress
        self.clock = clock
        self.checks = Checks(space, properties, self._images)
        self.seen: Seen = {self.first: None}
        self.level = [self.first]  # known, but not yet what may happen there
        self.transitions = 0
        self.depth = 0
        self.frontier = 1
        self.broken: Broken | None = None
        self.stopped: Bound | None = None
        self.prover: Prover | None = None
        self.set_up()

    def set_up(self) -> None:
        """What another engine needs besides."""

    @property
    def states(self) -> int:
        return len(self.seen)

    @property
    def odds(self) -> float | None:
        """That a world was missed; None if that can't be."""
        return None

    def run(self) -> Result:
        with no_garbage():
            try:
                self.explore()
            except (KeyboardInterrupt, Stopped):
                self.stopped = "interrupt"
            except _TimeIsUp:
                self.stopped = "seconds"
        outcome: Outcome = "bounded" if self.stopped else "complete"
        violation = None
        if self.broken is not None:
            outcome, violation = "violation", self._violation(self.broken)
        goals = [p.name for p in self.properties if p.kind == "eventually"]
        return Result(
            outcome=outcome,
            start=self.space.start,
            states=self.states,
            transitions=self.transitions,
            depth=self.depth,
            frontier=self.frontier,
            odds=self.odds,
            seconds=time.monotonic() - self.clock,
            calls=self.space.behaviour.calls,
            stopped=None if violation else self.stopped,
            violation=violation,
            never_reached=tuple(g for g in goals if g not in self.checks.reached),
            unseen=unseen(self.space, self.properties),
            behaviour=self.space.behaviour,
        )

    def explore(self) -> None:
        """Level by level, until something is broken, a bound is reached, or all is seen."""
        self.broken = self.checks.worlds(self.level)
        while self.level and self.broken is None and self.stopped is None:
            if self.bounds.depth is not None and self.depth >= self.bounds.depth:
                self.stopped = "depth"
                return
            if self._expand(self.level):
                self.depth += 1
                self.space.regroup(len(self.seen))

    def _expand(self, level: list[int]) -> int:
        """Go on to the next level; says how many worlds are one step further away."""
        space, seen = self.space, self.seen
        chunk = min(CHUNK, max(1, CHUNK * FEW**2 // len(space.behaviour.pids) ** 2))
        new: list[int] = []
        checked = 0
        for at in range(0, len(level), chunk):
            part = level[at : at + chunk]
            try:
                self.transitions += self.advance(part, space.table(), seen, new)
            except Raised as raised:
                if self.symmetry is None:  # by other names it is no run
                    trace_back(space, self.path, part, raised)
                raise
            fresh = new[checked:]
            checked = len(new)
            # A counter that has overflowed would corrupt its neighbour in the next step.
            if (guard := space.network.guard) and any(map(guard.__and__, fresh)):
                raise Overflow("copies")
            self.frontier = len(level) - at - len(part) + len(new)
            self.broken = self.check(part, fresh)
            if self.broken is None:
                self.look_around()
            if self.broken is not None or self.stopped is not None:
                self.level = level[at + len(part) :] + new
                return len(new)
        self.level = new
        return len(new)

    def check(self, expanded: list[int], new: list[int]) -> Broken | None:
        """Check every step from the expanded worlds, even to a known world, and the new ones."""
        return self.checks.steps(expanded) or self.checks.worlds(new)

    def _images(self, world: int) -> list[int]:
        """The world under other names.  There may be so many that one chunk takes too long."""
        if self.symmetry is None:
            return []
        seconds = self.bounds.seconds
        if seconds is not None and self.frontier and time.monotonic() - self.clock >= seconds:
            raise _TimeIsUp
        return self.symmetry.images(world)

    def look_around(self) -> None:
        """Are the bounds reached, or is there a proof by now?"""
        self._check_bounds()
        for _ in self.symmetry.verify() if self.symmetry else ():
            self._check_bounds()
            if self.stopped:
                return
        if self.prover and self.states >= MANY and self.frontier and not self.stopped:
            self._try_proof(self.prover)
        if self.space.remembered > REMEMBERED:
            self.space.forget()
        for node in self.space.behaviour.restless(self.states):
            self.improvise(node)

    def _check_bounds(self) -> None:
        bounds, now = self.bounds, time.monotonic() - self.clock
        if bounds.states is not None and self.states >= bounds.states and self.frontier:
            self.stopped = "states"
        elif bounds.seconds is not None and now >= bounds.seconds and self.frontier:
            self.stopped = "seconds"
        elif bounds.memory is not None and self.bytes() >= bounds.memory and self.frontier:
            self.stopped = "memory"
        states = self.states + (self.prover.states if self.prover else 0)
        self.tell(Progress(states, self.transitions, self.depth, self.frontier, now))

    def _try_proof(self, prover: Prover) -> None:
        """Where there is no room for both, the proof yields."""
        memory = self.bounds.memory

        def crowded() -> bool:
            return memory is not None and prover.bytes > max(0, memory - self.bytes())

        def must_stop() -> bool:
            self._check_bounds()
            return self.stopped is not None or crowded()

        prover.take_turn(self.space, self.transitions, must_stop)
        if prover.proved:
            self.stopped = "proof"
        elif crowded():
            prover.give_up("it needs more memory")

    def improvise(self, node: int) -> None:
        """There is no use in remembering consequences for this node."""
        (self.symmetry or self.space).improvise(node)

    def bytes(self) -> int:
        """What is held in memory of the worlds."""
        world = sys.getsizeof(next(reversed(self.seen)))
        worlds = sys.getsizeof(self.seen) + len(self.seen) * world + 8 * self.frontier
        return worlds + self.space.behaviour.bytes

    def _violation(self, broken: Broken) -> Violation:
        if self.symmetry is not None:
            return self._true(self.symmetry, broken)
        moves = self.path(broken.world)
        if broken.move is not None:
            moves.append(broken.move)
        trace = actions_of(self.space, moves)
        return Violation.of(self.space.start, broken.property, trace, "shortest")

    def path(self, world: int) -> list[Move]:
        """The moves from the first world to this one."""
        return path(self.space, self.seen, world)

    def _true(self, symmetry: Symmetry, broken: Broken) -> Violation:
        """By the true names.  Raises Asymmetric if the run breaks nothing by these."""
        start = self.space.start
        try:
            actions = symmetry.path(self.seen, broken.world, broken.move)
            if self.space.copies:
                actions = with_copies(start, actions)
            return Violation.of(start, broken.property, actions, "shortest")
        except (Mismatch, NotEnabled) as error:
            raise Asymmetric(broken.property.name) from error


@contextmanager
def no_garbage() -> Iterator[None]:
    """Worlds are integers, which make no cycles: to look for garbage only costs time."""
    was_on = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_on:
            gc.enable()
