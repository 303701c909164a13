"""Multi-Paxos: a log of commands, and one leader that needs no permission for each of them.

Promise  All servers write the same commands to the same slots, and each of them learns the slots in
         order.  A slot that is decided stays so, whoever leads and whoever crashes.  It is not
         promised that a command is committed only once: one that is submitted again, or passed on
         to a new leader, may get two slots.
Model    Asynchronous.  Messages are lost, delayed, reordered and duplicated.  Servers crash, and
         come back with what they wrote to disk.  Nobody lies.  For progress, a majority has to be
         up, and Omega has to name one leader that is.
Why      Every slot is an instance of consensus.  Its first phase (READ, GATHER) does not speak of
         commands, so one READ serves for all slots at once, those to come included.  What a new
         leader hears of may be chosen already, so it imposes that again.  Where it hears of
         nothing below the last slot in use, nothing is chosen: such a hole gets a no-op, as nobody
         can go on before it is filled.
Roles    p1, p2, .. accept, learn, and follow whom `omega` names: you say who that is, unless you
         put a detector there.  `Submit` gives a server a command, which it passes on to the leader.
         `Retry` repeats what got no answer; if a ballot was refused, the leader bids higher.
Limits   An idle leader does not notice a higher ballot.  If it missed what a rival committed, it
         catches up with the next command.
Cost     For each command 3(n-1) messages, or 2(n-1) without DECIDE; 2 delays until the leader
         knows, and 1 disk write at each server.  A change of leader takes 2(n-1) messages and 2
         delays, and 3(n-1) messages for each slot that was still open.
Source   Lamport, "The Part-Time Parliament" (1998) and "Paxos Made Simple" (2001), section 3;
         "Fault-Tolerant Distributed Services and Paxos" (lecture, INF346, 2015), whose names the
         messages have.
"""

from typing import Annotated, Literal

from playground.protocol import Ask, Clash, Instant, Layers, Map, Message, Model, Nodes, Pid, Role
from playground.protocol import System, Timer, Verdict, always, between, ever, layer, logs, majority
from playground.protocol import pids, ranked, showpiece, stable, upon
from playground.protocol.detector import Appoint, Leader
from playground.protocol.display import (
    Listing,
    OnDisk,
    Pane,
    as_list,
    as_log,
    describe,
    label_as,
    tally,
)
from playground.protocol.logs import Command, Committed, Slot, Submit
from playground.protocol.pictures import Table, picture
from playground.protocol.roles import stack

Round = Annotated[int, ranked]
Ballot = tuple[Round, Pid]  # ordered, and no two leaders share one
Vote = tuple[Ballot, Command]
Phase = Literal["following", "reading", "leading"]

NONE: Ballot = (0, "none")  # below all ballots


# fmt: off
class Forward(Message, label="FORWARD"): command: Command
class Read(Message,    label="READ"):    ballot: Ballot; start: Slot
class Gather(Message,  label="GATHER"):  ballot: Ballot; votes: Map[Slot, Vote]
class Impose(Message,  label="IMPOSE"):  ballot: Ballot; slot: Slot; command: Command
class Ack(Message,     label="ACK"):     ballot: Ballot; slot: Slot
class Abort(Message,   label="ABORT"):   ballot: Ballot; seen: Ballot
class Decide(Message,  label="DECIDE"):  slot: Slot; command: Command
class Learn(Message,   label="LEARN"):   slot: Slot
class Retry(Timer):                      pass
# fmt: on


