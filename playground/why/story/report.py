"""Puts a story together: for a run in which nothing fails, and for the run up to a failure."""

from collections.abc import Sequence
from typing import Any, NamedTuple

from playground.notation.property_names import quote_title, short_titles
from playground.session.long_run import Slices
from playground.session.session import Session
from playground.session.state import State
from playground.session.waiting import list_unanswered
from playground.why.analysis import MAX_STEPS
from playground.why.explanation import Explanation
from playground.why.phrases import describe_faults
from playground.why.rows import Row, make_row
from playground.why.run import read_run
from playground.why.story.contrast import describe_contrast
from playground.why.story.forecast import (
    Forecast,
    describe_final_waits,
    describe_forecast,
    list_final_waits,
    look_ahead,
    state_premise,
)
from playground.why.story.losses import list_losses
from playground.why.story.quotes import list_quotes
from playground.why.story.requests import describe_requests
from playground.why.story.timeline import StoryTimeline
from playground.why.survival.fates import find_fates, follow_faults
from playground.why.survival.findings import Fate
from playground.why.wording import NO_FAILURE, describe_unknown


class Survival(NamedTuple):
    """The story of a run in which nothing fails. It has no rows if there is nothing to explain.

    sentences  for each fate, the line that says what became of its fault
    """

    rows: list[Row]
    fates: Sequence[Fate] = ()
    sentences: Sequence[str] = ()

    def list_fates_as_json(self) -> list[dict[str, Any]]:
        return [
            {
                "step": fate.fault.step.number,
                "kind": fate.fault.kind,
                "text": describe_faults([fate.fault]),
                "outcome": fate.outcome,
                "sentence": sentence,
                "seen_at": fate.step,
            }
            for fate, sentence in zip(self.fates, self.sentences, strict=True)
        ]


def explain_survival(
    session: Session, earlier: Sequence[Row] = (), verdict: str = ""
) -> Slices[Survival]:
    """Describe a run in which nothing fails now, or only what the `verdict` says.

    The `earlier` rows describe a block that has ended.
    """
    state = session.state
    if not (state.has_faults or state.world.corrupt or list_unanswered(state) or earlier):
        return Survival([])
    forecast = yield from look_ahead(session, state)
    ending = _describe_coming_violation(session, forecast.last)
    ending = ending or make_row(verdict or describe_unknown(session) or NO_FAILURE)
    if state.step > MAX_STEPS:
        limit = make_row((f"Only a run of up to {MAX_STEPS:,} events is told.", "dim"))
        return Survival([*describe_requests(forecast, (), ()), limit, *earlier, ending])
    run = yield from read_run(session, state.step)
    fates = yield from find_fates(session, run)
    quotes = yield from list_quotes(run.steps)
    losses = list_losses(run)
    timeline = StoryTimeline(session, run, quotes, fates.each, list_final_waits(forecast))
    is_harmless = forecast.last.broken == state.broken  # else the results are not what matters
    rows = [
        *describe_requests(forecast, fates.each, losses),
        *(yield from timeline.list_rows(losses)),
        *(yield from describe_forecast(forecast, timeline.quoted)),
        *(describe_contrast(fates) if is_harmless else ()),
        *earlier,
        ending,
    ]
    return Survival(rows, fates.each, [*map(timeline.sum_up, fates.each)])


def _describe_coming_violation(session: Session, settled: State) -> Row | None:
    """Warn of a violation that is yet to come, since "no property is violated" would hide it."""
    for each in settled.list_alarms():
        if each.step > session.state.step and each.property not in session.given_up:
            title = quote_title(short_titles(session.properties)[each.property])
            return make_row((f"{state_premise(session.world)}, it violates {title}.", "warn"))
    return None


def add_story(session: Session, found: Explanation) -> Slices[None]:
    """Describe the run up to a failure, and who waits for what. A known bug explains it better,
    as does the cycle of a livelock without faults.
    """
    if found.ended or found.bug or (found.cycle and not found.faults):
        return
    final_waits = []
    if found.stalled:
        forecast = Forecast(session.state, [])
        if not found.is_transient:  # else the waits end, as the block does
            forecast = yield from look_ahead(session, session.state)
        found.stated_waits = describe_final_waits(forecast)
        final_waits = list_final_waits(forecast)
    quotes = yield from list_quotes(found.run.steps)
    _, fates = yield from follow_faults(session, found.run)
    timeline = StoryTimeline(session, found.run, quotes, fates, final_waits)
    needed = {fault.step.number for fault in found.culprits}
    found.story = yield from timeline.list_rows(list_losses(found.run), needed)
