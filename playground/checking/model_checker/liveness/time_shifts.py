"""Detects worlds that repeat at a later time, so that a periodic timer hides no dead end.

A node that sends a heartbeat every 10 units never brings the system into the same world twice. But
if no code reads a clock, only the time until each timer and each message is due can matter. So each
world gets a key with these distances in place of all times, and only the first world with a key is
expanded. The caller must discard its result if a handler or the goal has read a clock.
"""

from playground.checking.model_checker.packed.body import Body
from playground.checking.model_checker.packed.space import Space
from playground.core.network import sort_envelopes
from playground.protocol import Instant
from playground.values import replace


class TimeShiftDetector:
    """A detector of worlds that equal an earlier world except for the time."""

    def __init__(self, space: Space) -> None:
        self.has_dropped = False
        self._space = space
        self._first = dict[object, int]()  # the first world with each key
        # The bits that are compared as they are, such as the budgets, the facts and the history.
        all_bodies = sum(field.mask for field in space.body_fields)
        self._timeless = ~(all_bodies | space.traffic | space.now.mask) | space.history

    def drop_repeats(self, level: list[int]) -> list[int]:
        """Return the worlds of a level that do not repeat an earlier one."""
        new = [w for w in level if self._first.setdefault(self._make_key(w), w) == w]
        self.has_dropped |= len(new) < len(level)
        return new

    def _make_key(self, world: int) -> object:
        space = self._space
        now = space.time(world)
        assert now is not None
        bodies = tuple(_count_down(space.body(i, world), now) for i in range(len(space.pids)))
        flying = sort_envelopes(space.network.contents(world), space.fifo)
        if space.start.rules.model.delay is not None:
            messages = [replace(e, at=now - e.at) for e in flying if e.at is not None]
        else:  # a message is never due, so its age does not matter
            messages = [replace(e, at=None) for e in flying]
        traffic = frozenset(messages) if space.copies_on_demand else tuple(messages)
        return bodies, traffic, world & self._timeless


def _count_down(body: Body, now: Instant) -> Body:
    """Replace the time at which each timer is due by the time that is left."""
    local = body.local_time(now)
    left = ((timer, max(when - local, Instant(0))) for timer, when in body.due)
    return body._replace(due=frozenset(left))
