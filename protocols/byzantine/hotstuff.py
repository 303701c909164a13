"""HotStuff: a replicated object among liars, whose leader can be replaced at little cost.

All votes go to the leader, which turns n-f of them into a certificate and sends that to all.  So a
phase takes 2(n-1) messages and not n(n-1), and a new leader needs one certificate of each replica,
where PBFT sends whole logs.  The price is a third phase.

Promise  Correct replicas execute the same requests in the same order, and a correct client gets the
         result.  Once delays are bounded, a correct leader that has enough time decides.
Model    As PBFT: asynchronous, lossy links, signed messages, at most f of n > 3f replicas lie.  Who
         forgets what it has signed counts as a liar.
Chain    A proposal is a whole history of requests.  In each view the leader, v mod n, adds one to
         the highest certified chain that n-f replicas have shown it.
Steps    PREPARE: "vote for this chain." PRE-COMMIT shows the certificate of these votes, and
         COMMIT that of the next ones.  Whoever gets it locks the chain.  DECIDE shows the third
         one: execute.  A replica votes for a chain that extends the one it has locked, or that
         comes with a certificate of a later view.
Why      A decided chain is locked by f+1 honest replicas, so no other one gets n-f votes, unless a
         later certificate shows that it can't have been decided.  The third phase is there for
         progress: when a replica locks a chain, f+1 honest ones have its certificate, so every new
         leader hears of it.
Pace     Who gives up waits for others: it tells all of them which view it wants, and they join f+1.
         This is not part of the paper, nor of the cost.
Cost     9n-7 messages for a request, 9 delays: 29 messages for n = 4, 56 for n = 7, 83 for n = 10;
         PBFT takes 29, 92 and 191, and 5 delays.  A new view takes n-1 messages.
Source   Yin, Malkhi, Reiter, Golan Gueta and Abraham, "HotStuff: BFT Consensus with Linearity and
         Responsiveness" (2019).
"""

from typing import Literal

from playground.protocol import Clash, Digest, Instant, Map, Message, Model, Nodes, Output, Pid
from playground.protocol import Role, Signed, System, Timer, Verdict, always, at_most_one_per, ever
from playground.protocol import initially, outputs, pids, upon
from playground.protocol.display import Pane, as_list, as_log, describe, label_as, tally
from playground.protocol.logs import by_slot
from playground.protocol.pictures import Table, of_nodes, picture
from playground.protocol.services import OBJECTS, Kind, Value, applied
from protocols.byzantine import pbft
from protocols.byzantine.pbft import Operation, Reply, Request, View, named

Phase = Literal["prepare", "precommit", "commit"]
Chain = tuple[Signed[Operation], ...]
PHASES: tuple[Phase, ...] = ("prepare", "precommit", "commit")


# fmt: off
class Vote(Message,      label="VOTE", signed=True): v: View; phase: Phase; chain: Chain
QC = frozenset[Signed[Vote]]  # a quorum certificate: n-f votes for the same; empty at the beginning
class NewView(Message,   label="NEW-VIEW"):          v: View; high: QC
class Prepare(Message,   label="PREPARE"):           v: View; chain: Chain; high: QC
class PreCommit(Message, label="PRE-COMMIT"):        qc: QC
class Commit(Message,    label="COMMIT"):            qc: QC
class Decide(Message,    label="DECIDE"):            qc: QC
class Timeout(Timer):                                pass
class Executed(Output):                              n: int; d: Digest; result: Value
# fmt: on

START = Vote(0, "prepare", ())


class Client(pbft.Client):
    """It begins with the leader of view 1."""

    v: View = 1


