"""Detects that a run has returned to an earlier state.

Verdicts, the search for livelocks and `why` all use this, so that they see the same cycles.
"""

from typing import Any, NamedTuple

from playground.core.ranks import canonical_key, is_overtaking
from playground.core.world import World


class Visit(NamedTuple):
    """A run's arrival in a world.

    key       the world with ballots replaced by their ranks, and without the time
    is_known  the run has been in a world with this key before
    since     the position of the last such world, if the steps from there form a cycle. They do
              not if one ballot has gained on another, because it would overtake it in the end
    """

    key: tuple[Any, ...]
    is_known: bool
    since: int | None


class CycleDetector:
    """Remembers the worlds of one run, at positions that the caller numbers."""

    def __init__(self) -> None:
        self._seen: dict[tuple[Any, ...], tuple[int, World]] = {}

    def visit(self, position: int, world: World) -> Visit:
        key = canonical_key(world)
        earlier = self._seen.get(key)
        self._seen[key] = position, world
        if earlier is None:
            return Visit(key, False, None)
        since, before = earlier
        return Visit(key, True, None if is_overtaking(before, world) else since)

    def clear(self) -> None:
        """Forget the run so far, after a step that no cycle may contain."""
        self._seen.clear()
