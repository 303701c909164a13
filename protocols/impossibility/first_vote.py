"""First Vote: a protocol that comes to a last step, after which the outcome is settled.

Promise  Nobody decides differently from anybody else, and only what somebody voted for is decided,
         however late messages are.  If the judge is up, everybody decides.
How      The judge decides the first vote that arrives, and tells everybody.
Step     While different votes are under way, either can still win (the state is bivalent), and
         whichever arrives first settles it.  Both of these steps are taken by the judge, and so it
         must be: steps of two different processes can change places without a trace, so their order
         can't settle anything.
FLP      So whoever takes the critical step can take its secret along.  If the judge crashes there,
         the others can't know which vote came first, and wait for ever.  A protocol that survives
         any one crash must have no such step; but then there is always a way to go on undecided.
         Fischer, Lynch and Paterson made a proof of this; Ben-Or's protocol shows the other half.
Model    Asynchronous; messages are late, but none is lost.  One process may crash, for good.
Cost     2n messages and 2 delays for n voters.
Source   Fischer, Lynch and Paterson, "Impossibility of Distributed Consensus with One Faulty
         Process" (1985), Lemma 3; Chase, "Distributed Systems, Failures, and Consensus" (lecture,
         Duke University).
"""

from playground.protocol import Ask, Message, Model, Nodes, Pid, Role, System, Verdict
from playground.protocol import consensus, pids, showpiece, upon
from playground.protocol.consensus import Decided, Propose, Value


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
        """The critical step."""
        if self.decision is None:
            self.decision = value
            self.output(Decided(value))
            self.send(Result(value), to=self.voters)


def setup(voters: int = 2) -> Nodes:
    """The judge, and the voters q1.."""
    if voters < 1:
        raise ValueError("somebody has to vote")
    q = pids("q", voters)
    return [Judge("judge", q), *(Voter(pid, "judge") for pid in q)]


def model(nodes: Nodes) -> Model:
    return Model(links=("duplicating", "reordering"), crashes=1, recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    """q1 votes 0, all others 1."""
    voters = [node.pid for node in nodes if isinstance(node, Voter)]
    return [(pid, Propose("1" if i else "0")) for i, pid in enumerate(voters)]


agreement = consensus.agreement
validity = consensus.validity
irrevocable = consensus.irrevocable
decided = consensus.termination(Judge, Voter).unless("crash")


@showpiece(sees=[consensus.decisions], crashes=1)
def taken_along(system: System) -> Verdict:
    """The judge has decided, and crashed before anybody heard of it."""
    told = {pid for pid, _ in system.seen(consensus.decisions)}
    return told == {"judge"} and not system.up(Judge)
