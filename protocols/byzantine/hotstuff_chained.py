"""Chained HotStuff: pipelined BFT replication with a new leader in every view.

HotStuff's three phases have the same shape: the leader broadcasts a quorum certificate, and all
replicas vote. So one message type is enough. The votes for a block are its first phase, the second
phase of its parent, and so on.

Promise  As in HotStuff: correct replicas execute the same requests in the same order.
Model    As in HotStuff.
Rules    1. View v's leader is replica v mod n. A quorum certificate (QC) is n-f matching signed
            Votes.
         2. With the previous view's QC or n-f NewViews, the leader adds a block, possibly empty, to
            its highest QC's chain, and broadcasts both in Generic.
         3. A replica votes only in increasing views, to the next leader. The block must directly
            follow the QC's, and extend the replica's lock unless the QC is newer.
         4. A higher QC locks the certified block's parent.
         5. Given three successive certified blocks from consecutive views, a replica executes up to
            the first.
         6. On a timeout or f+1 later NewViews, it may advance its view, broadcasts its highest
            QC in NewView, and resends its last Vote to that view's leader.
Limits   As in HotStuff. The clients do not fill the pipeline, since each waits for a reply before
         its next request. With a single client, three empty blocks follow every request.
Why      Rule 5, the three-chain rule, needs consecutive views because another chain may have been
         certified in a gap. Without the resent votes of rule 6, nothing would ever be decided with
         n = 4 and one crashed replica, because no four consecutive leaders would be up.
Pace     After view 1, a timeout leaves a view only if n-f replicas have announced it, or a later
         one.
Changes  Those of HotStuff apply, and so do its clients and its pacemaker. A replica enters the next
         view when it votes, and still votes for a late block of the view before its own. The paper
         resends no votes, and fills a gap between views with dummy blocks. Rule 4 locks across a
         gap, as in the paper's event-driven version. A leader also proposes without a waiting
         request, to complete earlier blocks or after n-f NewViews.
Cost     2(n-1) messages per view, and so per request when the pipeline is full. A single request
         costs as much as in HotStuff, because three views with empty blocks must follow it.
Source   Yin, Malkhi, Reiter, Golan Gueta and Abraham, "HotStuff: BFT Consensus with Linearity and
         Responsiveness" (2019), section 5.
Aliases  pipelined HotStuff, LibraBFT, DiemBFT
"""

from dataclasses import replace

from playground.protocol import Instant, Message, Model, Nodes, Pid, Record, Signed, System, upon
from playground.protocol import name_fields
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, as_log, describe, label_as, tally
from playground.protocol.pictures import Table, of_nodes, picture
from playground.protocol.services import Kind
from protocols.byzantine import hotstuff, pbft
from protocols.byzantine.hotstuff import Client, Executed, Orderer
from protocols.byzantine.pbft import Operation, View, request_digest
from protocols.byzantine.pbft import named as named  # importable in earlier releases


# fmt: off
class Block(Record):                              v: View; m: Signed[Operation] | None
Chain = tuple[Block, ...]
class Vote(Message,    label="VOTE", signed=True): chain: Chain
QC = frozenset[Signed[Vote]]  # n-f votes for the same chain; initially empty
class NewView(Message, label="NEW-VIEW"):          v: View; high: QC
class Generic(Message, label="GENERIC"):           chain: Chain; justify: QC
# fmt: on


