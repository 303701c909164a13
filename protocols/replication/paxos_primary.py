"""Vertical Paxos: primary-backup replication in which Paxos only chooses the configuration.

Promise  All replicas of the group commit the same commands in the same slots.  A committed command
         is in the log of every later primary, even after a false suspicion.
Model    Asynchronous.  Messages may be lost, delayed, reordered and duplicated.  Replicas crash and
         recover with their stable storage.  Committing a command needs every replica of the current
         group.  Changing the group needs a majority of all replicas, including one member of the
         current group, and a leader in the underlying Paxos.
Rules    1. Each epoch has a group, whose first member is the primary. Other replicas Forward
            commands to it.
         2. The primary appends a command on disk, and sends its epoch and log to all backups in
            Copy, repeating it periodically.
         3. A backup writes that log to disk, unless it knows a later epoch or has a longer log of
            this one. Copied reports how much of it the backup has.
         4. The primary commits what every backup has, and announces that in another Copy.
         5. A member that suspects another submits the group without it to Paxos, for the next
            epoch.
         6. Every replica enters the first group that Paxos decides for that epoch. Its primary
            continues with its own log.
Why      Two replicas cannot determine on their own which of them has failed.  Paxos decides it, and
         all replicas learn the same sequence of groups.  By rule 4, each member has all committed
         commands.  Any member may therefore lead the next group, but no other replica may.  Split
         brain is harmless: by rule 3, a deposed primary cannot commit an entry that the next
         primary lacks.
Compare  Multi-Paxos needs a majority for each command, and continues when a server crashes.  Here
         commands stall until the group has changed.  In return, f+1 copies tolerate f crashes, and
         commands need no ballots.
Roles    p1, p2, .. are replicas over `groups`, a replicated log of configurations.  `Submit` gives
         a replica a command.  `suspect p2 p1` triggers rule 5 through the log's failure detector.
         `Again` retransmits unanswered messages.
Limits   Groups only shrink: an excluded replica never rejoins, and the log stalls while all members
         are down.  So a new primary has the log already, where in Vertical Paxos it reads the state
         from the previous configuration.  A command is forwarded only once; if it is lost, it must
         be submitted again.
Cost     Per command: 2(n-1) messages, 2 delays, and 1 disk write at each replica, as in
         primary-backup.  A second round of 2(n-1) messages announces the commit.  Only a change of
         group costs as much as a Multi-Paxos command.
Source   Lamport, Malkhi and Zhou, "Vertical Paxos and Primary-Backup Replication" (2009); Chase,
         "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
Aliases  Paxos with primary-backup
"""

from typing import Annotated

from playground.protocol import Ask, Clash, Layers, Map, Message, Model, Nodes, Pid, Record, Role
from playground.protocol import System, Timer, Verdict, always, eventually, from_setup, layer, logs
from playground.protocol import ranked, showpiece, stable, upon
from playground.protocol.demos import Demo
from playground.protocol.detector import Accuse, Appoint, Detector, Suspect
from playground.protocol.display import Pane, as_list, as_log, as_pairs, label_as
from playground.protocol.logs import Command, Committed, Slot, Submit
from playground.protocol.pictures import Table, picture
from playground.protocol.roles import stack

Epoch = Annotated[int, ranked]
Log = Map[Slot, Command]


class Group(Record):
    """The configuration of an epoch.  The first member is the primary."""

    epoch: Epoch
    members: tuple[Pid, ...]


# fmt: off
class Forward(Message): command: Command
class Copy(Message):    epoch: Epoch; log: Log; done: Slot
class Copied(Message):  epoch: Epoch; length: Slot
class Again(Timer):     pass
# fmt: on


