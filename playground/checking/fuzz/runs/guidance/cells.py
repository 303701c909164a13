"""Maps a run's state to its cells: its values under many small projections.

The fuzzer continues from states that are new in some respect. Whole states are nearly always new,
so it compares projections of them, after each phase.

A field is read at up to four levels of detail (see `shapes`): its "size"; its "shape", which has
ranks in place of numbers; "names", the shape with the nodes that it names; and its "colours".

A *column* is one field at one level of detail, with a hash for each node. A projection combines up
to three columns, and a node's row is its hashes in those. Take the shapes of `term` and of `log` in
Raft. The global projection has a cell for each combination of all nodes' rows, in any order, such
as "one node has a higher term and a shorter log than the other two". The local one has a cell for
each row of a single node, so it is coarse enough for a new cell to stand out.

No single projection suits every protocol, so there are many: each column that changes for the first
time is used alone, and that of an important field also with the node's colour (see `colours`) and
with other important ones. Those are the fields that are stable, observed or read by a property.

A cell counts as entered only when one of its columns has changed, so the work for a phase depends
on what the phase did, and a run that stays in a cell does not visit it again.
"""

from collections.abc import Iterable, Iterator
from random import Random
from typing import NamedTuple

from playground.checking.fuzz.runs.guidance.archive import Cell, Grid
from playground.checking.fuzz.runs.guidance.colours import Colouring
from playground.checking.fuzz.runs.guidance.fields import Fields, Table
from playground.checking.fuzz.runs.guidance.shapes import Abstraction, Level
from playground.checking.model_checker.random_runs.runner import Run

Column = tuple[str, Level]

COLOUR: Column = "(colour)", "colours"
"""The column of the nodes' own colours."""

IMPORTANT_WEIGHT = 3
STEP_WEIGHT = 10
"""The weights of colours and important fields, and of the kinds of step. The others have 1.
A new kind of step counts most, because it stands for behaviour that no run has shown."""

LOCAL_COLOURS_FACTOR = 2
"""A further factor for a local projection of colours alone, which is closest to the properties."""

MAX_COLUMNS = 3
"""The most columns in a projection. Each further one multiplies its cells."""


class _Recipe(NamedTuple):
    """An automatic projection."""

    columns: tuple[Column, ...]
    is_local: bool


