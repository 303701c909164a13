"""Paxos Commit: non-blocking atomic commit with one Paxos instance per vote.

Promise  Atomic commit that decides as long as F+1 of 2F+1 acceptors and one leader are up. Safety
         does not depend on timing: a premature timeout costs time, or at worst causes an abort.
Model    Asynchronous. Links may lose, duplicate and reorder messages. Any node may crash and
         recover with its disk intact. Progress tolerates F acceptors and F leaders being down.
Rules    1. Each participant's vote is one Paxos instance among 2F+1 acceptors, of which F may be
            down.
         2. On a leader's Prepare, a participant logs its vote, "prepared" or "aborted", and sends
            it to F+1 acceptors as an Accept of ballot 0, skipping phase 1.
         3. Once it has all votes or one "aborted", an acceptor logs them and sends Accepted, unless
            it has promised a higher ballot.
         4. The outcome is commit if every instance chooses "prepared", and abort if any chooses
            "aborted".
         5. A prepared participant that times out asks the next leader for the outcome.
         6. A leader that times out runs both phases with a higher ballot. For each instance, it
            proposes the reported value with the highest ballot, or else "aborted".
Aborts   A participant that missed PREPARE has no timer, so it never asks for the outcome. After a
         timeout, leaders and participants therefore retransmit an abort (ABORT) until all
         participants have acknowledged it. The paper leaves retransmission to the implementation.
Beside   With F=0 this is two-phase commit (2PC): the only acceptor is the coordinator's disk.
Faster   The acceptors report to the leader, which announces the outcome. With faster=true, they
         report to all participants. This saves one delay and costs more messages.
Cost     For N participants, with F+1 acceptors in use: NF+3N+F+1 messages and 5 delays. With
         colocated=leader, leaders share nodes with acceptors, which saves 2 messages: the first
         vote also starts the leader. With colocated=full, both share nodes with participants:
         N(F+3)-3 messages and 4 delays. With faster=true: N(2F+3) messages and 4 delays; 1 message
         fewer with colocated=leader; (N-1)(2F+3) messages and 3 delays with colocated=full.
Limits   A leader that recovers does nothing until a participant calls it. So while all participants
         that know of the commit are down, the others may stay undecided until `LocalAbort`, which
         stands for their own timeout. No property requires a commit, since a timeout may always
         cause an abort.
Changes  Unlike in the paper, no leader is elected: several may run ballots at once, and can delay
         each other. The participants are fixed, so there is no registrar.
Source   Gray and Lamport, "Consensus on Transaction Commit" (2006); Chase, "Distributed Systems,
         Failures, and Consensus" (lecture, Duke University).
Aliases  Gray-Lamport, consensus on transaction commit
"""

from collections import Counter
from typing import Annotated, Literal

from playground.protocol import Ask, Clash, Map, Message, Model, Nodes, Pid, Role, System, Timer
from playground.protocol import Verdict, always, commit, ever, majority, pids, ranked, stable, upon
from playground.protocol import Waits
from playground.protocol.commit import Begin, Decided, Granted, LocalAbort, Lock, Outcome
from playground.protocol.commit import PrepareNow, Refuse, Voted
from playground.protocol.demos import Demo
from playground.protocol.display import (
    Listing,
    OnDisk,
    Pane,
    as_list,
    describe,
    label_as,
    phrase,
    tally,
)
from playground.protocol.model import CrashGroup, minority_of
from playground.protocol.pictures import Cell, Table, grid, picture

Value = Literal["prepared", "aborted"]
Round = Annotated[int, ranked]
Number = tuple[Round, Pid]  # a ballot; totally ordered and unique to one leader
Values = Map[Pid, Value]  # by instance, which is named after its participant
Votes = Map[Pid, tuple[Number, Value]]

OWN: Number = (0, "")  # ballot 0, in which each participant proposes its own vote


