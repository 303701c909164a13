"""Known bugs of Raft's leases: a leader relies on its lease while another can be elected."""

from playground.protocol import Instant, Pid, breaks, upon
from protocols.replication import raft
from protocols.replication.raft import Careful, ElectionTimeout, Transfer
from protocols.replication.raft_lease import Server


@breaks("one_leader_with_a_lease", "fresh", search="rf_lease_in_transfer --until 2 --horizon 1")
class LeaseInTransfer(Server):
    """A leader keeps serving lease reads during a leadership transfer, although the target does not
    wait for the lease to expire.
    """

    @upon(Transfer)
    def on_transfer(self, to: Pid) -> None:
        raft.Server.on_transfer(self, to)


@breaks("one_leader_with_a_lease", "fresh", search="rf_vote_after_restart --until 2 --horizon 1")
class VoteAfterRestart(Server):
    """A recovered server forgets its recent contact with the leader, and votes for another
    candidate at once.
    """

    def recover(self) -> None:
        Careful.recover(self)


@breaks(
    "one_leader_with_a_lease",
    "fresh",
    search="rf_slow_clock --until 2 --horizon 1",
    needs=lambda rho: "" if rho else "rho=0.5",
)
class FullTimeout(Server):
    """The leader does not shorten its lease to allow for clock drift."""

    def expires(self, asked: Instant) -> Instant:
        return asked + self.timeout


@breaks("committed", search="rf_no_check_quorum --until 2 --horizon 5")
class NoCheckQuorum(Server):
    """A leader does not step down when no majority responds.  Followers that still receive its
    heartbeats refuse to elect another.
    """

    @upon(ElectionTimeout)
    def on_election_timeout(self) -> None:
        self.answered = self.members()
        super().on_election_timeout()
