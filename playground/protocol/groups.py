"""The problem of groups: who belongs to it now, and which messages belong to which view.

A view is a numbered list of members, in the order in which they came.  Processes join, leave and
crash, and all members have to see the same views in the same order, although they can only guess
who has crashed.  Virtual synchrony adds messages: what is delivered between two views is the same
for all that install both, as if each message reached all members at one moment.

Source  Birman and Joseph, "Exploiting Virtual Synchrony in Distributed Systems" (1987); Ricciardi
        and Birman, "Using Process Groups to Implement Failure Detection in Asynchronous
        Environments" (1991).
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from itertools import combinations, pairwise
from typing import NamedTuple

from playground.protocol.broadcast import CRASH_STOP, Copy, Delivered
from playground.protocol.display import label_as
from playground.protocol.events import Decision, Input, Output, Pid
from playground.protocol.observations import traces
from playground.protocol.pictures import Table, grid, of_nodes, picture
from playground.protocol.properties import Clash, System, Verdict, always, eventually
from playground.protocol.replies import answers
from playground.protocol.roles import Role

Vid = int


class Join(Input):
    """Become a member."""


class Leave(Input):
    """Be a member no longer."""


@answers(Join, text="joined in view {vid}")
class Installed(Decision):
    """From now on these are the members."""

    vid: Vid
    members: tuple[Pid, ...]


label_as(Installed, "v{vid} · {members}")


@answers(Leave, text="left the group")
class Excluded(Output):
    """The others go on without this process.  It may join again."""


history = traces(Installed, Delivered)
"""The views and the messages of each process, in its own order."""


class Stay(NamedTuple):
    """What a process delivered in one view, and whether it has gone on to another one since."""

    view: Installed
    delivered: tuple[Copy, ...]
    over: bool


def stays(system: System) -> Iterator[tuple[Pid, list[Stay]]]:
    """Each process with its views, in order."""
    found: dict[Pid, list[Stay]] = {}
    heard = Counter[object]()
    for pid, event in system.told(history):
        mine = found.setdefault(pid, [])
        if isinstance(event, Installed):
            mine[-1:] = [stay._replace(over=True) for stay in mine[-1:]]
            mine.append(Stay(event, (), over=False))
        elif mine:
            heard[pid, mine[-1].view, event] += 1
            copy = Copy(event.sender, event.m, heard[pid, mine[-1].view, event])
            mine[-1] = mine[-1]._replace(delivered=(*mine[-1].delivered, copy))
    yield from found.items()


@picture(sees=[history])
def views(system: System) -> Table:
    """Who was a member when, and what each process delivered in each view."""
    cells, vids = dict[tuple[Pid, str], str](), set[Vid]()
    for pid, mine in stays(system):
        for view, delivered, _ in mine:
            vids.add(view.vid)
            got = f" got {', '.join(map(str, delivered))}" if delivered else ""
            cells[pid, f"view {view.vid}"] = "{" + ",".join(view.members) + "}" + got
    processes = dict.fromkeys(p.pid for p in system.all(Role))
    return of_nodes(system, grid("", processes, [f"view {vid}" for vid in sorted(vids)], cells))


@always("GM.S1", sees=[history], needs=CRASH_STOP)
def same_members(system: System) -> Verdict:
    """All that install a view install it with the same members."""
    first: dict[Vid, tuple[Pid, Installed]] = {}
    for pid, mine in stays(system):
        for stay in mine:
            other, view = first.setdefault(stay.view.vid, (pid, stay.view))
            if view != stay.view:
                ours, theirs = " ".join(stay.view.members), " ".join(view.members)
                return Clash(f"view {view.vid} is {ours} for {pid}, and {theirs} for {other}")
    return True


@always("GM.S2", sees=[history], needs=CRASH_STOP)
def one_after_the_other(system: System) -> Verdict:
    """A process installs views in order, and leaves out none of which it is a member."""
    members = {s.view.vid: s.view.members for _, mine in stays(system) for s in mine}
    for pid, mine in stays(system):
        for before, after in pairwise(mine):
            old, new = before.view.vid, after.view.vid
            missed = [v for v in members if old < v < new and pid in members[v]]
            if new <= old or missed:
                return Clash(f"{pid} installed view {new} after view {old}")
    return True


@always("GM.S3", sees=[history], needs=CRASH_STOP)
def self_inclusion(system: System) -> Verdict:
    """A process installs only views of which it is a member."""
    for pid, mine in stays(system):
        for stay in mine:
            if pid not in stay.view.members:
                return Clash(f"{pid} installed view {stay.view.vid}, and is no member of it")
    return True


@always("GM.S4", sees=[history], needs=CRASH_STOP)
def majority_goes_on(system: System) -> Verdict:
    """More than half of the members of a view are members of the next one: there are never two
    groups."""
    views = {s.view.vid: {*s.view.members} for _, mine in stays(system) for s in mine}
    for vid, members in views.items():
        after = views.get(vid + 1)
        if after is not None and 2 * len(after & members) <= len(members):
            return Clash(f"view {vid + 1} has {len(after & members)} of {len(members)} members")
    return True


@always("VS.S2", sees=[history], needs=CRASH_STOP)
def same_messages(system: System) -> Verdict:
    """Two processes that go on from a view to the next one have delivered the same messages in
    it."""
    done: dict[Vid, list[tuple[Pid, frozenset[Copy]]]] = {}
    for pid, mine in stays(system):
        for before, after in pairwise(mine):
            if after.view.vid == before.view.vid + 1:
                done.setdefault(before.view.vid, []).append((pid, frozenset(before.delivered)))
    for vid, all_sets in done.items():
        for (p, one), (q, other) in combinations(all_sets, 2):
            for copy in sorted(one ^ other, key=repr):
                has, lacks = (p, q) if copy in one else (q, p)
                return Clash(f"{has} delivered {copy} in view {vid}, and {lacks} did not")
    return True


@always("VS.S3", sees=[history], needs=CRASH_STOP)
def same_view(system: System) -> Verdict:
    """All that deliver a message deliver it in the same view.  Words that a process hears twice do
    not count: they may be two messages."""
    first: dict[tuple[Pid, object], tuple[Pid, Vid]] = {}
    heard = [(pid, s.view.vid, d) for pid, mine in stays(system) for s in mine for d in s.delivered]
    often = Counter((pid, d.sender, d.m) for pid, _, d in heard)
    twice = {(sender, m) for (_, sender, m), count in often.items() if count > 1}
    for pid, vid, (sender, m, _) in heard:
        other, there = first.setdefault((sender, m), (pid, vid))
        if vid != there and (sender, m) not in twice:
            return Clash(f"{other} delivered {m} in view {there}, and {pid} in {vid}")
    return True


@always("VS.S4", sees=[history], needs=CRASH_STOP)
def causal_order(system: System) -> Verdict:
    """In each view, all deliver a message after those that its sender had said or delivered there
    before it."""
    logs = {(pid, s.view.vid): s.delivered for pid, mine in stays(system) for s in mine}
    for (pid, vid), delivered in logs.items():
        for at, copy in enumerate(delivered):
            own = logs.get((copy.sender, vid), ())
            known = own[: own.index(copy)] if copy in own else ()
            if missed := [c for c in known if c not in delivered[:at]]:
                return Clash(f"{pid} delivered {copy} before {missed[0]}, which {copy.sender} knew")
    return True


@eventually("GM.L1", sees=[history], lasting=False)
def settled(system: System) -> Verdict:
    """All members of the last view are up, and have installed it."""
    last = {pid: mine[-1].view for pid, mine in stays(system)}
    newest = max(last.values(), key=lambda view: view.vid, default=None)
    up = {p.pid for p in system.up(Role)}
    return newest is not None and all(
        pid in up and last.get(pid) == newest for pid in newest.members
    )
