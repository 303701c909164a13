"""A seeded sweep that edits, forges, drops and duplicates every kind of message.

`python -m tests.tampering TRIALS [PROTOCOL...]` prints each fault with the commands that cause it.
"""

# ruff: noqa: T201

import json
import sys
from contextlib import suppress
from fractions import Fraction
from random import Random

from playground.catalog.catalog import load, names
from playground.protocol import Map
from playground.protocol.events import dotted
from playground.session.spelling import spell_event
from playground.session.verdicts import bugs
from playground.text.errors import BadInput
from playground.values import parts_of, replace, text
from playground.views.event_trace import EventTrace
from playground.views.picture_export import as_json
from playground.views.pictures import drawings, stack_pictures
from playground.views.stage.captions import describe_selection, describe_step
from playground.views.step_summary import summarize_step
from tests.helpers import with_workload
from tests.readability import card, make_scene, queue_text, random_run, scripted_runs, stage, states

STEPS = 25


def odd_values(value, pids):
    """Values that no honest node would send in the place of this one."""
    match value:
        case bool():
            yield not value
        case int() | Fraction():
            yield from (value + 1, 0, -1, 99, 10**9)
        case str():
            yield from ("zz", pids[0], pids[-1]) if value in pids else ("zz", "", 1, (), None)
        case tuple():
            yield from ((), value + value[-1:], value[:-1])
            for i, part in enumerate(value[:3]):
                yield from ((*value[:i], x, *value[i + 1 :]) for x in odd_values(part, pids))
        case frozenset():
            yield from (frozenset(), value | {"zz"})
            for part in sorted(value, key=text)[:1]:
                yield from (value - {part} | {x} for x in odd_values(part, pids))
        case Map():
            yield Map()
            for key in list(value)[:1]:
                yield from (value.without(key) | {x: value[key]} for x in odd_values(key, pids))
                yield from (value | {key: x} for x in odd_values(value[key], pids))
        case None:
            yield from ("zz", 10**9)
        case _:
            for name, part in (parts_of(value) or {}).items():
                for x in odd_values(part, pids):
                    with suppress(TypeError, ValueError):  # the record validates its fields
                        yield replace(value, **{name: x})


def moments(sessions):
    """For each kind of message, a session and a state in which one is in flight."""
    found = {}
    for session in sessions:
        if "bug" not in session.setup and len(session.nodes) <= 8:
            for state in states(session):
                for flight in () if state.outside or state.broken else state.in_flight():
                    if flight.envelope.dst not in state.world.down:
                        found.setdefault(type(flight.envelope.message), (session, state, flight))
    return found.values()


def attacks(state, flight):
    e, pids = flight.envelope, state.world.rules.pids
    signs = state.world.rules.model.auth in ("mac", "sig")
    keys, deliver = [f"corrupt {e.src}"] * signs, f"deliver m{state.numbers + 1}"
    kind, _, fields = spell_event(e.message).partition(" ")
    yield [f"drop {flight.name}"]
    yield [f"duplicate {flight.name}"]
    yield [f"run fifo {STEPS}", f"replay {flight.name}"]
    for src, dst in ((e.src, e.dst), (e.dst, e.dst), (e.dst, e.src), (pids[-1], e.dst)):
        yield [*keys, f"forge {dotted((*e.path, kind))} {src}>{dst} {fields}", deliver]
    for name, value in parts_of(e.message).items():
        for odd in odd_values(value, pids):
            yield [*keys, f"edit {flight.name} {name}={text(odd)}", deliver]


def draw(session, before):
    state = session.state
    scene = make_scene(state, before)
    scene.selection.move(len(state.flights))  # the newest message is the tampered one
    for view in scene.views:
        card(scene, view)
    for flight in state.in_flight()[-3:]:
        queue_text(state, flight)
    stage(scene, 120, 24)
    stage(scene, 58, 12)
    describe_selection(session, scene.selection, 118)
    describe_step(session.last(), session.history.at(state.step - 1), state, 118)
    stack_pictures(drawings(session, before, state), 80)
    json.dumps(as_json(session))
    summarize_step(session.last())
    list(EventTrace(session).format_steps(range(session.state.step, session.state.step + 1)))


def play(session, lines):
    """Return whether the attack was accepted.  Raises on any fault."""
    before = session.state
    for line in lines:
        try:
            session.execute(line)
        except BadInput as error:
            if " failed" in str(error):
                raise
            if not line.startswith("deliver"):  # which may have to wait for its link
                return False
        draw(session, before)
    session.execute(f"run live {STEPS}")
    draw(session, before)
    assert not bugs(session.state, session.properties), session.state.broken
    return True


def faults(name, trials, scenarios=True):
    """Try so many accepted attacks; return each different fault with the way to it."""
    usual = with_workload(load(name))
    usual.execute(f"run live {STEPS}")
    sessions = [*scripted_runs(name), random_run(name, 0)] if scenarios else [usual]
    ends = {session: session.history.mark() for session in sessions}
    todo = [(s, at.step, lines) for s, at, f in moments(sessions) for lines in attacks(at, f)]
    Random(name).shuffle(todo)
    found = {}
    while todo and trials:
        session, step, lines = todo.pop()
        session.history.go(step)
        try:
            trials -= play(session, lines)
        except Exception as error:  # noqa: BLE001 - every kind is a fault
            found.setdefault(repr(error)[-40:], f"step {step}, {lines}: {error!r}")
        session.history.roll_back(ends[session])
    return list(found.values())


if __name__ == "__main__":
    for argument in sys.argv[2:] or names():
        for fault in faults(load(argument).name, int(sys.argv[1])):
            print(argument, fault, flush=True)
