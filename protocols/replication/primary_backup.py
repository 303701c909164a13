"""Primary-backup: one replica orders commands and replicates them to all live backups.

Promise  All replicas commit the same commands in the same slots, and a committed command is in the
         log of every later primary. All replicas but one may crash. With `lease`, this holds
         despite false suspicions, and at most one replica acts as the primary even if messages are
         late.
Model    Synchronous: messages take at most 4 time units, and links are reliable and FIFO. Crashed
         replicas do not recover. A replica that is silent for long enough has therefore crashed,
         and the failure detector is perfect. With `lease` the detector may be wrong, but clocks run
         at the same rate.
Rules    1. Replicas keep a log of commands. The first unsuspected replica is the primary; the
            others, its backups, forward commands to it.
         2. The primary logs a command on disk, and sends Update with its epoch, the number of its
            turn.
         3. A backup logs the command, then replies Updated. It ignores Updates of other epochs.
         4. Once all unsuspected backups have replied, the primary commits, answers the client, and
            sends Done.
         5. If the primary is suspected, the next replica starts a higher epoch, and sends TakeOver:
            its log replaces the backups' logs.
Lease    With `lease`, the primary needs a lease from its one backup, and always waits for that
         backup's replies. Takeover waits until the lease expires.
Why      The primary waits for *all* live backups, so after a failover its successor has every
         committed command.  f+1 replicas tolerate f crashes, whereas Paxos needs 2f+1.  But Paxos
         tolerates false suspicions.  Here a single one causes split brain: two primaries that both
         answer clients.  A lease stops the old primary before the new one starts.  The primary then
         cannot drop a suspected backup, or commands committed without it may be lost.  So with a
         lease, a crash of the backup stops the service.
Roles    p1, p2, .. are replicas over a failure `detector`, and `Submit` gives one of them a
         command. With `lease`, p2 repeatedly promises not to take over for that long, and p1 serves
         only while a promise is valid.
Limits   Without a lease, nothing is promised over a detector that may err: `scripted` or
         `eventually_perfect`. Over `omega` or `recovery_notice`, which report no suspicions, there
         is no failover. With a lease, progress is not promised, and Durability and Log Agreement
         are promised only while messages are on time. A command is lost if it is sent to a crashed
         primary or to one without a valid lease, and must be submitted again.
Cost     Per command: 2(n-1) messages, 2 delays until the primary commits, and 1 disk write at each
         replica; n-1 more messages announce the commit.  A new primary sends its log to all
         backups.
Source   Alsberg and Day, "A Principle for Resilient Sharing of Distributed Resources" (1976);
         Budhiraja, Marzullo, Schneider and Toueg, "The Primary-Backup Approach" (1993); Chase,
         "Distributed Systems, Failures, and Consensus" (lecture, Duke University). Alsberg and Day
         reply once two hosts have the update, and the simplest protocol of Budhiraja et al. replies
         without waiting for its backup. This primary waits for all live backups.
Aliases  passive replication, primary-secondary, primary copy, primary-backup replication,
         master-slave replication, leader-follower replication
"""

from dataclasses import replace
from typing import Annotated