class Orderer(Role):
    """Takes requests, executes them, and gives up on a leader that is too slow.  How the order gets
    its certificates is another matter: see `Replica`, and `hotstuff_chained`."""

    replicas: tuple[Pid, ...]
    f: int
    object: Kind
    patience: Instant
    v: View = 1
    waiting: Map[Digest, Signed[Operation]] = Map()
    state: Value = initially(lambda self: OBJECTS[self.object].initial)
    replies: Map[Pid, tuple[int, Value]] = Map()  # the last one to each client
    failed: int = 0  # views since the last decision: the timeout doubles with each
    proposed: View = 0  # as a leader, in this view
    views: Map[Pid, View] = Map()  # the last view that each replica wanted

    # ---- requests

    @upon(Request)
    def receive(self, src: Pid, m: Signed[Operation]) -> None:
        last, result = self.replies.get(m.by, (0, None))
        if m.body.t == last:
            self.send(Reply(self.v, last, result), to=m.by)
        elif m.body.t > last and self.is_genuine(m):
            idle = not self.waiting
            self.waiting |= {named(m): m}
            if idle:  # otherwise retries would keep a dead leader's view alive
                self.watch()
            self.propose()

    def is_genuine(self, m: Signed[Operation]) -> bool:
        """Only clients issue requests: a Byzantine leader could sign one of its own."""
        return m.by not in self.replicas

    def propose(self) -> None:
        """As the leader: a chain for this view's phases, or a block for its only one."""
        raise NotImplementedError

    def apply(self, m: Signed[Operation]) -> Value:
        """A request that is there twice is executed once."""
        result = None
        if self.is_new(m):
            self.state, result = applied(self.object, self.state, m.body.f, m.body.value)
            self.replies |= {m.by: (m.body.t, result)}
            self.send(Reply(self.v, m.body.t, result), to=m.by)
        self.waiting = self.waiting.without(named(m))
        return result

    def is_new(self, m: Signed[Operation]) -> bool:
        last, _ = self.replies.get(m.by, (0, None))
        return bool(m.body.t > last)

    # ---- views

    def watch(self) -> None:
        if self.waiting:
            self.set_timer(Timeout(), after=self.patience * 2**self.failed)
        else:
            self.cancel_timer(Timeout())

    @upon(Timeout)
    def give_up(self) -> None:
        """Move on, and tell everybody; or call the others again, if too few have got here."""
        here = [v for v in self.views.values() if v >= self.v]
        alone = self.v > 1 and len(here) < self.quorum()
        self.failed += not alone
        self.enter(self.v if alone else self.v + 1)

    def join(self, src: Pid, v: View) -> None:
        """Follow f+1 replicas that want another view, or want this one to begin anew: one of them
        is honest."""
        self.views |= {src: v}
        mine = self.views.get(self.pid, 0)
        ahead = sorted(v for v in self.views.values() if self.v <= v > mine)
        if len(ahead) > self.f:
            self.enter(ahead[0])

    def enter(self, v: View) -> None:
        """Show the others a certificate: of a kind that depends on the phases."""
        raise NotImplementedError

    def is_near(self, v: View, certified: View) -> bool:
        """Go at most one view beyond your own, or beyond a certificate.  Otherwise a liar could
        lure you so far ahead that the others never catch up."""
        return v <= max(self.v, certified) + 1

    def leader(self, v: View) -> Pid:
        return self.replicas[v % len(self.replicas)]

    # ---- certificates

    def quorum(self) -> int:
        return len(self.replicas) - self.f

    def valid(self, qc: frozenset[Signed]) -> bool:
        """n-f different replicas have signed the same vote."""
        signers = {s.by for s in qc if s.by in self.replicas}
        return not qc or (len({s.body for s in qc}) == 1 and len(signers) >= self.quorum())

    def __pane__(self) -> Pane:
        leads = self.leader(self.v) == self.pid
        return Pane(
            f"{'leader' if leads else 'replica'} · view {self.v}",
            leads=leads,
            waiting=as_list(m.body for m in self.waiting.values()),
        )


