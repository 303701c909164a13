"""Rational actors: free riding, tit for tat and audits among selfish nodes (BAR).

n actors have updates for each other. An update costs its sender c, and is worth b to its receiver.
All are better off if all send, but each would save c by not sending. A rational actor follows the
protocol only as long as no deviation pays better.

Promise  Complete dissemination: if all actors are faithful, every update reaches every actor.
         No false accusation: an honest actor is never fined. Whether it pays to be faithful depends
         on the enforcement.
Model    Synchronous rounds; signed messages (`sig`). In each round the actors meet in pairs, so
         that every pair meets once in a cycle of n-1 rounds. One actor may be Byzantine. The others
         are rational and may follow their own strategy (`plan`): `ask p2 Deviate plan=selfish` sets
         p2's.
Rules    1. In each round, a `faithful` actor sends its partner a signed Update.
         2. A `selfish` actor sends nothing that has a cost. A `quitter` is faithful, but turns
            selfish in the last cycle.
         3. An actor accepts one Update per round, and only from its partner.
         4. With `rules=balanced` or `rules=audit`, it sends nothing to a partner that sent nothing
            at their last meeting.
         5. With `rules=audit`, a selfish actor sends an empty Update, which costs nothing, wherever
            a faithful one would send a real one.
         6. In every k-th round (setting `every`), the receiver of an empty Update sends it to a
            third actor as a Complaint, and that actor fines its signer the deposit D.
Why      Rule 4 is tit for tat, but no partner can retaliate after the last cycle. An empty update
         with its author's signature is a proof of misbehavior. A missing one proves nothing,
         because the receiver may be hiding it. The default, `rules=none`, enforces nothing.
Payoffs  `simulate --set rules=balanced --vary p1=faithful,selfish,quitter` prints a table of best
         responses: p1's payoff for each plan while the others stay faithful. With b = 3, c = 1, D =
         3 and two cycles of four actors:

             rules                faithful  selfish  quitter
             none                 12        18       15
             balanced             12        9        15
             audit, every = 2     12        9        9
             audit, every = 4     12        15       12

Lesson   Without enforcement it pays to be selfish; if all are, no actor receives anything. With tit
         for tat it pays to be faithful as long as the partners meet again. Defecting in the last
         exchange always pays, unless no actor knows which is the last, and another follows with a
         probability above c/b. With audits it pays to be faithful if D / every > c. Incentives work
         against selfish actors, which are predictable, but not against those that accept a loss to
         harm others.
Limits   Complete dissemination is not promised once an actor deviates, crashes or is Byzantine. No
         property checks that a plan is a best response: compare the payoffs instead.
Changes  Only the classes of actors and the proof of misbehavior come from the BAR paper. Its
         replicated state machine and backup service are omitted, and this exchange is a simpler
         game.
Source   Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke University); Aiyer,
         Alvisi, Clement, Dahlin, Martin and Porth, "BAR Fault Tolerance for Cooperative Services"
         (2005).
Aliases  BAR, BAR model, BAR Gossip, selfish nodes, rational nodes, unfaithful behavior
"""

from typing import Literal

from playground.protocol import Ask, Clash, Input, Map, Message, Model, Nodes, Output, Pid, Role
from playground.protocol import Signed, System, Tick, Verdict, always, eventually, from_setup
from playground.protocol import measure, outputs, pids, sent, upon
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, as_list, label_as, phrase
from playground.protocol.pictures import Cell, Table, picture
from playground.protocol.replies import no_reply

Plan = Literal["faithful", "selfish", "quitter"]
Rules = Literal["none", "balanced", "audit"]


# fmt: off
@no_reply
class Deviate(Input):                                    plan: Plan
class Update(Message,    label="UPDATE",   signed=True): r: int; empty: bool
class Complaint(Message, label="COMPLAINT"):             proof: Signed[Update]
class Fined(Output):                                     who: Pid; r: int
# fmt: on


