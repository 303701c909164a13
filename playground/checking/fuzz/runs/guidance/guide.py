"""Decides which earlier run to continue, by automatic projections and by those of the author.

An archive saves a run for each cell, and hands out those in rare cells first. The guide keeps four
archives, so that the many cells of one cannot crowd out the few of another:

automatic  combinations of the nodes' fields, for ordinary runs
deep       the conflicts between replicas, for deep runs
operated   the same for an operator's runs
declared   the protocol's own projections, for ordinary and deep runs

The fuzzer calls `pick` for a saved run, `follow` as a run begins, and `note` after each phase. The
guide follows one run at a time, and records only the cells that the run has newly entered.

An `Adversary` drives one run, and stands for it in an archive. A cell is a pair of a `Grid`, which
identifies its projection, and a value. `run_kinds.py` describes deep and operated runs.
"""

from collections import defaultdict
from random import Random

from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.fuzz.runs.guidance.archive import Archive, Cell, Grid
from playground.checking.fuzz.runs.guidance.cells import Cells
from playground.checking.fuzz.runs.guidance.conflicts import Conflicts
from playground.checking.fuzz.runs.guidance.declared import project_state
from playground.checking.fuzz.runs.guidance.fields import Fields
from playground.checking.fuzz.runs.guidance.shapes import Shapes
from playground.checking.fuzz.runs.plan import FuzzPlan
from playground.checking.model_checker.random_runs.runner import Run, Runner
from playground.checking.model_checker.random_runs.safety import Checker
from playground.protocol.function_parts import find_names

DECLARED_SHARE = 0.5
"""The share of continuations that declared projections choose. The rest limits the harm of a poor
projection."""


class Guide:
    """The guidance of one batch.

    read       the attribute names that the safety properties use
    conflicts  the projection of conflicts for the run that is being followed
    """

    def __init__(self, plan: FuzzPlan, runner: Runner, random: Random) -> None:
        self.read = find_names(p.check for p in plan.properties if p.kind != "eventually")
        self._plan = plan
        self._random = random
        self._cells = Cells(self._make_fields(runner), random)
        self.conflicts = Conflicts()
        self._automatic = Archive()
        self._declared = Archive()
        self.deep = Archive()
        self.operated = Archive()
        self._archives = self._automatic, self._declared, self.deep, self.operated
        self._conflicts_by_operation: dict[type | None, Conflicts] = defaultdict(Conflicts)
        self._grids = {Grid(weight=1): projection for projection in plan.projections}
        # The run that is being followed:
        self._declared_cells: list[Cell] = []
        self._conflict_cells: list[Cell] = []
        self._is_deep = False

    def pick(self, deep: bool, operated: bool = False) -> Adversary | None:
        """Return a copy of a saved run, if there is one."""
        if operated:
            archive = self.operated
        elif self._declared and self._random.random() < DECLARED_SHARE:
            archive = self._declared
        elif deep:
            archive = self.deep
        else:
            archive = self._automatic
        return archive.pick() if archive else None

    def follow(self, adversary: Adversary, deep: bool) -> None:
        """Turn to a run. A deep one skips the automatic projections, which take the most time."""
        self._declared_cells = self._project_declared(adversary.run)
        self._is_deep = deep
        self.conflicts = self._conflicts_by_operation[adversary.operation]
        self._conflict_cells = self.conflicts.project(adversary, self._cells.fields)
        if not deep:
            self._cells.follow(adversary.run)

    def release(self) -> None:
        """Stop crediting new cells to the run that was picked."""
        for archive in self._archives:
            archive.picked = None

    def note(self, adversary: Adversary) -> None:
        """Record the state that the run has reached. Raises Violated."""
        run = adversary.run
        cells = self._project_declared(run)
        entered = [cell for cell in cells if cell not in self._declared_cells]
        self._declared_cells = cells
        self._declared.add(adversary, entered)
        self._declared.make_room()  # a declared projection then starts again
        self.note_conflicts(adversary)
        # `changes` are the nodes' changes of state since the list was last cleared.
        if run.changes and not self._is_deep:
            self._automatic.add(adversary, self._cells.find_entered(run))
            for grid in self._automatic.make_room():
                self._cells.retire(grid)
        run.changes.clear()

    def note_conflicts(self, adversary: Adversary) -> None:
        """Record only the conflicts. Raises Violated."""
        cells = self.conflicts.project(adversary, self._cells.fields)
        entered = [cell for cell in cells if cell not in self._conflict_cells]
        self._conflict_cells = cells
        archive = self.operated if adversary.operation else self.deep
        # Other runs pass through the first cells so often that these would never be picked.
        archive.add(adversary, entered, visit=self._is_deep)
        archive.make_room()

    def move_to(self, runner: Runner, checker: Checker) -> None:
        """Hand the saved runs over to a runner with empty caches, so that the old can be freed."""
        self._cells.fields = self._make_fields(runner)
        for archive in self._archives:
            for adversary in archive.list_runs():
                adversary.move_to(runner, checker)

    def _make_fields(self, runner: Runner) -> Fields:
        shapes = Shapes(runner.behaviour.pids, self._plan.inputs.list_texts())
        return Fields(runner.behaviour, shapes, self.read)

    def _project_declared(self, run: Run) -> list[Cell]:
        return [(grid, project_state(each, run)) for grid, each in self._grids.items()]
