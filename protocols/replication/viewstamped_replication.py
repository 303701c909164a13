"""Viewstamped Replication: an in-memory replicated log with a rotating primary.

Promise  All replicas commit the same commands in the same slots, in slot order.  A committed
         command is never lost, although no log is written to disk.
Model    Asynchronous.  Messages may be lost, delayed, reordered and duplicated.  Replicas crash and
         recover with only their view number.  No Byzantine faults.  Progress needs that at most f
         of the 2f+1 replicas are down or recovering at once, so each recovering replica lowers the
         crash bound by one.  With disk=true no state is lost, at the cost of a disk write at each
         replica.
Rules    1. Each view's primary sends numbered commands, even duplicates, in Prepare. All 2f+1
            replicas ignore older views.
         2. Backups append in order, and answer PrepareOK. After f answers, the primary commits. Its
            next Prepare or Commit announces that.
         3. A backup lacking entries or a view fetches the log with GetState.
         4. On a timeout or a later StartViewChange, a replica leaves its view and broadcasts
            StartViewChange. Once f others have, it sends the next primary its log in DoViewChange.
         5. Of f+1 logs, that primary takes the most recent: by last normal view, then length.
            Backups adopt it from StartView, and acknowledge.
         6. A restarted replica remembers its view. It sends only Recovery until f+1 answer,
            including the latest view's primary, whose log it adopts.
Limits   If more than f replicas are without their state at once, the system blocks forever, even
         when all are up again.  It then commits nothing wrong, but may have lost commands.
         There is no client table, so a command that is resubmitted, or whose Forward is duplicated,
         can occupy two slots.  The sessions of `state_machine` apply it once.
Why      A committed command is in the memory of f+1 replicas, so one of the logs in rule 5 has it.
         A log's last normal view is the last one in which its replica was neither changing views
         nor recovering.  Without rule 6, a majority of replicas that have lost their state could
         overwrite committed commands.
Compare  Multi-Paxos and Raft elect a leader, and each server writes to disk before it replies.
         Here the view number determines the primary, and the other replicas' memory replaces the
         disk.  A new primary receives whole logs and sends one; Raft sends only missing entries.
Roles    p1, p2, .. are replicas; the primary of view v is replica number v modulo n, counting p1 as
         0.  `Submit` gives a replica a command, which it forwards to the primary.  A command
         submitted during a view change is lost and must be resubmitted, as the clients of
         `state_machine` do.  `ViewTimeout` makes a backup suspect the primary.  `Repeat`
         retransmits unanswered messages.
Cost     Per command: 2(n-1) messages, 2 delays until the primary commits, and no disk write;
         backups learn of the commit with the next message.  A view change takes 3 delays until the
         new primary serves.  If only the old primary is down, 2n-3 of its messages carry a log.
Changes  Two rules of the 2012 paper can lose a committed command, and are known bugs here.  It does
         not persist the view, so a replica can forget that it took part in a view change
         (bug=diskless).  Its state transfer truncates the log before the new state has arrived
         (bug=truncates_log); here a replica keeps its log and its view until then.
         Also unlike in the paper, backups forward commands, NewState carries the whole log, and the
         f+1 logs of a view change need not include the new primary's.  There is no client table,
         checkpoint or reconfiguration.  A backup also acknowledges Commit, and a Recovery from a
         later view starts the change to that view, since its sender cannot return to an older one.
Source   Oki and Liskov, "Viewstamped Replication" (1988).  The rules follow Liskov and Cowling,
         "Viewstamped Replication Revisited" (2012).  Michael, Ports, Sharma and Szekeres,
         "Recovering Shared Objects Without Stable Storage" (2017), for the forgotten view.
Aliases  VR, VSR, Viewstamped, VR Revisited, Viewstamped Replication Revisited, Oki-Liskov,
         TigerBeetle
"""

from collections import Counter
from collections.abc import Sequence
from typing import Annotated, Literal

