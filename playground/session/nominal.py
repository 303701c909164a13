"""The live schedule's state: nominal timer deadlines and the latest oracle reports.

It is part of the session's state and not of the world, so searches never see it. Every action
updates it, whether the user or a schedule chose the action. The live schedule is therefore a
function of the state: it continues the same way after an undo, a replay, or a run taken one step at
a time.
"""

from collections.abc import Iterable

from playground.core import Action, Ask, Recover
from playground.core.persistent import PersistentMap
from playground.protocol import Input, Instant, Pid, Timer
from playground.protocol.detector import Appoint, Oracle
from playground.protocol.events import CancelTimer, SetTimer
from playground.protocol.membership import NewView
from playground.protocol.observations import NodeStep
from playground.values import Record, replace


class Countdown(Record):
    """A running timer.

    due       the nominal time at which it expires
    duration  how long it runs, also after a restart
    order     counts the timers started before it, and breaks ties between equal deadlines
    depth     message delays on the longest causal chain of the run when it started
    """

    due: Instant | int
    duration: Instant | int
    order: int
    depth: int


class NominalClock(Record):
    """A simulated clock for untimed models.

    It advances only when a timer fires, so messages are faster than any timeout and only the
    ratios of durations matter.

    started             timers started so far
    step                the step at which a timer last fired
    keys                messages sent before that step
    elapsed             the step at which real time last passed, in a model with clocks
    uses_restart_timer  whether a handler has called `restart_timer`
    """

    now: Instant | int = 0
    started: int = 0
    running: PersistentMap[tuple[Pid, Timer], Countdown] = PersistentMap()
    step: int = 0
    keys: int = 0
    elapsed: int = 0
    uses_restart_timer: bool = False

    def fired(self, pid: Pid, timer: Timer, step: int, keys: int) -> NominalClock:
        """Remove a timer that fired in `step`, before which `keys` messages had been sent.

        Time only advances to the earliest deadline, so firing one timer early does not make the
        others overdue.
        """
        if (pid, timer) not in self.running:
            return self
        now = min(countdown.due for countdown in self.running.values())
        return replace(
            self, now=now, running=self.running.delete((pid, timer)), step=step, keys=keys
        )

    def after(self, node_steps: Iterable[NodeStep], depths: Iterable[int]) -> NominalClock:
        """Start, restart and cancel timers as these handlers did.

        `depths` are the causal depths of all nodes. They are read only if a timer starts.
        """
        running = self.running
        started = self.started
        restarts = self.uses_restart_timer
        depth = None
        for node_step in node_steps:
            pid = node_step.pid
            starting = {}  # the duration of each timer that this handler starts or restarts
            for timer in node_step.restarted:
                if (pid, timer) in running:
                    starting[timer] = running[pid, timer].duration
                    restarts = True
            for effect in node_step.effects:
                if type(effect) is SetTimer:
                    timer = effect.timer
                    # Setting a periodic timer that is running does not put it off.
                    if not (timer.bare.__periodic__ and (pid, timer) in running):
                        starting[timer] = effect.after or timer.bare.__duration__
                elif type(effect) is CancelTimer:
                    starting.pop(effect.timer, None)
                    if (pid, effect.timer) in running:
                        running = running.delete((pid, effect.timer))
            for timer, duration in starting.items():
                if depth is None:
                    depth = max(depths, default=0)
                countdown = Countdown(self.now + duration, duration, started, depth)
                running = running.set((pid, timer), countdown)
                started += 1
        if running is self.running:
            return self
        return replace(self, started=started, running=running, uses_restart_timer=restarts)

    def without(self, down: frozenset[Pid]) -> NominalClock:
        """Drop the timers of crashed nodes."""
        running = {
            (pid, timer): countdown
            for (pid, timer), countdown in self.running.items()
            if pid not in down
        }
        return replace(self, running=PersistentMap(running))


Topic = tuple[Pid, Pid | type[Input]]
"""A node and the subject of a report to it: another node, the leader, or the membership."""

Reports = PersistentMap[Topic, Input | None]
"""The latest oracle report on each topic; None if the node may have lost it in a crash."""


def report_topic(ask: Ask) -> Topic | None:
    """Return the topic of an oracle report, or None for any other input."""
    if isinstance(ask.input, Appoint | NewView):
        return ask.pid, type(ask.input)
    return (ask.pid, ask.input.who) if isinstance(ask.input, Oracle) else None


def update_reports(reports: Reports, action: Action) -> Reports:
    """Remember an oracle's report, or mark those to a node that recovers as possibly lost."""
    if isinstance(action, Ask) and (about := report_topic(action)):
        return reports.set(about, action.input)
    if isinstance(action, Recover):
        return PersistentMap(
            {
                (pid, subject): None if pid == action.pid else report
                for (pid, subject), report in reports.items()
            }
        )
    return reports
