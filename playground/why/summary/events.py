"""Names events, faults and messages with as few details as tell them apart in a diagram.

The details of an event are the parts of its label, such as a ballot and a value.
"""

from collections.abc import Collection, Sequence

from playground.core import Ask, Corrupt, Crash, Cut, Deliver, Envelope, Fire, Recover
from playground.core.assumptions import name_breaches
from playground.protocol import Event, Pid
from playground.protocol.detector import Oracle
from playground.session.verbs import StepVerb, inflect
from playground.views.event_text import split_label
from playground.views.grouping import group_by
from playground.views.partitions import partition_of
from playground.why import phrases
from playground.why.faults import Fault
from playground.why.phrases import name_nodes
from playground.why.races.ranking import is_timeout
from playground.why.run import RecordedStep


def name_kind(event: Event) -> str:
    return type(event).__name__


def name_apart(event: Event, others: Collection[Event]) -> str:
    """Name an event by its kind, and by the first detail that another one of that kind lacks."""
    similar = [other for other in others if type(other) is type(event) and other != event]
    other_details = [split_label(other)[1] for other in similar]
    for detail in split_label(event)[1]:
        if any(detail not in details for details in other_details):
            return f"{name_kind(event)} {detail}".strip()
    return name_kind(event)


def name_in_full(event: Event) -> str:
    return f"{name_kind(event)} {', '.join(split_label(event)[1])}".strip()


def describe_event(step: RecordedStep, others: Collection[Event] = ()) -> str:
    """Say what happens in a step, as in "p1 receives Promise from a3"."""
    does = phrases.find_present_tense(step)
    match step.result.action:
        case Deliver(envelope):
            what = name_apart(envelope.message, others)
            return f"{envelope.dst} {does} {what} from {envelope.src}"
        case Fire(pid, timer) if is_timeout(step):
            return f"{pid}'s {name_kind(timer.bare)} timer fires"
        case Fire(pid, timer):
            return f"{pid} handles {name_kind(timer.bare)}"
        case Ask(pid, asked) if not isinstance(asked, Oracle):
            return f"{pid} {does} {name_kind(asked)}"
    return phrases.describe_step(step)


def find_subject(step: RecordedStep) -> Pid | None:
    """Return the node that receives a message or an input, with which the event's clause begins."""
    if step.delivered:
        return step.delivered.dst
    return step.action.pid if isinstance(step.action, Ask) else None


def find_victim(fault: Fault) -> Pid | None:
    """Return the node that crashes or loses its disk."""
    action = fault.step.action
    return action.pid if isinstance(action, Crash | Recover) else None


def describe_faults(faults: Sequence[Fault]) -> list[str]:
    """Return a clause for each fault. Like faults share one."""
    groups = group_by(_find_group, faults)
    return [*dict.fromkeys(map(_describe_group, groups.values()))]


def _find_group(fault: Fault) -> object:
    """Return a key that is equal for the faults that share a clause."""
    if envelope := phrases.find_envelope(fault):
        return fault.kind, envelope.src, type(envelope.message)
    if fault.kind in ("crash", "corrupt", "timing"):
        return fault.kind
    return fault.step_index


def _describe_group(faults: Sequence[Fault]) -> str:
    """Return the one clause for faults that `_find_group` has put together."""
    first = faults[0]
    if envelopes := [envelope for each in faults if (envelope := phrases.find_envelope(each))]:
        if first.kind == "edit":  # only its kind is named, which the edit has not changed
            return _describe_messages(envelopes, f"is {inflect(StepVerb.EDIT).label}")
        return _describe_messages(envelopes, phrases.describe_message_fault(first))
    if first.kind == "crash" and len(faults) > 1:
        repeatedly = f"{inflect(StepVerb.CRASH).present} repeatedly"
        return _describe_faulty_nodes(faults, singular=repeatedly, plural="crash")
    if first.kind == "corrupt":
        return _describe_faulty_nodes(faults, singular="is a traitor", plural="are traitors")
    if first.kind == "timing":
        return _describe_timing(faults)
    if isinstance(cut := first.step.result.action, Cut):
        return _describe_cut(first.step, cut)
    return phrases.describe_faults(faults)


def _describe_faulty_nodes(faults: Sequence[Fault], singular: str, plural: str) -> str:
    actions = [each.step.action for each in faults]
    pids = {action.pid for action in actions if isinstance(action, Crash | Corrupt)}
    return f"{name_nodes(pids)} {plural if len(pids) > 1 else singular}"


def _describe_timing(faults: Sequence[Fault]) -> str:
    nouns = name_breaches([breach for each in faults for breach in each.step.breaches])
    return nouns[0] if len(nouns) == 1 else "the timing assumptions are broken"


def _describe_messages(envelopes: Sequence[Envelope], predicate: str) -> str:
    first = envelopes[0]
    receivers = {envelope.dst for envelope in envelopes}
    what = f"{name_kind(first.message)} from {first.src} to {name_nodes(receivers)}"
    return f"{what} {predicate}{' more than once' if len(envelopes) > len(receivers) else ''}"


def _describe_cut(step: RecordedStep, cut: Cut) -> str:
    """Describe the partition that a cut leads to, or else the links that it cuts."""
    sides = partition_of(step.after.world).sides
    if len(sides) == 2 and sides != partition_of(step.before.world).sides:
        smaller, larger = sorted(sides, key=len)
        return f"a partition separates {name_nodes(smaller)} from {name_nodes(larger)}"
    if len(sides) > 2:
        return f"a partition splits the nodes into {len(sides)} groups"
    if len({frozenset(link) for link in cut.links}) > 1:
        return "some links are cut"
    src, dst = min(cut.links)
    ends = f"between {src} and {dst}" if len(cut.links) > 1 else f"from {src} to {dst}"
    return f"the link {ends} is cut"
