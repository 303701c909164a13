"""Viewstamped Replication: a log in memory, whose leader is the one whose turn it is.

Promise  All replicas write the same commands to the same slots, and each of them learns the slots
         in order.  What is committed stays so, though no log is on any disk.
Model    Asynchronous.  Messages are lost, delayed, reordered and duplicated.  Replicas crash, and
         come back with the number of their view only.  Nobody lies.  At most f of the 2f+1 replicas
         are down or recovering at once: if more forget at the same time, nobody can go on, for
         ever.  With disk=true nobody forgets anything, for a disk write at each replica.
Why      What is committed is in the memory of f+1 replicas.  A new primary asks f+1 replicas for
         their logs, so one of these has it.  It takes the log from the latest view in which one of
         them worked, and of several the longest.
         A replica that has lost its memory must not count before it has asked the others, or a
         majority of the forgetful could decide anything.
Compare  In Multi-Paxos and Raft a leader is elected, and each server writes to its disk before it
         answers.  Here the view decides who leads, and the memories of the others stand in for the
         disk.  A new primary gets whole logs and sends one; in Raft only what is missing is sent.
Roles    p1, p2, .. are replicas; in view v the primary is number v modulo n.  `Submit` gives a
         replica a command, which it passes on to the primary.  While the view changes a command is
         lost, and has to be submitted again, as the clients of `state_machine` do.  `ViewTimeout`
         means that a backup has waited too long for the primary; `Repeat` repeats what got no
         answer.
Cost     For each command 2(n-1) messages, 2 delays until the primary knows, and no disk write; the
         others learn of it with the next message.  A change of view takes 3 delays until the new
         primary leads.  If only the old one is down, 2n-3 of its messages have a log in them.
Source   Oki and Liskov, "Viewstamped Replication" (1988); Liskov and Cowling, "Viewstamped
         Replication Revisited" (2012), whose rules these are.  There not even the view is on disk,
         and then a replica can forget that it has taken part in a change of view: Michael, Ports,
         Sharma and Szekeres, "Recovering Shared Objects Without Stable Storage" (2017).
"""

from typing import Annotated, Literal