class Replica(Orderer):
    """Takes a chain through three phases in each view."""

    voted: tuple[View, int] = (0, 0)  # the view and phase of its last vote
    prepared: QC = frozenset()  # the highest certificate that it knows
    lock: QC = frozenset()
    chain: Chain = ()  # what it has executed
    shown: Map[Pid, QC] = Map()  # the certificate that each replica has last shown
    votes: frozenset[Signed[Vote]] = frozenset()  # as a leader

    # ---- the leader

    def propose(self) -> None:
        """Once in a view, when n-f replicas have shown their certificates, extend the highest."""
        shown = [self.shown[src] for src, v in self.views.items() if v == self.v]
        ready = self.v == 1 or len(shown) >= self.quorum()
        if self.pid == self.leader(self.v) and self.proposed < self.v and self.waiting and ready:
            self.proposed = self.v
            high = max((*shown, self.prepared), key=lambda qc: certified(qc).v)
            done = certified(high).chain
            new = [m for m in self.waiting.values() if m not in done]
            self.send(Prepare(self.v, (*done, *new[:1]), high), to=self.replicas)

    @upon(Vote)
    def count(self, src: Pid, v: View, phase: Phase, chain: Chain) -> None:
        """Make a certificate of n-f votes, and show it to all."""
        vote = self.original()
        if src in self.replicas and v == self.v and vote not in self.votes:
            self.votes |= {vote}
            qc = frozenset(s for s in self.votes if s.body == vote.body)
            if len(qc) == self.quorum():
                show = {"prepare": PreCommit, "precommit": Commit, "commit": Decide}[phase]
                self.send(show(qc), to=self.replicas)

    @upon(NewView)
    def gather(self, src: Pid, v: View, high: QC) -> None:
        if src in self.replicas and self.valid(high) and v > self.views.get(src, 0):
            self.shown |= {src: high}
            self.join(src, v)
            self.propose()

    # ---- the votes

    @upon(Prepare)
    def prepare(self, src: Pid, v: View, chain: Chain, high: QC) -> None:
        """Vote for a chain that extends the certificate that comes with it, if it is safe."""
        due = src == self.leader(v) and v >= self.v and self.is_near(v, certified(high).v)
        if due and self.valid(high) and extends(chain, certified(high).chain):
            if not (self.safe(chain, high) and all(map(self.is_genuine, chain))):
                return
            self.follow(v)
            idle = not self.waiting
            self.waiting |= {named(m): m for m in chain if self.is_new(m)}
            if idle or self.may_vote(v, "prepare"):  # repeating a proposal buys no time
                self.watch()
            self.vote(v, "prepare", chain)

    def safe(self, chain: Chain, high: QC) -> bool:
        """It keeps what is locked, or is backed by a certificate of a later view."""
        locked = certified(self.lock)
        return extends(chain, locked.chain) or certified(high).v > locked.v

    @upon(PreCommit)
    def pre_commit(self, src: Pid, qc: QC) -> None:
        if self.shows(qc, "prepare"):
            self.prepared = qc
            self.vote(certified(qc).v, "precommit", certified(qc).chain)

    @upon(Commit)
    def commit(self, src: Pid, qc: QC) -> None:
        if self.shows(qc, "precommit"):
            self.lock = qc
            self.vote(certified(qc).v, "commit", certified(qc).chain)

    @upon(Decide)
    def decide(self, src: Pid, qc: QC) -> None:
        """What is decided is decided, in whatever view you are."""
        said = certified(qc)
        if self.valid(qc) and said.phase == "commit" and len(said.chain) >= len(self.chain):
            self.execute(said.chain)
            self.failed = 0
            if said.v >= self.v:
                self.follow(said.v + 1)
                self.send(NewView(self.v, self.prepared), to=self.leader(self.v))
                self.watch()

    def shows(self, qc: QC, phase: Phase) -> bool:
        """A certificate of this phase, and not of an old view."""
        said = certified(qc)
        if not (qc and self.valid(qc) and said.phase == phase and said.v >= self.v):
            return False
        self.follow(said.v)
        return True

    def vote(self, v: View, phase: Phase, chain: Chain) -> None:
        """Once in each phase of a view, and never backwards."""
        if self.may_vote(v, phase):
            self.voted = (v, PHASES.index(phase) + 1)
            self.send(Vote(v, phase, chain), to=self.leader(v))

    def may_vote(self, v: View, phase: Phase) -> bool:
        return (v, PHASES.index(phase) + 1) > self.voted

    def execute(self, chain: Chain) -> None:
        for n, m in enumerate(chain[len(self.chain) :], start=len(self.chain) + 1):
            self.output(Executed(n, named(m), self.apply(m)))
        self.chain = chain

    # ---- views

    def enter(self, v: View) -> None:
        """Show the next leader the highest certificate that you know, and call the others."""
        self.follow(v)
        self.send(NewView(v, self.prepared), to=self.replicas)
        self.watch()

    def follow(self, v: View) -> None:
        """Forget the votes of the view before."""
        if v > self.v:
            self.v, self.votes = v, frozenset()

    def __pane__(self) -> Pane:
        phases = [vote.body.phase for vote in self.votes]
        phase = max(phases, key=PHASES.index, default=None)
        pane = super().__pane__()
        pane = pane.plus(
            log=as_log(m.body for m in self.chain),
            highQC=_qc_label(self.prepared),
            locked=_qc_label(self.lock),
            votes=phase and f"{tally(phases.count(phase), self.quorum())} {phase}",
        )
        return pane.only("log", "highQC", "locked", "votes", "waiting")


def certified(qc: QC) -> Vote:
    """What a certificate says."""
    return next((s.body for s in qc), START)


def extends(chain: Chain, other: Chain) -> bool:
    return chain[: len(other)] == other


def _tip(chain: Chain) -> str:
    """A chain by its height and last request."""
    return f"#{len(chain)} {describe(chain[-1].body)}" if chain else "empty chain"


def _qc_label(qc: QC) -> str:
    return f"#{len(certified(qc).chain)} view {certified(qc).v}" if qc else "-"


