"""The time slice that one method gets, and the limits on states with which its searches begin."""

from dataclasses import replace
from math import inf
from typing import NamedTuple

from playground.checking.search.options import SearchOptions

FIRST_STATES = 2_000
"""The lowest limit on the states of a search."""

GROWTH = 4
"""The factor by which the limit on states grows from one attempt to the next."""

PROOF_WORK = 15
"""The units of work for a proof, per state of the limit, lest it take most of the time."""


class TimeSlice(NamedTuple):
    """When a slice ends. An interrupted search has to start again, so the last one may overrun.

    last_start  the reading of the stopwatch after which no search begins
    end         the reading at which a running search is interrupted
    states      no search begins once the method has explored this many
    """

    last_start: float = inf
    end: float = inf
    states: float = inf

    def is_over(self, elapsed: float, explored: int) -> bool:
        return elapsed >= self.last_start or explored >= self.states

    def limit_search(self, options: SearchOptions, states: int | None) -> SearchOptions:
        """Return the options of a search in this time slice, with a limit on its states if any."""
        if states:
            options = replace(options, proof_work=PROOF_WORK * states).limit_states(states)
        if options.bounds.seconds:
            options = options.with_bounds(seconds=min(options.bounds.seconds, self.end))
        return options
