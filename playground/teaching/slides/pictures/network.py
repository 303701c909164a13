"""Draws a picture that is a network, as boxes and arrows."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from playground.protocol.pictures import Arrow, Cell, Network, Table
from playground.teaching.slides.geometry import Rectangle, trace_box, trace_line
from playground.teaching.slides.pictures.graph_layout import Link, Places, arrange
from playground.teaching.slides.pictures.values import paint_value
from playground.teaching.slides.prose import LINE_SPACING, measure, shorten
from playground.teaching.slides.slide import (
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

HEAD_LENGTH = 24

LABEL_POSITIONS = (0.5, 0.65, 0.35, 0.78, 0.22)
"""Where along its arrow a label may be, in order of preference."""

COLOURS = {"bad": "bad", "good": "good", "warn": "warn", "dim": "wire"}

FILLS = {"bad": "alarm", "good": "leader"}


class Label(NamedTuple):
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


def draw_network(now: Network, then: Network, hues: Hues, top: int, bottom: int) -> Figure | None:
    """Draw a network. Return None if it is too large, or a label finds no room."""
    arrows = merge_arrows(now.arrows)
    names = [*dict.fromkeys([*now.nodes, *(name for link in arrows for name in link)])]
    if len(names) > MAX_DRAWN_NODES or any(src == dst for src, dst in arrows):
        return None
    links = [(src, dst) for src, dst in arrows if src < dst or (dst, src) not in arrows]
    area = complex(TEXT_WIDTH, bottom - top - MIN_SIZE)
    middle = complex(WIDTH, top + bottom) / 2
    for size in SIZES:
        labels = {name: _label_node(name, now.nodes.get(name, ""), hues, size) for name in names}
        widest = max(label.extent.real for label in labels.values())
        tallest = max(label.extent.imag for label in labels.values())
        node = complex(max(widest, 1.5 * size) + size, tallest + size / 2)
        offsets = arrange(names, links, node, area)
        if offsets is None:
            continue
        places = {name: middle + offset for name, offset in offsets.items()}
        texts = _label_arrows(arrows, places, node, hues, size)
        if texts is None:
            continue
        elements: list[Element] = []
        for link in links:
            elements += _draw_link(link, arrows, places, node)
        for name, label in labels.items():
            elements.append(_draw_node(name, now, then, _trace_around(places[name], node)))
            elements += label._replace(centre=places[name]).draw()
        for label in texts:
            backing = _trace_around(label.centre, label.extent + MIN_SIZE / 2)
            elements += [Shape("label", backing, fill="paper"), *label.draw()]
        return Figure(elements)
    return None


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


def _label_node(name: str, state: object, hues: Hues, size: int) -> Label:
    rows = (line((name, "title")), paint_value(state, hues))
    return Label([shorten(cells, size, MAX_LABEL_WIDTH) for cells in rows if cells], size)


def _draw_node(name: str, now: Network, then: Network, box: Rectangle) -> Shape:
    state = now.nodes.get(name, "")
    fill = FILLS.get(mark_of(state), "card")
    if text_of(state) != text_of(then.nodes.get(name, "")):
        return Shape("node", box, "now", fill, 4)
    return Shape("node", box, "wire", fill, 2)


def _trace_around(centre: complex, extent: complex) -> Rectangle:
    corner = centre - extent / 2
    return trace_box(corner.real, corner.imag, extent.real, extent.imag, 14)


def _find_ends(link: Link, places: Places, node: complex) -> tuple[complex, complex]:
    """Return where the line between two nodes' centres leaves their boxes."""
    start, end = (places[name] for name in link)
    span = end - start
    inside = span / max(abs(span.real) / node.real, abs(span.imag) / node.imag) / 2
    return start + inside, end - inside


def _draw_link(
    link: Link, arrows: Mapping[Link, Arrow], places: Places, node: complex
) -> Iterator[Shape]:
    """Draw both directions as one line. If neither has a label, that needs no arrowheads."""
    both = [arrows[each] for each in (link, link[::-1]) if each in arrows]
    marks = {arrow.mark for arrow in both}
    mark = next((each for each in COLOURS if each in marks), "")
    colour = COLOURS.get(mark, "message")
    start, end = _find_ends(link, places, node)
    outline = trace_line((start.real, start.imag), (end.real, end.imag))
    dashes = "10 10" if mark == "dim" else ""
    yield Shape("link", outline, colour, width=6 if mark == "bad" else 3, dashes=dashes)
    for arrow in both:
        if len(both) == 1 or (arrow.text and mark != "dim"):
            tail, tip = _find_ends((arrow.src, arrow.dst), places, node)
            back = (tail - tip) / abs(tail - tip) * HEAD_LENGTH
            corners = tip, tip + back * (1 + 0.4j), tip + back * (1 - 0.4j)
            head = trace_line(*((p.real, p.imag) for p in corners), closed=True)
            yield Shape("arrowhead", head, fill=colour)


def _label_arrows(
    arrows: Mapping[Link, Arrow], places: Places, node: complex, hues: Hues, size: int
) -> list[Label] | None:
    """Place each label on its arrow, clear of nodes and other labels, or else return None."""
    taken = [(centre, node + complex(HEAD_LENGTH, HEAD_LENGTH)) for centre in places.values()]
    labels = []
    for link, arrow in arrows.items():
        opposite = arrows.get(link[::-1])
        if not arrow.text or (opposite and opposite.text == arrow.text and link > link[::-1]):
            continue
        cells = paint_value(Cell(add_symbol(arrow.text, arrow.mark), arrow.mark), hues)
        label = Label([shorten(cells, size, MAX_LABEL_WIDTH)], size)
        start, end = _find_ends(link, places, node)
        # Of two labels on one line, each stands near its own arrowhead.
        is_shared = opposite and opposite.text not in ("", arrow.text)
        shares = [s for s in LABEL_POSITIONS if s > 0.5] if is_shared else LABEL_POSITIONS
        centres = (start + (end - start) * share for share in shares)
        centre = next((each for each in centres if _is_free(each, label.extent, taken)), None)
        if centre is None:
            return None
        taken.append((centre, label.extent + MIN_SIZE / 2))
        labels.append(label._replace(centre=centre))
    return labels


def _is_free(centre: complex, extent: complex, taken: Sequence[tuple[complex, complex]]) -> bool:
    if abs(centre.real - WIDTH / 2) + extent.real / 2 > TEXT_WIDTH / 2:
        return False
    pairs = ((other - centre, (own + extent) / 2) for other, own in taken)
    return all(abs(gap.real) >= need.real or abs(gap.imag) >= need.imag for gap, need in pairs)
