"""Primary-backup: one replica orders the commands, and all that are alive have to have them.

Promise  All replicas write the same commands to the same slots, and a command that is committed is
         in the log of every later primary.  All replicas but one may crash.
Model    Synchronous: messages take at most `delay`, and links lose nothing and keep the order.  A
         replica that crashes does not come back.  So one that is silent for long enough is dead,
         and the detector is never wrong.
Why      The primary waits for *all* backups that are alive, so whoever succeeds it has everything.
         With f+1 replicas f may crash; Paxos needs 2f+1 for that.  In exchange Paxos does not mind
         wrong suspicions.  Here a single one makes two primaries, each of which answers clients.  A
         lease keeps the old primary from acting when the new one begins.  But then it can't drop a
         backup that it suspects, or what it answers without it is lost.
Roles    p1, p2, .. are replicas over a `detector`.  The first one that is not suspected is the
         primary.  `Submit` gives a replica a command, which it passes on to the primary.  With
         `lease` there are two replicas.  p2 promises again and again not to take over for so long,
         and p1 acts only as long as it has a promise.
Cost     For each command 2(n-1) messages, 2 delays until the primary knows, and 1 disk write at
         each replica; n-1 messages more tell the others that it is committed.  A new primary sends
         its log to all.
Source   Alsberg and Day, "A Principle for Resilient Sharing of Distributed Resources" (1976);
         Budhiraja, Marzullo, Schneider and Toueg, "The Primary-Backup Approach" (1993); Chase,
         "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
"""

from dataclasses import replace
from typing import Annotated

from playground.protocol import Ask, Clash, Deadline, Instant, Layers, Map, Message, Model, Moment
from playground.protocol import Nodes, Pid, Role, System, Timer, Verdict, always, layer, logs
from playground.protocol import ranked, stable, upon
from playground.protocol.detector import PUNCTUAL, Accuse, Suspect
from playground.protocol.display import Pane, as_list, as_log, as_pairs, expiry_label, label_as
from playground.protocol.model import Assumption
from playground.protocol.logs import Command, Committed, Slot, Submit
from playground.protocol.pictures import Table, picture
from playground.protocol.roles import stack

Epoch = Annotated[int, ranked]
Log = Map[Slot, Command]


# fmt: off
class Forward(Message):   command: Command
class Update(Message):    epoch: Epoch; slot: Slot; command: Command
class Updated(Message):   epoch: Epoch; slot: Slot
class Done(Message):      epoch: Epoch; slot: Slot
class TakeOver(Message):  epoch: Epoch; log: Log; done: Slot
class Renew(Message):     asked: Moment
class Promised(Message):  asked: Moment
class RenewNow(Timer):    pass
class TakeOverNow(Timer): pass
# fmt: on


