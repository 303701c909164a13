"""Known bugs of lock-step rounds."""

from playground.protocol import Instant, breaks
from protocols.timing.lockstep_rounds import MOMENT, Process


@breaks(
    "nothing_late",
    "silence_is_death",
    search="--set n=2 --set rho=0.2 --set D=1 --drifts 2 --horizon 12 --timers any",
    needs=lambda rho: "" if rho else "rho=0.2",
)
class EqualRounds(Process):
    """Every round is as long as the first, although the clocks drift further and further apart."""

    def end_after(self, began: Instant) -> Instant:
        return began + (1 + self.rho) * (self.D + MOMENT) / (1 - self.rho)