from playground.protocol import Ask, Clash, Deadline, Instant, Layers, Map, Message, Model, Moment
from playground.protocol import Nodes, Pid, Role, System, Timer, Verdict, always, layer, logs
from playground.protocol import Waits, from_setup, ranked, stable, upon
from playground.protocol.demos import Demo
from playground.protocol.detector import PUNCTUAL, Accuse, Suspect
from playground.protocol.display import Pane, as_list, as_log, as_pairs, expiry_label, label_as
from playground.protocol.model import TRUST, Assumption
from playground.protocol.logs import Command, Committed, Slot, Submit
from playground.protocol.pictures import Table, picture
from playground.protocol.roles import stack
from protocols.replication._labels import CommandNames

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
    term: Instant  # the lease duration; 0 means no lease
    detector: Role = layer()
    epoch: Epoch = stable(0)  # increases with each new primary
    log: Log = stable(Map())
    done: Slot = 0  # the last committed slot
    primary: Pid = from_setup(default="p1")
    dead: frozenset[Pid] = frozenset()
    acked: Map[Pid, Slot] = Map()  # the last slot that each backup acknowledged

    def backups(self) -> list[Pid]:
        """Return the backups that the primary waits for: all that are not suspected."""
        return [pid for pid in self.replicas if pid != self.pid and pid not in self.dead]

    def acts(self) -> bool:
        """Return whether this replica may serve clients."""
        return self.primary == self.pid

    @upon(Submit)
    def submit(self, command: Command) -> None:
        """At the primary, append the command and send it to all backups; otherwise forward it."""
        if not self.acts():
            name = CommandNames(command)
            if self.primary == self.pid:
                self.explain(t"discards {name!s}: it holds no valid lease")
            else:
                self.explain(t"forwards {name!s} just once, to {self.primary}, its primary")
            self.send(Forward(command), to={self.primary} - {self.pid})
        elif not logs.is_retry(command, (c for slot, c in self.log.items() if slot > self.done)):
            self.log |= {len(self.log) + 1: command}
            self.send(Update(self.epoch, len(self.log), command), to=self.backups())
            self.commit_what_all_have()

    @upon(Forward)
    def take(self, src: Pid, command: Command) -> None:
        """Handle a forwarded command if this replica may serve clients."""
        if self.acts():
            self.submit(command)
        else:
            self.explain(t"discards {CommandNames(command)!s}: it is not acting as the primary")

    @upon(Update)
    def update(self, src: Pid, epoch: Epoch, slot: Slot, command: Command) -> None:
        """Store an entry from the primary and acknowledge it. Ignore the entry if it is from
        another epoch, or if earlier entries are missing.
        """
        if epoch == self.epoch and slot <= len(self.log) + 1:
            self.log |= {slot: command}
            self.send(Updated(epoch, slot), to=src)
        elif epoch == self.epoch:
            self.explain(t"ignores slot {slot}: it lacks slot {slot - 1}, and allows no gaps")
        else:
            self.explain(t"ignores {src}'s Update of epoch {epoch}: it is in epoch {self.epoch}")

    @upon(Updated)
    def count(self, src: Pid, epoch: Epoch, slot: Slot) -> None:
        """Record a backup's acknowledgement, and commit what all live backups store."""
        if epoch == self.epoch:
            self.acked |= {src: slot}
            self.commit_what_all_have()

    def commit_what_all_have(self) -> None:
        """Commit the entries that all live backups store, and notify the backups."""
        before = self.done
        if self.acts():
            acked = (self.acked.get(pid, 0) for pid in self.backups())
            self.carry_out(min([len(self.log), *acked]))
        if self.done > before:
            names, backups = self._name_commits(before), self.backups()
            if backups:
                self.explain(t"commits {names!s}: all its backups ({backups:and}) have replied")
            else:
                self.explain(t"commits {names!s} alone: it has no unsuspected backup")
            self.send(Done(self.epoch, self.done), to=backups)

    def _name_commits(self, after: Slot) -> CommandNames:
        return CommandNames(*(self.log[slot] for slot in range(after + 1, self.done + 1)))

    def carry_out(self, slot: Slot) -> None:
        """Output the committed entries up to `slot`, stopping at the first missing one."""
        while self.done < slot and self.done + 1 in self.log:
            self.done += 1
            self.output(Committed(self.done, self.log[self.done]))

    @upon(Done)
    def hear(self, src: Pid, epoch: Epoch, slot: Slot) -> None:
        """Output the entries that the current primary has committed."""
        if epoch == self.epoch:
            before = self.done
            self.carry_out(slot)
            if self.done > before:
                self.explain(t"commits {self._name_commits(before)!s}: it has Done from {src}")

    @upon(Suspect)
    def bury(self, who: Pid) -> None:
        """Stop waiting for the suspect.  If it is the primary, the next replica takes over."""
        self.dead |= {who}
        if self.primary in self.dead:
            self.primary = next(pid for pid in self.replicas if pid not in self.dead)
            if self.primary == self.pid:
                self.take_over()
            else:
                self.explain(t"makes {self.primary} its primary: it suspects every earlier replica")
        elif self.primary == self.pid:
            self.explain(t"no longer waits for {who}: it takes a suspicion for a crash")
        self.commit_what_all_have()

    @upon(TakeOverNow)
    def take_over(self) -> None:
        """Start a new epoch, and overwrite the backups' logs, which may differ in length."""
        # Incrementing is not enough: this replica may have missed its predecessor's epoch.
        self.epoch = max(self.epoch + 1, self.replicas.index(self.pid))
        self.explain(t"takes over in epoch {self.epoch}: it suspects every earlier replica")
        self.acked = Map()
        self.send(TakeOver(self.epoch, self.log, self.done), to=self.backups())

    @upon(TakeOver)
    def follow(self, src: Pid, epoch: Epoch, log: Log, done: Slot) -> None:
        """Adopt the epoch and log of a new primary, and acknowledge them."""
        if epoch > self.epoch:
            self.explain(t"adopts the log of {src}: epoch {epoch} is above its own {self.epoch}")
            self.epoch, self.log = epoch, log
            self.primary = src
            self.carry_out(done)
            self.send(Updated(epoch, len(log)), to=src)

    def __waits__(self) -> Waits:
        if self.done + 1 not in self.log:
            return
        name = CommandNames(self.log[self.done + 1])
        if self.primary != self.pid:
            yield t"holds {name!s} until {self.primary}, its primary, commits it or is suspected"
        elif silent := self._list_silent():
            yield t"waits for {silent:and} to confirm {name!s}, sent once, or be suspected"

    def _list_silent(self) -> list[Pid]:
        """Return the backups that have not acknowledged the first uncommitted slot."""
        return [pid for pid in self.backups() if self.acked.get(pid, 0) <= self.done]

    def __pane__(self) -> Pane:
        is_next = self.primary == self.pid  # with a lease, it may still have to wait
        role = "primary" if self.acts() else "waiting" if is_next else "backup"
        return Pane(
            f"{role} · epoch {self.epoch}",
            leads=self.acts(),
            log=as_log(self.log.values(), logs.command_label),
            commit=f"{self.done} of {len(self.log)}",
            acked=as_pairs(self.acked) if is_next else "",
            suspects=as_list(self.dead),
        )


