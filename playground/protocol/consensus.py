"""Consensus: processes propose values, and all decide on one of them.

The properties depend only on proposals and decisions, so they apply to any consensus protocol.
`agreement` is uniform: it also counts processes that decide and then crash. `plain_agreement`
constrains correct processes only.
"""

from collections import Counter
from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import replace
from operator import itemgetter
from typing import Any

from playground.nouns import format_count
from playground.protocol.events import Decision, Input, Pid
from playground.protocol.observations import inputs, outputs
from playground.protocol.pictures import Cell, Table, crashed, grid, picture
from playground.protocol.properties import (
    Clash,
    Property,
    System,
    Verdict,
    always,
    at_most_one,
    eventually,
)
from playground.protocol.replies import answers
from playground.protocol.role import Role

Value = str


class Propose(Input):
    """Propose a value."""

    value: Value


@answers(Propose, anywhere=True, final=True)
class Decided(Decision):
    """The value that a process has decided."""

    value: Value


proposals = inputs(Propose)
decisions = outputs(Decided)


@always(sees=[decisions], label="Agreement")
def agreement(system: System) -> Verdict:
    """No two processes ever decide differently."""
    return at_most_one("decided", ((p, d.value) for p, d in system.seen(decisions)))


@always(sees=[decisions], label="Non-uniform Agreement")
def plain_agreement(system: System) -> Verdict:
    """No two correct processes decide differently.
    A process does not count while it is down, or if it is Byzantine.
    """
    correct = {p.pid for p in system.up(Role)} & {p.pid for p in system.correct(Role)}
    facts = ((p, d.value) for p, d in system.seen(decisions) if p in correct)
    return at_most_one("decided", facts)


@always(sees=[decisions, proposals], label="Validity")
def validity(system: System) -> Verdict:
    """Only a proposed value is decided."""
    proposed = {p.value for _, p in system.seen(proposals)}
    for pid, decided in sorted(system.seen(decisions), key=repr):
        if decided.value not in proposed:
            return Clash(f"{pid} decided {decided.value}, which was never proposed")
    return True


@always(sees=[decisions], label="Irrevocability")
def irrevocable(system: System) -> Verdict:
    """No process changes its decision."""
    decided: dict[str, str] = {}
    for pid, decision in sorted(system.seen(decisions), key=repr):
        if decided.setdefault(pid, decision.value) != decision.value:
            return Clash(f"{pid} decided {decided[pid]} and {decision.value}")
    return True


@picture(sees=[proposals, decisions])
def proposed_and_decided(system: System) -> Table:
    """The proposal and the decision of each process."""
    asked = sorted(system.seen(proposals), key=repr)
    facts = sorted(system.seen(decisions), key=repr)
    agreed = len({decided.value for _, decided in facts}) == 1
    cells: dict[tuple[str, str], Any] = {("proposed", pid): p.value for pid, p in asked}
    for pid, _ in facts:
        shown = "+".join(str(decided.value) for who, decided in facts if who == pid)
        cells["decided", pid] = Cell(shown, "good") if agreed else Cell(f"{shown} ✗", "bad")
    pids = dict.fromkeys(node.pid for node in system.all(Role))  # a node may have layers
    for pid in crashed(system):
        cells.setdefault(("decided", pid), Cell("down", "dim"))
    return grid("", ["proposed", "decided"], pids, cells)


def ballot_table(
    acceptors: Sequence[Pid],
    answers: Mapping[tuple[Any, Pid], object],
    promises: Iterable[tuple[Any, Pid]],
    commands: Iterable[tuple[Any, Value]],
    votes: Iterable[tuple[Pid, tuple[Any, Value]]],
    leading: Container[Any] | None = None,
) -> Table:
    """Return a table of ballots by acceptors that shows votes, other `answers` and statuses.

    If a bug or a forgery gives a ballot several values, each vote shows its own value. `leading`
    has the ballots whose proposers know that they lead; by default, those among the `commands`.
    """
    # A proposal is a pair of a ballot and a value. `commands` are those that proposers have sent,
    # and a vote is an acceptor with the proposal that it has accepted.
    cast = sorted(votes, key=repr)
    commanded = {*commands}
    if leading is None:
        leading = {ballot for ballot, _ in commanded}
    chosen = _find_chosen(cast, len(acceptors))
    agreed = len({value for _, value in chosen}) <= 1
    statuses = _tally_promises([ballot for ballot, _ in {*promises}], len(acceptors), leading)
    values = _group_by_ballot({*commanded, *(proposal for _, proposal in cast)})
    cells = dict(answers)
    for ballot, status in statuses.items():
        cells[ballot, "status"] = status
    for ballot, proposed in values.items():
        cells[ballot, "value"] = _make_value_cell(proposed, is_chosen=False)
    cells |= _make_vote_cells(cast, values)
    ballots = sorted({ballot for ballot, _ in cells})
    columns = ["value", *acceptors, "status"]
    unjudged = grid("ballot", ballots, columns, cells | _tally_votes(cast))
    for ballot, _ in chosen:
        cells[ballot, "status"] = CHOSEN if agreed else Cell("chosen ✗", "bad")
        cells[ballot, "value"] = _make_value_cell(values[ballot], is_chosen=agreed)
    note = "" if agreed else _describe_majorities(chosen)
    table = grid("ballot", ballots, columns, cells)
    return Table(table.head, table.rows, note, ["status"], unjudged.rows if agreed else ())