from playground.protocol import Ask, Clash, Map, Message, Model, Nodes, Pid, Role, System, Timer
from playground.protocol import Verdict, always, logs, majority, pids, ranked, showpiece, stable
from playground.protocol import Waits, upon
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, as_log, label_as, tally
from playground.protocol.logs import Command, Committed, Slot, Submit
from playground.protocol.model import CrashGroup
from playground.protocol.pictures import Table, picture
from protocols.replication._labels import CommandNames

View = Annotated[int, ranked]
Log = Map[Slot, Command]
Status = Literal["normal", "view-change", "recovering"]


# fmt: off
class Forward(Message):          command: Command
class Prepare(Message):          view: View; command: Command; op: Slot; commit: Slot
class PrepareOK(Message):        view: View; op: Slot
class Commit(Message):           view: View; commit: Slot
class StartViewChange(Message):  view: View
class DoViewChange(Message):     view: View; log: Log; normal: View; commit: Slot
class StartView(Message):        view: View; log: Log; commit: Slot
class Recovery(Message):         nonce: int; view: View
class RecoveryResponse(Message): nonce: int; view: View; log: Log | None; commit: Slot
class GetState(Message):         view: View
class NewState(Message):         view: View; log: Log; commit: Slot
class Repeat(Timer):             pass
class ViewTimeout(Timer, duration=30): pass
# fmt: on