class Leased(Replica):
    """One of two replicas.  The primary serves only while it holds a lease from the backup."""

    promised: Deadline = Instant(0)  # backup: no takeover before this time
    lease: Deadline = Instant(0)  # primary: when its lease expires

    def start(self) -> None:
        """Start with p1 requesting the lease, and p2 granting the first term."""
        if self.primary == self.pid:
            self.renew()
        else:
            self.promised = self.local_time() + self.term

    def acts(self) -> bool:
        return super().acts() and self.holds_at(self.local_time())

    def holds_at(self, now: Instant) -> bool:
        """Return whether the lease is valid, or p2 has taken over and needs none."""
        return self.epoch > 0 or now < self.lease

    @upon(RenewNow)
    def renew(self) -> None:
        """Request the lease, and schedule its renewal after half a term."""
        self.send(Renew(self.local_time()), to=self.backups())
        self.set_timer(RenewNow(), after=self.term / 2)

    @upon(Renew)
    def promise(self, src: Pid, asked: Moment) -> None:
        """Grant the primary's lease: promise not to take over for one term."""
        if src == self.primary:
            self.promised = self.local_time() + self.term
            self.send(Promised(asked), to=src)
        else:
            self.explain(t"denies {src} a lease: {src} is not its primary")

    @upon(Promised)
    def extend(self, src: Pid, asked: Moment) -> None:
        """Extend the lease, measured from the request: the backup's term started later."""
        self.lease = max(self.lease, asked + self.term)
        self.commit_what_all_have()

    @upon(Suspect)
    def bury(self, who: Pid) -> None:
        """Handle a suspicion, but only if the suspect is the primary. The primary must not continue
        without a suspected backup: if the suspicion is false, that backup could later take over
        without the commands committed meanwhile.
        """
        if who == self.primary:
            super().bury(who)
        elif who in self.backups():
            self.explain(t"keeps the suspect {who} as its backup: it may be alive, and take over")

    def take_over(self) -> None:
        """Take over only after the granted lease has expired."""
        left = self.promised - self.local_time()
        if left > 0:
            self.explain(t"may not take over yet: the lease that it granted has not expired")
            self.set_timer(TakeOverNow(), after=left)
        else:
            super().take_over()

    def __waits__(self) -> Waits:
        if self.primary != self.pid or self.epoch > 0:
            yield from super().__waits__()
        elif self.dead:
            yield t"may take over only once the lease that it granted has expired"
        elif not self.acts():
            yield t"may not serve without a valid lease from {self.backups():and}"
        elif self.done < len(self.log):
            yield t"waits for {self.backups():and}: with a lease, it may not commit alone"

    def __pane__(self) -> Pane:
        # A backup's promise binds it until it takes over, even once it suspects the primary.
        is_bound = self.primary != self.pid or (self.epoch == 0 and not self.lease)
        expiry = self.promised if is_bound else self.lease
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
    """Replicas p1.. pn over a failure detector, or two replicas with a `lease`."""
    if n < 1 or lease < 0 or (lease and n != 2):
        raise ValueError("n must be at least 1 and lease at least 0; a lease needs n=2")
    role = Leased if lease else Replica
    return [role(pid, tuple(detector), lease, below) for pid, below in detector.items()]


