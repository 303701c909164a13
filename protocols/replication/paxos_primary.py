"""Primary-backup with a Paxos that is only asked who the primary is.

Promise  All replicas of the group write the same commands to the same slots, and a command that is
         committed is in the log of every later primary, even if a suspicion was wrong.
Model    Asynchronous.  Messages are lost, delayed, reordered and duplicated.  Replicas crash, and
         come back with what is on their disks.  For commands, all replicas of the present group
         have to be up; for a new group, a majority of all replicas, one of the present group among
         them, and a leader of the Paxos below.
Why      Two replicas can't find out on their own which of them is dead.  Paxos can decide it, and
         everybody learns of the same groups in the same order.
         The primary waits for all backups of its group.  So each of them has everything, and a new
         group may be led by any of them, but by nobody else.  An old primary that knows nothing of
         the new group waits in vain: those who know it take nothing from that primary any more.
Compare  Multi-Paxos asks a majority for each command, and goes on when a server crashes.  Here
         everything stops until the group has changed.  But f+1 copies are enough to bear f crashes,
         and commands need no ballots.
Roles    p1, p2, .. are replicas over `groups`, a log that holds the groups.  `Submit` gives a
         replica a command.  Whoever suspects a member of its group proposes a group without it; in
         that log's Omega you do so by `suspect p2 p1`.  `Again` repeats what got no answer.
Cost     For each command 2(n-1) messages, 2 delays, and 1 disk write at each replica, as in
         primary-backup; a second round of 2(n-1) tells the others.  Only a new group costs what a
         command of Multi-Paxos does.
Source   Lamport, Malkhi and Zhou, "Vertical Paxos and Primary-Backup Replication" (2009); Chase,
         "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
"""

from typing import Annotated

from playground.protocol import Ask, Clash, Layers, Map, Message, Model, Nodes, Pid, Record, Role
from playground.protocol import System, Timer, Verdict, always, eventually, from_setup, layer, logs
from playground.protocol import ranked, showpiece, stable, upon
from playground.protocol.detector import Accuse, Appoint, Detector, Suspect
from playground.protocol.display import Pane, as_list, as_log, as_pairs, label_as
from playground.protocol.logs import Command, Committed, Slot, Submit
from playground.protocol.pictures import Table, picture
from playground.protocol.roles import stack

Epoch = Annotated[int, ranked]
Log = Map[Slot, Command]


class Group(Record):
    """Who holds the log from this epoch on; the first one is the primary."""

    epoch: Epoch
    members: tuple[Pid, ...]


# fmt: off
class Forward(Message): command: Command
class Copy(Message):    epoch: Epoch; log: Log; done: Slot
class Copied(Message):  epoch: Epoch; length: Slot
class Again(Timer):     pass
# fmt: on


class Replica(Role):
    """Primary or backup, or left out of the group."""

    group: Group = from_setup()
    groups: Role = layer()
    log: Log = stable(Map())
    written: Epoch = stable(0)  # the epoch of the primary that it had the log from
    done: Slot = 0  # so many slots are committed
    copied: Map[Pid, Slot] = Map()  # how much of the log each backup has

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
        """The primary gives it the next slot."""
        if not self.leads():
            self.send(Forward(command), to={self.group.members[0]} - {self.pid})
        elif command not in [self.log[slot] for slot in range(self.done + 1, len(self.log) + 1)]:
            self.log |= {len(self.log) + 1: command}
            self.replicate()

    @upon(Forward)
    def take(self, src: Pid, command: Command) -> None:
        if self.leads():
            self.submit(command)

    def replicate(self) -> None:
        """Send your log to all backups.  A real system sends only what is new."""
        self.send(Copy(self.group.epoch, self.log, self.done), to=self.backups())
        self.commit_what_all_have()

    @upon(Copy)
    def write(self, src: Pid, epoch: Epoch, log: Log, done: Slot) -> None:
        """Make your log like the primary's.  Refuse an older primary, and an older copy."""
        if epoch >= self.group.epoch and (epoch, len(log)) >= (self.written, len(self.log)):
            self.written, self.log = epoch, log
        if epoch == self.written:
            self.carry_out(min(done, len(self.log)))
            self.send(Copied(epoch, len(self.log)), to=src)

    @upon(Copied)
    def count(self, src: Pid, epoch: Epoch, length: Slot) -> None:
        if self.leads() and epoch == self.group.epoch:
            self.copied |= {src: max(length, self.copied.get(src, 0))}
            self.commit_what_all_have()

    def commit_what_all_have(self) -> None:
        """Not a majority: any of them may be the next primary."""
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
        """Resend the log.  Propose a new group again too: the last proposal may have gone to a dead
        leader, or lost its epoch to another one."""
        self.set_timer(Again())
        if self.leads():
            self.replicate()
        if suspects := self.suspects():
            self.exclude(suspects[0])

    # ---- groups, by Paxos

    def suspects(self) -> list[Pid]:
        """The other members of the group that the failure detector suspects now."""
        detectors = [part for _, part in stack(self.groups) if isinstance(part, Detector)]
        suspected = {pid for detector in detectors for pid in detector.suspected} - {self.pid}
        return [pid for pid in self.group.members if pid in suspected]

    @upon(Suspect)
    def exclude(self, who: Pid) -> None:
        """Propose to go on without it.  Only a member may: it has all that was committed."""
        epoch, members = self.group
        if self.pid in members and who in members and who != self.pid:
            rest = tuple(pid for pid in members if pid != who)
            self.request("groups", Submit(Group(epoch + 1, rest)))

    @upon(Committed, of="groups")
    def enter(self, slot: Slot, command: Command) -> None:
        """Of several proposals for one epoch the first one in the log counts."""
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


