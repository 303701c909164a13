"""The decision on a missed goal, which `judge.py` makes and a search's result carries."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import cached_property
from typing import Literal, get_args

from playground.core.repairs import Release

Prospect = Literal["dead_end", "reachable", "unproved"]
"""Whether a goal can still be reached; unproved if the search ran into its limit."""

Exemption = Literal["not_promised", "failed_node", "refused_request"]
"""Why a missed goal is no bug: it is not promised after this run, or repairs lead to it after a
fault, or after a request was refused, ignored or lost."""


@dataclass(frozen=True)
class Waiver:
    """Why a goal is not promised after a run.

    needs       the run has broken the assumptions in `names`, which the goal needs
    unless      the run has had the faults in `names`, which the goal excepts
    gives_up    the model gives the goal up
    no_clients  the clients in `names`, which are all, have failed for good
    """

    kind: Literal["needs", "unless", "gives_up", "no_clients"]
    names: tuple[str, ...] = ()


@dataclass(frozen=True)
class Ruling:
    """The decision on the end of a run. Its `outcome` is one of these:

    dead_end     a search has proved that no repair leads to the goal, so this is a bug
    unproved     no trial has reached the goal, but the search was too large: likely a bug
    turned_down  no repair leads to the goal, but a request stays refused or ignored. That may be
                 the bug, or right, as for a withdrawal above the balance.
    reachable    the goal needs no repair
    otherwise    an exemption: `waiver` says why the goal is not promised, or `release` what ends
                 the hang
    """

    outcome: Prospect | Exemption | Literal["turned_down"]
    waiver: Waiver | None = None
    _find_release: Callable[[], Release] | None = None

    @property
    def is_bug(self) -> bool:
        return self.outcome == "dead_end"

    @property
    def is_owed(self) -> bool:
        """Whether the goal is missed without an excuse, with or without a proof."""
        return self.outcome in ("dead_end", "unproved", "turned_down")

    @property
    def is_excused(self) -> bool:
        return self.outcome in get_args(Exemption)

    @cached_property
    def release(self) -> Release | None:
        """Repairs that lead to the goal, of which none can be left out. So if it `recovers` a node,
        the other repairs did not suffice. This takes further trials, and is computed on demand.
        """
        return self._find_release() if self._find_release else None
