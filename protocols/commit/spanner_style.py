"""Spanner style: two-phase commit (2PC) across shards replicated by consensus.

Promise  Atomic commit that decides as long as a majority of the zones is up. Plain two-phase commit
         blocks while its coordinator's disk is unavailable. Here the participants and the
         coordinator are replicated, so no single crash takes one down.
Model    That of the underlying consensus protocol, Paxos by default. It must decide even if only
         one arbitrary zone proposes: Synod does, but a protocol that waits for its leader's
         proposal does not. Nodes crash and recover with their disks intact.
Rules    1. The data is divided into shards. Each of n zones replicates every shard, and leads one.
            A majority of the zones must be up.
         2. The zone that begins a commit coordinates it, and sends Prepare to all.
         3. Each zone proposes its shard's vote, "prepared" or "aborted", to a consensus instance
            among all zones. Only a decided vote counts.
         4. The coordinator proposes the outcome to one more instance: commit if all votes are
            "prepared", abort if any is "aborted".
         5. A zone that has voted keeps its locks until it learns the decided outcome.
         6. If it times out, also after a restart, it coordinates too, and proposes "aborted" for
            each missing vote.
Why      Consensus decides every record that two-phase commit would write to one disk. So if a zone
         takes over from a coordinator that was only slow, both reach the same outcome.
Beside   Paxos Commit uses the same idea and saves a round trip per vote, because each participant
         owns the first ballot for its own vote.
Omitted  Timestamps. The protocol truetime shows how Spanner orders transactions with TrueTime and
         commit wait: start with the lesson tt_happy.
Limits   Only a zone that has voted sets a timer. If the coordinator crashes before it logs that it
         has voted, and no PREPARE arrives, no zone decides until `Begin` is repeated. No property
         requires a commit, since a timeout may always cause an abort.
Changes  In Spanner, each shard has a Paxos log of its own, and only that shard's leader writes its
         vote. The client starts the commit. The coordinator is one of the shards' leaders: it skips
         its prepare record, and logs the outcome in its own shard.
Cost     (n-1)(5n+6) messages and 11 delays for n zones on top of Paxos, 5(n-1) per record. Leaders
         that collect their promises in advance, as in Spanner, skip phase 1 of each.
Source   Corbett et al., "Spanner: Google's Globally-Distributed Database" (2012); Gray and Lamport,
         "Consensus on Transaction Commit" (2006); "Fault-Tolerant Distributed Services and Paxos"
         (lecture, INF346, 2015).
Aliases  Spanner, Google Spanner, 2PC over Paxos, sharded transactions
"""

from playground.protocol import Ask, Layers, Map, Message, Model, Nodes, Pid, Role, System, Timer
from playground.protocol import commit, consensus, layers, stable, upon
from playground.protocol.demos import Demo
from playground.protocol.commit import Begin, Decided, Granted, Lock, Outcome, Refuse, Voted
from playground.protocol.consensus import Propose
from playground.protocol.display import Pane, tally
from playground.protocol.pictures import Table, picture

OUTCOME = "outcome"  # name of the outcome record; vote records are named after their zones


# fmt: off
class Prepare(Message, label="PREPARE"): pass
class Impatience(Timer):                 pass
# fmt: on