class Replica(Role):
    """A primary or a backup, depending on the view."""

    replicas: tuple[Pid, ...]
    view: View = stable(0)
    nonce: int = stable(0)  # a new one for each recovery; a random number would do
    status: Status = "normal"
    log: Log = Map()
    commit: Slot = 0
    normal: View = 0  # the last view in which its status was normal
    oks: Map[Pid, Slot] = Map()  # the last op-number that each backup acknowledged
    votes: frozenset[Pid] = frozenset()  # the senders of StartViewChange for this view
    changes: Map[Pid, tuple[View, Log, Slot]] = Map()  # the DoViewChange messages received
    responses: Map[Pid, tuple[View, Log | None, Slot]] = Map()  # the recovery responses received

    def start(self) -> None:
        self.set_timer(ViewTimeout())
        self.set_timer(Repeat())

    def restart_timers(self) -> None:
        """Restart the timers, after a message from the primary or when a view change starts."""
        self.restart_timer(ViewTimeout())
        self.restart_timer(Repeat())

    def f(self) -> int:
        """Return the number of failures tolerated."""
        return len(self.replicas) // 2

    def primary(self, view: View) -> Pid:
        return self.replicas[view % len(self.replicas)]

    def leads(self) -> bool:
        return self.status == "normal" and self.primary(self.view) == self.pid

    def others(self) -> set[Pid]:
        return {*self.replicas} - {self.pid}

    # ---- normal operation (section 4.1 of the paper)

    @upon(Submit)
    def submit(self, command: Command) -> None:
        """At the primary, assign the next op-number and send Prepare (4.1).  A backup forwards the
        command.  During a view change or recovery it is dropped.
        """
        if self.leads():
            pending = (self.log[op] for op in range(self.commit + 1, len(self.log) + 1))
            if not logs.is_retry(command, pending):
                self.log |= {len(self.log) + 1: command}
                self.send(Prepare(self.view, command, len(self.log), self.commit), to=self.others())
                self.commit_what_many_have()
        elif self.status == "normal":
            self.explain(t"forwards {CommandNames(command)!s} just once, to its view's primary")
            self.send(Forward(command), to=self.primary(self.view))
        else:
            self.explain(t"discards {CommandNames(command)!s}: its status is {self.status!s}")

    @upon(Forward)
    def take(self, src: Pid, command: Command) -> None:
        """Handle a forwarded command if this replica is the primary."""
        if self.leads():
            self.submit(command)
        else:
            self.explain(t"discards {CommandNames(command)!s}: it is not acting as the primary")

    @upon(Prepare)
    def prepare(self, src: Pid, view: View, command: Command, op: Slot, commit: Slot) -> None:
        """Append the command if all earlier ones are present, or else request a state transfer."""
        if self.is_current(src, view):
            if op == len(self.log) + 1:
                self.log |= {op: command}
            self.keep_up(src, op, commit)

    @upon(Commit)
    def hear(self, src: Pid, view: View, commit: Slot) -> None:
        """Learn the commit number, and request a state transfer if entries are missing."""
        if self.is_current(src, view):
            self.keep_up(src, commit, commit)

    def is_current(self, src: Pid, view: View) -> bool:
        """Return whether `view` is the current view and the status is normal.

        For a newer view, request a state transfer.  Unlike in the paper (5.2), keep the log until
        the new state arrives: an acknowledged entry may already be committed.
        """
        if self.is_news(view):
            self.explain(t"asks {src} for the log of view {view}, which it has not entered yet")
            self.send(GetState(view), to=src)
        elif self.status == "recovering":
            self.explain(t"ignores {src}: it may acknowledge nothing until it has recovered")
        elif view < self.view:
            self.explain(t"ignores {src}'s old view {view}: it has moved on to view {self.view}")
        return self.status == "normal" and view == self.view

    def is_news(self, view: View) -> bool:
        """Return whether `view` is one that this replica has not entered yet."""
        changing = self.status == "view-change" and view == self.view
        return self.status != "recovering" and (view > self.view or changing)

    def keep_up(self, src: Pid, op: Slot, commit: Slot) -> None:
        self.restart_timers()
        if op > len(self.log):
            self.explain(t"asks {src} for the log: its own ends before slot {op}")
            self.send(GetState(self.view), to=src)
        else:
            self.send(PrepareOK(self.view, len(self.log)), to=src)
        before = self.commit
        self.carry_out(commit)
        if self.commit > before:
            names = self._name_commits(before)
            self.explain(t"commits {names!s}: {src} reports the commit of slot {commit}")

    @upon(PrepareOK)
    def count(self, src: Pid, view: View, op: Slot) -> None:
        """Commit an operation, and all earlier ones, once f backups have acknowledged it (4.1)."""
        if self.leads() and view == self.view:
            self.oks |= {src: max(op, self.oks.get(src, 0))}
            self.commit_what_many_have()

    def commit_what_many_have(self) -> None:
        known = sorted([len(self.log), *(self.oks.get(pid, 0) for pid in self.others())])
        before = self.commit
        self.carry_out(known[-majority(self.replicas)])
        if self.commit > before:
            names = self._name_commits(before)
            self.explain(t"commits {names!s}: with itself, a majority has slot {self.commit}")

    def _name_commits(self, after: Slot) -> CommandNames:
        return CommandNames(*(self.log[op] for op in range(after + 1, self.commit + 1)))

    def carry_out(self, commit: Slot) -> None:
        """Output the committed commands in order, up to the end of the local log."""
        while self.commit < min(commit, len(self.log)):
            self.commit += 1
            self.output(Committed(self.commit, self.log[self.commit]))

    # ---- view changes (4.2)

    @upon(ViewTimeout)
    def suspect(self) -> None:
        """Start a view change, because the primary has been silent for too long (4.2)."""
        self.set_timer(ViewTimeout())
        if self.status != "recovering" and not self.leads():
            if self.status == "normal":
                self.explain(t"leaves view {self.view}: it suspects the primary after a timeout")
            else:
                self.explain(t"gives up on view {self.view}: it has not seen it start in time")
            self.leave_for(self.view + 1)

    def leave_for(self, view: View) -> None:
        """Start the change to `view`, and ignore messages of older views from now on."""
        self.view, self.status = view, "view-change"
        self.votes, self.changes = frozenset(), Map()
        self.send(StartViewChange(view), to=self.others())
        self.restart_timers()

    @upon(StartViewChange)
    def vote(self, src: Pid, view: View) -> None:
        """Join the view change that the sender has started. Once f other replicas have joined it,
        send this replica's log to the new primary.
        """
        if view > self.view and self.status != "recovering":
            self.explain(t"joins {src}'s change to view {view}, which is above its own {self.view}")
            self.leave_for(view)
        if view == self.view and self.status == "view-change" and src not in self.votes:
            self.votes |= {src}
            if len(self.votes) == self.f():
                self.explain(t"offers its log for view {view}: a majority has joined the change")
                self.hand_over()

    def hand_over(self) -> None:
        mine = DoViewChange(self.view, self.log, self.normal, self.commit)
        self.send(mine, to=self.primary(self.view))

    @upon(DoViewChange)
    def begin_view(self, src: Pid, view: View, log: Log, normal: View, commit: Slot) -> None:
        """With f+1 logs, start the view with the longest log of the latest normal view (4.2)."""
        if view > self.view and self.status != "recovering":
            self.leave_for(view)
        if view == self.view and self.status == "view-change":
            self.changes |= {src: (normal, log, commit)}
            if len(self.changes) >= majority(self.replicas):
                _, best, _ = max(self.changes.values(), key=self.rank)
                self.explain(t"starts view {view} with the most recent of a majority's logs")
                self.enter(view, best, max(commit for _, _, commit in self.changes.values()))
                self.send(StartView(view, self.log, self.commit), to=self.others())

    def rank(self, change: tuple[View, Log, Slot]) -> tuple[View, int]:
        normal, log, _ = change
        return normal, len(log)

    @upon(StartView)
    @upon(NewState)
    def follow(self, src: Pid, view: View, log: Log, commit: Slot) -> None:
        """Adopt the log of a new view.  Within the current view, adopt only a longer log: a late
        duplicate would erase entries that were acknowledged since.
        """
        longer = view == self.view and self.status == "normal" and len(log) > len(self.log)
        if self.is_news(view) or longer:
            if longer:
                self.explain(t"adopts the log of {src}: it is of the same view, and longer")
            else:
                self.explain(t"adopts the log of {src}: it is of view {view}, which is new to it")
            self.enter(view, log, commit)
            self.send(PrepareOK(view, len(log)), to=self.primary(view))

    def enter(self, view: View, log: Log, commit: Slot) -> None:
        self.view, self.normal, self.status, self.log = view, view, "normal", log
        self.oks, self.votes, self.changes, self.responses = Map(), frozenset(), Map(), Map()
        self.restart_timers()
        self.carry_out(commit)

    @upon(GetState)
    def share(self, src: Pid, view: View) -> None:
        """State transfer: send the log to a replica that lags behind in this view."""
        if self.status == "normal" and view == self.view:
            self.send(NewState(view, self.log, self.commit), to=src)

    # ---- recovery (4.3)

    def recover(self) -> None:
        """Start the recovery protocol, and take part in nothing else until it completes."""
        self.explain(t"asks the others for the log, and takes no part until it has it")
        self.nonce += 1
        self.status = "recovering"
        self.send(Recovery(self.nonce, self.view), to=self.others())
        self.start()

    @upon(Recovery)
    def help(self, src: Pid, nonce: int, view: View) -> None:
        """Answer a recovering replica; only the primary includes its log (4.3). If the sender had
        already reached a later view, start the change to that view, because the sender cannot
        return to an earlier one.
        """
        if view > self.view and self.status != "recovering":
            self.explain(t"changes to view {view}: the recovering {src} cannot go back from it")
            self.leave_for(view)
        if self.status == "normal":
            log = self.log if self.leads() else None
            self.send(RecoveryResponse(nonce, self.view, log, self.commit), to=src)
        else:
            self.explain(t"cannot help {src} recover: its own status is {self.status!s}")

    @upon(RecoveryResponse)
    def remember(self, src: Pid, nonce: int, view: View, log: Log | None, commit: Slot) -> None:
        """Finish recovery once f+1 replicas have responded, including the primary of the latest
        view among them: adopt that primary's log (4.3).
        """
        if self.status != "recovering" or nonce != self.nonce:
            return
        self.responses |= {src: (view, log, commit)}
        latest = max(view for view, _, _ in self.responses.values())
        current, best, committed = self.responses.get(self.primary(latest), (0, None, 0))
        enough = len(self.responses) >= majority(self.replicas)
        if enough and best is not None and current == latest >= self.view:
            self.explain(t"has its log back: a majority replied, with view {latest}'s primary")
            self.enter(latest, best, committed)

    @upon(Repeat)
    def repeat(self) -> None:
        """Retransmit unanswered messages.  An idle primary sends Commit as a heartbeat."""
        self.set_timer(Repeat())
        if self.status == "recovering":
            self.send(Recovery(self.nonce, self.view), to=self.others())
        elif self.status == "view-change":
            self.send(StartViewChange(self.view), to=self.others())
            if len(self.votes) >= self.f():
                self.hand_over()
        elif self.leads():
            self._repeat_as_primary()

    def _repeat_as_primary(self) -> None:
        for op in range(self.commit + 1, len(self.log) + 1):
            self.explain(t"resends slot {op} on its timeout: too few backups have replied")
            self.send(Prepare(self.view, self.log[op], op, self.commit), to=self.others())
        if self.commit == len(self.log):
            self.send(Commit(self.view, self.commit), to=self.others())

    def __waits__(self) -> Waits:
        needed = majority(self.replicas)
        if self.status == "recovering" and len(self.responses) < needed:
            yield t"has {self.responses:#} of the {needed} replies that it needs to recover its log"
        elif self.status == "recovering":
            yield t"needs the log of the latest view's primary to recover"
        elif self.status == "view-change":
            yield from self._list_view_change_waits(needed)
        elif self.commit < len(self.log):
            name = CommandNames(self.log[self.commit + 1])
            if self.leads():
                copies = 1 + sum(op > self.commit for op in self.oks.values())
                yield t"knows of {copies} of the {needed} copies that it needs to commit {name!s}"
            else:
                yield t"holds {name!s}, and waits for a primary to report its commit"

    def _list_view_change_waits(self, needed: int) -> Waits:
        joined = 1 + len(self.votes)
        if joined < needed:
            yield t"knows of {joined} of the {needed} replicas that must join its view change"
        elif self.primary(self.view) == self.pid:
            yield t"has {self.changes:#} of the {needed} logs that it needs to start its view"
        else:
            yield t"waits for {self.primary(self.view)} to start view {self.view}"

    def __pane__(self) -> Pane:
        primary, needed = self.primary(self.view), majority(self.replicas)
        quorum = ""
        if self.status == "recovering":
            quorum = tally(self.responses, needed)
        elif self.status == "view-change":
            quorum = tally(self.changes if primary == self.pid else {self.pid, *self.votes}, needed)
        elif self.leads() and self.commit < len(self.log):
            oks = 1 + sum(op > self.commit for op in self.oks.values())
            quorum = f"{tally(oks, needed)} for #{self.commit + 1}"
        return Pane(
            f"{'primary' if self.leads() else 'backup'} · view {self.view}",
            leads=self.leads(),
            log=as_log(self.log.values(), logs.command_label),
            commit=f"{self.commit} of {len(self.log)}",
            status=self.status,
            quorum=quorum,
        )


