"""Reads a run's state as a table with a row for each node and a column for each field.

Besides a node's variables, its row says whether it is down and what the properties have observed
of it.
"""

from __future__ import annotations

from collections.abc import Hashable, Set
from typing import Any, NamedTuple

from playground.fuzz.runs.guidance.colours import TRAITOR, Colouring, colour_node
from playground.fuzz.runs.guidance.shapes import Outline, Shapes, split_field
from playground.fuzz.runs.guidance.step_kinds import classify_step
from playground.model_checker.packed.behaviour import Behaviour
from playground.model_checker.walks.runner import Change, Run
from playground.protocol import Pid
from playground.protocol.roles import variables

Table = dict[str, tuple[Outline, ...]]
"""For each field, the outline of its value at each node."""

State = tuple[Table, Table, Colouring]
"""The nodes' variables, what was observed of them, and the colours that follow."""


class _Row(NamedTuple):
    """A node's fields. `items` are the records and payloads in the important ones, or in all."""

    names: tuple[str, ...]
    outlines: tuple[Outline, ...]
    items: tuple[Hashable, ...]


class _Observation(NamedTuple):
    """What was observed of each correct node, and the records and payloads in it."""

    outlines: tuple[Outline, ...]
    items: frozenset[Hashable]


class Fields:
    """Reads the states of one Behaviour. `read` are the attribute names that properties use.

    important  the fields that are stable, observed or read by a property
    whole      the fields that are variables, and not parts of them
    """

    def __init__(self, behaviour: Behaviour, shapes: Shapes, read: Set[str]) -> None:
        self.shapes = shapes
        self.important: set[str] = set()
        self.whole: set[str] = set()
        self._last: tuple[Hashable, State] | None = None
        self._behaviour = behaviour
        self._read = read
        self._rows: list[dict[int, _Row]] = [{} for _ in behaviour.pids]
        self._names: dict[tuple[str, ...], tuple[str, ...]] = {}
        self._parts: dict[Hashable, dict[str, Outline]] = {}
        self._observations: dict[Hashable, _Observation] = {}
        self._colourings: dict[Hashable, Colouring] = {}
        self._steps: dict[Change, int] = {}

    def read_state(self, run: Run) -> State:
        state = (*run.bodies, run.ghosts, run.corrupt)
        if self._last is None or state != self._last[0]:
            self._last = state, self._read_state(run)
        return self._last[1]

    def _read_state(self, run: Run) -> State:
        known = self._rows
        rows = [known[i].get(n) or self._read_row(i, n) for i, n in enumerate(run.bodies)]
        seen = {
            f"(seen {k})": self._read_observation(facts, run.corrupt)
            for k, facts in enumerate(run.ghosts)
            if isinstance(facts, frozenset | tuple)
        }
        self.important.update(seen)
        observed = tuple([each.items for each in seen.values()])
        colours = [
            TRAITOR if pid in run.corrupt else colour_node(observed, row.items)
            for pid, row in zip(run.pids, rows, strict=True)
        ]
        key = observed, *colours
        if key not in self._colourings:
            self._colourings[key] = Colouring(observed, colours)
        table = {name: each.outlines for name, each in seen.items()}
        return self._transpose(rows), table, self._colourings[key]

    def classify(self, change: Change) -> int:
        """Return a hash of the kind of a step."""
        found = self._steps.get(change)
        if found is None:
            i, before, action, after = change
            bodies = self._behaviour.bodies[i]
            found = self._steps[change] = hash(classify_step(bodies[before], action, bodies[after]))
        return found

    def _transpose(self, rows: list[_Row]) -> Table:
        names = rows[0].names
        if all(row.names is names for row in rows):
            return dict(zip(names, zip(*[row.outlines for row in rows], strict=True), strict=True))
        absent = self.shapes.outline(None)
        table: dict[str, list[Outline]] = {}
        for i, row in enumerate(rows):
            for name, outline in zip(row.names, row.outlines, strict=True):
                if name not in table:
                    table[name] = [absent] * len(rows)
                table[name][i] = outline
        return {name: tuple(outlines) for name, outlines in table.items()}

    def _read_row(self, i: int, number: int) -> _Row:
        body = self._behaviour.bodies[i][number]
        row = {"(down)": self.shapes.outline(body.down)}
        kept = []
        for name, value, stable in variables(body.role):
            row |= (parts := self._split(name, value))
            self.whole.add(name)
            if stable or name.rpartition(".")[2] in self._read:
                self.important.update(parts)
                kept.append(parts[name])
        items = {item for each in kept or row.values() for item in each.items}
        names = self._names.setdefault(tuple(row), tuple(row))
        found = self._rows[i][number] = _Row(names, tuple(row.values()), tuple(items))
        return found

    def _split(self, name: str, value: Any) -> dict[str, Outline]:
        key = name, type(value), value
        found = self._parts.get(key)
        if found is None:
            parts = split_field(name, value)
            found = self._parts[key] = {part: self.shapes.outline(inner) for part, inner in parts}
        return found

    def _read_observation(self, facts: Any, corrupt: frozenset[Pid]) -> _Observation:
        found = self._observations.get((facts, corrupt))
        if found is None:
            kind = tuple if isinstance(facts, tuple) else frozenset
            pids = self._behaviour.pids
            own = (kind(fact for who, fact in facts if who == pid not in corrupt) for pid in pids)
            outlines = tuple(map(self.shapes.outline, own))
            items = frozenset(item for each in outlines for item in each.items)
            found = self._observations[facts, corrupt] = _Observation(outlines, items)
        return found
