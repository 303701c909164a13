"""Draws a picture that is a network, as boxes and arrows.

All boxes have one size. The text gets the largest size at which `graph_layout` finds a place for
each box, and each arrow's label finds one on its arrow. Points and extents are complex numbers, and
`node` is the extent of a box.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import chain
from typing import NamedTuple

from playground.protocol.pictures import Arrow, Cell, Network, Table
from playground.slides.geometry import Rectangle, trace_box, trace_line
from playground.slides.pictures.graph_layout import Link, Places, arrange
from playground.slides.pictures.values import paint_value
from playground.slides.prose import LINE_SPACING, measure, shorten
from playground.slides.slide import (
    MIN_SIZE,
    TEXT_WIDTH,
    WIDTH,
    Element,
    Figure,
    Shape,
    Text,
)
from playground.text.styled_text import Line, line
from playground.views.hues import Hues
from playground.views.marks import add_symbol, mark_of, text_of
from playground.views.network import MAX_DRAWN_NODES, merge_arrows

SIZES = (40, 34, MIN_SIZE)

MAX_LABEL_WIDTH = 400
LABEL_PADDING = MIN_SIZE / 2
"""A real number, so adding it to an extent makes that wider, but no higher."""

HEAD_LENGTH = 24

LABEL_POSITIONS = (0.5, 0.65, 0.35, 0.78, 0.22)
"""Where along its arrow a label may be, in order of preference."""

COLOURS = {"bad": "bad", "good": "good", "warn": "warn", "dim": "wire"}
"""The colour of a line by its mark. If two opposite arrows differ, the earlier mark here wins."""

FILLS = {"bad": "alarm", "good": "leader"}


class CentredText(NamedTuple):
    """Rows of text around a centre."""

    rows: Sequence[Line]
    size: int
    centre: complex = 0j

    @property
    def extent(self) -> complex:
        widest = max(measure(cells, self.size) for cells in self.rows)
        return complex(widest, len(self.rows) * self.size * LINE_SPACING)

    def draw(self) -> Iterator[Text]:
        top = self.centre.imag - self.extent.imag / 2
        for n, cells in enumerate(self.rows):
            x = self.centre.real - measure(cells, self.size) / 2
            baseline = top + self.size * (1 + n * LINE_SPACING)
            yield Text(round(x), round(baseline), self.size, cells, centred=True)


class Graph(NamedTuple):
    """A network whose nodes have their places."""

    arrows: Mapping[Link, Arrow]
    places: Places
    node: complex

    def find_ends(self, link: Link) -> tuple[complex, complex]:
        """Return where the line between two nodes' centres leaves their boxes."""
        start, end = (self.places[name] for name in link)
        span = end - start
        # The span is this many boxes wide or high, whichever is more. Half a box of it is inside.
        boxes = max(abs(span.real) / self.node.real, abs(span.imag) / self.node.imag)
        inside = span / boxes / 2
        return start + inside, end - inside


def draw_network(now: Network, then: Network, hues: Hues, top: int, bottom: int) -> Figure | None:
    """Draw a network, with a frame around each node whose state differs from the earlier `then`.

    Return None if it is too large, has an arrow from a node to itself, or a label finds no room.
    """
    arrows = merge_arrows(now.arrows)
    names = [*dict.fromkeys([*now.nodes, *chain.from_iterable(arrows)])]
    if len(names) > MAX_DRAWN_NODES or any(src == dst for src, dst in arrows):
        return None
    area = complex(TEXT_WIDTH, bottom - top - MIN_SIZE)
    middle = complex(WIDTH, top + bottom) / 2
    for size in SIZES:
        labels = {name: _label_node(name, now.nodes.get(name, ""), hues, size) for name in names}
        node = _measure_node(labels.values(), size)
        offsets = arrange(names, _list_links(arrows), node, area)
        if offsets is None:
            continue
        places = {name: middle + offset for name, offset in offsets.items()}
        graph = Graph(arrows, places, node)
        arrow_labels = _label_arrows(graph, hues, size)
        if arrow_labels is not None:
            nodes = _draw_nodes(now, then, labels, graph)
            return Figure([*_draw_links(graph), *nodes, *_draw_arrow_labels(arrow_labels)])
    return None


def _list_links(arrows: Mapping[Link, Arrow]) -> list[Link]:
    """Return the lines to draw. Two opposite arrows share one."""
    return [(src, dst) for src, dst in arrows if src < dst or (dst, src) not in arrows]


def _measure_node(labels: Collection[CentredText], size: int) -> complex:
    widest = max(label.extent.real for label in labels)
    tallest = max(label.extent.imag for label in labels)
    text_width = max(widest, 1.5 * size)  # so that a short name gets no narrow box
    return complex(text_width + size, tallest + size / 2)  # with padding


def tabulate_network(network: Network) -> Table:
    """Return a row for each node, with its state and its arrows."""
    targets: dict[str, list[Arrow]] = {name: [] for name in network.nodes}
    for arrow in merge_arrows(network.arrows).values():
        targets.setdefault(arrow.src, []).append(arrow)
    rows = []
    for name, arrows in targets.items():
        listed = ", ".join(f"{a.dst} ({a.text})" if a.text else a.dst for a in arrows)
        is_bad = any(arrow.mark == "bad" for arrow in arrows)
        rows.append([name, network.nodes.get(name, ""), Cell(listed, "bad" if is_bad else "")])
    return Table(["node", "state", "arrows to"], rows, network.note)


