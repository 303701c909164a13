"""Chooses the commands that a protocol's demo adds to the live schedule."""

from collections.abc import Mapping
from random import Random
from typing import Any

from playground.catalog.protocol_file import ProtocolFile
from playground.core.enabled import time_until_due
from playground.notation import commands as c
from playground.notation.grammar import parse
from playground.notation.node_names import name_text
from playground.protocol import Model
from playground.protocol.demos import Demo
from playground.session.live import propose_action
from playground.session.schedule import enabled_timers
from playground.session.session import Session
from playground.session.spelling import spell_event
from playground.session.transcript import TranscriptEntry
from playground.session.transitions import MessageAction, SessionAction


def demo_of(protocol: ProtocolFile) -> Demo:
    """Return the protocol's demo, or one that adds nothing."""
    demo = getattr(protocol.module, "demo", None)
    return demo if isinstance(demo, Demo) else Demo()


def start_free_play(
    protocol: ProtocolFile, setup: Mapping[str, Any], model: Model | None = None
) -> Session:
    """Return a session for the screen that follows no script. Raises BadInput."""
    return Session(protocol, setup, model, frozenset(demo_of(protocol).waived))


def find_next_action(session: Session) -> SessionAction | None:
    return propose_action(session.schedule(c.RunCommand("live", 1)), session.state)


def choose_command(
    session: Session, demo: Demo, action: SessionAction | None, steps: int = 1
) -> c.Command | str | None:
    """Return what the demo adds before the next `action`, or else a run of at most `steps` steps.

    Only a cue is a string.
    """
    if added := find_cue(session, demo) or find_addition(session, demo, action):
        return added
    if action is None:
        return None
    if demo.delays:  # it may add something before any step
        return c.RunCommand("live", 1)
    steps_to_cues = (at - session.state.step for at in demo.cues if at > session.state.step)
    return c.RunCommand("live", min([steps, *steps_to_cues]))


def find_cue(session: Session, demo: Demo) -> str | None:
    """Return the command that the demo has for this step, unless the user has intervened."""
    cue = demo.cues.get(session.state.step)
    if session.setup or not cue:
        return None
    workload = session.protocol.workload(session.nodes)
    # The transcript begins with the workload's inputs, which are no intervention.
    later = session.transcript[len(workload) :]
    return cue if all(_is_part_of_demo(entry, demo) for entry in later) else None


def _is_part_of_demo(entry: TranscriptEntry, demo: Demo) -> bool:
    """Check whether an executed command is one of the demo's cues, or only lets the run go on."""
    before = entry.end.step - 1  # a cue takes one step, and is listed under the step before it
    is_cue = before in demo.cues and parse(demo.cues[before]) == entry.command
    return is_cue or isinstance(entry.command, c.RunCommand | c.AdvanceCommand)


def find_addition(session: Session, demo: Demo, action: SessionAction | None) -> c.Command | None:
    """Return the delay or the recurring input that precedes the live schedule's next `action`."""
    if action is None:
        return _draw_recurring_input(session, demo)
    if isinstance(action, MessageAction):
        return _delay_message(session, demo, action.key)
    return None


def _draw_recurring_input(session: Session, demo: Demo) -> c.Command | None:
    asks = demo.recurring(session.world) if demo.recurring else None
    if not asks:
        return None
    lot = Random(f"{session.seed} {session.state.step}").random()
    pid, request, *_ = asks[int(lot * len(asks))]
    return parse(f"ask {name_text(pid)} {spell_event(request)}")


def _delay_message(session: Session, demo: Demo, key: int) -> c.AdvanceCommand | None:
    """Let time pass until a message has had its delay. Messages take the demo's delays in turn.

    A message arrives early rather than after a timeout, so that every attempt succeeds.
    """
    time = session.world.time
    if not (demo.delays and time):
        return None
    flight = session.state.flights[key]
    sent = session.history.at(flight.step).world.time or time
    delay = demo.delays[(flight.number - 1) % len(demo.delays)]
    left = sent.now + delay - time.now
    until_due = time_until_due(session.world)
    if left > 0 and until_due != 0 and not enabled_timers(session.state):
        return c.AdvanceCommand(min(left, until_due or left))
    return None