class Zone(commit.TransactionManager, commit.ResourceManager):
    """A zone, which replicates all shards, leads one, and may take over any other."""

    zones: tuple[Pid, ...]
    log: Role  # the initial state of each record's consensus instance
    records: Map[str, Role] = layers(lambda self, name: self.log)
    voted: bool = stable(False)
    ready: bool = True  # whether it can commit its shard
    known: Map[str, str] = Map()  # the records that are decided
    coordinates: bool = False

    @upon(Begin)
    def begin(self) -> None:
        """Phase 1: ask the leaders of all shards to prepare."""
        self.coordinates = True
        self.send(Prepare(), to=self.zones)

    @upon(Prepare)
    def prepare(self, src: Pid) -> None:
        """Propose this shard's vote. The vote counts once consensus has decided it."""
        if not self.voted:
            self.voted = True
            self.output(Voted("yes" if self.ready else "no"))
            self.write(self.pid, "prepared" if self.ready else "aborted")
            self.set_timer(Impatience())

    def write(self, name: str, value: str) -> None:
        self.request("records", name, Propose(value))

    @upon(consensus.Decided, of="records")
    def read(self, name: str, value: str) -> None:
        self.known |= {name: value}
        if name == OUTCOME:
            if value == "commit":
                self.cancel_timer(Impatience())
            else:
                self.set_timer(Impatience())
            self.output(Decided("commit" if value == "commit" else "abort"))
        elif self.coordinates:
            self.conclude()

    def conclude(self) -> None:
        """Phase 2: propose abort if any shard voted to abort, or commit once all are prepared. The
        outcome is decided by consensus, like the votes, so any zone may propose it.
        """
        votes = [self.known.get(zone) for zone in self.zones]
        if OUTCOME not in self.known and ("aborted" in votes or None not in votes):
            outcome: Outcome = "abort" if "aborted" in votes else "commit"
            self.write(OUTCOME, outcome)

    @upon(Impatience)
    def take_over(self) -> None:
        """On a timeout, act for a slow or crashed zone: propose "aborted" for the first missing
        vote, or propose the outcome if all votes are known.
        """
        if OUTCOME not in self.known:
            self.coordinates = True
            missing = [zone for zone in self.zones if zone not in self.known]
            if missing:
                self.write(missing[0], "aborted")
            else:
                self.conclude()
            self.set_timer(Impatience())
        elif self.known[OUTCOME] == "abort":
            self.wake_unprepared()

    def wake_unprepared(self) -> None:
        """Resend PREPARE: a zone that missed it has no timer and would never learn the outcome."""
        unprepared = {zone for zone in self.zones if self.known.get(zone) != "prepared"}
        if silent := unprepared - {self.pid}:
            self.send(Prepare(), to=silent)
            self.set_timer(Impatience())

    @upon(Refuse)
    def refuse(self) -> None:
        """Make this zone vote "no"."""
        self.ready = False

    @upon(Lock)
    def lock(self, tx: str) -> None:
        """Grant a lock request unless this shard has voted and the outcome is still unknown."""
        if not self.voted or OUTCOME in self.known:
            self.output(Granted(tx))

    def recover(self) -> None:
        """If this zone had voted before the crash, restart the timer, so that it learns the votes
        and the outcome from the other zones again.
        """
        if self.voted:
            self.set_timer(Impatience())

    def __pane__(self) -> Pane:
        votes = self.known.without(OUTCOME)
        return Pane(
            "coordinator" if self.coordinates else "",
            leads=self.coordinates,
            voted=self.voted,
            yes_votes=tally([*votes.values()].count("prepared"), len(self.zones)),
            outcome=self.known.get(OUTCOME),
        )


def setup(n: int = 3, log: Layers = Layers("consensus/paxos")) -> Nodes:
    """n zones, and as many shards."""
    if n < 1:
        raise ValueError(f"n must be at least 1, not {n}")
    return [Zone(pid, tuple(log), role) for pid, role in log.items()]


def model(nodes: Nodes) -> Model:
    """A minority of the zones may be down."""
    return Model(links=("lossy", "duplicating", "reordering"), crashes=(len(nodes) - 1) // 2)


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Begin())]


demo = Demo(
    speed=10,
    experiment="once p2 and p3 have voted, crash the coordinator p1. Can they decide?",
    answer="Yes. Consensus decides every vote and the outcome, and needs only two of the three "
    "zones. After a timeout, another zone takes over (rule 6). It aborts unless an Accept with "
    "p1's vote has reached p2 or p3 by then.",
    moves=[2, "crash p1", 25],
    lesson="sp_crash",
)


agreement = commit.agreement
irrevocable = commit.irrevocable
unanimity = commit.unanimity
isolation = commit.isolation
decided = commit.decided


@picture(sees=commit.sites.sees)
def sites(system: System) -> Table:
    """Each zone and the replicated vote of its shard. A zone that has voted can learn the outcome
    from any majority of the zones.
    """
    zones = system.all(Zone)
    records = {name: value for z in zones for name, value in z.known.items()}
    disks = {z.pid: records.get(z.pid, "") for z in zones}
    waits = {z.pid: ["majority"] if z.voted and OUTCOME not in z.known else [] for z in zones}
    return commit.site_table(system, disks, waits)
