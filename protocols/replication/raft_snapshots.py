"""Raft with snapshots: log compaction, and InstallSnapshot for followers that fall behind.

Promise  Raft's guarantees hold although servers discard committed entries.  Every state machine and
         every snapshot holds the result of the committed commands up to its index.
Model    As in Raft.  Saving a snapshot and discarding its entries is one atomic disk write.
Rules    The rules of `raft` apply, with these changes.
         1. When its log holds enough applied entries (setting `threshold`), or on Compact, a server
            replaces them with a snapshot: the state, the configuration, and the last entry's slot
            and term.
         2. That slot and term stand in for the entry in elections and AppendEntries. A follower
            skips entries that its snapshot covers.
         3. A leader that has discarded a follower's next entry sends InstallSnapshot instead.
         4. The follower saves and loads the snapshot only if it goes beyond its commit index.
            Either way, it answers Appended.
         5. On loading it, the follower keeps the later entries if its log has the snapshot's last
            entry, and otherwise none.
         6. A restarted server loads its snapshot.
Why      Committed entries never change, so each server can replace them with their result without
         consulting the leader.  InstallSnapshot may arrive late.  Rules 4 and 5 keep it from
         undoing applied commands, or deleting entries that the follower has acknowledged since.
Compare  The paper sends a snapshot in chunks, and its reply holds only a term.  Here a snapshot is
         one message, and `Appended` acknowledges it.  The state machine is built in: a register
         that each command overwrites.  A server outputs `Restored` instead of the commands that
         a snapshot covers, so this log is no layer for state_machine, which needs every command.
Roles    As in Raft, with or without `prevote`.  With `threshold=0`, a server takes a snapshot only
         on `Compact`.  The slot in its answer is only a notice, which no property needs to check.
Cost     As in Raft.  A snapshot takes 1 disk write and no messages.  Installing one takes 2
         messages and 1 disk write, however many entries it covers.
Source   Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (extended
         version, 2014), section 7 and figures 12 and 13.
Aliases  log compaction, Raft log compaction, InstallSnapshot
"""

from dataclasses import field
from itertools import combinations, product

from playground.protocol import Clash, Input, Map, Message, Nodes, Output, Pid, Record, System
from playground.protocol import Verdict, always, eventually, logs, outputs, pids, stable, upon
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, describe, label_as, subscript
from playground.protocol.logs import Command, Slot
from playground.protocol.pictures import Table, picture
from playground.protocol.replies import answers
from protocols.replication import raft
from protocols.replication.raft import Appended, AppendEntries, Entry, Members, Term


class Snapshot(Record):
    """The state after the last included entry, with that entry's index and term (figure 12)."""

    last_index: Slot
    last_term: Term
    value: Command
    members: frozenset[Pid]  # empty in the initial snapshot


class Compact(Input):
    """Replace the applied entries of the log with a snapshot."""


@answers(Compact, text="compacted up to slot {slot}")
class Compacted(Output):
    """The log now begins after this slot."""

    slot: Slot


class Restored(Output):
    """The state machine was loaded from a snapshot that ends at this slot."""

    slot: Slot
    value: Command


# fmt: off
class InstallSnapshot(Message): term: Term; snapshot: Snapshot
# fmt: on


