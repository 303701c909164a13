"""PBFT with early answers: a client waits 4 delays for a write instead of 5, and 2 for a read.

Replicas answer before they know that a request is committed, and reads need no order at all.  For
both the client has to hear the same from more replicas.

Promise  As PBFT; but a single liar can keep a client waiting, see below.
Model    As PBFT.
Writes   A replica that is prepared for a request, and has executed all lower numbers, tells the
         client at once what the result will be.  It executes the request when it is committed, as
         always.  2f+1 equal answers from one view are enough: f+1 of them are honest, so every
         later primary hears of the request, and proposes it again.
Reads    The client asks all replicas, and each answers from its state; but if it has told somebody
         the result of a request that is not committed yet, it waits for that.  If there are no 2f+1
         equal answers, since a write is under way, the client has its read ordered like a write.
Why      2f+1 replicas have answered a write before it returned.  Any 2f+1 that answer a later read
         include an honest one of these, and it does not answer without the write.
Trap     So a write needs 2f+1 answers as well, and not f+1.  But a lying primary can leave out f
         honest backups, and keep silent towards the client: then f+1 answers are all that come,
         until a checkpoint lets the others catch up.
Cost     2n^2-n+1 messages for a write, as PBFT, but 4 delays.  2n messages and 2 delays for a read:
         8 for f = 1, 14 for f = 2.
Source   Castro and Liskov, "Practical Byzantine Fault Tolerance and Proactive Recovery" (2002);
         Berger, Reiser and Bessani, "Making Reads in BFT State Machine Replication Fast,
         Linearizable, and Live" (2021) for the trap.
"""

from dataclasses import replace

from playground.protocol import Clash, Digest, Instant, Map, Message, Model, Nodes, Pid, Signed
from playground.protocol import System, Verdict, always, sent, services, upon
from playground.protocol.display import Pane, label_as, tally
from playground.protocol.services import Call, Kind, Value, applied
from protocols.byzantine import pbft
from protocols.byzantine.pbft import Commit, Operation, Prepare, Reply, View


# fmt: off
class Read(Message,  label="READ-ONLY"): m: Signed[Operation]
class Early(Message, label="TENTATIVE"): v: View; t: int; result: Value
# fmt: on


class Client(pbft.Client):
    """Waits for more answers than in PBFT, but not so long."""

    replies: Map[Pid, tuple[View | None, Value]] = Map()  # with its view, if it is tentative

    def submit(self, m: Signed[Operation]) -> None:
        if services.reads(self.object, m.body.f, m.body.value):
            self.send(Read(m), to=self.replicas)
        else:
            super().submit(m)

    @upon(Early)
    def hear_early(self, src: Pid, v: View, t: int, result: Value) -> None:
        view, _ = self.replies.get(src, (v, None))
        if view is not None:  # else it has told the final result
            self.hear(src, v, t, (v, result))

    @upon(Reply)
    def reply(self, src: Pid, v: View, t: int, result: Value) -> None:
        self.hear(src, v, t, (None, result))

    def hear(self, src: Pid, v: View, t: int, answer: tuple[View | None, Value]) -> None:
        """Believe 2f+1 replicas that say the same, in the same view if they are not sure yet."""
        if self.pending is None or t != self.t or src not in self.replicas:
            return
        self.replies |= {src: answer}
        views = [view for view, result in self.replies.values() if result == answer[1]]
        early = max((views.count(view) for view in views if view is not None), default=0)
        if early + views.count(None) >= self.enough():
            self.believe(v, answer[1])

    def enough(self) -> int:
        return 2 * self.f + 1

    def __pane__(self) -> Pane:
        replies = [*self.replies.values()]
        counts = (sum(r in (reply, (None, reply[1])) for r in replies) for reply in replies)
        matching = tally(max(counts, default=0), self.enough())
        return super().__pane__().plus(replies=self.pending and matching)


