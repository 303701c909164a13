"""The extensions of Raft in Ongaro's thesis (2014), each as a subclass of the basic server."""

from playground.protocol import Input, Map, Message, Pid, Record, Waits, upon
from playground.protocol.display import label_as
from playground.protocol.logs import Command, Confirm, Confirmed, Slot
from playground.protocol.replies import no_reply
from protocols.replication._raft_basic import Appended, BasicServer, ElectionTimeout, Term


class Members(Record):
    """A configuration entry: the members of the cluster from this slot on."""

    servers: frozenset[Pid]


@no_reply
class AddServer(Input):
    """Add this server to the cluster."""

    server: Pid


@no_reply
class Transfer(Input):
    """Transfer leadership to this server."""

    to: Pid


@no_reply
class RemoveServer(Input):
    """Remove this server from the cluster."""

    server: Pid


# fmt: off
class Heartbeat(Message):      term: Term; read: int
class HeartbeatReply(Message): term: Term; read: int
class PreVote(Message):        term: Term; last_term: Term; last_index: Slot
class PreVoted(Message):       term: Term; granted: bool
class TimeoutNow(Message):     term: Term
# fmt: on


class ReadIndex(BasicServer):
    """Linearizable read-only queries that bypass the log (thesis, 6.4)."""

    reads: Map[int, tuple[Slot, frozenset[Pid]]] = Map()  # read index and acknowledgements

    @upon(Confirm)
    def on_confirm(self, number: int) -> None:
        """Record the commit index as the read index, and confirm leadership with heartbeats.  The
        leader must first have committed an entry of its own term (thesis, 6.4).  Until then the
        thesis delays the read; this leader ignores it.
        """
        if self.state == "leader" and self.term_at(self.commit_index) == self.term:
            self.reads |= {number: (self.commit_index, frozenset({self.pid}))}
            self.send(Heartbeat(self.term, number), to=self.others())
            self.confirm_if_acknowledged(number)
        elif self.state == "leader":
            self.explain(t"ignores read {number}: it has committed no entry of its own term yet")
        else:
            self.explain(t"ignores read {number}: it is not the leader")

    @upon(Heartbeat)
    def on_heartbeat(self, src: Pid, term: Term, read: int) -> None:
        """Acknowledge a read's heartbeat if it is from the current term."""
        self.step_down_if_stale(term)
        if term == self.term:
            self.follow(src)
            self.send(HeartbeatReply(term, read), to=src)
        else:
            self.explain(t"ignores {src}'s old term {term}: it is already in term {self.term}")

    @upon(HeartbeatReply)
    def on_heartbeat_reply(self, src: Pid, term: Term, read: int) -> None:
        """Count the acknowledgement, and confirm the read with a majority."""
        if self.state == "leader" and term == self.term and read in self.reads:
            index, followers = self.reads[read]
            self.reads |= {read: (index, followers | {src})}
            self.confirm_if_acknowledged(read)

    def confirm_if_acknowledged(self, number: int) -> None:
        index, followers = self.reads[number]
        if self.is_majority(followers):
            self.explain(t"confirms read {number}: a majority ({followers:and}) still follows it")
            self.reads = self.reads.without(number)
            self.output(Confirmed(number, index))

    def reset_leader_state(self) -> None:
        self.reads = Map()
        super().reset_leader_state()

    def __waits__(self) -> Waits:
        yield from super().__waits__()
        if self.state == "leader" and self.reads:
            yield t"lacks a majority's replies for read {min(self.reads)}, and never resends for it"


