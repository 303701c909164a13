"""Puts into words what a run has recorded about a fault."""

from collections.abc import Iterable
from itertools import islice
from typing import NamedTuple, assert_never

from playground.core import Crash, Envelope
from playground.protocol import Pid
from playground.session.step_record import describe_rejection
from playground.text.english import join_words
from playground.text.layer_names import name_variable
from playground.why.facts import diff_variables
from playground.why.faults import Fault
from playground.why.phrases import describe_cause, format_value, name_nodes
from playground.why.rows import MAX_DIFFERENCES
from playground.why.run import RecordedStep
from playground.why.survival import findings as f
from playground.why.survival.run_index import list_outputs, read_envelope

MESSAGE_NOUNS = {
    "duplicate": "the extra copy",
    "forge": "the forgery",
    "edit": "the edited message",
    "replay": "the replayed message",
    "reorder": "the early message",
    "detector": "the report",
}
"""By the kind of a fault, what a node reacts to."""


class Aftermath(NamedTuple):
    """What a run has recorded about a fault. Without a `step`, it is about the end of the run.

    opening  words that tie it to the fault; with them, a node's reason may replace the `text`
    """

    step: int | None
    text: str
    opening: str = ""


def describe_aftermath(fate: f.Fate, finding: f.AnyFinding) -> Aftermath | None:
    """Return None for a finding that has no row of its own: a repair, or a loss that lasts."""
    fault, step = fate.fault, finding.step
    match finding:
        case f.Repaired() | f.NotReceived():
            return None
        case f.Received(arrival=arrival):  # which may precede the loss
            envelope = read_envelope(arrival)
            copy = f"another copy of this {name_kinds([envelope])}"
            return Aftermath(None, f"{envelope.dst} gets {copy} at event {step}")
        case f.SentAgain() | f.Relayed():
            return Aftermath(step, _describe_replacement(finding))
        case f.OthersAnswered(absent=absent, received=received):
            return Aftermath(step, _describe_other_senders(received), f"without {absent}, ")
        case f.OthersSent(received=received):
            assert fault.step.flight is not None
            lost = fault.step.flight.envelope
            opening = f"without {lost.src}'s {name_kinds([lost])}, "
            return Aftermath(step, _describe_other_senders(received), opening)
        case f.NodeReaction():
            return Aftermath(step, _describe_reaction(finding), f"on {MESSAGE_NOUNS[fault.kind]}, ")
        case f.Rejected() | f.InFlight() | f.Vanished():
            return Aftermath(step, _describe_miss(fault, finding))
        case f.LostAtCut(envelopes=envelopes):
            receivers = name_nodes(each.dst for each in envelopes)
            return Aftermath(step, f"the partition loses {_sum_up(envelopes)} to {receivers}")
        case f.StillActive(blocked=blocked):
            is_news = blocked and finding is fate.findings[0]  # not after the nodes that stood in
            return Aftermath(step, _describe_active(fault, blocked)) if is_news else None
        case f.NeverTriggered(pid=pid):
            if isinstance(fault.step.action, Crash):
                return Aftermath(step, f"{pid} has not reached this crash point")
            return Aftermath(step, f"{pid} keeps its code, but the adversary may send in its name")
        case _:
            assert_never(finding)


def name_kinds(envelopes: Iterable[Envelope]) -> str:
    return join_words(dict.fromkeys(type(each.message).__name__ for each in envelopes))


def count_kinds(envelopes: Iterable[Envelope]) -> int:
    return len({type(each.message) for each in envelopes})


def describe_effects(step: RecordedStep) -> str:
    """Say, for example, "sends Accept to a1 and a2, and outputs Decided A", or return ""."""
    sent = step.result.step.sent
    receivers = f" to {name_nodes(each.dst for each in sent)}" if count_kinds(sent) == 1 else ""
    effects = [f"sends {name_kinds(sent)}{receivers}"] if sent else []
    effects += [f"outputs {format_value(output)}" for _, output in list_outputs(step)[:1]]
    return ", and ".join(effects)


def _describe_replacement(finding: f.SentAgain | f.Relayed) -> str:
    envelope = read_envelope(finding.arrival)
    src, dst = envelope.src, envelope.dst
    kind = name_kinds([envelope])
    if isinstance(finding, f.Relayed):
        return f"{dst} gets the lost {kind} from {src}, which relays it"
    if finding.is_equal:
        cause = describe_cause(finding.sending, src)
        return f"{src} sends {kind} again ({cause}), and this time {dst} receives it"
    return f"{src} sends a later {format_value(envelope.message)}, which {dst} receives"


def _describe_other_senders(received: tuple[RecordedStep, ...]) -> str:
    envelopes = [*map(read_envelope, received)]
    senders = name_nodes(each.src for each in envelopes)
    got = f"{envelopes[0].dst} has {name_kinds(envelopes)} from {senders}"
    return f"{got}; it {describe_effects(received[-1])}"


def _describe_reaction(reaction: f.NodeReaction) -> str:
    pid, step = reaction.pid, reaction.recorded
    if pid in step.after.world.down:
        return f"{pid} crashes"
    if effects := describe_effects(step):
        return f"{pid} {effects}"
    if reaction.is_changed is not False:  # the state of a program is unknown
        return f"{pid} {_describe_assignments(step, pid) or 'sends nothing'}"
    return f"{pid} only updates its timers" if reaction.has_set_timers else f"{pid} does nothing"


def _describe_assignments(step: RecordedStep, pid: Pid) -> str:
    """Name the first variables that a step has set, as in "sets promised to 2", or return ""."""
    world = step.after.world
    assignments = join_words(
        f'"{name_variable(world.nodes[pid], each.dotted)}" to {format_value(value)}'
        for each, _, value in islice(diff_variables(step.before.world, world), MAX_DIFFERENCES)
    )
    return f"sets {assignments}" if assignments else ""


def _describe_miss(fault: Fault, finding: f.Rejected | f.InFlight | f.Vanished) -> str:
    """Say why a message has had no effect."""
    noun = MESSAGE_NOUNS[fault.kind]
    match finding:
        case f.Rejected(arrival=arrival):
            envelope = read_envelope(arrival)
            if arrival.result.step.discarded:
                return f"{envelope.dst} discards {noun}: its handler fails on it"
            reason = describe_rejection(envelope, arrival.before.world.rules.model.auth)
            return f"{envelope.dst} rejects {noun}: {reason}"
        case f.InFlight(envelope=envelope, is_down=True):
            return f"{noun} waits for {envelope.dst}, which is down"
        case f.InFlight(envelope=envelope):
            return f"{noun} has not reached {envelope.dst} yet"
    return f"{noun} never arrives"


def _sum_up(envelopes: tuple[Envelope, ...]) -> str:
    is_mixed = count_kinds(envelopes) > MAX_DIFFERENCES
    return f"{len(envelopes):,} messages" if is_mixed else name_kinds(envelopes)


def _describe_active(fault: Fault, blocked: tuple[Envelope, ...]) -> str:
    what = _sum_up(blocked)
    if isinstance(action := fault.step.action, Crash):
        return f"{action.pid} is still down, with {what} waiting for it"
    return f"links are still cut, and hold up {what}"