class OnDisk(Replica):
    """A replica that persists its log and status, so that a crash is only a pause."""

    status: Status = stable("normal")
    log: Log = stable(Map())
    normal: View = stable(0)

    def recover(self) -> None:
        self.start()


def _log_label(m: DoViewChange | StartView | NewState | RecoveryResponse) -> str:
    if m.log is None:
        return f"view {m.view}"
    return f"view {m.view} · log {as_log(m.log.values(), logs.command_label)} · commit {m.commit}"


label_as(
    Prepare,
    lambda m: f"view {m.view} · #{m.op} {logs.command_label(m.command)} · commit {m.commit}",
)
label_as(PrepareOK, "view {view} · #{op}")
label_as(DoViewChange, _log_label)
label_as(StartView, _log_label)
label_as(NewState, _log_label)
label_as(RecoveryResponse, _log_label)


def setup(n: int = 3, disk: bool = False) -> Nodes:
    """Replicas p1.. pn, an odd number of them, with their logs in memory or on disk."""
    if n < 1 or n % 2 == 0:
        raise ValueError("n must be a positive odd number (2f+1 replicas)")
    p, role = pids("p", n), OnDisk if disk else Replica
    return [role(pid, p) for pid in p]


def model(nodes: Nodes) -> Model:
    f = (len(nodes) - 1) // 2
    return Model(links=("lossy", "duplicating", "reordering"), crashes=f, groups=bound_failures)


