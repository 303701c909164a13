"""Bully algorithm: leader election with timeouts, in which the highest running process wins.

Promise  At most one running process is the leader. If some process starts an election and there are
         no further crashes, all running processes eventually follow the highest of them.
Model    Timed: a message takes at most `delay`. Links may reorder messages, but do not lose or
         duplicate them. All processes but one may crash, without recovery. No Byzantine faults.
Rules    1. To start an election, a process sends Election to all higher processes, and waits for
            longer than a round trip.
         2. If none replies Ok in time, or there is none, it becomes the leader, and sends
            Coordinator to all lower processes.
         3. A process answers Election with Ok. If it is the leader, it also replies Coordinator.
            Otherwise it starts an election, unless its own is still running.
         4. After any Ok, a process waits for a Coordinator message. If none comes in time, it
            starts again.
         5. On Coordinator, a process ends its election, and follows the sender.
         6. If that sender has not yet answered each of its Elections with Ok, it also waits for
            another Coordinator, as in rule 4.
Why      With bounded delays, no reply within two delays implies a crash, so by rule 2 a process
         leads only if all higher ones are down. A Coordinator may have been sent just before a
         crash, so rule 6 repeats the election unless its sender has also replied.
Roles    p1, p2, .. know each other; the highest number wins. `Elect` tells a process that the
         leader is gone.
Limits   This departs from the textbooks' form twice. In rule 3, a leader replies Coordinator to the
         sender alone, where theirs holds a new election. Rule 6 is added. In the paper, the winner
         first halts the lower processes, and crashed processes recover. Here nobody monitors the
         leader, and two processes may follow different leaders for a while after a crash.
Cost     n-1 messages if the highest process starts the election, and about n² if the lowest does.
Source   Garcia-Molina, "Elections in a Distributed Computing System" (1982).
Aliases  bully election, bully leader election, Garcia-Molina
"""

from playground.protocol import Ask, Instant, Map, Message, Model, Nodes, Pid, System, Timer
from playground.protocol import Clash, Verdict, always, election, eventually, pids, upon
from playground.protocol.demos import Demo
from playground.protocol.display import Pane
from playground.protocol.election import Elect, Elected
from playground.protocol.model import TRUST, Assumption
from playground.protocol.steps import NodeStep, StepCheck, keeps_design, list_messages
from protocols.coordination import _activity

SYNCHRONY: set[Assumption] = {*TRUST, "synchrony", "drift", "reliable links"}


# fmt: off
class Election(Message, label="ELECTION"):    pass
class Ok(Message, label="OK"):                pass
class Coordinator(Message, label="COORD"):    pass
class NoAnswer(Timer):                        pass
class NoCoordinator(Timer):                   pass
# fmt: on


class Process(election.Candidate):
    """A process that yields to any process with a higher number."""

    lower: tuple[Pid, ...]
    higher: tuple[Pid, ...]
    delay: Instant
    calls: bool = False  # whether its own election is in progress
    leader: Pid | None = None
    unanswered: Map[Pid, int] = Map()  # ELECTIONs to each higher process that await an OK

    @upon(Elect)
    def call(self) -> None:
        """Send ELECTION to all higher processes; if there are none, become the leader."""
        self.calls = True
        if self.higher:
            self.send(Election(), to=self.higher)
            self.set_timer(NoAnswer(), after=self.patience())
            self.cancel_timer(NoCoordinator())
            self.unanswered = Map((pid, self.unanswered.get(pid, 0) + 1) for pid in self.higher)
        else:
            self.lead()

    @upon(NoCoordinator)
    def call_again(self) -> None:
        """Restart the election, because no leader was announced in time. By now, no reply to an
        earlier election can still be in flight.
        """
        self.unanswered = Map()
        self.call()

    def patience(self) -> Instant:
        """Return a timeout that is longer than a round trip."""
        return 2 * self.delay + 1

    @upon(Election)
    def take_over(self, src: Pid) -> None:
        """Answer a lower process's ELECTION with OK. If this process is the leader, also announce
        that; otherwise start an election unless it has already started one.
        """
        self.send(Ok(), to=src)
        if self.leader == self.pid:
            self.send(Coordinator(), to=src)
        elif not self.calls:
            self.call()

    @upon(Ok)
    def give_way(self, src: Pid) -> None:
        """Handle an OK from a higher process: cancel the election timeout, and wait for a leader to
        announce itself.
        """
        self.unanswered |= {src: max(self.unanswered.get(src, 0) - 1, 0)}
        self.cancel_timer(NoAnswer())
        self.await_coordinator()

    def await_coordinator(self) -> None:
        self.set_timer(NoCoordinator(), after=len(self.higher) * self.patience() + self.delay)

    @upon(NoAnswer)
    def lead(self) -> None:
        self.calls, self.leader = False, self.pid
        self.send(Coordinator(), to=self.lower)
        self.output(Elected(self.pid))

    @upon(Coordinator)
    def follow(self, src: Pid) -> None:
        self.calls, self.leader = False, src
        self.cancel_timer(NoAnswer())
        if self.unanswered.get(src):
            self.await_coordinator()
        else:
            self.cancel_timer(NoCoordinator())
        self.output(Elected(src))

    def __pane__(self) -> Pane:
        leads = self.leader == self.pid
        return Pane(
            "leader" if leads else "",
            leads=leads,
            leader=self.leader,
            election="running" if self.calls else "",
        )


