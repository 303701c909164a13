"""Lock-step rounds: where delays are bounded, a clock is enough to move in step with others.

Promise  Everybody hears in round r exactly what is sent in round r, by everybody who is up.  So a
         process that is not heard has crashed: one learns that just by watching the clock.
How      At the beginning of a round a process tells all others that it is there.  At its end it
         looks who was.  What comes early, from a faster clock, waits for its round.
Length   A message takes at most D, and its receiver a moment to read it.  If clocks are exact, all
         rounds are as long as that.  If their rates are off by up to rho, the slowest begins round
         r when its clock shows E(r-1), at time E(r-1)/(1-rho).  D later the clock of the fastest
         shows (1+rho) (E(r-1)/(1-rho) + D), and no earlier may it end the round: this is E(r).  So
         rounds get longer and longer, unless somebody sets the clocks.
Model    Timed: delays are bounded, clocks start together, links are reliable, crashes are for good.
Cost     n(n-1) messages per round, and a little more than D.
Source   Lynch, "Distributed Algorithms" (1996), chapters 2 and 25; Chase, "Distributed Systems,
         Failures, and Consensus" (lecture, Duke University).
"""

from playground.protocol import Ask, Clash, Instant, Message, Model, Nodes, Output, Pid, Role
from playground.protocol import System, Timer, Verdict, always, eventually, outputs, pids
from playground.protocol import showpiece, upon
from playground.protocol.display import Pane, as_list, as_log, label_as
from playground.protocol.model import LOCK_STEP
from playground.protocol.pictures import Cell, Table, grid, picture

MOMENT = Instant(1, 2)  # to read what has arrived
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
    ends: Instant = Instant(0)  # what its clock shows at the end of the round
    heard: frozenset[tuple[int, Pid]] = frozenset()  # in this round, or early
    missed: frozenset[tuple[int, Pid]] = frozenset()  # in the rounds that are over
    late: frozenset[tuple[int, Pid]] = frozenset()

    def start(self) -> None:
        self.begin()

    def begin(self) -> None:
        """Tell all others that you are there, and when you will look who else is."""
        self.r += 1
        began, self.ends = self.ends, self.end_after(self.ends)
        self.send(Hello(self.r), to=self.others)
        self.set_timer(End(), after=self.ends - began)

    def end_after(self, began: Instant) -> Instant:
        """What the slowest sends as its clock shows `began` must reach the fastest in time."""
        return (1 + self.rho) * (began / (1 - self.rho) + self.D + MOMENT)

    @upon(Hello)
    def hear(self, src: Pid, r: int) -> None:
        if r >= self.r:
            self.heard |= {(r, src)}
        elif (r, src) in self.missed:
            self.late |= {(r, src)}

    @upon(End)
    def end(self) -> None:
        """Silence is information."""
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
    """n processes p1.. that move in so many rounds; a message takes at most D, and the rate of a
    clock is off by at most rho."""
    if n < 1 or rounds < 1 or D <= 0 or not 0 <= rho < 1:
        raise ValueError("it takes a process, a round, a delay above 0, and a drift below 1")
    p = pids("p", n)
    return [Process(i, tuple(q for q in p if q != i), D, rho, rounds) for i in p]


def model(nodes: Nodes) -> Model:
    """Any number may crash, for good."""
    [(D, rho)] = {(node.D, node.rho) for node in nodes if isinstance(node, Process)}
    return Model(timing="timed", delay=D, drift=rho, crashes=len(nodes) - 1, recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    """They begin by themselves."""
    return []


reports = outputs(Heard)


@always(each=Process, needs=IN_STEP)
def nothing_late(process: Process) -> Verdict:
    """No message arrives after the end of its round."""
    if process.late:
        r, src = min(process.late)
        return Clash(f"{process.pid} is in round {process.r}, and hears what {src} said in {r}")
    return True


@always(sees=[reports], needs=IN_STEP)
def silence_is_death(system: System) -> Verdict:
    """A process that is not heard in a round has crashed."""
    up = {process.pid for process in system.up(Process)}
    for pid, (r, who) in sorted(system.seen(reports), key=repr):
        if missed := up - who - {pid}:
            return Clash(f"{pid} has not heard {min(missed)} in round {r}, which is up")
    return True


@eventually(sees=[reports], lasting=False)
def finished(system: System) -> Verdict:
    """Everybody who is up has gone through all rounds."""
    ended = {(pid, report.r) for pid, report in system.seen(reports)}
    return all((p.pid, p.rounds) in ended for p in system.up(Process))


@picture(sees=[reports])
def who_heard_whom(system: System) -> Table:
    """Whom each process has heard in each round."""
    everybody = {process.pid for process in system.all(Process)}
    cells: dict[tuple[int, Pid], object] = {}
    for pid, (r, who) in system.seen(reports):
        missed = sorted(everybody - who - {pid})
        cells[r, pid] = Cell(f"not {', '.join(missed)}", "warn") if missed else "all"
    return grid("round", sorted({r for r, _ in cells}), sorted(everybody), cells)


@showpiece(sees=[reports], crashes=1, timers=None)
def noticed(system: System) -> Verdict:
    """Somebody has crashed, and all others know it, though nobody has said so."""
    up = {process.pid for process in system.up(Process)}
    down = {process.pid for process in system.all(Process)} - up
    know = {pid for pid, report in system.seen(reports) if down.isdisjoint(report.who)}
    return bool(down) and up <= know
