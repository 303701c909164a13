"""Consensus from Omega: the eventual leader retries Synod until it decides.

Promise  Consensus, from two independent parts. Synod provides safety: only a proposed value is
         decided, and no two processes decide differently, whatever Omega outputs. Omega provides
         liveness: eventually a single correct leader is the only caller, and a process that calls
         alone decides.
Model    That of the two layers. Synod is asynchronous; Omega needs either clocks or you as the
         oracle. Termination needs lossless links, a majority that stays up, and an Omega that
         stabilizes on a running process with a value, so let every process propose. Safety needs
         none of this.
Rules    1. At each process, the oracle Omega names a leader, perhaps wrongly. Eventually, Omega
            names the same correct process everywhere.
         2. A process that has a value and has not decided begins a ballot of Paxos when Omega names
            that process. Every process is also an acceptor.
         3. A process runs one ballot at a time, to the end, even if Omega names another leader.
         4. After a refusal, the process waits, and begins a higher ballot only if still named.
         5. After a success, the process sends Decide to all. Each process decides on the first
            Decide, and relays it to all.
Limits   A duplicate READ aborts its own ballot, so termination also needs duplicates to stop, or
         `idempotent_read`. Chandra, Hadzilacos and Toueg define Omega and prove it necessary for
         consensus; this loop is not their algorithm.
Why      By FLP, no deterministic asynchronous protocol can guarantee a decision, and Synod does
         not: its processes may abort each other forever. It only needs one process to run alone for
         long enough, which Omega guarantees. FLP still holds: Omega cannot be implemented without a
         timing assumption, such as eventually bounded delays (partial synchrony).
Roles    p1.. pn, each a stack: the loop `while not decided: if self = leader(): ofcons.propose(v)`
         on top of `omega` and `ofcons`, which is Synod. `omega` is any failure detector that elects
         a leader: detectors/scripted (you choose the leader) or detectors/omega (heartbeats).
Cost     As for Synod, (n-1)(n+5) messages, 4 delays until the leader decides and one more until all
         do, plus the cost of Omega. One extra disk write per proposed value.
Source   The loop in "Fault-Tolerant Distributed Services and Paxos" (lecture, INF346, 2015);
         Chandra, Hadzilacos and Toueg, "The Weakest Failure Detector for Solving Consensus" (1996).
Aliases  consensus using Omega, consensus with Omega and OFCons
"""

from playground.protocol import Ask, Clash, Instant, Layers, Message, Model, Nodes, Pid, Role
from playground.protocol import System, Timer, Verdict, between, layer, showpiece, stable, upon
from playground.protocol import consensus, detector, eventually
from playground.protocol.consensus import Decided, Propose, Value
from playground.protocol.demos import Demo
from playground.protocol.detector import Appoint, Detector, Leader
from playground.protocol.display import OnDisk, Pane, layer_pane
from playground.protocol.roles import stack
from playground.protocol.steps import DroppedRequests, seen_if_listed
from protocols.consensus import synod_ofcons as synod


# fmt: off
class Retry(Timer, label="retry"): pass
# fmt: on


class Process(Role):
    """A process that proposes to obstruction-free consensus (ofcons) while Omega names it as the
    leader. It makes one call at a time, and retries until it decides.
    """

    backoff: Instant
    omega: Role = layer()
    ofcons: Role = layer()
    mine: Value | None = stable(None)
    leader: Pid | None = None
    calling: bool = False
    decided: Value | None = None  # ofcons reports it again after a crash

    @upon(Propose)
    def propose(self, value: Value) -> None:
        """Store the value on disk: Omega may elect this process at any time, even after a crash."""
        if self.decided is not None:
            self.output(Decided(self.decided))
            return
        self.mine = value
        self.look()

    @upon(Leader)
    def follow(self, who: Pid) -> None:
        """Record the leader that Omega names. If it is this process, propose to obstruction-free
        consensus.
        """
        self.leader = who
        self.look()

    @upon(Retry)
    def look(self) -> None:
        """Propose to obstruction-free consensus if this process is the leader, has a value, has not
        decided and has no call in progress.
        """
        over = self.calling or self.decided is not None
        if over or self.leader != self.pid or self.mine is None:
            return
        self.calling = True
        self.cancel_timer(Retry())
        self.request("ofcons", Propose(self.mine))

    @upon(synod.Aborted)
    def aborted(self, ballot: synod.Ballot) -> None:
        """Back off after an aborted call, then check again who the leader is."""
        self.calling = False
        self.set_timer(Retry(), after=self.backoff)

    @upon(Decided)
    def decide(self, value: Value) -> None:
        """Decide the value that obstruction-free consensus reports, which another process may have
        proposed.
        """
        self.calling = False
        self.cancel_timer(Retry())
        if self.decided is None:
            self.decided = value
            self.output(Decided(value))

    def __pane__(self) -> Pane:
        leads = self.leader == self.pid
        status = "leader" if leads else f"trusts {self.leader}" if self.leader else ""
        below = layer_pane(self, "ofcons")
        rows = below.rows | {"proposal": OnDisk(self.mine, "mine")}
        former = {name: row for name, row in below.former.items() if name != "ballot"}
        return Pane(status, leads=leads, **rows).formerly(**former)


