"""Group membership: all members see the same views, though they can only guess who has crashed.

Promise  All processes that install view 7 install it with the same members.  Each view has more
         than half of the members of the one before, so there are never two groups.  If the detector
         makes no more mistakes in the end, the last view has all members that are up, and no other.
         A process that was suspected by mistake may find itself excluded, and can join again.  A
         group may shrink until one crash stops it: of two members, both are needed.
Model    Asynchronous.  Links delay, reorder and duplicate, but do not lose.  A minority of the
         members crash, and do not come back.  The detector may be wrong.  Nobody lies.
Why      The next view is a matter of consensus among the members of the present one.  Whoever leads
         to it asks all new members first (PROPOSE, PACK), and one of them reports what an earlier
         leader may have settled.  That is phase 1 of Paxos; ACCEPT and ACCEPTED are phase 2.
Roles    p1, p2, .. are members, and the `others` may join.  The first member that does not suspect
         those before it leads.  With agreement=coordinator it installs the view without phase 2:
         faster, but if it crashes then, the next leader may make another view of the same number.
Cost     5(m-1) messages and 5 delays for a view of m members after a crash, with
         agreement=coordinator 3(m-1) and 3; and one more to each process that is excluded.  Each
         process that joins adds n-1 requests and 1 delay, and has no say yet, which saves 2.
Source   Ricciardi and Birman, "Using Process Groups to Implement Failure Detection in Asynchronous
         Environments" (1991), with the rules of Paxos for the change of leaders.
"""

from typing import Annotated, Any, Literal

from playground.protocol import Ask, Layers, Map, Message, Model, Nodes, Pid, Role, System
from playground.protocol import Timer, Verdict, groups, layer, majority, pids, ranked, showpiece
from playground.protocol import upon
from playground.protocol.detector import Accuse, Suspect, Trust
from playground.protocol.display import Pane, as_list, describe, label_as, phrase, tally
from playground.protocol.groups import Excluded, Installed, Join, Leave, Vid

Count = Annotated[int, ranked]
Attempt = tuple[Count, Pid]  # ordered, and no two leaders share one
Plan = tuple[tuple[Pid, ...], Any]  # the next members, and what they have to do before
Vote = tuple[Attempt, Plan]  # what a member has accepted, and in which attempt
Agreement = Literal["majority", "coordinator"]


# fmt: off
class Request(Message,  label="JOIN"):     pass
class Goodbye(Message,  label="LEAVE"):    pass
class Install(Message,  label="INSTALL"):  vid: Vid; plan: Plan
class Propose(Message,  label="PROPOSE"):  vid: Vid; n: Attempt; last: Plan
class Pack(Message,     label="PACK"):     vid: Vid; n: Attempt; accepted: Vote | None; held: Any
class Accept(Message,   label="ACCEPT"):   vid: Vid; n: Attempt; plan: Plan
class Accepted(Message, label="ACCEPTED"): vid: Vid; n: Attempt
class Refused(Message,  label="REFUSED"):  vid: Vid; seen: Attempt
class Retry(Timer):                        pass
# fmt: on

NONE: Attempt = (0, "")
NOTHING: Plan = ((), None)


