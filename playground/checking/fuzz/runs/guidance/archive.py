"""Saves a short run into each cell, and picks the runs in rare cells to be continued.

This is Go-Explore (Ecoffet et al., 2021). A bug that needs five unlikely events in a row is out of
reach of independent runs, but not of runs that restart after each of them.

A *grid* holds the cells of one projection. Every cell that a run has entered has exactly one saved
run and one place in a priority queue. The cheapest is continued next. Its cost rises whenever a run
enters the cell and whenever its own run is picked, so rare cells come first, and none is picked for
ever. A run's penalty scales that cost: it is higher for a run that is long or has little left to
break. A full archive forgets whole grids.

A run is saved as its `Adversary`, which holds the run and can be forked.
"""

from collections.abc import Hashable, Sequence
from dataclasses import dataclass
from heapq import heapify, heappush, heapreplace
from itertools import count

from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.model_checker.random_runs.runner import Run

MAX_CELLS = 10_000
"""The capacity of an archive. A projection that fills it is too fine to be of use."""

LENGTH_SCALE = 20
"""The length of a run that makes it four times as costly as an empty one."""

CROWDING = 1.2
"""The exponent of a grid's size in the cost of its cells. At 1, a cell would cost in proportion to
that size. Above 1, grids with few cells are favoured further."""

BASE_GRID_SIZE = 30
"""Added to a projection's size, so that one with very few cells does not get all the picks."""

FRUITLESS_PICKS = 4
"""The picks without a new cell that double a run's cost. This retires rare dead ends, such as
"every node has decided"."""

FRUITLESS_PICKS_TO_REPLACE = 10
"""The picks without a new cell after which a run gives way to one with twice its penalty."""

COST_TOLERANCE = 1.2
"""How far the cost at the head of the queue may have risen for it to be picked anyway. An exact
order would take many more updates of the queue."""

KEPT_SHARE = 0.8
"""The share of its capacity that a full archive keeps, so that it is not full again at once."""

MAX_REPEATS = 3
CRASH_PENALTY = 3.0
MAX_CRASHES = 5
UNOBSERVED_PENALTY = 2
"""The parts of `_compute_penalty`. Without the limits, a large cluster's runs would starve."""


@dataclass(slots=True)
class _Saved:
    """A saved run.

    penalty    the part of its cost that never changes
    picks      how often it was continued
    fruitless  how often since a continuation last found a new cell
    """

    adversary: Adversary
    penalty: float
    picks: int = 0
    fruitless: int = 0


class Grid:
    """The cells of one projection that runs have entered. A higher weight gives it more picks."""

    __slots__ = ("entries", "weight")

    def __init__(self, weight: float) -> None:
        self.weight = weight
        self.entries: dict[Hashable, _Entry] = {}


Cell = tuple[Grid, Hashable]


@dataclass(slots=True)
class _Entry:
    """A cell, with its saved run and the number of times that runs have entered it."""

    grid: Grid
    saved: _Saved
    visits: int = 1

    def compute_cost(self) -> float:
        saved = self.saved
        grid = self.grid
        uses = self.visits + saved.picks
        # A fine projection has many rare cells, and must not get all the picks for that.
        crowding: float = (len(grid.entries) + BASE_GRID_SIZE) ** CROWDING / grid.weight
        return uses * crowding * (1 + saved.fruitless / FRUITLESS_PICKS) * saved.penalty


class Archive:
    """The cells that runs have entered, in a queue with the cheapest first.

    picked  the run that gets the credit for new cells
    """

    def __init__(self) -> None:
        self._queue: list[tuple[float, int, _Entry]] = []
        self._serial = count()  # breaks ties between equal costs, the oldest first
        self.picked: _Saved | None = None

    def __len__(self) -> int:
        return len(self._queue)

    def add(self, adversary: Adversary, cells: Sequence[Cell], visit: bool = True) -> None:
        """Record that a run has entered these cells, and count a `visit`. Raises Violated.

        It replaces a saved run with a larger penalty, and in time one that leads nowhere: a cell
        may hold both promising states and dead ends.
        """
        if not cells:
            return
        saved = None  # the run is copied at most once, and its cells share the copy
        penalty = _compute_penalty(adversary.run)
        for grid, key in cells:
            if entry := grid.entries.get(key):
                if visit:
                    entry.visits += 1
                holder = entry.saved
                if penalty < holder.penalty * (1 + holder.fruitless / FRUITLESS_PICKS_TO_REPLACE):
                    saved = saved or _save(adversary, penalty)
                    entry.saved = saved
            else:
                saved = saved or _save(adversary, penalty)
                entry = _Entry(grid, saved)
                grid.entries[key] = entry
                heappush(self._queue, (entry.compute_cost(), next(self._serial), entry))
                if self.picked:
                    self.picked.fruitless = 0

    def pick(self) -> Adversary:
        """Return a copy of the cheapest run."""
        while True:  # costs mostly rise, so they are updated only at the head of the queue
            queued_cost, _, entry = self._queue[0]
            cost = entry.compute_cost()
            heapreplace(self._queue, (cost, next(self._serial), entry))
            if cost <= COST_TOLERANCE * queued_cost:
                saved = entry.saved
                self.picked = saved
                saved.picks += 1
                saved.fruitless += 1
                return saved.adversary.fork()

    def list_runs(self) -> list[Adversary]:
        """Return each saved run once."""
        return list(dict.fromkeys(entry.saved.adversary for _, _, entry in self._queue))

    def make_room(self) -> list[Grid]:
        """If the archive is full, empty and return the finest grids, until KEPT_SHARE is left."""
        size = len(self)
        if size < MAX_CELLS:
            return []
        emptied = []
        grids = dict.fromkeys(entry.grid for _, _, entry in self._queue)
        for grid in sorted(grids, key=lambda grid: -len(grid.entries) / grid.weight):
            if size > KEPT_SHARE * MAX_CELLS:
                size -= len(grid.entries)
                grid.entries.clear()
                emptied.append(grid)
        self._queue = [(cost, n, entry) for cost, n, entry in self._queue if entry.grid.entries]
        heapify(self._queue)
        return emptied


def _compute_penalty(run: Run) -> float:
    """Return a factor, at least 1, by which a run is less promising than an empty one."""
    # An observation is a set of (node, fact) pairs. Once many nodes have repeated a fact, as when
    # all have decided, little can go wrong.
    # `ghosts` has what each observation has recorded.
    observed_sets = [facts for facts in run.ghosts if isinstance(facts, frozenset)]
    repeats = sum(len(facts) - len({fact for _, fact in facts}) for facts in observed_sets)
    length_factor = 1 + len(run.log) / LENGTH_SCALE
    repeat_factor = 1 + min(repeats, MAX_REPEATS)
    penalty: float = (length_factor * repeat_factor) ** 2
    # Crashes multiply the cells, and often make a property vacuous.
    penalty *= CRASH_PENALTY ** min(len(run.down), MAX_CRASHES)
    if not all(run.ghosts):  # an empty observation has nothing to contradict yet
        penalty *= UNOBSERVED_PENALTY
    return penalty


def _save(adversary: Adversary, penalty: float) -> _Saved:
    adversary.run.check()  # runs skip most checks, and no saved run may hold a violation
    return _Saved(adversary.fork(), penalty)