from playground.protocol import Ask, Clash, Map, Message, Model, Nodes, Pid, Role, System, Timer
from playground.protocol import Verdict, always, logs, majority, pids, ranked, showpiece, stable
from playground.protocol import upon
from playground.protocol.display import Pane, as_log, label_as, tally
from playground.protocol.logs import Command, Committed, Slot, Submit
from playground.protocol.pictures import Table, picture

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
    """Primary or backup, as the view has it."""

    replicas: tuple[Pid, ...]
    view: View = stable(0)
    nonce: int = stable(0)  # a new one for each recovery; a random number would do
    status: Status = "normal"
    log: Log = Map()
    commit: Slot = 0
    normal: View = 0  # the last view in which it worked
    oks: Map[Pid, Slot] = Map()  # how much of the primary's log each backup has
    votes: frozenset[Pid] = frozenset()  # for the change to this view
    changes: Map[Pid, tuple[View, Log, Slot]] = Map()  # the logs that a new primary is sent
    responses: Map[Pid, tuple[View, Log | None, Slot]] = Map()  # what a recovering replica is sent

    def start(self) -> None:
        self.set_timer(ViewTimeout())
        self.set_timer(Repeat())

    def restart_timers(self) -> None:
        """Timeouts count from the primary's last message, or from the start of a view change."""
        self.restart_timer(ViewTimeout())
        self.restart_timer(Repeat())

    def f(self) -> int:
        """How many replicas may be down."""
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
        """The primary gives it the next number.  While the view changes, nobody can."""
        if self.leads():
            if command not in [self.log[op] for op in range(self.commit + 1, len(self.log) + 1)]:
                self.log |= {len(self.log) + 1: command}
                self.send(Prepare(self.view, command, len(self.log), self.commit), to=self.others())
                self.commit_what_many_have()
        elif self.status == "normal":
            self.send(Forward(command), to=self.primary(self.view))

    @upon(Forward)
    def take(self, src: Pid, command: Command) -> None:
        if self.leads():
            self.submit(command)

    @upon(Prepare)
    def prepare(self, src: Pid, view: View, command: Command, op: Slot, commit: Slot) -> None:
        """Append it, if you have all before it; else ask for what is missing."""
        if self.is_current(src, view):
            if op == len(self.log) + 1:
                self.log |= {op: command}
            self.keep_up(src, op, commit)

    @upon(Commit)
    def hear(self, src: Pid, view: View, commit: Slot) -> None:
        if self.is_current(src, view):
            self.keep_up(src, commit, commit)

    def is_current(self, src: Pid, view: View) -> bool:
        """Is it of the view in which you work?  If it is of a later one, you have missed something:
        keep all that you have until you get the new state."""
        if self.is_news(view):
            self.send(GetState(view), to=src)
        return self.status == "normal" and view == self.view

    def is_news(self, view: View) -> bool:
        """Has a view begun that you have not entered yet?"""
        changing = self.status == "view-change" and view == self.view
        return self.status != "recovering" and (view > self.view or changing)

    def keep_up(self, src: Pid, op: Slot, commit: Slot) -> None:
        self.restart_timers()
        if op > len(self.log):
            self.send(GetState(self.view), to=src)
        else:
            self.send(PrepareOK(self.view, len(self.log)), to=src)
        self.carry_out(commit)

    @upon(PrepareOK)
    def count(self, src: Pid, view: View, op: Slot) -> None:
        """With f backups that have it, it is committed, and all before it."""
        if self.leads() and view == self.view:
            self.oks |= {src: max(op, self.oks.get(src, 0))}
            self.commit_what_many_have()

    def commit_what_many_have(self) -> None:
        known = sorted([len(self.log), *(self.oks.get(pid, 0) for pid in self.others())])
        self.carry_out(known[-majority(self.replicas)])

    def carry_out(self, commit: Slot) -> None:
        """Tell the layer above, in order, as far as you have the log."""
        while self.commit < min(commit, len(self.log)):
            self.commit += 1
            self.output(Committed(self.commit, self.log[self.commit]))

    # ---- changes of view (4.2)

    @upon(ViewTimeout)
    def suspect(self) -> None:
        """Nothing has been heard of the primary for too long."""
        self.set_timer(ViewTimeout())
        if self.status != "recovering" and not self.leads():
            self.leave_for(self.view + 1)

    def leave_for(self, view: View) -> None:
        """From now on, nothing of an older view counts."""
        self.view, self.status = view, "view-change"
        self.votes, self.changes = frozenset(), Map()
        self.send(StartViewChange(view), to=self.others())
        self.restart_timers()

    @upon(StartViewChange)
    def vote(self, src: Pid, view: View) -> None:
        """When f others want the new view as well, send your log to its primary."""
        if view > self.view and self.status != "recovering":
            self.leave_for(view)
        if view == self.view and self.status == "view-change" and src not in self.votes:
            self.votes |= {src}
            if len(self.votes) == self.f():
                self.hand_over()

    def hand_over(self) -> None:
        mine = DoViewChange(self.view, self.log, self.normal, self.commit)
        self.send(mine, to=self.primary(self.view))

    @upon(DoViewChange)
    def begin_view(self, src: Pid, view: View, log: Log, normal: View, commit: Slot) -> None:
        """With the logs of f+1 replicas, take the longest of the latest view."""
        if view > self.view and self.status != "recovering":
            self.leave_for(view)
        if view == self.view and self.status == "view-change":
            self.changes |= {src: (normal, log, commit)}
            if len(self.changes) >= majority(self.replicas):
                _, best, _ = max(self.changes.values(), key=self.rank)
                self.enter(view, best, max(commit for _, _, commit in self.changes.values()))
                self.send(StartView(view, self.log, self.commit), to=self.others())

    def rank(self, change: tuple[View, Log, Slot]) -> tuple[View, int]:
        normal, log, _ = change
        return normal, len(log)

    @upon(StartView)
    @upon(NewState)
    def follow(self, src: Pid, view: View, log: Log, commit: Slot) -> None:
        """Take over the log of a view that is new to you.  In the view in which you work, only a
        longer log is any news: a late copy would wipe out what you have acknowledged since."""
        longer = view == self.view and self.status == "normal" and len(log) > len(self.log)
        if self.is_news(view) or longer:
            self.enter(view, log, commit)
            self.send(PrepareOK(view, len(log)), to=self.primary(view))

    def enter(self, view: View, log: Log, commit: Slot) -> None:
        self.view, self.normal, self.status, self.log = view, view, "normal", log
        self.oks, self.votes, self.changes, self.responses = Map(), frozenset(), Map(), Map()
        self.restart_timers()
        self.carry_out(commit)

    @upon(GetState)
    def share(self, src: Pid, view: View) -> None:
        if self.status == "normal" and view == self.view:
            self.send(NewState(view, self.log, self.commit), to=src)

    # ---- recovery (4.3)

    def recover(self) -> None:
        """Your memory is gone.  Take part in nothing until the others have given it back."""
        self.nonce += 1
        self.status = "recovering"
        self.send(Recovery(self.nonce, self.view), to=self.others())
        self.start()

    @upon(Recovery)
    def help(self, src: Pid, nonce: int, view: View) -> None:
        """Only the primary sends its log.  If the other one has already left your view, so must
        you: it can't come back to it."""
        if view > self.view and self.status != "recovering":
            self.leave_for(view)
        if self.status == "normal":
            log = self.log if self.leads() else None
            self.send(RecoveryResponse(nonce, self.view, log, self.commit), to=src)

    @upon(RecoveryResponse)
    def remember(self, src: Pid, nonce: int, view: View, log: Log | None, commit: Slot) -> None:
        """With f+1 answers, take the log of the primary of the latest view among them."""
        if self.status != "recovering" or nonce != self.nonce:
            return
        self.responses |= {src: (view, log, commit)}
        latest = max(view for view, _, _ in self.responses.values())
        current, best, committed = self.responses.get(self.primary(latest), (0, None, 0))
        enough = len(self.responses) >= majority(self.replicas)
        if enough and best is not None and current == latest >= self.view:
            self.enter(latest, best, committed)

    @upon(Repeat)
    def repeat(self) -> None:
        """Say again what got no answer; a primary at least shows that it is there."""
        self.set_timer(Repeat())
        if self.status == "recovering":
            self.send(Recovery(self.nonce, self.view), to=self.others())
        elif self.status == "view-change":
            self.send(StartViewChange(self.view), to=self.others())
            if len(self.votes) >= self.f():
                self.hand_over()
        elif self.leads():
            for op in range(self.commit + 1, len(self.log) + 1):
                self.send(Prepare(self.view, self.log[op], op, self.commit), to=self.others())
            if self.commit == len(self.log):
                self.send(Commit(self.view, self.commit), to=self.others())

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
    """Has all that counts on its disk, so a crash is no more than a pause."""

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
        raise ValueError("it takes 2f+1 replicas, an odd number")
    p, role = pids("p", n), OnDisk if disk else Replica
    return [role(pid, p) for pid in p]


