"""Tree commit: hierarchical two-phase commit (2PC), where each site votes for its subtree.

Promise  The atomic commit guarantees of two-phase commit, among sites that know only their
         neighbors: Uniform Agreement, Irrevocability, Commit Validity, Isolation and No Unilateral
         Abort. Every site decides if all crashed sites recover.
Model    Asynchronous. Links may lose, duplicate and reorder messages. Any node may crash and
         recover with its disk intact.
Rules    1. On Begin at the root, or Prepare from its parent, a site sends Prepare to its children.
         2. Once all children vote yes, it logs yes and sends Vote to its parent. The root commits
            instead.
         3. Before voting, it aborts and votes no if it cannot commit, a child votes no, or it times
            out or restarts.
         4. After voting yes, it keeps its locks, and sends its parent Inquire on each timeout.
         5. A site logs the outcome that it decides or receives, and sends Decision to its children
            until each answers Ack.
         6. It answers a repeated Prepare with its vote, and Inquire with the outcome, if known.
         7. A recovering site resumes from its log. A root without an outcome aborts.
Why      A transaction spreads through nested calls, so no site knows all the others. Each inner
         site is therefore a participant for its parent and the coordinator for its children. By
         rule 2, its vote stands for its whole subtree.
Blocking By rule 4, a site that has voted "yes" depends on its parent. If an inner site crashes, its
         whole subtree may stay in doubt, even if the rest of the tree committed long ago.
Roles    p1 is the root, and each site calls up to `width` others. `Impatience` is the timeout of
         rules 3 to 5.
Limits   No property requires a commit, since a timeout may always cause an abort.
Changes  Unlike in R*, no end record is logged, so a site that recovers sends the outcome to its
         children again. An abort also goes to children that voted "no".
Cost     3(n-1) messages, plus n-1 acknowledgments. All sites know the outcome after 3 delays per
         level below the root. A root that calls all other sites directly is plain two-phase commit.
Source   Mohan, Lindsay and Obermarck, "Transaction Management in the R* Distributed Database
         Management System" (1986), without presumed abort or presumed commit.
Aliases  hierarchical 2PC, tree 2PC, nested 2PC, hierarchical two-phase commit
"""

from playground.protocol import Ask, Clash, Map, Message, Model, Nodes, Pid, System, Timer, Verdict
from playground.protocol import always, commit, pids, stable, upon
from playground.protocol.commit import Ballot, Begin, Decided, Granted, Lock, Outcome, Refuse, Voted
from playground.protocol.demos import Demo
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
    """A site, which votes for itself and its subtree."""

    above: Pid | None
    below: tuple[Pid, ...]
    vote: Ballot | None = stable(None)
    outcome: Outcome | None = stable(None)
    ready: bool = True  # whether it can commit its own part
    asked: bool = False
    votes: Map[Pid, Ballot] = Map()
    told: frozenset[Pid] = frozenset()  # children that have acknowledged the outcome

    @upon(Begin)
    def begin(self) -> None:
        """Ask the children to prepare, unless this site's vote is already determined."""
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
        """Vote "no" on any refusal, and "yes" once every child has voted "yes"."""
        if self.vote is None and self.asked:
            if not self.ready or "no" in self.votes.values():
                self.say("no")
            elif self.all_below_agree():
                self.say("yes")

    def all_below_agree(self) -> bool:
        return len(self.votes) == len(self.below)

    def say(self, vote: Ballot) -> None:
        """Log this site's vote and send it to the parent. A "no" aborts the transaction at once,
        and a "yes" at the root commits it.
        """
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
        """Reply with the outcome if it is known. A site that was never asked to vote may abort."""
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
        elif self.vote == "yes":  # the root crashed between logging its vote and the outcome
            self.decide("abort")
        else:
            self.say("no")
        if self.outcome is None or len(self.told) < len(self.below):
            self.set_timer(Impatience())

    def recover(self) -> None:
        """Redo the logged vote or outcome, since the crash may have come right after the write.
        Abort if no vote is logged.
        """
        if self.outcome is not None:
            self.output(Decided(self.outcome))
        elif self.vote is not None:
            self.output(Voted(self.vote))
        else:
            self.say("no")
        self.set_timer(Impatience())

    @upon(Refuse)
    def refuse(self) -> None:
        """Make this site vote "no"."""
        self.ready = False

    @upon(Lock)
    def lock(self, tx: str) -> None:
        """Grant a lock request unless this site has voted and the outcome is still unknown."""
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
    """n sites arranged in a tree with p1 at the root. Each has up to `width` children."""
    if n < 1 or width < 1:
        raise ValueError("n and width must be at least 1")
    p = pids("p", n)
    return [
        Site(pid, p[(i - 1) // width] if i else None, p[width * i + 1 : width * (i + 1) + 1])
        for i, pid in enumerate(p)
    ]


def model(nodes: Nodes) -> Model:
    """Any number of sites may be down, but the subtree of a crashed site may block."""
    return Model(links=("lossy", "duplicating", "reordering"), crashes=len(nodes))


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Begin())]


demo = Demo(
    experiment="crash p2 as soon as it has voted yes. Who commits, and who must wait?",
    answer="If the Votes reach p1 before it times out, p1 and p3 commit (rule 2). But p4 and p5 "
    "have voted yes and can ask only their parent p2, so they keep their locks until it recovers "
    "(rule 4).",
    moves=[7, "crash p2", 3],
    lesson="tree_inner_crash",
)


agreement = commit.agreement
irrevocable = commit.irrevocable
unanimity = commit.unanimity
isolation = commit.isolation


@always("AC.S5", sees=[commit.decisions, commit.votes], label="No Unilateral Abort")
def no_unilateral_abort(system: System) -> Verdict:
    """A site that has voted "yes" never aborts unilaterally.
    It aborts only after the root, or a site that has not voted "yes", has aborted.
    """
    aborted = {pid for pid, decided in system.seen(commit.decisions) if decided.outcome == "abort"}
    bound = {pid for pid, voted in system.seen(commit.votes) if voted.vote == "yes"}
    roots = {site.pid for site in system.all(Site) if site.above is None}
    if aborted and aborted <= bound - roots:
        return Clash(f"{min(aborted)} voted yes and then aborted before the root did")
    return True


decided = commit.decided


@picture(sees=[commit.votes, commit.decisions])
def tree(system: System) -> Network:
    """The tree of sites, and which site waits for which. A site in doubt holds its locks."""
    graph = {s.pid: (*s.below, s.above) if s.above else s.below for s in system.all(Site)}
    waits = []
    for s in system.up(Site):
        if s.asked and s.vote is None:
            waits += [Arrow(s.pid, pid, "waits") for pid in s.below if pid not in s.votes]
        elif s.above and s.vote == "yes" and s.outcome is None:
            waits.append(Arrow(s.pid, s.above, "waits", "warn"))
    return network(system, graph, commit.outcomes(system), waits)
