"""Maps a run's state to its cells: its values under many small projections.

A column is one field at one level of detail, and a projection combines up to three columns. A
global projection has a cell for each combination of all nodes, in any order. A local one has a cell
for each value of a single node, so it is coarse enough for a new cell to stand out.

No single projection suits every protocol, so there are many: each column that changes for the first
time is used alone, and an important one also with the node's colour and with other important ones.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import partial
from random import Random
from typing import NamedTuple

from playground.fuzz.runs.guidance.archive import Cell, Grid
from playground.fuzz.runs.guidance.colours import Colouring
from playground.fuzz.runs.guidance.fields import Fields, Table
from playground.fuzz.runs.guidance.shapes import Abstraction, Level
from playground.model_checker.walks.runner import Run

Column = tuple[str, Level]

COLOUR: Column = "(colour)", "colours"
"""The column of the nodes' own colours."""

IMPORTANT_WEIGHT = 3
STEP_WEIGHT = 10
"""The weights of colours and important fields, and of the kinds of step. The others have 1."""


class _Recipe(NamedTuple):
    """An automatic projection."""

    columns: tuple[Column, ...]
    is_local: bool


class Cells:
    """Follows one run at a time through the automatic projections."""

    def __init__(self, fields: Fields, random: Random) -> None:
        self.fields = fields
        self._random = random
        self._steps = Grid(STEP_WEIGHT)
        self._grids: dict[Column, dict[Grid, _Recipe]] = {COLOUR: {}}
        self._important = [COLOUR]
        self._table: Table = {}
        self._colouring: Colouring | None = None
        self._columns: dict[Column, Abstraction] = {}

    def follow(self, run: Run) -> None:
        self._table = {}
        self._colouring = None
        self._columns = {}
        self._columns = self._read_columns(run)

    def find_entered(self, run: Run) -> list[Cell]:
        """Return the cells that the run has entered since the last call, and its kinds of step."""
        before = self._columns
        columns = self._columns = before | (fresh := self._read_columns(run))
        touched: dict[Grid, _Recipe] = {}
        for column, values in fresh.items():
            if before.get(column) != values:
                if column not in self._grids:
                    self._add_grids(column)
                touched |= self._grids[column]
        blanks = [(0,) * len(run.pids)] * 3
        context = hash((bool(run.corrupt), *map(bool, run.ghosts)))
        cells: list[Cell] = []
        now = columns.get
        then = before.get
        for grid, (used, is_local) in touched.items():
            rows = zip(*map(now, used, blanks))  # noqa: B905 - a keyword doubles the cost
            if is_local:
                old = {*zip(*map(then, used, blanks))}  # noqa: B905
                for row in rows:
                    if row not in old:
                        old.add(row)
                        cells.append((grid, hash((context, row))))
            else:
                cells.append((grid, hash((context, *sorted(rows)))))
        kinds = [(self.fields.classify(c), columns[COLOUR][c[0]]) for c in run.changes]
        return cells + [(self._steps, kind) for kind in dict.fromkeys(kinds)]

    def retire(self, grid: Grid) -> None:
        for grids in self._grids.values():
            grids.pop(grid, None)

    def _read_columns(self, run: Run) -> dict[Column, Abstraction]:
        """Return the columns that may have changed since the last call."""
        fields = self.fields
        before = self._table
        old = self._colouring
        variables, seen, colouring = fields.read_state(run)
        self._table = variables | seen
        self._colouring = colouring
        columns = {COLOUR: colouring.nodes}
        is_coloured = any(colouring.observed)
        for name, outlines in self._table.items():
            if moved := before.get(name) != outlines:
                for level, values in fields.shapes.abstract(outlines).items():
                    if level != "names" or name in fields.important:
                        columns[name, level] = values
            if is_coloured and (moved or colouring is not old) and name in variables:
                values = tuple(map(colouring.abstract, outlines))
                if any(values) or (name, "colours") in self._columns:
                    columns[name, "colours"] = values
        return columns

    def _add_grids(self, new: Column) -> None:
        name, level = new
        whole = [[new]]
        local = []
        weight = 1
        if name in self.fields.important or level == "colours":
            draw = partial(self._random.choices, self._important)
            weight = IMPORTANT_WEIGHT
            whole.append([*draw(k=self._random.choice((1, 2))), new])
            local = [[*draw(k=1), new], [COLOUR, new]] if level != "names" else []
            self._important.append(new)
        self._grids[new] = {}
        for is_local, groups in ((False, whole), (True, local)):
            for columns in _list_distinct(groups):
                is_coloured = is_local and all(level == "colours" for _, level in columns)
                grid = Grid(2 * weight if is_coloured else weight)
                for column in columns:
                    self._grids[column][grid] = _Recipe(columns, is_local)


def _list_distinct(groups: Iterable[Iterable[Column]]) -> Iterator[tuple[Column, ...]]:
    """Yield the distinct groups of columns, each with a field at its last level only."""
    yield from dict.fromkeys(tuple(sorted(dict(group).items())) for group in groups)
