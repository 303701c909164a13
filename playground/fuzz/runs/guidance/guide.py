"""Decides which earlier run to continue, by automatic projections and by those of the author."""

from __future__ import annotations

from collections import defaultdict
from random import Random

from playground.fuzz.runs.adversary import Adversary
from playground.fuzz.runs.guidance.archive import Archive, Cell, Grid
from playground.fuzz.runs.guidance.cells import Cells
from playground.fuzz.runs.guidance.conflicts import Conflicts
from playground.fuzz.runs.guidance.declared import project_state
from playground.fuzz.runs.guidance.fields import Fields
from playground.fuzz.runs.guidance.shapes import Shapes
from playground.fuzz.runs.plan import Plan
from playground.model_checker.exhaustive.call_graph import find_names
from playground.model_checker.walks.runner import Run, Runner
from playground.model_checker.walks.safety import Checker

DECLARED_SHARE = 0.5
"""The share of continuations that declared projections choose. The rest limits the harm of a poor
projection."""


class Guide:
    """The guidance of one batch.

    read    the attribute names that the safety properties use
    stages  the archive of the conflicts, which deep runs continue; an operator's use `operated`
    """

    def __init__(self, plan: Plan, runner: Runner, random: Random) -> None:
        self.read = find_names(p.check for p in plan.properties if p.kind != "eventually")
        self._plan = plan
        self._random = random
        self._cells = Cells(self._make_fields(runner), random)
        self.conflicts = Conflicts()
        self._archives = Archive(), Archive(), Archive(), Archive()
        self._automatic, self._declared, self.stages, self.operated = self._archives
        self._conflicts: dict[type | None, Conflicts] = defaultdict(Conflicts)
        self._grids = {Grid(1): projection for projection in plan.projections}
        self._views: list[Cell] = []
        self._stage: list[Cell] = []
        self._is_deep = False

    def pick(self, deep: bool, operated: bool = False) -> Adversary | None:
        """Return a copy of a saved run, if there is one."""
        if operated:
            return self.operated.pick() if self.operated else None
        declared = self._declared and self._random.random() < DECLARED_SHARE
        archive = self._declared if declared else self.stages if deep else self._automatic
        return archive.pick() if archive else None

    def follow(self, adversary: Adversary, deep: bool) -> None:
        """Turn to a run. A deep one skips the automatic projections, which take the most time."""
        self._is_deep, self._views = deep, self._project(adversary.run)
        self.conflicts = self._conflicts[adversary.operation]
        self._stage = self.conflicts.project(adversary, self._cells.fields)
        if not deep:
            self._cells.follow(adversary.run)

    def release(self) -> None:
        """Stop crediting new cells to the run that was picked."""
        for archive in self._archives:
            archive.picked = None

    def note(self, adversary: Adversary) -> None:
        """Record the state that the run has reached. Raises Violated."""
        run = adversary.run
        before, self._views = self._views, self._project(run)
        self._declared.add(adversary, [cell for cell in self._views if cell not in before])
        self._declared.make_room()  # a declared projection then starts again
        self.note_stage(adversary)
        if run.changes and not self._is_deep:
            self._automatic.add(adversary, self._cells.find_entered(run))
            for grid in self._automatic.make_room():
                self._cells.retire(grid)
        run.changes.clear()

    def note_stage(self, adversary: Adversary) -> None:
        """Record only the conflicts. Raises Violated."""
        before, self._stage = self._stage, self.conflicts.project(adversary, self._cells.fields)
        # Other runs pass through the early stages so often that these would never be picked.
        archive = self.operated if adversary.operation else self.stages
        archive.add(adversary, [c for c in self._stage if c not in before], self._is_deep)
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

    def _project(self, run: Run) -> list[Cell]:
        return [(grid, project_state(each, run)) for grid, each in self._grids.items()]
