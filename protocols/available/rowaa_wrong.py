"""Known bugs of read one, write all available."""

from playground.protocol import Pid, breaks
from protocols.available.rowaa import Nonce, QuorumServer, Server, Time


@breaks("regular", search="rowaa_stale_return --until 1 --timers 0 --recoveries 1")
class NoValidate(Server):
    """A recovered server serves reads immediately, before it has caught up on missed writes."""

    def recover(self) -> None:
        pass


@breaks(
    "regular",
    search="rowaa_majority_unordered --until 2 --ask 'c3 Read' --timers 0",
    needs="quorum=true",
)
class StoresWhatComes(QuorumServer):
    """With a quorum, a server overwrites its value with an older write. Majorities are not enough
    unless servers can tell which write is newer.
    """

    def is_new(self, src: Pid, n: Nonce, t: Time) -> bool:
        return Server.is_new(self, src, n, t)
