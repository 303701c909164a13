"""What some batches of random runs have done and found."""

from collections import Counter
from dataclasses import dataclass, field
from typing import Literal, NamedTuple, get_args

from playground.checking.model_checker.random_runs.reach import Reach
from playground.core import Action

Kind = Literal["safety", "exception", "liveness", "hang"]
"""Kinds of failure, the most serious first. "hang" is for one that further requests may end."""

MAX_SUSPECTS = 3
"""The number of suspects that a tally keeps for each property."""


class Failure(NamedTuple):
    """A failed run. `name` is the violated property, or empty if a handler raised."""

    kind: Kind
    name: str
    actions: tuple[Action, ...]


class Suspect(NamedTuple):
    """A run that is no failure, but may deserve a note. A lower `rank` is more informative.

    is_doubtful  it may be a bug, since runs like it have not all been excused
    """

    rank: tuple[int, ...]
    name: str
    actions: tuple[Action, ...]
    is_doubtful: bool = True


@dataclass
class Effort:
    runs: int = 0
    steps: int = 0
    liveness_checks: int = 0

    @property
    def size(self) -> int:
        """The steps that count against a budget. A run counts as one even if it has none."""
        return max(self.steps, self.runs)

    def __add__(self, other: Effort) -> Effort:
        checks = self.liveness_checks + other.liveness_checks
        return Effort(self.runs + other.runs, self.steps + other.steps, checks)


@dataclass
class Tally:
    """The total effort and reach of some batches, and the first of their most serious failures."""

    effort: Effort = field(default_factory=Effort)
    failure: Failure | None = None
    reach: Reach | None = None
    settled: bool = False  # no later batch is needed, although the failure is not one of safety
    suspects: list[Suspect] = field(default_factory=list)
    lemmas: dict[str, tuple[Action, ...]] = field(default_factory=dict)  # runs that violate them

    def note(self, failure: Failure | None) -> None:
        """Keep this failure if it is more serious than the one that is known."""
        found = filter(None, (self.failure, failure))
        self.failure = min(found, key=lambda f: get_args(Kind).index(f.kind), default=None)

    def suspect(self, *found: Suspect) -> None:
        """Keep the most informative suspects of each property, and among equals the earliest."""
        counts = Counter[str]()
        kept = []
        for each in sorted([*self.suspects, *found], key=lambda each: each.rank):
            counts[each.name] += 1
            if counts[each.name] <= MAX_SUSPECTS:
                kept.append(each)
        self.suspects = kept

    def __add__(self, later: Tally) -> Tally:
        reach = self.reach.merge(later.reach) if self.reach and later.reach else None
        total = Tally(self.effort + later.effort, self.failure, reach or self.reach or later.reach)
        total.note(later.failure)
        total.suspect(*self.suspects, *later.suspects)
        total.lemmas = later.lemmas | self.lemmas
        return total

    def has_found(self, kind: Kind) -> bool:
        return self.failure is not None and self.failure.kind == kind
