"""Lock-step rounds: synchronous rounds from clocks and bounded message delays.

Promise  In round r, every process receives exactly the round-r messages of all running processes.
         A process whose message is missing has therefore crashed, so a timeout is a perfect failure
         detector.
Model    Timed: delays are bounded, clocks start together, links are reliable, and crashes are
         permanent.
Rules    1. At the start of a round, a process sends all others a Hello with the round number, and
            sets a timer.
         2. With exact clocks, the round lasts D + 1/2: the longest delay, plus time for processing.
         3. With a drift of up to rho, a round that starts at local time E ends at (1+rho)
            (E/(1-rho) + D + 1/2).
         4. A process keeps a Hello for a later round until that round. One for an earlier round no
            longer counts.
         5. When the timer fires, it outputs the senders of this round's Hellos, and concludes that
            the others have crashed. It then starts the next round, unless this was the last
            (setting `rounds`).
Why      The slowest process starts a round when its clock shows E, at real time E/(1-rho). Its
         Hello is processed at most D + 1/2 later, when the fastest clock shows the time in rule 3.
         The round must not end earlier. With drift, rounds therefore keep getting longer unless the
         clocks are resynchronized.
Cost     A round takes n(n-1) messages, and slightly longer than D.
Source   Lynch, "Distributed Algorithms" (1996), chapters 2 and 25; Chase, "Distributed Systems,
         Failures, and Consensus" (lecture, Duke University).
Aliases  lockstep, synchronous rounds, synchronous model
"""

from playground.protocol import Ask, Clash, Instant, Message, Model, Nodes, Output, Pid, Role
from playground.protocol import System, Timer, Verdict, always, eventually, outputs, pids
from playground.protocol import sent, showpiece, upon
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, as_list, as_log, label_as
from playground.protocol.model import LOCK_STEP
from playground.protocol.pictures import Cell, Table, grid, picture

MOMENT = Instant(1, 2)  # the time to process a received message
IN_STEP = LOCK_STEP | {"drift"}


# fmt: off
class Hello(Message, label="HELLO"): r: int
class End(Timer):                    pass
class Heard(Output):                 r: int; who: frozenset[Pid]
# fmt: on


class Process(Role):
    others: tuple[Pid, ...]
    D: Instant
    rho: Instant
    rounds: int
    r: int = 0
    ends: Instant = Instant(0)  # the local time at which the round ends
    heard: frozenset[tuple[int, Pid]] = frozenset()  # received for this round or a later one
    missed: frozenset[tuple[int, Pid]] = frozenset()  # not received by the end of their round
    late: frozenset[tuple[int, Pid]] = frozenset()

    def start(self) -> None:
        self.begin()

    def begin(self) -> None:
        """Start the next round: send a heartbeat to all others, and set the timer for its end."""
        self.r += 1
        began, self.ends = self.ends, self.end_after(self.ends)
        self.send(Hello(self.r), to=self.others)
        self.set_timer(End(), after=self.ends - began)

    def end_after(self, began: Instant) -> Instant:
        """Return the local time at which to end a round that started at `began`. It is late enough
        for a heartbeat from the process with the slowest clock to arrive, even if this clock is the
        fastest.
        """
        return (1 + self.rho) * (began / (1 - self.rho) + self.D + MOMENT)

    @upon(Hello)
    def hear(self, src: Pid, r: int) -> None:
        """Record the heartbeat, or mark it as late if its round has ended without it."""
        if r >= self.r:
            self.heard |= {(r, src)}
        elif (r, src) in self.missed:
            self.late |= {(r, src)}

    @upon(End)
    def end(self) -> None:
        """End the round, and report whose heartbeats arrived.  Any other process has crashed."""
        who = frozenset(p for r, p in self.heard if r == self.r)
        self.output(Heard(self.r, who))
        self.missed |= {(self.r, p) for p in self.others if p not in who}
        self.heard = frozenset(h for h in self.heard if h[0] > self.r)
        if self.r < self.rounds:
            self.begin()

    def __pane__(self) -> Pane:
        return Pane(
            f"process · round {self.r}",
            heard=as_list(pid for r, pid in self.heard if r == self.r),
            early=as_list(pid for r, pid in self.heard if r > self.r),
            missed=as_log(f"{pid}@{r}" for r, pid in self.missed),
            late=as_log(f"{pid}@{r}" for r, pid in self.late),
        )