class Replica(Role):
    """Primary or backup."""

    replicas: tuple[Pid, ...]
    term: Instant  # of the lease, if there is one
    detector: Role = layer()
    epoch: Epoch = stable(0)  # counts the primaries
    log: Log = stable(Map())
    done: Slot = 0  # so many slots are committed
    primary: Pid = "p1"
    dead: frozenset[Pid] = frozenset()
    acked: Map[Pid, Slot] = Map()  # how much of the log each backup has

    def backups(self) -> list[Pid]:
        """Those that the primary waits for."""
        return [pid for pid in self.replicas if pid != self.pid and pid not in self.dead]

    def acts(self) -> bool:
        """May it answer clients?"""
        return self.primary == self.pid

    @upon(Submit)
    def submit(self, command: Command) -> None:
        """The primary gives it the next slot, and sends it to all backups."""
        if not self.acts():
            self.send(Forward(command), to={self.primary} - {self.pid})
        elif command not in [known for slot, known in self.log.items() if slot > self.done]:
            self.log |= {len(self.log) + 1: command}
            self.send(Update(self.epoch, len(self.log), command), to=self.backups())
            self.commit_what_all_have()

    @upon(Forward)
    def take(self, src: Pid, command: Command) -> None:
        if self.acts():
            self.submit(command)

    @upon(Update)
    def update(self, src: Pid, epoch: Epoch, slot: Slot, command: Command) -> None:
        """Write it down and say so, which means that you have all before it, too; but obey no
        primary that has been succeeded."""
        if epoch == self.epoch and slot <= len(self.log) + 1:
            self.log |= {slot: command}
            self.send(Updated(epoch, slot), to=src)

    @upon(Updated)
    def count(self, src: Pid, epoch: Epoch, slot: Slot) -> None:
        if epoch == self.epoch:
            self.acked |= {src: slot}
            self.commit_what_all_have()

    def commit_what_all_have(self) -> None:
        """What all backups have that are alive is committed: tell the layer above, and them."""
        before = self.done
        if self.acts():
            acked = (self.acked.get(pid, 0) for pid in self.backups())
            self.carry_out(min([len(self.log), *acked]))
        if self.done > before:
            self.send(Done(self.epoch, self.done), to=self.backups())

    def carry_out(self, slot: Slot) -> None:
        """All up to this slot, as far as you have it: you may have missed something."""
        while self.done < slot and self.done + 1 in self.log:
            self.done += 1
            self.output(Committed(self.done, self.log[self.done]))

    @upon(Done)
    def hear(self, src: Pid, epoch: Epoch, slot: Slot) -> None:
        if epoch == self.epoch:
            self.carry_out(slot)

    @upon(Suspect)
    def bury(self, who: Pid) -> None:
        """Do not wait for the dead.  If it was the primary, the next one takes over."""
        self.dead |= {who}
        if self.primary in self.dead:
            self.primary = next(pid for pid in self.replicas if pid not in self.dead)
            if self.primary == self.pid:
                self.take_over()
        self.commit_what_all_have()

    @upon(TakeOverNow)
    def take_over(self) -> None:
        """Begin an epoch.  Some backups may have more of the log than others: first make all logs
        like your own."""
        # Counting up is not enough: it may have missed the epoch of its predecessor.
        self.epoch = max(self.epoch + 1, self.replicas.index(self.pid))
        self.acked = Map()
        self.send(TakeOver(self.epoch, self.log, self.done), to=self.backups())

    @upon(TakeOver)
    def follow(self, src: Pid, epoch: Epoch, log: Log, done: Slot) -> None:
        if epoch > self.epoch:
            self.epoch, self.log = epoch, log
            self.primary = src
            self.carry_out(done)
            self.send(Updated(epoch, len(log)), to=src)

    def __pane__(self) -> Pane:
        leads = self.primary == self.pid
        return Pane(
            f"{'primary' if leads else 'backup'} · epoch {self.epoch}",
            leads=leads,
            log=as_log(self.log.values(), logs.command_label),
            commit=f"{self.done} of {len(self.log)}",
            acked=as_pairs(self.acked) if leads else "",
            suspects=as_list(self.dead),
        )


class Leased(Replica):
    """One of two replicas, of which the primary acts only while the other has promised not to."""

    promised: Deadline = Instant(0)  # until when a backup keeps still
    lease: Deadline = Instant(0)  # until when the backup has promised that to the primary

    def start(self) -> None:
        """p1 begins, and p2 lets it."""
        if self.primary == self.pid:
            self.renew()
        else:
            self.promised = self.local_time() + self.term

    def acts(self) -> bool:
        return super().acts() and self.holds_at(self.local_time())

    def holds_at(self, now: Instant) -> bool:
        """p1 has a promise; or p2 has kept its own, and acts alone."""
        return self.epoch > 0 or now < self.lease

    @upon(RenewNow)
    def renew(self) -> None:
        """Ask for more time, well before it is over."""
        self.send(Renew(self.local_time()), to=self.backups())
        self.set_timer(RenewNow(), after=self.term / 2)

    @upon(Renew)
    def promise(self, src: Pid, asked: Moment) -> None:
        if src == self.primary:
            self.promised = self.local_time() + self.term
            self.send(Promised(asked), to=src)

    @upon(Promised)
    def extend(self, src: Pid, asked: Moment) -> None:
        """It counts from when you asked: the backup began to count later."""
        self.lease = max(self.lease, asked + self.term)
        self.commit_what_all_have()

    @upon(Suspect)
    def bury(self, who: Pid) -> None:
        """The primary can't go on alone: if the backup is not dead, it may take over, and lack what
        is answered without it."""
        if who == self.primary:
            super().bury(who)

    def take_over(self) -> None:
        """First keep your promise."""
        left = self.promised - self.local_time()
        if left > 0:
            self.set_timer(TakeOverNow(), after=left)
        else:
            super().take_over()

    def __pane__(self) -> Pane:
        expiry = self.lease if self.primary == self.pid else self.promised
        return super().__pane__().plus(lease=expiry_label(expiry or None, self.local_time()))


