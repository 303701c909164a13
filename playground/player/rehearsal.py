"""Plays a script in advance, so that a lecture can reserve the room that its later steps need."""

from contextlib import suppress

from playground.catalog.program_names import is_program
from playground.notation.grammar import parse
from playground.session.long_run import estimate_steps
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.session.state import State

MAX_EVENTS = 600
"""The length at which a rehearsal is given up, so that a long script does not delay a lecture."""


def rehearse(script: Playback) -> list[State]:
    """Return the state at each position of the script, from 0 on, in a session of its own.

    Return none if the script is too long or fails, or if it would start a real program again.
    """
    run = script.session
    if is_program(run.protocol.name):
        return []
    with suppress(Exception):  # whatever goes wrong is reported when the lecture gets there
        model = run.history.at(0).world.rules.model
        session = Session(run.protocol, run.setup, model, run.monitor.waived)
        states = [session.state]
        for step in script.scenario.step:
            for command in map(parse, step.do):
                if session.state.step + estimate_steps(command) > MAX_EVENTS:
                    return []
                session.do(command)
            states.append(session.state)
        return states
    return []
