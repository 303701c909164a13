"""NTP: a clock's offset and the round-trip delay, from four timestamps.

Promise  A client's estimate of the server's clock is wrong by at most half the round-trip delay of
         the sample that it uses. The time that a request spends in the server does not count.
Model    Messages may be lost, delayed, reordered and duplicated. The server's clock starts `behind`
         ahead of the clients'; with a negative value, theirs are ahead. Clocks do not drift, and no
         node crashes.
Rules    1. The client sends a Request with the time T1 on its own clock.
         2. The server notes the arrival time T2 on its clock. Its Reply carries T1, T2 and the time
            T3 at which it leaves.
         3. The client accepts one Reply, and only for its latest T1. It notes the arrival time T4.
         4. This gives a sample: the delay is (T4 - T1) - (T3 - T2), and the offset is ((T2 - T1) +
            (T3 - T4)) / 2.
         5. Of its last 8 samples, the client adopts the offset of the one with the lowest delay.
            The error bound is half that delay.
         6. On a timeout, it sends a new Request, with a new T1.
Why      The offset of rule 4 is wrong by half the difference between the two one-way delays, which
         no exchange of timestamps can reveal. That is at most half their sum, so the clock filter
         (rule 5) chooses the sample with the lowest error bound. Of equal delays it takes the
         latest.
Roles    s is a stateless server that takes `processing` to reply. On `Sync`, a client c1, c2, ..
         takes one sample. `timeout` is the duration in rule 6.
Limits   This is the on-wire protocol and the choice of a sample. It omits dispersion, which NTP
         adds to the bound for drift and clock precision, the selection among several servers, and
         the discipline of the hardware clock. Only the client/server mode is included. NTP polls
         periodically, where this client takes a sample on request, and retries until it has one.
         NTP also uses a sample only once and suppresses spikes; this client adopts its best sample
         again after every reply.
Cost     2 messages and 2 delays for each sample.
Code     The client's logical clock is in its base class `ClockReader`, in `_clock_reading.py`.
Source   RFC 5905, "Network Time Protocol Version 4" (2010), sections 8 and 10.
Aliases  Network Time Protocol, NTPv4, RFC 5905
"""

from fractions import Fraction

from playground.protocol import Instant, Message, Model, Nodes, Pid, Record, Role, Timer, pids, upon
from playground.protocol import Clash, Moment, System, Verdict, between, sent
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, as_log, label_as
from playground.protocol.pictures import on_the_clock
from protocols.timing import _clock_reading
from protocols.timing._clock_reading import ClockReader, Sync, format_offset, list_offsets

FILTER_STAGES = 8


# fmt: off
class Request(Message): t1: Moment
class Reply(Message):   t1: Moment; t2: Moment; t3: Moment
class Retry(Timer):     pass
class Transmit(Timer):  client: Pid; t1: Moment; t2: Moment
class Sample(Record):   offset: Instant; delay: Instant
# fmt: on


class Client(ClockReader):
    """A client with one server."""

    xmt: Moment | None = None  # T1 of the pending request
    samples: tuple[Sample, ...] = ()

    @upon(Sync)
    @upon(Retry)
    def poll(self) -> None:
        """Send the transmit timestamp T1, and keep it in xmt."""
        self.syncing, self.xmt = True, self.local_time()
        self.send(Request(self.xmt), to=self.server)
        self.set_timer(Retry(), after=self.timeout)

    @upon(Reply)
    def receive(self, src: Pid, t1: Instant, t2: Instant, t3: Instant) -> None:
        """Compute a sample. Discard a reply as bogus unless its origin timestamp equals xmt, and
        clear xmt so that a replay is discarded too (section 8).
        """
        if t1 != self.xmt:
            return
        t4, self.xmt = self.local_time(), None
        offset = ((t2 - t1) + (t3 - t4)) / 2
        delay = max((t4 - t1) - (t3 - t2), Instant(0))
        self.samples = (*self.samples, Sample(offset, delay))[-FILTER_STAGES:]
        self.cancel_timer(Retry())
        self.adopt(self.best_sample().offset)

    def best_sample(self) -> Sample:
        """The clock filter: return the latest sample with the lowest delay (section 10)."""
        return min(reversed(self.samples), key=lambda sample: sample.delay)

    def error_bound(self, now: Instant) -> Instant:
        """Return the synchronization distance, which without dispersion is half the delay."""
        return self.best_sample().delay / 2

    def __pane__(self) -> Pane:
        delays = as_log(sample.delay for sample in self.samples)
        return super().__pane__().plus(delays=delays, xmt=self.xmt)


class Server(Role):
    """A stateless server."""

    processing: Instant

    @upon(Request)
    def receive(self, src: Pid, t1: Instant) -> None:
        """Take the receive timestamp T2."""
        self.set_timer(Transmit(src, t1, self.local_time()), after=self.processing)

    @upon(Transmit)
    def transmit(self, client: Pid, t1: Instant, t2: Instant) -> None:
        """Reply with T1, T2 and the transmit timestamp T3."""
        self.send(Reply(t1, t2, self.local_time()), to=client)


label_as(Request, "T1={t1}")
label_as(Reply, "T1={t1} · T2={t2} · T3={t3}")
label_as(Transmit, "to {client}")
label_as(Sample, lambda s: f"{format_offset(s.offset)} (delay {on_the_clock(s.delay)})")


def setup(
    clients: int = 1,
    behind: Instant = Instant(100),
    processing: Instant = Instant(2),
    timeout: Instant = Instant(20),
) -> Nodes:
    """The clients c1.. and the server s."""
    if clients < 1 or not 0 <= processing < timeout:
        raise ValueError("clients must be at least 1, and 0 <= processing < timeout")
    c = pids("c", clients)
    return [
        *(Client(pid, "s", behind, timeout, rho=Fraction(0)) for pid in c),
        Server("s", processing),
    ]


def model(nodes: Nodes) -> Model:
    return Model(
        timing="timed", links=("lossy", "duplicating", "reordering"), offsets=list_offsets(nodes)
    )


workload = _clock_reading.workload
within_bound = _clock_reading.within_bound
results_correct = _clock_reading.results_correct
synchronized = _clock_reading.synchronized
estimates = _clock_reading.estimates
demo = Demo(
    delays=(3, 1, 1, 2, 1, 1),  # the error is half the difference of the two delays
    experiment="when done, Sync again (`a`), then advance time (`n`) by 6. Is c1 less exact?",
    answer="",
    moves=[4, "ask c1 Sync", "advance 6", 4],
    lesson="",
)


_replies = sent(Reply)


@between(sees=[_clock_reading.readings, _replies], label="Precision")
def precise(before: System, after: System) -> Verdict:
    """A new reading's bound is at most half the latest round trip, less the time in the server."""
    requested = {client.pid: client.xmt for client in before.up(Client)}
    for pid, reading in _clock_reading.list_new_readings(before, after):
        t4 = after.local_time(pid)
        replies = [reply for _, reply in after.seen(_replies) if reply.t1 == requested.get(pid)]
        delays = [(t4 - t1) - (t3 - t2) for t1, t2, t3 in replies]
        if delays and reading.bound > (limit := max(*delays, Instant(0)) / 2):
            claimed, needed = on_the_clock(reading.bound), on_the_clock(limit)
            return Clash(f"{pid} claims ± {claimed}, but half the delay is {needed}")
    return True
