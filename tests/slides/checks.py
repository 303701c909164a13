"""What must be true of every slide, and helpers to build and read decks."""

from collections.abc import Iterator
from functools import cached_property
from itertools import combinations
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import tomli_w

from playground.catalog import course, courses
from playground.slides.compose import compose
from playground.slides.deck import Deck, open_script
from playground.slides.geometry import Circle, Cross, Polyline
from playground.slides.prose import measure
from playground.slides.slide import HEIGHT, MARGIN, WIDTH, Band, Shape, Slide, Text
from playground.slides.svg import render
from playground.text.styled_text import plain_text

BARE = """from playground.protocol import Model, Role
class Node(Role): pass
def model(nodes): return Model()
def workload(nodes): return []
def setup(): return [Node(pid="p1")]
"""
"""A protocol that does nothing, and has no picture."""


def write_file(path: Path, keys: dict[str, Any]) -> Path:
    """Write TOML. Comparisons and courses are recognised by the headers of their tables."""
    listed = {key: keys[key] for key in ("lane", "part") if key in keys}
    rest = tomli_w.dumps({key: value for key, value in keys.items() if key not in listed})
    tables = (f"[[{key}]]\n{tomli_w.dumps(each)}" for key in listed for each in listed[key])
    path.write_text(rest + "".join(tables), encoding="utf-8")
    return path


class ComposedDeck(Deck):
    @cached_property
    def slides(self) -> list[Slide]:
        return [*map(compose, self.pages)]


def make_deck(path: Path, until: int | None = None) -> ComposedDeck:
    deck = ComposedDeck()
    if courses.exists(str(path)):
        deck.add_course(course.load(path))
    else:
        deck.add_script(open_script(path), until)
    return deck


def make_slides(folder: Path, **script: Any) -> list[Slide]:
    """Return the checked slides of a file with these keys. By default it is a Paxos scenario."""
    paxos = {} if script.keys() & {"lane", "part"} else {"protocol": "paxos"}
    path = write_file(folder / "script.toml", {"title": "Title", **paxos, **script})
    slides = make_deck(path).slides
    for slide in slides:
        check_slide(slide)
    return slides


def read_prose(slide: Slide) -> str:
    """Return the text around the figure."""
    inside = {*map(id, slide.figure.elements)}
    texts = (e for e in slide.elements if isinstance(e, Text) and id(e) not in inside)
    return " ".join(plain_text(e.cells) for e in texts)


def read_figure(slide: Slide, faded: bool = True) -> str:
    """Return the rows of the figure. Without `faded`, leave out the labels of earlier steps."""
    texts = (e for e in slide.figure.elements if isinstance(e, Text))
    return "\n".join(plain_text(e.cells) for e in texts if faded or not e.faded)


def list_shapes(slide: Slide, name: str) -> list[Shape]:
    return [e for e in slide.elements if isinstance(e, Shape) and e.name == name]


def list_points(shape: Shape) -> list[tuple[int, int]]:
    """Return the corners of a line, or the start of any other shape."""
    match shape.outline:
        case Polyline(points):
            return [*points]
        case Circle(x, y, radius):
            return [(x - radius, y)]
        case Cross(x, y, reach):
            return [(x - reach, y - reach)]
    return [(shape.outline.x, shape.outline.y)]


def is_legible(slide: Slide) -> bool:
    return slide.figure.dropped <= 2


def list_boxes(slide: Slide) -> Iterator[tuple[float, float, float, float]]:
    """Yield the left, top, right and bottom of each text."""
    for e in slide.elements:
        if isinstance(e, Text):
            yield e.x, e.y - 0.9 * e.size, e.x + measure(e.cells, e.size), e.y + 0.22 * e.size


def check_slide(slide: Slide) -> None:
    """Check that a slide is well-formed and legible, and that nothing overflows or overlaps."""
    root = ElementTree.fromstring(render(slide))
    assert root.get("viewBox") == "0 0 1920 1080"
    assert min(int(size) for e in root.iter() if (size := e.get("font-size"))) >= 30
    boxes = [*list_boxes(slide)]
    for left, top, right, bottom in boxes:
        assert left >= MARGIN and right <= WIDTH - MARGIN + 1, slide.title
        assert top >= 0 and bottom <= HEIGHT, slide.title
    for a, b in combinations(boxes, 2):
        assert a[2] <= b[0] or b[2] <= a[0] or a[3] <= b[1] or b[3] <= a[1], (slide.title, a, b)
    edges = [e.y for e in slide.elements if isinstance(e, Band)]
    assert not any(top < y < bottom for y in edges for _, top, _, bottom in boxes), slide.title
