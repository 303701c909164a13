"""Saves the shortest run into each cell, and picks the runs in rare cells to be continued.

This is Go-Explore (Ecoffet et al., 2021). A bug that needs five unlikely events in a row is out of
reach of independent runs, but not of runs that restart after each of them.
"""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass
from heapq import heapify, heappush, heapreplace
from itertools import count

from playground.fuzz.runs.adversary import Adversary
from playground.model_checker.walks.runner import Run

MAX_CELLS = 10_000
"""The capacity of an archive. A projection that fills it is too fine to be of use."""

LENGTH_SCALE = 20
"""The length of a run that makes it four times as costly as an empty one."""

CROWDING = 1.2
"""The power of a projection's size in the cost of its cells. Above 1, coarse ones come first."""


@dataclass(slots=True)
class _Saved:
    """A saved run.

    handicap  the part of its cost that never changes
    picks     how often it was continued
    barren    how often since a continuation last found a new cell
    """

    adversary: Adversary
    handicap: float
    picks: int = 0
    barren: int = 0


class Grid:
    """The cells of one projection that runs have entered. A higher weight gives it more turns."""

    __slots__ = ("entries", "weight")

    def __init__(self, weight: float) -> None:
        self.weight = weight
        self.entries: dict[Hashable, _Entry] = {}


Cell = tuple[Grid, Hashable]


@dataclass(slots=True)
class _Entry:
    grid: Grid
    saved: _Saved
    visits: int = 1

    def compute_cost(self) -> float:
        """Return the cost by which entries are ranked.

        The factor for the grid's size keeps a fine projection from getting all the turns. That for
        barren continuations retires rare dead ends, such as "every node has decided".
        """
        saved = self.saved
        grid = self.grid
        crowding: float = (len(grid.entries) + 30) ** CROWDING / grid.weight
        return (self.visits + saved.picks) * crowding * (1 + saved.barren / 4) * saved.handicap


class Archive:
    """The cells that runs have entered, in a queue with the cheapest first.

    picked  the run that gets the credit for new cells
    """

    def __init__(self) -> None:
        self._queue: list[tuple[float, int, _Entry]] = []
        self._serial = count()
        self.picked: _Saved | None = None

    def __len__(self) -> int:
        return len(self._queue)

    def add(self, adversary: Adversary, cells: Sequence[Cell], visit: bool = True) -> None:
        """Record that a run has entered these cells, and count a `visit`. Raises Violated.

        It replaces a saved run with a larger handicap, and in time one that leads nowhere: a cell
        may hold both promising states and dead ends.
        """
        if not cells:
            return
        saved = None
        handicap = _compute_handicap(adversary.run)
        for grid, key in cells:
            if entry := grid.entries.get(key):
                entry.visits += visit
                if handicap < entry.saved.handicap * (1 + entry.saved.barren / 10):
                    entry.saved = saved = saved or _save(adversary, handicap)
            else:
                saved = saved or _save(adversary, handicap)
                entry = grid.entries[key] = _Entry(grid, saved)
                heappush(self._queue, (entry.compute_cost(), next(self._serial), entry))
                if self.picked:
                    self.picked.barren = 0

    def pick(self) -> Adversary:
        """Return a copy of the cheapest run."""
        while True:  # costs mostly rise, so they are updated only at the head of the queue
            old, _, entry = self._queue[0]
            cost = entry.compute_cost()
            heapreplace(self._queue, (cost, next(self._serial), entry))
            if cost <= 1.2 * old:
                saved = self.picked = entry.saved
                saved.picks += 1
                saved.barren += 1
                return saved.adversary.fork()

    def list_runs(self) -> list[Adversary]:
        """Return each saved run once."""
        return list(dict.fromkeys(entry.saved.adversary for _, _, entry in self._queue))

    def make_room(self) -> list[Grid]:
        """If the archive is full, empty and return the finest grids, until a fifth is free."""
        size = len(self)
        if size < MAX_CELLS:
            return []
        emptied = []
        grids = dict.fromkeys(entry.grid for _, _, entry in self._queue)
        for grid in sorted(grids, key=lambda grid: -len(grid.entries) / grid.weight):
            if size > 0.8 * MAX_CELLS:
                size -= len(grid.entries)
                grid.entries.clear()
                emptied.append(grid)
        self._queue = [item for item in self._queue if item[2].grid.entries]
        heapify(self._queue)
        return emptied


def _compute_handicap(run: Run) -> float:
    """Prefer short runs, in which every observation has something to check but few nodes have
    repeated it: once all have decided, nothing can go wrong. Crashes multiply the cells, and often
    make a property vacuous."""
    sets = [facts for facts in run.ghosts if isinstance(facts, frozenset)]
    repeats = sum(len(facts) - len({fact for _, fact in facts}) for facts in sets)
    handicap: float = ((1 + len(run.log) / LENGTH_SCALE) * (1 + min(repeats, 3))) ** 2
    return handicap * pow(3.0, min(len(run.down), 5)) * (1 if all(run.ghosts) else 2)


def _save(adversary: Adversary, handicap: float) -> _Saved:
    adversary.run.check()
    return _Saved(adversary.fork(), handicap)
