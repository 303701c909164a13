"""Views of a node's timers, each with the command that fires it."""

from collections import Counter
from math import ceil

from playground.core import Fire
from playground.protocol import Instant, Pid, Timer
from playground.protocol.display import describe
from playground.session.spelling import spell
from playground.session.state import State
from playground.text.layer_names import add_layer, name_layer
from playground.text.styled_text import make_visible
from playground.values import Record, format_time, naturally, replace

BAR_COLUMNS = 3
"""The number of segments in a countdown bar."""


class TimerView(Record):
    """A timer as its node's pane shows it.

    fire     the action that fires it
    text     "Check p1"
    layer    "omega", if it belongs to a layer of the node
    when     "at 12" by the node's clock, or "due"; "" in an untimed model
    new      whether it has just been set
    command  the command that fires it
    bar      the remaining part of its nominal duration, as in "▰▰▱"; "" in a timed model
    has_namesake  whether only its layer tells it from another timer of the node
    """

    fire: Fire
    text: str
    layer: str = ""
    when: str = ""
    new: bool = False
    command: str = ""
    bar: str = ""
    has_namesake: bool = False

    @property
    def brief(self) -> str:
        """The timer's text and deadline, without its layer."""
        return f"{self.text} {self.when}".rstrip()

    def __str__(self) -> str:
        return add_layer(self.brief, self.layer)


def timer_views(pid: Pid, before: State, now: State) -> tuple[TimerView, ...]:
    """Return a node's timers, ordered by deadline in a timed model."""
    timers = naturally(timer for owner, timer in now.world.timers if owner == pid)
    timers.sort(key=lambda timer: _deadline(now, pid, timer) or 0)
    views = [timer_view(now, pid, timer, _is_new(before, now, pid, timer)) for timer in timers]
    counts = Counter(view.brief for view in views)
    return tuple(replace(view, has_namesake=counts[view.brief] > 1) for view in views)


def timer_view(state: State, pid: Pid, timer: Timer, new: bool = False) -> TimerView:
    text = make_visible(describe(timer.bare))
    time = state.world.time
    if time is None:
        when = ""
    elif time.is_due(pid, timer):
        when = "due"
    else:
        when = f"at {format_time(time.due[pid, timer])}"
    fire = Fire(pid, timer)
    bar = _countdown_bar(state, pid, timer)
    layer = name_layer(state.world.nodes[pid], timer.path)
    return TimerView(fire, text, layer, when, new, spell(state, fire), bar)


def _countdown_bar(state: State, pid: Pid, timer: Timer) -> str:
    countdown = state.clock.running.get((pid, timer))
    if state.world.time is not None or countdown is None or countdown.duration <= 0:
        return ""
    left = ceil(BAR_COLUMNS * (countdown.due - state.clock.now) / countdown.duration)
    return ("▰" * min(left, BAR_COLUMNS)).ljust(BAR_COLUMNS, "▱")


def _deadline(state: State, pid: Pid, timer: Timer) -> Instant | None:
    """Return the deadline by the node's clock, or None in an untimed model."""
    return state.world.time.due[pid, timer] if state.world.time is not None else None


def _is_new(before: State, now: State, pid: Pid, timer: Timer) -> bool:
    """Return whether the timer has just been set or rescheduled."""
    if (pid, timer) not in before.world.timers:
        return True
    return _deadline(before, pid, timer) != _deadline(now, pid, timer)
