"""The options of a search from a session."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from playground.core import Action, Ask
from playground.core.crash_bounds import Crashes
from playground.model_checker.faults import HORIZON as HORIZON
from playground.model_checker.result import Bounds
from playground.protocol import Instant, Map, Pid


@dataclass(frozen=True)
class SearchOptions:
    """The properties, faults and bounds of a search.

    properties  names or ids; by default all of the protocol's safety properties and goals
    first       actions to apply before the search starts
    asks        inputs that may each occur once, at any time
    drops       the number of explicit losses (otherwise a lost message just never arrives)
    duplicates  the number of duplicated messages; None: unlimited
    crashes     the number of crashes, in total or per role
    recoveries  None: as many as crashes, if the model allows recovery
    timers      the number of timeouts; None: unlimited
    forgeries   the number of forged messages; None: unlimited
    exact       turn off reductions: explore even steps that can't affect a safety property
    corrupt     the maximum number of Byzantine nodes, in total or per role; or their names
    horizon     with clocks, the maximum elapsed time; None: unlimited
    grain       with clocks, a duration by which time may advance even if nothing is due
    drifts      with clocks, the number of changes of a clock's rate
    symmetry    a role whose nodes are interchangeable: states equal up to renaming are merged
    walks       take this many random walks instead of searching exhaustively
    cluster     the address of a Dask scheduler; "": search in this process
    """

    properties: Sequence[str] = ()
    first: Sequence[Action] = ()
    asks: Sequence[Ask] = ()
    drops: int = 0
    duplicates: int | None = 0
    crashes: Crashes = 0
    recoveries: int | None = None
    timers: int | None = 1
    forgeries: int | None = 0
    corrupt: int | Map[str, int] | tuple[Pid, ...] = 0
    horizon: Instant | None = HORIZON
    grain: Instant | None = None
    drifts: int = 0
    bounds: Bounds = Bounds()
    exact: bool = False
    symmetry: str = ""
    walks: int = 0
    seed: int = 0
    cluster: str = ""
