"""Known bugs of Raft's snapshots: compaction and installation that lose committed state."""

from playground.protocol import Map, breaks
from playground.protocol.logs import Slot
from protocols.replication.raft import Entry, Term
from protocols.replication.raft_snapshots import Server, Snapshot


@breaks("leaders_have_it_all", search="rf_snapshot_vote --until 2 --timers 1")
class VoteByLogOnly(Server):
    """Elections ignore the snapshot's last index and term.  A server that has compacted its whole
    log votes as if it had never stored an entry."""

    def last(self) -> tuple[Term, Slot]:
        return super().last() if self.log else (0, 0)


@breaks("leaders_have_it_all", search="rf_snapshot_suffix --until 3 --timers 1")
class DiscardSuffix(Server):
    """A follower discards its whole log for every new snapshot (figure 13 without step 6),
    including later entries that it has acknowledged."""

    def retained(self, snapshot: Snapshot) -> Map[Slot, Entry]:
        return Map()


@breaks("state_matches_log", search="--set n=2 --set threshold=1 --ask 'p1 Submit command=A'")
class CompactUncommitted(Server):
    """A snapshot replaces the whole log, including entries that are not committed yet."""

    def take_snapshot(self, index: Slot) -> None:
        super().take_snapshot(self.last_log_index())


@breaks("state_matches_log", search="--set threshold=2 --ask 'p1 Submit command=A' --crashes 1")
class SkipRestore(Server):
    """A server resumes after its snapshot without loading it into the state machine."""

    def restore(self) -> None:
        self.commit_index = self.snapshot.last_index