class LeadershipTransfer(BasicServer):
    """A leader passes its leadership to a chosen server (thesis, 3.10)."""

    heir: Pid | None = None  # the target of a leadership transfer

    @upon(Transfer)
    def on_transfer(self, to: Pid) -> None:
        """Start a leadership transfer: stop appending commands, and send TimeoutNow to the target
        once its log has caught up.
        """
        if self.state == "leader" and to in self.others():
            self.heir = to
            self.transfer_if_caught_up()
        else:
            self.explain(t"ignores the transfer: it takes a leader, and another member")

    def transfer_if_caught_up(self) -> None:
        if self.heir is not None and self.match_index.get(self.heir, 0) == self.last_log_index():
            self.explain(t"offers {self.heir} the leadership: that log has caught up with its own")
            self.send(TimeoutNow(self.term), to=self.heir)

    @upon(TimeoutNow)
    def on_timeout_now(self, src: Pid, term: Term) -> None:
        """Start an election without waiting for the timeout (thesis, 3.10)."""
        if term == self.term and self.state == "follower":
            self.explain(t"stands for election at once: {src} offers it the leadership")
            self.start_election()

    def is_paused(self) -> bool:
        """Return whether this leader holds back commands, so that the target can catch up."""
        return self.state == "leader" and self.heir is not None

    def after_match(self) -> None:
        self.transfer_if_caught_up()

    def after_timeout(self) -> None:
        """Abort an unfinished transfer, and append the commands that waited for it."""
        if self.is_paused():
            self.explain(t"gives up the transfer to {self.heir}: its timer has run out")
        self.heir = None
        if self.state == "leader":
            self.serve()

    def reset_leader_state(self) -> None:
        self.heir = None
        super().reset_leader_state()

    def __waits__(self) -> Waits:
        if self.is_paused() and self.waiting:
            yield t"holds back {self.waiting:and} while it transfers the leadership to {self.heir}"
        yield from super().__waits__()


class MembershipChanges(BasicServer):
    """The cluster changes by one server at a time, through entries in the log (thesis, 4.1)."""

    @upon(AddServer)
    def on_add_server(self, server: Pid) -> None:
        """Start a membership change that adds the server (thesis, 4.1)."""
        self.change_membership(self.members() | {server})

    @upon(RemoveServer)
    def on_remove_server(self, server: Pid) -> None:
        """Start a membership change that removes the server (thesis, 4.1)."""
        self.change_membership(self.members() - {server})

    def change_membership(self, servers: frozenset[Pid]) -> None:
        """Append a configuration that differs by one server, so old and new majorities overlap."""
        if self.state == "leader" and servers and self.may_change():
            self.append_commands([Members(servers)])
        elif self.state != "leader":
            self.explain(t"ignores the membership change: it is not the leader")
        elif self.is_changing():
            self.explain(t"ignores the membership change: the last one is not committed yet")
        elif servers:
            self.explain(t"ignores the membership change: it has committed nothing in its term")

    def may_change(self) -> bool:
        """Return whether a membership change may start: the previous change and an entry of the
        current term must both be committed.
        """
        return self.term_at(self.commit_index) == self.term and not self.is_changing()

    def is_changing(self) -> bool:
        open_entries = [
            self.log[i] for i in range(self.commit_index + 1, self.last_log_index() + 1)
        ]
        return any(isinstance(command, Members) for _, command in open_entries)

    def members(self) -> frozenset[Pid]:
        """Return the latest configuration in the log, whether or not it is committed."""
        changes = [command for _, command in self.log.values() if isinstance(command, Members)]
        return changes[-1].servers if changes else self.founders

    def may_be_member(self, pid: Pid) -> bool:
        """Return whether a server is a member, or a membership change is still uncommitted.

        Only then may it start an election: a server that is being removed may have the only log
        that can win (thesis, 4.2.2).  Voters do not adopt the term of any other server whose log is
        behind.  It has been removed, and would depose one leader after another.  A new member that
        is not known here yet has an up-to-date log.  This rule for voters replaces the thesis's
        minimum election timeout (4.2.3).
        """
        return pid in self.members() or self.is_changing()

    def command_at(self, index: Slot) -> Command:
        """Return an entry's command.  To the state machine, a configuration entry is a no-op."""
        _, command = self.log[index]
        return None if isinstance(command, Members) else command

    def after_commit(self) -> None:
        self.step_down_if_removed()

    def step_down_if_removed(self) -> None:
        """Step down once a configuration without this leader is committed (thesis, 4.2.2)."""
        if self.pid not in self.members() and self.may_change():
            self.explain(t"steps down: a configuration without it is committed")
            self.state, self.leader = "follower", None


