"""Leases: locks that open by themselves when their holder is silent for too long.

Promise  At most one node owns the lease at any time, though nobody has to know what time it is, and
         whatever happens to the messages.  A lease that is not renewed is free again after its
         term, even if its holder is dead or cut off.
Model    Links lose, delay, reorder and duplicate.  Nodes crash and come back with what they wrote
         to disk.  Each node has a clock of its own.  Their times need not agree, but they run at a
         rate of 1, give or take `rho`, and nobody sets them.
Why      The holder counts its term from when it *asked*, the grantor from when it granted, which is
         later.  And the holder counts a shorter term, term * (1-rho)/(1+rho): even by the slowest
         clock this is over before the full term is over by the fastest.  No bound on delays is
         needed: a grant that comes too late is simply worth nothing.
Roles    g grants the lease; h1, h2, .. want to hold it.  `Acquire` asks for it, or for more time,
         and `GiveUp` returns it.  With `renew` the holder asks for more whenever half of its term
         is over.  A node that is refused asks again every `retry`.  The owner has to look at its
         clock each time before it acts; and even then there may be a pause in between (see
         fencing).
Cost     2 messages, 2 delays for each grant and each renewal; a grant is 1 disk write, of g.
Source   Gray and Cheriton, "Leases" (1989); Chase, "Distributed Systems, Failures, and Consensus"
         (lecture, Duke University).
"""

from fractions import Fraction
from typing import Annotated

from playground.protocol import Ask, Clash, Crashed, Deadline, Decision, Event, Input, Instant
from playground.protocol import Message, Model, Moment, Nodes, Output, Pid, Role, System, Timer
from playground.protocol import Verdict, always, between, eventually, outputs, pids, ranked
from playground.protocol import showpiece, stable, upon
from playground.protocol.diaries import diary
from playground.protocol.display import Pane, expiry_label, label_as
from playground.protocol.model import TRUST, Assumption, Link
from playground.protocol.pictures import Bar, Timeline, on_the_clock, own_clocks, periods, picture
from playground.protocol.replies import answers, no_reply

Epoch = Annotated[int, ranked]  # numbers the grants, and so tells apart what their holders do
Nonce = tuple[int, Annotated[int, ranked]]  # numbers the requests of a node, over all its lives


# fmt: off
class LeaseReq(Message,   label="LEASE_REQ"):   nonce: Nonce; term: Instant
class LeaseGrant(Message, label="LEASE_GRANT"): nonce: Nonce; epoch: Epoch; term: Instant
class Renew(Message,      label="RENEW"):       epoch: Epoch; nonce: Nonce
class Release(Message,    label="RELEASE"):     epoch: Epoch
class Deny(Message,       label="DENY"):        nonce: Nonce
class Retry(Timer):                             pass
class RenewNow(Timer):                          pass
class Expire(Timer):                            pass
# fmt: on


class Acquire(Input):
    """Get the lease, or more time."""


@no_reply
class GiveUp(Input):
    """The lease is no longer needed."""


@answers(Acquire, text="acquired in epoch {epoch}")
class Acquired(Decision):
    epoch: Epoch


class Lost(Output):
    epoch: Epoch


