"""Early deciding: if few processes crash, fewer rounds are enough; but uniformity costs one more.

FloodSet always takes F+1 rounds.  But a process that hears from the same ones as in the round
before has missed nobody.  So it knows all that anybody who is up can know.  It decides early, but
it does not stop early: it sends until round F+1, as others may need what it knows.

Promise  Rule "nonuniform": all that never crash decide the same.  Rule "uniform": nobody decides
         differently, not even a process that decides and then crashes.  With either rule only what
         somebody proposed is decided, after F+1 rounds at the latest.
Rounds   If f processes really crash, it takes min(f+1, F+1) rounds with rule "nonuniform", and
         min(f+2, F+1) with "uniform".  The first is the least that is possible, and so is the
         second if f is at most F-2: there "uniform consensus is harder than consensus".
Model    Lock-step rounds, as for FloodSet: at most F processes crash, for good, and one that
         crashes in a round may still reach any of the others in it.  Nobody lies.
Why      Suppose that p hears from the same processes in round r as in round r-1.  Then it has heard
         from everybody who was up at the end of round r-1, so it knows all values that are still
         known to anybody.  The others may not know them yet.  They will learn them from p, unless
         it crashes first, and that is the gap.  If p waits for one more round before it decides, it
         has told them all.
Cost     (F+1)n(n-1) messages, as a process that has decided goes on telling what it knows.  Without
         a crash all have decided after 1 delay with rule "nonuniform", and after 2 with "uniform".
Source   Dolev, Reischuk and Strong (1990); Charron-Bost and Schiper, "Uniform consensus is harder
         than consensus" (2004); Chase, "Distributed Systems, Failures, and Consensus" (lecture,
         Duke University).
"""

from typing import Literal

from playground.protocol import Ask, Message, Model, Nodes, Pid, Role, System, Tick, Verdict
from playground.protocol import consensus, pids, showpiece, upon
from playground.protocol.consensus import Decided, Propose, Value
from playground.protocol.display import Pane, as_list, label_as
from playground.protocol.model import LOCK_STEP

Rule = Literal["uniform", "nonuniform"]


# fmt: off
class Vals(Message, label="VALS"): r: int; W: frozenset[Value]
# fmt: on


class Process(Role):
    processes: tuple[Pid, ...]
    f: int
    rule: Rule
    W: frozenset[Value] = frozenset()  # the proposals that it knows
    r: int = 0  # the round that goes on; 0 before the first
    heard: frozenset[Pid] = frozenset()  # from whom in this round, itself included
    before: frozenset[Pid] = frozenset()  # from whom in the round before
    quiet: bool = False  # it has heard from the same as in the round before
    decision: Value | None = None

    def start(self) -> None:
        """In round 0 everybody was there."""
        self.heard = frozenset(self.processes)

    @upon(Propose)
    def propose(self, value: Value) -> None:
        """Before the first round, a process knows only its own proposal."""
        if not self.r and not self.W:
            self.W = frozenset({value})

    @upon(Tick)
    def tick(self) -> None:
        """Decide, if you know enough; and tell the others in any case, for they may know less."""
        if self.r > self.f + 1:
            return
        if self.r and self.decision is None:
            self.decide()
        self.r += 1
        self.before, self.heard = self.heard, frozenset({self.pid})
        if self.r <= self.f + 1:
            self.tell()

    def tell(self) -> None:
        self.send(Vals(self.r, self.W), to=[p for p in self.processes if p != self.pid])

    def decide(self) -> None:
        """Decide at the end of the first round in which nobody fell silent; with rule "uniform",
        one round later; and at the end of round F+1 at the latest."""
        knows, self.quiet = self.quiet, self.knows_all()
        if self.rule == "nonuniform":
            knows = self.quiet
        if self.W and (knows or self.r == self.f + 1):
            self.decision = min(self.W)
            self.output(Decided(self.decision))

    def knows_all(self) -> bool:
        return self.heard == self.before

    @upon(Vals)
    def learn(self, src: Pid, r: int, W: frozenset[Value]) -> None:
        """What comes late is ignored, and its sender counts as silent."""
        if r == self.r:
            self.W |= W
            self.heard |= {src}

    def __pane__(self) -> Pane:
        return Pane(
            f"process · round {self.r}",
            W=self.W,
            heard=as_list(self.heard),
            before=as_list(self.before),
            decision=self.decision,
        )


label_as(Vals, "round {r} · {W}")


def setup(n: int = 3, f: int = 2, rule: Rule = "uniform") -> Nodes:
    """n processes p1.., of which f may crash."""
    if not 0 <= f < n:
        raise ValueError(f"of n = {n} processes, f must be from 0 to {max(n - 1, 0)}")
    p = pids("p", n)
    return [Process(pid, p, f, rule) for pid in p]


def model(nodes: Nodes) -> Model:
    """Rounds, reliable links, and f crashes for good.  The rule "nonuniform" gives up uniform
    agreement."""
    [(f, rule)] = {(node.f, node.rule) for node in nodes if isinstance(node, Process)}
    gives_up = ("agreement",) if rule == "nonuniform" else ()
    return Model(timing="rounds", crashes=f, recovery=False, gives_up=gives_up)


def workload(nodes: Nodes) -> list[Ask]:
    """p1 wants A, all others B."""
    first, *others = nodes
    return [(first.pid, Propose("A")), *((node.pid, Propose("B")) for node in others)]


agreement = consensus.agreement.known_as("uniform agreement", needs=LOCK_STEP)
plain_agreement = consensus.plain_agreement.known_as(needs=LOCK_STEP)
validity = consensus.validity
irrevocable = consensus.irrevocable.known_as(needs=LOCK_STEP)
decided = consensus.termination(Process)


@showpiece()
def early(system: System) -> Verdict:
    """Nobody crashes, and all decide before round F+1 is over."""
    return all(p.decision is not None and p.r <= p.f + 1 for p in system.all(Process))


@showpiece(crashes=1)
def gap(system: System) -> Verdict:
    """The uniform gap: one process has missed nobody, so it knows all there is; another one does
    not.  With rule "nonuniform" the first has decided, and if it crashes now, the others may decide
    differently."""
    up = system.up(Process)
    return any(p.quiet and not q.quiet and p.W != q.W for p in up for q in up)
