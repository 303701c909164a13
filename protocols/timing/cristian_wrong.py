"""Known bugs of Cristian's algorithm: each breaks one rule."""

from playground.protocol import Instant, Pid, breaks, upon
from protocols.timing.cristian import Client, TimeReply


@breaks("within_bound", search="--horizon 10")
class AnyReply(Client):
    """The client takes a late reply to an earlier attempt for the reply to its current one, and so
    underestimates the round trip.
    """

    @upon(TimeReply)
    def estimate(self, src: Pid, attempt: int, time: Instant) -> None:
        super().estimate(src, self.attempt, time)


@breaks(
    "within_bound",
    search="--set rho=0.1 --drifts 1 --horizon 10 --grain 5",
    needs=lambda rho: "" if rho else "rho=0.1",
)
class IgnoresDrift(Client):
    """The client keeps the error bound of its last reading, although the clocks drift apart."""

    def error_bound(self, now: Instant) -> Instant:
        return self.reading_error