class Server(raft.Server, keeps_reasons=True):
    """A Raft server whose log holds only the entries after its snapshot."""

    threshold: int = field(kw_only=True)
    snapshot: Snapshot = stable(Snapshot(0, 0, None, frozenset()))
    value: Command = None  # the state machine, applied up to commit_index

    def recover(self) -> None:
        if self.snapshot.last_index:
            self.restore()
        super().recover()

    def restore(self) -> None:
        """Reset the state machine to the snapshot (figure 13, step 8)."""
        self.commit_index, self.value = self.snapshot.last_index, self.snapshot.value
        self.output(Restored(self.commit_index, self.value))

    # ---- the snapshot stands in for the discarded entries

    def last_log_index(self) -> Slot:
        return self.snapshot.last_index + len(self.log)

    def term_at(self, index: Slot) -> Term:
        return self.snapshot.last_term if index == self.snapshot.last_index else self.log[index][0]

    def members(self) -> frozenset[Pid]:
        return self.members_at(self.last_log_index())

    def members_at(self, index: Slot) -> frozenset[Pid]:
        changes = [c for i, (_, c) in self.log.items() if i <= index and isinstance(c, Members)]
        return changes[-1].servers if changes else self.snapshot.members or self.founders

    @upon(AppendEntries)
    def on_append_entries(
        self, src: Pid, term: Term, prev_index: Slot, prev_term: Term,
        entries: tuple[Entry, ...], commit: Slot,
    ) -> None:  # fmt: skip
        """Handle AppendEntries, skipping the entries that the snapshot covers. They are committed,
        so they match the leader's.
        """
        if prev_index < self.snapshot.last_index:
            entries = entries[self.snapshot.last_index - prev_index :]
            prev_index, prev_term = self.snapshot.last_index, self.snapshot.last_term
        super().on_append_entries(src, term, prev_index, prev_term, entries, commit)

    # ---- taking a snapshot (figure 12)

    def commit(self, index: Slot) -> None:
        """Apply the newly committed commands, and compact the log at the threshold."""
        for slot in range(self.commit_index + 1, index + 1):
            _, command = self.log[slot]
            if command is not None and not isinstance(command, Members):
                self.value = command
        super().commit(index)
        if 0 < self.threshold <= self.commit_index - self.snapshot.last_index:
            self.take_snapshot(self.commit_index)

    @upon(Compact)
    def compact(self) -> None:
        """Replace the committed entries of the log with a snapshot. Each server does this
        independently.
        """
        if self.commit_index > self.snapshot.last_index:
            self.take_snapshot(self.commit_index)
        self.output(Compacted(self.snapshot.last_index))

    def take_snapshot(self, index: Slot) -> None:
        self.snapshot = Snapshot(index, self.term_at(index), self.value, self.members_at(index))
        self.log = self.entries_after(index)

    def entries_after(self, index: Slot) -> Map[Slot, Entry]:
        return Map((i, entry) for i, entry in self.log.items() if i > index)

    # ---- InstallSnapshot (figure 13)

    def replicate_to(self, pid: Pid) -> None:
        """Send the snapshot if the follower's next entry has been discarded."""
        if self.next_index.get(pid, self.last_log_index() + 1) <= self.snapshot.last_index:
            self.explain(t"sends {pid} its snapshot: it has discarded entries that {pid} may lack")
            self.send(InstallSnapshot(self.term, self.snapshot), to=pid)
        else:
            super().replicate_to(pid)

    @upon(InstallSnapshot)
    def install(self, src: Pid, term: Term, snapshot: Snapshot) -> None:
        """Handle InstallSnapshot (figure 13). Reject it if its term is old. Otherwise, if the
        snapshot goes beyond the commit index, save it and load it into the state machine.
        """
        self.step_down_if_stale(term)
        if term < self.term:
            self.explain(t"rejects {src}'s old term {term}: it is already in term {self.term}")
            self.send(Appended(self.term, False, 0), to=src)
            return
        self.follow(src)
        if snapshot.last_index > self.commit_index:
            self.explain(t"installs the snapshot: it has not committed slot {snapshot.last_index}")
            self.snapshot, self.log = snapshot, self.retained(snapshot)
            self.restore()
        self.send(Appended(self.term, True, snapshot.last_index), to=src)
        self.serve()

    def retained(self, snapshot: Snapshot) -> Map[Slot, Entry]:
        """Return the log entries to keep when installing the snapshot: those after its last entry
        if the log contains that entry, and otherwise none (figure 13, steps 6 and 7).
        """
        index = snapshot.last_index
        matches = index in self.log and self.term_at(index) == snapshot.last_term
        return self.entries_after(index) if matches else Map()

    def __pane__(self) -> Pane:
        snapshot = self.snapshot if self.snapshot.last_index else None
        pane = super().__pane__().plus(snapshot=snapshot, value=self.value)
        return pane.only("log", "snapshot", "commit", "value", "leader")


class Careful(Server, raft.Careful, keeps_reasons=True):
    """A server with snapshots, pre-vote and CheckQuorum."""


def _label_snapshot(snapshot: Snapshot) -> str:
    value = "empty" if snapshot.value is None else f"= {describe(snapshot.value)}"
    return f"#{snapshot.last_index}{subscript(snapshot.last_term)} {value}"


label_as(Snapshot, _label_snapshot)
label_as(InstallSnapshot, "term {term} · {snapshot}")
label_as(Compacted, "up to #{slot}")
label_as(Restored, "#{slot} = {value}")


def setup(n: int = 3, spare: int = 0, threshold: int = 3, prevote: bool = False) -> Nodes:
    """Servers p1.. pn and `spare` non-members, which compact every `threshold` applied entries."""
    if n < 1 or spare < 0 or threshold < 0:
        raise ValueError("n must be at least 1, and spare and threshold at least 0")
    p, role = pids("p", n + spare), Careful if prevote else Server
    return [role(pid, frozenset(p[:n]), True, threshold=threshold) for pid in p]


model = raft.model
workload = raft.workload

demo = Demo(
    experiment="drop the first two AppendEntries to p3. How does it catch up?",
    answer=(
        "By InstallSnapshot, if p1 has meanwhile committed three entries with p2. It has then "
        "replaced them with a snapshot (rule 1), and sends that instead of the entries that it no "
        "longer has (rule 3)."
    ),
    moves=[6, "drop AppendEntries p1>p3", 3, "drop AppendEntries p1>p3", 4],
    lesson="rf_snapshot",
)


