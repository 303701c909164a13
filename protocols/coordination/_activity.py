"""Observations that tell whether an election is still owed, and whether anything can still happen.

An election has stalled if it began after the last crash, and has failed although no timer runs and
no message is in flight. The nodes' fields do not show that, so history variables record it. Each is
a `Trace`. After every step, `see` picks the step's relevant events, and `longer` gets the trace so
far (`told`) with those events (`news`) and returns the new trace. A plain trace appends them. The
traces below keep only what still matters, so that runs with different pasts reach equal states and
a search stays small.
"""

from collections.abc import Iterable
from typing import Any

from playground.protocol import Message, Pid, Role, System, Timer, in_flight
from playground.protocol.election import Elect
from playground.protocol.events import Crashed
from playground.protocol.steps import CancelTimer, NodeStep, SetTimer, Told, Trace


class _LastCall(Trace[Any]):
    """The latest `Elect`, unless a process has crashed since."""

    def longer(self, told: Told, news: Iterable[tuple[Pid, Any]]) -> Told:
        """Keep the newest event if it is an `Elect`. A crash empties the trace."""
        latest = (*told, *news)[-1:]
        return tuple((pid, event) for pid, event in latest if isinstance(event, Elect))


class _RunningTimers(Trace[Any]):
    """The timers that are set, and have neither fired nor been lost in a crash."""

    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, Any]]:
        """Return the step's timeout or crash, and the timers that it sets or cancels."""
        changes = (node_step.event, *node_step.effects)
        kinds = Timer | Crashed | SetTimer | CancelTimer
        return [(node_step.pid, change) for change in changes if isinstance(change, kinds)]

    def longer(self, told: Told, news: Iterable[tuple[Pid, Any]]) -> Told:
        """Apply these events to the set of (owner, timer), and sort it so that it is canonical."""
        running = set(told)
        for pid, change in news:
            match change:
                case SetTimer(timer):
                    running.add((pid, timer))
                case CancelTimer(timer) | (Timer() as timer):
                    running.discard((pid, timer))
                case Crashed():
                    running = {(owner, timer) for owner, timer in running if owner != pid}
        return tuple(sorted(running, key=repr))


last_call = _LastCall((Elect, Crashed))
timers = _RunningTimers((Timer, Crashed))
messages = in_flight(Message)


def is_quiescent(system: System) -> bool:
    """Check that no timer is running, and no message is on its way to a running process."""
    up = {node.pid for node in system.up(Role)}
    receivers = {dst for _, dst, _ in system.in_flight(messages)}
    return not system.told(timers) and up.isdisjoint(receivers)
