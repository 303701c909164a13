"""FloodSet: where all move in rounds, it takes F+1 of them to agree though F processes may crash.

Promise  Nobody decides differently from anybody else, not even from those that decide and then
         crash; only what somebody proposed is decided; and after F+1 rounds all that are up have
         decided.  No deterministic protocol can promise as much where time is uncertain (FLP).
Model    Lock-step rounds.  What is sent in a round arrives before the next `tick`, so a process
         that is not heard from has crashed: silence is information.  At most F processes crash, for
         good.  One that crashes in a round may still reach any of the others in that round.  Nobody
         lies.
Why      There are more rounds than crashes, so in some round nobody crashes.  In that round all
         tell each other all that they know.  So afterwards all know the same, and it stays like
         that, as nobody has anything new to tell.  With only F rounds there may be a chain: in each
         round the only process that knows a value tells it to just one other, and crashes.
Rounds   The first tick begins round 1; a process that has proposed nothing by then only listens.
Cost     (F+1)n(n-1) messages, F+1 delays.  With `opt`, at most n(n-1) for each proposed value.
Source   Lynch, "Distributed Algorithms" (1996), chapter 6; Chase, "Distributed Systems, Failures,
         and Consensus" (lecture, Duke University), for the model and the F+1 rounds.
"""

from playground.protocol import Ask, Message, Model, Nodes, Pid, Role, System, Tick, Verdict
from playground.protocol import consensus, pids, showpiece, upon
from playground.protocol.consensus import Decided, Propose, Value
from playground.protocol.display import Pane, label_as
from playground.protocol.model import LOCK_STEP


# fmt: off
class Vals(Message, label="VALS"): r: int; W: frozenset[Value]
# fmt: on


class Process(Role):
    processes: tuple[Pid, ...]
    f: int
    W: frozenset[Value] = frozenset()  # the proposals that it knows
    r: int = 0  # the round that goes on; 0 before the first
    decision: Value | None = None

    @upon(Propose)
    def propose(self, value: Value) -> None:
        """Before the first round, a process knows only its own proposal, and may change it."""
        if not self.r:
            self.W = frozenset({value})

    @upon(Tick)
    def tick(self) -> None:
        """In each round tell all others what you know; after the last one, decide the least
        value."""
        if self.r > self.rounds():
            return
        self.r += 1
        if self.r <= self.rounds():
            self.tell()
        elif self.W:
            self.decision = min(self.W)
            self.output(Decided(self.decision))

    def rounds(self) -> int:
        """One more than there may be crashes, so that in one of them nobody crashes."""
        return self.f + 1

    def tell(self) -> None:
        self.send(Vals(self.r, self.W), to=self.others())

    def others(self) -> list[Pid]:
        return [p for p in self.processes if p != self.pid]

    @upon(Vals)
    def learn(self, src: Pid, r: int, W: frozenset[Value]) -> None:
        """Take in what comes in its round, but not what comes late: others may never get it."""
        if r == self.r:
            self.W |= W

    def __pane__(self) -> Pane:
        return Pane(
            round=f"{self.r} of {self.rounds()}" if self.r <= self.rounds() else "done",
            W=self.W,
            decision=self.decision,
        )


class Thrifty(Process):
    """Tells only what it has not told yet, and otherwise keeps silent."""

    told: frozenset[Value] = frozenset()

    def tell(self) -> None:
        news = self.W - self.told
        self.told = self.W
        if news:
            self.send(Vals(self.r, news), to=self.others())

    def __pane__(self) -> Pane:
        return super().__pane__().plus(sent=self.told)


label_as(Vals, "round {r} · {W}")


def setup(n: int = 3, f: int = 1, opt: bool = False) -> Nodes:
    """n processes p1.., of which f may crash; with opt, each tells a value only once."""
    if not 0 <= f < n:
        raise ValueError(f"of n = {n} processes, f must be from 0 to {max(n - 1, 0)}")
    p = pids("p", n)
    process = Thrifty if opt else Process
    return [process(pid, p, f) for pid in p]


def model(nodes: Nodes) -> Model:
    """Rounds, reliable links, and f crashes for good."""
    [f] = {node.f for node in nodes if isinstance(node, Process)}
    return Model(timing="rounds", crashes=f, recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    """p1 wants A, all others B."""
    first, *others = nodes
    return [(first.pid, Propose("A")), *((node.pid, Propose("B")) for node in others)]


agreement = consensus.agreement.known_as("uniform agreement", needs=LOCK_STEP)
plain_agreement = consensus.plain_agreement.known_as(needs=LOCK_STEP)
validity = consensus.validity
irrevocable = consensus.irrevocable.known_as(needs=LOCK_STEP)
decided = consensus.termination(Process)


@showpiece(crashes=None)
def secret(system: System) -> Verdict:
    """A chain of crashes: the last round begins, and somebody still knows a value that another one
    does not know.  No crash is left that could keep it a secret for one more round."""
    up = system.up(Process)
    last = all(p.r == p.f + 1 for p in up) and len(up) < len(system.all(Process))
    return last and len({p.W for p in up}) > 1