class Replica(Orderer):
    """A replica of chained HotStuff, in which each view adds one block."""

    voted: Chain = ()  # what it has last voted for
    high: QC = frozenset()  # the highest certificate that it knows
    lock: Chain = ()
    chain: Chain = ()  # what it has executed
    votes: QC = frozenset()  # votes collected as the next leader

    # ---- the leader

    def propose(self) -> None:
        """As the leader, propose one block in this view if requests are waiting, or if a recent
        block needs more blocks after it before it can be decided.
        """
        done = certified(self.high)
        asked = [*self.views.values()].count(self.v) >= self.quorum()
        ready = asked or view(done) == self.v - 1
        busy = asked or self.waiting or any(block.m for block in done[-3:])
        if self.pid == self.leader(self.v) and self.proposed < self.v and ready and busy:
            self.proposed = self.v
            told = [block.m for block in done]
            news = [m for m in self.waiting.values() if m not in told]
            block = Block(self.v, news[0] if news else None)
            self.send(Generic((*done, block), self.high), to=self.replicas)

    @upon(Vote)
    def count(self, src: Pid, chain: Chain) -> None:
        """As the next leader, combine n-f votes into a certificate, and propose the next block."""
        if src in self.replicas and view(chain) > view(certified(self.high)):
            self.votes |= {self.original()}
            qc = frozenset(s for s in self.votes if s.body.chain == chain)
            if len(qc) >= self.quorum():
                self.learn(qc)
                self.follow(view(chain) + 1)
                self.propose()

    @upon(NewView)
    def gather(self, src: Pid, v: View, high: QC) -> None:
        if src in self.replicas and self.valid(high) and v > self.views.get(src, 0):
            self.learn(high)
            self.join(src, v)
            self.propose()

    # ---- the votes

    @upon(Generic)
    def vote(self, src: Pid, chain: Chain, justify: QC) -> None:
        """Vote once per view, for a safe block that directly extends the certified chain."""
        v = view(chain)
        due = src == self.leader(v) and v >= self.v - 1 and v > view(self.voted)
        due = due and self.is_near(v, view(certified(justify)))
        if due and self.valid(justify) and chain[:-1] == certified(justify):
            safe, requests = self.is_safe(chain, justify), [b.m for b in chain if b.m]
            self.learn(justify)
            if safe and all(self.is_genuine(m) for m in requests):
                self.voted = chain
                self.waiting |= {request_digest(m): m for m in requests if self.is_new(m)}
                self.follow(v + 1)
                self.watch()
                self.send(Vote(chain), to=self.leader(v + 1))

    def is_safe(self, chain: Chain, justify: QC) -> bool:
        """Return whether it is safe to vote for the chain (the safeNode rule): it extends the
        locked chain, or its quorum certificate is from a later view than the lock.
        """
        extends = chain[: len(self.lock)] == self.lock
        return extends or view(certified(justify)) > view(self.lock)

    def learn(self, qc: QC) -> None:
        """Adopt a higher certificate, advance the lock, and execute any newly decided blocks."""
        chain = certified(qc)
        if view(chain) > view(certified(self.high)):
            self.high = qc
            self.votes = frozenset(s for s in self.votes if view(s.body.chain) > view(chain))
            if view(chain[:-1]) > view(self.lock):
                self.lock = chain[:-1]
            self.execute(self.decided(chain))

    def decided(self, chain: Chain) -> Chain:
        """Return the decided prefix of a certified chain. It ends at the last block that starts a
        run of three blocks from consecutive views. All blocks of a certified chain are certified,
        because each block was proposed with a certificate for its predecessor.
        """
        views = [block.v for block in chain]
        ends = [i for i in range(1, len(chain) - 1) if self.in_a_row(*views[i - 1 : i + 2])]
        return chain[: max(ends, default=0)]

    def in_a_row(self, first: View, second: View, third: View) -> bool:
        return (second, third) == (first + 1, first + 2)

    def execute(self, chain: Chain) -> None:
        if len(chain) <= len(self.chain):
            return
        done = sum(block.m is not None for block in self.chain)
        new = [block.m for block in chain[len(self.chain) :] if block.m]
        for n, m in enumerate(new, start=done + 1):
            self.output(Executed(n, request_digest(m), self.apply(m)))
        self.chain, self.failed = chain, 0
        self.watch()

    # ---- views

    def enter(self, v: View) -> None:
        """Enter view v and announce it. Resend this replica's last vote to the new leader, because
        the previous leader may have failed to form a certificate.
        """
        self.follow(v)
        if self.voted:
            self.send(Vote(self.voted), to=self.leader(v))
        self.send(NewView(v, self.high), to=self.replicas)
        self.watch()

    def follow(self, v: View) -> None:
        self.v = max(self.v, v)

    def __pane__(self) -> Pane:
        chains = [vote.body.chain for vote in self.votes]
        best = max(chains, key=lambda chain: (view(chain), chains.count(chain)), default=None)
        votes = best and tally(chains.count(best), self.quorum())
        pane = super().__pane__()
        pane = pane.plus(
            log=as_log(block.m.body for block in self.chain if block.m),
            highQC=_tip(certified(self.high)),
            locked=_tip(self.lock),
            votes=f"{votes} ({_tip(best)})" if best else self._tally_new_views(view(self.voted)),
        ).formerly(votes=best and f"{votes} for {_tip(best)}")
        if not pane.leads and self.proposed == self.v - 1 > 0:  # proposing ends a leader's view
            pane.status = f"proposed B{self.proposed} · view {self.v}"
        return pane.only("log", "highQC", "locked", "votes", "waiting")


