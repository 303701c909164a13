"""Virtual synchrony: who sees the next view has seen the same messages as all others who see it.

Promise  Processes that go on from one view to the next have delivered the same messages in between,
         so when a member crashes, those that are left agree on what it said last.  A message is
         delivered in the view in which it was sent, or by nobody.  A process that joins gets the
         state with its first view.  A message is delivered after all that its sender knew when it
         was sent (causal order), also if that one crashes; others may come in any order.
Model    That of `group_membership`.
Why      Before a view ends, all stop and hand over what others may lack (PACK).  The next view
         comes with all of that (INSTALL), and each process first delivers what it lacks itself.  So
         crashes, joins and messages seem to happen one after the other, though nobody waits for
         anybody while a view lasts.
Memory   A process keeps a copy of each message until it is stable, which means that all members
         have it.  They tell each other what they have (STAB).  If the sender crashes, somebody who
         has the message can still pass it on.
Roles    As in `group_membership`, whose change of view this is; only what is handed over is new.
         What is broadcast between two views has to wait for the next one.
Cost     n-1 messages and 1 delay for each broadcast.  Now and then n(n-1) messages tell what is
         stable.  A change of view costs as much as in `group_membership`, but its messages carry
         what is not, and the state for each process that joins.
Source   Birman and Joseph, "Exploiting Virtual Synchrony in Distributed Systems" (1987).
"""

from collections import Counter
from collections.abc import Mapping
from itertools import permutations

from playground.protocol import Ask, Clash, Layers, Map, Message, Model, Nodes, Pid, System, Timer
from playground.protocol import Verdict, always, broadcast, groups, pids, showpiece, upon
from playground.protocol.broadcast import CRASH_STOP, Broadcast, Delivered, Payload
from playground.protocol.display import Pane, as_list, as_log, label_as
from playground.protocol.groups import Vid
from protocols.groups import group_membership as membership
from protocols.groups.group_membership import NONE, Agreement, Member, Plan


# fmt: off
class MC(Message):
    vid: Vid; sender: Pid; seq: int; m: Payload; after: Map[Pid, int]  # how many of each it knew
class Stab(Message, label="STAB"): vid: Vid; have: Map[Pid, int]
class Tell(Timer):                 pass
# fmt: on


class Process(Member):
    """Delivers messages in the view to which they belong."""

    seq: int = 0  # numbers its messages in this view
    waiting: tuple[Payload, ...] = ()  # what it has to say in the next view
    have: frozenset[MC] = frozenset()  # all messages that it has delivered, and so its state
    early: frozenset[MC] = frozenset()  # those whose view, or whose turn, is still to come
    kept: frozenset[MC] = frozenset()  # those of this view that others may lack
    stable: Map[tuple[Vid, Pid, Pid], int] = Map()  # how much of each sender each member has

    @upon(Broadcast)
    def broadcast(self, m: Payload) -> None:
        """Tell all members, unless the view is about to end."""
        if self.is_open():
            self.seq += 1
            self.send(MC(self.vid, self.pid, self.seq, m, self.counts()), to=self.members)
        else:
            self.waiting += (m,)

    def is_open(self) -> bool:
        """Is it a member, and has it not handed over its messages yet?"""
        return bool(self.members) and self.promised == NONE

    @upon(MC)
    def hear(
        self, src: Pid, vid: Vid, sender: Pid, seq: int, m: Payload, after: Map[Pid, int]
    ) -> None:
        """Deliver what belongs to this view; keep what comes early, and ignore what comes late."""
        if vid > self.vid or (vid == self.vid and self.is_open()):
            self.early |= {MC(vid, sender, seq, m, after)}
            self.deliver(self.now())

    def now(self) -> frozenset[MC]:
        """What has come of this view, and is not delivered yet."""
        return frozenset(message for message in self.early if message.vid == self.vid)

    def deliver(self, messages: frozenset[MC]) -> None:
        for message in complete(self.have | messages):
            if message not in self.have:
                self.have |= {message}
                self.keep(message)
                self.output(Delivered(message.m, message.sender))
        self.early -= self.have

    # ---- when may a message be forgotten?

    def keep(self, message: MC) -> None:
        """Others may lack it, until they say that they have it."""
        self.kept |= {message}
        self.set_timer(Tell())

    @upon(Tell)
    def tell(self) -> None:
        if self.is_open():
            self.send(Stab(self.vid, self.counts()), to=self.members)

    def counts(self) -> Map[Pid, int]:
        """How many messages of each sender it has in this view."""
        return Map(Counter(mc.sender for mc in sorted(self.have, key=repr) if mc.vid == self.vid))

    @upon(Stab)
    def forget(self, src: Pid, vid: Vid, have: Map[Pid, int]) -> None:
        """What all members have is stable."""
        for sender, seq in have.items():
            known = self.stable.get((vid, src, sender), 0)
            self.stable |= {(vid, src, sender): max(seq, known)}
        self.kept = frozenset(message for message in self.kept if not self.is_stable(message))

    def is_stable(self, message: MC) -> bool:
        vid, sender = message.vid, message.sender
        return all(self.stable.get((vid, p, sender), 0) >= message.seq for p in self.members)

    # ---- from one view to the next

    def held(self) -> frozenset[MC]:
        return self.kept | self.now()

    def fill(self) -> frozenset[MC]:
        """All that anybody may lack.  New members lack everything."""
        lacking = frozenset().union(*(pack.held or () for pack in self.packs.values()))
        return lacking | self.have if {*self.target} - {*self.members} else lacking

    def finish(self, plan: Plan) -> None:
        """Deliver what you lack.  For a new member it is the state, and no news."""
        if self.members:
            self.deliver(plan[1])
        else:
            self.have = frozenset(complete(plan[1]))

    def begin(self) -> None:
        """All have what was said in the old view.  Now it is time for what came early, and for what
        had to wait."""
        self.seq, self.kept = 0, frozenset()
        self.early = frozenset(message for message in self.early if message.vid >= self.vid)
        self.stable = Map((key, seq) for key, seq in self.stable.items() if key[0] >= self.vid)
        if self.members:
            self.deliver(self.now())
            waiting, self.waiting = self.waiting, ()
            for m in waiting:
                self.broadcast(m)

    def __pane__(self) -> Pane:
        causal = sorted(self.have, key=lambda mc: (mc.vid, sum(mc.after.values()), mc.sender))
        pane = super().__pane__()
        pane = pane.plus(
            delivered=as_log(mc.m for mc in causal),
            held=as_list([*self.waiting, *(mc.m for mc in self.early)]),
        )
        return pane.only("view", "delivered", "held", "suspects", "change")


