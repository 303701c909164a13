"""Consensus: processes propose values, and all decide on one of them.

The properties depend only on proposals and decisions, so they apply to any consensus protocol.
`agreement` is uniform: it also counts processes that decide and then crash. `plain_agreement`
constrains correct processes only.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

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
from playground.protocol.roles import Role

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
    A process that decides and then crashes does not count.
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
) -> Table:
    """Return a table of ballots by acceptors that shows votes, other `answers` and quorums.

    If a bug or a forgery gives a ballot several values, each vote shows its own value.
    """
    cast = sorted(votes, key=repr)
    quorums = _tally_ballots(
        [b for b, _ in {*promises}], [vote for _, vote in cast], len(acceptors)
    )
    values: dict[Any, list[str]] = {}
    for ballot, value in sorted({*commands, *(vote for _, vote in cast)}, key=repr):
        values.setdefault(ballot, []).append(str(value))
    cells = {**answers} | {(ballot, "quorum"): tally for ballot, tally in quorums.items()}
    for ballot, some in values.items():
        one = f"{some[0]} ✓" if quorums.get(ballot) == CHOSEN else some[0]
        cells[ballot, "value"] = one if len(some) == 1 else Cell(f"{'+'.join(some)} ✗", "bad")
    for pid, (ballot, _) in cast:
        cells[ballot, pid] = Cell("accepted", "good")
        if len(values[ballot]) > 1:
            own = "+".join(str(v) for p, (b, v) in cast if (p, b) == (pid, ballot))
            cells[ballot, pid] = Cell(f"{own} accepted", "good")
    ballots = sorted({ballot for ballot, _ in cells})
    return grid("ballot", ballots, ["value", *acceptors, "quorum"], cells, extras=["quorum"])


CHOSEN = Cell("chosen", "good")


def _tally_ballots(
    promised: list[Any], accepted: list[tuple[Any, Value]], n: int
) -> dict[Any, Cell]:
    """Return the quorum status of each ballot, given the promises and votes of n acceptors."""
    found = {ballot: Cell(f"{count}/{n}", "dim") for ballot, count in Counter(promised).items()}
    won = sorted(ballot for ballot, count in Counter(promised).items() if 2 * count > n)
    found |= dict.fromkeys(won, Cell("preempted", "dim"))
    found |= {ballot: Cell(f"{promised.count(ballot)}/{n} leads", "strong") for ballot in won[-1:]}
    chosen = [vote for vote, count in Counter(accepted).items() if 2 * count > n]
    agreed = len({value for _, value in chosen}) == 1
    verdict = CHOSEN if agreed else Cell("chosen ✗", "bad")
    return found | {ballot: verdict for ballot, _ in chosen}


def termination(*roles: type[Role]) -> Property:
    """Return the goal that every running node of these roles has decided."""

    @eventually(sees=[decisions], lasting=False, label="Termination")
    def decided(system: System) -> Verdict:
        told = {pid for pid, _ in system.seen(decisions)}
        return all(node.pid in told for role in roles for node in system.up(role))

    names = " and ".join(role.__name__.lower() for role in roles)
    return replace(decided, doc=f"Every {names} that is up has decided.")
