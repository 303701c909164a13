"""Puts the cause of a stuck goal into words: the scope that follows "blocked" or "livelock"."""

from collections.abc import Iterator, Sequence

from playground.core import Fire
from playground.core.repairs import Release
from playground.protocol import Pid
from playground.session.outlook import Retry, Stall
from playground.text.english import join_words
from playground.values import naturally
from playground.views.partitions import node_list

MAX_NAMED = 3
"""The most nodes, or kinds of message, that a cause names one by one, so that it fits on a line."""


def describe_cause(stall: Stall) -> str:
    """Return a scope such as "until the network heals and c recovers", or "" if none is known."""
    if stall.until:
        return _describe_release(stall.until)
    if stall.is_due_to_timeouts:
        return "if a timeout fires too early"
    return _describe_attempts(stall.attempts)


def _describe_release(release: Release) -> str:
    """Say "until" only of repairs that the model allows, since the word promises them.

    If a request helps, any way out is only an example: a new request often does as well.
    """
    clauses = join_words(list_clauses(release))
    if release.yields_to_request:
        is_outside = release.recovers and not release.world.rules.model.recovery
        return f"(one way out{', outside the model' if is_outside else ''}: {clauses})"
    if release.is_allowed:
        return f"until {clauses}"
    if len(release.recovers) == len(release.repairs):
        return f"while {state_that(release.missed_nodes, 'is', 'are')} down"
    return f"unless {clauses}"


def list_clauses(release: Release) -> Iterator[str]:
    if release.heals:
        yield "the network heals"
    if release.recovers:
        yield _describe_recoveries(release)
    if release.reports:
        yield "the failure detector reports"
    for fire in (each for each in release.repairs if isinstance(each, Fire)):
        yield f"{fire.pid}'s {type(fire.timer.bare).__name__} fires now"
    if release.repeats:
        yield _describe_repeats(release)


def _describe_recoveries(release: Release) -> str:
    pids = release.missed_nodes
    if not release.substitutes:
        return state_that(pids, "recovers", "recover")
    if len(release.recovers) > 1:  # not every choice of that many has been tried
        return f"enough of {name_nodes(pids)} recover"
    if len(pids) > MAX_NAMED:
        return f"one of {name_nodes(pids)} recovers"
    return f"{join_words(pids, 'or')} recovers"


def _describe_repeats(release: Release) -> str:
    """Return "c1 repeats its request", or "p2 repeats p1's request" if p1 has crashed."""
    owners = [each.owner for each in release.repeats]
    noun = "requests" if sum(len(each.inputs) for each in release.repeats) > 1 else "request"
    repeaters = [*dict.fromkeys(release.find_repeater(owner) or owner for owner in owners)]
    repeat = state_that(repeaters, "repeats", "repeat")
    may_stay_down = release.substitutes and not release.world.down.isdisjoint(owners)
    if repeaters == owners and not may_stay_down:
        return f"{repeat} {'their' if len(owners) > 1 else 'its'} {noun}"
    if len(release.repairs) == 1:
        return f"{repeat} {owners[0]}'s {noun}"
    return "clients retry"  # beside other repairs, who takes over from whom would not fit


def _describe_attempts(attempts: Sequence[Retry]) -> str:
    if not attempts:
        return ""
    pids = naturally({each.pid for each in attempts})
    kinds = sorted({each.kind for each in attempts})
    what = join_words(kinds) if len(kinds) <= MAX_NAMED else "messages"
    return f"while {state_that(pids, 'keeps', 'keep')} sending {what}"


def state_that(pids: Sequence[Pid], singular: str, plural: str) -> str:
    return f"{name_nodes(pids)} {singular if len(pids) == 1 else plural}"


def name_nodes(pids: Sequence[Pid]) -> str:
    return join_words(pids) if len(pids) <= MAX_NAMED else node_list(pids)