class Replica(Role):
    """A primary, a backup, or a replica excluded from the group."""

    group: Group = from_setup()
    groups: Role = layer()
    log: Log = stable(Map())
    written: Epoch = stable(0)  # the epoch of the primary that last wrote the log
    done: Slot = 0  # the last committed slot
    copied: Map[Pid, Slot] = Map()  # the log length that each backup acknowledged

    def start(self) -> None:
        self.set_timer(Again())

    def recover(self) -> None:
        self.set_timer(Again())

    def leads(self) -> bool:
        return self.group.members[0] == self.pid and self.written <= self.group.epoch

    def backups(self) -> tuple[Pid, ...]:
        return self.group.members[1:]

    # ---- commands, as in primary-backup

    @upon(Submit)
    def submit(self, command: Command) -> None:
        """Append and replicate the command at the primary; otherwise forward it to the primary."""
        if not self.leads():
            self.send(Forward(command), to={self.group.members[0]} - {self.pid})
        elif not logs.is_retry(command, (c for slot, c in self.log.items() if slot > self.done)):
            self.log |= {len(self.log) + 1: command}
            self.replicate()

    @upon(Forward)
    def take(self, src: Pid, command: Command) -> None:
        """Handle a forwarded command if this replica is the primary."""
        if self.leads():
            self.submit(command)

    def replicate(self) -> None:
        """Send the whole log to all backups.  A real system sends only the new entries."""
        self.send(Copy(self.group.epoch, self.log, self.done), to=self.backups())
        self.commit_what_all_have()

    @upon(Copy)
    def write(self, src: Pid, epoch: Epoch, log: Log, done: Slot) -> None:
        """Adopt the primary's log, unless the primary is deposed or the copy is stale."""
        if epoch >= self.group.epoch and (epoch, len(log)) >= (self.written, len(self.log)):
            self.written, self.log = epoch, log
        if epoch == self.written:
            self.carry_out(min(done, len(self.log)))
            self.send(Copied(epoch, len(self.log)), to=src)

    @upon(Copied)
    def count(self, src: Pid, epoch: Epoch, length: Slot) -> None:
        """Record a backup's acknowledgement, and commit what all backups store."""
        if self.leads() and epoch == self.group.epoch:
            self.copied |= {src: max(length, self.copied.get(src, 0))}
            self.commit_what_all_have()

    def commit_what_all_have(self) -> None:
        """Commit the entries that all backups store. A majority is not enough, because any backup
        may become the next primary.
        """
        before = self.done
        self.carry_out(min([len(self.log), *(self.copied.get(pid, 0) for pid in self.backups())]))
        if self.done > before:
            self.send(Copy(self.group.epoch, self.log, self.done), to=self.backups())

    def carry_out(self, slot: Slot) -> None:
        while self.done < slot:
            self.done += 1
            self.output(Committed(self.done, self.log[self.done]))

    @upon(Again)
    def repeat(self) -> None:
        """Periodically resend the log as the primary, and propose again to exclude a suspected
        member. The earlier proposal may have gone to a crashed leader, or a competing one may have
        won its epoch.
        """
        self.set_timer(Again())
        if self.leads():
            self.replicate()
        if suspects := self.suspects():
            self.exclude(suspects[0])

    # ---- group changes, decided by Paxos

    def suspects(self) -> list[Pid]:
        """Return the other members of the group that the failure detector currently suspects."""
        detectors = [part for _, part in stack(self.groups) if isinstance(part, Detector)]
        suspected = {pid for detector in detectors for pid in detector.suspected} - {self.pid}
        return [pid for pid in self.group.members if pid in suspected]

    @upon(Suspect)
    def exclude(self, who: Pid) -> None:
        """Propose a new group without the suspected replica. Only a current member may do so,
        because only members are sure to have every committed command.
        """
        epoch, members = self.group
        if self.pid in members and who in members and who != self.pid:
            rest = tuple(pid for pid in members if pid != who)
            self.request("groups", Submit(Group(epoch + 1, rest)))

    @upon(Committed, of="groups")
    def enter(self, slot: Slot, command: Command) -> None:
        """Enter the next epoch.  Of several groups proposed for it, the first in the log wins."""
        if isinstance(command, Group) and command.epoch == self.group.epoch + 1:
            self.group, self.copied = command, Map()
            if self.leads():
                self.written = command.epoch
                self.replicate()

    def __pane__(self) -> Pane:
        role = "backup" if self.pid in self.group.members else "excluded"
        return Pane(
            f"{'primary' if self.leads() else role} · epoch {self.group.epoch}",
            leads=self.leads(),
            log=as_log(self.log.values(), logs.command_label),
            commit=f"{self.done} of {len(self.log)}",
            group=as_list(self.group.members),
            copied=as_pairs(self.copied) if self.leads() else "",
        )


