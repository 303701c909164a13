"""The stage's cards and chips and the queue's rows as text, to check that a protocol is readable.

`python -m tests.readability raft paxos` prints moments of a run, each kind of message, and every
problem that the sweep in `test_readability.py` would report.
"""

# ruff: noqa: T201

import re
import sys
from contextlib import nullcontext, suppress
from functools import cache

from playground.catalog import scenario, scenarios
from playground.catalog.catalog import load
from playground.protocol.display import declared_pane
from playground.protocol.execution import stack
from playground.protocol.labels import declared_label
from playground.protocol.role import variables
from playground.session.playback.playback import Playback
from playground.session.schedule import RandomSchedule
from playground.text.styled_text import plain_text
from playground.tui.widgets.queue import AGE_COLUMNS, fit_row
from playground.values import parts_of
from playground.views.event_text import event_text
from playground.views.hues import Hues
from playground.views.node_view import node_view
from playground.views.pictures import drawings, stack_pictures
from playground.views.queue_rows import queue_row
from playground.views.requests import request_lines
from playground.views.selection import Selection
from playground.views.stage.captions import describe_step
from playground.views.stage.cards import count_rows, draw_body, draw_header
from playground.views.stage.chips import ChipMaker
from playground.views.stage.layout import StageLayout
from playground.views.stage.scene import Look, Scene
from tests.helpers import allowed_faults, with_workload

CARD, CHIP, QUEUE = 21, 23, 68  # at 120x40 with five nodes; a chip has two lines if it needs them
MAX_ROWS = 5
STEPS = 120

RAW = re.compile(r"[({][^)}]*[({]|\b[A-Z]\w+\(|frozenset|\bNone\b|\('")
NOTATION = re.compile(
    r'""|,\)'  # an empty name, or a tuple of one
    r"|[A-Z]\w+ -( ·|$)|· \w+ -( ·|$)"  # the dash for None, in a label
    r"|→ nothing|(write|push) \w+ +completed, returned nothing"  # the result of a write
    r"|slot (\d+), but match in slot \4\b"
)
TALLY = re.compile(r"\b(\d+)/(\d+) ✓")
WORD = re.compile(r"(?<![+▾\w])\w+")
COUNTS = re.compile(r"\d+ (entries|entry|more)")


@cache
def scenarios_by_protocol():
    found = {}
    for path in scenarios.files().values():
        if named := re.search(r'^protocol = "(.*)"', path.read_text(), re.MULTILINE):
            found.setdefault(load(named[1]).name, []).append(path)
    return found


def random_run(name, seed):
    """A run of the workload with every fault that the model allows."""
    session = with_workload(load(name))
    session.run(RandomSchedule(seed, allowed_faults(session)), STEPS)
    return session


def scripted_runs(name):
    for path in scenarios_by_protocol().get(name, ()):
        playback = Playback(scenario.load(path))
        while playback.position < playback.total:
            playback.skip()
        yield playback.session


def states(session):
    last = min(session.state.step, 3 * STEPS)
    return [session.history.at(0), *(result.state for _, result in session.history.walk(1, last))]


def caption(session, columns=76):
    """Return the sentence about the last step, by default for a screen of 80 columns."""
    before = session.history.at(session.state.step - 1)
    return plain_text(describe_step(session.last(), before, session.state, columns))


def make_scene(state, before=None, **look):
    views = [node_view(pid, before, state) for pid in state.world.rules.pids]
    return Scene(Selection(state), views, Hues(), Look(**look))


def stage(scene, columns, rows):
    """Return the lines of the whole stage."""
    return StageLayout(scene, columns, rows, max(map(count_rows, scene.views))).draw(rows).lines()


def card(scene, view, columns=CARD, rows=99):
    header = draw_header(scene, (view,), columns)
    body = draw_body(scene, view, header.rest, columns, rows)
    return [plain_text(entry.cells) for entry in (header, *body)]


def chip(maker, flight, columns=CHIP):
    return [*map(plain_text, maker.make([flight], columns, sender=False, tall=True).lines)]


def queue_text(state, flight, columns=QUEUE):
    fitted = fit_row(queue_row(state, flight), (4, 9), columns - AGE_COLUMNS, mark="  ", alike=1)
    return plain_text(fitted.cells)