class Server(Role):
    """Accepts and learns; and leads, if Omega says so."""

    servers: tuple[Pid, ...]
    window: int  # how many slots may be open at once; 0: any number
    patience: Instant  # how long to wait for answers, where there is time
    omega: Role = layer()
    round: Round = stable(0)  # the highest that it used or heard of
    promised: Ballot = stable(NONE)  # for all slots
    votes: Map[Slot, Vote] = stable(Map())  # what it accepted last
    log: Map[Slot, Command] = Map()  # what is decided, as far as it knows
    done: Slot = 0  # so many slots are passed on to the layer above
    leader: Pid | None = None
    phase: Phase = "following"
    ballot: Ballot = NONE
    gathered: Map[Pid, Map[Slot, Vote]] = Map()
    imposed: Map[Slot, Command] = Map()  # and not decided yet
    acks: Map[Slot, frozenset[Pid]] = Map()
    waiting: tuple[Command, ...] = ()  # for a slot

    def others(self) -> list[Pid]:
        return [pid for pid in self.servers if pid != self.pid]

    def acceptors(self, slot: Slot) -> tuple[Pid, ...]:
        """Those whose votes count there: here always all."""
        return self.servers

    @upon(Submit)
    def submit(self, command: Command) -> None:
        """Whoever does not lead passes it on."""
        self.queue(command)
        self.serve()

    @upon(Forward)
    def take(self, src: Pid, command: Command) -> None:
        """Somebody believes that we lead; if we do not yet, the command has to wait."""
        self.queue(command)
        if self.phase == "leading":
            self.serve()

    def queue(self, command: Command) -> None:
        """What is under way already needs no second slot."""
        imposed = self.phase == "leading" and command in self.imposed.values()
        if not imposed and command not in self.waiting:
            self.waiting += (command,)

    def serve(self) -> None:
        """Give each command that waits a slot of its own, or pass it on to the leader."""
        if self.phase == "leading":
            for command in self.waiting:
                if not self.is_full():
                    self.impose(self.next_slot(), command)
        elif self.leader is not None and self.leader != self.pid:
            for command in self.waiting:
                self.send(Forward(command), to=self.leader)
            self.waiting = ()

    def next_slot(self) -> Slot:
        return 1 + max((*self.log, *self.imposed), default=0)

    def is_full(self) -> bool:
        return 0 < self.window <= len(self.imposed)

    @upon(Leader)
    def follow(self, who: Pid) -> None:
        """Omega has changed its mind."""
        self.leader, self.phase = who, "following"
        if who == self.pid:
            self.lead()
        else:
            self.serve()

    def lead(self) -> None:
        """Ask everybody to obey no older leader in any slot, and to say what it has accepted."""
        self.round += 1
        self.ballot = (self.round, self.pid)
        self.phase, self.gathered = "reading", Map()
        self.imposed, self.acks = Map(), Map()
        self.send(Read(self.ballot, self.done + 1), to=self.servers)
        self.set_timer(Retry(), after=self.patience)

    @upon(Read)
    def read(self, src: Pid, ballot: Ballot, start: Slot) -> None:
        """One promise for all slots, those to come included."""
        if ballot >= self.promised:
            self.promised = ballot
            votes = Map((slot, vote) for slot, vote in self.votes.items() if slot >= start)
            self.send(Gather(ballot, votes), to=src)
        else:
            self.send(Abort(ballot, self.promised), to=src)

    @upon(Gather)
    def gather(self, src: Pid, ballot: Ballot, votes: Map[Slot, Vote]) -> None:
        """With the promises of a majority, finish what others have begun, and then lead."""
        if ballot != self.ballot or self.phase != "reading":
            return
        self.gathered |= {src: votes}
        if len(self.gathered) >= majority(self.servers):
            self.phase = "leading"
            self.finish_old_slots()
            self.gathered = Map()
            self.serve()

    def finish_old_slots(self) -> None:
        """Impose again what may be chosen: of each slot, the command of the highest ballot.  Where
        nobody has accepted anything, nothing is chosen: fill the hole with a no-op."""
        newest = self.newest_votes()
        for slot in range(self.done + 1, max(newest, default=0) + 1):
            _, command = newest.get(slot, (NONE, None))
            self.impose(slot, command)

    def newest_votes(self) -> dict[Slot, Vote]:
        newest: dict[Slot, Vote] = {}
        for votes in self.gathered.values():
            for slot, vote in votes.items():
                newest[slot] = max(newest.get(slot, vote), vote, key=lambda v: v[0])
        return newest

    def impose(self, slot: Slot, command: Command) -> None:
        self.waiting = tuple(other for other in self.waiting if other != command)
        self.imposed |= {slot: command}
        self.acks |= {slot: frozenset()}
        self.send(Impose(self.ballot, slot, command), to=self.acceptors(slot))

    @upon(Impose)
    def accept(self, src: Pid, ballot: Ballot, slot: Slot, command: Command) -> None:
        """Accept it, unless a newer leader has a promise."""
        if ballot >= self.promised:
            self.promised = ballot
            self.votes |= {slot: (ballot, command)}
            self.send(Ack(ballot, slot), to=src)
        else:
            self.send(Abort(ballot, self.promised), to=src)

    @upon(Ack)
    def count(self, src: Pid, ballot: Ballot, slot: Slot) -> None:
        """When a majority has accepted it in this ballot, the slot is decided: tell everybody."""
        if ballot != self.ballot or self.phase != "leading" or slot not in self.imposed:
            return
        self.acks |= {slot: self.acks[slot] | {src}}
        if len(self.acks[slot]) >= majority(self.acceptors(slot)):
            command = self.imposed[slot]
            self.imposed, self.acks = self.imposed.without(slot), self.acks.without(slot)
            self.send(Decide(slot, command), to=self.servers)

    @upon(Decide)
    def learn(self, src: Pid, slot: Slot, command: Command) -> None:
        """Pass on all slots up to the first gap.  If there is one, ask who has shown it to you."""
        self.log |= {slot: command}
        while self.done + 1 in self.log:
            self.done += 1
            self.output(Committed(self.done, self.log[self.done]))
        if max(self.log) > self.done and src != self.pid:
            self.send(Learn(self.done + 1), to=src)
        self.serve()

    @upon(Learn)
    def teach(self, src: Pid, slot: Slot) -> None:
        if slot in self.log:
            self.send(Decide(slot, self.log[slot]), to=src)

    @upon(Abort)
    def step_down(self, src: Pid, ballot: Ballot, seen: Ballot) -> None:
        """There is a newer leader, to whom you pass on what is not decided yet.  If Omega still
        names you, keep it, and bid higher when it is time."""
        if ballot == self.ballot:
            self.round = max(self.round, seen[0])
            self.phase = "following"
            self.waiting, self.imposed = (*self.undecided(), *self.waiting), Map()
            self.serve()

    def undecided(self) -> list[Command]:
        """The commands that it has imposed, as far as it does not know that they are chosen."""
        return [c for slot, c in self.imposed.items() if c not in (None, self.log.get(slot))]

    def is_caught_up(self, slot: Slot) -> bool:
        proposing = self.phase == "leading" and self.undecided()
        return self.done >= slot and not (self.waiting or proposing)

    @upon(Retry)
    def retry(self) -> None:
        """As long as you are to lead: bid again if you were refused, else repeat yourself."""
        if self.leader == self.pid:
            if self.phase == "following":
                self.lead()
            else:
                self.repeat()
            self.set_timer(Retry(), after=self.patience)

    def repeat(self) -> None:
        """Say again what got no answer; and the last decision, which shows the others whether they
        have missed any."""
        if self.phase == "reading":
            self.send(Read(self.ballot, self.done + 1), to=set(self.servers) - set(self.gathered))
        for slot, command in self.imposed.items():
            missing = set(self.acceptors(slot)) - self.acks[slot]
            self.send(Impose(self.ballot, slot, command), to=missing)
        if self.done:
            self.send(Decide(self.done, self.log[self.done]), to=self.others())

    def __pane__(self) -> Pane:
        quorum = ""
        if self.phase == "reading":
            quorum = tally(self.gathered, majority(self.acceptors(self.done + 1)))
        elif self.phase == "leading" and self.imposed:
            slot = min(self.imposed)
            quorum = f"{tally(self.acks.get(slot, ()), majority(self.acceptors(slot)))} for #{slot}"
        following = f"follows {self.leader}" if self.leader not in (None, self.pid) else "follower"
        status = {"leading": "leader", "reading": "candidate"}.get(self.phase, following)

        def entry(slot: Slot) -> str:
            gap = slot > 1 and slot - 1 not in self.log
            return f"#{slot}:" * gap + logs.command_label(self.log[slot])

        return Pane(
            status,
            leads=self.phase == "leading",
            log=as_log(self.log, entry),
            accepted=OnDisk(_accepted(self.votes.without(*self.log)), "votes"),
            promised=self.promised,
            quorum=quorum,
            queued=as_list(self.waiting, logs.command_label),
        )


