"""Known bugs of centralized mutual exclusion."""

from playground.protocol import Pid, breaks, upon
from protocols.coordination.central_mutex import Release, Server


@breaks("mutual_exclusion", search="--ask 'c1 Enter' --ask 'c2 Enter'")
class Crowded(Server):
    """The server grants the lock without checking whether it is held."""

    def is_free(self) -> bool:
        return True


@breaks("served")
class Forgetful(Server):
    """After a release, the server does not grant the lock until a new request arrives."""

    @upon(Release)
    def free(self, src: Pid) -> None:
        if src == self.inside:
            self.inside = None
