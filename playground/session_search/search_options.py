"""What a search from a session is after, and how far it goes."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from playground.core import Action, Ask
from playground.core.crash_bounds import Crashes
from playground.protocol import Instant, Map, Pid
from playground.search.faults import HORIZON as HORIZON
from playground.search.result import Bounds


@dataclass(frozen=True)
class SearchOptions:
    """What to search for, and how far.

    properties   names or ids; all safety properties and goals of the protocol if there are none
    first        what is done before anything else may happen
    asks         what may be asked once each, at any time
    drops        how many losses are steps of their own (else what is lost never arrives)
    duplicates   how many copies the links make; None: any number
    crashes      how many nodes may crash, or how many of each role
    recoveries   None: as many as crashes, if the model allows recovery
    timers       how many times any timer fires; None: any number of times
    forgeries    how many messages are forged; None: any number
    exact        leave out no step, also none that no safety property can miss
    corrupt      at most how many nodes are traitors, in all or of each role; or their names
    horizon      in timed worlds, how much time may pass; None: any amount
    grain        in timed worlds, a span that may pass at any time, also if nothing is due then
    drifts       in timed worlds, how often a clock may go at another rate
    symmetry     a role whose nodes are interchangeable: worlds that differ by their names are one
    fast         on arrays, if the model fits; it needs numpy
    walks        so many random walks instead of a search of everything
    cluster      the address of a Dask scheduler, whose workers search; "": this process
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
    fast: bool = False
    walks: int = 0
    seed: int = 0
    cluster: str = ""
