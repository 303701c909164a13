"""Two-phase commit in a tree: each site asks those that it has called, and answers for all of them.

Promise  Atomic commit, as two-phase commit has it, among sites of which each knows only its own
         neighbours.
Why      A transaction spreads by calls: a site calls others, which call others.  Nobody knows them
         all.  So each inner site is a participant for the one above it, and the coordinator for
         those below it.  It votes "yes" only when all below it have done so.
Blocking A site that has voted "yes" has to wait for the one above.  If an inner site crashes, all
         below it are in doubt, though the root and the rest of the tree may have committed long
         ago.
Roles    p1 is the root, and each site calls up to `width` others.  `Impatience` gives up what is
         not voted on, asks again for the outcome, or tells it again to those that have not
         acknowledged it.
Cost     3(n-1) messages, and n-1 to acknowledge them.  All know the outcome after 3 delays for each
         level below the root; a root that calls all others itself is plain two-phase commit.
Model    Asynchronous; links may lose, duplicate and reorder; all nodes may crash and recover; disks
         keep what they hold.
Source   Mohan, Lindsay and Obermarck, "Transaction Management in the R* Distributed Database
         Management System" (1986), without its presumptions.
"""

from playground.protocol import Ask, Map, Message, Model, Nodes, Pid, System, Timer, commit, pids
from playground.protocol import stable, upon
from playground.protocol.commit import Ballot, Begin, Decided, Granted, Lock, Outcome, Refuse, Voted
from playground.protocol.display import Pane, tally
from playground.protocol.pictures import Arrow, Network, network, picture


# fmt: off
class Prepare(Message,  label="PREPARE"):  pass
class Vote(Message,     label="VOTE"):     vote: Ballot
class Decision(Message, label="DECISION"): outcome: Outcome
class Ack(Message,      label="ACK"):      pass
class Inquire(Message,  label="INQUIRE"):  pass
class Impatience(Timer):                   pass
# fmt: on


class Site(commit.TransactionManager, commit.ResourceManager):
    """Votes for itself and all below it."""

    above: Pid | None
    below: tuple[Pid, ...]
    vote: Ballot | None = stable(None)
    outcome: Outcome | None = stable(None)
    ready: bool = True  # to commit its own part
    asked: bool = False
    votes: Map[Pid, Ballot] = Map()
    told: frozenset[Pid] = frozenset()  # who has acknowledged the outcome

    @upon(Begin)
    def begin(self) -> None:
        """Ask those below you to prepare, unless you know your vote without them."""
        self.asked = True
        self.conclude()
        if self.vote is None:
            self.send(Prepare(), to=self.below)
        self.set_timer(Impatience())

    @upon(Prepare)
    def prepare(self, src: Pid) -> None:
        if self.vote is None:
            self.begin()
        else:
            self.send(Vote(self.vote), to=src)

    @upon(Vote)
    def count(self, src: Pid, vote: Ballot) -> None:
        self.votes |= {src: vote}
        self.conclude()

    def conclude(self) -> None:
        """One "no" is enough; for a "yes" all below must have said so."""
        if self.vote is None and self.asked:
            if not self.ready or "no" in self.votes.values():
                self.say("no")
            elif self.all_below_agree():
                self.say("yes")

    def all_below_agree(self) -> bool:
        return len(self.votes) == len(self.below)

    def say(self, vote: Ballot) -> None:
        """Tell the site above.  After a "no", or at the root, the outcome is settled."""
        self.vote = vote
        self.output(Voted(vote))
        if vote == "no" or self.above is None:
            self.decide("abort" if vote == "no" else "commit")
        if self.above is not None:
            self.send(Vote(vote), to=self.above)

    def decide(self, outcome: Outcome) -> None:
        self.outcome = outcome
        self.output(Decided(outcome))
        self.send(Decision(outcome), to=self.below)
        self.set_timer(Impatience())

    @upon(Decision)
    def follow(self, src: Pid, outcome: Outcome) -> None:
        if self.outcome is None:
            self.vote = self.vote or "no"
            self.decide(outcome)
        self.send(Ack(), to=src)

    @upon(Ack)
    def check_off(self, src: Pid) -> None:
        self.told |= {src}
        if len(self.told) == len(self.below):
            self.cancel_timer(Impatience())

    @upon(Inquire)
    def answer(self, src: Pid) -> None:
        """If the question never reached you, you have not voted, and may abort."""
        if self.vote is None and not self.asked:
            self.say("no")
        elif self.outcome is not None:
            self.send(Decision(self.outcome), to=src)

    @upon(Impatience)
    def hurry(self) -> None:
        if self.outcome is not None:
            self.send(Decision(self.outcome), to={*self.below} - self.told)
        elif self.vote == "yes" and self.above is not None:
            self.send(Inquire(), to=self.above)
        else:
            self.say("no")
        if self.outcome is None or len(self.told) < len(self.below):
            self.set_timer(Impatience())

    def recover(self) -> None:
        """Carry out what is on disk: the crash may have come right after the write.  Without a
        vote there, abort."""
        if self.outcome is not None:
            self.output(Decided(self.outcome))
        elif self.vote is not None:
            self.output(Voted(self.vote))
        else:
            self.say("no")
        self.set_timer(Impatience())

    @upon(Refuse)
    def refuse(self) -> None:
        """It will vote "no"."""
        self.ready = False

    @upon(Lock)
    def lock(self, tx: str) -> None:
        """From its vote to the outcome its locks are taken."""
        if self.vote is None or self.outcome is not None:
            self.output(Granted(tx))

    def __pane__(self) -> Pane:
        root = self.above is None
        return Pane(
            "root" if root else f"child of {self.above}",
            leads=root,
            vote=self.vote,
            yes_votes=tally([*self.votes.values()].count("yes"), len(self.below))
            if self.below
            else "",
            outcome=self.outcome,
            acks=tally(self.told, len(self.below)) if self.below else "",
        )


def setup(n: int = 5, width: int = 2) -> Nodes:
    """n sites, of which each calls up to `width` others."""
    if n < 1 or width < 1:
        raise ValueError("a tree has a root, and branches")
    p = pids("p", n)
    return [
        Site(pid, p[(i - 1) // width] if i else None, p[width * i + 1 : width * (i + 1) + 1])
        for i, pid in enumerate(p)
    ]


def model(nodes: Nodes) -> Model:
    """Any number may be down; but while one is, those below it may have to wait."""
    return Model(links=("lossy", "duplicating", "reordering"), crashes=len(nodes))


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Begin())]


agreement = commit.agreement
irrevocable = commit.irrevocable
unanimity = commit.unanimity
isolation = commit.isolation
no_unilateral_abort = commit.no_unilateral_abort
decided = commit.decided


@picture(sees=[commit.votes, commit.decisions])
def tree(system: System) -> Network:
    """The tree of sites, and who waits for whom.  A site in doubt holds its locks."""
    graph = {s.pid: (*s.below, s.above) if s.above else s.below for s in system.all(Site)}
    waits = []
    for s in system.up(Site):
        if s.asked and s.vote is None:
            waits += [Arrow(s.pid, pid, "waits") for pid in s.below if pid not in s.votes]
        elif s.above and s.vote == "yes" and s.outcome is None:
            waits.append(Arrow(s.pid, s.above, "waits", "warn"))
    return network(system, graph, commit.outcomes(system), waits)
