"""Cristian's algorithm: reading a remote clock, with an error of half the round trip.

Promise  A client's estimate of the server's clock is within the error bound that it computes.
         Without drift, that is half the round trip, and so at most half of `timeout`.
Model    Messages may be lost, delayed, reordered and duplicated. The server's clock starts `behind`
         ahead of the clients'; with a negative value, theirs are ahead. Clocks run at a rate
         between 1 - `rho` and 1 + `rho`. No node crashes.
Rules    1. The client notes the time on its own clock, and sends a numbered TimeRequest.
         2. The server answers at once with its clock's time T.
         3. The client measures the round trip R. It estimates that the server's clock now shows T +
            R/2, with an error of at most R/2.
         4. If clocks may drift, it enlarges R to allow for that, and its error bound grows until
            the next reading.
         5. On a timeout it tries again, and ignores replies to earlier attempts.
Why      The server read the time T at some moment of the round trip R. When the reply arrives, its
         clock therefore shows between T and T + R. The midpoint is exact if both messages took
         equally long.
Roles    s is the time server. A client c1, c2, .. starts on `Sync`. It never sets its hardware
         clock, but keeps an offset to add.
Limits   A known minimum delay would reduce the bound by that much; here it is 0. The number of
         attempts is unlimited, and a new reading may make the estimate jump, even backwards. An
         attempt succeeds only if its reply arrives in time, which no asynchronous network
         guarantees.
Cost     2 messages and 2 delays for each attempt.
Code     The client's logical clock is in its base class `ClockReader`, in `_clock_reading.py`.
Source   Cristian, "Probabilistic Clock Synchronization" (1989), known here from its abstract
         and from summaries. The terms for drift follow from the model above, and may differ.
Aliases  clock synchronization, clock sync, probabilistic clock synchronization
"""

from fractions import Fraction
from typing import Annotated

from playground.protocol import Instant, Message, Model, Nodes, Pid, Role, Timer, pids, upon
from playground.protocol import Clash, Deadline, Moment, System, Verdict, between, ranked
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, label_as
from playground.protocol.pictures import on_the_clock
from protocols.timing import _clock_reading
from protocols.timing._clock_reading import ClockReader, Sync, list_offsets

Attempt = Annotated[int, ranked]


# fmt: off
class TimeRequest(Message): attempt: Attempt
class TimeReply(Message):   attempt: Attempt; time: Moment
class Retry(Timer):         pass
# fmt: on


class Client(ClockReader):
    """A client that reads the server's clock."""

    attempt: Attempt = 0
    sent_at: Deadline = Instant(0)  # its age matters only during an attempt, when Retry shows it
    read_at: Instant = Instant(0)
    reading_error: Instant = Instant(0)  # the bound at read_at

    @upon(Sync)
    @upon(Retry)
    def ask(self) -> None:
        """Begin a new attempt, and note the local time."""
        self.syncing, self.attempt, self.sent_at = True, self.attempt + 1, self.local_time()
        self.send(TimeRequest(self.attempt), to=self.server)
        self.set_timer(Retry(), after=self.timeout)

    @upon(TimeReply)
    def estimate(self, src: Pid, attempt: int, time: Instant) -> None:
        """Take the midpoint of the times that the server's clock may show now. Discard a reply
        that is late or belongs to an earlier attempt.
        """
        now = self.local_time()
        round_trip = now - self.sent_at
        if not self.syncing or attempt != self.attempt or round_trip > self.timeout:
            return
        self.read_at, self.reading_error = now, round_trip * self.max_rate() / 2
        self.cancel_timer(Retry())
        self.adopt(time + self.reading_error - now)

    def max_rate(self) -> Fraction:
        """Return how far the server's clock can advance while this one advances by 1."""
        return (1 + self.rho) / (1 - self.rho)

    def error_bound(self, now: Instant) -> Instant:
        """Return the error of the reading, plus the most that the clocks have drifted since."""
        return self.reading_error + (now - self.read_at) * (self.max_rate() - 1)

    def __pane__(self) -> Pane:
        return (
            super()
            .__pane__()
            .plus(attempt=self.attempt, sent=self.sent_at if self.attempt else None)
        )


class Server(Role):
    """The time server."""

    @upon(TimeRequest)
    def reply(self, src: Pid, attempt: int) -> None:
        """Reply with the current time."""
        self.send(TimeReply(attempt, self.local_time()), to=src)


label_as(TimeRequest, "attempt {attempt}")
label_as(TimeReply, "T={time} · attempt {attempt}")


def setup(
    clients: int = 1,
    behind: Instant = Instant(100),
    timeout: Instant = Instant(10),
    rho: Fraction = Fraction(0),
) -> Nodes:
    """The clients c1.. and the time server s."""
    if clients < 1 or timeout <= 0 or not 0 <= rho < 1:
        raise ValueError("clients must be at least 1, timeout positive, and 0 <= rho < 1")
    return [*(Client(pid, "s", behind, timeout, rho) for pid in pids("c", clients)), Server("s")]


def model(nodes: Nodes) -> Model:
    return Model(
        timing="timed",
        links=("lossy", "duplicating", "reordering"),
        drift=next(node.rho for node in nodes if isinstance(node, Client)),
        offsets=list_offsets(nodes),
    )


workload = _clock_reading.workload
within_bound = _clock_reading.within_bound
results_correct = _clock_reading.results_correct
synchronized = _clock_reading.synchronized
estimates = _clock_reading.estimates
demo = Demo(
    delays=(3, 1, 1, 2, 1, 1),  # the error is half the difference of the two delays
    experiment="at the start, advance time (`n`) by 4, then go on. How wrong is c1?",
    answer=(
        "By 2, if the reply takes no time. c1 assumes that each message took half of the round "
        "trip (rule 3), but the request took all of it. That is the worst case, so the error "
        "equals c1's bound."
    ),
    moves=["advance 4", 2],
    lesson="cristian_slow_reply",
)


@between(sees=[_clock_reading.readings], label="Precision")
def precise(before: System, after: System) -> Verdict:
    """Without drift, a new reading's bound is at most half the round trip and half the timeout."""
    clients = {client.pid: client for client in before.up(Client) if not client.rho}
    for pid, reading in _clock_reading.list_new_readings(before, after):
        if client := clients.get(pid):
            limit = min(after.local_time(pid) - client.sent_at, client.timeout) / 2
            if reading.bound > limit:
                claimed, needed = on_the_clock(reading.bound), on_the_clock(limit)
                return Clash(f"{pid} claims ± {claimed}, but the limit is ± {needed}")
    return True