def model(nodes: Nodes) -> Model:
    """At most f of the 2f+1 replicas may be down at once.  Those that are still recovering are not
    counted, though nobody can go on if they are too many."""
    return Model(links=("lossy", "duplicating", "reordering"), crashes=(len(nodes) - 1) // 2)


def workload(nodes: Nodes) -> list[Ask]:
    """p1 is the first primary."""
    return [("p1", Submit("A")), (nodes[-1].pid, Submit("B"))]


same_log = logs.same_log.known_as("VR.S1")
validity = logs.validity
no_gaps = logs.no_gaps
committed = logs.progress(Replica, caught_up=lambda r, slot: slot <= r.commit == len(r.log))


@always("VR.S2", sees=[logs.commits])
def nothing_lost(system: System) -> Verdict:
    """The primary of the latest view has all that was ever committed."""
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
    """The log of each replica: ✓ committed, ? not known to be."""
    replicas = system.all(Replica)
    table = logs.by_slot({r.pid: r.log for r in replicas}, {r.pid: r.commit for r in replicas})
    return logs.of_servers(system, table, [r.pid for r in replicas if r.leads()])


@showpiece(timers=1)
def two_primaries(system: System) -> Verdict:
    """Two primaries at once: the old one has not heard of the new view yet."""
    return sum(replica.leads() for replica in system.up(Replica)) > 1
