"""Puts the ruling on a missed goal into words: why its dead end is no bug."""

from playground.checking.model_checker.liveness.ruling import Ruling, Waiver
from playground.core.assumptions import find_dispensable
from playground.text.english import join_words
from playground.views.causes import list_clauses, state_that


def describe_ruling(ruling: Ruling) -> str:
    """Return a clause that says why a dead end is, or may be, no bug; "" if it is a proven one."""
    if ruling.waiver:
        return _describe_waiver(ruling.waiver)
    if release := ruling.release:
        way_out = f"it can be reached once {join_words(list_clauses(release))}"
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
            failed = f"{state_that(names, 'has', 'have')} failed for good"
            return f"unknown whether that is a bug: the goal may need a client, and {failed}"