def setup(
    n: int = 3,
    omega: Layers = Layers("detectors/scripted"),
    backoff: Instant = Instant(0),
    skip_first_read: bool = False,
    idempotent_read: bool = False,
    jump: bool = False,
) -> Nodes:
    """Processes p1 to pn on top of a failure detector and the Synod protocol, in the form that
    tolerates unreliable links. `backoff` is how long a leader waits after an abort in a timed
    model. The last three options are passed to Synod.
    """
    if backoff < 0:
        raise ValueError("backoff must not be negative")
    below = synod.setup(n, "hardened", skip_first_read, idempotent_read, jump)
    for ofcons in below:
        oracle = omega.get(ofcons.pid)
        if not isinstance(oracle, Detector) or "leader" not in oracle.variables():
            raise ValueError(f"{omega.protocol} does not elect a leader among p1 to p{n}")
    return [Process(ofcons.pid, backoff, omega[ofcons.pid], ofcons) for ofcons in below]


def model(nodes: Nodes) -> Model:
    """Asynchrony and a correct majority, with crash recovery. The assumptions of the failure
    detector and of Synod also apply.
    """
    return Model(links=("duplicating", "reordering"), crashes=(len(nodes) - 1) // 2)


def workload(nodes: Nodes) -> list[Ask]:
    """Every process proposes a value. If the leader detector is scripted, it is set to p1."""
    proposals: list[Ask] = [(node.pid, Propose(f"v{i}")) for i, node in enumerate(nodes, start=1)]
    told = [node.pid for node in nodes if any(Appoint in p.handlers for _, p in stack(node))]
    return proposals + [(pid, Appoint("p1")) for pid in told]


demo = Demo(
    experiment="crash the leader p1 at the start. Who takes over, and what is decided?",
    answer="",
    moves=["crash p1", 8],
    lesson="",
)


def forgeries(nodes: Nodes) -> list[tuple[Pid, Pid, Message]]:
    """Return the messages that an external attacker may inject into the Synod layer."""
    return synod.forgeries([node.ofcons for node in nodes if isinstance(node, Process)])


validity = synod.validity
agreement = synod.agreement
irrevocable = synod.irrevocable
one_value_per_ballot = synod.one_value_per_ballot
ballots_never_fall = synod.ballots_never_fall
chosen_stays = synod.chosen_stays
chosen = synod.chosen
leadership = detector.leadership


def _is_undecided(process: Process) -> bool:
    return process.decided is None


# `consensus.decisions` also has those of the Synod layer, which the user of a process does not see.
_unreported = DroppedRequests(Process, requests=(), is_busy=_is_undecided)


@eventually(sees=[consensus.decisions, _unreported], lasting=False, label="Termination")
def decided(system: System) -> Verdict:
    """Every process that is up has decided."""
    deciders = {pid for pid, _ in system.seen(consensus.decisions)}
    has_all = all(process.pid in deciders for process in system.up(Process))
    return has_all and not seen_if_listed(system, _unreported)


@showpiece(
    ("p1", Propose("v1")), ("p2", Propose("v2")), ("p1", Appoint("p1")), ("p2", Appoint("p2"))
)
def two_leaders(system: System) -> Verdict:
    """The leader detector Omega has not stabilized: two processes both act as the leader and
    propose.
    """
    return sum(process.calling for process in system.up(Process)) > 1


@between(label="Only leaders propose")
def leaders_call(before: System, after: System) -> Verdict:
    """A process opens a ballot only if its local Omega names it as the leader."""
    leaders = {process.pid: process.leader for process in after.up(Process)}
    for pid in opened(before, after):
        if leaders[pid] != pid:
            return Clash(f"{pid} opens a ballot while it follows {leaders[pid]}")
    return True


@between(label="One call at a time")
def one_call_at_a_time(before: System, after: System) -> Verdict:
    """No process opens a ballot while its previous ballot is in progress."""
    busy = {ofcons.pid: ofcons.ballot for ofcons in before.up(synod.Process) if is_open(ofcons)}
    for pid in opened(before, after):
        if pid in busy:
            return Clash(f"{pid} opens a ballot before its ballot {busy[pid]} has returned")
    return True


def opened(before: System, after: System) -> list[Pid]:
    """Return the processes that opened a ballot in this step."""
    old = {ofcons.pid: ofcons.ballot for ofcons in before.all(synod.Process)}
    return [o.pid for o in after.up(synod.Process) if is_open(o) and o.ballot > old[o.pid]]


def is_open(ofcons: synod.Process) -> bool:
    return ofcons.phase != "idle"
