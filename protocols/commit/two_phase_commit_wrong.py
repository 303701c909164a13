"""Known bugs of two-phase commit, each a single mistake, and a Byzantine coordinator."""

from typing import Literal

from playground.protocol import Pid, breaks, upon
from playground.protocol.commit import Ballot, Outcome, Voted

from protocols.commit.two_phase_commit import Ack, Coordinator, Decision, DecisionTimeout, Inquire
from protocols.commit.two_phase_commit import Participant, Status, Vote, VoteTimeout


@breaks("agreement", "no_unilateral_abort", search="--set participants=2 --timers 0 --crashes 1")
class VoteBeforeLog(Participant):
    """The participant votes "yes" before PREPARED is on disk. After a crash in between, it has no
    record of its vote, and aborts while the others commit.
    """

    def send_vote(self, first: bool = False) -> None:
        if self.state == "working" and self.vote == "yes":
            self.send(Vote("yes"), to=self.coordinator)
            self.output(Voted("yes"))
            return self.prepare_or_abort()
        super().send_vote(first)


@breaks(
    "agreement",
    "no_unilateral_abort",
    search="--set participants=2 --set cooperative=true --timers 1",
    needs="cooperative=true participants>=2",
)
class CoopGuess(Participant):
    """An uncertain participant that reaches only uncertain peers concludes that no site has
    committed, and aborts.
    """

    @upon(Status)
    def guess(self, src: Pid, state: Literal["uncertain"]) -> None:
        if self.state == "prepared":
            self.apply_outcome("abort")


@breaks("agreement", "no_unilateral_abort", search="--set participants=2 --timers 0 --crashes 1")
class TimeoutAborts(Participant):
    """A prepared participant aborts on a timeout."""

    @upon(DecisionTimeout)
    def on_decision_timeout(self) -> None:
        if self.state == "prepared":
            self.apply_outcome("abort")


@breaks(
    "isolation",
    search="--set participants=2 --ask 'c Begin' --ask 'p1 Lock tx=T2' --timers 0 --crashes 1",
)
class LostLocks(Participant):
    """A prepared participant does not reacquire its locks after a crash."""

    def recover(self) -> None:
        super().recover()
        self.locked = False


@breaks(
    "agreement",
    "unanimity",
    search="--set participants=2 --set presume=commit --ask 'p1 PrepareNow' --ask 'p2 Refuse' "
    "--crashes 1",
    needs="presume=commit",
)
class EagerPrepare(Participant):
    """Under presumed commit, the participant prepares without being asked. The coordinator has no
    record of the transaction, and so presumes that it committed.
    """

    def may_vote_unsolicited(self) -> bool:
        return self.state == "working"


@breaks(
    "agreement",
    search="--set participants=2 --set presume=abort --set cooperative=true --ask 'c Begin' "
    "--ask 'p2 ReadOnly' --crashes 1",
    needs="cooperative=true participants>=2",
)
class ReaderTestifies(Participant):
    """A participant with an empty log tells its peers that the transaction aborted. But it may have
    voted "readonly", which also leaves the log empty.
    """

    @upon(Inquire)
    def on_peer_inquire(self, src: Pid) -> None:
        if self.state == "aborted":
            self.send(Decision("abort"), to=src)
        else:
            super().on_peer_inquire(src)


@breaks("agreement", "commit_point", search="--set participants=2 --timers 0 --crashes 1")
class TellBeforeLog(Coordinator):
    """The coordinator announces the commit before COMMIT is on disk."""

    def decide(self, outcome: Outcome) -> None:
        self.send(Decision(outcome), to=self.may_be_prepared())
        super().decide(outcome)


@breaks("agreement", search="--set participants=2 --timers 0 --crashes 1")
class HastyAnswer(Coordinator):
    """The coordinator answers an inquiry with "abort" while it keeps collecting votes."""

    @upon(Inquire)
    def on_inquire(self, src: Pid) -> None:
        if self.phase == "waiting":
            self.send(Decision("abort"), to=src)
        else:
            super().on_inquire(src)


@breaks("unanimity", search="--set participants=2 --timers 0 --duplicates 1")
class CountsTwice(Coordinator):
    """The coordinator counts votes instead of voters, so a duplicate vote counts twice."""

    count: int = 0

    @upon(Vote)
    def on_vote(self, src: Pid, vote: Ballot) -> None:
        if self.phase == "waiting" and vote == "yes":
            self.count += 1
            if self.count == len(self.participants):
                self.decide("commit")
        else:
            super().on_vote(src, vote)


@breaks("agreement", search="--set participants=2 --timers 0 --crashes 1")
class ForgetsEarly(Coordinator):
    """The coordinator forgets a commit after the first ack, and answers later inquiries with
    "abort".
    """

    @upon(Ack)
    def on_ack(self, src: Pid) -> None:
        if self.phase in ("committed", "aborted"):
            self.log += ("END",)
            self.forget()


@breaks("agreement", search="--set participants=2 --timers 0 --crashes 1")
class BeginsAgain(Coordinator):
    """The coordinator treats a forgotten transaction as a new one. Old votes count again, although
    it has told some of the voters to abort.
    """

    def recover(self) -> None:
        super().recover()
        if self.phase == "forgotten":
            self.phase = "idle"

    def forget(self) -> None:
        super().forget()
        self.phase = "idle"


@breaks(
    "agreement",
    "unanimity",
    search="--set participants=2 --set presume=commit --crashes 1",
    needs="presume=commit",
)
class CollectsUnlogged(Coordinator):
    """Presumed commit without logging COLLECT. After a crash in phase 1, the coordinator has no
    record and presumes a commit.
    """

    def start_voting(self) -> None:
        if self.phase == "idle":
            self.phase = "waiting"
            self.set_timer(VoteTimeout())


@breaks("agreement", search="--set participants=2 --timers 0", byzantine=True)
class TwoFaced(Coordinator):
    """An equivocating coordinator tells the first participant to commit and the others to abort. It
    sends every message in its own name, so signatures do not expose it.
    """

    def announce(self, outcome: Outcome) -> None:
        first, *others = self.participants
        self.forget()
        self.cancel_timer(VoteTimeout())
        self.send(Decision("commit"), to=first)
        self.send(Decision("abort"), to=others)
