"""Commit by consensus: one consensus on the outcome, proposed by whoever has seen the votes.

Promise  Atomic commit that decides as long as a majority of the sites is up.  It may abort though
         all have voted "yes", if the coordinator fails or is slow.
Exercise Can you add votes with a veto to Paxos?  Yes: a consensus decides whatever is proposed, so
         nobody may propose "commit" without a "yes" from every site.
How      The coordinator asks all for their votes.  If all say "yes" it proposes to commit, and else
         to abort.  A site that has waited too long proposes what follows from the votes it knows.
Votes    By default only the coordinator hears them.  If it fails, nobody else can propose to
         commit: the others do not have to wait, but they abort.  With everybody=true each vote goes
         to all sites.  Paxos Commit has the votes themselves accepted by a majority, so that any
         leader finds them.
Cost     7(n-1) messages and 7 delays for n sites with Paxos below; with everybody=true
         (n-1)(n+6) messages.
Model    That of the consensus below, which is Paxos unless you put another one there.  Nodes crash
         and recover; their disks keep what they hold.
Source   Guerraoui, "Revisiting the Relationship between Non-Blocking Atomic Commitment and
         Consensus" (1995); Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke
         University).
"""

from playground.protocol import Ask, Layers, Map, Message, Model, Nodes, Pid, Role, System, Timer
from playground.protocol import commit, consensus, layer, stable, upon
from playground.protocol.commit import Ballot, Begin, Decided, Granted, Lock, Outcome, Refuse, Voted
from playground.protocol.consensus import Propose
from playground.protocol.display import Pane, tally
from playground.protocol.pictures import Table, picture


# fmt: off
class Prepare(Message, label="PREPARE"): pass
class Vote(Message,    label="VOTE"):    vote: Ballot
class Impatience(Timer):                 pass
# fmt: on


class Site(commit.TransactionManager, commit.ResourceManager):
    """Votes, and may propose the outcome."""

    sites: tuple[Pid, ...]
    everybody: bool  # hears the votes
    outcome: Role = layer()
    vote: Ballot | None = stable(None)
    ready: bool = True  # to commit its part
    votes: Map[Pid, Ballot] = Map()
    coordinates: bool = False
    decided: Outcome | None = None

    @upon(Begin)
    def begin(self) -> None:
        """Ask all for their votes."""
        self.coordinates = True
        self.send(Prepare(), to=self.sites)

    @upon(Prepare)
    def prepare(self, src: Pid) -> None:
        """Vote once; who is asked again repeats it."""
        if self.vote is None:
            self.vote = "yes" if self.ready else "no"
            self.output(Voted(self.vote))
        self.send(Vote(self.vote), to=self.sites if self.everybody else [src])
        self.set_timer(Impatience())

    @upon(Vote)
    def count(self, src: Pid, vote: Ballot) -> None:
        self.votes |= {src: vote}
        if self.coordinates and (vote == "no" or self.all_agree()):
            self.propose()

    def all_agree(self) -> bool:
        return all(self.votes.get(site) == "yes" for site in self.sites)

    @upon(Impatience)
    def time_out(self) -> None:
        """After an abort, keep asking silent sites to vote: one that missed PREPARE has no timer,
        and would never look for the outcome."""
        silent = {*self.sites} - {*self.votes, self.pid}
        if self.decided is None:
            self.propose()
        elif self.decided == "abort" and silent:
            self.send(Prepare(), to=silent)
            self.set_timer(Impatience())

    def propose(self) -> None:
        """Commit if all have said yes.  If that is not known, abort."""
        if self.decided is None:
            self.request("outcome", Propose("commit" if self.all_agree() else "abort"))

    @upon(consensus.Decided)
    def end(self, value: str) -> None:
        self.decided = "commit" if value == "commit" else "abort"
        if value == "commit":
            self.cancel_timer(Impatience())
        else:
            self.set_timer(Impatience())
        self.output(Decided(self.decided))

    @upon(Refuse)
    def refuse(self) -> None:
        """It will vote "no"."""
        self.ready = False

    @upon(Lock)
    def lock(self, tx: str) -> None:
        """From its vote to the outcome its locks are taken."""
        if self.vote is None or self.decided is not None:
            self.output(Granted(tx))

    def recover(self) -> None:
        """A vote on disk counts.  The others may have decided meanwhile."""
        if self.vote is not None:
            self.output(Voted(self.vote))
            self.set_timer(Impatience())

    def __pane__(self) -> Pane:
        return Pane(
            "coordinator" if self.coordinates else "",
            leads=self.coordinates,
            vote=self.vote,
            yes_votes=tally([*self.votes.values()].count("yes"), len(self.sites)),
            decided=self.decided,
        )


def setup(
    n: int = 3, everybody: bool = False, outcome: Layers = Layers("consensus/paxos")
) -> Nodes:
    """n sites; everybody hears all votes, or only the coordinator does."""
    return [Site(pid, tuple(outcome), everybody, role) for pid, role in outcome.items()]


def model(nodes: Nodes) -> Model:
    """A minority of the sites may be down."""
    return Model(links=("lossy", "duplicating", "reordering"), crashes=(len(nodes) - 1) // 2)


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Begin())]


agreement = commit.agreement
irrevocable = commit.irrevocable
unanimity = commit.unanimity
isolation = commit.isolation
decided = commit.decided


@picture(sees=commit.sites.sees)
def sites(system: System) -> Table:
    """Each site with its vote and its locks.  One in doubt waits for no site in particular."""
    disks = {s.pid: "its vote" if s.vote else "" for s in system.all(Site)}
    waits = {s.pid: ["consensus"] * (s.vote == "yes" and not s.decided) for s in system.all(Site)}
    return commit.site_table(system, disks, waits)
