"""Ranks what an explanation has found by what a class learns from it.

First comes the mechanism: a bug, a cycle, or who waits for whom. Then follows what sets it off:
lost state, the needed faults, a race, or the bug's decisive event. Last comes why the protocol is
not to blame.
"""

from __future__ import annotations

from collections.abc import Iterator

from playground.session.outlook import STUCK
from playground.text.english import add_full_stop, join_words
from playground.text.property_names import caption, name_in_sentence, quote_title
from playground.text.styled_text import line
from playground.why.cycles import Preemption
from playground.why.explanation import Explanation
from playground.why.lost_state import LostState
from playground.why.phrases import name_nodes, name_sent
from playground.why.races.race import Race
from playground.why.run import Move
from playground.why.summary.assumptions import describe_excuse
from playground.why.summary.bugs import describe_bug, describe_decision
from playground.why.summary.events import (
    describe_event,
    describe_faults,
    find_victim,
    name_apart,
    name_kind,
)
from playground.why.summary.goals import describe_stuck
from playground.why.summary.point import Point, make_point
from playground.why.waiting.wording import describe_senders


def state_failure(found: Explanation, headline: str = "") -> Point:
    """Say what has failed, with the property's own account if there is room."""
    headline = headline or _name_failure(found)
    wordings = [line((f"{headline}.", "bad"))]
    if found.blame and found.blame.lost:  # its message would cite an event by its number
        wordings.insert(0, line((f"{headline}: ", "bad"), "it was reached, but no longer holds."))
    elif found.message not in ("", found.failed.name):
        wordings.insert(0, line((f"{headline}: ", "bad"), add_full_stop(found.message)))
    steps = {fact.step for fact in found.facts}
    steps |= {found.step} if found.verdict == "violated" else set()
    return Point(tuple(wordings), frozenset(steps - {0}))


def _name_failure(found: Explanation) -> str:
    failed = found.failed
    title = name_in_sentence(failed, short=True)
    if found.verdict in STUCK and not found.ended:
        return describe_stuck(found.verdict, [caption(failed.name, failed.label)])
    if found.verdict == "livelock":
        return f"For a while, a livelock kept the run from reaching the {title}"
    has_name = failed.label and failed.kind != "eventually"
    subject = quote_title(failed.label) if has_name else f"The {title}"
    return f"{subject} {'was' if found.ended else 'is'} {found.verdict}"


def list_causes(found: Explanation, bug_doc: str) -> list[Point]:
    """Return the causes, the most important first. `bug_doc` describes the run's known bug."""
    points = [*_describe_mechanism(found, bug_doc), *_describe_triggers(found, bug_doc)]
    return [point for point in (*points, *_describe_innocence(found)) if point.wordings]


def _describe_mechanism(found: Explanation, bug_doc: str) -> Iterator[Point]:
    if found.bug and found.bug.steps:
        move = _find_decisive(found)
        if bug_doc:
            yield describe_bug(found.bug, bug_doc, move)
        elif move:
            yield describe_decision(found.bug, move)
    if found.deadlock:
        cycle = found.deadlock.cycle
        pairs = zip(cycle, (*cycle[1:], cycle[0]), strict=True)
        edges = join_words(f"{pid} waits for {other}" for pid, other in pairs)
        yield make_point("A deadlock", [edges, f"{name_nodes(cycle)} wait for each other"])
    elif found.waits:
        yield _describe_waits(found)
    elif found.preemptions:
        yield _describe_preemptions(found.preemptions)
    elif found.cycle and (kinds := name_sent(found.cycle)):
        clauses = [f"the nodes keep sending {kinds}", "the nodes repeat the same exchange"]
        yield make_point("The cycle", clauses, [found.cycle[0].step, found.cycle[-1].step])
    elif found.standstill and not found.bug:
        kinds = join_words(sorted({route.kind for route in found.standstill.sending}))
        traffic = f"only keep sending {kinds}" if kinds else "fall silent"
        yield make_point("The symptom", [f"if the run goes on, the nodes {traffic}"])


def _describe_triggers(found: Explanation, bug_doc: str) -> Iterator[Point]:
    needed = found.needed or []
    lost = found.lost[0] if found.lost else None
    if lost:
        yield _describe_loss(lost, found)
    if any(not lost or find_victim(fault) != lost.pid for fault in needed):
        yield _describe_needed(found)
    # A race of a message that is lost only repeats that its loss is needed.
    if found.race and found.race.late[0].lost not in {fault.move.step for fault in needed}:
        yield _describe_race(found.race, found)
    if found.bug and bug_doc and (move := _find_decisive(found)):
        yield describe_decision(found.bug, move)


