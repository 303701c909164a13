"""Fixed timeout: a practical failure detector that is complete but not always accurate.

Promise  Complete, but not accurate. Every running process eventually suspects every crashed
         process. A running process is suspected only after `retries` consecutive timeouts without a
         new heartbeat from it.
Model    No bound on delays is known. Links may reorder and duplicate messages, but do not lose
         them. Nodes may crash and recover.
Rules    1. Each process sends a numbered Heartbeat to all others, once per period.
         2. It keeps a timer, Check, for each other process. A new Heartbeat restarts that timer; an
            old or repeated one is ignored.
         3. When the timer reaches the timeout, the process is suspected.
         4. A new Heartbeat from a suspected process withdraws the suspicion.
         5. A process counts its restarts on disk, so that its later Heartbeats count as new.
Options  `period` and `timeout` set the two durations. A suspicion takes `retries` timeouts in a
         row, by default 1. With `tuned`, the timeout follows the recent gaps between Heartbeats.
Why      Real systems work this way: they assume bounded delays, allow several retries, and tune the
         timeout to observed delays. Such a detector is live, but not accurate: no timeout is long
         enough for the slowest message. A system that acts on it needs a plan for a suspected node
         that turns out to be alive: restore it, or kill it.
Roles    p1.. pn are identical. With `tuned`, the timeout is the mean of the recent gaps plus a
         margin of four times their deviation, but at least `grain`, as in TCP's retransmission
         timer. When a suspect turns out to be alive, tuning restarts from `timeout`.
Limits   How often the detector is wrong depends on the delays. No property checks that, or the
         length of a timeout, or what else might trigger a suspicion if `retries` is 1. False
         suspicions may recur forever. Jacobson smooths round-trip times exponentially, and doubles
         the timeout after a loss; `tuned` averages the last four gaps, and does not back off.
Cost     n(n-1) messages per period.
Source   Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke University); Jacobson,
         "Congestion Avoidance and Control" (1988), for the tuning.
Aliases  timeout, timeout failure detector
"""

from playground.protocol import Ask, Instant, Map, Message, Model, Moment, Nodes, Pid, Timer
from playground.protocol import System, Verdict, detector, outputs, pids, showpiece, stable, upon
from playground.protocol import Clash, between
from playground.protocol.counters import require_incarnations
from playground.protocol.demos import Demo
from playground.protocol.detector import Detector, Recovered, Seq, Sign, Suspect, Trust
from playground.protocol.display import Pane, as_pairs, label_as, phrase
from protocols.detectors import _reports as _reports  # importable in earlier releases
from protocols.detectors._display import describe_incarnation as _describe_incarnation
from protocols.detectors._display import describe_number

NEVER: Sign = (0, 0)  # older than every heartbeat
WINDOW = 4  # number of recent gaps used for tuning


# fmt: off
class Heartbeat(Message, label="HB"):      incarnation: int; seq: Seq
class Beat(Timer,        label="send_hb"): pass
class Check(Timer,       label="check"):   of: Pid
# fmt: on


class Process(Detector):
    """A process that sends heartbeats and monitors the others."""

    __outputs__ = (Suspect, Trust)

    others: tuple[Pid, ...]
    period: Instant
    timeout: Instant
    retries: int
    grain: Instant
    incarnation: int = stable(0)
    seq: Seq = 0
    last: Map[Pid, Sign] = Map()
    missed: Map[Pid, int] = Map()  # consecutive missed heartbeats
    suspected: frozenset[Pid] = frozenset()

    def start(self) -> None:
        """Send a first heartbeat, and start a timeout for every other process."""
        self.beat()
        for other in self.others:
            self.set_timer(Check(other), after=self.timeout)

    def recover(self) -> None:
        """Start a new incarnation, whose heartbeats are newer than all earlier ones."""
        self.incarnation += 1
        self.start()

    @upon(Beat)
    def beat(self) -> None:
        """Send a heartbeat to all other processes, once per period."""
        self.seq += 1
        self.send(Heartbeat(self.incarnation, self.seq), to=self.others)
        self.set_timer(Beat(), after=self.period)

    @upon(Heartbeat)
    def hear(self, src: Pid, incarnation: int, seq: Seq) -> None:
        """Trust the sender of a new heartbeat, and restart its timeout."""
        if (incarnation, seq) <= self.last.get(src, NEVER):
            return
        if src in self.suspected:
            self.suspected -= {src}
            self.output(Trust(src))
        if incarnation > self.known(src):
            self.output(Recovered(src))
        self.last |= {src: (incarnation, seq)}
        self.missed = self.missed.without(src)
        self.set_timer(Check(src), after=self.patience(src))

    @upon(Check)
    def miss(self, of: Pid) -> None:
        """Count a missed heartbeat, and suspect the process after `retries` consecutive misses."""
        missed = self.missed.get(of, 0) + 1
        self.missed |= {of: missed}
        if missed < self.retries:
            self.set_timer(Check(of), after=self.patience(of))
        else:
            self.suspected |= {of}
            self.output(Suspect(of))

    def patience(self, who: Pid) -> Instant:
        """Return the timeout for the next heartbeat of this process."""
        return self.timeout

    def __pane__(self) -> Pane:
        return Pane(
            phrase("process", _describe_incarnation(self.incarnation)),
            suspected=self.suspected,
            timeout=as_pairs({pid: self.patience(pid) for pid in self.others}),
            missed=as_pairs(self.missed),
        )