# fmt: off
class Start(Message,    label="BEGIN"):    pass
class Prepare(Message,  label="PREPARE"):  pass
class Accept(Message,   label="2a"):       n: Number; values: Values
class Accepted(Message, label="2b"):       n: Number; values: Values
class Lead(Message,     label="1a"):       n: Number
class Promise(Message,  label="1b"):       n: Number; votes: Votes
class Refused(Message,  label="NACK"):     n: Number; seen: Number
class Decision(Message, label="DECISION"): outcome: Outcome
class Abort(Message,    label="ABORT"):    pass
class Ack(Message,      label="ACK"):      pass
class Impatience(Timer):                   pass  # of a participant
class Timeout(Timer):                      pass  # of a leader
# fmt: on


class Member(Role):
    """The configuration that every node shares."""

    participants: tuple[Pid, ...]
    acceptors: tuple[Pid, ...]
    leaders: tuple[Pid, ...]
    faster: bool


class Learner(Member):
    """A node that learns what the acceptors have chosen."""

    heard: Number = OWN
    reports: Map[Pid, Values] = Map()  # what acceptors accepted in that ballot
    informed: frozenset[Pid] = frozenset()  # participants that have acknowledged an abort

    @upon(Accepted)
    def learn(self, src: Pid, n: Number, values: Values) -> None:
        """Record an acceptor's report. Only reports from the same ballot count together."""
        if n < self.heard:
            return
        self.reports = (self.reports if n == self.heard else Map()) | {src: values}
        self.heard = n
        if outcome := self.chosen():
            self.conclude(outcome)

    def chosen(self) -> Outcome | None:
        """Return the transaction's outcome, or None if it is not known yet. It is abort if any
        participant's Paxos instance chose "aborted", and commit if all chose "prepared".
        """
        votes = Counter(vote for values in self.reports.values() for vote in values.items())
        values = [value for (_, value), n in votes.items() if n >= majority(self.acceptors)]
        if "aborted" in values:
            return "abort"
        return "commit" if len(values) == len(self.participants) else None

    def conclude(self, outcome: Outcome) -> None:
        """Act on the outcome. Each role overrides this."""

    def _explain_outcome(self, outcome: Outcome) -> None:
        if outcome == "commit":
            self.explain(t"commits: a majority reports prepared for every participant")
        else:
            self.explain(t"aborts: a majority reports aborted for some participant")

    def wind_down(self, outcome: Outcome, timer: Timer) -> None:
        """Cancel the timer after a commit, and keep it running after an abort so that the abort is
        resent. A commit needs no resending: every participant is prepared and will ask for the
        outcome.
        """
        if outcome == "commit":
            self.cancel_timer(timer)
        else:
            self.set_timer(timer)

    def repeat_abort(self, timer: Timer) -> None:
        if uninformed := {*self.participants} - self.informed - {self.pid}:
            self.explain(t"sends Abort on its timeout: it has no Ack from {uninformed:and}")
            self.send(Abort(), to=uninformed)
            self.set_timer(timer)

    @upon(Ack)
    def note_ack(self, src: Pid) -> None:
        self.informed |= {src}


