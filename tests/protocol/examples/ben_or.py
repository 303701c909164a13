"""Ben-Or: consensus by coins, here without faults (Ben-Or, 1983)."""
# ruff: noqa: E701, E702

from typing import Annotated, Literal

from playground.protocol import (
    Ask,
    Choice,
    Decision,
    Input,
    Map,
    Message,
    Model,
    Nodes,
    Pid,
    Role,
    System,
    Verdict,
    always,
    at_most_one,
    eventually,
    majority,
    outputs,
    pids,
    ranked,
    upon,
)

Bit = Literal[0, 1]
Round = Annotated[int, ranked]


# fmt: off
class Propose(Input): x: Bit
class Report(Message): r: Round; x: Bit
class Proposal(Message): r: Round; x: Bit | None
class Coin(Choice): side: Bit
class Decided(Decision): x: Bit
# fmt: on


class Process(Role):
    everybody: tuple[Pid, ...]
    rounds: int
    r: Round = 0
    x: Bit | None = None
    reports: Map[tuple[Round, Pid], Bit] = Map()
    proposals: Map[tuple[Round, Pid], Bit | None] = Map()

    @upon(Propose)
    def propose(self, x: Bit) -> None:
        if self.r == 0:
            self.begin(1, x)

    def begin(self, r: Round, x: Bit) -> None:
        if r <= self.rounds:
            self.r, self.x = r, x
            self.send(Report(r, x), to=self.everybody)

    @upon(Report)
    def report(self, src: Pid, r: Round, x: Bit) -> None:
        self.reports |= {(r, src): x}
        heard = [y for (s, _), y in self.reports.items() if s == r]
        if len(heard) == len(self.everybody):
            often = [y for y in set(heard) if heard.count(y) >= majority(heard)]
            self.send(Proposal(r, often[0] if often else None), to=self.everybody)

    @upon(Proposal)
    def proposal(self, src: Pid, r: Round, x: Bit | None) -> None:
        self.proposals |= {(r, src): x}
        heard = [y for (s, _), y in self.proposals.items() if s == r]
        if len(heard) < len(self.everybody):
            return
        if x is None:
            self.choose(Coin(0), Coin(1))
        else:
            self.output(Decided(x))

    @upon(Coin)
    def toss(self, side: Bit) -> None:
        self.begin(self.r + 1, side)


def setup(n: int = 2, rounds: int = 100) -> Nodes:
    everybody = pids("p", n)
    return [Process(pid, everybody, rounds) for pid in everybody]


def model(nodes: Nodes) -> Model:
    return Model()


def workload(nodes: Nodes) -> list[Ask]:
    return [(node.pid, Propose(0 if i else 1)) for i, node in enumerate(nodes)]


decisions = outputs(Decided)


@always(sees=[decisions])
def agreement(system: System) -> Verdict:
    """Nobody decides anything else."""
    return at_most_one("decided", system.seen(decisions))


@eventually(sees=[decisions])
def decided(system: System) -> Verdict:
    """Somebody decides."""
    return bool(system.seen(decisions))