class Tuned(Process):
    """A process that adapts its timeouts to the observed gaps between heartbeats."""

    heard: Map[Pid, Moment] = Map()  # arrival time of each trusted process's last heartbeat
    gaps: Map[Pid, tuple[Instant, ...]] = Map()  # recent gaps between each process's heartbeats

    @upon(Heartbeat)
    def hear(self, src: Pid, incarnation: int, seq: Seq) -> None:
        """Record the gap since the sender's previous heartbeat, and trust the sender."""
        now = self.local_time()
        if (incarnation, seq) > self.last.get(src, NEVER):
            if src in self.heard:
                gaps = (*self.gaps.get(src, ()), now - self.heard[src])
                self.gaps |= {src: gaps[-WINDOW:]}
            else:  # a timeout below the period would never measure a gap again
                self.gaps = self.gaps.without(src)
            self.heard |= {src: now}
        super().hear(src, incarnation, seq)

    @upon(Check)
    def miss(self, of: Pid) -> None:
        """Count a missed heartbeat. Once the process is suspected, forget its last heartbeat, so
        that the outage does not inflate the measured gaps between heartbeats.
        """
        super().miss(of)
        if of in self.suspected:
            self.heard = self.heard.without(of)

    def patience(self, who: Pid) -> Instant:
        """Return the adaptive timeout: the mean gap between heartbeats plus four times its mean
        deviation.
        """
        gaps = self.gaps.get(who)
        if not gaps:
            return self.timeout
        mean = sum(gaps) / Instant(len(gaps))
        deviation = sum(abs(gap - mean) for gap in gaps) / Instant(len(gaps))
        return mean + max(self.grain, 4 * deviation)


label_as(Heartbeat, lambda beat: describe_number(beat.incarnation, beat.seq))


def setup(
    n: int = 3,
    period: Instant = Instant(10),
    timeout: Instant = Instant(15),
    retries: int = 1,
    tuned: bool = False,
    grain: Instant = Instant(1),
) -> Nodes:
    """Processes p1.. pn."""
    if n < 1 or retries < 1 or min(period, timeout, grain) <= 0:
        raise ValueError("n and retries must be at least 1, and all times must be positive")
    p, role = pids("p", n), Tuned if tuned else Process
    return [role(q, tuple(o for o in p if o != q), period, timeout, retries, grain) for q in p]


def model(nodes: Nodes) -> Model:
    """No bound on delays is known; any process may crash and recover."""
    return Model(
        timing="timed", links=("duplicating", "reordering"), crashes=len(nodes), wait_free=True
    )


def workload(nodes: Nodes) -> list[Ask]:
    """A failure detector needs no requests."""
    return []


demo = Demo(
    cues={6: "crash p3"},
    experiment="hold (`h`) p1's Heartbeat #2 to p2, and go on. Can p2 tell slow from dead?",
    answer="",
    moves=[8, "hold Heartbeat p1>p2", 9],
    lesson="",
)


withdrawals = outputs(Trust)

accuracy = detector.accuracy
freshness = detector.freshness
outputs_faithful = detector.outputs_faithful
restarts_counted = require_incarnations(Process, Tuned)


@between(each=Process, label="Consecutive misses")
def misses_counted(old: Process, new: Process) -> Verdict:
    """A process is suspected only after `retries` misses since its last new heartbeat."""
    for who in new.others:
        was, now = old.missed.get(who, 0), new.missed.get(who, 0)
        is_heard = new.last.get(who, NEVER) > old.last.get(who, NEVER)
        possible = 0 if is_heard else was + 1
        if now > possible:
            return Clash(f"{new.pid} counts too many missed heartbeats of {who}: {now}")
        if who in new.suspected - old.suspected and possible < new.retries:
            return Clash(f"{new.pid} suspects {who} before {new.retries} heartbeats are missed")
    return True


completeness = detector.completeness
eventual_accuracy = detector.eventual_accuracy
acquaintance = detector.acquaintance

mistakes = detector.mistakes

found_out = detector.found_out
mistaken = detector.mistaken


@showpiece(sees=[withdrawals])
def taken_back(system: System) -> Verdict:
    """A heartbeat was only late, and a suspicion is withdrawn. Actions taken in the meantime are
    not undone.
    """
    return bool(system.seen(withdrawals))
