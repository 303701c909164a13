"""Projects each replicated variable, such as a log, to the first key at which the nodes disagree.

Bugs that need several leaders in a row pass through the same few situations: only some nodes hold a
value, another node gets a different one of higher rank, and one of the two spreads and is observed.
The other projections tell these situations apart too, but among thousands of cells.

For example, the logs [A, B], [A, C] and [A] disagree at index 1. Their cell says that two values
are there, with one holder each, which has the higher term, and whether either is committed. It is
the same cell whatever the index, the payloads and the names of the nodes.

One more projection is for recovery protocols, in which a restarted node asks the others for their
state. Its cell says how much the properties have observed since the last such recovery. The more
that is, the more out of date are the replies to it, should they arrive after the next restart.

The table of fields has an `Outline` of each node's value, whose `entries` are its values by key or
index.
"""

from collections.abc import Hashable, Sequence, Sized
from itertools import chain
from typing import NamedTuple

from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.fuzz.runs.guidance.archive import Cell, Grid
from playground.checking.fuzz.runs.guidance.colours import Colouring
from playground.checking.fuzz.runs.guidance.fields import Fields, Table
from playground.checking.fuzz.runs.guidance.shapes import Outline

DISAGREEMENT_WEIGHT = 4
"""The weight of a cell with different values. One in which nodes merely lag behind has 1."""

MAX_GROWTH = 2
"""The new facts of an observation that are told apart since a recovery: none, one, or several."""


class _Grids(NamedTuple):
    """The cells of one variable: where some nodes lack a value, and where they disagree."""

    lagging: Grid
    disagreeing: Grid


class Conflicts:
    """Projects the variables that have held a record or payload; the important ones, if any.

    has_disagreement  whether the last state had different values at one key
    """

    def __init__(self) -> None:
        self.has_disagreement = False
        self._recoveries = Grid(DISAGREEMENT_WEIGHT)
        self._grids: dict[str, _Grids] = {}

    def project(self, adversary: Adversary, fields: Fields) -> list[Cell]:
        """Return the cell of each variable with a conflict, and that of the last recovery."""
        run = adversary.run
        table, _, colouring = fields.read_state(run)
        cells: list[Cell] = []
        self.has_disagreement = False
        for name in self._select_variables(table, fields):
            values = abstract_conflict(table[name], colouring)
            if not values:
                continue
            grid = self._grids[name].lagging
            if len(values) > 1:
                self.has_disagreement = True
                grid = self._grids[name].disagreeing
            cells.append((grid, (bool(run.corrupt), *values)))
        if adversary.recovery:
            # What each observation has recorded now, and had recorded at the last recovery.
            pairs = zip(run.ghosts, adversary.recovery.observed, strict=True)
            growth = (len(now) - len(then) for now, then in pairs if isinstance(now, Sized))
            cells.append((self._recoveries, sum([min(each, MAX_GROWTH) for each in growth])))
        return cells

    def _select_variables(self, table: Table, fields: Fields) -> list[str]:
        """Return the variables to project, and add grids for those that hold their first item."""
        for name, field in table.items():
            # The table also has parts of variables, which are not `whole`.
            if name in fields.whole and name not in self._grids and any(o.items for o in field):
                self._grids[name] = _Grids(Grid(1), Grid(DISAGREEMENT_WEIGHT))
        names = [name for name in self._grids if name in table]
        return [name for name in names if name in fields.important] or names


def abstract_conflict(field: tuple[Outline, ...], colouring: Colouring) -> Sequence[Hashable]:
    """Return the values at the first key that has several, or else at the first key that some nodes
    lack. Each is reduced to its rank, its kind, its colour and the number of its holders."""
    replicas = [outline.entries for outline in field]
    keys = dict.fromkeys(chain(*replicas))
    values_by_key = [[replica[key] for replica in replicas if key in replica] for key in keys]
    contested = (values for values in values_by_key if len({*values}) > 1)
    incomplete = (values for values in values_by_key if len(values) < len(replicas))
    held = next(chain(contested, incomplete), [])  # one value for each node that has the key
    ranks = sorted({value.numbers for value in held})  # by the numbers in them, such as terms
    return sorted(
        (ranks.index(value.numbers), value.skeleton, colouring.summarize(value), held.count(value))
        for value in {*held}
    )