label_as(Group, lambda group: f"epoch {group.epoch} {as_list(group.members)}")
label_as(
    Copy,
    lambda m: (
        f"epoch {m.epoch} · log {as_log(m.log.values(), logs.command_label)} · commit {m.done}"
    ),
)
label_as(Copied, "epoch {epoch} · up to #{length}")


def setup(n: int = 3, groups: Layers = Layers("replication/multi_paxos")) -> Nodes:
    """Replicas p1.. pn, all members of the initial group."""
    if n < 1 or len(groups) != n or not all(Submit in log.handlers for log in groups.values()):
        raise ValueError(f"{groups.protocol} is not a log of {n} servers")
    return [Replica(pid, Group(0, tuple(groups)), groups[pid]) for pid in groups]


def model(nodes: Nodes) -> Model:
    """A minority may be down at once, so that the group can still be changed."""
    return Model(links=("lossy", "duplicating", "reordering"), crashes=(len(nodes) - 1) // 2)


def workload(nodes: Nodes) -> list[Ask]:
    """Submit a command. If the Paxos log that orders group changes has a scripted leader detector,
    appoint p1 first.
    """
    told = [node.pid for node in nodes if any(Appoint in part.handlers for _, part in stack(node))]
    return [*((pid, Appoint("p1")) for pid in told), ("p1", Submit("A"))]


demo = Demo(
    experiment="crash p3. What must Paxos decide before p1 can commit A?",
    answer=(
        "A new group without p3 (rule 5), unless p3 has already acknowledged A. The primary "
        "commits only what every backup has (rule 4), because any of them may become the next "
        "primary."
    ),
    moves=["crash p3", 10],
    lesson="pp_majority",
)


def commands(system: System) -> list[tuple[Pid, Slot, Command]]:
    """Return every commit of a client command, omitting the group changes and no-ops that the
    underlying Paxos log commits.
    """
    facts = sorted(system.seen(logs.commits), key=repr)
    return [(p, slot, c) for p, (slot, c) in facts if c is not None and not isinstance(c, Group)]


@always("PP.S1", sees=[logs.commits], label="Agreement")
def same_log(system: System) -> Verdict:
    """No two replicas ever commit different commands in the same slot."""
    first: dict[Slot, tuple[Pid, Command]] = {}
    for pid, slot, command in commands(system):
        other, known = first.setdefault(slot, (pid, command))
        if known != command:
            return Clash(f"in slot {slot}, {other} commits {known} but {pid} commits {command}")
    return True


@always("PP.S2", sees=[logs.commits], label="Durability")
def nothing_lost(system: System) -> Verdict:
    """The primary of the latest group has every committed command."""
    latest = max(max(r.group.epoch, r.written) for r in system.all(Replica))
    for primary in system.up(Replica):
        if primary.leads() and primary.group.epoch == latest:
            for pid, slot, command in commands(system):
                if primary.log.get(slot) != command:
                    lost = f"{command} in slot {slot}, which {pid} has committed"
                    return Clash(f"{primary.pid} leads group {latest} without {lost}")
    return True


@eventually(sees=[logs.commits], lasting=False, label="Progress")
def committed(system: System) -> Verdict:
    """Some command is committed, and every running member of the latest group has learned all
    commits and has no pending command or group change.
    """
    groups = [replica.group for replica in system.up(Replica)]
    members = max(groups, key=lambda group: group.epoch).members if groups else ()
    told = {*commands(system)}
    up = [replica for replica in system.up(Replica) if replica.pid in members]
    if not (told and up) or any(r.done < len(r.log) or r.suspects() for r in up):
        return False
    return all((r.pid, *entry) in told for r in up for _, *entry in told)


@picture(sees=[logs.commits])
def logs_by_slot(system: System) -> Table:
    """The log of each replica: ✓ committed, ? not known to be committed."""
    replicas = system.all(Replica)
    table = logs.by_slot({r.pid: r.log for r in replicas}, {r.pid: r.done for r in replicas})
    return logs.of_servers(system, table, [r.pid for r in replicas if r.leads()], same_log)


@showpiece(("p2", Appoint("p2")), ("p2", Accuse("p1")))
def two_primaries(system: System) -> Verdict:
    """Two primaries at once: the old one is unaware of the new group."""
    return sum(replica.leads() for replica in system.up(Replica)) > 1