class Participant(Learner, commit.ResourceManager):
    """A resource manager (RM)."""

    state: Literal["working", "prepared", "committed", "aborted"] = stable("working")
    vote: Literal["yes", "no"] = "yes"
    called: int = 0  # index of the leader it contacted last

    @upon(Begin)
    def begin(self) -> None:
        """Start the commit: prepare, and ask the first leader to start. A leader colocated with an
        acceptor needs no such request, because it starts when it receives the vote.
        """
        self.prepare_now()
        if self.leaders[0] not in self.acceptors:
            self.send(Start(), to=self.leaders[0])

    @upon(PrepareNow)
    def prepare_now(self) -> None:
        """Phase 2a of ballot 0: log the vote, then send it to the acceptors."""
        if self.state == "working" and self.vote == "yes":
            self.state = "prepared"
            self.set_timer(Impatience())
            self.say("prepared", self.acceptors[: majority(self.acceptors)])
        elif self.state == "working":
            self.explain(t"aborts without waiting: its own no rules out a commit")
            self.finish("abort")
            self.say("aborted", self.acceptors[: majority(self.acceptors)])

    def say(self, value: Value, acceptors: tuple[Pid, ...]) -> None:
        self.output(Voted("yes" if value == "prepared" else "no"))
        self.send(Accept(OWN, Map({self.pid: value})), to=acceptors)

    @upon(Prepare)
    def prepare(self, src: Pid) -> None:
        """Vote, or repeat an earlier "prepared" vote, this time to all acceptors."""
        if self.state == "prepared":
            self.explain(t"repeats its vote, now to all acceptors: {src} asks for it")
            self.say("prepared", self.acceptors)
        else:
            self.prepare_now()

    @upon(Impatience)
    def call_leader(self) -> None:
        """Handle a timeout. A prepared participant asks the next leader for the outcome; one that
        has aborted retransmits the abort.
        """
        if self.state == "prepared":
            self.called = (self.called + 1) % len(self.leaders)
            leader = self.leaders[self.called]
            self.explain(t"turns to the leader {leader}: prepared, it may not decide alone")
            self.send(Start(), to=leader)
            self.set_timer(Impatience())
        elif self.state == "aborted":
            self.repeat_abort(Impatience())

    @upon(Abort)
    def acknowledge_abort(self, src: Pid) -> None:
        self.finish("abort")
        self.send(Ack(), to=src)

    @upon(Decision)
    def obey(self, src: Pid, outcome: Outcome) -> None:
        self.finish(outcome)

    def conclude(self, outcome: Outcome) -> None:
        if self.state in ("working", "prepared"):
            self._explain_outcome(outcome)
        self.finish(outcome)

    def finish(self, outcome: Outcome) -> None:
        if self.state in ("working", "prepared"):
            self.state = "committed" if outcome == "commit" else "aborted"
            self.wind_down(outcome, Impatience())
            self.output(Decided(outcome))

    @upon(Refuse)
    def refuse(self) -> None:
        """Make this participant vote "no"."""
        self.vote = "no"

    @upon(LocalAbort)
    def abort(self) -> None:
        if self.state == "prepared":
            self.explain(t"may not abort on its own: its vote prepared may already be chosen")
        self.vote = "no"
        self.prepare_now()

    @upon(Lock)
    def lock(self, tx: str) -> None:
        """Grant a lock request unless this participant is prepared and still holds its locks."""
        if self.state != "prepared":
            self.output(Granted(tx))
        else:
            self.explain(t"grants {tx} no lock: it is prepared, and has no outcome yet")

    def recover(self) -> None:
        """Abort if no vote is logged. If prepared, ask a leader for the outcome."""
        if self.state == "prepared":
            self.call_leader()
        elif self.state == "working":
            self.explain(t"aborts: its log has no vote, so it cannot have voted prepared")
            self.abort()
        else:
            self.explain(t"has {self.state} by its log, and applies that again to be sure")
            self.output(Decided("commit" if self.state == "committed" else "abort"))
            if self.state == "aborted":
                self.set_timer(Impatience())

    def __waits__(self) -> Waits:
        if self.state == "prepared":
            yield t"waits for the outcome: prepared, it may not decide alone or unlock"
        elif self.state == "working":
            yield t"waits for Prepare, and sets no timer before it votes"

    def __pane__(self) -> Pane:
        return Pane(state=self.state, vote=self.vote)


