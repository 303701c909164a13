"""Weighted voting: some servers count more than others, and reading may be cheaper than writing.

Promise  A read returns the last value that was written before it, or one that is being written: the
         register is regular.  A quorum for reading needs r votes, one for writing w.  Whoever has
         its quorum within reach is served.
Model    Asynchronous.  Links lose, delay, reorder and duplicate.  Any number of nodes crash, and
         come back with what they wrote to disk; whoever lacks a quorum waits.  Nobody lies.
Why      r + w is more than all votes, so a reader always asks a server that knows the last write.
         Two w are more than all votes, so that two writers don't miss each other.
Roles    w1, w2, .. write; r1, r2, .. read; S1, S2, .. store, each with so many votes.
Cost     For n servers, a read takes 2n messages and 2 delays, a write 4n and 4 delays; with one
         vote for reading, any server alone can answer.
Source   Gifford, "Weighted Voting for Replicated Data" (1979), without its transactions.
"""

from collections.abc import Collection

from playground.protocol.nodes import for_existing
from playground.protocol import Ask, Map, Model, Nodes, Pid, Role, System, Verdict
from playground.protocol import eventually, pids, registers, stable, upon
from playground.protocol.display import Pane, tally
from playground.protocol.registers import Read, Returned, Value, Write, Written
from protocols.registers import abd_mwmr as abd
from protocols.registers.abd_mwmr import ZERO, Again, Nonce, Pair, Phase, Present, Query
from protocols.registers.abd_mwmr import Server, Store, Stored, Timestamp

Votes = Map[Pid, int]


class Client(Role):
    """Counts votes, and not servers."""

    votes: Votes
    r: int
    w: int
    incarnation: int = stable(0)
    count: int = 0
    phase: Phase = "idle"
    nonce: Nonce = (0, 0)  # of the last operation
    answers: Map[Pid, Pair] = Map()

    def recover(self) -> None:
        """No answer to a question of the last life is for this one."""
        self.incarnation += 1

    def begin(self) -> None:
        """Find out what the last write was."""
        self.count += 1
        self.nonce, self.answers = (self.incarnation, self.count), Map()
        self.phase = "asking"
        self.ask()

    @upon(Again)
    def ask(self) -> None:
        if self.phase == "asking":
            self.send(Query(self.nonce), to={*self.votes} - {*self.answers})
            self.set_timer(Again())

    @upon(Present)
    def collect(self, src: Pid, t: Timestamp, v: Value | None, r: Nonce) -> None:
        """r votes know what was written last."""
        if self.phase != "asking" or r != self.nonce:
            return
        self.answers |= {src: (t, v)}
        if self.knows_enough():
            newest = max(self.answers.values(), key=lambda pair: pair[0])
            self.answers = Map()
            self.found(newest)

    def knows_enough(self) -> bool:
        return self.count_votes(self.answers) >= self.r

    def count_votes(self, servers: Collection[Pid]) -> int:
        return sum(self.votes.get(pid, 0) for pid in servers)

    def found(self, newest: Pair) -> None:
        """Go on from there."""

    def __pane__(self) -> Pane:
        return Pane(
            phase=self.phase,
            read_votes=tally(self.count_votes(self.answers), self.r)
            if self.phase == "asking"
            else "",
        )


class Writer(Client):
    """Stores something newer."""

    t: int = stable(0)  # the last number that it used
    value: Value | None = None
    pair: Pair = (ZERO, None)  # what it stores
    acks: frozenset[Pid] = frozenset()

    @upon(Write)
    def write(self, value: Value) -> None:
        self.value = value
        self.begin()

    def found(self, newest: Pair) -> None:
        """A new timestamp, on disk before anybody sees it."""
        self.t = max(newest[0][0], self.t) + 1
        self.pair, self.acks = ((self.t, self.pid), self.value), frozenset()
        self.phase = "storing"
        self.tell()

    @upon(Again)
    def tell(self) -> None:
        """Ask, or store, whatever has no answer yet."""
        super().ask()
        if self.phase == "storing":
            t, v = self.pair
            self.send(Store(v, t), to={*self.votes} - self.acks)
            self.set_timer(Again())

    @upon(Stored)
    def ack(self, src: Pid, t: Timestamp) -> None:
        """Done, as soon as w votes store it."""
        if self.phase != "storing" or t != self.pair[0]:
            return
        self.acks |= {src}
        if self.count_votes(self.acks) >= self.w and self.value is not None:
            self.phase = "idle"
            self.cancel_timer(Again())
            self.output(Written(self.value))

    def __pane__(self) -> Pane:
        pane = super().__pane__()
        return pane.plus(
            write_votes=tally(self.count_votes(self.acks), self.w)
            if self.phase == "storing"
            else "",
            value=self.value,
        )


class Reader(Client):
    """Returns the newest of what r votes know."""

    @upon(Read)
    def read(self) -> None:
        self.begin()

    def found(self, newest: Pair) -> None:
        self.phase = "idle"
        self.cancel_timer(Again())
        self.output(Returned(newest[1]))


def setup(
    votes: tuple[int, ...] = (1, 1, 1), r: int = 0, w: int = 0, writers: int = 1, readers: int = 1
) -> Nodes:
    """Servers S1.. with these votes, writers w1.., and readers r1..; r and w are majorities unless
    you say otherwise."""
    if not votes or min(votes) < 0 or writers < 1 or readers < 0:
        raise ValueError("a register needs at least one server with a vote, and one writer")
    held = Map(zip(pids("S", len(votes)), votes, strict=True))
    r, w = (given or sum(votes) // 2 + 1 for given in (r, w))
    if not r + w > sum(votes) < 2 * w:
        raise ValueError("r + w and 2w must be more than all votes, so that quorums meet")
    return [
        *(Writer(pid, held, r, w) for pid in pids("w", writers)),
        *map(Server, held),
        *(Reader(pid, held, r, w) for pid in pids("r", readers)),
    ]


def model(nodes: Nodes) -> Model:
    """Any number of nodes may be down.  A reader does not write back, so the register is not
    atomic."""
    return Model(
        links=("lossy", "duplicating", "reordering"), crashes=len(nodes), gives_up=("atomic",)
    )


def workload(nodes: Nodes) -> list[Ask]:
    return for_existing(nodes, [("w1", Write("A")), ("r1", Read())])


atomic = registers.atomic
regular = registers.regular.known_as("RG.S1")
safe = registers.safe
t_monotone = abd.t_monotone


@eventually("RG.L1", lasting=False)
def answered(system: System) -> Verdict:
    """Every operation of a client that is up has returned."""
    return all(client.phase == "idle" for client in system.up(Client))
