"""Puts a story together: for a run in which nothing fails, and for the run up to a failure."""

from __future__ import annotations

from typing import NamedTuple

from playground.core.requests import ClientRequest
from playground.protocol.replies import reply_rule
from playground.session.long_run import Slices
from playground.session.reasons import list_waiters, may_speak
from playground.session.session import Session
from playground.session.state import State
from playground.views.requests import format_reply, request_outcome
from playground.why.explanation import Explanation
from playground.why.rows import Row, make_row
from playground.why.run import RecordedRun
from playground.why.story.losses import list_losses
from playground.why.story.outlook import (
    describe_final_waits,
    describe_outlook,
    list_final_waits,
    look_ahead,
)
from playground.why.story.quotes import Quote, list_quotes
from playground.why.story.requests import describe_requests, name_request
from playground.why.story.timeline import StoryTimeline
from playground.why.survival.comparison import ReplayComparison
from playground.why.survival.fates import MAX_REPLAYS, Fates, follow_faults


class Story(NamedTuple):
    """The rows of a run in which nothing fails, and the state in which it would settle.

    has_gap  a request stays pending there, and no node says what it waits for
    """

    rows: list[Row]
    settled: State
    has_gap: bool


def hear_run(run: RecordedRun, fault_count: int) -> Slices[list[Quote] | None]:
    """Return a run's reasons, or None if its protocol states none, or its faults are too many."""
    if not 0 < fault_count <= MAX_REPLAYS:
        return None
    quotes = yield from list_quotes(run.moves)
    world = run.last.world
    speakers = (node for pid, node in world.nodes.items() if may_speak(world, pid))
    return quotes if quotes or any(any(list_waiters(node)) for node in speakers) else None


def tell_survival(session: Session, run: RecordedRun, fates: Fates) -> Slices[Story | None]:
    quotes = yield from hear_run(run, len(fates.each))
    if quotes is None:
        return None
    forecast = yield from look_ahead(session, session.state)
    losses = list_losses(run)
    rows = [
        *describe_requests(forecast, fates.each, losses),
        *(yield from StoryTimeline(session, run, quotes).tell(fates.each, losses)),
        *(yield from describe_outlook(forecast, quotes)),
    ]
    if forecast.last.broken == session.state.broken:  # else the results are not what matters
        rows += _describe_replay(forecast.last, fates)
    outcomes = {request_outcome(each, forecast.last).fate for each in forecast.last.requests}
    return Story(rows, forecast.last, "pending" in outcomes and not list_final_waits(forecast))


def add_story(session: Session, found: Explanation) -> Slices[None]:
    """Tell the run up to a failure, and who waits for what. A known bug explains it better."""
    if found.ended or found.bug or found.cycle:
        return
    if found.stalled:
        found.stated_waits = describe_final_waits((yield from look_ahead(session, session.state)))
    quotes = yield from hear_run(found.run, len(found.faults))
    if quotes is not None:
        _, fates = yield from follow_faults(session, found.run)
        timeline = StoryTimeline(session, found.run, quotes)
        found.story = yield from timeline.tell(fates, list_losses(found.run))


def _describe_replay(settled: State, fates: Fates) -> list[Row]:
    """Say whether the faults have changed an answer, if a replay shows that."""
    without, found = _choose_replay(fates)
    if found is None:
        return []
    if not found.differences:
        nodes = "the running nodes" if found.world.down else "the nodes"
        return [make_row(f"Without {without}, {nodes} would get the same results.")]
    for request in settled.requests:
        if other := _find_other_answer(request, found):
            name = name_request(request)
            return [make_row(f"Without {without}, the answer to {name} would be: {other}.")]
    return []


def _choose_replay(fates: Fates) -> tuple[str, ReplayComparison | None]:
    """Prefer the replay without any fault. There is none if only one of them may matter."""
    if fates.together:
        return "the faults", fates.together
    compared = [fate for fate in fates.each if fate.comparison]
    if len(compared) != 1:
        return "", None
    [fate] = compared
    which = f" at event {fate.fault.move.step}" if fates.each[1:] else ""
    return f"the fault{which}", fate.comparison


def _find_other_answer(request: ClientRequest, found: ReplayComparison) -> str:
    """An answer that repeats its request's command is left out: only its slot could differ."""
    for pid, (here, there, _) in found.differences.items():
        rule = reply_rule(there) if there else None
        if there is None or rule is None or rule.same or here != request.reply:
            continue
        if rule.fits(request.input, there) and (rule.final or pid == request.pid):
            return format_reply(there)
    return ""