label_as(Vote, lambda m: f"view {m.v} · {m.phase} · {_tip(m.chain)}")
label_as(NewView, lambda m: f"view {m.v} · highQC {_qc_label(m.high)}")
label_as(Prepare, lambda m: f"view {m.v} · {_tip(m.chain)} · highQC {_qc_label(m.high)}")
label_as(PreCommit, lambda m: f"view {certified(m.qc).v} · QC for {_tip(certified(m.qc).chain)}")
label_as(Commit, lambda m: f"view {certified(m.qc).v} · QC for {_tip(certified(m.qc).chain)}")
label_as(Decide, lambda m: f"view {certified(m.qc).v} · QC for {_tip(certified(m.qc).chain)}")
label_as(Executed, lambda e: f"#{e.n} {pbft.digest_label(e.d)}")


def setup(
    f: int = 1, clients: int = 1, object: Kind = "register", patience: Instant = Instant(10)
) -> Nodes:
    """Clients c1.. of an object, and 3f+1 replicas r0.. that are prepared for f liars."""
    if patience < 0:
        raise ValueError("patience must not be negative")
    if f < 1 or clients < 1:
        raise ValueError("f and the number of clients must be at least 1")
    r = tuple(f"r{i}" for i in range(3 * f + 1))
    return [
        *(Client(c, object, r, f, patience) for c in pids("c", clients)),
        *(Replica(pid, r, f, object, patience) for pid in r),
    ]


def model(nodes: Nodes) -> Model:
    [f] = {node.f for node in nodes if isinstance(node, Orderer)}
    return Model(
        links=("lossy", "duplicating", "reordering"),
        byzantine=f,
        resilience=3,
        among=Replica,
        auth="sig",
        recovery=False,
    )


workload = pbft.workload


def forgeries(nodes: Nodes) -> list[tuple[Pid, Pid, Message]]:
    """What the leader of view 1 may say: a chain of any request, with a certificate or without."""
    replicas = [node for node in nodes if isinstance(node, Replica)]
    first, leader, *others = [replica.pid for replica in replicas]
    quorum = [leader, first, *others][: replicas[0].quorum()]
    found: list[tuple[Pid, Pid, Message]] = []
    for client, call in workload(nodes):
        chain = (Signed(Operation(call.f, call.value, 1), client),)
        vote = Vote(1, "prepare", chain)
        qc = frozenset(Signed(vote, pid) for pid in quorum)
        for pid in (first, *others):
            found += [(leader, pid, Prepare(1, chain, frozenset())), (leader, pid, PreCommit(qc))]
    return found


executions = outputs(Executed)
certificates = ever(Replica, "prepared")
locks = ever(Replica, "lock")


def honest(system: System) -> set[Pid]:
    return {node.pid for node in system.correct(Orderer)}


@always("HS.S1", sees=[executions])
def one_order(system: System) -> Verdict:
    """No two correct replicas execute different requests at the same place."""
    loyal = honest(system)
    done = ((e.n, r, e.d) for r, e in system.seen(executions) if r in loyal)
    return at_most_one_per("place", "executes", done)


@always("HS.S2", sees=[certificates])
def one_certificate(system: System) -> Verdict:
    """In a view only one chain gets a certificate of its first phase."""
    first: dict[View, Chain] = {}
    for pid, qc in system.seen(certificates):
        said = certified(qc)
        if pid in honest(system) and first.setdefault(said.v, said.chain) != said.chain:
            return Clash(f"two chains have a certificate in view {said.v}")
    return True


@always("HS.S3", sees=[certificates, locks])
def no_hidden_lock(system: System) -> Verdict:
    """If a correct replica has locked a chain, f+1 correct ones have a certificate as high."""
    loyal = honest(system)
    known = dict.fromkeys(loyal, 0)
    for pid, qc in system.seen(certificates):
        if pid in loyal:
            known[pid] = max(known[pid], certified(qc).v)
    needed = system.all(Replica)[0].f + 1
    for pid, qc in system.seen(locks):
        if pid in loyal and sum(v >= certified(qc).v for v in known.values()) < needed:
            return Clash(f"{pid} has locked a chain of which fewer than {needed} replicas know")
    return True


linearizable = pbft.linearizable
answered = pbft.answered


@picture(sees=[executions])
def order(system: System) -> Table:
    """What each replica has executed, in order; ✗ where replicas differ."""
    done = sorted(system.seen(executions), key=repr)
    logs = {
        r.pid: {e.n: pbft.digest_label(e.d) for pid, e in done if pid == r.pid}
        for r in system.all(Orderer)
    }
    return of_nodes(system, by_slot(logs, {pid: max(log, default=0) for pid, log in logs.items()}))
