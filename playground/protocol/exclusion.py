"""The problem of mutual exclusion: at most one process at a time is in the critical section.

A process is asked to `Enter`.  It outputs `Entered` when it may, and has the section to itself
until it is asked to `Leave`.  Progress is promised only if everybody who enters also leaves.

The properties look at the `phase` of each process alone, so they hold or break alike for every
protocol that solves the problem.  Whoever is down is not inside: what it was doing there may be
half done, but that is a matter of recovery.

Source  Dijkstra, "Solution of a Problem in Concurrent Programming Control" (1965).
"""

from __future__ import annotations

from typing import Literal

from playground.protocol.events import Crashed, Decision, Input, Pid
from playground.protocol.observations import Told, trace
from playground.protocol.pictures import Bar, Timeline, periods, picture
from playground.protocol.properties import Clash, System, Verdict, always, eventually
from playground.protocol.replies import answers
from playground.protocol.roles import Role

Phase = Literal["out", "waiting", "inside"]


class Enter(Input):
    """It wants to be alone in the critical section."""


class Leave(Input):
    """It is done there."""


@answers(Enter)
class Entered(Decision):
    pass


@answers(Leave)
class Left(Decision):
    pass


class Competitor(Role):
    """A process that wants to enter now and then; each protocol keeps its phase in a field."""

    @property
    def phase(self) -> Phase:
        return "out"

    def __owes__(self) -> Input | None:
        return Leave() if self.phase == "inside" else None


visits = trace(Enter, Entered, Left, Crashed)


@always("ME.S1")
def mutual_exclusion(system: System) -> Verdict:
    """No two processes are in the critical section at the same time."""
    inside = [p.pid for p in system.up(Competitor) if p.phase == "inside"]
    return len(inside) < 2 or Clash(f"{' and '.join(inside)} are inside")


@eventually("ME.L1", lasting=False)
def served(system: System) -> Verdict:
    """Nobody who is up waits to enter."""
    return not any(p.phase == "waiting" for p in system.up(Competitor))


@picture(sees=[visits])
def visits_over_time(system: System) -> Timeline:
    """Who waited, who was inside, and when."""
    told = system.told(visits)
    shared = _shared(told)
    return Timeline([(p.pid, _bars(p.pid, told, shared)) for p in system.all(Competitor)])


def _shared(told: Told) -> set[int]:
    """Where those visits began that overlap another one."""
    inside: dict[Pid, int] = {}
    shared: set[int] = set()
    for at, (pid, event) in enumerate(told):
        if isinstance(event, Entered):
            inside[pid] = at
        elif not isinstance(event, Enter):
            inside.pop(pid, None)
        if len(inside) > 1:
            shared.update(inside.values())
    return shared


def _bars(pid: Pid, told: Told, shared: set[int]) -> list[Bar]:
    """One for each time that it waited or was inside; the last may go on."""
    bars: list[Bar] = []
    for start, end, event in periods(told, pid):
        if isinstance(event, Enter) and bars and bars[-1].end == start:  # asking again is ignored
            bars[-1] = Bar(bars[-1].start, end, bars[-1].text, bars[-1].mark)
        elif isinstance(event, Enter):
            bars.append(Bar(start, end, "waits", "dim"))
        elif isinstance(event, Entered):
            bars.append(Bar(start, end, "inside", "bad" if start in shared else "good"))
        elif isinstance(event, Crashed):
            bars.append(Bar(start, start, "crashes", "dim"))
    return bars
