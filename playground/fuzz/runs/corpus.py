"""Saved runs that ended in rare states, which the fuzzer continues to reach deep bugs."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass
from random import Random

from playground.fuzz.runs.adversary import Adversary
from playground.fuzz.runs.features import Features

TOURNAMENT_SIZE = 4
"""The number of entries that are compared to pick one."""

STEPS_PER_VISIT = 20
"""The number of steps that cost an entry as much as one visit."""


@dataclass
class _Entry:
    adversary: Adversary
    visits: int = 0

    def cost(self) -> float:
        return self.visits + len(self.adversary.run.log) / STEPS_PER_VISIT


class _Pool:
    """The shortest known run with each feature."""

    def __init__(self) -> None:
        self._by_feature: dict[Hashable, _Entry] = {}
        self.entries: list[_Entry] = []

    def add(self, feature: Hashable, adversary: Adversary) -> None:
        feature = feature, bool(adversary.run.corrupt)
        entry = self._by_feature.get(feature)
        if entry is None:
            entry = self._by_feature[feature] = _Entry(adversary)
            self.entries.append(entry)
        else:
            entry.visits += 1
            if len(adversary.run.log) < len(entry.adversary.run.log):
                entry.adversary = adversary


class Corpus:
    """The saved runs, with one pool per kind of feature so that states cannot crowd out others."""

    def __init__(self, features: Features) -> None:
        self._features = features
        self._states, self._steps = _Pool(), _Pool()
        self._truncations, self._conflicts = _Pool(), _Pool()

    def __bool__(self) -> bool:
        return bool(self._steps.entries)

    def add(self, adversary: Adversary) -> None:
        """Record what a run has done since it was last added."""
        run = adversary.run
        if run.changes:
            saved, shape = adversary.fork(), self._features.state_feature(run)
            self._states.add(shape, saved)
            for feature, change in {
                self._features.change_feature(c): c for c in run.changes
            }.items():
                self._steps.add(feature, saved)
                if self._features.is_truncation(change):
                    self._truncations.add((feature, shape), saved)
            if (conflict := self._features.conflict_feature(run)) is not None:
                self._conflicts.add(conflict, saved)
            run.changes.clear()

    def pick(self, random: Random) -> Adversary:
        pools = self._states, self._steps, self._truncations, self._conflicts, self._conflicts
        pool = random.choice([pool for pool in pools if pool.entries])
        entry = min(random.choices(pool.entries, k=TOURNAMENT_SIZE), key=_Entry.cost)
        entry.visits += 1
        return entry.adversary.fork()