class Member(Role):
    """Leads to the next view, or follows."""

    all: tuple[Pid, ...]  # whoever may be a member at some time
    first: tuple[Pid, ...]  # the members of view 1
    agreement: Agreement
    detector: Role = layer()
    vid: Vid = 0  # 0: it was never a member
    last: Plan = NOTHING  # how its view came about
    suspected: frozenset[Pid] = frozenset()
    joining: frozenset[Pid] = frozenset()
    leaving: frozenset[Pid] = frozenset()
    promised: Attempt = NONE  # the highest attempt to make the next view
    accepted: Vote | None = None
    target: tuple[Pid, ...] = ()  # the members that it proposes
    packs: Map[Pid, Pack] = Map()
    accepts: frozenset[Pid] = frozenset()

    @property
    def members(self) -> tuple[Pid, ...]:
        return self.last[0]

    def start(self) -> None:
        if self.pid in self.first:
            self.vid, self.last = 1, (self.first, None)
            self.output(Installed(1, self.first))

    @upon(Suspect)
    def suspect(self, who: Pid) -> None:
        self.suspected |= {who} - {self.pid}
        self.look()

    @upon(Trust)
    def trust(self, who: Pid) -> None:
        self.suspected -= {who}
        self.look()

    @upon(Join)
    def join(self) -> None:
        if self.pid not in self.members:
            self.send(Request(), to={*self.all} - {self.pid})

    @upon(Request)
    def admit(self, src: Pid) -> None:
        self.joining |= {src}
        self.look()

    @upon(Leave)
    def leave(self) -> None:
        self.send(Goodbye(), to=self.members)

    @upon(Goodbye)
    def release(self, src: Pid) -> None:
        self.leaving |= {src}
        self.look()

    def wanted(self) -> tuple[Pid, ...]:
        """Who should be a member: first those that are, in their order, then new ones.  Nobody
        may leave if too few would go on."""
        out = self.suspected | self.leaving
        if not self.enough({*self.members} - out):
            out = self.suspected
        new = sorted(self.joining - {*self.members} - self.suspected)
        return (*(pid for pid in self.members if pid not in out), *new)

    @upon(Retry)
    def look(self) -> None:
        """Lead to the next view if it is your turn, and if enough of the present one go on.  An
        attempt that waits for a suspect is repeated even if the members stay the same, because
        those that have answered it wait for a new view."""
        up = [pid for pid in self.members if pid not in self.suspected]
        wanted = self.wanted()
        due = up[:1] == [self.pid] and wanted not in (self.members, self.target)
        stalled = self.suspected & ({*self.target} - {*self.packs})
        if (due or stalled) and self.enough({*wanted} & {*self.members}):
            self.target, self.packs, self.accepts = wanted, Map(), frozenset()
            attempt = (self.promised[0] + 1, self.pid)
            self.send(Propose(self.vid + 1, attempt, self.last), to={*wanted, self.pid})

    def enough(self, pids: set[Pid] | frozenset[Pid]) -> bool:
        return len(pids) >= majority(self.members)

    @upon(Propose)
    def follow(self, src: Pid, vid: Vid, n: Attempt, last: Plan) -> None:
        """Follow the newest attempt, and tell what you know.  If you have missed the last view, it
        is in the proposal; if the leader has missed it, tell it."""
        if vid >= self.vid + 2 and self.pid in last[0]:
            self.install(src, vid - 1, last)
        if self.pid not in self.members:
            self.send(Pack(vid, n, None, None), to=src)  # it has no say yet
        elif vid == self.vid:
            self.send(Install(vid, self.last), to=src)
        elif vid == self.vid + 1 and n > self.promised:
            self.promise(src, n)
        elif vid == self.vid + 1 and n < self.promised:
            self.send(Refused(vid, self.promised), to=src)

    def promise(self, leader: Pid, n: Attempt) -> None:
        self.promised = n
        self.target = self.target if leader == self.pid else ()
        self.send(Pack(self.vid + 1, n, self.accepted, self.held()), to=leader)
        if leader in self.suspected:
            self.set_timer(Retry())  # if it has crashed, nobody will say so again

    @upon(Pack)
    def collect(self, src: Pid, vid: Vid, n: Attempt, accepted: Vote | None, held: Any) -> None:
        """When all have answered: what may be settled already goes before your own plan."""
        if (vid, n) != (self.vid + 1, self.promised) or n[1] != self.pid or src in self.packs:
            return
        self.packs |= {src: Pack(vid, n, accepted, held)}
        if {*self.packs} == {*self.target, self.pid}:
            known = [pack.accepted for pack in self.packs.values() if pack.accepted]
            plan = max(known)[1] if known else (self.target, self.fill())
            if self.agreement == "majority":
                self.send(Accept(vid, n, plan), to={*self.members} & {*self.packs})
            else:
                self.send(Install(vid, plan), to={*self.members, *plan[0]})

    @upon(Accept)
    def accept(self, src: Pid, vid: Vid, n: Attempt, plan: Plan) -> None:
        if vid == self.vid + 1 and n >= self.promised:
            self.promised, self.accepted = n, (n, plan)
            self.send(Accepted(vid, n), to=src)
        elif vid == self.vid + 1:
            self.send(Refused(vid, self.promised), to=src)

    @upon(Refused)
    def give_up(self, src: Pid, vid: Vid, seen: Attempt) -> None:
        """Somebody else leads, or did.  See later whether it is still your turn."""
        if vid == self.vid + 1 and seen > self.promised:
            self.promised, self.target = seen, ()
            self.set_timer(Retry())

    @upon(Accepted)
    def succeed(self, src: Pid, vid: Vid, n: Attempt) -> None:
        """More than half of the old members have accepted it: nothing else can be settled now."""
        if (vid, n) == (self.vid + 1, self.promised) and self.accepted and src not in self.accepts:
            self.accepts |= {src}
            if self.enough(self.accepts):
                plan = self.accepted[1]
                self.send(Install(vid, plan), to={*self.members, *plan[0]})

    @upon(Install)
    def install(self, src: Pid, vid: Vid, plan: Plan) -> None:
        """The next view; or you are not in it.  If another one has led to it, its first member
        passes it on: the leader may have left, or crashed before it had told all."""
        if vid <= self.vid or (self.pid in self.members and vid != self.vid + 1):
            return
        if self.pid in self.members or self.pid in plan[0]:
            self.finish(plan)
            self.vid, self.last = vid, plan if self.pid in plan[0] else NOTHING
            self.promised, self.accepted, self.target = NONE, None, ()
            self.joining, self.leaving = self.joining - {*plan[0]}, self.leaving & {*plan[0]}
            self.output(Installed(vid, plan[0]) if self.members else Excluded())
            if self.members[:1] == (self.pid,) and src != self.pid:
                self.send(Install(vid, plan), to={*self.members} - {self.pid})
            self.begin()
            self.look()

    def held(self) -> Any:
        """What a member hands over before the view ends."""
        return None

    def fill(self) -> Any:
        """What all have to do before the next view, by what they have handed over."""
        return None

    def finish(self, plan: Plan) -> None:
        """End the old view."""

    def begin(self) -> None:
        """Begin the new one."""

    def __pane__(self) -> Pane:
        trusted = [pid for pid in self.members if pid not in self.suspected]
        role = "leader" if trusted[:1] == [self.pid] else "member"
        if not self.members:
            role = "excluded" if self.vid else "not a member"
        elif not self.enough({*trusted}):
            role = "minority"
        change = f"led by {self.promised[1]}" if self.promised != NONE else ""
        if self.target and self.accepts:
            change = f"{tally(self.accepts, majority(self.members))} accepts"
        elif self.target:
            change = f"{tally(self.packs, len({*self.target, self.pid}))} acks"
        return Pane(
            phrase(role, self.members and f"view {self.vid}"),
            leads=role == "leader",
            view=as_list(self.members),
            suspects=as_list(self.suspected),
            change=change,
        )


