"""Decides by replays whether a violation in a run that has left the model is a bug.

It is one if it also occurs without the faults that took the run there. `why` uses the same replays
as the bar and `play`, but has a larger budget for them.
"""

from __future__ import annotations

from contextlib import suppress

from playground.session.blame import Blame, blame
from playground.session.budget import LOOKAHEAD_WORK, estimate_step
from playground.session.long_run import Slices
from playground.session.session import Session
from playground.session.state import BrokenProperty
from playground.why.faults import (
    Fault,
    ReplayRaised,
    find_needed,
    list_faults,
    postpone_arrivals,
    replay_with,
)
from playground.why.replay import OutOfSteps, Replayer
from playground.why.run import read_run

BUG_IN_REPLAY = "BUG: it also fails without the faults that took this run outside the model"


def settle_blames(session: Session) -> Slices[None]:
    """Let the session know the blame for each violation whose replays are cheap."""
    for broken in session.state.broken:
        yield from settle_blame(session, broken)


def settle_blame(session: Session, broken: BrokenProperty) -> Slices[None]:
    """Replay with the work of one lookahead at most. Real programs are not replayed."""
    if not session.needs_replay(broken):
        return
    found = session.find_blame(broken)
    limit = LOOKAHEAD_WORK // estimate_step(session.history.at(broken.step))
    if broken.step <= limit and not has_program(session):
        run = yield from read_run(session, broken.step)
        faults = [postpone_arrivals(run, fault) for fault in list_faults(run)]
        replayer = Replayer(run, session.protocol.property(broken.property), blocked=False)
        replayer.limit = limit
        with suppress(OutOfSteps, ReplayRaised):
            _, found = yield from find_cause(session, replayer, faults)
    session.keep_blame(broken, found)


def has_program(session: Session) -> bool:
    return any(session.protocol.hosts_program(session.world, pid) for pid in session.world.nodes)


def find_cause(
    session: Session, replayer: Replayer, faults: list[Fault]
) -> Slices[tuple[list[Fault], Blame]]:
    """Return the faults that a violation needs, and its blame in the replay with only those.

    Raises OutOfSteps or ReplayRaised.
    """
    failed = replayer.property
    broken = next(each for each in session.state.broken if each.property == failed.name)
    in_run = blame(session.state, failed, broken)
    needed = yield from find_needed(replayer, faults)
    if len(needed) == len(faults):
        return needed, in_run
    last = (yield from replay_with(replayer, faults, needed)).last
    # The faults must be those behind the facts that clash in the run. But the message on a lost
    # goal has an event's number, which any omitted fault shifts.
    if needed and failed.kind != "eventually" and last.broken[0].why != broken.why:
        needed = yield from find_needed(replayer, faults, clash=broken.why)
        last = (yield from replay_with(replayer, faults, needed)).last
    found = blame(last, failed, last.broken[0])
    if found.bug and not in_run.bug:
        return needed, found._replace(ruling=BUG_IN_REPLAY)
    return needed, found