def forgeries(nodes: Nodes) -> list[tuple[Pid, Pid, Message]]:
    """Return the messages that an attacker may forge: a snapshot from p1 with a value that no
    client submitted.
    """
    snapshot = Snapshot(1, 1, "Z", frozenset(node.pid for node in nodes))
    return [(nodes[0].pid, node.pid, InstallSnapshot(1, snapshot)) for node in nodes[1:]]


restores = outputs(Restored)

same_log = raft.same_log
validity = raft.validity
fresh = raft.fresh
one_leader_per_term = raft.one_leader_per_term


@always(sees=[logs.commits], label="Snapshot consistency")
def state_matches_log(system: System) -> Verdict:
    """Every snapshot and state machine is the result of the committed commands up to its index."""
    commands = dict(sorted(((c.slot, c.command) for _, c in system.seen(logs.commits)), key=repr))
    states = [(s.pid, s.snapshot.last_index, s.snapshot.value) for s in system.all(Server)]
    states += [(s.pid, s.commit_index, s.value) for s in system.up(Server)]
    for pid, index, value in states:
        if index and index not in commands:
            return Clash(f"{pid} has a state for slot {index}, which is not committed")
        writes = [i for i, command in commands.items() if i <= index and command is not None]
        if value != (result := commands[max(writes)] if writes else None):
            return Clash(f"{pid} has {describe(value)} after slot {index}, not {describe(result)}")
    return True


@always(sees=[logs.commits, restores], label="Gap-free log")
def no_gaps(system: System) -> Verdict:
    """A server commits a slot only after it has committed or restored the previous one."""
    done = {(pid, commit.slot) for pid, commit in system.seen(logs.commits)}
    known = done | {(pid, restored.slot) for pid, restored in system.seen(restores)}
    for pid, slot in sorted(done):
        if slot > 1 and (pid, slot - 1) not in known:
            return Clash(f"{pid} commits slot {slot} but not slot {slot - 1}")
    return True


@always("RF.S2", "Log Matching", label="Log Matching", lemma=True)
def log_matching(system: System) -> Verdict:
    """If two logs have an entry of the same term in a slot, their retained entries up to that slot
    are identical.
    """
    for one, other in combinations(system.all(Server), 2):
        shared = [i for i in one.log if i in other.log]
        last = max((i for i in shared if one.log[i][0] == other.log[i][0]), default=0)
        for index in shared:
            if index <= last and one.log[index] != other.log[index]:
                return Clash(f"the logs of {one.pid} and {other.pid} differ in slot {index}")
    return True


@always("RF.S3", "Leader Completeness", label="Leader Completeness")
def leaders_have_it_all(system: System) -> Verdict:
    """A committed entry is in the log or the snapshot of every leader of a later term."""
    for leader, other in product(system.up(Server), repeat=2):
        if leader.state == "leader" and other.term <= leader.term:
            held = _terms(leader)
            for i, term in _terms(other).items():
                if leader.snapshot.last_index <= i <= other.commit_index and held.get(i) != term:
                    lacks = f"slot {i}, which {other.pid} has committed"
                    return Clash(f"{leader.pid} leads in term {leader.term} without {lacks}")
    return True


def _terms(server: Server) -> dict[Slot, Term]:
    terms = {index: term for index, (term, _) in server.log.items()}
    return {server.snapshot.last_index: server.snapshot.last_term} | terms


@eventually(lasting=False, label="Progress")
def committed(system: System) -> Verdict:
    """All running members have applied the same log to its end, and no command is queued."""
    servers = system.up(Server)
    group = max(servers, key=lambda server: server.last()).members() if servers else frozenset()
    up = [server for server in servers if server.pid in group]
    done = all(s.commit_index == s.last_log_index() > 0 and not s.waiting for s in up)
    return done and len({server.last() for server in up}) == 1


@picture(sees=[logs.commits])
def logs_by_slot(system: System) -> Table:
    """The snapshot and remaining log of each server: ✓ committed, ? not known to be committed."""
    table, servers = raft.logs_by_slot.draw(system), system.all(Server)
    assert isinstance(table, Table)
    used = {str(index) for server in servers for index in server.log}
    kept = [column for column, slot in enumerate(table.head) if slot in used]
    rows = tuple(
        (row[0], _snapshot_cell(s.snapshot), *(row[column] for column in kept))
        for s, row in zip(servers, table.rows, strict=True)
    )
    return Table(("slot", "snapshot", *(table.head[column] for column in kept)), rows, table.note)


def _snapshot_cell(snapshot: Snapshot) -> str:
    text = f"#{snapshot.last_index} (t{snapshot.last_term}) = {describe(snapshot.value)}"
    return text if snapshot.last_index else ""
