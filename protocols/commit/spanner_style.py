"""Spanner style: two-phase commit between replicated shards, so a crash holds up nobody.

Promise  Atomic commit that decides as long as a majority of the zones is up.  Two-phase commit
         blocks if its coordinator is down with its disk.  Here neither a participant nor the
         coordinator is a single machine, so none of them is ever down for good.
How      The data are divided into shards, and each zone has a copy of all of them.  Each zone leads
         one shard.  What two-phase commit would write to a disk is agreed on by all zones: one
         consensus for the vote of each shard, and one for the outcome.
Takeover Whoever has waited too long goes on in place of the others: it proposes "aborted" for
         shards that have not voted, and the outcome that follows from the votes.  If the leader was
         only slow, consensus sees to it that both come to the same.
Beside   Paxos Commit has the same idea, and saves a round trip for each vote: there a participant
         owns the first ballot of its own vote.
Cost     (n-1)(5n+6) messages and 11 delays for n zones with Paxos below, 5(n-1) for each record.
         Leaders that have their promises in advance, as in Spanner, save the first phase of each.
Model    That of the consensus below, which is Paxos unless you put another one there.  It has to
         decide even if a single zone proposes, whichever that is: Synod does, and a consensus that
         waits for the proposal of its leader does not.  Nodes crash and recover; their disks keep
         what they hold.
Source   Corbett et al., "Spanner: Google's Globally-Distributed Database" (2012); Gray and Lamport,
         "Consensus on Transaction Commit" (2006); "Fault-Tolerant Distributed Services and Paxos"
         (lecture, INF346, 2015).
"""

from playground.protocol import Ask, Layers, Map, Message, Model, Nodes, Pid, Role, System, Timer
from playground.protocol import commit, consensus, layers, stable, upon
from playground.protocol.commit import Begin, Decided, Granted, Lock, Outcome, Refuse, Voted
from playground.protocol.consensus import Propose
from playground.protocol.display import Pane, tally
from playground.protocol.pictures import Table, picture

OUTCOME = "outcome"  # the name of its record; a vote has that of its zone


# fmt: off
class Prepare(Message, label="PREPARE"): pass
class Impatience(Timer):                 pass
# fmt: on


class Zone(commit.TransactionManager, commit.ResourceManager):
    """Holds copies of all shards, leads one of them, and may take over any other."""

    zones: tuple[Pid, ...]
    log: Role  # what each record begins as
    records: Map[str, Role] = layers(lambda self, name: self.log)
    voted: bool = stable(False)
    ready: bool = True  # to commit its shard
    known: Map[str, str] = Map()  # the records that are decided
    coordinates: bool = False

    @upon(Begin)
    def begin(self) -> None:
        """Phase 1: ask the leaders of all shards to prepare."""
        self.coordinates = True
        self.send(Prepare(), to=self.zones)

    @upon(Prepare)
    def prepare(self, src: Pid) -> None:
        """Vote for your shard.  The vote counts when the zones have agreed on it."""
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
        """Phase 2: the outcome is a record as well, so it does not matter who writes it."""
        votes = [self.known.get(zone) for zone in self.zones]
        if OUTCOME not in self.known and ("aborted" in votes or None not in votes):
            outcome: Outcome = "abort" if "aborted" in votes else "commit"
            self.write(OUTCOME, outcome)

    @upon(Impatience)
    def take_over(self) -> None:
        """Somebody is slow, or down.  Go on in its place, one record at a time."""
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
        """A zone that missed PREPARE has no timer, and would never look for the outcome."""
        unprepared = {zone for zone in self.zones if self.known.get(zone) != "prepared"}
        if silent := unprepared - {self.pid}:
            self.send(Prepare(), to=silent)
            self.set_timer(Impatience())

    @upon(Refuse)
    def refuse(self) -> None:
        """It will vote "no"."""
        self.ready = False

    @upon(Lock)
    def lock(self, tx: str) -> None:
        """From its vote to the outcome the locks of its shard are taken."""
        if not self.voted or OUTCOME in self.known:
            self.output(Granted(tx))

    def recover(self) -> None:
        """The others remember what it has forgotten."""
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


agreement = commit.agreement
irrevocable = commit.irrevocable
unanimity = commit.unanimity
isolation = commit.isolation
decided = commit.decided


@picture(sees=commit.sites.sees)
def sites(system: System) -> Table:
    """Each zone with the replicated record of its shard.  One in doubt waits for any majority."""
    zones = system.all(Zone)
    records = {name: value for z in zones for name, value in z.known.items()}
    disks = {z.pid: records.get(z.pid, "") for z in zones}
    waits = {z.pid: ["majority"] * (z.voted and OUTCOME not in z.known) for z in zones}
    return commit.site_table(system, disks, waits)
