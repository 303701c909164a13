"""Chooses the failure to explain, and runs the analyses that apply to it."""

from __future__ import annotations

from collections.abc import Generator, Iterable, Sequence
from copy import copy
from dataclasses import replace

from playground import protocol
from playground.core import Ask, Heal, Recover
from playground.protocol import Clash, Property
from playground.session.long_run import Slices
from playground.session.session import Session
from playground.session.verdicts import CYCLE_SEARCH_STEPS, FAILURES, Status, blame, run_to_end
from playground.text.english import add_full_stop
from playground.text.errors import BadInput
from playground.why.cycles import find_cycle, find_preemptions
from playground.why.explanation import Explanation
from playground.why.facts import find_facts
from playground.why.faults import ReplayRaised, find_needed, list_faults
from playground.why.known_bug import find_decisive
from playground.why.lost_state import find_lost_state
from playground.why.races.ranking import Clues
from playground.why.races.search import find_race
from playground.why.replay import MAX_REPLAYED_STEPS, Change, OutOfSteps, Replayer
from playground.why.replies import find_replies
from playground.why.run import read_run
from playground.why.stall import explain_stall

MAX_STEPS = 10_000
"""The length of the longest run that is explained. All of its states are kept in memory."""

MAX_EARLIER_STATES = 8
EARLIER_CYCLE_STEPS = 200
"""How many states are checked for a block that has ended, and how many steps for such a cycle."""


def explain(session: Session, name: str | None = None) -> Explanation | None:
    """Explain why a property has failed in the session's run so far, or return None if it has not.

    Without `name`, explain the first violation, or else the first blocked goal, or else the latest
    block that has ended. Raises BadInput for an unknown property, or if the run is too long.
    """
    return run_to_end(explain_in_slices(session, name))


def explain_in_slices(session: Session, name: str | None = None) -> Slices[Explanation | None]:
    """Work like `explain`, yielding the number of steps replayed so far."""
    spent = 0
    work = _explain(session, name)
    while True:
        try:
            spent = max(spent, next(work) or 0)
        except StopIteration as stop:
            found: Explanation | None = stop.value
            return found
        yield spent


def _explain(session: Session, name: str | None) -> Generator[int | None, None, Explanation | None]:
    """Yield the number of replayed steps, or None or 0 during other work."""
    wanted = session.protocol.property(name).name if name else None
    failures: dict[str, Status] = {b.property: "violated" for b in session.state.broken}
    if not failures or (wanted and wanted not in failures):
        verdicts = yield from session.judging()
        failures |= {name: word for name, word in verdicts.items() if word in FAILURES}
    chosen = wanted or _choose_failure(session, failures)
    if chosen not in failures:
        earlier = yield from _explain_earlier(session, wanted)
        return earlier and replace(earlier, others=tuple(failures))  # not those of that time
    failed = next(p for p in session.properties if p.name == chosen)
    broken = next((b for b in session.state.broken if b.property == chosen), None)
    last = broken.step if broken else session.state.step
    if last > MAX_STEPS:
        raise BadInput(
            f"why explains runs of up to {MAX_STEPS:,} events, and this one has {last:,}"
        )
    run = yield from read_run(session, last)
    found = Explanation(failed, failures.pop(chosen), last, run, others=tuple(failures))
    found.faults = list_faults(run)
    if broken:
        found.message = broken.why
        found.blame = blame(session.state, failed, broken)
        found.facts = (yield from find_facts(run, failed)) if last else []
        found.replies = find_replies(run, found.facts)
    elif found.verdict == "livelock":
        found.cycle = yield from find_cycle(run.moves[-CYCLE_SEARCH_STEPS:])
    if any(session.protocol.hosts_program(session.world, pid) for pid in session.world.nodes):
        from playground.maelstrom import causes, clients  # slow to import

        # GiveUp only makes a client's last request its final one.
        found.facts = [fact for fact in found.facts if not isinstance(fact.value, clients.GiveUp)]
        steps = [(move.step, move.before.world, move.result.action) for move in run.moves]
        found.suspects = causes.find_suspects(steps, failed.name)
        texts = {n: causes.describe_stale_answer(world, action) for n, world, action in steps}
        found.stale = {step: text for step, text in texts.items() if text}
        found.limit = "A real program is not replayed with changes."
        return found
    try:
        yield from _replay(session, found, failed, Replayer(run, failed, not broken))
    except ReplayRaised as error:
        found.limit = add_full_stop(f"The needed faults are unknown: without one of them, {error}")
    except OutOfSteps:
        found.limit = f"The replays stopped at their limit of {MAX_REPLAYED_STEPS:,} events."
    return found


