"""Known bugs of Raft: each drops a rule that looks unnecessary."""

from playground.protocol import Map, Pid, breaks, upon
from playground.protocol.logs import Confirm, Slot
from protocols.replication.raft import AppendEntries, Entry, Heartbeat, HeartbeatReply
from protocols.replication.raft import RequestVote, Server, Term, Vote

TWO_TERMS = "--set n=3 --set noop=false --ask 'p1 Submit command=A' --timers 2 "


@breaks(
    "same_log", "leaders_have_it_all", search="rf_figure8 --until 4 --timers 1", needs="noop=false"
)
class CountOldTerms(Server):
    """The leader commits an entry of an earlier term as soon as a majority stores it (figure 8).  A
    later leader may lack the entry and overwrite it.
    """

    def advance_commit_index(self) -> None:
        for index in range(self.last_log_index(), self.commit_index, -1):
            if self.is_stored(index):
                self.commit(index)
                self.after_commit()
                break


@breaks("one_leader_per_term", search="--set n=3 --timers 2 --crashes 1")
class ForgetVote(Server):
    """A server does not persist its vote.  After a crash it votes again in the same term."""

    voted_for: Pid | None = None


@breaks("leaders_have_it_all", search=TWO_TERMS)
class AnyLogWins(Server):
    """A server votes for the first candidate that asks, without checking that its log is up to
    date.
    """

    @upon(RequestVote)
    def on_request_vote(self, src: Pid, term: Term, last_term: Term, last_index: Slot) -> None:
        self.step_down_if_stale(term)
        granted = term == self.term and self.voted_for in (None, src)
        if granted:
            self.voted_for = src
        self.send(Vote(self.term, granted), to=src)


@breaks("leaders_have_it_all", search="rf_old_append --until 2 --timers 1")
class AlwaysCut(Server):
    """A follower always truncates its log after the entries that it receives.  A delayed
    AppendEntries deletes entries that the follower has already acknowledged.
    """

    def store_entries(self, prev_index: Slot, entries: tuple[Entry, ...]) -> None:
        kept = Map((i, e) for i, e in self.log.items() if i <= prev_index)
        self.log = kept | dict(enumerate(entries, start=prev_index + 1))


@breaks(
    "leaders_have_it_all",
    search="rf_membership --until 2 --timers 1",
    needs=lambda n, spare: "n=4" if n + spare < 4 else "",
)
class ChangeBeforeCommit(Server):
    """A new leader starts a membership change before it has committed an entry of its term.  It may
    be unaware of a change begun by another leader, so two majorities can be disjoint (found in
    2015, a year after the algorithm was published).
    """

    def may_change(self) -> bool:
        return not self.is_changing()


@breaks("leaders_have_it_all", search="rf_membership --until 2 --timers 1")
class ChangeAtOnce(Server):
    """A leader starts a membership change at any time, even while the previous one is uncommitted.
    The majorities of the configurations before and after both changes can be disjoint.
    """

    def may_change(self) -> bool:
        return True


@breaks("fresh", search="rf_read_before_noop --until 2 --timers 1")
class ReadBeforeNoop(Server):
    """A new leader confirms reads before its no-op is committed.  It has every committed entry, but
    its commit index may be stale.
    """

    @upon(Confirm)
    def on_confirm(self, number: int) -> None:
        if self.state == "leader":
            self.reads |= {number: (self.commit_index, frozenset({self.pid}))}
            self.send(Heartbeat(self.term, number), to=self.others())
            self.confirm_if_acknowledged(number)


@breaks("fresh", search="rf_old_acks --until 2 --timers 1")
class OldAcks(Server):
    """The leader counts every heartbeat reply, even to a heartbeat sent before the read began."""

    @upon(HeartbeatReply)
    def on_heartbeat_reply(self, src: Pid, term: Term, read: int) -> None:
        for each in self.reads:
            super().on_heartbeat_reply(src, term, each)


@breaks(
    "log_matching",
    "same_log",
    search="rf_unchecked_append --until 3 --ask 'p3 Submit command=C' --timers 1",
)
class NoConsistencyCheck(Server):
    """A follower does not compare the term of the entry before the new ones.  It keeps an entry
    that conflicts with the leader's, and commits it.
    """

    @upon(AppendEntries)
    def on_append_entries(
        self, src: Pid, term: Term, prev_index: Slot, prev_term: Term,
        entries: tuple[Entry, ...], commit: Slot,
    ) -> None:  # fmt: skip
        own_term = self.term_at(min(prev_index, self.last_log_index()))
        super().on_append_entries(src, term, prev_index, own_term, entries, commit)


@breaks("leaders_have_it_all", search="--set n=3 --timers 2")
class ObeysOldLeader(Server):
    """A server accepts AppendEntries of a lower term, so a deposed leader overwrites newer
    entries.
    """

    @upon(AppendEntries)
    def on_append_entries(
        self, src: Pid, term: Term, prev_index: Slot, prev_term: Term,
        entries: tuple[Entry, ...], commit: Slot,
    ) -> None:  # fmt: skip
        super().on_append_entries(src, max(term, self.term), prev_index, prev_term, entries, commit)