def _find_decisive(found: Explanation) -> Move | None:
    """Return the first move at which the bug matters, unless that is before or after the run."""
    steps = found.bug.steps[:1] if found.bug else ()
    return next((move for move in found.run.moves if move.step in steps), None)


def _describe_innocence(found: Explanation) -> Iterator[Point]:
    if found.escapes is not None:
        yield make_point("The timing is to blame", ["another order of events would succeed"])
    if found.missing_inputs and not found.ended:
        inputs = dict.fromkeys(f"{name_kind(a.input)} at {a.pid}" for a in found.missing_inputs)
        yield make_point("The goal needs further inputs", [join_words(inputs)])
    yield describe_excuse(found)
    start = found.run.first.world
    is_sound = not (start.rules.traitors or start.down or start.cuts or found.stale or found.bug)
    if is_sound and not found.faults:
        yield make_point("No fault is needed", ["no node crashes, and no message is lost"])
    elif is_sound and found.needed == [] and not found.race:
        yield make_point(
            "No fault is needed", ["this order of events fails even without the faults"]
        )


def _describe_waits(found: Explanation) -> Point:
    """Name every wait, or else the first."""
    clauses = []
    for wait in found.waits:
        verb = "wait" if wait.pids[1:] else "waits"
        awaited = join_words(wait.kinds) + describe_senders(wait)
        clauses.append(f"{name_nodes(wait.pids)} {verb} for {awaited}")
    return make_point("The symptom", ["; ".join(clauses), clauses[0]])


def _describe_preemptions(preemptions: list[Preemption]) -> Point:
    detailed = []
    for each in preemptions:
        kinds = name_sent([each.move])
        subject = f"{each.pid}'s {kinds}" if kinds else each.pid
        detailed.append(f"{subject} preempts {each.victim}")
    brief = [f"{each.pid} preempts {each.victim}" for each in preemptions]
    clauses = [f"{', then '.join(parts)}, again and again" for parts in (detailed, brief)]
    moves = (move for each in preemptions for move in (each.move, *each.turned))
    return make_point("The cycle", clauses, (move.step for move in moves))


def _describe_loss(lost: LostState, found: Explanation) -> Point:
    names = [f"“{name}”" for name, _ in lost.fields]
    is_amnesia = any(f.kind == "amnesia" and f.move.step == lost.step for f in found.faults)
    loss = f"{lost.pid} {'loses its disk' if is_amnesia else 'crashes'} and forgets"
    some = names if lost.together else names[:1]
    outcome = "reaches the goal" if found.stalled else "avoids the violation"
    remedy = f"keeping {'them' if some[1:] else 'it'} {outcome}"
    clauses = [f"{loss} {join_words(some)}; {remedy}", f"{loss} {join_words(some)}"]
    return make_point("Lost state", clauses, [lost.step])


def _describe_needed(found: Explanation) -> Point:
    """Name all needed faults, or else as many as fit."""
    needed = found.needed or []
    clauses = [*describe_faults(needed)]
    shorter = ["; ".join([*clauses[:n], "and others"]) for n in range(len(clauses) - 1, 0, -1)]
    heading = "The faults behind it" if needed[1:] else "The fault behind it"
    steps = (fault.move.step for fault in needed)
    return make_point(heading, ["; ".join(clauses), *shorter], steps)


def _describe_race(race: Race, found: Explanation) -> Point:
    """Say which order avoids the failure. Other messages may have to arrive early too."""
    late = race.late[0]
    envelope = late.envelope
    rival = race.rival.delivered
    peers = [envelope.message, rival.message] if rival and rival.src == envelope.src else []
    what = name_apart(envelope.message, peers)
    message = f"{'the copy of ' if late.is_duplicate else ''}{what} from {envelope.src}"
    event = describe_event(race.rival, peers)
    moment = event
    outcome = "the run succeeds" if found.stalled else "no violation"
    if race.late[1:] or race.answers:
        subject = f"{message} to {envelope.dst} and some other messages arrive"
    else:
        subject = f"{message} reaches {envelope.dst}"
        if rival and rival.dst == envelope.dst:
            moment = f"{name_apart(rival.message, peers)} from {rival.src}"
    clauses = [
        f"{outcome} if {subject} just before {moment}",
        f"{message} has not reached {envelope.dst} when {event}",
    ]
    steps = [late.sent, late.arrives, late.lost, race.rival.step]
    heading = "A race" if late.lost is None else "A lost message"
    return make_point(heading, clauses, steps)._replace(is_late=late.lost is None)