def text_problems(lines, unabridged):
    """Raw nested values, and words that a screen of unlimited width would not show."""
    words = {*re.findall(r"\w+", unabridged), "status"}  # which names the end of a long status
    for line in lines:
        if RAW.search(line):
            yield f"raw value: {line}"
        if not words.issuperset(WORD.findall(COUNTS.sub("", line))):
            yield f"cut mid-word: {line}"


def notation_problems(lines):
    """Notation that is exact but reads as a mistake, and tallies beyond their quorum."""
    for line in lines:
        if NOTATION.search(line.rstrip()) or any(int(a) > int(b) for a, b in TALLY.findall(line)):
            yield line


def visible_lines(session, state):
    """The cards, messages, requests, pictures and violations of a state, at unlimited width."""
    scene = make_scene(state)
    yield from (row for view in scene.views for row in card(scene, view, 200))
    yield from (event_text(flight.envelope.message) for flight in state.in_flight()[-20:])
    yield from (plain_text(cells) for _, cells in request_lines(state, 200, 9))
    yield from map(plain_text, stack_pictures(drawings(session, state, state), 200))
    yield from (broken.why for broken in state.broken)


def check_labels(value):
    """Evaluate the declared labels inside a value without the screen's fallback."""
    declared_label(value)
    parts = value if isinstance(value, tuple | frozenset) else (parts_of(value) or {}).values()
    for part in value.items() if isinstance(value, dict) else parts:
        check_labels(part)


def check_node(state, pid):
    world = state.world
    for _, role in stack(world.nodes[pid]):
        declared_pane(role, world.time.local(pid) if world.time else None)
    check_labels(tuple(value for _, value, _ in variables(world.nodes[pid])))
    check_labels(tuple(timer for owner, timer in world.timers if owner == pid))
    check_labels(state.last_outputs.get(pid))


def problems(session):
    """What is unreadable in a run.  Raises what a declaration raises, unless the run is forged."""
    run = states(session)
    names, tampered = {}, False
    for before, state in zip([None, *run], run, strict=False):
        sent = [f for f in state.in_flight() if before is None or f.key >= before.keys]
        tampered |= any(flight.origin.startswith(("forged", "edited")) for flight in sent)
        excused = suppress(Exception) if tampered else nullcontext()
        maker = ChipMaker(Scene(Selection(state), (), Hues(), Look())) if sent else None
        for flight in sent:
            with excused:
                check_labels(flight.envelope.message)
            whole = [queue_text(state, flight, 1000), *chip(maker, flight, 1000)]
            unabridged = " ".join([*whole, "full not first"])
            yield from text_problems([queue_text(state, flight), *chip(maker, flight)], unabridged)
        for pid, node in state.world.nodes.items():
            if before is not None and node is before.world.nodes[pid]:
                continue
            with excused:
                check_node(state, pid)
            view = node_view(pid, before, state)
            rows = [row.name for row in view.rows]
            if len(rows) > MAX_ROWS or (names.setdefault(pid, rows) != rows and not tampered):
                yield f"too many rows, or not always the same: {pid} {rows}"
            scene = Scene(Selection(state), [view], Hues(), Look())
            lines = card(scene, view, rows=count_rows(view))
            yield from text_problems(lines, " ".join(card(scene, view, 1000)))


def show(name):
    sessions = [*scripted_runs(name), random_run(name, 0)]
    print(f"== {name}")
    run = states(sessions[0])
    for at in (len(run) // 2, len(run) - 1):
        for cells in stage(make_scene(run[at], run[at - 1], plain=True), 120, 20):
            print(plain_text(cells).rstrip())
    flights = ((s, f) for each in sessions[::-1] for s in states(each) for f in s.in_flight())
    for state, flight in {type(f.envelope.message): (s, f) for s, f in flights}.values():
        print(queue_text(state, flight), *chip(ChipMaker(make_scene(state)), flight))
    for problem in list(dict.fromkeys(p for each in sessions for p in problems(each)))[:8]:
        print("!", problem)


if __name__ == "__main__":
    for argument in sys.argv[1:]:
        show(load(argument).name)
