"""Three-phase commit gone wrong: mistakes that are easily made, each in the one rule that it
breaks."""

from playground.protocol import Pid, Tick, breaks, upon
from protocols.commit.three_phase_commit import Participant, StateReq


@breaks("AC.S1", search="--crashes 1")
class Naive(Participant):
    """It asks nobody: if the coordinator is silent it aborts in w, and commits in p.  But others
    may be in another state."""

    @upon(Tick)
    def time_out(self) -> None:
        self.silence += 1
        if self.silence == 2 and not self.decided():
            self.finish("commit" if self.state == "p" else "abort")


@breaks("AC.S1", "3PC.S1", search="--crashes 2 --recoveries 0")
class SkipsPhase(Participant):
    """It leads, finds that somebody is precommitted, and commits at once.  If it crashes as it
    tells the others, they know of nobody who is precommitted."""

    def precommit_all(self) -> None:
        self.decide("commit")


@breaks("AC.S1", search="--crashes 2 --recoveries 1")
class CommitsOnReturn(Participant):
    """It comes back precommitted, and commits.  The others may have aborted without it."""

    def recover(self) -> None:
        if self.state == "p":
            self.finish("commit")
        else:
            super().recover()


@breaks("AC.S1", search="3pc_back_too_early --until 1 --crashes 1 --recoveries 1")
class NeverAway(Participant):
    """It comes back, and counts as if it had never been away."""

    def recover(self) -> None:
        super().recover()
        self.away = False


@breaks("AC.S1", search="3pc_two_leaders --until 2 --crashes 2 --recoveries 0")
class RestartsTimeout(Participant):
    """It restarts its timeout on a state request.  If the request reaches only some sites, two of
    them can take over in the same round."""

    @upon(StateReq)
    def report(self, src: Pid) -> None:
        self.silence = 0
        super().report(src)
