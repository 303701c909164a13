"""Known bugs of Bayou."""

from collections.abc import Iterable

from playground.protocol import Map, Pid, breaks, upon
from protocols.available.bayou import Booking, Hour, Known, Pull, Push, Server


@breaks("same_log_same_calendar", search="--timers 2")
class PrefersItsOwn(Server):
    """Replay depends on the server: each one gives priority to the bookings that it accepted."""

    def replayed(self) -> Map[Hour, str]:
        taken: dict[Hour, str] = {}
        for booking in sorted(self.log(), key=lambda booking: booking.stamp[1] != self.pid):
            free = [hour for hour in booking.hours if hour not in taken]
            taken |= dict.fromkeys(free[:1], booking.who)
        return Map(taken)


@breaks("one_order", search="--timers 0")
class CommitsAlone(Server):
    """A server commits its own bookings without waiting for the primary."""

    def learn(self, committed: Iterable[Booking], tentative: Iterable[Booking]) -> None:
        super().learn(committed, tentative)
        self.committed, self.tentative = self.committed + self.tentative, ()


@breaks(
    "no_gaps",
    "own_order",
    search="--ask 's2 Book who=Ann hours=(10,)' --ask 's2 Book who=Bob hours=(11,)' --timers 1",
)
class OneByOne(Server):
    """Each booking is sent in a separate message. A lost booking is never requested again, because
    a later one advances the version vector past it.
    """

    @upon(Pull)
    def tell(self, src: Pid, committed: int, known: Known) -> None:
        self.send(Push(committed, self.committed[committed:], ()), to=src)
        for booking in self.tentative:
            if booking.stamp[0] > known.get(booking.stamp[1], 0):
                self.send(Push(committed, (), (booking,)), to=src)
