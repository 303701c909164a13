"""Known bugs of the incentive rules."""

from playground.protocol import Pid, Signed, breaks, upon
from protocols.incentives.rational_actors import Actor, Complaint, Fined, Update


@breaks("guilty", search="ra_slander --until 2")
class BelievesComplaints(Actor):
    """An actor fines the accused without checking the proof in the complaint."""

    @upon(Complaint)
    def judge(self, src: Pid, proof: Signed[Update]) -> None:
        self.output(Fined(proof.by, proof.body.r))
