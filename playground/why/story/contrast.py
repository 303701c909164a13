"""Says whether the faults have changed an answer, if a replay without them shows that."""

from __future__ import annotations

from playground.protocol.replies import reply_rule
from playground.values import format_time
from playground.views.requests import format_first_reply
from playground.why.rows import Row, make_row
from playground.why.story.requests import name_request
from playground.why.survival.comparison import ReplayComparison
from playground.why.survival.fates import Fates


def describe_contrast(fates: Fates) -> list[Row]:
    without, found = _choose_replay(fates)
    if found is None:
        return []
    if not found.differences and not found.answers:
        nodes = "the running nodes" if found.world.down else "the nodes"
        until = "" if found.until is None else f" up to time {format_time(found.until)}"
        return [make_row(f"Without {without}, {nodes} would get the same results{until}.")]
    for request, replayed in found.answers:
        rule = reply_rule(replayed.reply) if replayed.reply else None
        # If both answers repeat the request's command, only their slots can differ.
        if rule and not (rule.same and request.reply):
            name, answer = name_request(request), format_first_reply(replayed)
            return [make_row(f"Without {without}, the answer to {name} would be: {answer}.")]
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
