"""Known bugs of fencing: each breaks one rule."""

from playground.protocol import Pid, breaks, upon
from protocols.leases.fencing import Epoch, Gate, Grantor, Kill, Killed, Nonce, Storage


@breaks(
    "epochs_in_order",
    search="--set retry=14 --ask 'c1 Store value=A' --ask 'c2 Store value=B' --horizon 14",
)
class NoFencing(Storage):
    """The storage trusts its clients to check their leases, and accepts every write."""

    def fences(self, src: Pid, epoch: Epoch) -> bool:
        return False


@breaks(
    "epochs_in_order",
    search="--set policy=kill --set retry=14 --ask 'c1 Store value=A' --ask 'c2 Store value=B' "
    "--horizon 14",
    needs="policy=kill",
)
class NoGate(Gate):
    """The storage does not block a client that has been declared dead, and still accepts its
    requests that are in flight.
    """

    @upon(Kill)
    def cut_off(self, src: Pid, who: Pid) -> None:
        self.send(Killed(who), to=src)


@breaks(
    "one_writer",
    search="--set retry=20 --ask 'c1 Store value=A' --ask 'c2 Store value=B' --crashes 1 "
    "--horizon 10 --grain 10",
)
class ForgetsEpoch(Grantor):
    """The grantor does not persist its epoch, and restarts the count after a crash.  Two clients
    then hold the same fencing token.
    """

    epoch: Epoch = 0


@breaks("read_is_fenced", search="--ask 'c1 Read' --horizon 1")
class SilentReads(Storage):
    """The storage does not record the epoch of a read.  A late write from an earlier owner can
    still change the value that the new owner has just read.
    """

    def note(self, src: Pid, epoch: Epoch, nonce: Nonce) -> None:
        pass