def complete(messages: frozenset[MC]) -> list[MC]:
    """Those that can be delivered, each after all that its sender knew."""
    found, waiting = list[MC](), sorted(messages, key=lambda mc: (mc.vid, mc.sender, mc.seq))
    count = Counter[tuple[Vid, Pid]]()
    while ready := [mc for mc in waiting if is_next(mc, count)]:
        found += ready
        count.update((mc.vid, mc.sender) for mc in ready)
        waiting = [mc for mc in waiting if mc not in ready]
    return found


def is_next(mc: MC, count: Mapping[tuple[Vid, Pid], int]) -> bool:
    known = all(count[mc.vid, pid] >= seq for pid, seq in mc.after.items())
    return known and count[mc.vid, mc.sender] == mc.seq - 1


label_as(MC, "{m} · view {vid} · id {sender}.{seq}")
label_as(Stab, "view {vid} · has {have}")


def setup(
    n: int = 3,
    first: int | None = None,
    agreement: Agreement = "majority",
    detector: Layers = Layers("detectors/scripted"),
) -> Nodes:
    """Processes p1.. pn, of which the first ones are members from the beginning: 3, if there are so
    many."""
    members = membership.founders(n, first)
    return [Process(pid, pids("p", n), members, agreement, detector[pid]) for pid in pids("p", n)]


def model(nodes: Nodes) -> Model:
    return membership.model(nodes)


def workload(nodes: Nodes) -> list[Ask]:
    """Two messages, and those that are no members join."""
    asks = [("p1", Broadcast("a")), (nodes[:2][-1].pid, Broadcast("b"))]
    return [*asks, *membership.workload(nodes)]


integrity = broadcast.integrity
same_members = groups.same_members
one_after_the_other = groups.one_after_the_other
self_inclusion = groups.self_inclusion
majority_goes_on = groups.majority_goes_on
same_messages = groups.same_messages
same_view = groups.same_view
causal_order = groups.causal_order
settled = groups.settled
validity = broadcast.validity.unless("suspicion")  # an excluded process delivers nothing
views = groups.views


@always("VS.S5", needs=CRASH_STOP)
def kept_while_lacking(system: System) -> Verdict:
    """A member that has a message keeps a copy as long as another member lacks it."""
    for one, other in permutations(system.up(Process), 2):
        if one.vid == other.vid and other.pid in one.members and other.members:
            for message in sorted(one.have - one.kept - other.have - other.early, key=repr):
                if message.vid == one.vid:
                    return Clash(f"{one.pid} has forgotten {message.m}, which {other.pid} lacks")
    return True


@showpiece(("p1", Broadcast("a")))
def one_has_it(system: System) -> Verdict:
    """One of the others has the message, and the other one has not."""
    return len({process.have for process in system.up(Process) if process.pid != "p1"}) > 1
