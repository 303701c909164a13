"""Reads a run's state as a table with a row for each node and a column for each field.

The fields of a node are its variables, their parts (such as `log.term`), whether it is down, and
what the properties have observed of it. Each value is held as an `Outline`. Names in parentheses
are those of fields that are not variables, so that they cannot clash with one.

The table is read after every phase, and most of it has been seen before. So everything is cached,
by the numbers that a Behaviour gives to the states of nodes: a new Behaviour needs new Fields.

A `Run` has these numbers in `bodies`, one for each node. See `colours` for a `Colouring`.
"""

from collections.abc import Hashable, Set
from typing import Any, NamedTuple

from playground.checking.fuzz.runs.guidance.colours import TRAITOR, Colouring, colour_node
from playground.checking.fuzz.runs.guidance.shapes import Outline, Shapes, split_field
from playground.checking.fuzz.runs.guidance.step_kinds import classify_step
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.random_runs.runner import Run, StateChange
from playground.protocol import Pid
from playground.protocol.role import variables

Table = dict[str, tuple[Outline, ...]]
"""For each field, the outline of its value at each node."""


class GuideState(NamedTuple):
    """The nodes' variables, what was observed of them, and the colours that follow."""

    variables: Table
    seen: Table
    colouring: Colouring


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
        self._last_key: Hashable = None
        self._last_state: GuideState | None = None
        self._behaviour = behaviour
        self._read = read
        self._rows: list[dict[int, _Row]] = [{} for _ in behaviour.pids]
        self._names: dict[tuple[str, ...], tuple[str, ...]] = {}
        self._parts: dict[tuple[str, type, Any], dict[str, Outline]] = {}
        self._observations: dict[Hashable, _Observation] = {}
        self._colourings: dict[Hashable, Colouring] = {}
        self._steps: dict[StateChange, int] = {}

    def read_state(self, run: Run) -> GuideState:
        """Return the tables of the run's state. Several projections ask for the same in a row."""
        key = (*run.bodies, run.ghosts, run.corrupt)
        if self._last_state is None or key != self._last_key:
            self._last_state = self._read_state(run)
            self._last_key = key
        return self._last_state

    def _read_state(self, run: Run) -> GuideState:
        known = self._rows  # for each node, the rows of its states by their numbers
        rows = [known[i].get(n) or self._read_row(i, n) for i, n in enumerate(run.bodies)]
        # `ghosts` has what each observation has recorded. Each becomes a field of its own.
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
        seen_table = {name: each.outlines for name, each in seen.items()}
        return GuideState(self._transpose(rows), seen_table, self._colourings[key])

    def classify(self, change: StateChange) -> int:
        """Return a hash of the kind of a step."""
        found = self._steps.get(change)
        if found is None:
            i, before, action, after = change  # a node's index, and the numbers of its states
            bodies = self._behaviour.bodies[i]
            found = hash(classify_step(bodies[before], action, bodies[after]))
            self._steps[change] = found
        return found

    def _transpose(self, rows: list[_Row]) -> Table:
        """Turn rows into columns. A node that lacks a field has the value None there."""
        names = rows[0].names
        if all(row.names is names for row in rows):  # all nodes have the same fields
            columns = zip(*[row.outlines for row in rows], strict=True)
            return dict(zip(names, columns, strict=True))
        absent = self.shapes.outline(None)
        table: dict[str, list[Outline]] = {}
        for i, row in enumerate(rows):
            for name, outline in zip(row.names, row.outlines, strict=True):
                if name not in table:
                    table[name] = [absent] * len(rows)
                table[name][i] = outline
        return {name: tuple(outlines) for name, outlines in table.items()}

    def _read_row(self, index: int, number: int) -> _Row:
        """Compute and cache the row of the node at `index`, in its state with this number."""
        body = self._behaviour.bodies[index][number]
        outlines = {"(down)": self.shapes.outline(body.down)}
        important = []
        for name, value, is_stable in variables(body.role):
            parts = self._split(name, value)
            outlines |= parts
            self.whole.add(name)
            attribute = name.rpartition(".")[2]  # a layer's variable has the layer's path before it
            if is_stable or attribute in self._read:
                self.important.update(parts)
                important.append(parts[name])
        items = {item for outline in important or outlines.values() for item in outline.items}
        # Equal tuples of names are shared, so that `_transpose` can compare them by identity.
        names = self._names.setdefault(tuple(outlines), tuple(outlines))
        row = _Row(names, tuple(outlines.values()), tuple(items))
        self._rows[index][number] = row
        return row

    def _split(self, name: str, value: Any) -> dict[str, Outline]:
        """Return the outline of a variable's value and of each of its parts, by field name."""
        key = name, type(value), value  # True equals 1, but has another outline
        found = self._parts.get(key)
        if found is None:
            parts = split_field(name, value)
            found = {part: self.shapes.outline(inner) for part, inner in parts}
            self._parts[key] = found
        return found

    def _read_observation(self, facts: Any, corrupt: frozenset[Pid]) -> _Observation:
        """Group an observation's (node, fact) pairs by node, and leave out those of traitors."""
        found = self._observations.get((facts, corrupt))
        if found is None:
            container = tuple if isinstance(facts, tuple) else frozenset
            trusted = [(who, fact) for who, fact in facts if who not in corrupt]
            outlines = tuple(
                self.shapes.outline(container(fact for who, fact in trusted if who == pid))
                for pid in self._behaviour.pids
            )
            items = frozenset(item for outline in outlines for item in outline.items)
            found = _Observation(outlines, items)
            self._observations[facts, corrupt] = found
        return found