def certified(qc: QC) -> Chain:
    """Return the chain that a certificate certifies."""
    return next((s.body.chain for s in qc), ())


def view(chain: Chain) -> View:
    """Return the view of the chain's last block."""
    return chain[-1].v if chain else 0


def _tip(chain: Chain) -> str:
    """Name a chain by its last block; B0 is the genesis block."""
    return f"B{view(chain)}"


def _payload(block: Block) -> str:
    return describe(block.m.body) if block.m else "empty"


label_as(Block, "B{v}")
label_as(Vote, lambda m: f"view {view(m.chain)} · {_tip(m.chain)}")
label_as(NewView, lambda m: f"view {m.v} · highQC {_tip(certified(m.high))}")
label_as(
    Generic,
    lambda m: f"{_tip(m.chain)} {_payload(m.chain[-1])} · QC for {_tip(certified(m.justify))}",
)


def setup(
    f: int = 1, clients: int = 1, object: Kind = "register", patience: Instant = Instant(10)
) -> Nodes:
    """Clients c1.. of an object, and 3f+1 replicas r0.. that tolerate f Byzantine faults."""
    same = hotstuff.setup(f, clients, object, patience)
    users = [node for node in same if isinstance(node, Client)]
    r = tuple(node.pid for node in same[clients:])
    return [*users, *(Replica(pid, r, f, object, patience) for pid in r)]


def model(nodes: Nodes) -> Model:
    return replace(hotstuff.model(nodes), among=Replica)


workload = pbft.workload
demo = Demo(
    experiment="crash r2, the next leader, at the start. Does block B1 still get a QC?",
    answer="Yes, if the other three have voted for it. Their Votes go to the crashed r2 (rule 3), "
    "also after the first timeout, which only announces view 2. The next one starts view 3, whose "
    "leader r3 gets them and forms the QC (rule 6; the paper resends no votes).",
    moves=["crash r2", 27],
    lesson="hs_chained_dead",
)

one_order = hotstuff.one_order
true_results = hotstuff.true_results
linearizable = pbft.linearizable
answered = pbft.answered


@picture()
def chain_of_blocks(system: System) -> Table:
    """The newest blocks of each replica's chain, numbered by view.  A block is voted for, then
    certified (QC), locked and executed (✓).  The note lists the blocks that carry a request."""
    replicas = system.all(Replica)
    rows, blocks = [], set[Block]()
    for r in replicas:
        chain = max(r.voted, certified(r.high), key=view)
        heights = range(len(chain) + 1)[-4:]  # as deep as the pipeline
        rows.append([r.pid, " ← ".join(_staged(r, chain[:height]) for height in heights)])
        blocks.update(block for block in chain[-4:] if block.m)
    requests = sorted((block.v, _payload(block)) for block in blocks)
    table = Table(["", "chain"], rows, ", ".join(f"B{v} {payload}" for v, payload in requests))
    return of_nodes(system, table, [r.pid for r in replicas if r.leader(r.v) == r.pid])


def _staged(replica: Replica, chain: Chain) -> str:
    """Describe a chain's last block and the stage that it has reached at this replica."""
    if chain == replica.chain[: len(chain)]:
        return f"{_tip(chain)} ✓"
    stages = {certified(replica.high): " QC", replica.lock: " lock"}
    return _tip(chain) + stages.get(chain, "")


order = hotstuff.order


name_fields(Block, NewView, m="request", high="highest QC")
