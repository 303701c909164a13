"""The problem of atomic commit: all resource managers of a transaction commit it, or all abort it.

It differs from consensus by the veto: one "no" must abort, whatever the others want.  A resource
manager that has voted "yes" has given its freedom away: it keeps its locks, and waits to be told.

A commit protocol derives its roles from `TransactionManager` and `ResourceManager`, which take
these inputs as far as they apply.  Both tell `Decided`, and a resource manager also `Voted` and
`Granted`.  The properties speak of what was told alone, so they hold or break alike for every such
protocol.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Literal

from playground.protocol.events import Decision, Input, Output, Pid
from playground.protocol.observations import outputs
from playground.protocol.pictures import Cell, Mark, Table, crashed, grid, of_nodes, picture
from playground.protocol.properties import (
    Clash,
    System,
    Verdict,
    always,
    at_most_one,
    between,
    eventually,
)
from playground.protocol.replies import answers, no_reply
from playground.protocol.roles import Role
from playground.protocol.showpieces import showpiece

Ballot = Literal["yes", "no", "readonly"]
Outcome = Literal["commit", "abort"]


class Begin(Input):
    """Commit the transaction, please."""


@no_reply
class PrepareNow(Input):
    """A deadline has come, or its work is done: it may prepare without being asked."""


@no_reply
class Refuse(Input):
    """It can't commit its part, and will vote "no" when it is asked."""


@no_reply
class ReadOnly(Input):
    """It has nothing to commit, and nothing to undo: it does not mind the outcome."""


@no_reply
class LocalAbort(Input):
    """It aborts on its own, which it may do as long as it has not voted "yes"."""


@no_reply
class Heuristic(Input, leaves="operator"):
    """An operator is tired of waiting, and decides by hand."""

    outcome: Outcome


class Lock(Input):
    """Another transaction asks for the locks that this one takes."""

    tx: str


class Voted(Output):
    vote: Ballot


@answers(Begin, anywhere=True, final=True)
class Decided(Decision):
    outcome: Outcome


@answers(Lock, text="granted", same="tx")
class Granted(Output):
    """The locks were free: another transaction has them now, and sees what this one did."""

    tx: str


class TransactionManager(Role):
    """A node that may decide for all, by the rules of the protocol."""


class ResourceManager(Role):
    """A node with a share in the transaction, and a vote on it."""


votes = outputs(Voted)
decisions = outputs(Decided)
grants = outputs(Granted)


@always("AC.S1", sees=[decisions, votes])
def agreement(system: System) -> Verdict:
    """No two nodes ever decide differently, also counting those that crash later.  Nodes that only
    read leave before the decision, and don't count."""
    readers = _voters(system, "readonly")
    facts = ((p, d.outcome) for p, d in system.seen(decisions) if p not in readers)
    return at_most_one("decided", facts)


@always("AC.S2", sees=[decisions])
def irrevocable(system: System) -> Verdict:
    """Nobody decides twice in different ways."""
    decided: dict[str, str] = {}
    for pid, decision in sorted(system.seen(decisions), key=repr):
        if decided.setdefault(pid, decision.outcome) != decision.outcome:
            return Clash(f"{pid} decided to {decided[pid]} and to {decision.outcome}")
    return True


@always("AC.S3", sees=[decisions, votes])
def unanimity(system: System) -> Verdict:
    """Somebody commits only if every resource manager has voted for it."""
    commits = _deciders(system, "commit")
    missing = {rm.pid for rm in system.all(ResourceManager)}
    missing -= _voters(system, "yes") | _voters(system, "readonly")
    if commits and missing:
        return Clash(f"{min(commits)} committed, {min(missing)} has not voted yes")
    return True


@between("AC.S4", sees=[decisions, grants, votes])
def isolation(before: System, after: System) -> Verdict:
    """From its "yes" to its decision, a resource manager gives its locks to nobody else."""
    bound = _voters(before, "yes") - {p for p, _ in after.seen(decisions)}
    for pid, granted in sorted(after.seen(grants) - before.seen(grants), key=repr):
        if pid in bound:
            return Clash(f"{pid} is undecided, and gave its locks to {granted.tx}")
    return True


