"""The kinds of random run, and which of them comes next in a batch.

fresh     starts from the beginning
resumed   adds a few phases to a saved run that has reached a rare state
liveness  is either of these, followed by a check that its goals are reached once the faults stop
deep      adds changes of leader to a run, mostly to a saved one in which the nodes disagree
operated  is a deep run whose only inputs are an operator's: of one kind, which names a node

Runs differ widely in length, so a batch shares out steps and not runs. The next run is of the kind
that has had the fewest steps for its share, so no kind gets ahead of its share by more than a run.
Shares are relative: the first three add up to 1, and those of deep and operated runs come on top.
"""

from typing import Literal, NamedTuple

RunKind = Literal["fresh", "liveness", "resumed", "deep", "operated"]


class _Shares(NamedTuple):
    """The shares of fresh runs and of liveness checks. Resumed runs get the rest."""

    fresh: float
    liveness: float


FIRST_SHARES = _Shares(fresh=0.35, liveness=0.4)
"""The first batch looks for shallow bugs of either sort, and has few saved runs to resume."""

LATER_SHARES = _Shares(fresh=0.2, liveness=0.1)
"""Later batches look for deep bugs, which resumed runs reach sooner."""

GOALS_ONLY_SHARES = _Shares(fresh=0.03, liveness=0.9)
"""Without a safety property, other runs can only raise exceptions, and save runs for the checks."""

DEEP_SHARE = 0.05
CONFLICT_SHARE = 0.02
MAX_CONFLICTS = 25
"""The share of deep runs: a base, and an increment for each kind of conflict that runs have
reached, up to a limit. So a protocol whose nodes never disagree loses few steps to them."""

OPERATED_SHARE = 0.3
"""The share of an operator's runs, if the protocol has such inputs."""

RESUME_RATES: dict[RunKind, float] = {
    "fresh": 0,
    "liveness": 0.5,
    "resumed": 1,
    "deep": 0.75,
    "operated": 0.85,
}
"""How often each kind of run continues a saved one. The rest bring in new beginnings."""

CHECK_COST = 10
"""The steps charged for a liveness check in addition to those it takes. Any other run is charged
one more, so that runs without a step cannot be chosen for ever."""


class RunMix:
    """Divides the steps of one batch among the kinds of run."""

    def __init__(
        self, *, is_first_batch: bool, has_safety: bool, has_goals: bool, has_operations: bool
    ) -> None:
        if not has_safety:
            shares = GOALS_ONLY_SHARES
        elif is_first_batch:
            shares = FIRST_SHARES
        else:
            shares = LATER_SHARES
        self._shares: dict[RunKind, float] = {"fresh": shares.fresh}
        if has_goals:
            self._shares["liveness"] = shares.liveness
        self._shares["resumed"] = 1 - shares.fresh - shares.liveness
        if not is_first_batch:
            self._shares["deep"] = DEEP_SHARE
            if has_operations:
                self._shares["operated"] = OPERATED_SHARE
        self._spent = dict.fromkeys(self._shares, 0)

    def choose_kind(self, conflicts: int) -> RunKind:
        """Return the kind of the next run, given how many kinds of conflict runs have reached."""
        if "deep" in self._shares:
            self._shares["deep"] = DEEP_SHARE + CONFLICT_SHARE * min(conflicts, MAX_CONFLICTS)
        return min(self._shares, key=lambda kind: self._spent[kind] / self._shares[kind])

    def charge(self, kind: RunKind, steps: int) -> None:
        self._spent[kind] += steps + (CHECK_COST if kind == "liveness" else 1)
