"""Abstractions of states and steps, by which the corpus tells rare runs from ordinary ones.

They keep relations and leave out names and actual values; otherwise every new term would look like
a discovery.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable
from typing import Any

from playground.core import Action, Deliver, Fire
from playground.model_checker.packed.behaviour import Behaviour
from playground.model_checker.walks.runner import Change, Run
from playground.protocol.roles import stack


class Features:
    def __init__(self, behaviour: Behaviour) -> None:
        self._behaviour = behaviour
        self._variables: dict[tuple[int, int], dict[str, Any]] = {}
        self._changes: dict[Change, Hashable] = {}

    def state_feature(self, run: Run) -> Hashable:
        """Return, for each variable, how many nodes agree on its value."""
        rows = [self._read_variables(i, body).items() for i, body in enumerate(run.bodies)]
        counts = Counter([field for row in rows for field in row if field[1]])
        return tuple(sorted(tuple([counts.get(field, 0) for field in row]) for row in rows))

    def conflict_feature(self, run: Run) -> Hashable:
        """If two nodes have conflicting log entries, return the lengths of all logs and which
        counters have moved; otherwise None. Any Map with integer keys counts as a log.
        """
        rows = [self._read_variables(i, body) for i, body in enumerate(run.bodies)]
        entries: dict[tuple[str, int], Any] = {}
        for name, log in ((n, v) for row in rows for n, v in row.items() if _is_log(v)):
            if any(entries.setdefault((name, k), entry) != entry for k, entry in log.items()):
                return name, *sorted(_summarize_log(row, name) for row in rows)
        return None

    def is_truncation(self, change: Change) -> bool:
        """Return whether a running node removed or overwrote entries of a log."""
        i, before, _, after = change
        new = self._read_variables(i, after)
        return not self._behaviour.bodies[i][after].down and any(
            _is_log(log) and _classify_change(log, new.get(name)) not in ("same", "more")
            for name, log in self._read_variables(i, before).items()
        )

    def change_feature(self, change: Change) -> Hashable:
        """Return the kind of event and how each variable changed. Counting a vote from an older
        term, or truncating a log, is then a feature of its own.
        """
        found = self._changes.get(change)
        if found is None:
            i, before, action, after = change
            old, new = self._read_variables(i, before), self._read_variables(i, after)
            moved = [
                (n, _classify_change(old.get(n), v)) for n, v in new.items() if v != old.get(n)
            ]
            if self._behaviour.bodies[i][after].down:
                moved = []  # every combination of lost variables would count as a discovery
            found = self._changes[change] = (_event_feature(action, old), *moved)
        return found

    def _read_variables(self, i: int, body: int) -> dict[str, Any]:
        found = self._variables.get((i, body))
        if found is None:
            found = self._variables[i, body] = {}
            for path, part in stack(self._behaviour.bodies[i][body].role):
                for name in part.variables():
                    found[f"{path[0]}.{name}" if name in found else name] = getattr(part, name)
        return found


def _is_log(value: Any) -> bool:
    return isinstance(value, dict) and type(next(iter(value), None)) is int


def _summarize_log(variables: dict[str, Any], name: str) -> tuple[int, ...]:
    length = len(variables[name]) if _is_log(variables.get(name)) else 0
    return min(length, 3), *[value > 0 for value in variables.values() if type(value) is int]


def _event_feature(action: Action, variables: dict[str, Any]) -> Hashable:
    if isinstance(action, Deliver):
        message = action.envelope.message
        shared = [name for name in message.names() if name in variables]
        return type(message), *[_classify_change(variables[n], getattr(message, n)) for n in shared]
    return type(action.timer.bare) if isinstance(action, Fire) else type(action)


def _classify_change(old: Any, new: Any) -> str:
    if old == new:
        return "same"
    if not old or not new:
        return "more" if new else "cleared"
    if isinstance(old, dict) and isinstance(new, dict):
        old, new = old.items(), new.items()
    try:
        if not isinstance(old, str):
            return "more" if old < new else "less" if new < old else "other"
    except TypeError:
        pass
    return "other"