class Holder(Role):
    """Wants to own the lease."""

    grantor: Pid
    term: Instant
    rho: Fraction
    retry: Instant
    renew: bool
    incarnation: int = stable(0)
    count: Annotated[int, ranked] = 0
    wanted: bool = False
    asked: Nonce | None = None  # what it waits for an answer to
    t0: Moment | None = None  # when it asked that
    epoch: Epoch = 0
    expiry: Deadline | None = None

    def recover(self) -> None:
        """You no longer own anything; and no answer to a request from your last life is for you."""
        self.incarnation += 1

    def owns(self) -> bool:
        return self.owns_at(self.local_time())

    def owns_at(self, now: Instant) -> bool:
        """May it act as the owner, when its clock shows this?"""
        return self.expiry is not None and now < self.expiry

    @upon(Acquire)
    def acquire(self) -> None:
        """From now on it wants the lease."""
        self.wanted = True
        self.ask()

    def ask(self) -> None:
        """Look at the clock, and ask for the lease; or, if you own it, for more time."""
        self.count += 1
        self.asked = (self.incarnation, self.count)
        self.t0 = self.local_time()
        if self.owns_at(self.t0):
            self.send(Renew(self.epoch, self.asked), to=self.grantor)
        else:
            self.send(LeaseReq(self.asked, self.term), to=self.grantor)
        self.set_timer(Retry(), after=self.retry)

    @upon(LeaseGrant)
    def own(self, src: Pid, nonce: Nonce, epoch: Epoch, term: Instant) -> None:
        """The lease is yours, counted from when you asked; the grantor starts counting later."""
        if nonce != self.asked or self.t0 is None:
            return
        expiry = self.expires(self.t0, term)
        self.asked = self.t0 = None
        if expiry > self.local_time():
            self.have(epoch, expiry)

    def expires(self, t0: Instant, term: Instant) -> Instant:
        """When the term is over for sure, even if this clock is slow and the grantor's is fast."""
        return t0 + term * (1 - self.rho) / (1 + self.rho)

    def have(self, epoch: Epoch, expiry: Instant) -> None:
        left = expiry - self.local_time()
        if epoch != self.epoch:
            self.output(Acquired(epoch))
        self.epoch, self.expiry, self.wanted = epoch, expiry, self.renew
        self.set_timer(Expire(), after=left)
        self.cancel_timer(Retry())
        if self.renew:
            self.set_timer(RenewNow(), after=left / 2)

    @upon(Deny)
    def wait(self, src: Pid, nonce: Nonce) -> None:
        """Another node has it; ask again later."""
        if nonce == self.asked:
            self.asked = self.t0 = None

    @upon(Retry)
    @upon(RenewNow)
    def ask_again(self) -> None:
        """A node that wants the lease, or more time, asks until it is granted."""
        if self.wanted:
            self.ask()

    @upon(Expire)
    def lose(self) -> None:
        """The term is over.  This timer is only a reminder: the clock has said so already."""
        self.output(Lost(self.epoch))
        self.epoch, self.expiry = 0, None
        if self.wanted:
            self.ask()

    @upon(GiveUp)
    def release(self) -> None:
        """First stop being the owner, and only then say so."""
        self.wanted, self.asked, self.t0 = False, None, None
        if self.expiry is not None:
            epoch, self.epoch, self.expiry = self.epoch, 0, None
            self.cancel_timer(Expire())
            self.output(Lost(epoch))
            self.send(Release(epoch), to=self.grantor)

    def __pane__(self) -> Pane:
        return Pane(
            "owner" if self.owns() else "",
            leads=self.owns(),
            lease=expiry_label(self.expiry, self.local_time()),
            epoch=self.epoch,
            asked_at=self.t0,
        )


class Grantor(Role):
    """Lends the lease to one node at a time."""

    term: Instant  # the longest that it grants
    epoch: Epoch = stable(0)
    holder: Pid | None = stable(None)
    granted: Nonce | None = None  # the last question of the holder that was answered
    expiry: Deadline | None = None

    def recover(self) -> None:
        """It has forgotten when the lease ends: wait as long as any lease can last."""
        self.expiry = self.local_time() + self.term

    def free(self) -> bool:
        """May another node have it?"""
        return self.expiry is None or self.local_time() >= self.expiry

    @upon(LeaseReq)
    def grant(self, src: Pid, nonce: Nonce, term: Instant) -> None:
        """A new grant, with a new epoch; but not while another node may believe that it owns the
        lease."""
        if src == self.holder and self.granted is not None and nonce <= self.granted:
            return
        if src != self.holder and not self.free():
            self.send(Deny(nonce), to=src)
            return
        self.epoch += 1
        self.holder = src
        self.lend(src, nonce, min(term, self.term))

    @upon(Renew)
    def extend(self, src: Pid, epoch: Epoch, nonce: Nonce) -> None:
        """The holder may have more time, if nobody else has had the lease since."""
        if (src, epoch) == (self.holder, self.epoch):
            self.lend(src, nonce, self.term)
        else:
            self.send(Deny(nonce), to=src)

    def lend(self, src: Pid, nonce: Nonce, term: Instant) -> None:
        self.granted = nonce
        self.expiry = self.local_time() + term
        self.send(LeaseGrant(nonce, self.epoch, term), to=src)

    @upon(Release)
    def take_back(self, src: Pid, epoch: Epoch) -> None:
        """It is free at once; but an old release says nothing about a newer grant."""
        if (src, epoch) == (self.holder, self.epoch):
            self.holder = None
            self.granted = self.expiry = None

    def __pane__(self) -> Pane:
        return Pane(
            holder=self.holder, epoch=self.epoch, lease=expiry_label(self.expiry, self.local_time())
        )


label_as(LeaseReq, "term {term} · nonce {nonce}")
label_as(LeaseGrant, "epoch {epoch} · term {term} · nonce {nonce}")
label_as(Deny, "nonce {nonce}")


