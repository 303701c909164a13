"""Mixture: one account, where to pay in never waits, and to pay out is never wrong.

Promise  To pay in is a *weak* operation: any server that is up does it at once, whoever is cut off.
         To pay out is a *strong* one: the servers agree on it first, and nobody ever gets money
         that is not there.  Who has paid in can pay out again, unless others were faster.  A
         balance that is read may be out of date; in the end all servers show the same.
Model    That of the log below.  All that it cannot do without a majority is to pay out.
Why      Deposits may come in any order, and none of them can make another operation wrong.  But two
         withdrawals that are right by themselves may be too much together, so they need an order,
         which a log gives them.  A withdrawal takes along the deposits that its server knows of.
         All judge it by these and by what the log has told before, and so come to the same result.
Roles    p1, p2, .. keep the account over `order`, any log that servers share.  `Again` repeats what
         may have got lost.
Limits   Only the server that took a deposit retransmits it.  If it crashes, balances may differ
         until it recovers, or until a server that knows the deposit handles another payment.
Cost     2(n-1) messages to pay in, and no delay for the client; nothing to look at the balance.  To
         pay out costs what the log costs.
Source   Li et al., "Making Geo-Replicated Systems Fast as Possible, Consistent when Necessary"
         (2012), who call such operations blue and red; "Fault-Tolerant Distributed Services and
         Paxos" (lecture, INF346, 2015).
"""

from collections import Counter

from playground.protocol import Ask, Clash, Decision, Input, Instant, Layers, Map, Message, Model
from playground.protocol import Nodes, Pid, Record, Role, System, Timer, Verdict, always
from playground.protocol import at_most_one_per, eventually, layer, stable, trace, upon
from playground.protocol.detector import Appoint
from playground.protocol.display import Pane, as_list, label_as, layer_pane
from playground.protocol.logs import Command, Committed, Slot, Submit
from playground.protocol.pictures import Table, picture
from playground.protocol.replies import answers
from playground.protocol.roles import stack
from protocols.available.crdt import highest

Deposits = Map[Pid, int]  # how much was ever paid in at each server


# fmt: off
class PayIn(Input):                    amount: int
class PayOut(Input):                   amount: int
class Look(Input):                     pass
@answers(PayIn, same="amount")
class PaidIn(Decision):                amount: int
@answers(PayOut, same="amount")
class PaidOut(Decision):               amount: int
@answers(PayOut, same="amount", refusal=True)
class Refused(Decision):               amount: int
@answers(Look)
class Balance(Decision):               amount: int
class News(Message, label="DEPOSITS"): deposits: Deposits
class Seen(Message, label="SEEN"):     deposits: Deposits
class Again(Timer):                    pass
# fmt: on


class Withdrawal(Record):
    """What the log puts in order: who asks for how much, knowing which deposits."""

    server: Pid
    number: int
    amount: int
    deposits: Deposits


class Server(Role):
    """Serves the clients beside it."""

    all: tuple[Pid, ...]
    patience: Instant
    order: Role = layer()
    deposits: Deposits = stable(Map())
    behind: frozenset[Pid] = frozenset()  # who may not know them all
    number: int = stable(0)  # of its last withdrawal
    waiting: frozenset[Withdrawal] = frozenset()
    slot: Slot = 0  # how far it has carried out the log
    covered: Deposits = Map()  # those that the log has told of
    paid_out: int = 0
    done: frozenset[tuple[Pid, int]] = frozenset()  # withdrawals, as one may get two slots

    @upon(PayIn)
    def pay_in(self, amount: int) -> None:
        """Note it, and answer at once; the others will hear of it."""
        if amount > 0:
            self.deposits |= {self.pid: self.deposits.get(self.pid, 0) + amount}
            self.output(PaidIn(amount))
            self.share()

    def share(self) -> None:
        self.behind = frozenset(self.all) - {self.pid}
        self.repeat()

    @upon(Again)
    def repeat(self) -> None:
        """Tell those who have not answered, and submit what is not in the log yet."""
        self.send(News(self.deposits), to=self.behind)
        for withdrawal in sorted(self.waiting, key=lambda w: w.number):
            self.request("order", Submit(withdrawal))
        if self.behind or self.waiting:
            self.set_timer(Again(), after=self.patience)

    @upon(News)
    def hear(self, src: Pid, deposits: Deposits) -> None:
        self.deposits = highest(self.deposits, deposits)
        self.send(Seen(self.deposits), to=src)

    @upon(Seen)
    def note(self, src: Pid, deposits: Deposits) -> None:
        """It knows all that it has told; is that all that you know?"""
        self.deposits = highest(self.deposits, deposits)
        if self.deposits == deposits:
            self.behind -= {src}

    @upon(PayOut)
    def pay_out(self, amount: int) -> None:
        """Let the log decide, and tell it what you know."""
        if amount > 0:
            self.number += 1
            withdrawal = Withdrawal(self.pid, self.number, amount, self.known())
            self.waiting |= {withdrawal}
            self.set_timer(Again(), after=self.patience)
            self.request("order", Submit(withdrawal))

    def known(self) -> Deposits:
        """The deposits that count for a withdrawal from here."""
        return self.deposits

    @upon(Committed)
    def execute(self, slot: Slot, command: Command) -> None:
        """Pay out if there is enough, by what the log alone has told: so all decide alike."""
        self.slot = slot
        if isinstance(command, Withdrawal) and (command.server, command.number) not in self.done:
            self.done |= {(command.server, command.number)}
            self.covered = highest(self.covered, command.deposits)
            granted = self.is_enough(command.amount)
            self.paid_out += command.amount if granted else 0
            if command in self.waiting:
                self.output((PaidOut if granted else Refused)(command.amount))
                self.waiting -= {command}

    def is_enough(self, amount: int) -> bool:
        return amount <= sum(self.covered.values()) - self.paid_out

    @upon(Look)
    def look(self) -> None:
        self.output(Balance(self.balance()))

    def balance(self) -> int:
        """As far as this server knows."""
        return sum(highest(self.deposits, self.covered).values()) - self.paid_out

    def recover(self) -> None:
        """What it noted last may have got no further than its disk."""
        if self.deposits:
            self.share()

    def __pane__(self) -> Pane:
        leads = layer_pane(self, "order").leads
        return Pane(
            "leader" if leads else "",
            leads=leads,
            balance=self.balance(),
            deposits=sum(self.deposits.values()),
            withdrawn=self.paid_out,
            pending=as_list(withdrawal.amount for withdrawal in self.waiting),
        )