class Actor(Role):
    actors: tuple[Pid, ...]
    rounds: int
    rules: Rules
    every: int
    b: int  # the benefit of an update to its receiver
    c: int  # the cost of an update to its sender
    D: int  # the deposit that a cheater forfeits
    plan: Plan = from_setup()
    r: int = 0  # the current round
    paid: int = 0  # number of nonempty updates sent
    got: Map[int, Pid] = Map()  # the sender of each round's update
    useful: frozenset[int] = frozenset()  # the rounds in which it received a nonempty update
    cheats: frozenset[Pid] = frozenset()  # partners that sent nothing last time

    @upon(Deviate)
    def deviate(self, plan: Plan) -> None:
        self.plan = plan

    @upon(Tick)
    def meet(self) -> None:
        """Start a round: record whether the previous partner sent an update, then send one to the
        new partner, unless the rules punish that partner for withholding its last one.
        """
        if self.r:
            last = {self.partner()}
            self.cheats = self.cheats - last if self.r in self.got else self.cheats | last
        if self.r < self.rounds:
            self.r += 1
            if self.rules == "none" or self.partner() not in self.cheats:
                self.give()

    def give(self) -> None:
        """Send the partner an update if this actor follows the protocol. A free rider sends
        nothing, or under the `audit` rules an empty update, which costs nothing.
        """
        if self.is_faithful():
            self.paid += 1
            self.send(Update(self.r, empty=False), to=self.partner())
        elif self.rules == "audit":
            self.send(Update(self.r, empty=True), to=self.partner())

    def is_faithful(self) -> bool:
        last = self.r > self.rounds - len(self.actors) + 1
        return self.plan == "faithful" or (self.plan == "quitter" and not last)

    @upon(Update)
    def take(self, src: Pid, r: int, empty: bool) -> None:
        """Accept the partner's update for this round. If it is empty and the round is audited, send
        it to a third actor as proof of misbehavior.
        """
        if src == self.partner() and r == self.r and r not in self.got:
            self.got |= {r: src}
            if not empty:
                self.useful |= {r}
            elif r % self.every == 0:
                third = next(p for p in self.actors if p not in (src, self.pid))
                self.send(Complaint(self.original()), to=third)

    @upon(Complaint)
    def judge(self, src: Pid, proof: Signed[Update]) -> None:
        """Check a complaint, and fine the actor that signed the enclosed update if that update is
        empty.
        """
        if proof.body.empty:
            self.output(Fined(proof.by, proof.body.r))

    def partner(self) -> Pid:
        """Return this round's partner. Every pair of actors meets once per cycle."""
        n, me = len(self.actors), self.actors.index(self.pid)
        k = self.r % (n - 1)
        alone = k * (n // 2) % (n - 1)  # the actor paired with itself meets the last one
        if me == n - 1:
            return self.actors[alone]
        return self.actors[n - 1 if me == alone else (k - me) % (n - 1)]

    def __pane__(self) -> Pane:
        return Pane(
            f"actor · round {self.r}",
            plan=self.plan,
            benefit=self.b * len(self.useful),
            cost=self.c * self.paid,
            cheats=as_list(self.cheats),
        )


label_as(Update, lambda m: phrase(f"round {m.r}", m.empty and "empty"))
label_as(Fined, "{who} · round {r}")


def setup(
    n: int = 4,
    cycles: int = 2,
    rules: Rules = "none",
    every: int = 2,
    b: int = 3,
    c: int = 1,
    D: int = 3,
    p1: Plan = "faithful",
    others: Plan = "faithful",
) -> Nodes:
    """Actors p1 to pn; each pair meets `cycles` times. `p1` is the strategy of p1, and `others`
    that of the remaining actors.
    """
    if min(b, c, D) < 0:
        raise ValueError("b, c and D must not be negative")
    if n < 4 or n % 2 or cycles < 1 or every < 1:
        raise ValueError("n must be even and at least 4, and cycles and every at least 1")
    actors = pids("p", n)
    plans = {pid: p1 if pid == "p1" else others for pid in actors}
    rounds = cycles * (n - 1)
    return [Actor(p, actors, rounds, rules, every, b, c, D, plans[p]) for p in actors]


def model(nodes: Nodes) -> Model:
    """Every update spreads only if all actors are faithful."""
    faithful = all(node.plan == "faithful" for node in nodes if isinstance(node, Actor))
    gives_up = () if faithful else ("spread",)
    return Model(timing="rounds", byzantine=1, auth="sig", recovery=False, gives_up=gives_up)


def workload(nodes: Nodes) -> list[Ask]:
    """The actors need no requests."""
    return []


demo = Demo(
    requests=[("p1", Deviate("selfish"))],
    experiment="at the start, ask (`a`) p1 to be selfish. Who gets the highest payoff?",
    answer=(
        "p1. It sends nothing and so has no cost (rule 2), while the faithful actors keep sending "
        "their Updates to it (rule 1). Unless something punishes a free rider, it pays to deviate "
        "from the protocol."
    ),
    moves=["ask p1 Deviate plan=selfish", 24],
    lesson="ra_tit_for_tat",
)


fines = outputs(Fined)
updates = sent(Update)


def payoffs(system: System) -> dict[Pid, int]:
    """Return each actor's payoff so far."""
    fined = [who for who, _ in {(f.who, f.r) for _, f in system.seen(fines)}]
    return {
        a.pid: a.b * len(a.useful) - a.c * a.paid - a.D * fined.count(a.pid)
        for a in system.all(Actor)
    }


@always("RA.S1", sees=[fines, updates], label="No false accusation")
def guilty(system: System) -> Verdict:
    """An honest actor is fined only if it has sent an empty update."""
    cheated = {(pid, update.r) for pid, update in system.seen(updates) if update.empty}
    for judge, (who, r) in sorted(system.seen(fines), key=repr):
        if (who, r) not in cheated and who in {a.pid for a in system.correct(Actor)}:
            return Clash(f"{judge} fines {who} for round {r}, in which it has not cheated")
    return True


@eventually("RA.L1", lasting=False, label="Complete dissemination")
def spread(system: System) -> Verdict:
    """Every honest actor has received a nonempty update in every round."""
    return all(len(actor.useful) == actor.rounds for actor in system.correct(Actor))


spread = spread.unless("crash", "traitor")


@measure(sees=[fines])
def payoff_of_p1(system: System) -> int:
    """The payoff of the first actor, p1."""
    return payoffs(system)[system.all(Role)[0].pid]


@measure(sees=[fines])
def payoff_of_all(system: System) -> int:
    """The sum of all payoffs."""
    return sum(payoffs(system).values())


@picture(sees=[fines])
def accounts(system: System) -> Table:
    """The updates that each actor has sent and received, and its payoff so far."""
    gained = payoffs(system)
    best = max(gained.values())
    loyal = {actor.pid for actor in system.correct(Actor)}
    rows = []
    for actor in system.all(Actor):
        sum_ = gained[actor.pid]
        cell = Cell(sum_, "strong") if sum_ == best else sum_
        plan = actor.plan if actor.pid in loyal else Cell("faulty", "bad")
        rows.append([actor.pid, plan, actor.paid, len(actor.useful), cell])
    return Table(["", "plan", "sent", "got", "payoff"], rows)