class Acceptor(Member):
    """An acceptor. Together, the acceptors replace the coordinator's log."""

    promised: Number = stable(OWN)
    votes: Votes = stable(Map())
    fresh: Values = Map()  # participants' votes that are not yet on disk

    @upon(Accept)
    def accept(self, src: Pid, n: Number, values: Values) -> None:
        """Phase 2b: accept the values unless a higher ballot was promised."""
        if n < self.promised:
            self._reject(src, n)
        elif n == OWN:
            self.fresh |= values
            self.report()
        else:
            self.promised = n
            self.votes = Map((i, (n, value)) for i, value in values.items())
            self.fresh = Map()
            self.send(Accepted(n, values), to=src)

    def _reject(self, src: Pid, n: Number) -> None:
        if n == OWN:
            self.explain(t"ignores {src}'s vote: it has promised the higher ballot {self.promised}")
        else:
            self.explain(t"refuses Accept {n}: it has promised the higher {self.promised}")
            self.send(Refused(n, self.promised), to=src)

    def report(self) -> None:
        """Log and report the votes in one batch, once all have arrived or one is "aborted"."""
        known = Map((i, value) for i, (_, value) in self.votes.items()) | self.fresh
        if len(known) == len(self.participants) or "aborted" in known.values():
            self.write()
            self.send(
                Accepted(OWN, known), to=self.participants if self.faster else self.leaders[0]
            )
        else:
            self.explain(t"holds back Accepted until it has all votes, or one aborted")

    def write(self) -> None:
        self.votes |= {i: (OWN, value) for i, value in self.fresh.items()}
        self.fresh = Map()

    @upon(Lead)
    def promise(self, src: Pid, n: Number) -> None:
        """Phase 1b: promise the ballot, and from now on reject participants' ballot-0 votes."""
        if n >= self.promised:
            self.write()
            self.promised = n
            self.send(Promise(n, self.votes), to=src)
        else:
            self.explain(t"refuses ballot {n}: it has promised the higher {self.promised}")
            self.send(Refused(n, self.promised), to=src)

    def __pane__(self) -> Pane:
        values = _values(self.votes)
        return Pane(
            prepared=OnDisk(_instances(values, "prepared")),
            promised=_describe_ballot(self.promised),
            aborted=OnDisk(_instances(values, "aborted")),
            buffered=as_list(self.fresh),
        )


class Leader(Learner, commit.TransactionManager):
    """A leader, which requests votes, resolves missing ones and announces the outcome."""

    round: Round = stable(0)
    phase: Literal["idle", "collects", "asks", "commands", "done"] = "idle"
    promises: Map[Pid, Votes] = Map()
    outcome: Outcome | None = None

    @upon(Start)
    def start_with(self, src: Pid) -> None:
        if self.outcome is not None:
            self.explain(t"can tell {src} at once: it has already learned {self.outcome}")
            self.send(Decision(self.outcome), to=src)
        elif self.phase == "idle":
            self.phase = "collects"
            self.send(Prepare(), to={*self.participants} - {src})
            self.set_timer(Timeout())

    @upon(Timeout)
    def lead(self) -> None:
        """Phase 1a: on a timeout without an outcome, start a higher ballot to resolve the missing
        votes. If the outcome is abort, retransmit it instead.
        """
        if self.phase != "done":
            self.round += 1
            self.phase = "asks"
            self.promises = Map()
            n = (self.round, self.pid)
            self.explain(t"starts ballot {n} on its timeout: it has learned no outcome")
            self.send(Lead(n), to=self.acceptors)
            self.set_timer(Timeout())
        elif self.outcome == "abort":
            self.repeat_abort(Timeout())

    @upon(Promise)
    def command(self, src: Pid, n: Number, votes: Votes) -> None:
        """Phase 2a: once a majority has promised, propose a value for each participant's Paxos
        instance: the reported value with the highest ballot, or "aborted" if none was reported.
        """
        if n != (self.round, self.pid) or self.phase != "asks":
            return
        self.promises |= {src: votes}
        if len(self.promises) >= majority(self.acceptors):
            self.phase = "commands"
            values = Map((i, self.suitable_value(i)) for i in self.participants)
            if missing := {*self.participants}.difference(*self.promises.values()):
                self.explain(t"proposes aborted for {missing:and}: a majority reports no vote")
            else:
                self.explain(t"adopts the votes that a majority reports: they may be chosen")
            self.send(Accept(n, values), to=self.acceptors)

    def suitable_value(self, instance: Pid) -> Value:
        found = [votes[instance] for votes in self.promises.values() if instance in votes]
        return max(found)[1] if found else "aborted"

    @upon(Refused)
    def outbid(self, src: Pid, n: Number, seen: Number) -> None:
        """Record the ballot that preempted this one, so that the next attempt is higher."""
        self.round = max(self.round, seen[0])

    def conclude(self, outcome: Outcome) -> None:
        """Announce the outcome. It need not be logged, because the acceptors hold the votes."""
        super().conclude(outcome)
        if self.outcome is None:
            self._explain_outcome(outcome)
            self.outcome = outcome
            self.phase = "done"
            self.wind_down(outcome, Timeout())
            self.output(Decided(outcome))
            if self.heard != OWN or not self.faster:
                self.send(Decision(outcome), to=self.participants)

    def __waits__(self) -> Waits:
        needed = majority(self.acceptors)
        if self.phase == "collects":
            yield t"has learned no outcome, and starts a ballot on its timeout"
        elif self.phase == "asks":
            yield t"has {self.promises:#} of the {needed} promises that it needs from the acceptors"
        elif self.phase == "commands":
            yield t"needs Accepted from {needed} of the acceptors, a majority, in one ballot"

    def __pane__(self) -> Pane:
        """A leader has no star, since none is elected and several may be active at once."""
        replies = self.promises if self.phase == "asks" else self.reports
        return Pane(
            f"leader · {self.phase}",
            replies=tally(replies, majority(self.acceptors)),
            outcome=self.outcome,
            round=self.round,
        )


