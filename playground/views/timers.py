"""The timers of a node as people read them, and the line that makes one run out."""

from __future__ import annotations

from math import ceil

from playground.core import Fire
from playground.protocol import Instant, Pid, Timer
from playground.protocol.display import describe
from playground.protocol.events import dotted
from playground.session.events import spell
from playground.session.state import State
from playground.text.styled_text import short, visible
from playground.values import Record, naturally

BAR = 3
"""Segments of a countdown bar."""


class TimerView(Record):
    """text     "Check p1"
    layer    "omega", if it is of a layer of the node
    when     "at 12", as the clock of the node will show then, or "due"; "" where there is no time
    new      has it just been set?
    command  the line that makes it run out
    bar      how much of its nominal duration is left, as in "▰▰▱"; "" where there is real time
    """

    text: str
    layer: str = ""
    when: str = ""
    new: bool = False
    command: str = ""
    bar: str = ""

    @property
    def brief(self) -> str:
        """Without the layer."""
        return f"{self.text} {self.when}".rstrip()

    def __str__(self) -> str:
        return f"{self.layer}.{self.brief}" if self.layer else self.brief


def timer_views(pid: Pid, before: State, now: State) -> tuple[TimerView, ...]:
    """The timers of one node; where there is time, what is due first comes first."""
    timers = naturally(timer for owner, timer in now.world.timers if owner == pid)
    timers.sort(key=lambda timer: _due(now, pid, timer) or 0)
    return tuple(timer_view(now, pid, timer, _is_new(before, now, pid, timer)) for timer in timers)


def timer_view(state: State, pid: Pid, timer: Timer, new: bool = False) -> TimerView:
    text = visible(describe(timer.bare))
    time, due = state.world.time, _due(state, pid, timer)
    when = "" if time is None else "due" if time.is_due(pid, timer) else f"at {short(due)}"
    command = spell(state, Fire(pid, timer))
    return TimerView(text, dotted(timer.path), when, new, command, _bar(state, pid, timer))


def _bar(state: State, pid: Pid, timer: Timer) -> str:
    countdown = state.clock.running.get((pid, timer))
    if state.world.time is not None or countdown is None or countdown.duration <= 0:
        return ""
    left = ceil(BAR * (countdown.due - state.clock.now) / countdown.duration)
    return ("▰" * min(left, BAR)).ljust(BAR, "▱")


def _due(state: State, pid: Pid, timer: Timer) -> Instant | None:
    """By the clock of the node; None where there is no time."""
    return state.world.time.due[pid, timer] if state.world.time is not None else None


def _is_new(before: State, now: State, pid: Pid, timer: Timer) -> bool:
    """Was it not set before, or to go off at another time?"""
    if (pid, timer) not in before.world.timers:
        return True
    return _due(before, pid, timer) != _due(now, pid, timer)