def bound_failures(system: System) -> list[CrashGroup]:
    """At most f of the 2f+1 replicas may be down or recovering at once."""
    replicas = system.all(Replica)
    if not replicas:  # a layer that is created on demand may not exist yet
        return []
    recovering = {replica.pid for replica in system.up(Replica) if replica.status == "recovering"}
    return [CrashGroup(replicas[0].replicas, max(0, replicas[0].f() - len(recovering)))]


def workload(nodes: Nodes) -> list[Ask]:
    """Submit one command at p1, the first primary, and one at the last replica."""
    return [("p1", Submit("A")), (nodes[-1].pid, Submit("B"))]


demo = Demo(
    experiment="drop the Prepare to p2, then crash p1. Does the next primary get A?",
    answer=(
        "Yes, if p3 receives its Prepare before the view change: the new primary takes the most "
        "recent log of a majority (rule 5), here of p2 and p3. Otherwise A is lost, which is safe "
        "because it was not committed."
    ),
    moves=["drop Prepare p1>p2", "crash p1", 11],
    lesson="vr_view_change",
)

same_log = logs.same_log.known_as("VR.S1")
validity = logs.validity
no_gaps = logs.no_gaps
committed = logs.progress(Replica, caught_up=lambda r, slot: slot <= r.commit == len(r.log))


