"""Says whether the faults have changed an answer, if a replay without them shows that."""

from playground.core import World
from playground.core.requests import ClientRequest
from playground.protocol.replies import reply_rule
from playground.values import format_time
from playground.views.requests import format_first_reply
from playground.why.rows import Row, make_row
from playground.why.story.requests import date_request
from playground.why.survival.comparison import ReplayComparison
from playground.why.survival.fates import Fates


def describe_contrast(fates: Fates) -> list[Row]:
    without, found = _choose_replay(fates)
    if found is None:
        return []
    if not found.differences and not found.answers:
        nodes = _name_compared(found.world)
        until = "" if found.until is None else f" up to time {format_time(found.until)}"
        return [make_row(f"Without {without}, {nodes} would get the same results{until}.")]
    for request, replayed in found.answers:
        if _is_news(request, replayed):
            name = date_request(request, fates.each[0].fault.step.number)
            answer = format_first_reply(replayed)
            return [make_row(f"Without {without}, the answer to {name} would be: {answer}.")]
    return []


def _name_compared(world: World) -> str:
    kinds = [kind for kind, pids in (("loyal", world.corrupt), ("running", world.down)) if pids]
    return " ".join(["the", *kinds, "nodes"])


def _is_news(request: ClientRequest, replayed: ClientRequest) -> bool:
    """Two answers that repeat their request's command can differ only in their slots."""
    if request.reply is None:
        return True
    rule = reply_rule(request.reply)
    return not (rule and rule.same) and format_first_reply(request) != format_first_reply(replayed)


def _choose_replay(fates: Fates) -> tuple[str, ReplayComparison | None]:
    """Prefer the replay without any fault. There is none if only one of them may matter."""
    if fates.together:
        return "the faults", fates.together
    compared = [fate for fate in fates.each if fate.comparison]
    if len(compared) != 1:
        return "", None
    [fate] = compared
    which = f" at event {fate.fault.step.number}" if fates.each[1:] else ""
    return f"the fault{which}", fate.comparison