def setup(
    holders: int = 2,
    term: Instant = Instant(10),
    rho: Fraction = Fraction(0),
    retry: Instant = Instant(4),
    renew: bool = False,
) -> Nodes:
    """The grantor g and the holders h1.."""
    if holders < 1 or min(term, retry) <= 0 or not 0 <= rho < 1:
        raise ValueError("a lease needs a holder, a term, and clocks that go on")
    h = pids("h", holders)
    return [Grantor("g", term), *(Holder(pid, "g", term, rho, retry, renew) for pid in h)]


def model(nodes: Nodes) -> Model:
    """Anything may happen to messages; clocks drift no more than the holders allow for."""
    rho = next(node.rho for node in nodes if isinstance(node, Holder))
    links: tuple[Link, ...] = ("lossy", "duplicating", "reordering")
    return Model(timing="timed", links=links, crashes=len(nodes), drift=rho)


def workload(nodes: Nodes) -> list[Ask]:
    return [(node.pid, Acquire()) for node in nodes if isinstance(node, Holder)]


def forgeries(nodes: Nodes) -> list[tuple[Pid, Pid, Message]]:
    """What a stranger may say: that g grants what was asked first, or that a holder gives back what
    it got first."""
    found: list[tuple[Pid, Pid, Message]] = []
    for holder in nodes:
        if isinstance(holder, Holder):
            grant = LeaseGrant((0, 1), 99, holder.term)
            found += [(holder.grantor, holder.pid, grant), (holder.pid, holder.grantor, Release(1))]
    return found


acquisitions = outputs(Acquired)

CLOCKS: set[Assumption] = {*TRUST, "drift"}


@always("LS.S1", needs=CLOCKS)
def one_owner(system: System) -> Verdict:
    """At any moment, at most one node believes that it owns the lease."""
    owners = _owners(system)
    return len(owners) <= 1 or Clash(f"{' and '.join(owners)} own the lease")


@between("LS.S2", sees=[acquisitions], needs=CLOCKS)
def epochs_grow(before: System, after: System) -> Verdict:
    """Every new owner has a higher epoch than all other owners before it."""
    old = before.seen(acquisitions)
    for pid, (epoch,) in sorted(after.seen(acquisitions) - old, key=repr):
        for other, (earlier,) in sorted(old, key=repr):
            if other != pid and earlier >= epoch:
                return Clash(f"{pid} gets epoch {epoch}, {other} had epoch {earlier} before")
    return True


@eventually("LS.L1", sees=[acquisitions], lasting=False)
def served(system: System) -> Verdict:
    """No request for the lease is open, except for automatic renewals."""
    had = {pid for pid, _ in system.seen(acquisitions)}
    return all(h.renew and h.pid in had for h in system.up(Holder) if h.wanted)


def belief(node: Role, event: Event | None) -> tuple[str, Instant | None]:
    """What a node believes about the lease, and until when by its own clock."""
    if isinstance(event, Crashed) or not isinstance(node, Holder | Grantor) or node.expiry is None:
        return "", None
    if isinstance(node, Holder):
        return "owns", node.expiry
    return f"{node.holder}'s" if node.holder else "waits", node.expiry


beliefs = diary(Role, belief)


@picture(sees=[beliefs])
def owners_over_time(system: System) -> Timeline:
    """Whose lease it is and until when, as each node believes by its own clock."""
    owners = _owners(system)
    lanes: dict[Pid, list[Bar]] = {node.pid: [] for node in system.all(Role)}
    for pid, bars in lanes.items():
        for start, end, (what, expiry) in periods(system.told(beliefs), pid):
            if expiry is None:
                continue
            text = f"{what} until {on_the_clock(expiry)}"
            if end is None and pid in owners:
                bars.append(Bar(start, end, text, "good" if len(owners) == 1 else "bad"))
            elif end is None and system.local_time(pid) >= expiry:
                bars.append(Bar(start, end, f"{text}, expired", "dim"))
            else:
                bars.append(Bar(start, end, text))
    return Timeline([*lanes.items()], own_clocks(system, lanes))


@showpiece(("h1", Acquire()), ("h2", Acquire()), sees=[acquisitions])
def handed_on(system: System) -> Verdict:
    """The owner was silent until its term was over, and another node owns the lease now.  Nobody
    had to find out whether the first one is dead, slow or cut off."""
    owners = _owners(system)
    return bool(owners) and not {pid for pid, _ in system.seen(acquisitions)} <= {*owners}


@showpiece(("h1", Acquire()), ("h2", Acquire()), first=["clock h1 rate=0.5"], leaves=["drift"])
def two_owners(system: System) -> Verdict:
    """The clock of an owner is slower than was assumed: it still believes that it owns the lease
    when another node already does."""
    return not one_owner(system)


def _owners(system: System) -> list[Pid]:
    """Those that believe that they own the lease."""
    return [h.pid for h in system.all(Holder) if h.owns_at(system.local_time(h.pid))]
