"""Known bugs of joint consensus: C_old and C_new decide without each other."""

from collections.abc import Iterable

from playground.protocol import Pid, breaks
from protocols.replication import raft
from protocols.replication.raft import Members
from protocols.replication.raft_joint import Server


@breaks("leaders_have_it_all", search="rf_joint_skipped --until 3 --timers 1")
class DirectSwitch(Server):
    """The leader appends C_new without a joint phase, so the two configurations can form disjoint
    majorities (figure 10)."""

    def change_membership(self, servers: frozenset[Pid]) -> None:
        raft.Server.change_membership(self, servers)


@breaks("joint_before_new", search="--set n=1 --ask 'p1 ChangeMembers servers={p2,p3}'")
class UnionMajority(Server):
    """The joint phase counts one majority of all servers instead of one of each configuration."""

    def is_majority(self, servers: Iterable[Pid]) -> bool:
        return raft.Server.is_majority(self, servers)


@breaks("joint_before_new", search="--set n=2 --set spare=1")
class NewBeforeCommit(Server):
    """The leader appends C_new without waiting for C_old,new to be committed."""

    def change_membership(self, servers: frozenset[Pid]) -> None:
        super().change_membership(servers)
        if self.state == "leader" and self.is_joint():
            self.append_commands([Members(self.configurations()[-1])])