class Founder(Server):
    """Owns the lowest ballot of all, below which nothing can have been accepted."""

    def lead(self) -> None:
        """So that ballot needs no READ; every later one does."""
        if self.round:
            super().lead()
        else:
            self.round, self.ballot, self.phase = 1, (1, self.pid), "leading"
            self.set_timer(Retry(), after=self.patience)
            self.serve()


def _accepted(votes: Map[Slot, Vote]) -> Listing:
    return as_log(votes, lambda slot: f"#{slot}:{logs.command_label(votes[slot][1])}")


label_as(Read, "{ballot} · from #{start}")
label_as(Gather, lambda m: f"{describe(m.ballot)} · accepted {_accepted(m.votes)}")
label_as(Impose, lambda m: f"{describe(m.ballot)} · #{m.slot} {logs.command_label(m.command)}")
label_as(Ack, "{ballot} · #{slot}")
label_as(Abort, "{ballot} · seen {seen}")
label_as(Decide, lambda m: f"#{m.slot} {logs.command_label(m.command)}")
label_as(Learn, "#{slot}")


def setup(
    n: int = 3,
    omega: Layers = Layers("detectors/scripted"),
    window: int = 0,
    patience: Instant = Instant(20),
    skip_first_read: bool = False,
) -> Nodes:
    """Servers p1.. over a detector that names a leader, which opens at most `window` slots at once,
    or as many as it likes.  With `skip_first_read`, p1 imposes at once in its first ballot."""
    if patience < 0:
        raise ValueError("patience must not be negative")
    if n < 1 or window < 0:
        raise ValueError("a log needs at least one server, and a window of 0 or more slots")
    p = pids("p", n)
    return [
        (Founder if skip_first_read and pid == p[0] else Server)(pid, p, window, patience, oracle)
        for pid, oracle in zip(p, omega.values(), strict=True)
    ]