class AcceptingLeader(Leader, Acceptor):
    """A leader colocated with an acceptor. The first vote that arrives starts the leader."""

    @upon(Accept)
    def accept(self, src: Pid, n: Number, values: Values) -> None:
        super().accept(src, n, values)
        if n == OWN and self.pid == self.leaders[0]:
            self.start_with(src)

    def __pane__(self) -> Pane:
        pane = Leader.__pane__(self).plus(**Acceptor.__pane__(self).rows)
        return pane.only("replies", "outcome", "promised", "prepared", "aborted")


class AcceptingParticipant(Participant, Acceptor):
    """A participant colocated with an acceptor."""

    def recover(self) -> None:
        Participant.recover(self)

    def __pane__(self) -> Pane:
        return Pane("participant", state=self.state, **Acceptor.__pane__(self).rows)


class LeadingParticipant(AcceptingLeader, Participant):
    """A node that is participant, acceptor and leader."""

    def recover(self) -> None:
        Participant.recover(self)

    def __waits__(self) -> Waits:
        yield from Leader.__waits__(self)
        yield from Participant.__waits__(self)

    def __pane__(self) -> Pane:
        pane = super().__pane__().plus(state=self.state)
        return pane.only("state", "replies", "promised", "prepared", "aborted")


def _describe_ballot(n: Number) -> str:
    """Write ballot 0, which no leader owns, as a plain number."""
    return "0" if n == OWN else describe(n)


def _describe_votes(n: Number, values: Values) -> str:
    """Label a message with its ballot and votes. A bare 0 would read as a value."""
    return phrase("ballot 0" if n == OWN else describe(n), _by_value(values))


def _values(votes: Votes) -> Values:
    return Map((pid, value) for pid, (_, value) in votes.items())


def _instances(values: Values, value: Value) -> Listing:
    return as_list(pid for pid in values if values[pid] == value)


def _by_value(values: Values) -> str:
    groups = (f"{value} {_instances(values, value)}" for value in sorted({*values.values()}))
    return phrase(*groups) or "no votes"


label_as(Accept, lambda m: _describe_votes(m.n, m.values))
label_as(Accepted, lambda m: _describe_votes(m.n, m.values))
label_as(Promise, lambda m: _describe_votes(m.n, _values(m.votes)))
label_as(Refused, "{n} · seen {seen}")


def setup(
    participants: int = 3,
    F: int = 1,
    faster: bool = False,
    colocated: Literal["none", "leader", "full"] = "none",
) -> Nodes:
    """Participants p1.., acceptors a1.. a2F+1 and leaders l1.. lF+1. `colocated` puts the leaders
    on acceptor nodes (leader), or both on participant nodes (full).
    """
    if participants < 1 or F < 0:
        raise ValueError("a transaction needs a participant, and F must not be negative")
    p, a, l = pids("p", participants), pids("a", 2 * F + 1), pids("l", F + 1)
    if colocated == "none":
        roles = [(Leader, l), (Acceptor, a), (Participant, p)]
    elif colocated == "leader":
        l = a[: F + 1]
        roles = [(AcceptingLeader, l), (Acceptor, a[F + 1 :]), (Participant, p)]
    elif participants > 2 * F:
        a, l = p[: 2 * F + 1], p[: F + 1]
        rest = p[2 * F + 1 :]
        roles = [(LeadingParticipant, l), (AcceptingParticipant, a[F + 1 :]), (Participant, rest)]
    else:
        raise ValueError(f"{participants} participants cannot host {2 * F + 1} acceptors")
    return [role(pid, p, a, l, faster) for role, names in roles for pid in names]