def setup(n: int = 3, delay: Instant = Instant(1)) -> Nodes:
    """Processes p1.. pn, whose messages take at most `delay`."""
    if n < 1 or delay <= 0:
        raise ValueError("n must be at least 1, and delay must be positive")
    ring = pids("p", n)
    return [Process(pid, ring[:at], ring[at + 1 :], delay) for at, pid in enumerate(ring)]


def model(nodes: Nodes) -> Model:
    delay = next(node.delay for node in nodes if isinstance(node, Process))
    return Model(
        timing="timed", links=("reordering",), delay=delay, crashes=len(nodes) - 1, recovery=False
    )


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Elect())]


demo = Demo(
    experiment="when all follow p3, crash it and ask (`a`) p1 to Elect. Who takes over?",
    answer="The highest running process, p2. It answers p1 with Ok and starts its own election "
    "(rule 3). No Ok comes from p3 in time, so p2 declares itself the leader (rule 2).",
    moves=[9, "crash p3", "ask p1 Elect", 5],
    lesson="bully_slow",
)

one_leader = election.one_leader.known_as("LE.S1", needs=SYNCHRONY)
results_correct = election.results_correct


@eventually("LE.L1", sees=[election.results], lasting=False, label="Termination")
def elected(system: System) -> Verdict:
    """All running processes follow the highest running process, and have output that."""
    up = system.up(Process)
    is_followed = bool(up) and all(process.leader == up[-1].pid for process in up)
    return is_followed and election.check_reported(system, Process)


@always(
    sees=[election.results, _activity.last_call, _activity.timers, _activity.messages],
    needs=SYNCHRONY | {"crash bound"},
    label="No stall",
)
def never_stalls(system: System) -> Verdict:
    """An election that starts after the last crash goes on until all follow the highest process.

    Termination alone would accept an election that succeeds only when the user starts it again.
    """
    calls = system.told(_activity.last_call)
    if calls and _activity.is_quiescent(system) and not elected(system):
        caller, _ = calls[0]
        highest = system.up(Process)[-1].pid
        return Clash(f"{caller}'s election has ended, but not all follow and report {highest}")
    return True


class _EmptyOks(StepCheck):
    def find_fault(self, step: NodeStep) -> str:
        process = step.after
        if step.interrupted or not keeps_design(process, Process):
            return ""
        is_empty = list_messages(step) == [Ok()] and not process.calls
        return "replies Ok without a Coordinator or an election of its own" if is_empty else ""


_empty_oks = _EmptyOks(Election)


@always(sees=[_empty_oks, _activity.timers], needs=SYNCHRONY, label="Takeover", lemma=True)
def takes_over(system: System) -> Verdict:
    """A process that replies Ok sends Coordinator or holds an election, and that has a timeout.

    Otherwise the lower processes would start again forever. It checks only the nodes that keep the
    role's design.
    """
    timed = {pid for pid, _ in system.told(_activity.timers)}
    for p in system.up(Process):
        if keeps_design(p, Process) and p.calls and p.leader != p.pid and p.pid not in timed:
            return Clash(f"{p.pid}'s election is running, but has no timeout")
    return _empty_oks.judge(system)
