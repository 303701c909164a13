"""Plays a script in advance, so that a lecture can reserve the room that its later steps need."""

from __future__ import annotations

from contextlib import suppress

from playground.catalog.program_names import is_program
from playground.session.long_run import estimate_steps
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.session.state import State
from playground.text.grammar import parse

MAX_EVENTS = 600
"""The length at which a rehearsal stops, so that a long script does not delay its lecture."""


def rehearse(script: Playback) -> list[State]:
    """Return the state at each position of the script, from 0 on, in a session of its own.

    The list ends early at a step that is too long or fails. A real program is not started again.
    """
    run = script.session
    first = run.history.at(0)
    states = [first]
    if is_program(run.protocol.name):
        return states
    with suppress(Exception):  # whatever goes wrong is reported when the lecture gets there
        session = Session(run.protocol, run.setup, first.world.rules.model, run.monitor.waived)
        for step in script.scenario.step:
            for command in map(parse, step.do):
                if session.state.step + estimate_steps(command) > MAX_EVENTS:
                    return states
                session.do(command)
            states.append(session.state)
    return states
