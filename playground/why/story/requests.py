"""Says what came of a run's requests."""

from collections.abc import Sequence

from playground.core.client_programs import required_inputs
from playground.core.requests import ClientRequest
from playground.protocol.replies import is_answered_remotely, reply_rule
from playground.session.state import State
from playground.session.waiting import list_unanswered
from playground.text.english import join_words
from playground.text.styled_text import Cell
from playground.views.event_text import event_text
from playground.views.requests import format_first_reply, is_carried_by, request_outcome
from playground.why.phrases import MAX_NAMES, find_envelope, format_value
from playground.why.rows import Row, limit_rows, make_row
from playground.why.story.forecast import Forecast, state_premise
from playground.why.story.losses import Loss
from playground.why.survival.findings import Fate

MAX_REQUESTS = 6


def name_request(request: ClientRequest) -> str:
    return f"{request.pid}'s {format_value(request.input)}"


def date_request(request: ClientRequest, first_fault: int) -> str:
    """Name a request, with its event if it was made after the first fault."""
    when = f" (event {request.step})" if request.step > first_fault else ""
    return name_request(request) + when


def describe_requests(
    forecast: Forecast, fates: Sequence[Fate], losses: Sequence[Loss]
) -> list[Row]:
    state = forecast.first
    first_fault = min((fate.fault.step.number for fate in fates), default=state.step + 1)
    requests = [each for each in state.requests if request_outcome(each, state).fate != "no reply"]
    label, shared = _choose_shared(requests, state, first_fault)
    lost_at = {each.request.identity: each.end.number for each in losses if each.end}
    rows = []
    for request in (each for each in requests if each not in shared):
        outcome = _describe_outcome(request, forecast, fates)
        if request.identity in lost_at:
            outcome = f"lost at event {lost_at[request.identity]}", "bad"
        name = date_request(request, first_fault)
        rows.append(make_row(f"{name}: ", outcome, ".", step=request.step))
    rows = limit_rows([*{row.text: row for row in rows}.values()], MAX_REQUESTS)
    if shared:
        rows.append(make_row(f"{label}: {_abridge([*map(name_request, shared)])}."))
    unsent = [each for each in list_unanswered(state, event_text) if not each.submitted]
    if names := [f"{each.node}'s {each.input}" for each in unsent]:
        rows.append(make_row(f"Further requests, not submitted so far: {_abridge(names)}."))
    return rows


def _choose_shared(
    requests: Sequence[ClientRequest], state: State, first_fault: int
) -> tuple[str, list[ClientRequest]]:
    """Successes share a labelled row if they precede the faults, or if the requests are many."""
    succeeded = (each for each in requests if request_outcome(each, state).fate == "succeeded")
    shared = [each for each in succeeded if not _is_answered_elsewhere(each)]
    label = "Answered"
    if len(requests) <= MAX_REQUESTS and first_fault <= state.step:
        shared = [each for each in shared if _find_answer_step(each) < first_fault]
        label = "Answered before the first fault"
    return label, shared if shared[1:] else []


def _abridge(names: list[str]) -> str:
    """The rest is not counted, since a state remembers only the recent requests."""
    return join_words([*names[: MAX_NAMES - 1], "others"] if len(names) > MAX_NAMES else names)


def _find_answer_step(request: ClientRequest) -> int:
    own = request.replies.get(request.pid)
    return own.step if own else min(each.step for each in request.replies.values())


def _is_answered_elsewhere(request: ClientRequest) -> bool:
    """Check whether other nodes have an answer that the request's own node still lacks."""
    rule = reply_rule(request.reply) if request.reply else None
    is_lacking = request.pid not in request.replies and not is_answered_remotely(request.input)
    return bool(rule and rule.anywhere and is_lacking)


def _describe_outcome(request: ClientRequest, forecast: Forecast, fates: Sequence[Fate]) -> Cell:
    state = forecast.first
    outcome = request_outcome(request, state)
    later = next(
        (each for each in forecast.last.requests if each.identity == request.identity), None
    )
    if outcome.fate == "succeeded":
        answer, tag = _describe_answer(request, fates)
        if _is_answered_elsewhere(request) and later and request.pid in later.replies:
            answer += f" yet. {state_premise(state.world)}, {request.pid} gets an answer too"
        return answer, tag
    if outcome.fate == "pending" and later and later.reply is not None:
        answer, _ = _describe_answer(later, fates)
        return f"no answer yet. {state_premise(state.world)}: {answer}", "warn"
    if outcome.fate == "pending" and not outcome.obstructed:
        return _describe_silence(forecast), "warn"
    if outcome.fate == "unknown":
        cause = "crashed" if request.crashed else "stopped waiting when it got another request"
        return f"no answer; {request.pid} {cause}", "warn"
    return outcome.text, outcome.tag


def _describe_silence(forecast: Forecast) -> str:
    """Describe a request that a forecast leaves pending."""
    if owed := required_inputs(forecast.last.world):  # such as the release of a lock
        return f"no answer yet; {owed[0].pid}'s user still owes {format_value(owed[0].input)}"
    if forecast.is_final:
        return "no answer"
    if not forecast.steps:
        return "no answer yet"
    return f"no answer, nor within {len(forecast.steps)} more events"


def _describe_answer(request: ClientRequest, fates: Sequence[Fate]) -> Cell:
    """Another node's answer, or one that may be to a forged command, is not yet a success."""
    answer = format_first_reply(request)
    for fault in (fate.fault for fate in fates if fate.fault.kind in ("forge", "edit")):
        forgery = find_envelope(fault)
        is_earlier = fault.step.number < _find_answer_step(request)
        if forgery and is_earlier and is_carried_by(request, forgery.message):
            return f"{answer}; the forgery of event {fault.step.number} has the same command", ""
    if _is_answered_elsewhere(request):
        return f"{answer} at another node, but not at {request.pid}", ""
    return answer, "good"
