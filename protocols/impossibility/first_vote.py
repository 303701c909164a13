"""First Vote: bivalence and the critical step in the FLP proof.

Promise  No two processes decide differently, and only a value that received a vote is decided,
         despite any delays. If no process crashes, every process decides once one has voted.
Step     While different votes are in flight, either can still win: the state is bivalent. The first
         to arrive determines the outcome. Both possible steps belong to the judge, and necessarily
         so: steps of different processes commute, so their order cannot determine anything.
FLP      The process that takes the critical step may crash before it reveals the outcome. If the
         judge does, the others cannot know which vote came first, and block forever. A protocol
         that tolerates any one crash can have no such step, but then it always has a way to remain
         undecided. This is the core of Fischer, Lynch and Paterson's proof; Ben-Or's protocol shows
         the other half.
Model    Asynchronous. Messages may be delayed, but are not lost. One process may crash permanently.
Rules    1. Each voter sends its proposal to one fixed process, the judge, in a Vote.
         2. The judge decides the value of the first Vote that arrives, and then sends it to all
            voters in a Result. It ignores later Votes.
         3. A voter decides the value in the Result. It has no timeout.
Limits   Termination is checked only in runs without a crash. The judge's crash may block the voters
         for good. A voter's crash blocks the others only if no vote reaches the judge. The protocol
         is an example for the proof, and does not appear in the paper.
Cost     2n messages and 2 delays for n voters.
Source   Fischer, Lynch and Paterson, "Impossibility of Distributed Consensus with One Faulty
         Process" (1985), Lemma 3; Chase, "Distributed Systems, Failures, and Consensus" (lecture,
         Duke University).
Aliases  critical configuration
"""

from playground.protocol import Ask, Message, Model, Nodes, Pid, Role, System, Verdict
from playground.protocol import consensus, pids, showpiece, upon
from playground.protocol.consensus import Decided, Propose, Value
from playground.protocol.demos import Demo


# fmt: off
class Vote(Message, label="VOTE"):     value: Value
class Result(Message, label="RESULT"): value: Value
# fmt: on


class Voter(Role):
    judge: Pid
    decision: Value | None = None

    @upon(Propose)
    def vote(self, value: Value) -> None:
        self.send(Vote(value), to=self.judge)

    @upon(Result)
    def obey(self, src: Pid, value: Value) -> None:
        self.decide(value)

    def decide(self, value: Value) -> None:
        if self.decision is None:
            self.decision = value
            self.output(Decided(value))


class Judge(Role):
    voters: tuple[Pid, ...]
    decision: Value | None = None

    @upon(Vote)
    def judge(self, src: Pid, value: Value) -> None:
        """Decide the first vote that arrives, and broadcast it. This is the critical step."""
        if self.decision is None:
            self.decision = value
            self.output(Decided(value))
            self.send(Result(value), to=self.voters)


def setup(voters: int = 2) -> Nodes:
    """The judge, and the voters q1.."""
    if voters < 1:
        raise ValueError("voters must be at least 1")
    q = pids("q", voters)
    return [Judge("judge", q), *(Voter(pid, "judge") for pid in q)]


def model(nodes: Nodes) -> Model:
    return Model(links=("duplicating", "reordering"), crashes=1, recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    """q1 votes 0, all others 1."""
    voters = [node.pid for node in nodes if isinstance(node, Voter)]
    return [(pid, Propose("1" if i else "0")) for i, pid in enumerate(voters)]


demo = Demo(
    experiment="deliver q2's Vote before q1's. Does the order change the decision?",
    answer=(
        "Yes. The judge decides the value of the first Vote that arrives (rule 2). While both are "
        "in flight, either value can still win: the state is bivalent, and the first delivery is "
        "the critical step."
    ),
    moves=["deliver Vote q2>judge"],
    lesson="flp_critical",
)

agreement = consensus.agreement
validity = consensus.validity
irrevocable = consensus.irrevocable
decided = consensus.termination(Judge, Voter).unless("crash")


@showpiece(sees=[consensus.decisions], crashes=1)
def taken_along(system: System) -> Verdict:
    """The judge has decided, and crashed before any voter received the result."""
    told = {pid for pid, _ in system.seen(consensus.decisions)}
    return told == {judge.pid for judge in system.all(Judge)} and not system.up(Judge)