@always("VR.S2", sees=[logs.commits], label="Durability")
def nothing_lost(system: System) -> Verdict:
    """The primary of the latest view has every committed command."""
    latest = max(replica.view for replica in system.all(Replica))
    for primary in system.up(Replica):
        if primary.leads() and primary.view == latest:
            for pid, (slot, command) in sorted(system.seen(logs.commits), key=repr):
                if primary.log.get(slot) != command:
                    lost = f"{logs.said(command)} in slot {slot}, which {pid} has committed"
                    return Clash(f"{primary.pid} leads in view {latest} without {lost}")
    return True


@picture(sees=[logs.commits])
def logs_by_slot(system: System) -> Table:
    """The log of each replica: ✓ committed, ? not known to be committed."""
    replicas = system.all(Replica)
    table = logs.by_slot({r.pid: r.log for r in replicas}, {r.pid: r.commit for r in replicas})
    table = logs.of_servers(system, table, [r.pid for r in replicas if r.leads()])
    return Table(table.head, table.rows, table.note or _note_repetition(replicas))


def _note_repetition(replicas: Sequence[Replica]) -> str:
    """Name a command that one log holds more than once, which no property forbids."""
    for replica in replicas:
        for command, slots in Counter(replica.log.values()).items():
            if slots > 1:
                label = logs.command_label(command)
                return f"{label} has {slots} slots: no client table filters duplicates"
    return ""


@showpiece(timers=1)
def two_primaries(system: System) -> Verdict:
    """Two primaries at once: the old one has not yet learned of the new view."""
    return sum(replica.leads() for replica in system.up(Replica)) > 1