label_as(Withdrawal, "withdraw {amount} at {server}")
label_as(News, "deposits {deposits}")
label_as(Seen, "deposits {deposits}")


def setup(
    n: int = 3, patience: Instant = Instant(20), order: Layers = Layers("replication/multi_paxos")
) -> Nodes:
    """Servers p1.. over a log that they share."""
    if patience < 0:
        raise ValueError("patience must not be negative")
    if len(order) != n or not all(Submit in log.handlers for log in order.values()):
        raise ValueError(f"{order.protocol} is not a log of {n} servers")
    return [Server(pid, tuple(order), patience, log) for pid, log in order.items()]


def model(nodes: Nodes) -> Model:
    """A minority of the servers may be down."""
    return Model(links=("lossy", "duplicating", "reordering"), crashes=(len(nodes) - 1) // 2)


def workload(nodes: Nodes) -> list[Ask]:
    """If the log has to be told who leads, it is p1."""
    told = [node.pid for node in nodes if any(Appoint in part.handlers for _, part in stack(node))]
    return [*((pid, Appoint("p1")) for pid in told), ("p1", PayIn(1), PayOut(1))]


@always("MX.S1")
def never_overdrawn(system: System) -> Verdict:
    """No server has ever less than nothing in the account."""
    for server in system.all(Server):
        if server.balance() < 0:
            return Clash(f"{server.pid} has a balance of {server.balance()}")
    return True


@always("MX.S2")
def same_payments(system: System) -> Verdict:
    """Servers that have come to the same slot have paid out the same."""
    paid = ((server.slot, server.pid, server.paid_out) for server in system.all(Server))
    return at_most_one_per("slot", "has paid out", paid)


payments = trace(PaidIn, PayOut, PaidOut, Refused)


@always("MX.S3", sees=[payments])
def own_money(system: System) -> Verdict:
    """Nobody is refused what was paid in at the same server before, unless somebody else may have
    taken it."""
    wanted, own, waiting = 0, Counter[Pid](), Counter[Pid]()
    for pid, event in system.told(payments):
        match event:
            case PaidIn(amount) if not waiting[pid]:  # else it may have come too late
                own[pid] += amount
            case PayOut(amount):
                wanted += amount
                waiting[pid] += 1
            case Refused(amount) if wanted <= own[pid]:
                return Clash(f"{pid} is refused {amount}, and had paid in {own[pid]}")
            case PaidOut() | Refused():
                waiting[pid] -= 1
    return True


@eventually("MX.L1", lasting=False)
def answered(system: System) -> Verdict:
    """Nobody waits for money."""
    return not any(server.waiting for server in system.up(Server))


@eventually("MX.L2", lasting=False)
def same_balance(system: System) -> Verdict:
    """All that are up show the same balance, and somebody has paid in."""
    up = system.up(Server)
    return len({server.balance() for server in up}) == 1 and any(server.deposits for server in up)


@picture()
def accounts(system: System) -> Table:
    """The account as each server knows it."""
    rows = [
        [s.pid, sum(highest(s.deposits, s.covered).values()), s.paid_out, s.balance()]
        for s in system.all(Server)
    ]
    return Table(["", "paid in", "paid out", "balance"], rows)
