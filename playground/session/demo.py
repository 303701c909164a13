"""Chooses the commands that a protocol's demo adds to the live schedule."""

from __future__ import annotations

from random import Random

from playground.core.enabled import time_until_due
from playground.protocol.demos import Demo
from playground.session.events import spell_event
from playground.session.schedule import enabled_timers
from playground.session.session import Session
from playground.session.transitions import MessageAction, SessionAction
from playground.text import commands as c
from playground.text.grammar import parse
from playground.text.notation import name_text


def demo_of(session: Session) -> Demo:
    """Return the protocol's demo, or one that adds nothing."""
    demo = getattr(session.protocol.module, "demo", None)
    return demo if isinstance(demo, Demo) else Demo()


def find_cue(session: Session, demo: Demo) -> str | None:
    """Return the cue for this step, unless the user has intervened."""
    if session.setup or not (cue := demo.cues.get(session.state.step)):
        return None
    for command, end, _ in session.transcript[len(session.protocol.workload(session.nodes)) :]:
        is_cue = end.step - 1 in demo.cues and parse(demo.cues[end.step - 1]) == command
        if not (is_cue or isinstance(command, c.RunCommand | c.AdvanceCommand)):
            return None
    return cue


def find_addition(session: Session, demo: Demo, action: SessionAction | None) -> c.Command | None:
    """Return the delay or the recurring input that precedes the live schedule's next `action`."""
    state = session.state
    world = session.world
    if action is None and demo.recurring and (asks := demo.recurring(world)):
        pid, request, *_ = asks[int(Random(f"{session.seed} {state.step}").random() * len(asks))]
        return parse(f"ask {name_text(pid)} {spell_event(request)}")
    # A message arrives early rather than after a timeout, so that every attempt succeeds.
    if isinstance(action, MessageAction) and demo.delays and world.time:
        flight = state.flights[action.key]
        sent = session.history.at(flight.step).world.time or world.time
        left = sent.now + demo.delays[(flight.number - 1) % len(demo.delays)] - world.time.now
        due = time_until_due(world)
        if left > 0 and due != 0 and not enabled_timers(state):
            return c.AdvanceCommand(min(left, due or left))
    return None
