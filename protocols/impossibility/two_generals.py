"""Two Generals: no number of messengers can make sure that two armies attack together.

General A has a plan, and wins only if B attacks as well.  Messengers may be captured, so B confirms
the plan, A confirms the confirmation, ..., K messages in all; then the deadline comes, and each
general attacks or stays, by what it has got.

Promise  None that can be kept.  What is wanted is agreement (both attack, or neither does),
         validity (without a plan nobody attacks) and non-triviality (if no messenger is captured,
         both attack).  Try to get all three with other values of K, tA and tB: whatever you choose,
         one of the three breaks.
Why      Let R_j be the run in which the first j messages arrive and the others are lost.  The
         general who sends message j+1 can't tell R_j from R_j+1, so it decides alike in both; and
         so does the other one, if the two always agree.  Step by step it follows that R_0 ends like
         R_K, in which both attack.  But in R_0 general B has heard nothing, just as if there were
         no plan.
Rule     A general attacks iff the highest message that it got is at least its threshold.  The
         natural thresholds ask for all that a general can get: the receiver of the last message
         waits for that one, and its sender for the one before.  With tB = 0 general B attacks
         unasked.
Cost     K messages and K delays, if nothing is lost.
Model    Two processes that never fail, and links that lose messages.  The deadline comes when you
         fire its timer: a message that arrives later is as good as lost.
Source   Akkoyunlu, Ekanadham, Huber (SOSP 1975); Gray (1978) gave it the name; Chase, "Distributed
         Systems, Failures, and Consensus" (lecture, Duke University).
"""

from typing import Literal

from playground.protocol import Ask, Decision, Input, Message, Model, Nodes, Pid, Role, Timer
from playground.protocol import System, Verdict
from playground.protocol.pictures import Table, grid, picture
from playground.protocol import always, at_most_one, eventually, inputs, outputs, showpiece, upon
from playground.protocol.display import Pane, label_as

Plan = str
Action = Literal["attack", "stay"]


# fmt: off
class Start(Input):      plan: Plan
class M(Message):        k: int; plan: Plan
class Deadline(Timer):   pass
class Decided(Decision): action: Action
# fmt: on


class General(Role):
    peer: Pid
    K: int
    copies: int
    threshold: int
    got: int = 0
    decision: Action | None = None

    def start(self) -> None:
        self.set_timer(Deadline())

    @upon(M)
    def confirm(self, src: Pid, k: int, plan: Plan) -> None:
        """Whoever gets message k sends message k+1, up to K.  After the deadline it is too late
        for anything."""
        if k <= self.got or self.decision is not None:
            return
        self.got = k
        if k < self.K:
            self.tell(k + 1, plan)

    def tell(self, k: int, plan: Plan) -> None:
        """The last message may be sent with several messengers at once."""
        for _ in range(self.copies if k == self.K else 1):
            self.send(M(k, plan), to=self.peer)

    @upon(Deadline)
    def decide(self) -> None:
        """Now or never."""
        self.decision = "attack" if self.dares() else "stay"
        self.output(Decided(self.decision))

    def dares(self) -> bool:
        return self.got >= self.threshold

    def __pane__(self) -> Pane:
        return Pane(got=f"{self.got} · needs {self.threshold}", decision=self.decision)


class Planner(General):
    """General A, who makes the plan."""

    plan: Plan | None = None

    @upon(Start)
    def propose(self, plan: Plan) -> None:
        """The first message of the chain."""
        if self.plan is not None or self.decision is not None:
            return
        self.plan = plan
        self.tell(1, plan)

    def dares(self) -> bool:
        return self.plan is not None and self.got >= self.threshold

    def __pane__(self) -> Pane:
        return super().__pane__().plus(plan=self.plan)


label_as(M, "#{k} · {plan}")


def setup(K: int = 3, tA: int | None = None, tB: int | None = None, copies: int = 1) -> Nodes:
    """Generals A and B exchange K messages, the last one in so many copies.  A attacks if it got
    message tA or a later one, B if it got tB or a later one; None is the natural threshold."""
    if min(tA or 0, tB or 0) < 0:
        raise ValueError("tA and tB must not be negative")
    if K < 1 or copies < 1:
        raise ValueError("the generals need at least one message, and one copy of it")
    highest = {"A": K - K % 2, "B": K - 1 + K % 2}  # A gets the even messages, B the odd ones
    return [
        Planner("A", "B", K, copies, highest["A"] if tA is None else tA),
        General("B", "A", K, copies, highest["B"] if tB is None else tB),
    ]


def model(nodes: Nodes) -> Model:
    return Model(links=("lossy",), crashes=0, recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    return [("A", Start("dawn"))]


plans = inputs(Start)
decisions = outputs(Decided)


@always(sees=[decisions], needs=["reliable links", "synchrony"])
def agreement(system: System) -> Verdict:
    """Both generals attack, or neither does."""
    return at_most_one("decides to", ((p, d.action) for p, d in system.seen(decisions)))


@always(sees=[decisions, plans])
def validity(system: System) -> Verdict:
    """Without a plan nobody attacks."""
    return bool(system.seen(plans)) or not _attackers(system)


@always(sees=[decisions])
def nontriviality(system: System) -> Verdict:
    """If all K messages arrive in time, both generals attack."""
    generals = system.all(General)
    in_time = sorted(g.got for g in generals) == [generals[0].K - 1, generals[0].K]
    over = all(g.decision is not None for g in generals)
    return not (in_time and over) or len(_attackers(system)) == len(generals)


@eventually(sees=[decisions])
def decided(system: System) -> Verdict:
    """Both generals have decided."""
    return {pid for pid, _ in system.seen(decisions)} == {g.pid for g in system.all(General)}


@picture()
def courage(system: System) -> Table:
    """The last message that each general got, the one that it needs, and what it decided."""
    generals = {general.pid: general for general in system.all(General)}
    cells: dict[tuple[str, Pid], object] = {}
    for pid, general in generals.items():
        cells["last message", pid] = general.got or "none"
        cells["needs", pid] = general.threshold or "none"
        cells["decided to", pid] = general.decision or ""
    return grid("", ["last message", "needs", "decided to"], generals, cells)


@showpiece(sees=[decisions], timers=2)
def alone(system: System) -> Verdict:
    """One general attacks, and the other one stays: a messenger did not arrive in time."""
    return not agreement(system)


@showpiece(sees=[decisions], timers=2)
def together(system: System) -> Verdict:
    """Both attack.  But the one who sent the last message did not know that it would arrive, and
    would have attacked anyway."""
    return len(_attackers(system)) == len(system.all(General))


def _attackers(system: System) -> set[Pid]:
    return {pid for pid, decision in system.seen(decisions) if decision.action == "attack"}
