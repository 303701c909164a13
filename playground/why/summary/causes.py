"""Ranks what an explanation has found by what a class learns from it.

First comes the mechanism: a bug, a cycle, or who waits for whom. Then follows what sets it off:
lost state, the needed faults, a race, or the bug's decisive event. Last comes why the protocol is
not to blame.

Each becomes a `Point`. `Explanation.stalled` is set if the failure is a goal out of reach, rather
than a violation.
"""

from collections.abc import Iterator

from playground.notation.property_names import caption, quote_title
from playground.session.verbs import StepVerb, inflect
from playground.text.english import add_full_stop, join_words
from playground.text.layer_names import name_variable
from playground.text.styled_text import line
from playground.why.cycles import Preemption
from playground.why.explanation import Explanation
from playground.why.lost_state import LostState
from playground.why.phrases import name_nodes, name_sent
from playground.why.races.race import Race
from playground.why.run import RecordedStep
from playground.why.summary.assumptions import describe_excuse
from playground.why.summary.bugs import describe_bug, describe_decision
from playground.why.summary.events import (
    describe_event,
    describe_faults,
    find_victim,
    name_apart,
    name_kind,
)
from playground.why.summary.point import Point, make_point
from playground.why.waiting.deadlock import Deadlock
from playground.why.waiting.standstill import Standstill
from playground.why.waiting.wording import describe_senders
from playground.why.wording import make_verdict


def state_failure(found: Explanation, headline: str = "") -> Point:
    """Say what has failed, with the property's own account if there is room."""
    verdict = make_verdict(found, quote_title(caption(found.failed.name, found.failed.label)))
    steps = {fact.step for fact in found.facts}
    if found.ended:
        verdict = verdict._replace(scope=f"earlier {verdict.scope}", cut_off="", is_local=False)
    elif verdict.word == "violated":
        verdict = verdict._replace(scope="")  # a slide does not number its events
        steps.add(found.step)
    if found.blame and found.blame.lost:  # its message would cite an event by its number
        verdict = verdict._replace(detail="it was reached, but no longer holds")
    headline = headline or verdict.format_claim()
    wordings = [line((f"{headline}.", "bad"))]
    if verdict.detail:
        wordings.insert(0, line((headline, "bad"), add_full_stop(verdict.format_detail())))
    return Point(tuple(wordings), frozenset(steps - {0}))


def list_causes(found: Explanation, bug_doc: str) -> list[Point]:
    """Return the causes, the most important first. `bug_doc` describes the run's known bug."""
    points = [*_describe_mechanism(found, bug_doc), *_describe_triggers(found, bug_doc)]
    return [point for point in (*points, *_describe_innocence(found)) if point.wordings]


def _describe_mechanism(found: Explanation, bug_doc: str) -> Iterator[Point]:
    """Yield the known bug, and the most specific account of why the run is stuck."""
    if found.bug and found.bug.steps:
        step = _find_decisive(found)
        if bug_doc:
            yield describe_bug(found.bug, bug_doc, step)
        elif step:
            yield describe_decision(found.bug, step)
    if found.deadlock:
        yield _describe_deadlock(found.deadlock)
    elif found.waits:
        yield _describe_waits(found)
    elif found.preemptions:
        yield _describe_preemptions(found.preemptions)
    elif found.cycle and (kinds := name_sent(found.cycle)):
        clauses = [f"the nodes keep sending {kinds}", "the nodes repeat the same exchange"]
        yield make_point("The cycle", clauses, [found.cycle[0].number, found.cycle[-1].number])
    elif found.standstill and not found.bug:
        yield _describe_standstill(found.standstill)


def _describe_deadlock(deadlock: Deadlock) -> Point:
    edges = join_words(f"{pid} waits for {other}" for pid, other in deadlock.edges)
    return make_point("A deadlock", [edges, f"{name_nodes(deadlock.cycle)} wait for each other"])


def _describe_standstill(standstill: Standstill) -> Point:
    kinds = join_words(sorted({route.kind for route in standstill.sending}))
    traffic = f"only keep sending {kinds}" if kinds else "fall silent"
    return make_point("The symptom", [f"if the run goes on, the nodes {traffic}"])


def _describe_triggers(found: Explanation, bug_doc: str) -> Iterator[Point]:
    """Yield what sets the failure off: lost state, faults, a race, and the bug's decisive event."""
    needed = found.culprits
    unmentioned = needed
    if found.lost:
        lost_state = found.lost[0]
        yield _describe_lost_state(lost_state, found)
        # That point already names the crash of its node.
        unmentioned = [fault for fault in needed if find_victim(fault) != lost_state.pid]
    if unmentioned:
        yield _describe_needed(found)
    if found.race:
        dropped_at = found.race.late[0].lost  # None unless the run drops the late message
        # If that drop is a needed fault, the race would only repeat it.
        if dropped_at not in {fault.step.number for fault in needed}:
            yield _describe_race(found.race, found)
    # Without `bug_doc`, the decisive event has already been given as the mechanism.
    if found.bug and bug_doc and (step := _find_decisive(found)):
        yield describe_decision(found.bug, step)


