"""Known bugs of Paxos Commit: common mistakes, each of which breaks one rule."""

from playground.protocol import Pid, breaks, majority, upon
from playground.protocol.commit import Outcome
from protocols.commit.paxos_commit import OWN, Accept, Acceptor, Impatience, Leader, Number
from protocols.commit.paxos_commit import Participant, Value, Values


@breaks("unanimity", search="--set participants=2")
class Hopeful(Leader):
    """The leader proposes "prepared" for a missing vote, which only the participant may do."""

    def suitable_value(self, instance: Pid) -> Value:
        found = [votes[instance] for votes in self.promises.values() if instance in votes]
        return max(found)[1] if found else "prepared"


@breaks("unanimity", search="--ask 'p1 Begin' --ask 'p3 Refuse' --timers 0")
class Democratic(Leader):
    """The leader commits if a majority of the participants is prepared. Majorities apply only to
    acceptors: every participant has a veto.
    """

    def chosen(self) -> Outcome | None:
        ready = {
            i for values in self.reports.values() for i, v in values.items() if v == "prepared"
        }
        enough = len(self.reports) >= majority(self.acceptors)
        return (
            "commit" if enough and len(ready) >= majority(self.participants) else super().chosen()
        )


@breaks("agreement", search="--set participants=2")
class Impatient(Participant):
    """A prepared participant aborts on a timeout, although its vote may already be chosen."""

    @upon(Impatience)
    def call_leader(self) -> None:
        self.finish("abort")


@breaks("one_choice", "agreement", search="--set participants=1 --set faster=true")
class TakesLateVotes(Acceptor):
    """The acceptor accepts a participant's vote after a leader has taken over and found none."""

    @upon(Accept)
    def accept(self, src: Pid, n: Number, values: Values) -> None:
        if n == OWN:
            self.fresh |= values
            self.report()
        else:
            super().accept(src, n, values)