def _choose_failure(session: Session, failures: Iterable[str]) -> str:
    """Return the first failure. A change need not keep the lemmas, so those then come last."""
    lemmas = {p.name for p in session.properties if p.lemma and session.changes}
    return min(failures, key=lambda name: name in lemmas, default="")


def _explain_earlier(
    session: Session, wanted: str | None
) -> Generator[int | None, None, Explanation | None]:
    """Explain a goal that was out of reach in a cycle, or until a repair or an input."""
    goals = {p.name for p in session.properties if p.kind == "eventually"}
    goals = goals & {wanted} if wanted else goals
    if not goals or session.state.step > MAX_STEPS:
        return None
    run = yield from read_run(session, session.state.step)
    past = copy(session)
    past.history = session.history.alone()
    past.listeners = []
    states = {n: result.state for n, result in past.history.walk(1, run.last.step)}
    unreached = {n for n, state in states.items() if goals - {*state.goals}}
    faulty = min((fault.move.step for fault in list_faults(run)), default=run.last.step)
    repairs = (m.step for m in run.moves if isinstance(m.action, Recover | Heal | Ask))
    steps = sorted(unreached & {n - 1 for n in repairs if n > faulty})[-MAX_EARLIER_STATES:]
    cycle = yield from find_cycle(run.moves[: max(unreached, default=0)][-EARLIER_CYCLE_STEPS:])
    for step in sorted([*steps, *(move.step for move in cycle[-1:])], reverse=True):
        past.history.go(step)
        words = yield from past.judging()
        for name in (name for name, word in words.items() if name in goals and word in FAILURES):
            found = yield from _explain(past, name)
            # A goal that only lacked an input is no block.
            if found and (found.needed or found.cycle):
                past.history.go(step + 1)
                is_over = (yield from past.judging())[name] not in FAILURES
                reached = (n for n in states if n > step and name in states[n].goals)
                end = step + 1 if is_over else next(reached, run.last.step)
                found.ended = next(move for move in run.moves if move.step == end)
                return found
    return None


def _replay(
    session: Session, found: Explanation, failed: Property, replayer: Replayer
) -> Slices[None]:
    """Add what replays show, the most telling first. Raises OutOfSteps."""
    stalled = None
    if replayer.blocked:
        stalled = yield from replayer.replay(Change())
        if not stalled.fails:  # the run has cycled so far, but only because of its schedule
            found.escapes = stalled.last.goals[failed.name] - replayer.run.last.step
            if found.cycle:
                found.preemptions = yield from find_preemptions(replayer, found.cycle)
            return
        found.stalled = stalled
        verdict = failed(stalled.last.world)
        found.message = verdict if isinstance(verdict, str) else ""
        is_lasting = isinstance(verdict, Clash) and verdict == failed(found.run.last.world)
        if is_lasting and found.step:  # the goal's complaint is about this run, and it stays
            found.facts = yield from find_facts(found.run, replace(failed, kind="always"))
    found.bug = yield from find_decisive(session, replayer)
    needed = found.needed = yield from find_needed(replayer, found.faults)
    if stalled:
        yield from explain_stall(found, replayer, stalled, needed, _read_workload(session))
    needed_indices = {fault.position for fault in needed}
    decisive = found.bug.steps if found.bug else ()
    for fault in found.faults:
        matters = fault.move.step in decisive if decisive else fault.position in needed_indices
        loses = matters and fault.kind in ("crash", "amnesia")
        if loses and (lost := (yield from find_lost_state(replayer, fault))):
            found.lost.append(lost)
    clues = Clues(needed, decisive)
    found.race = yield from find_race(session, replayer, clues)


def _read_workload(session: Session) -> Sequence[protocol.Ask]:
    try:
        return session.protocol.workload(session.nodes)
    except BadInput:  # a script runs even if the workload does not fit its set-up
        return ()
