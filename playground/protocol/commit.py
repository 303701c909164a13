"""Atomic commit: all resource managers of a transaction commit it, or all abort it.

Unlike in consensus, every participant has a veto: a single "no" vote forces an abort. A resource
manager that has voted "yes" can no longer decide alone; it holds its locks until it learns the
outcome.

A commit protocol derives its roles from `TransactionManager` and `ResourceManager`, which accept
the inputs below where they apply. Both output `Decided`; a resource manager also outputs `Voted`
and `Granted`. The properties depend only on these outputs, so they apply to any commit protocol.
"""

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
from playground.protocol.role import Role
from playground.protocol.showpieces import showpiece

Ballot = Literal["yes", "no", "readonly"]
Outcome = Literal["commit", "abort"]


class Begin(Input):
    """Start committing the transaction."""


@no_reply
class PrepareNow(Input):
    """Prepare without being asked, because a deadline has passed or the work is done."""


@no_reply
class Refuse(Input):
    """Make the resource manager vote "no" when it is asked to prepare."""


@no_reply
class ReadOnly(Input):
    """Mark the resource manager as read-only: it has nothing to commit or undo."""


@no_reply
class LocalAbort(Input):
    """Abort unilaterally, which a resource manager may do until it has voted "yes"."""


@no_reply
class Heuristic(Input, leaves="operator"):
    """Force an outcome by hand, as an operator does for a blocked transaction."""

    outcome: Outcome


class Lock(Input):
    """Request this transaction's locks on behalf of another transaction."""

    tx: str


class Voted(Output):
    """A resource manager's vote on the transaction."""

    vote: Ballot


@answers(Begin, anywhere=True, final=True)
class Decided(Decision):
    """The outcome of the transaction at this node."""

    outcome: Outcome


@answers(Lock, text="granted", same="tx")
class Granted(Output):
    """Another transaction has acquired the locks, and can now see this transaction's effects."""

    tx: str


class TransactionManager(Role):
    """A node that may decide the outcome of the transaction: a coordinator."""


class ResourceManager(Role):
    """A node that executes part of the transaction and votes on it: a participant."""


votes = outputs(Voted)
decisions = outputs(Decided)
grants = outputs(Granted)


@always("AC.S1", sees=[decisions, votes], label="Uniform Agreement")
def agreement(system: System) -> Verdict:
    """No two nodes decide differently, including nodes that crash later.
    Read-only participants leave before the decision and do not count.
    """
    readers = _voters(system, "readonly")
    facts = ((p, d.outcome) for p, d in system.seen(decisions) if p not in readers)
    return at_most_one("decided", facts)


@always("AC.S2", sees=[decisions], label="Irrevocability")
def irrevocable(system: System) -> Verdict:
    """No node changes its decision."""
    decided: dict[str, str] = {}
    for pid, decision in sorted(system.seen(decisions), key=repr):
        if decided.setdefault(pid, decision.outcome) != decision.outcome:
            return Clash(f"{pid} decided to {decided[pid]} and to {decision.outcome}")
    return True


@always("AC.S3", sees=[decisions, votes], label="Commit Validity")
def unanimity(system: System) -> Verdict:
    """A node commits only if every resource manager has voted to commit."""
    commits = _deciders(system, "commit")
    missing = {rm.pid for rm in system.all(ResourceManager)}
    missing -= _voters(system, "yes") | _voters(system, "readonly")
    if commits and missing:
        return Clash(f"{min(commits)} committed, but {min(missing)} has not voted yes")
    return True


@between("AC.S4", sees=[decisions, grants, votes], label="Isolation")
def isolation(before: System, after: System) -> Verdict:
    """A resource manager holds its locks from its "yes" vote until its decision."""
    undecided = _voters(before, "yes") - {p for p, _ in after.seen(decisions)}
    for pid, granted in sorted(after.seen(grants) - before.seen(grants), key=repr):
        if pid in undecided:
            return Clash(f"{pid} released its locks to {granted.tx} while undecided")
    return True


@always("AC.S5", sees=[decisions, votes], label="No Unilateral Abort")
def no_unilateral_abort(system: System) -> Verdict:
    """A node that has voted "yes" never aborts unilaterally.
    It aborts only after a transaction manager, or a node that has not voted "yes", has aborted.
    """
    aborted = _deciders(system, "abort")
    managers = {tm.pid for tm in system.all(TransactionManager)}
    if aborted and aborted <= _voters(system, "yes") - managers:
        return Clash(f"{min(aborted)} voted yes and then aborted before any coordinator did")
    return True


@eventually("AC.L3", "AC.L4", sees=[decisions, votes], lasting=False, label="Termination")
def decided(system: System) -> Verdict:
    """Every resource manager that is up has decided, unless it is read-only."""
    done = _voters(system, "readonly") | {p for p, _ in system.seen(decisions)}
    up = system.up(ResourceManager)
    return bool(up) and all(rm.pid in done for rm in up)


@picture(sees=[votes, decisions, grants])
def sites(system: System) -> Table:
    """Each site's vote, outcome and locks."""
    return site_table(system, {}, {})


def site_table(
    system: System, disks: Mapping[Pid, str], waits: Mapping[Pid, Iterable[str]]
) -> Table:
    """Return the `sites` table, extended by each site's disk contents and the nodes it awaits."""
    pids = dict.fromkeys(node.pid for node in system.all(Role))  # a node may have layers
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
    columns = ["vote", "on disk", "outcome", "locks"] if disks else ["vote", "outcome", "locks"]
    if waits:
        columns.append("waits for")
    extras = ["vote", "locks", "on disk", "waits for"]
    return of_nodes(system, grid("", pids, columns, cells, extras=extras))


IN_DOUBT = Cell("in doubt", "warn")


def outcomes(system: System) -> dict[Pid, Cell]:
    """Return a cell for each site that shows its decision, or that it is in doubt."""
    found = dict.fromkeys(_voters(system, "yes"), IN_DOUBT)
    agreed = agreement(system)
    for pid, _ in system.seen(decisions):
        shown = "+".join(sorted(d.outcome for p, d in system.seen(decisions) if p == pid))
        mark: Mark = "good" if shown == "commit" else "strong"
        found[pid] = Cell(shown, mark) if agreed else Cell(f"{shown} ✗", "bad")
    return found


@showpiece(sees=[decisions, votes], crashes=1)
def in_doubt(system: System) -> Verdict:
    """All sites have voted yes and the coordinator is down, so no site can decide or unlock."""
    ready = {rm.pid for rm in system.all(ResourceManager)} <= _voters(system, "yes")
    return ready and not system.seen(decisions) and not system.up(TransactionManager)


@showpiece(sees=[decisions, votes], crashes=1)
def half_told(system: System) -> Verdict:
    """The coordinator crashed while sending the outcome: one site knows it, another is in doubt."""
    sites = {rm.pid for rm in system.up(ResourceManager)} & _voters(system, "yes")
    know = sites & {pid for pid, _ in system.seen(decisions)}
    return bool(know) and know != sites and not system.up(TransactionManager)


def _voters(system: System, vote: Ballot) -> set[Pid]:
    return {p for p, v in system.seen(votes) if v.vote == vote}


def _deciders(system: System, outcome: Outcome) -> set[Pid]:
    return {p for p, d in system.seen(decisions) if d.outcome == outcome}
