"""Leader by consensus: whoever can agree on a value can elect a leader, for a name is a value.

Promise  Nobody ever follows two leaders, and no two processes follow different ones, however late
         messages are and whoever crashes.  If consensus decides, somebody is elected.
How      Whoever notices that there is no leader proposes itself.  The name that is decided leads.
Beside   It also works the other way round, as long as the leader stays up:
         see *Consensus by a leader*.  As this election is a consensus, FLP holds for it: if
         messages may take any time and one process may crash, no deterministic protocol is certain
         to end it.
Once     A leader is elected for good.  If it crashes, nobody leads; to elect another one, one has
         to be sure that it does not come back, which takes a term for each leader, as in Raft.
Model    That of the consensus below, which is Paxos unless you put another one there.
Cost     That of the consensus.
Source   Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke University); Lamport,
         "The Part-Time Parliament" (1998).
"""

from playground.protocol import Ask, Layers, Model, Nodes, Pid, Role, election, layer, upon
from playground.protocol.consensus import Decided, Propose
from playground.protocol.display import Pane, layer_pane
from playground.protocol.election import Elect, Elected


class Process(election.Candidate):
    """Would lead, or follow."""

    consensus: Role = layer()
    leader: Pid | None = None

    @upon(Elect)
    def stand(self) -> None:
        """Propose yourself."""
        self.request("consensus", Propose(self.pid))

    @upon(Decided)
    def follow(self, value: Pid) -> None:
        self.leader = value
        self.output(Elected(value))

    def __pane__(self) -> Pane:
        leads = self.leader == self.pid
        return Pane("leader" if leads else "", leads=leads, **layer_pane(self, "consensus").rows)


def setup(n: int = 3, consensus: Layers = Layers("consensus/paxos")) -> Nodes:
    """Processes p1.. over a consensus."""
    return [Process(pid, consensus[pid]) for pid in consensus]


def model(nodes: Nodes) -> Model:
    """A minority may crash, if the consensus below tolerates that."""
    return Model(links=("lossy", "duplicating", "reordering"), crashes=(len(nodes) - 1) // 2)


def workload(nodes: Nodes) -> list[Ask]:
    """Two of them notice at the same time that there is no leader."""
    return [(node.pid, Elect()) for node in nodes[:2]]


one_leader = election.one_leader
agreement = election.agreement
elected = election.elected
followers = election.followers
