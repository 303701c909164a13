"""Known bugs of Viewstamped Replication: in view changes, recovery and state transfer."""

from playground.protocol import Map, Pid, breaks, upon
from playground.protocol.logs import Command, Slot
from protocols.replication.viewstamped_replication import GetState, Log, NewState, Prepare
from protocols.replication.viewstamped_replication import PrepareOK, Replica, StartView, View


@breaks("nothing_lost", search="vr_diskless_flaw --until 4 --timers 1")
class Diskless(Replica):
    """The view number is not persisted, as published in 2012.  A replica may recover into a view
    that it had already left, while its vote for the next view is still in flight.
    """

    view: View = 0


@breaks("nothing_lost", search="vr_state_transfer --until 2 --timers 2")
class TruncatesLog(Replica):
    """A replica that learns of a later view enters it, and truncates its log to its commit number
    before the new state arrives, as published in 2012.  The next view change may prefer that log.
    """

    def is_current(self, src: Pid, view: View) -> bool:
        if self.status == "normal" and view > self.view:
            committed = Map((op, command) for op, command in self.log.items() if op <= self.commit)
            self.enter(view, committed, self.commit)
            self.send(GetState(view), to=src)
            return False
        return super().is_current(src, view)


@breaks("nothing_lost", search="--ask 'p1 Submit command=A' --timers 0 --crashes 1 --duplicates 1")
class NoRecovery(Replica):
    """A replica that has lost its state skips recovery, and resumes with an empty log."""

    def recover(self) -> None:
        self.start()


@breaks("nothing_lost", search="vr_longest_log --until 2 --timers 1")
class LongestLog(Replica):
    """The new primary adopts the longest log, regardless of its view."""

    def rank(self, change: tuple[View, Log, Slot]) -> tuple[View, int]:
        _, log, _ = change
        return 0, len(log)


@breaks("nothing_lost", search="--ask 'p1 Submit command=A' --timers 1")
class LatePrepare(Replica):
    """A backup that has sent its log to the next primary still accepts Prepare from the old one."""

    @upon(Prepare)
    def prepare(self, src: Pid, view: View, command: Command, op: Slot, commit: Slot) -> None:
        if view == self.normal and self.status == "view-change" and op == len(self.log) + 1:
            self.log |= {op: command}
            self.send(PrepareOK(view, op), to=src)
        else:
            super().prepare(src, view, command, op, commit)


@breaks("nothing_lost", search="vr_late_startview --until 2 --timers 1")
class AnyStartView(Replica):
    """A backup adopts the log of every StartView for its view.  A late duplicate erases entries
    that the backup has acknowledged since.
    """

    @upon(StartView)
    @upon(NewState)
    def follow(self, src: Pid, view: View, log: Log, commit: Slot) -> None:
        if view >= self.view and self.status != "recovering":
            self.enter(view, log, commit)
            self.send(PrepareOK(view, len(log)), to=self.primary(view))
