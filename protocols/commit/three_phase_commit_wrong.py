"""Known bugs of three-phase commit: common mistakes, each of which breaks one rule."""

from playground.protocol import Pid, Tick, breaks, upon
from protocols.commit.three_phase_commit import Participant, StateReq


@breaks("agreement", search="--crashes 1")
class Naive(Participant):
    """On a timeout, a participant decides from its own state alone: it aborts if it is waiting (w)
    and commits if it is precommitted (p). Other participants may be in a different state.
    """

    @upon(Tick)
    def time_out(self) -> None:
        self.silence += 1
        if self.silence == 2 and not self.decided():
            self.finish("commit" if self.state == "p" else "abort")


@breaks("agreement", "nobody_behind", search="--crashes 2 --recoveries 0")
class SkipsPhase(Participant):
    """A new coordinator that finds a precommitted site commits immediately. If it crashes during
    its broadcast, the survivors may find no precommitted site, and abort.
    """

    def precommit_all(self) -> None:
        self.decide("commit")


@breaks("agreement", search="--crashes 2 --recoveries 1")
class CommitsOnReturn(Participant):
    """A site that recovers in the precommitted state (p) commits, although the others may have
    aborted meanwhile.
    """

    def recover(self) -> None:
        if self.state == "p":
            self.finish("commit")
        else:
            super().recover()


@breaks("agreement", search="3pc_back_too_early --until 1 --crashes 1 --recoveries 1")
class NeverAway(Participant):
    """A recovered site takes part in termination as if it had never crashed."""

    def recover(self) -> None:
        super().recover()
        self.away = False


@breaks(
    "agreement",
    search="3pc_two_leaders --until 2 --crashes 2 --recoveries 0",
    needs="participants>=4",
)
class RestartsTimeout(Participant):
    """A site restarts its timeout on a state request. If the request reaches only some sites, two
    of them can take over in the same round.
    """

    @upon(StateReq)
    def report(self, src: Pid) -> None:
        self.silence = 0
        super().report(src)