def _label_node(name: str, state: object, hues: Hues, size: int) -> CentredText:
    rows = (line((name, "title")), paint_value(state, hues))
    return CentredText([shorten(cells, size, MAX_LABEL_WIDTH) for cells in rows if cells], size)


def _draw_nodes(
    now: Network, then: Network, labels: Mapping[str, CentredText], graph: Graph
) -> Iterator[Element]:
    for name, label in labels.items():
        centre = graph.places[name]
        yield _draw_node(name, now, then, _trace_around(centre, graph.node))
        yield from label._replace(centre=centre).draw()


def _draw_node(name: str, now: Network, then: Network, box: Rectangle) -> Shape:
    state = now.nodes.get(name, "")
    fill = FILLS.get(mark_of(state), "card")
    if text_of(state) != text_of(then.nodes.get(name, "")):
        return Shape("node", box, "now", fill, 4)
    return Shape("node", box, "wire", fill, 2)


def _trace_around(centre: complex, extent: complex) -> Rectangle:
    corner = centre - extent / 2
    return trace_box(corner.real, corner.imag, extent.real, extent.imag, 14)


def _draw_links(graph: Graph) -> Iterator[Shape]:
    for link in _list_links(graph.arrows):
        yield from _draw_link(link, graph)


def _draw_link(link: Link, graph: Graph) -> Iterator[Shape]:
    """Draw the arrows between two nodes as one line. A single arrow has an arrowhead. Of two
    opposite ones, only one with a label needs it, and neither gets one on a dim line.
    """
    both = [graph.arrows[each] for each in (link, link[::-1]) if each in graph.arrows]
    marks = {arrow.mark for arrow in both}
    mark = next((each for each in COLOURS if each in marks), "")
    colour = COLOURS.get(mark, "message")
    start, end = graph.find_ends(link)
    outline = trace_line((start.real, start.imag), (end.real, end.imag))
    dashes = "10 10" if mark == "dim" else ""
    yield Shape("link", outline, colour, width=6 if mark == "bad" else 3, dashes=dashes)
    for arrow in both:
        if len(both) == 1 or (arrow.text and mark != "dim"):
            yield _draw_head(*graph.find_ends((arrow.src, arrow.dst)), colour)


def _draw_head(tail: complex, tip: complex, colour: str) -> Shape:
    back = (tail - tip) / abs(tail - tip) * HEAD_LENGTH
    corners = tip, tip + back * (1 + 0.4j), tip + back * (1 - 0.4j)  # turned to either side
    head = trace_line(*((p.real, p.imag) for p in corners), closed=True)
    return Shape("arrowhead", head, fill=colour)


def _label_arrows(graph: Graph, hues: Hues, size: int) -> list[CentredText] | None:
    """Place each label on its arrow, clear of nodes and other labels, or else return None."""
    with_heads = graph.node + complex(HEAD_LENGTH, HEAD_LENGTH)
    taken = [(centre, with_heads) for centre in graph.places.values()]
    labels = []
    for link, arrow in graph.arrows.items():
        opposite = graph.arrows.get(link[::-1])
        opposite_text = opposite.text if opposite else ""
        # Opposite arrows with the same text share the label of the one whose link sorts first.
        is_duplicate = opposite_text == arrow.text and link > link[::-1]
        if not arrow.text or is_duplicate:
            continue
        cells = paint_value(Cell(add_symbol(arrow.text, arrow.mark), arrow.mark), hues)
        label = CentredText([shorten(cells, size, MAX_LABEL_WIDTH)], size)
        centres = _list_centres(graph, link, has_two_labels=opposite_text not in ("", arrow.text))
        centre = next((each for each in centres if _is_free(each, label.extent, taken)), None)
        if centre is None:
            return None
        taken.append((centre, label.extent + LABEL_PADDING))
        labels.append(label._replace(centre=centre))
    return labels


def _list_centres(graph: Graph, link: Link, has_two_labels: bool) -> list[complex]:
    """Return the places for a label. Of two on one line, each stands near its own arrowhead."""
    start, end = graph.find_ends(link)
    shares = (share for share in LABEL_POSITIONS if share > 0.5 or not has_two_labels)
    return [start + (end - start) * share for share in shares]


def _draw_arrow_labels(labels: Sequence[CentredText]) -> Iterator[Element]:
    for label in labels:
        backing = _trace_around(label.centre, label.extent + LABEL_PADDING)
        yield Shape("label", backing, fill="paper")
        yield from label.draw()


def _is_free(centre: complex, extent: complex, taken: Sequence[tuple[complex, complex]]) -> bool:
    """Check that a box is between the side margins, and clear of the `taken` (centre, extent)."""
    if abs(centre.real - WIDTH / 2) + extent.real / 2 > TEXT_WIDTH / 2:
        return False
    for other_centre, other_extent in taken:
        apart = other_centre - centre
        touching = (other_extent + extent) / 2
        if abs(apart.real) < touching.real and abs(apart.imag) < touching.imag:
            return False
    return True
