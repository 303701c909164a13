"""Two lanes of a comparison as two diagrams side by side, and the nodes that see no difference."""

from collections.abc import Callable, Iterator, Sequence

from playground.protocol import Pid
from playground.slides.diagram.summary import Focus, list_messages
from playground.slides.geometry import trace_box, trace_line
from playground.slides.prose import measure, shorten, space_out
from playground.slides.run_figure import draw_run
from playground.slides.slide import MARGIN, MIN_SIZE, WIDTH, Element, Figure, Shape, Text
from playground.slides.snapshots import Snapshot
from playground.text.english import join_words
from playground.text.styled_text import Line, line, make_visible

MAX_ARROWS = 24
"""The most messages of a step that half a slide can tell apart."""

GUTTER = 28
"""The space on each side of the line between the diagrams."""

HEADING_SIZE = 34
HEADING_HEIGHT = 52
HEADING_BASELINE = 40

CAPTION_HEIGHT = 56
"""The room below the diagrams for the box that names the nodes which see no difference."""

CAPTION_BOX_HEIGHT = 46
CAPTION_BASELINE = 33
CAPTION_PADDING = 20

DIVIDER_INSET = 8

HALVES = ((MARGIN, WIDTH // 2 - GUTTER), (WIDTH // 2 + GUTTER, WIDTH - MARGIN))

DrawHalf = Callable[[Snapshot, int, int, int, int], Figure]
"""Draws a run between a top, a bottom, a left and a right."""


def fits_half(run: Snapshot) -> bool:
    """Return whether the diagram of a step is legible on half a slide."""
    diagram = run.track.diagram
    return len(list_messages(diagram.list_steps(diagram.pages[run.beat]))) <= MAX_ARROWS


def write_heading(number: int, name: str, marks: Sequence[Line]) -> Line:
    return space_out([line((f"{number}  ", "dim"), (make_visible(name), "title")), *marks], 3)


def draw_steps(
    runs: Sequence[Snapshot], headings: Sequence[Line], asking: bool, top: int, bottom: int
) -> Figure:
    """Draw the last step of two runs."""

    def draw(run: Snapshot, top: int, bottom: int, left: int, right: int) -> Figure:
        focus = Focus(is_question=asking, violations=run.violating_steps)
        diagram = run.track.diagram
        return diagram.draw(diagram.pages[run.beat], top, bottom, focus, left, right)

    return _draw_halves(runs, headings, draw, top, bottom)


def draw_runs(
    runs: Sequence[Snapshot], headings: Sequence[Line], marked: Sequence[Pid], top: int, bottom: int
) -> Figure:
    """Draw two runs from their start. The `marked` nodes cannot tell them apart."""

    def draw(run: Snapshot, top: int, bottom: int, left: int, right: int) -> Figure:
        return draw_run(run, top, bottom, left, right, marked)

    if not marked:
        return _draw_halves(runs, headings, draw, top, bottom)
    figure = _draw_halves(runs, headings, draw, top, bottom - CAPTION_HEIGHT)
    return figure._replace(elements=[*figure.elements, *_draw_caption(marked, bottom)])


def _draw_halves(
    runs: Sequence[Snapshot], headings: Sequence[Line], draw: DrawHalf, top: int, bottom: int
) -> Figure:
    divider = trace_line((WIDTH / 2, top + DIVIDER_INSET), (WIDTH / 2, bottom - DIVIDER_INSET))
    elements: list[Element] = [Shape("divider", divider, "faint", width=2)]
    remarks: list[str] = []
    halves = []
    for run, heading, (left, right) in zip(runs, headings, HALVES, strict=True):
        size = HEADING_SIZE if measure(heading, HEADING_SIZE) <= right - left else MIN_SIZE
        elements.append(
            Text(left, top + HEADING_BASELINE, size, shorten(heading, size, right - left))
        )
        half = draw(run, top + HEADING_HEIGHT, bottom, left, right)
        elements += half.elements
        remarks += [f"{run.title}: {remark}" for remark in half.remarks]
        halves.append(half)
    arrows = sum(half.arrows for half in halves)
    return Figure(elements, remarks, arrows, sum(half.dropped for half in halves))


def _draw_caption(marked: Sequence[Pid], bottom: int) -> Iterator[Element]:
    verb = "sees" if len(marked) == 1 else "see"
    words = line((f"{join_words(marked)} {verb} the same in both runs", "key"))
    cells = shorten(words, MIN_SIZE, WIDTH - 4 * MARGIN)
    width = measure(cells, MIN_SIZE)
    left = round((WIDTH - width) / 2)
    top = bottom - CAPTION_HEIGHT
    box_width = width + 2 * CAPTION_PADDING
    box = trace_box(left - CAPTION_PADDING, top, box_width, CAPTION_BOX_HEIGHT, radius=12)
    yield Shape("caption", box, fill="chip")
    yield Text(left, top + CAPTION_BASELINE, MIN_SIZE, cells, centred=True)


def find_blind_nodes(first: Snapshot, second: Snapshot) -> list[Pid]:
    """Return the correct nodes that have taken steps, and cannot tell two runs apart.

    This is the indistinguishability of impossibility proofs: their local histories are equal.
    """
    blind = []
    for pid in first.state.world.rules.pids:
        if _is_correct(first, pid) and _is_correct(second, pid):
            history = _list_local_history(first, pid)
            if len(history) > 1 and history == _list_local_history(second, pid):
                blind.append(pid)
    return blind


def _is_correct(run: Snapshot, pid: Pid) -> bool:
    world = run.state.world
    return pid in world.nodes and pid not in world.down | world.corrupt


def _list_local_history(run: Snapshot, pid: Pid) -> list[object]:
    """Return all that a node can know: its first state, and each event with the state after it."""
    track = run.track
    history: list[object] = [track.start.world.nodes.get(pid)]
    for step in track.list_steps(track.start.step, run.state.step):
        if event := step.events.get(pid):
            received = [(m.envelope.src, m.envelope.message) for m in event.received]
            history.append((event.cause, received, event.view.clock, event.view.node))
    return history