CHOSEN = Cell("chosen", "good")


def _group_by_ballot(proposals: Iterable[tuple[Any, Value]]) -> dict[Any, list[str]]:
    values: dict[Any, list[str]] = {}
    for ballot, value in sorted(proposals, key=repr):
        values.setdefault(ballot, []).append(str(value))
    return values


def _make_value_cell(values: list[str], is_chosen: bool) -> str | Cell:
    """Show a ballot's value, or mark that it has several."""
    if len(values) > 1:
        return Cell(f"{'+'.join(values)} ✗", "bad")
    return f"{values[0]} ✓" if is_chosen else values[0]


def _make_vote_cells(
    votes: Iterable[tuple[Pid, tuple[Any, Value]]], values: Mapping[Any, list[str]]
) -> dict[tuple[Any, Pid], Cell]:
    """Show each acceptor's vote in each ballot, with its value if the ballot has several."""
    accepted: dict[tuple[Any, Pid], list[str]] = {}
    for pid, (ballot, value) in votes:
        accepted.setdefault((ballot, pid), []).append(str(value))
    cells = {}
    for (ballot, pid), own_values in accepted.items():
        is_ambiguous = len(values[ballot]) > 1
        label = f"{'+'.join(own_values)} accepted" if is_ambiguous else "accepted"
        cells[ballot, pid] = Cell(label, "good")
    return cells


def _tally_promises(promised: list[Any], n: int, leading: Container[Any]) -> dict[Any, Cell]:
    """Return the status of each ballot in phase 1, given the promises of n acceptors.

    `promised` has a ballot for each promise. The highest ballot with a majority is "leading" once
    it is among `leading`, and all lower ones are "preempted". The rest show a count.
    """
    counts = Counter(promised)
    found = {ballot: Cell(format_count(k, "promise"), "dim") for ballot, k in counts.items()}
    won = [ballot for ballot, count in counts.items() if 2 * count > n]
    if not won:
        return found
    highest = max(won)
    found |= {ballot: Cell("preempted", "dim") for ballot in counts if ballot < highest}
    if highest in leading:  # promises that are still in flight make no leader
        found[highest] = Cell("leading", "strong")
    return found


def _tally_votes(votes: Iterable[tuple[Pid, tuple[Any, Value]]]) -> dict[tuple[Any, str], Cell]:
    """Return a status for each ballot with votes that counts them, whether or not they suffice."""
    voters = {(pid, ballot) for pid, (ballot, _) in votes}
    counts = Counter(ballot for _, ballot in voters)
    return {(ballot, "status"): Cell(f"{k} accepted", "dim") for ballot, k in counts.items()}


def _find_chosen(
    votes: Iterable[tuple[Pid, tuple[Any, Value]]], n: int
) -> dict[tuple[Any, Value], list[Pid]]:
    """Return the proposals that a majority of n acceptors has accepted, with those acceptors."""
    voters: dict[tuple[Any, Value], list[Pid]] = {}
    for pid, proposal in votes:
        voters.setdefault(proposal, []).append(pid)
    return {proposal: pids for proposal, pids in voters.items() if 2 * len(pids) > n}


def _describe_majorities(chosen: Mapping[tuple[Any, Value], list[Pid]]) -> Cell:
    """Name the first majority that chose each value: "a1,a2 chose A, but a2,a3 chose B"."""
    first: dict[Value, list[Pid]] = {}
    for ballot, value in sorted(chosen, key=itemgetter(0)):  # by ballot
        first.setdefault(value, chosen[ballot, value])
    majorities = (f"{','.join(pids)} chose {value}" for value, pids in first.items())
    return Cell(", but ".join(majorities), "bad")


def termination(*roles: type[Role]) -> Property:
    """Return the goal that every running node of these roles has decided."""

    @eventually(sees=[decisions], lasting=False, label="Termination")
    def decided(system: System) -> Verdict:
        deciders = {pid for pid, _ in system.seen(decisions)}
        return all(node.pid in deciders for role in roles for node in system.up(role))

    names = " and ".join(role.__name__.lower() for role in roles)
    return replace(decided, doc=f"Every {names} that is up has decided.")