def founders(n: int, first: int | None) -> tuple[Pid, ...]:
    """The members of view 1."""
    first = min(n, 3) if first is None else first
    if not 1 <= first <= n:
        raise ValueError(f"the first members are 1 to {n} of the n = {n} processes")
    return pids("p", first)


label_as(Install, "view {vid} · {plan[0]}")
label_as(Propose, "view {vid} · attempt {n}")
label_as(Accepted, "view {vid} · attempt {n}")
label_as(
    Pack,
    lambda m: phrase(
        f"view {m.vid}",
        f"attempt {describe(m.n)}",
        m.accepted and f"accepted {describe(m.accepted[1][0])}",
        m.held and f"{len(m.held)} unstable",
    ),
)
label_as(Accept, "view {vid} · {plan[0]} · attempt {n}")
label_as(Refused, "view {vid} · seen {seen}")


def setup(
    n: int = 4,
    first: int | None = None,
    agreement: Agreement = "majority",
    detector: Layers = Layers("detectors/scripted"),
) -> Nodes:
    """Processes p1.. pn, of which the first ones are members from the beginning: 3, if there are so
    many."""
    members = founders(n, first)
    return [Member(pid, pids("p", n), members, agreement, detector[pid]) for pid in pids("p", n)]


def model(nodes: Nodes) -> Model:
    """A minority of the members may be down."""
    members = [node for node in nodes if isinstance(node, Member)]
    hasty = any(member.agreement == "coordinator" for member in members)
    return Model(
        links=("duplicating", "reordering"),
        crashes=(len(members[0].first) - 1) // 2,
        recovery=False,
        gives_up=("same_members",) if hasty else (),
    )


def workload(nodes: Nodes) -> list[Ask]:
    """Those that are no members join."""
    members = [node for node in nodes if isinstance(node, Member)]
    return [(node.pid, Join()) for node in members if node.pid not in node.first]


same_members = groups.same_members
one_after_the_other = groups.one_after_the_other
self_inclusion = groups.self_inclusion
majority_goes_on = groups.majority_goes_on
settled = groups.settled
views = groups.views


@showpiece(("p2", Accuse("p1")))
def two_leaders(system: System) -> Verdict:
    """p1 is up, and p2 leads to a view without it."""
    return any(member.target and "p1" not in member.target for member in system.up(Member))
