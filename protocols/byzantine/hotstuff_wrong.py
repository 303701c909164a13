"""Known bugs of HotStuff: each omits one rule."""

from playground.protocol import Pid, Signed, breaks, upon
from protocols.byzantine.pbft import Operation, View
from protocols.byzantine.hotstuff import QC, Chain, Phase, PreCommit, Replica, certified, extends


@breaks("one_certificate", search="--set clients=2 --corrupt r1 --forgeries 6 --timers 0")
class VoteTwice(Replica):
    """A replica votes for every proposal of the leader, even twice in one view."""

    def may_vote(self, v: View, phase: Phase) -> bool:
        return True


@breaks("one_order", search="hs_no_lock --until 2 --timers 0 --walks 20000")
class NoLock(Replica):
    """A replica ignores its lock, and votes for a chain that conflicts with it."""

    def safe(self, chain: Chain, high: QC) -> bool:
        return True


@breaks("no_hidden_lock", search="--timers 0")
class TwoPhases(Replica):
    """A replica locks a chain on the first certificate, which no other replica may have."""

    @upon(PreCommit)
    def pre_commit(self, src: Pid, qc: QC) -> None:
        if self.shows(qc, "prepare"):
            self.prepared = self.lock = qc
            self.vote(certified(qc).v, "precommit", certified(qc).chain)


@breaks("answered")
class NoOr(Replica):
    """A replica rejects a proposal that does not extend its lock, despite a later certificate."""

    def safe(self, chain: Chain, high: QC) -> bool:
        return extends(chain, certified(self.lock).chain)


@breaks("linearizable", search="hs_invented_request --until 2 --timers 0 --walks 200")
class AnySigner(Replica):
    """A replica does not check that a client signed the request, so a leader can invent one."""

    def is_genuine(self, m: Signed[Operation]) -> bool:
        return True
