"""Puts the cause of a stuck goal into words: the scope that follows "blocked" or "livelock", and
the reason why its dead end is no bug.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from playground.core.assumptions import find_dispensable
from playground.core.repairs import Release
from playground.model_checker.liveness.ruling import Ruling, Waiver
from playground.protocol import Pid
from playground.session.outlook import Attempt, Stall
from playground.text.english import join_words
from playground.values import naturally
from playground.views.partitions import node_list

MAX_NAMED = 3
"""The most nodes, or kinds of message, that a cause names one by one, so that it fits on a line."""


def describe_cause(stall: Stall) -> str:
    """Return a scope such as "until the network heals and c recovers", or "" if none is known."""
    if stall.until:
        return _describe_release(stall.until)
    if stall.despite:
        return f"even if {join_words(_list_clauses(stall.despite))}"
    if stall.is_race:
        return "if a timeout fires too early"
    return _describe_attempts(stall.attempts)


def describe_ruling(ruling: Ruling) -> str:
    """Return a clause that says why a dead end is, or may be, no bug; "" if it is a proven one."""
    if ruling.waiver:
        return _describe_waiver(ruling.waiver)
    if release := ruling.release:
        way_out = f"it can be reached once {join_words(_list_clauses(release))}"
        if release.recovers and find_dispensable(release.world).issuperset(release.recovers):
            return f"this is a bug unless it waits by design: {way_out}, but a majority is running"
        return f"not a bug: {way_out}"
    if ruling.outcome == "unproved":
        return "likely a BUG: no repair has helped, but there are too many runs to try them all"
    if ruling.outcome == "turned_down":
        return "this is a bug unless it is right to refuse or ignore a request for good"
    return ""


def _describe_waiver(waiver: Waiver) -> str:
    names = waiver.names
    match waiver.kind:
        case "needs":
            noun = "assumption" if len(names) == 1 else "assumptions"
            return f"not a bug: the run breaks its {noun} {join_words(map(repr, names))}"
        case "unless":
            faults = join_words(f"a {each}" for each in names)
            return f"not a bug: it is not promised in a run with {faults}"
        case "gives_up":
            return "not a bug: this model does not promise it"
        case "no_clients":
            failed = f"{_state_that(names, 'has', 'have')} failed for good"
            return f"unknown whether that is a bug: the goal may need a client, and {failed}"


def _describe_release(release: Release) -> str:
    """Say "until" only of repairs that the model allows, since the word promises them."""
    clauses = join_words(_list_clauses(release))
    if release.is_allowed:
        return f"until {clauses}"
    if len(release.recovers) == len(release.repairs):
        return f"while {_state_that(release.recovers, 'is', 'are')} down"
    return f"unless {clauses}"


def _list_clauses(release: Release) -> Iterator[str]:
    if release.heals:
        yield "the network heals"
    if release.recovers:
        yield _state_that(release.recovers, "recovers", "recover")
    if release.reports:
        yield "the failure detector reports"
    if release.repeats:
        yield _describe_repeats(release)


def _describe_repeats(release: Release) -> str:
    """Return "c1 repeats its request", or "p2 repeats the crashed p1's request"."""
    owners = [each.owner for each in release.repeats]
    noun = "requests" if sum(len(each.inputs) for each in release.repeats) > 1 else "request"
    repeaters = [*dict.fromkeys(release.find_repeater(owner) or owner for owner in owners)]
    repeat = _state_that(repeaters, "repeats", "repeat")
    if repeaters == owners:
        return f"{repeat} {'their' if len(owners) > 1 else 'its'} {noun}"
    if len(release.repairs) == 1:
        return f"{repeat} the crashed {owners[0]}'s {noun}"
    return "clients retry"  # beside other repairs, who takes over from whom would not fit


def _describe_attempts(attempts: Sequence[Attempt]) -> str:
    if not attempts:
        return ""
    pids = naturally({each.pid for each in attempts})
    kinds = sorted({each.kind for each in attempts})
    what = join_words(kinds) if len(kinds) <= MAX_NAMED else "messages"
    return f"while {_state_that(pids, 'keeps', 'keep')} sending {what}"


def _state_that(pids: Sequence[Pid], singular: str, plural: str) -> str:
    return f"{name_nodes(pids)} {singular if len(pids) == 1 else plural}"


def name_nodes(pids: Sequence[Pid]) -> str:
    return join_words(pids) if len(pids) <= MAX_NAMED else node_list(pids)