label_as(Update, lambda m: f"epoch {m.epoch} · #{m.slot} {logs.command_label(m.command)}")
label_as(Updated, "epoch {epoch} · #{slot}")
label_as(Done, "epoch {epoch} · #{slot}")
label_as(
    TakeOver,
    lambda m: (
        f"epoch {m.epoch} · log {as_log(m.log.values(), logs.command_label)} · commit {m.done}"
    ),
)


def setup(
    n: int = 3,
    detector: Layers = Layers("detectors/fixed_timeout"),
    lease: Instant = Instant(0),
) -> Nodes:
    """Replicas p1.. over a detector; or two replicas with a lease."""
    if n < 1 or lease < 0 or (lease and n != 2):
        raise ValueError("it takes at least one replica, and with a lease it takes two")
    role = Leased if lease else Replica
    return [role(pid, tuple(detector), lease, below) for pid, below in detector.items()]


def model(nodes: Nodes) -> Model:
    """All but one may crash, for good.  Messages are faster than any timeout; but if you are the
    detector, nothing is known of time, and nothing is promised."""
    told = any(Accuse in part.handlers for node in nodes for _, part in stack(node))
    fifo = Model(links=("fifo",), crashes=len(nodes) - 1, recovery=False)
    return fifo if told else replace(fifo, timing="timed", delay=Instant(4))


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Submit("A")), (nodes[-1].pid, Submit("B"))]


ASSUMED: frozenset[Assumption] = PUNCTUAL | {"fifo", "crash-stop"}

same_log = logs.same_log.known_as("PB.S2", needs=ASSUMED)
validity = logs.validity
no_gaps = logs.no_gaps
committed = logs.progress(Replica, caught_up=lambda r, slot: slot <= r.done == len(r.log))


def acting(system: System) -> list[Replica]:
    """Those that are up and answer clients."""
    return [
        replica
        for replica in system.up(Replica)
        if replica.primary == replica.pid
        and (not isinstance(replica, Leased) or replica.holds_at(system.local_time(replica.pid)))
    ]


@always("PB.S1", needs=ASSUMED)
def one_primary(system: System) -> Verdict:
    """At most one replica acts as the primary at any time."""
    names = [primary.pid for primary in acting(system)]
    return len(names) <= 1 or Clash(f"{' and '.join(names)} both act as the primary")


@always("PB.S3", sees=[logs.commits], needs=ASSUMED)
def nothing_lost(system: System) -> Verdict:
    """The primary has all that was ever committed."""
    for primary in acting(system):
        for pid, (slot, command) in sorted(system.seen(logs.commits), key=repr):
            if primary.log.get(slot) != command:
                lost = f"{logs.said(command)} in slot {slot}, which {pid} has committed"
                return Clash(f"{primary.pid} is the primary without {lost}")
    return True


@picture(sees=[logs.commits])
def logs_by_slot(system: System) -> Table:
    """The log of each replica: ✓ committed, ? not known to be."""
    replicas = system.all(Replica)
    table = logs.by_slot({r.pid: r.log for r in replicas}, {r.pid: r.done for r in replicas})
    return logs.of_servers(system, table, [r.pid for r in replicas if r.primary == r.pid])
