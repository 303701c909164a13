"""Known bugs of Paxos reconfiguration: quorums from the wrong configuration."""

from playground.protocol import breaks
from playground.protocol.logs import Slot
from protocols.replication.reconfiguration import Server


@breaks(
    "same_log",
    search="mp_wide_window --until 2 --timers 0 --ask 'p4 Appoint who=p4' "
    "--ask 'p4 Submit command=y'",
)
class WideWindow(Server):
    """The leader proposes one slot beyond the alpha window.  A command that it has not learned yet
    may have changed the acceptors of that slot.
    """

    def last_slot(self) -> Slot:
        return super().last_slot() + 1


@breaks("same_log", search="mp_old_promises --until 2 --timers 0")
class AnyPromise(Server):
    """The leader counts promises from the old acceptors as a quorum of the new configuration."""

    def has_promises(self, slot: Slot) -> bool:
        return super().has_promises(self.done if self.done else slot)