class Replica(pbft.Replica):
    """Answers as soon as it is prepared."""

    told: tuple[View, int] = (0, 0)  # the view and number of its last early answer
    reads: Map[Pid, Signed[Operation]] = Map()  # they wait until that is committed

    @upon(Prepare)
    def prepare(self, src: Pid, v: View, n: int, d: Digest) -> None:
        super().prepare(src, v, n, d)
        self.look_ahead()

    @upon(Commit)
    def commit(self, src: Pid, v: View, n: int, d: Digest) -> None:
        super().commit(src, v, n, d)
        self.look_ahead()

    def look_ahead(self) -> None:
        """Tell what the next request will return, if you are prepared for it."""
        place = (self.v, self.executed + 1)
        for p in self.prepared(self.log).values():
            if (p.v, p.n) == place > self.told and p.m and self.is_new(p.m) and not self.changing:
                self.told = place
                _, result = applied(self.object, self.state, p.m.body.f, p.m.body.value)
                self.send(Early(self.v, p.m.body.t, result), to=p.m.by)

    def report(self, client: Pid, t: int, result: Value) -> None:
        """Say nothing twice; but now those that read may know."""
        if self.told != (self.v, self.executed):
            super().report(client, t, result)

    @upon(Read)
    def read(self, src: Pid, m: Signed[Operation]) -> None:
        if src == m.by and services.reads(self.object, m.body.f, m.body.value):
            self.reads |= {src: m}
            self.answer_reads()

    def answer_reads(self) -> None:
        if not self.is_behind():
            for client, m in self.reads.items():
                _, result = applied(self.object, self.state, m.body.f, m.body.value)
                self.answer(client, m.body.t, result)
            self.reads = Map()

    def is_behind(self) -> bool:
        """Has it told a result that is not in its state yet?"""
        return self.executed < self.told[1]

    def execute(self) -> None:
        super().execute()
        self.answer_reads()


label_as(Early, lambda m: f"view {m.v} · request {m.t} · {services.result_label(m.result)}")


def setup(
    f: int = 1,
    clients: int = 2,
    object: Kind = "register",
    period: int = 2,
    patience: Instant = Instant(10),
) -> Nodes:
    """Clients c1.. of an object, and 3f+1 replicas r0.. that are prepared for f liars."""
    same = pbft.setup(f, 0, clients, object, period, patience)
    replicas = tuple(r.pid for r in same[clients:])
    return [
        *(Client(c.pid, object, replicas, f, patience) for c in same[:clients]),
        *(Replica(r, replicas, f, object, period, patience, "A") for r in replicas),
    ]


def model(nodes: Nodes) -> Model:
    """As PBFT; but that every request is answered is not promised if a replica lies."""
    return replace(pbft.model(nodes), among=Replica, gives_up=("answered",))


def workload(nodes: Nodes) -> list[tuple[Pid, Call]]:
    """The first client writes, and the others read."""
    first, *others = [node.pid for node in nodes if isinstance(node, Client)]
    return [(first, Call("write", "A")), *((pid, Call("read")) for pid in others)]


forgeries = pbft.forgeries

answers = sent(Reply)
early_answers = sent(Early)


@always("BF.S4", sees=[answers, early_answers, pbft.results])
def true_results(system: System) -> Verdict:
    """A correct client gets no result that no correct replica has told."""
    told: list[tuple[Pid, Reply | Early]] = [*system.seen(answers), *system.seen(early_answers)]
    honest = {answer.result for pid, answer in told if pid in pbft.honest(system, Replica)}
    for client, returned in sorted(system.seen(pbft.results), key=repr):
        if client in pbft.honest(system, Client) and returned.result not in honest:
            return Clash(f"{client} believes {returned.result}, which no correct replica told it")
    return True


one_certificate = pbft.one_certificate
one_order = pbft.one_order
exactly_once = pbft.exactly_once
linearizable = pbft.linearizable
state_survives = pbft.state_survives
answered = pbft.answered
order = pbft.order
