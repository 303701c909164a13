"""Finds the sequences of inputs that stop in every run, so that their later inputs are untested."""

from collections.abc import Iterable

from playground.checking.audit.variables import locate_member
from playground.checking.model_checker.packed.dispatches import Dispatch
from playground.checking.model_checker.packed.sequences import InputWait
from playground.protocol.remarks import Remark
from playground.protocol.replies import declared_reply


def find_unanswered(dispatches: Iterable[Dispatch]) -> list[Remark]:
    """Return a remark for each kind of input after which a sequence always waited in vain."""
    waits = [each for each in dispatches if isinstance(each, InputWait)]
    answered = {type(each.awaited) for each in waits if each.is_answered}
    return sorted({_make_remark(each) for each in waits if type(each.awaited) not in answered})


def _make_remark(wait: InputWait) -> Remark:
    name = type(wait.awaited).__name__
    place = locate_member(type(wait.awaited), "")
    untested = f"the inputs after {name} are untested"
    if declared_reply(wait.awaited):
        problem = f"{untested}, as no run answered it"
        return Remark("never_answered", *place, problem, "try larger bounds")
    problem = f"{untested}, as they wait for a Decision that never came"
    remedy = f"mark the reply @answers({name}), or {name} @no_reply"
    return Remark("reply", *place, problem, remedy)