class PreVoting(LeadershipTransfer):
    """Pre-vote (thesis, 9.6), and CheckQuorum (6.2): step down if no majority responds."""

    heard: bool = False  # contact with a leader since the last timeout
    answered: frozenset[Pid] = frozenset()  # followers that responded since the last timeout

    @upon(ElectionTimeout)
    def on_election_timeout(self) -> None:
        """Request pre-votes.  On a leader, step down unless a majority has responded."""
        self.set_election_timer()
        self.heir = None
        if self.state == "leader":
            self.check_quorum()
        elif self.may_campaign():
            self.explain(t"asks for pre-votes on its timeout, without raising its term")
            self.state, self.leader, self.votes = "pre-candidate", None, frozenset({self.pid})
            self.send(PreVote(self.term + 1, *self.last()), to=self.others())
            self.campaign_if_pre_voted()
        self.heard, self.answered = False, frozenset()
        self.serve()

    def check_quorum(self) -> None:
        """Step down unless a majority has responded since the last timeout."""
        if self.is_majority({self.pid, *self.answered}):
            self.explain(t"stays leader: a majority has replied since its last timeout")
        else:
            self.explain(t"steps down: no majority has replied since its last timeout")
            self.state, self.leader = "follower", None

    def has_active_leader(self) -> bool:
        """Return whether this server leads, or has had recent contact with a leader."""
        return self.heard or self.state == "leader"

    @upon(PreVote)
    def on_pre_vote(self, src: Pid, term: Term, last_term: Term, last_index: Slot) -> None:
        """Grant a pre-vote to an up-to-date log, unless a leader is active.  No state changes."""
        up_to_date = (last_term, last_index) >= self.last()
        granted = term > self.term and up_to_date and not self.has_active_leader()
        if not up_to_date:
            self.explain(t"denies {src} a pre-vote: {src} reports a log behind its own")
        elif term <= self.term:
            self.explain(t"denies {src} a pre-vote for term {term}: it has reached that term")
        elif self.state == "leader":
            self.explain(t"denies {src} a pre-vote: it is the leader itself")
        elif not granted:
            self.explain(t"denies {src} a pre-vote: its own wait for a leader has not run out")
        self.send(PreVoted(term if granted else self.term, granted), to=src)

    @upon(PreVoted)
    def on_pre_vote_reply(self, src: Pid, term: Term, granted: bool) -> None:
        """Count a granted pre-vote, or step down if a denial carries a higher term."""
        if not granted:
            self.step_down_if_stale(term)
        elif self.state == "pre-candidate" and term == self.term + 1:
            self.votes |= {src}
            self.campaign_if_pre_voted()

    def campaign_if_pre_voted(self) -> None:
        """Start an election once a majority has granted its pre-vote."""
        if self.is_majority(self.votes):
            self.explain(t"stands for election on pre-votes from {self.votes:and}, a majority")
            self.start_election()

    def follow(self, leader: Pid) -> None:
        self.heard = True
        super().follow(leader)

    @upon(Appended)
    def on_append_reply(self, src: Pid, term: Term, success: bool, match: Slot) -> None:
        """Record that the follower has responded, then handle its reply as usual."""
        if term == self.term and self.state == "leader":
            self.answered |= {src}
        super().on_append_reply(src, term, success, match)


label_as(Members, "{servers}")
label_as(PreVote, "term {term} · last #{last_index} of term {last_term}")
label_as(PreVoted, lambda m: f"term {m.term} · {'granted' if m.granted else 'denied'}")
