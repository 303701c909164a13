"""Known bugs of group membership."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.groups import Installed, Vid
from protocols.groups.group_membership import Attempt, Member, Pack, Plan, Propose


@breaks(
    "majority_goes_on",
    search="--set n=3 --ask 'p1 Accuse who=p2' --ask 'p1 Accuse who=p3' --timers 0",
)
class NoMajority(Member):
    """A process installs a view without a majority, so each side of a partition forms its own group
    (split brain).
    """

    def enough(self, pids: set[Pid] | frozenset[Pid]) -> bool:
        return bool(pids)


@breaks(
    "same_members",
    search="--set n=3 --ask 'p1 Accuse who=p3' --ask 'p2 Accuse who=p1' --timers 0",
)
class ForgetsAccepted(Member):
    """A process does not report the next view that it has already accepted, so a later leader may
    propose a different one.
    """

    @upon(Propose)
    def follow(self, src: Pid, vid: Vid, n: Attempt, last: Plan) -> None:
        if vid == self.vid + 1 and n > self.promised:
            self.promised = n
            self.send(Pack(vid, n, None, None), to=src)


@breaks("self_inclusion", search="--set n=3 --ask 'p1 Accuse who=p3' --timers 0")
class IgnoresExclusion(Member):
    """A process installs the next view without checking that it is still a member."""

    def finish(self, plan: Plan) -> None:
        if self.pid not in plan[0]:
            self.output(Installed(self.vid + 1, plan[0]))
