"""Detects worlds that repeat with higher ballots or rounds, so that a goal search terminates.

Two proposers that outbid each other never reach the same world twice, but the world with ballots 11
and 12 behaves like the one with 1 and 2. So each world gets a key in which all such numbers are
lowered by the same amount (`core.ranks`), and only the first world with a key is expanded. The
amount is a multiple of a period, which depends on the numbers of nodes. This assumes that the
protocol compares these numbers only with each other, which the verdict says.
"""

from collections import Counter
from collections.abc import Collection
from math import lcm

from playground.checking.model_checker.packed.networks import ParentMap
from playground.checking.model_checker.packed.space import Space
from playground.core.ranks import shift_invariant_key

MIN_DEPTH = 24
"""The search depth at which the detection of repeated worlds starts. It is slow, and early worlds
rarely repeat.
"""

MAX_LEVEL_SIZE = 300
"""The largest breadth-first level that is checked for repeated worlds. A search that only cycles
has small levels.
"""


class ShiftDetector:
    """A detector of worlds that equal an earlier world except for higher ballot or round numbers.

    `same` maps each such world to the earlier one.
    """

    def __init__(self, space: Space) -> None:
        self.same = dict[int, int]()
        self._space = space
        self._first = dict[object, int]()  # the first world with each key
        # The bits that are compared as they are, such as the budgets, the facts and the history.
        all_bodies = sum(field.mask for field in space.body_fields)
        self._unshifted = ~(all_bodies | space.traffic) | space.history
        roles = Counter(type(node) for node in space.start.nodes.values())
        # Leaders may take turns, as in "view mod n", so only a shift by a multiple of every such n
        # is a repetition. A traitor has a class of its own, so any role may lack some members.
        traitors = range(len(space.start.corrupt) + 1)
        self._period = lcm(len(space.pids), *(n + k for n in roles.values() for k in traitors))

    def drop_repeats(self, level: list[int], depth: int) -> list[int]:
        """Return the worlds of a level that are not known to repeat an earlier one."""
        if depth < MIN_DEPTH or len(level) > MAX_LEVEL_SIZE or self._space.timed:
            return level
        for world in level:
            lowered = shift_invariant_key(self._space.unpack(world), self._period)
            first = self._first.setdefault((lowered, world & self._unshifted), world)
            if first != world:
                self.same[world] = first
        return [world for world in level if world not in self.same]

    def cycle(self, seen: ParentMap, reached: Collection[int]) -> int:
        """Return the length of a cycle that avoids the `reached` worlds, or 0 if none is known.

        A repetition is a cycle only if the earlier world is an ancestor of the later one, so this
        follows the parents in `seen`. `reached` are the worlds in which the goal holds.
        """
        for world, first in self.same.items():
            steps = 0
            while world not in reached and (before := seen[world]) is not None:
                world = before
                steps += 1
                if world == first:
                    return steps
        return 0