@always("AC.S5", sees=[decisions, votes])
def no_unilateral_abort(system: System) -> Verdict:
    """A node that has voted "yes" never aborts on its own: a manager has aborted, or a node that
    has not voted "yes"."""
    aborted = _deciders(system, "abort")
    managers = {tm.pid for tm in system.all(TransactionManager)}
    if aborted and aborted <= _voters(system, "yes") - managers:
        return Clash(f"{min(aborted)} voted yes, and aborted by itself")
    return True


@eventually("AC.L3", "AC.L4", sees=[decisions, votes], lasting=False)
def decided(system: System) -> Verdict:
    """Every resource manager that is up has decided, except for those that only read."""
    done = _voters(system, "readonly") | {p for p, _ in system.seen(decisions)}
    up = system.up(ResourceManager)
    return bool(up) and all(rm.pid in done for rm in up)


@picture(sees=[votes, decisions, grants])
def sites(system: System) -> Table:
    """How each site voted, what it decided, and who has its locks."""
    return site_table(system, {}, {})


def site_table(
    system: System, disks: Mapping[Pid, str], waits: Mapping[Pid, Iterable[str]]
) -> Table:
    """The same with what each site has on disk and whom it waits for, if a protocol says so."""
    pids = dict.fromkeys(node.pid for node in system.all(Role))  # one may have several layers
    down = crashed(system)
    cells: dict[tuple[Pid, str], object] = {(pid, "on disk"): disks[pid] for pid in disks}
    cells |= {(pid, "vote"): voted.vote for pid, voted in sorted(system.seen(votes), key=repr)}
    for pid, outcome in outcomes(system).items():
        cells[pid, "outcome"] = outcome
        cells[pid, "locks"] = Cell("held", "warn") if outcome == IN_DOUBT else ""
    cells |= {(pid, "locks"): f"to {g.tx}" for pid, g in sorted(system.seen(grants), key=repr)}
    for pid in waits.keys() - down:
        awaited = sorted({*waits[pid]} - {pid})
        cells[pid, "waits for"] = Cell(" ".join(awaited), "bad" if down & {*awaited} else "")
    columns = ["vote", *["on disk"] * bool(disks), "outcome", "locks", *["waits for"] * bool(waits)]
    extras = ["vote", "locks", "on disk", "waits for"]
    return of_nodes(system, grid("", pids, columns, cells, extras=extras))


IN_DOUBT = Cell("in doubt", "warn")


def outcomes(system: System) -> dict[Pid, Cell]:
    """For a picture: what each site has decided, or that it is in doubt."""
    found = dict.fromkeys(_voters(system, "yes"), IN_DOUBT)
    agreed = agreement(system)
    for pid, _ in system.seen(decisions):
        said = "+".join(sorted(d.outcome for p, d in system.seen(decisions) if p == pid))
        mark: Mark = "good" if said == "commit" else "strong"
        found[pid] = Cell(said, mark) if agreed else Cell(f"{said} ✗", "bad")
    return found


@showpiece(sees=[decisions, votes], crashes=1)
def in_doubt(system: System) -> Verdict:
    """All have voted yes and the manager is down: nobody may decide, and nobody may unlock."""
    ready = {rm.pid for rm in system.all(ResourceManager)} <= _voters(system, "yes")
    return ready and not system.seen(decisions) and not system.up(TransactionManager)


@showpiece(sees=[decisions, votes], crashes=1)
def half_told(system: System) -> Verdict:
    """The manager has crashed while it told the outcome: one site knows it, and another is still in
    doubt."""
    sites = {rm.pid for rm in system.up(ResourceManager)} & _voters(system, "yes")
    know = sites & {pid for pid, _ in system.seen(decisions)}
    return bool(know) and know != sites and not system.up(TransactionManager)


def _voters(system: System, vote: Ballot) -> set[Pid]:
    return {p for p, v in system.seen(votes) if v.vote == vote}


def _deciders(system: System, outcome: Outcome) -> set[Pid]:
    return {p for p, d in system.seen(decisions) if d.outcome == outcome}
