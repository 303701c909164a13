"""The passing of time in packed worlds, which are integers with a bit field for the time.

A deadline is the real time at which a timer is due or, if the model bounds delays, by which a
message must arrive. `Faults.grain` is an optional further step size. With a grain of 2:

next deadline  steps with bounded delays  steps without
in 3           2, 3                       2, 3
in 1           1                          1, 2
now            none                       2, and the time until the first future deadline
"""

from collections.abc import Iterator

from playground.checking.model_checker.packed.layout import BitLayout
from playground.checking.model_checker.packed.networks import PackedEdge
from playground.core import Elapse
from playground.protocol import Instant, Pid


class TimeSteps:
    """The time steps that are enabled. Nothing happens spontaneously between deadlines, and only
    clocks can tell when a message arrives, so time jumps to the next deadline or by the given
    grain.
    """

    def __init__(self, layout: BitLayout) -> None:
        self._layout = layout
        self._delay = layout.start.rules.model.delay
        self._deadlines_by_state: dict[tuple[int, int], tuple[Instant | None, ...]] = {}

    def edges(self, world: int, until: Instant | None) -> Iterator[PackedEdge]:
        """Yield the time steps that stay within a time limit."""
        now = self._now(world)
        for by in self._list_step_sizes(world, now):
            if until is None or now + by <= until:
                yield self._make_edge(world, now, by)

    def is_cut_off(self, world: int) -> bool:
        """Return whether the time limit cuts off a step from this world."""
        now = self._now(world)
        until = self._layout.faults.until
        if until is None:
            return False
        return any(now + by > until for by in self._list_step_sizes(world, now))

    def _now(self, world: int) -> Instant:
        now = self._layout.time(world)
        assert now is not None
        return now

    def _list_step_sizes(self, world: int, now: Instant) -> list[Instant]:
        """Return how far time may advance. With bounded delays, it never skips a deadline."""
        due = self._until_due(world, now)
        sizes = {by for by in (due, self._layout.faults.grain) if by}
        if self._delay is not None and due is not None:
            sizes = {by for by in sizes if by <= due}
        return sorted(sizes)

    def _until_due(self, world: int, now: Instant) -> Instant | None:
        """Return the time until the next deadline, as `core.enabled.time_until_due` does.

        With a bound on delays, an overdue timer is due now, and so holds up time. Without one,
        timers may be late.
        """
        deadlines = self._timer_deadlines(world, now)
        if self._delay is None:
            return min((when - now for when in deadlines if when > now), default=None)
        due = [max(when, now) for when in deadlines] + self._message_deadlines(world, self._delay)
        return min((when - now for when in due if when >= now), default=None)

    def _timer_deadlines(self, world: int, now: Instant) -> list[Instant]:
        """Return the real times at which timers are due."""
        layout = self._layout
        found = []
        # `body.due` has each timer's due time on its node's clock, which `clock.when` converts.
        for i, bodies in enumerate(layout.behaviour.bodies):
            number = layout.body_fields[i].of(world)
            deadlines = self._deadlines_by_state.get((i, number))
            if deadlines is None:
                body = bodies[number]
                assert body.clock is not None
                deadlines = tuple(body.clock.when(local) for _, local in body.due)
                self._deadlines_by_state[i, number] = deadlines
            found += [when for when in deadlines if when is not None]
            if None in deadlines:  # the clock is stopped, so a due timer stays due
                reading = bodies[number].local_time(now)
                found += [now for _, local in bodies[number].due if local <= reading]
        return found

    def _message_deadlines(self, world: int, delay: Instant) -> list[Instant]:
        """Return the times by which the messages to running nodes must arrive."""
        flying = self._layout.network.contents(world)
        down = self._crashed_nodes(world)
        return [e.at + delay for e in flying if e.at is not None and e.dst not in down]

    def _crashed_nodes(self, world: int) -> set[Pid]:
        layout = self._layout
        return {pid for i, pid in enumerate(layout.pids) if layout.body(i, world).down}

    def _make_edge(self, world: int, now: Instant, by: Instant) -> PackedEdge:
        """Advance the time, and remove the messages to crashed nodes that are overdue by then."""
        layout = self._layout
        cleared = world
        down = self._crashed_nodes(world) if self._delay is not None else ()
        if self._delay is not None and down:
            oldest_allowed = now + by - self._delay
            for e in list(layout.network.contents(world)):
                if e.dst in down and e.at is not None and e.at < oldest_allowed:
                    cleared += layout.network.take(e, cleared)  # `take` returns a difference
        # The time is stored as the number of a moment, in a bit field that begins at bit `at`. An
        # edge is the difference that it adds to the world: here, the time and the removals.
        time_delta = (layout.moments.number(now + by) - layout.now.of(world)) << layout.now.at
        return PackedEdge((Elapse(by),), time_delta + cleared - world)
