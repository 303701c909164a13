"""Chooses the failure to explain, and runs the analyses that apply to it."""

from __future__ import annotations

from collections.abc import Generator
from dataclasses import replace

from playground.protocol import Clash, Property
from playground.session.long_run import Slices
from playground.session.session import Session
from playground.session.verdicts import FAILURES, Status, blame, run_to_end
from playground.text.errors import BadInput
from playground.why.explanation import Explanation
from playground.why.facts import find_facts
from playground.why.faults import find_needed, list_faults
from playground.why.known_bug import find_decisive
from playground.why.lost_state import find_lost_state
from playground.why.replay import MAX_REPLAYED_STEPS, Change, OutOfSteps, Replayer
from playground.why.run import read_run
from playground.why.waits import find_stuck, find_waits

MAX_STEPS = 10_000
"""The length of the longest run that is explained. All of its states are kept in memory."""


def explain(session: Session, name: str | None = None) -> Explanation | None:
    """Explain why a property has failed in the session's run so far, or return None if it has not.

    Without `name`, explain the first violation, or else the first blocked goal. Raises BadInput for
    an unknown property, or if the run is too long.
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
    chosen = wanted or next(iter(failures), "")
    if chosen not in failures:
        return None
    failed = next(p for p in session.properties if p.name == chosen)
    broken = next((b for b in session.state.broken if b.property == chosen), None)
    last = broken.step if broken else session.state.step
    if last > MAX_STEPS:
        raise BadInput(f"why explains runs of up to {MAX_STEPS:,} steps, and this one has {last:,}")
    run = yield from read_run(session, last)
    found = Explanation(failed, failures.pop(chosen), last, run, others=tuple(failures))
    found.faults = list_faults(run)
    if broken:
        found.message, found.blame = broken.why, blame(session.state, failed, broken)
        found.facts = (yield from find_facts(run, failed)) if last else []
    if any(session.protocol.hosts_program(session.world, pid) for pid in session.world.nodes):
        from playground.maelstrom import causes, clients  # slow to import

        # GiveUp only makes a client's last request its final one.
        found.facts = [fact for fact in found.facts if not isinstance(fact.value, clients.GiveUp)]
        steps = [(move.step, move.before.world, move.result.action) for move in run.moves]
        found.suspects = causes.find_suspects(steps, failed.name)
        texts = {n: causes.describe_stale_answer(world, action) for n, world, action in steps}
        found.stale = {step: text for step, text in texts.items() if text}
        found.limit = "The steps of a real program are not replayed with changes."
        return found
    try:
        yield from _replay(session, found, failed, Replayer(run, failed, not broken))
    except OutOfSteps:
        found.limit = f"The replays stopped at their limit of {MAX_REPLAYED_STEPS:,} steps."
    return found


def _replay(
    session: Session, found: Explanation, failed: Property, replayer: Replayer
) -> Slices[None]:
    """Add what replays show, the most telling first. Raises OutOfSteps."""
    stalled = None
    if replayer.blocked:
        stalled = yield from replayer.replay(Change())
        if not stalled.fails:  # the run has cycled so far, but only because of its schedule
            found.escapes = stalled.last.step - replayer.run.last.step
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
        found.waits = yield from find_waits(replayer, stalled, found.faults, needed)
        found.stuck = [] if found.waits else (yield from find_stuck(failed, stalled.last))
    needed_indices = {fault.position for fault in needed}
    decisive = found.bug.steps if found.bug else ()
    for fault in found.faults:
        matters = fault.move.step in decisive if decisive else fault.position in needed_indices
        loses = matters and fault.kind in ("crash", "amnesia")
        if loses and (lost := (yield from find_lost_state(replayer, fault))):
            found.lost.append(lost)
