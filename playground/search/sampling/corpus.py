"""Saved runs that ended in rare states.  Continuing them reaches bugs that need several unlikely
things in a row."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable
from dataclasses import dataclass
from random import Random
from typing import Any

from playground.protocol import Pid
from playground.protocol.roles import stack
from playground.search.sampling.adversary import Adversary
from playground.search.sampling.run import Run

TOURNAMENT = 4
"""Entries that are compared to pick one."""

STEPS_PER_VISIT = 20
"""A run that is this much longer counts as visited once more."""


@dataclass
class _Entry:
    adversary: Adversary
    visits: int = 0

    def cost(self) -> float:
        return self.visits + len(self.adversary.run.log) / STEPS_PER_VISIT


class Corpus:
    """The shortest known run to each abstract state."""

    def __init__(self) -> None:
        self._by_shape: dict[Hashable, _Entry] = {}
        self._entries: list[_Entry] = []
        self._fields: dict[tuple[Pid, int], list[tuple[str, Any]]] = {}

    def __len__(self) -> int:
        return len(self._entries)

    def add(self, adversary: Adversary) -> None:
        shape = self._shape(adversary.run)
        entry = self._by_shape.get(shape)
        if entry is None:
            entry = self._by_shape[shape] = _Entry(adversary.fork())
            self._entries.append(entry)
        else:
            entry.visits += 1
            if len(adversary.run.log) < len(entry.adversary.run.log):
                entry.adversary = adversary.fork()

    def pick(self, random: Random) -> Adversary:
        entry = min(random.choices(self._entries, k=TOURNAMENT), key=_Entry.cost)
        entry.visits += 1
        return entry.adversary.fork()

    def _shape(self, run: Run) -> Hashable:
        """For each variable, how many nodes agree on it.  Names and actual values are left out, or
        every new term would look like progress."""
        rows = [
            self._variables(run, pid, body) for pid, body in zip(run.pids, run.bodies, strict=True)
        ]
        counts: dict[tuple[str, Any], int] = defaultdict(int)
        for row in rows:
            for field in row:
                counts[field] += bool(field[1])
        return tuple(sorted(tuple([counts[field] for field in row]) for row in rows))

    def _variables(self, run: Run, pid: Pid, body: int) -> list[tuple[str, Any]]:
        found = self._fields.get((pid, body))
        if found is None:
            parts = [part for _, part in stack(run.body(pid).role)]
            found = [(name, getattr(part, name)) for part in parts for name in part.variables()]
            self._fields[pid, body] = found
        return found
