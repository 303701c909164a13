"""Known bugs of Bracha's broadcast: each lowers a threshold or omits a rule."""

from playground.protocol import breaks, majority
from playground.protocol.display import Pane
from protocols.byzantine.bracha_broadcast import Delivered, Process, Value


@breaks("totality", search="bb_no_join --until 1")
class NoJoin(Process):
    """A node sends READY only on a quorum of ECHOs, never on f+1 READYs (no amplification)."""

    def one_honest(self) -> int:
        return len(self.processes) + 1


@breaks("totality", search="bb_ready_for_one --until 1")
class DeliverAtF1(Process):
    """A node delivers after f+1 READYs. A Byzantine node may have sent READY to this node only,
    leaving too few for the others.
    """

    def ready_quorum(self) -> int:
        return self.f + 1


@breaks("totality", search="bb_echo_only --until 1")
class DeliverOnEcho(Process):
    """A node delivers as soon as it is ready, although the others may never become ready."""

    def get_ready(self, value: Value) -> None:
        super().get_ready(value)
        self.delivered = value
        self.output(Delivered(value))

    def __pane__(self) -> Pane:
        pane = super().__pane__()
        return pane.plus(readies="skipped") if self.delivered else pane


@breaks("integrity", search="--corrupt p3 --forgeries 3")
class JoinAtF(Process):
    """A node becomes ready after f READYs, all of which may be Byzantine."""

    def one_honest(self) -> int:
        return self.f


@breaks(
    "agreement",
    search="--set n=5 --corrupt s --forgeries 10 --walks 20000",
    needs=lambda n, f: "n=5 f=1" if (n + f) // 2 == n // 2 else "",
)
class Majorities(Process):
    """A node uses simple majorities as quorums. Two majorities may share only a Byzantine node."""

    def echo_quorum(self) -> int:
        return majority(self.processes)

    def ready_quorum(self) -> int:
        return majority(self.processes)