def _find_decisive(found: Explanation) -> RecordedStep | None:
    """Return the first step at which the bug matters, unless that is before or after the run."""
    steps = found.bug.steps[:1] if found.bug else ()
    return next((step for step in found.run.steps if step.number in steps), None)


def _describe_innocence(found: Explanation) -> Iterator[Point]:
    """Yield what is not to blame: the protocol, or else any fault."""
    if found.escapes is not None:
        yield make_point("The timing is to blame", ["another order of events would succeed"])
    if found.further_inputs:
        inputs = dict.fromkeys(f"{name_kind(a.input)} at {a.pid}" for a in found.further_inputs)
        yield make_point("The goal needs further inputs", [join_words(inputs)])
    yield describe_excuse(found)
    if _has_unlisted_fault(found):
        return
    if not found.faults:
        yield make_point("No fault is needed", ["no node crashes, and no message is lost"])
    elif found.needed == [] and not (found.race or found.awaited):
        yield make_point(
            "No fault is needed", ["this order of events fails even without the faults"]
        )


def _has_unlisted_fault(found: Explanation) -> bool:
    """Check for a fault that is no step of the run: a faulty start, a stale answer or a bug."""
    start = found.run.first.world
    return bool(start.corrupt or start.down or start.cuts or found.stale or found.bug)


def _describe_waits(found: Explanation) -> Point:
    """Name every wait, or else the first."""
    clauses = []
    for wait in found.waits:
        verb = "wait" if len(wait.pids) > 1 else "waits"
        awaited = wait.kind + describe_senders(wait)
        clauses.append(f"{name_nodes(wait.pids)} {verb} for {awaited}")
    return make_point("The symptom", ["; ".join(clauses), clauses[0]])


def _describe_preemptions(preemptions: list[Preemption]) -> Point:
    """Say which nodes keep interrupting each other's attempts in a livelock."""
    detailed = []
    for each in preemptions:
        kinds = name_sent([each.step])
        subject = f"{each.pid}'s {kinds}" if kinds else each.pid
        detailed.append(f"{subject} preempts {each.victim}")
    brief = [f"{each.pid} preempts {each.victim}" for each in preemptions]
    clauses = [f"{', then '.join(parts)}, again and again" for parts in (detailed, brief)]
    steps = (step for each in preemptions for step in (each.step, *each.altered))
    return make_point("The cycle", clauses, (step.number for step in steps))


def _describe_lost_state(lost: LostState, found: Explanation) -> Point:
    """Name the fields that had to survive together, or the first of those that suffice alone."""
    fields = lost.fields if lost.together else lost.fields[:1]
    node = found.run.last.world.nodes[lost.pid]
    names = join_words([f"“{name_variable(node, name)}”" for name, _ in fields])
    is_amnesia = any(f.kind == "amnesia" and f.step.number == lost.step for f in found.faults)
    fault = "loses its disk" if is_amnesia else inflect(StepVerb.CRASH).present
    loss = f"{lost.pid} {fault} and forgets {names}"
    pronoun = "them" if len(fields) > 1 else "it"
    outcome = "reaches the goal" if found.stalled else "avoids the violation"
    if lost.repaired:
        outcome += " once the faults end"
    return make_point("Lost state", [f"{loss}; keeping {pronoun} {outcome}", loss], [lost.step])


def _describe_needed(found: Explanation) -> Point:
    """Name all faults that are to blame, or else as many as fit."""
    needed = found.culprits
    clauses = [*describe_faults(needed)]
    counts = reversed(range(1, len(clauses)))
    shorter = ["; ".join([*clauses[:count], "and others"]) for count in counts]
    heading = "The faults behind it" if len(needed) > 1 else "The fault behind it"
    steps = (fault.step.number for fault in needed)
    return make_point(heading, ["; ".join(clauses), *shorter], steps)


def _describe_race(race: Race, found: Explanation) -> Point:
    """Say which order avoids the failure: a late message arrives just before the step `race.rival`.

    Other messages may have to arrive early too.
    """
    late = race.late[0]
    envelope = late.envelope
    rival = race.rival.delivered
    # Two messages of one sender may need a detail to tell them apart.
    similar = [envelope.message, rival.message] if rival and rival.src == envelope.src else []
    message = f"{name_apart(envelope.message, similar)} from {envelope.src}"
    if late.is_duplicate:
        message = f"the copy of {message}"
    event = describe_event(race.rival, similar)
    if len(race.late) > 1 or race.answers:
        order = f"{message} to {envelope.dst} and some other messages arrive just before {event}"
    elif rival and rival.dst == envelope.dst:
        rival_message = f"{name_apart(rival.message, similar)} from {rival.src}"
        order = f"{message} reaches {envelope.dst} just before {rival_message}"
    else:
        order = f"{message} reaches {envelope.dst} just before {event}"
    outcome = "the run succeeds" if found.stalled else "no violation"
    clauses = [f"{outcome} if {order}", f"{message} has not reached {envelope.dst} when {event}"]
    steps = [late.sent, late.arrives, late.lost, race.rival.number]
    if late.is_lost:
        return make_point("A lost message", clauses, steps)
    return make_point("A race", clauses, steps)._replace(is_late=True)