label_as(Group, "epoch {epoch} {members}")
label_as(
    Copy,
    lambda m: (
        f"epoch {m.epoch} · log {as_log(m.log.values(), logs.command_label)} · commit {m.done}"
    ),
)
label_as(Copied, "epoch {epoch} · up to #{length}")


def setup(n: int = 3, groups: Layers = Layers("replication/multi_paxos")) -> Nodes:
    """Replicas p1.., which are all in the first group."""
    if n < 1 or len(groups) != n or not all(Submit in log.handlers for log in groups.values()):
        raise ValueError(f"{groups.protocol} is not a log of {n} servers")
    return [Replica(pid, Group(0, tuple(groups)), groups[pid]) for pid in groups]


def model(nodes: Nodes) -> Model:
    """A minority may be down at once, so that a group can be changed."""
    return Model(links=("lossy", "duplicating", "reordering"), crashes=(len(nodes) - 1) // 2)


def workload(nodes: Nodes) -> list[Ask]:
    """If the log of groups has to be told who leads, it is p1."""
    told = [node.pid for node in nodes if any(Appoint in part.handlers for _, part in stack(node))]
    return [*((pid, Appoint("p1")) for pid in told), ("p1", Submit("A"))]


def commands(system: System) -> list[tuple[Pid, Slot, Command]]:
    """What each replica ever committed; the log below holds groups and no-ops."""
    facts = sorted(system.seen(logs.commits), key=repr)
    return [(p, slot, c) for p, (slot, c) in facts if c is not None and not isinstance(c, Group)]


@always("PP.S1", sees=[logs.commits])
def same_log(system: System) -> Verdict:
    """No two replicas ever commit different commands in the same slot."""
    first: dict[Slot, tuple[Pid, Command]] = {}
    for pid, slot, command in commands(system):
        other, known = first.setdefault(slot, (pid, command))
        if known != command:
            return Clash(f"in slot {slot} {other} commits {known}, {pid} {command}")
    return True


@always("PP.S2", sees=[logs.commits])
def nothing_lost(system: System) -> Verdict:
    """The primary of the latest group has all that was ever committed."""
    latest = max(max(r.group.epoch, r.written) for r in system.all(Replica))
    for primary in system.up(Replica):
        if primary.leads() and primary.group.epoch == latest:
            for pid, slot, command in commands(system):
                if primary.log.get(slot) != command:
                    lost = f"{command} in slot {slot}, which {pid} has committed"
                    return Clash(f"{primary.pid} leads group {latest} without {lost}")
    return True


@eventually(sees=[logs.commits], lasting=False)
def committed(system: System) -> Verdict:
    """A command is committed, and every running member of the latest group knows all commits and
    waits for neither a command nor a new group."""
    groups = [replica.group for replica in system.up(Replica)]
    members = max(groups, key=lambda group: group.epoch).members if groups else ()
    told = {*commands(system)}
    up = [replica for replica in system.up(Replica) if replica.pid in members]
    if not (told and up) or any(r.done < len(r.log) or r.suspects() for r in up):
        return False
    return all((r.pid, *entry) in told for r in up for _, *entry in told)


@picture(sees=[logs.commits])
def logs_by_slot(system: System) -> Table:
    """The log of each replica: ✓ committed, ? not known to be."""
    replicas = system.all(Replica)
    table = logs.by_slot({r.pid: r.log for r in replicas}, {r.pid: r.done for r in replicas})
    return logs.of_servers(system, table, [r.pid for r in replicas if r.leads()])


@showpiece(("p2", Appoint("p2")), ("p2", Accuse("p1")))
def two_primaries(system: System) -> Verdict:
    """Two primaries at once: one of them knows nothing of the new group, and nobody answers it."""
    return sum(replica.leads() for replica in system.up(Replica)) > 1
