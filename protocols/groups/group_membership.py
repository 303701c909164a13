"""Group membership: an agreed sequence of views despite unreliable failure detection.

Promise  All processes that install view 7 install it with the same members. Each view contains a
         majority of the previous one (primary partition), so there is no split brain. If the
         detector eventually stops making mistakes, the last view contains exactly the members that
         are up. A falsely suspected process may be excluded, and can rejoin. A group may shrink
         until one crash blocks it: a view of two needs both members.
Model    Asynchronous. Links delay, reorder and duplicate messages, but do not lose them. A minority
         of the members may crash permanently. The failure detector may be wrong. No process is
         Byzantine.
Why      Each view change is a consensus among the members of the current view. The leader first
         queries all members of the new view (PROPOSE, PACK), and one of them reports any view that
         an earlier leader may have chosen. That is phase 1 of Paxos; ACCEPT and ACCEPTED are phase
         2.
Roles    p1, p2, .. are members, and the `others` may join. A member leads if it suspects all
         members before it in the view. With agreement=coordinator, it installs the view without
         phase 2. That is faster, but if it then crashes, the next leader may install a different
         view with the same number.
Cost     After a crash, a view of m members takes 5(m-1) messages and 5 delays, or 3(m-1) and 3 with
         agreement=coordinator, plus one message to each excluded process. Each joining process adds
         n-1 requests and 1 delay, and saves 2 messages because it has no vote yet.
Source   Ricciardi and Birman, "Using Process Groups to Implement Failure Detection in Asynchronous
         Environments" (1991), with the rules of Paxos for changing leaders.
"""

from typing import Annotated, Any, Literal

from playground.protocol import Ask, Layers, Map, Message, Model, Nodes, Pid, Role, System
from playground.protocol import Timer, Verdict, groups, layer, majority, pids, ranked, showpiece
from playground.protocol import upon
from playground.protocol.detector import Accuse, Suspect, Trust
from playground.protocol.display import Pane, as_list, describe, label_as, phrase, tally
from playground.protocol.groups import Excluded, Installed, Join, Leave, Vid
from playground.protocol.model import CrashGroup, minority_of

Count = Annotated[int, ranked]
Attempt = tuple[Count, Pid]  # totally ordered and unique to one leader
Plan = tuple[
    tuple[Pid, ...], Any
]  # the next members, and what they must apply before the view starts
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
    """A group member, which leads a view change or follows one."""

    all: tuple[Pid, ...]  # every process that may ever be a member
    first: tuple[Pid, ...]  # the members of view 1
    agreement: Agreement
    detector: Role = layer()
    vid: Vid = 0  # 0: it was never a member
    last: Plan = NOTHING  # the plan that created its current view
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
        """Return the members of the next view: the current members that stay, in order, then the
        processes that join. Requests to leave are deferred if too few members would remain.
        """
        out = self.suspected | self.leaving
        if not self.enough({*self.members} - out):
            out = self.suspected
        new = sorted(self.joining - {*self.members} - self.suspected)
        return (*(pid for pid in self.members if pid not in out), *new)

    @upon(Retry)
    def look(self) -> None:
        """Start a view change if the membership should change, this process is the first
        unsuspected member, and a majority of the current view remains. Also restart an attempt that
        is waiting for a suspected process, even if the membership stays the same, because the
        members that have replied are blocked until a new view is installed.
        """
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
        """Phase 1 of a view change: promise to ignore older attempts, and report any next view
        already accepted. If this process has missed a view, first install it from the proposal. If
        the leader has missed the current view, send it that view instead.
        """
        if vid >= self.vid + 2 and self.pid in last[0]:
            self.install(src, vid - 1, last)
        if self.pid not in self.members:
            self.send(Pack(vid, n, None, None), to=src)  # a joiner has no vote yet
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
            self.set_timer(Retry())  # the detector will not report this leader again

    @upon(Pack)
    def collect(self, src: Pid, vid: Vid, n: Attempt, accepted: Vote | None, held: Any) -> None:
        """Collect the replies to phase 1. Once all have arrived, propose the next view: the one
        accepted in the latest earlier attempt, or this leader's own if there is none.
        """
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
        """Abandon an attempt that another leader has preempted, and check again later."""
        if vid == self.vid + 1 and seen > self.promised:
            self.promised, self.target = seen, ()
            self.set_timer(Retry())

    @upon(Accepted)
    def succeed(self, src: Pid, vid: Vid, n: Attempt) -> None:
        """Install the view once a majority of the old members has accepted it."""
        if (vid, n) == (self.vid + 1, self.promised) and self.accepted and src not in self.accepts:
            self.accepts |= {src}
            if self.enough(self.accepts):
                plan = self.accepted[1]
                self.send(Install(vid, plan), to={*self.members, *plan[0]})

    @upon(Install)
    def install(self, src: Pid, vid: Vid, plan: Plan) -> None:
        """Install the next view, or report that this process is excluded from it. The view's first
        member relays the view if another process led the change, because that leader may have left
        or crashed before reaching everyone.
        """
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
        """Return the data that this member sends to the leader during a view change. Subclasses
        override this, for example to send the messages that others may lack.
        """
        return None

    def fill(self) -> Any:
        """Return the data that all members must apply before they install the next view, computed
        from their `held` data. Subclasses override this.
        """
        return None

    def finish(self, plan: Plan) -> None:
        """End the old view. Subclasses override this."""

    def begin(self) -> None:
        """Start the new view. Subclasses override this."""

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
            phrase(role, f"view {self.vid}" if self.members else "needs Join"),
            leads=role == "leader",
            view=as_list(self.members),
            suspects=as_list(self.suspected),
            change=change,
        )


def founders(n: int, first: int | None) -> tuple[Pid, ...]:
    """Return the members of view 1."""
    first = min(n, 3) if first is None else first
    if not 1 <= first <= n:
        raise ValueError(f"first must be between 1 and n = {n}")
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
    """Processes p1.. pn. The first `first` of them form view 1; the default is 3, or all if there
    are fewer.
    """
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
        groups=quorums,
    )


def quorums(system: System) -> list[CrashGroup]:
    """A minority of the latest view may be down."""
    return [minority_of(max(system.all(Member), key=lambda member: member.vid).members)]


def workload(nodes: Nodes) -> list[Ask]:
    """Every process that is not a member asks to join."""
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
    """p1 is still running, but p2 suspects it and leads a change to a view that excludes p1."""
    return any(member.target and "p1" not in member.target for member in system.up(Member))
