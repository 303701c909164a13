"""Mutual exclusion: at most one process at a time is in the critical section.

A process receives `Enter`, outputs `Entered` once it has the critical section, and stays there
until it receives `Leave`. Progress is guaranteed only if every process that enters also leaves.

The properties depend only on the `phase` of each process, so they apply to any mutual exclusion
protocol. A crashed process is not in the critical section; cleaning up its unfinished work is a
matter of recovery.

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
from playground.values import replace

Phase = Literal["out", "waiting", "inside"]


class Enter(Input):
    """Request entry to the critical section."""


class Leave(Input):
    """Leave the critical section."""


@answers(Enter)
class Entered(Decision):
    """The process has entered the critical section."""


@answers(Leave)
class Left(Decision):
    """The process has left the critical section."""


class Competitor(Role):
    """A process that competes for the critical section. A subclass makes `phase` a field."""

    @property
    def phase(self) -> Phase:
        return "out"

    # The input that its user must eventually give, which checks of goals therefore supply.
    def __owes__(self) -> Input | None:
        return Leave() if self.phase == "inside" else None


visits = trace(Enter, Entered, Left, Crashed)


@always("ME.S1", label="Mutual Exclusion")
def mutual_exclusion(system: System) -> Verdict:
    """No two processes are in the critical section at the same time."""
    inside = [p.pid for p in system.up(Competitor) if p.phase == "inside"]
    if len(inside) < 2:
        return True
    return Clash(f"{' and '.join(inside)} are in the critical section").between(inside)


@eventually("ME.L1", lasting=False, label="Starvation Freedom")
def served(system: System) -> Verdict:
    """No running process is waiting to enter the critical section."""
    return not any(p.phase == "waiting" for p in system.up(Competitor))


@picture(sees=[visits])
def visits_over_time(system: System) -> Timeline:
    """When each process waited and when it was in the critical section."""
    events = system.told(visits)
    shared = _overlapping_sections(events)
    return Timeline([(p.pid, _build_bars(p.pid, events, shared)) for p in system.all(Competitor)])


def _overlapping_sections(events: Told) -> set[int]:
    """Return the start positions of critical sections that overlap another one."""
    inside: dict[Pid, int] = {}
    shared: set[int] = set()
    for at, (pid, event) in enumerate(events):
        if isinstance(event, Entered):
            inside[pid] = at
        elif not isinstance(event, Enter):
            inside.pop(pid, None)
        if len(inside) > 1:
            shared.update(inside.values())
    return shared


def _build_bars(pid: Pid, events: Told, shared: set[int]) -> list[Bar]:
    """Return a bar for each period of waiting or critical section; the last may be open."""
    bars: list[Bar] = []
    for start, end, event in periods(events, pid):
        if isinstance(event, Enter) and bars and bars[-1].end == start:  # asking again is ignored
            bars[-1] = replace(bars[-1], end=end)
        elif isinstance(event, Enter):
            bars.append(Bar(start, end, "waits", "dim"))
        elif isinstance(event, Entered):
            bars.append(Bar(start, end, "inside", "bad" if start in shared else "good"))
        elif isinstance(event, Crashed):
            bars.append(Bar(start, start, "crashes", "dim"))
    return bars