def model(nodes: Nodes) -> Model:
    """A minority of the servers may be down at once; any number, as far as safety goes."""
    return Model(links=("lossy", "duplicating", "reordering"), crashes=(len(nodes) - 1) // 2)


def workload(nodes: Nodes) -> list[Ask]:
    """If Omega has to be told whom to name, it is p1."""
    told = [node.pid for node in nodes if any(Appoint in part.handlers for _, part in stack(node))]
    asks = [("p1", Submit("A")), (nodes[:2][-1].pid, Submit("B"))]
    return [*((pid, Appoint("p1")) for pid in told), *asks]


def forgeries(nodes: Nodes) -> list[tuple[Pid, Pid, Message]]:
    """What a stranger may say: that p1 imposes something in its first ballot, or that a slot is
    decided."""
    others = [node.pid for node in nodes][1:]
    strange: tuple[Message, ...] = (Impose((1, "p1"), 1, "Z"), Decide(1, "Z"))
    return [("p1", pid, message) for pid in others for message in strange]


votes = ever(Server, "votes")

same_log = logs.same_log.known_as("MP.S2")
validity = logs.validity
no_gaps = logs.no_gaps
committed = logs.progress(Server, caught_up=Server.is_caught_up)


@picture(sees=[logs.commits])
def logs_by_slot(system: System) -> Table:
    """The log of each server: ✓ committed, ? open, with the ballot that it accepted."""
    servers = system.all(Server)
    known = {
        s.pid: {i: f"{logs.command_label(c)} ({n},{by})" for i, ((n, by), c) in s.votes.items()}
        | {**s.log}
        for s in servers
    }
    table = logs.by_slot(known, {s.pid: s.done for s in servers})
    return logs.of_servers(system, table, [s.pid for s in servers if s.phase == "leading"])


def chosen(system: System) -> dict[Slot, set[Command]]:
    """What a majority accepted in one ballot, now or ever, slot by slot."""
    voters: dict[tuple[Slot, Vote], set[Pid]] = {}
    for pid, accepted in system.seen(votes):
        for slot, vote in accepted.items():
            voters.setdefault((slot, vote), set()).add(pid)
    found: dict[Slot, set[Command]] = {}
    for (slot, (_, command)), who in voters.items():
        if len(who) >= majority(system.all(Server)):
            found.setdefault(slot, set()).add(command)
    return found


@always("MP.S1", sees=[votes])
def one_command_per_slot(system: System) -> Verdict:
    """At most one command is ever chosen in a slot, though nobody may know it yet."""
    for slot, commands in sorted(chosen(system).items()):
        if len(commands) > 1:
            told = " and ".join(sorted(map(logs.said, commands)))
            return Clash(f"{told} are both chosen in slot {slot}")
    return True


@always("MP.S3", sees=[votes, logs.commits])
def only_chosen(system: System) -> Verdict:
    """Only what a majority has accepted in one ballot is committed."""
    known = chosen(system)
    for pid, (slot, command) in sorted(system.seen(logs.commits), key=repr):
        if command not in known.get(slot, ()):
            return Clash(f"{pid} commits {logs.said(command)} in slot {slot}, which is not chosen")
    return True


@between("MP.S4")
def promises_kept(before: System, after: System) -> Verdict:
    """A promise never gets lower, and nothing is accepted below it, in any slot."""
    for old, new in zip(before.all(Server), after.all(Server), strict=True):
        if new.promised < old.promised:
            return Clash(f"{new.pid} forgot its promise to {old.promised}")
        for slot, (ballot, _) in new.votes.items():
            if new.votes[slot] != old.votes.get(slot) and ballot < old.promised:
                return Clash(f"{new.pid} obeys {ballot} but has promised {old.promised}")
    return True


@showpiece(("p1", Appoint("p1")), ("p2", Appoint("p2")), ("p1", Submit("A")), ("p1", Submit("B")))
def hole(system: System) -> Verdict:
    """A new leader has found a hole in the log, and fills it with a no-op."""
    return any(None in server.imposed.values() for server in system.up(Server))


@showpiece(("p1", Appoint("p1")), ("p2", Appoint("p2")))
def two_leaders(system: System) -> Verdict:
    """Two leaders at once: each has the promises of a majority, but one of them has lost it
    since."""
    return sum(server.phase == "leading" for server in system.up(Server)) > 1
