"""Consensus by a leader: a reduction of consensus to leader election.

Promise  No two processes decide differently, and only a proposed value is decided. All processes
         decide if a leader is elected and stays up.
Model    That of the underlying election: by default, a ring without crashes.
Rules    1. A process keeps the first value that it gets: its own proposal, or one that it receives
            in Suggest.
         2. If that value is its own proposal, it starts a leader election.
         3. Once a process has a value and knows that another is the leader, it sends the value to
            that leader in Suggest, unless it has already decided.
         4. Once the leader has a value, it sends it to all, itself included, in Decide.
         5. A process decides the value of the first Decide, and does not relay it.
Beside   The reduction also works in the other direction: see *leader_by_consensus*.
Leader   The leader is a single point of failure. If it crashes while broadcasting its decision,
         some processes decide and the rest block forever, because a second leader might decide
         differently. Paxos can replace its leader: a value is decided only after a majority has
         accepted it, and a new leader first asks a majority what it has accepted.
Cost     That of the election, plus up to 2(n-1) messages and 2 delays.
Source   Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
Aliases  consensus from leader election
"""

from playground.protocol import Ask, Layers, Message, Model, Nodes, Pid, Role, System, Verdict
from playground.protocol import consensus, layer, showpiece, upon
from playground.protocol.consensus import Decided, Propose, Value
from playground.protocol.demos import Demo
from playground.protocol.display import Pane
from playground.protocol.election import Elect, Elected


# fmt: off
class Suggest(Message, label="SUGGEST"): value: Value
class Decide(Message, label="DECIDE"):   value: Value
# fmt: on


class Process(Role):
    processes: tuple[Pid, ...]
    election: Role = layer()
    value: Value | None = None
    leader: Pid | None = None
    decision: Value | None = None

    @upon(Propose)
    def propose(self, value: Value) -> None:
        if self.value is None:
            self.value = value
            self.request("election", Elect())
            self.act()

    @upon(Elected)
    def follow(self, leader: Pid) -> None:
        self.leader = leader
        self.act()

    @upon(Suggest)
    def hear(self, src: Pid, value: Value) -> None:
        """Adopt a value that another process suggests, unless this process already has a value."""
        if self.value is None:
            self.value = value
        self.act()

    def act(self) -> None:
        """If this process is the leader, broadcast its value as the decision. Otherwise send the
        value to the leader as a suggestion.
        """
        if self.value is None or self.leader is None or self.decision is not None:
            return
        if self.leader == self.pid:
            self.send(Decide(self.value), to=self.processes)
        else:
            self.send(Suggest(self.value), to=self.leader)

    @upon(Decide)
    def learn(self, src: Pid, value: Value) -> None:
        if self.decision is None:
            self.decision = value
            self.output(Decided(value))

    def __pane__(self) -> Pane:
        leads = self.leader == self.pid
        return Pane(
            "leader" if leads else "",
            leads=leads,
            leader=self.leader,
            value=self.value,
            decision=self.decision,
        )


def setup(n: int = 3, election: Layers = Layers("coordination/ring_lcr")) -> Nodes:
    """Processes p1.., each on top of a leader election."""
    return [Process(pid, tuple(election), election[pid]) for pid in election]


def model(nodes: Nodes) -> Model:
    """No process crashes."""
    return Model(links=("duplicating", "reordering"), recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    """p1 proposes A and p2 proposes B."""
    return [(node.pid, Propose(value)) for node, value in zip(nodes, "AB", strict=False)]


demo = Demo(
    experiment="crash p3 as soon as it becomes the leader. Can p1 and p2 decide?",
    answer="No. Only the leader sends Decide (rule 4), and nobody replaces it. Simply electing "
    "another would be unsafe: for all that p1 and p2 know, p3 has already decided a value.",
    moves=[5, "crash p3", 2],
    lesson="leader_decides",
)


agreement = consensus.agreement
validity = consensus.validity
irrevocable = consensus.irrevocable
decided = consensus.termination(Process)
proposed_and_decided = consensus.proposed_and_decided


@showpiece(sees=[consensus.decisions], crashes=1, leaves=["crash bound"])
def secret(system: System) -> Verdict:
    """The leader has decided and crashed, and no other process knows the decision."""
    told = {pid for pid, _ in system.seen(consensus.decisions)}
    up = {process.pid for process in system.up(Process)}
    return len(told) == 1 and not told & up