def model(nodes: Nodes) -> Model:
    """All replicas but one may crash permanently.  Messages arrive before any timeout.  With a
    scripted detector and no lease there are no timing assumptions, and so no guarantees.
    """
    parts = [part for node in nodes for _, part in stack(node)]
    gives_up = _list_unpromised(parts)
    fifo = Model(links=("fifo",), crashes=len(nodes) - 1, recovery=False, gives_up=gives_up)
    if any(Accuse in part.handlers for part in parts) and not isinstance(nodes[0], Leased):
        return fifo
    return replace(fifo, timing="timed", delay=Instant(4))


def _list_unpromised(parts: list[Role]) -> tuple[str, ...]:
    """Return the properties that these replicas cannot keep over their detector."""
    if isinstance(parts[0], Leased):  # a crash of the backup stops the primary
        return ("committed",)
    sources = {base.__module__ for part in parts for base in type(part).__mro__}
    if "protocols.detectors.eventually_perfect" in sources:  # it may err at first
        return ("one_primary", "nothing_lost", "same_log", "committed")
    if sources & {"protocols.detectors.omega", "protocols.detectors.recovery_notice"}:
        return ("committed",)  # they output no suspicions
    return ()


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Submit("A")), (nodes[-1].pid, Submit("B"))]


demo = Demo(
    experiment="partition (`p`) the replicas, and go on. Is there still only one primary?",
    answer=(
        "Not once the timeouts expire, because a partition looks like a crash. The side without "
        "p1 suspects it and starts its own primary (rule 5), while p1 goes on without that side "
        "(rule 4). This is split brain."
    ),
    moves=["cut {p1} | {p2,p3}", 12],
    lesson="pb_lease",
)

ASSUMED: frozenset[Assumption] = PUNCTUAL | {"fifo", "crash-stop"}

same_log = logs.same_log.known_as("PB.S2", needs=ASSUMED)
validity = logs.validity
no_gaps = logs.no_gaps
committed = logs.progress(Replica, caught_up=lambda r, slot: slot <= r.done == len(r.log))


def acting(system: System) -> list[Replica]:
    """Return the running replicas that serve clients."""
    return [
        replica
        for replica in system.up(Replica)
        if replica.primary == replica.pid
        and (not isinstance(replica, Leased) or replica.holds_at(system.local_time(replica.pid)))
    ]


@always("PB.S1", needs=ASSUMED, label="No split brain")
def one_primary(system: System) -> Verdict:
    """At most one replica acts as the primary at any time."""
    names = [primary.pid for primary in acting(system)]
    return len(names) <= 1 or Clash(f"{' and '.join(names)} both act as the primary")


@always(needs=TRUST | {"drift", "crash-stop"}, label="Exclusive lease")
def lease_exclusive(system: System) -> Verdict:
    """With a lease, at most one replica acts as the primary, however late messages are."""
    return not system.all(Leased) or one_primary.check(system)


@always("PB.S3", sees=[logs.commits], needs=ASSUMED, label="Durability")
def nothing_lost(system: System) -> Verdict:
    """The primary has every committed command."""
    for primary in acting(system):
        for pid, (slot, command) in sorted(system.seen(logs.commits), key=repr):
            if primary.log.get(slot) != command:
                lost = f"{logs.said(command)} in slot {slot}, which {pid} has committed"
                return Clash(f"{primary.pid} is the primary without {lost}")
    return True


@picture(sees=[logs.commits])
def logs_by_slot(system: System) -> Table:
    """The log of each replica: ✓ committed, ? not known to be committed."""
    replicas = system.all(Replica)
    table = logs.by_slot({r.pid: r.log for r in replicas}, {r.pid: r.done for r in replicas})
    return logs.of_servers(system, table, [r.pid for r in acting(system)])