class Cells:
    """Follows one run at a time through the automatic projections."""

    def __init__(self, fields: Fields, random: Random) -> None:
        self.fields = fields
        self._random = random
        self._steps = Grid(STEP_WEIGHT)  # its cells are kinds of step, not states
        self._grids: dict[Column, dict[Grid, _Recipe]] = {COLOUR: {}}  # those that use each column
        self._important = [COLOUR]  # the columns that a new important one may be combined with
        # The state of the run at the last call:
        self._table: Table = {}  # each field's value at each node, before it is abstracted
        self._colouring: Colouring | None = None
        self._columns: dict[Column, Abstraction] = {}

    def follow(self, run: Run) -> None:
        """Turn to another run, whose present state enters no cell."""
        # With nothing to compare them with, all columns are read.
        self._table = {}
        self._colouring = None
        self._columns = {}
        self._columns = self._read_columns(run)

    def find_entered(self, run: Run) -> list[Cell]:
        """Return the cells that the run has entered since the last call, and its kinds of step."""
        before = self._columns
        updated = self._read_columns(run)
        self._columns = before | updated
        touched: dict[Grid, _Recipe] = {}
        for column, values in updated.items():
            if before.get(column) != values:
                if column not in self._grids:
                    self._add_grids(column)
                touched |= self._grids[column]
        return self._project(run, touched, before) + self._classify_steps(run)

    def _project(
        self, run: Run, grids: dict[Grid, _Recipe], before: dict[Column, Abstraction]
    ) -> list[Cell]:
        """Return the state's cell in each global grid, and its new rows in each local one."""
        # The same rows mean something else with traitors, or once something has been observed.
        context = hash((bool(run.corrupt), *map(bool, run.ghosts)))
        blanks = [(0,) * len(run.pids)] * MAX_COLUMNS  # the defaults for columns without a value
        get_now = self._columns.get
        get_before = before.get
        cells: list[Cell] = []
        for grid, (columns, is_local) in grids.items():
            # This turns the projection's columns into one row for each node: (t1, t2, t3) and
            # (l1, l2, l3) give (t1, l1), (t2, l2) and (t3, l3).
            rows = zip(*map(get_now, columns, blanks))  # noqa: B905 - a keyword doubles the cost
            if is_local:
                known_rows = {*zip(*map(get_before, columns, blanks))}  # noqa: B905 - as above
                for row in rows:
                    if row not in known_rows:
                        known_rows.add(row)
                        cells.append((grid, hash((context, row))))
            else:
                # Sorting makes states equal that differ only in which node has which row.
                cells.append((grid, hash((context, *sorted(rows)))))
        return cells

    def _classify_steps(self, run: Run) -> list[Cell]:
        """Return a cell for each kind of step that the run has taken, with its node's colour."""
        colours = self._columns[COLOUR]
        kinds: dict[tuple[int, int], None] = {}
        for change in run.changes:
            node_index = change[0]
            kinds[self.fields.classify(change), colours[node_index]] = None
        return [(self._steps, kind) for kind in kinds]

    def retire(self, grid: Grid) -> None:
        """Stop using a projection, which has proved too fine."""
        for grids in self._grids.values():
            grids.pop(grid, None)

    def _read_columns(self, run: Run) -> dict[Column, Abstraction]:
        """Return the columns that may have changed since the last call."""
        fields = self.fields
        old_table = self._table
        # `seen` has a further field for each observation, with what it has recorded of each node.
        variables, seen, colouring = fields.read_state(run)
        is_recoloured = colouring is not self._colouring
        self._table = variables | seen
        self._colouring = colouring
        columns = {COLOUR: colouring.nodes}
        has_colours = any(colouring.observed)
        for name, outlines in self._table.items():
            has_changed = old_table.get(name) != outlines
            if has_changed:
                for level, values in fields.shapes.abstract(outlines).items():
                    if level != "names" or name in fields.important:  # names make many cells
                        columns[name, level] = values
            # A variable's colours also change with the observations, while its value stays.
            if has_colours and (has_changed or is_recoloured) and name in variables:
                values = tuple(map(colouring.abstract, outlines))
                # A column of zeros is only news if the field has had colours before.
                if any(values) or (name, "colours") in self._columns:
                    columns[name, "colours"] = values
        return columns

    def _add_grids(self, new: Column) -> None:
        """Create the projections of a column that has changed for the first time.

        An unimportant column gets one global projection, of itself alone. An important one, or one
        of colours, gets up to four: global ones alone and with one or two random partners, and
        local ones with a random partner and with the node's colour.
        """
        name, level = new
        self._grids[new] = {}
        if name not in self.fields.important and level != "colours":
            self._add_grid(_Recipe((new,), is_local=False), weight=1)
            return
        # All combinations of important columns would be too many, so each batch draws its own.
        random = self._random
        partners = random.choices(self._important, k=random.choice(range(1, MAX_COLUMNS)))
        for columns in _list_distinct([[new], [*partners, new]]):
            self._add_grid(_Recipe(columns, is_local=False), IMPORTANT_WEIGHT)
        if level != "names":
            (partner,) = random.choices(self._important)
            for columns in _list_distinct([[partner, new], [COLOUR, new]]):
                has_only_colours = all(each == "colours" for _, each in columns)
                factor = LOCAL_COLOURS_FACTOR if has_only_colours else 1
                self._add_grid(_Recipe(columns, is_local=True), factor * IMPORTANT_WEIGHT)
        self._important.append(new)

    def _add_grid(self, recipe: _Recipe, weight: float) -> None:
        grid = Grid(weight)
        for column in recipe.columns:
            self._grids[column][grid] = recipe


def _list_distinct(groups: Iterable[Iterable[Column]]) -> Iterator[tuple[Column, ...]]:
    """Yield the distinct groups of columns, each with a field at its last level only.

    For example, the "size" and then the "shape" of `log` become only its "shape".
    """
    yield from dict.fromkeys(tuple(sorted(dict(group).items())) for group in groups)