label_as(Hello, "round {r}")
label_as(Heard, "{who} · round {r}")


def setup(n: int = 3, D: Instant = Instant(2), rho: Instant = Instant(0), rounds: int = 3) -> Nodes:
    """Processes p1.. pn that run `rounds` rounds.  A message takes at most D, and clock drift is at
    most rho.
    """
    if n < 1 or rounds < 1 or D <= 0 or not 0 <= rho < 1:
        raise ValueError("n and rounds must be at least 1, D positive, and 0 <= rho < 1")
    p = pids("p", n)
    return [Process(i, tuple(q for q in p if q != i), D, rho, rounds) for i in p]


def model(nodes: Nodes) -> Model:
    """All processes but one may crash permanently."""
    [(D, rho)] = {(node.D, node.rho) for node in nodes if isinstance(node, Process)}
    return Model(timing="timed", delay=D, drift=rho, crashes=len(nodes) - 1, recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    """No inputs: the processes start on their own."""
    return []


demo = Demo(
    experiment="drop p1's first Hello to p2, and go on. Can p2 tell a loss from a crash?",
    answer=(
        "No. When the round ends, p2 concludes that any process without a Hello has crashed (rule "
        "5). That is sound only if links lose nothing and every message arrives within the known "
        "bound."
    ),
    moves=["drop Hello p1>p2", 10],
    lesson="lockstep_slow",
)

reports = outputs(Heard)
_heartbeats = sent(Hello)


@always(each=Process, needs=IN_STEP, label="Round synchrony")
def nothing_late(process: Process) -> Verdict:
    """No message arrives after the end of its round."""
    if process.late:
        r, src = min(process.late)
        return Clash(f"{process.pid} receives {src}'s message of round {r} in round {process.r}")
    return True


@always(sees=[reports], needs=IN_STEP, label="Strong accuracy")
def silence_is_death(system: System) -> Verdict:
    """A process whose message is missing at the end of a round has crashed."""
    up = {process.pid for process in system.up(Process)}
    for pid, (r, who) in sorted(system.seen(reports), key=repr):
        if missed := up - who - {pid}:
            return Clash(f"{pid} missed {min(missed)} in round {r}, although it is running")
    return True


@always(sees=[reports, _heartbeats], label="No creation")
def heard_was_sent(system: System) -> Verdict:
    """A process reports only those that have sent a heartbeat for that round, so it detects every
    earlier crash.
    """
    heartbeats = system.seen(_heartbeats)
    for pid, (r, who) in sorted(system.seen(reports), key=repr):
        if silent := [other for other in who if (other, Hello(r)) not in heartbeats]:
            return Clash(f"{pid} reports {min(silent)}, which has sent nothing in round {r}")
    return True


@eventually(sees=[reports], lasting=False, label="Termination")
def finished(system: System) -> Verdict:
    """Every running process has completed all rounds."""
    ended = {(pid, report.r) for pid, report in system.seen(reports)}
    return all((p.pid, p.rounds) in ended for p in system.up(Process))


@picture(sees=[reports])
def who_heard_whom(system: System) -> Table:
    """The heartbeats that each process received in each round."""
    everybody = {process.pid for process in system.all(Process)}
    cells: dict[tuple[int, Pid], object] = {}
    for pid, (r, who) in sorted(system.seen(reports), key=repr):
        missed = sorted(everybody - who - {pid})
        cells[r, pid] = Cell(f"not {', '.join(missed)}", "warn") if missed else "all"
    return grid("round", sorted({r for r, _ in cells}), sorted(everybody), cells)


@showpiece(sees=[reports], crashes=1, timers=None)
def noticed(system: System) -> Verdict:
    """A process crashes, and all others detect the crash from its silence alone."""
    up = {process.pid for process in system.up(Process)}
    down = {process.pid for process in system.all(Process)} - up
    know = {pid for pid, report in system.seen(reports) if down.isdisjoint(report.who)}
    return bool(down) and up <= know
