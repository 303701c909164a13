"""Known bugs of Zab: each omits one rule of discovery, synchronization or broadcast."""

from playground.protocol import Pid, breaks, upon
from protocols.replication.zab import Epoch, History, NewEpoch, Server


@breaks("primary_integrity", search="zab_longest_history --until 3 --timers 0")
class LongestHistory(Server):
    """The leader selects the longest history, regardless of its epoch."""

    def recency(self, reply: tuple[Epoch, History]) -> tuple[Epoch, int]:
        return 0, len(reply[1])


@breaks("primary_integrity", search="zab_early_epoch --until 2 --timers 0")
class EarlyEpoch(Server):
    """A follower updates its current epoch when it promises, before it has that epoch's history.
    Its stale history then looks like the most recent one."""

    @upon(NewEpoch)
    def promise(self, src: Pid, epoch: Epoch) -> None:
        super().promise(src, epoch)
        if self.follows(src, epoch):
            self.current = epoch


@breaks("local_order", search="zab_gap --until 2 --timers 0")
class AcceptsGaps(Server):
    """A follower accepts a proposal although it has missed the previous one."""

    def is_next(self, counter: int) -> bool:
        return counter > self.counter()


@breaks("one_leader", search="zab_two_promises --until 1 --timers 0 --ask 'p3 Appoint who=p1'")
class PromisesTwice(Server):
    """A follower promises an epoch to whichever leader proposes it, even to a second one."""

    @upon(NewEpoch)
    def promise(self, src: Pid, epoch: Epoch) -> None:
        if self.follows(src, epoch):
            self.promised_to = src
        super().promise(src, epoch)
