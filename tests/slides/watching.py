"""Watches diagrams while a deck is built, so that one build serves several checks."""

from collections import defaultdict
from math import dist

from playground.slides.diagram.drawing import SceneRenderer
from playground.slides.diagram.lifelines import Window
from playground.slides.prose import measure
from playground.slides.slide import Shape, Text
from playground.text.styled_text import plain_text
from tests.slides.checks import list_points


def watch_diagrams(monkeypatch):
    """Collect the elements of each diagram, with the outputs at each of its events' points."""
    drawn = []
    finish = SceneRenderer.finish

    def record(drawing):
        figure = finish(drawing)
        window = drawing._window
        outputs = {}
        for event in drawing._events:
            point = round(window.locate(event)), window.ys[event.pid]
            outputs.setdefault(point, []).extend(event.outputs)
        drawn.append((figure.elements, outputs))
        return figure

    monkeypatch.setattr(SceneRenderer, "finish", record)
    return drawn


def list_labels(elements):
    """Yield the words and the box of the first row of each output's label."""
    previous = None
    for text in (each for each in elements if isinstance(each, Text)):
        words = plain_text(text.cells)
        is_next_row = previous and 0 < text.y - previous.y <= 34 and text.x == previous.x
        if words.startswith("→ ") and not is_next_row:
            right = text.x + measure(text.cells, text.size)
            yield words, (text.x, text.y - text.size, right, text.y + 4)
        previous = text if words.startswith("→ ") else None


def measure_distance(point, box):
    x, y = point
    left, top, right, bottom = box
    return dist(point, (min(max(x, left), right), min(max(y, top), bottom)))


def find_event(box, shapes, points):
    """Return the event that a reader takes for a label's: the one tied to it, or the nearest."""
    for tie in (list_points(shape) for shape in shapes if shape.name == "tie"):
        if measure_distance(tie[-1], box) <= 2:
            return min(points, key=lambda point: dist(point, tie[0]))
    return min(points, key=lambda point: measure_distance(point, box))


def list_faults(elements, outputs):
    """Yield each label that is at another event, over a timeout, or where its node is down."""
    shapes = [each for each in elements if isinstance(each, Shape)]
    timers = [each.outline for each in shapes if each.name == "event" and each.fill == "paper"]
    downs = [list_points(each) for each in shapes if each.name == "down"]
    for words, box in list_labels(elements):
        left, _, right, _ = box
        x, y = find_event(box, shapes, outputs)
        kind = words.split()[1].rstrip("…")
        if not any(output.startswith(kind) for output in outputs[x, y]):
            yield f"{words}: at another event"
        elif any(dot.y == y and dot.x != x and left < dot.x < right for dot in timers):
            yield f"{words}: over a timeout"
        elif any(start[1] == y and start[0] < right and left < end[0] for start, end in downs):
            yield f"{words}: where its node is down"


def watch_places(monkeypatch):
    """Collect where each figure draws the events of each node."""
    located = defaultdict(dict)
    windows = []  # which keeps their ids apart
    locate = Window.locate

    def spy(window, event):
        windows.append(window)
        x = located[id(window.layout), event.pid][event.n] = locate(window, event)
        return x

    monkeypatch.setattr(Window, "locate", spy)
    return located


def check_order(located):
    """Check that no figure of a script draws a node's later event before an earlier one."""
    for (_, pid), places in located.items():
        xs = [places[n] for n in sorted(places)]
        assert xs == sorted(xs), (pid, places)
