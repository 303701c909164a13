"""Known bugs of the universal construction: too little helping, too much, and no consensus."""

from playground.protocol import Pid, breaks, upon
from protocols.consensus.universal_construction import Operation, Process, Propose, SharedMemory


@breaks("wait_free", search="uc_starvation --until 3 --timers 0 --ask 'p1 Call f=read'")
class NoHelping(Process):
    """A process proposes only its own operation.  This is lock-free, but not wait-free."""

    def needs_help(self, operation: Operation) -> bool:
        return False


@breaks("exactly_once")
class HelpsTwice(Process):
    """A process helps an announced operation without checking whether it already has a slot."""

    def needs_help(self, operation: Operation) -> bool:
        return True


@breaks("linearizable")
class LastWriteWins(SharedMemory):
    """Each slot is a plain register instead of a consensus object, so every proposer wins."""

    @upon(Propose)
    def decide(self, src: Pid, slot: int, operation: Operation) -> None:
        self.decided |= {slot: operation}
        super().decide(src, slot, operation)
