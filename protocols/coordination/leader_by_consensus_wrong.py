"""Known bugs of leader election by consensus."""

from playground.protocol import breaks, upon
from playground.protocol.election import Elect
from protocols.coordination.leader_by_consensus import Process


@breaks("one_leader", search="--timers 0")
class Usurper(Process):
    """A candidate acts as the leader before consensus decides, although others may be candidates
    too.
    """

    @upon(Elect)
    def stand(self) -> None:
        super().stand()
        if self.leader is None:
            self.leader = self.pid
