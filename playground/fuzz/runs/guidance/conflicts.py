"""Projects each replicated variable, such as a log, to the first key at which the nodes disagree.

Bugs that need several leaders in a row pass through the same few stages: only some nodes hold a
value, another node gets a rival of higher rank, and one of the two spreads and is observed. The
other projections tell these stages apart too, but among thousands of cells.

Their counterpart across recoveries is how much was observed since a node last asked for help to
recover: the replies that it got then are harmful after its next restart.
"""

from __future__ import annotations

from collections.abc import Hashable, Sequence, Sized
from itertools import chain

from playground.fuzz.runs.adversary import Adversary
from playground.fuzz.runs.guidance.archive import Cell, Grid
from playground.fuzz.runs.guidance.colours import Colouring
from playground.fuzz.runs.guidance.fields import Fields
from playground.fuzz.runs.guidance.shapes import Outline

RIVALS_WEIGHT = 4
"""The weight of a cell with rival values. One in which nodes merely lag behind has 1."""


class Conflicts:
    """Projects the variables that have held a record or payload; the important ones, if any.

    has_rivals  whether the last state had different values at one key
    """

    def __init__(self) -> None:
        self.has_rivals = False
        self._recoveries = Grid(RIVALS_WEIGHT)
        self._grids: dict[str, tuple[Grid, Grid]] = {}

    def project(self, adversary: Adversary, fields: Fields) -> list[Cell]:
        run = adversary.run
        table, _, colouring = fields.read_state(run)
        for name, field in table.items():
            if name in fields.whole and name not in self._grids and any(o.items for o in field):
                self._grids[name] = Grid(1), Grid(RIVALS_WEIGHT)
        names = [name for name in self._grids if name in table]
        cells: list[Cell] = []
        self.has_rivals = False
        for name in [name for name in names if name in fields.important] or names:
            held = abstract_conflict(table[name], colouring)
            self.has_rivals |= len(held) > 1
            if held:
                cells.append((self._grids[name][len(held) > 1], (bool(run.corrupt), *held)))
        if adversary.recovery:
            pairs = zip(run.ghosts, adversary.recovery[1], strict=True)
            growth = (len(now) - len(then) for now, then in pairs if isinstance(now, Sized))
            cells.append((self._recoveries, sum([min(each, 2) for each in growth])))
        return cells


def abstract_conflict(field: tuple[Outline, ...], colouring: Colouring) -> Sequence[Hashable]:
    """Return the values at the first key that has several, or else at the first key that some nodes
    lack. Each is reduced to its rank, its kind, its colour and the number of its holders."""
    tables = [outline.entries for outline in field]
    columns = [[t[key] for t in tables if key in t] for key in dict.fromkeys(chain(*tables))]
    rivals = (values for values in columns if len({*values}) > 1)
    held = next(chain(rivals, (values for values in columns if len(values) < len(tables))), [])
    ranks = sorted({value.numbers for value in held})
    return sorted(
        (ranks.index(v.numbers), v.skeleton, colouring.summarize(v), held.count(v)) for v in {*held}
    )