def model(nodes: Nodes) -> Model:
    """Progress tolerates F acceptors and F leaders being down. Safety tolerates any number."""
    [F] = {len(node.leaders) - 1 for node in nodes if isinstance(node, Member)}
    return Model(links=("lossy", "duplicating", "reordering"), crashes=F, groups=quorums)


def quorums(system: System) -> list[CrashGroup]:
    """F acceptors, F leaders and any number of participants may be down."""
    for site in system.all(Member):
        return [minority_of(site.acceptors), CrashGroup(site.leaders, len(site.leaders) - 1)]
    return []  # a layer that is created on demand may not exist yet


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Begin())]


demo = Demo(
    experiment="crash the leader l1 at the start. Can the transaction still commit?",
    answer="Yes, if all votes reach the acceptors in time. p1 times out and turns to l2 (rule 5), "
    "which asks for the other votes. The acceptors keep them, not a leader, so l2 can read them "
    "after its own timeout (rule 6).",
    moves=["crash l1", 27],
    lesson="pc_leader_crash",
)


votes = ever(Acceptor, "votes")

agreement = commit.agreement
irrevocable = commit.irrevocable
unanimity = commit.unanimity
isolation = commit.isolation
decided = commit.decided


def chosen(system: System) -> dict[Pid, set[Value]]:
    """Return, for each instance, the values that a majority has ever accepted in one ballot."""
    told = {(pid, i, vote) for pid, votes_ in system.seen(votes) for i, vote in votes_.items()}
    count = Counter((i, vote) for _, i, vote in told)
    found: dict[Pid, set[Value]] = {}
    for (i, (_, value)), n in count.items():
        if n >= majority(system.all(Acceptor)):
            found.setdefault(i, set()).add(value)
    return found


@picture(sees=[commit.votes, commit.decisions])
def instances(system: System) -> Table:
    """Each acceptor's last accepted value and ballot per participant, and the outcome."""
    cells: dict[tuple[Pid, str], object] = {}
    for a in system.all(Acceptor):
        cells |= {(i, a.pid): "buffered" for i in a.fresh}
        for i, ((n, leader), value) in a.votes.items():
            ballot = f" ({n},{leader})" if leader else ""
            cells[i, a.pid] = Cell(f"{value}{ballot}", "good" if value == "prepared" else "bad")
    cells |= {(pid, "outcome"): outcome for pid, outcome in commit.outcomes(system).items()}
    acceptors = [a.pid for a in system.all(Acceptor)]
    participants = [p.pid for p in system.all(Participant)]
    return grid("instance", participants, [*acceptors, "outcome"], cells)


@always("PX.S1", sees=[votes], label="Agreement per instance", lemma=True)
def one_choice(system: System) -> Verdict:
    """Each Paxos instance chooses at most one value."""
    torn = [i for i, values in chosen(system).items() if len(values) > 1]
    return not torn or Clash(f"both prepared and aborted are chosen for {min(torn)}")


@always("AC.S6", sees=[votes, commit.decisions], label="Commit point")
def commit_point(system: System) -> Verdict:
    """No site commits before "prepared" is chosen for every participant."""
    ready = {i for i, values in chosen(system).items() if "prepared" in values}
    commits = [pid for pid, d in system.seen(commit.decisions) if d.outcome == "commit"]
    missing = {p.pid for p in system.all(Participant)} - ready
    if commits and missing:
        return Clash(f"{min(commits)} committed, and {min(missing)} is not known to be prepared")
    return True


# Quorums need only intersect (Flexible Paxos), so a change is judged by its outcomes alone.
commit_point = commit_point.assuming_majorities(agreement, unanimity)
