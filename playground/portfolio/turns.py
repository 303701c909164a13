"""The turn that one method gets, and the limits on states with which its searches begin."""

from __future__ import annotations

from dataclasses import replace
from math import inf
from typing import NamedTuple

from playground.search.options import SearchOptions

FIRST_STATES = 2_000
"""The lowest limit on the states of a search."""

GROWTH = 4
"""The factor by which the limit on states grows from one attempt to the next."""

PROOF_WORK = 15
"""The units of work for a proof, per state of the limit, lest it take most of the time."""


class Turn(NamedTuple):
    """Two readings of the stopwatch. An interrupted search has to start again, so it may overrun.

    last_start  no search begins after this
    end         a running search is interrupted, unless there is no time limit
    """

    last_start: float = inf
    end: float = inf

    def limit_search(self, options: SearchOptions, states: int | None) -> SearchOptions:
        """Return the options of a search in this turn, with a limit on its states if any."""
        if states:
            options = replace(options, proof_work=PROOF_WORK * states).limit_states(states)
        if options.bounds.seconds:
            options = options.with_bounds(seconds=min(options.bounds.seconds, self.end))
        return options
