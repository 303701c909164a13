"""Draws a `Network` in character cells.

Nodes are arranged as a line, tree, ring, mesh, cube or torus: the first of these in which every
link can be drawn and that fits.  Any other graph becomes a list of each node's neighbours.

There is no general graph layout. All shapes but the tree are grids, which are built from the order
of the nodes alone. A grid can show a link only between neighbours in a row or column, or as an arc
between the ends of its first or last row. Each grid is tried at each `Scale`, the largest first,
and is rejected if a link has no route or two pieces overlap. So no drawing omits a link.

    p1 ─ p2 ─ p3
    │         │       the ring grid [[p1, p2, p3], [p6, p5, p4]]
    p6 ─ p5 ─ p4
"""

from collections.abc import Iterator, Sequence
from itertools import accumulate, pairwise
from math import inf
from typing import NamedTuple

from playground.protocol.pictures import DOWN, Arrow, Network
from playground.text.styled_text import Line, line, line_width, pad, width, wrap
from playground.views.marks import FigureRow, add_symbol, tag_of, text_of

MAX_DRAWN_NODES = 40
"""The node count above which a graph is always listed instead of drawn."""


class Strokes(NamedTuple):
    """Lines and arrowheads."""

    across: str = "─"
    down: str = "│"
    west: str = "◀"
    east: str = "▶"
    north: str = "▲"
    south: str = "▼"


STROKES = {"bad": Strokes("━", "┃"), "dim": Strokes(*"┄┆┄┄┆┆")}
"""The strokes for each mark, so that marks can be distinguished without colour."""

Grid = Sequence[Sequence[str]]
"""Names of nodes in rows, with "" for a gap.  A torus repeats its first row and column."""

Place = tuple[int, int]
"""A column and a row."""


class Scale(NamedTuple):
    """The size of a drawing.

    frame   the thickness of a node's box: 1, or 0 for no box. A node takes `1 + 2 * frame` rows
    across  the fewest columns between two neighbours in a grid; a tree's links get half
    down    the fewest rows of a vertical link
    """

    frame: int
    across: int
    down: int


LARGE_SCALES = (Scale(1, 22, 4), Scale(1, 14, 2), Scale(1, 6, 2))
SMALL_SCALES = (Scale(0, 12, 2), Scale(0, 5, 2), Scale(0, 5, 1))
"""The sizes to try, from roomy to cramped. Large ones, with boxes, come first on a projector."""

BOX_COLUMNS = len("│  │")
"""The columns that a box adds to a node's label."""

LINK_MARGINS = 2
"""The blank columns that a grid reserves beside a straight link."""


def network_lines(
    now: Network, then: Network, columns: int, rows: float = inf, large: bool = False
) -> list[FigureRow]:
    """Draw the graph within `columns`. Only the list of neighbours may exceed `rows`."""
    graph = _Graph(now, then)  # what differs from the earlier network, `then`, is highlighted
    for canvas in _layouts(graph, LARGE_SCALES + SMALL_SCALES if large else SMALL_SCALES, columns):
        lines = canvas.lines()
        if lines and len(lines) <= rows and max(map(line_width, lines)) <= columns:
            return [*map(FigureRow, lines)]  # it fits, so its rows need not be ranked
    return [*_list_nodes(graph, columns)]


class Connector(NamedTuple):
    """The arrows between two nodes, drawn as one line.

    `back` and `forth` are the labels of the two directions, or None for no arrowhead.
    """

    back: str | None
    forth: str | None
    strokes: Strokes
    tag: str

    def draw_across(self, columns: int = 0, heads: bool = True) -> str:
        """Draw the link horizontally, as in "◀─ back ─ forth ─▶". Equal labels are shown once.

        It exceeds `columns` if its labels require that, so the default gives its least width.
        """
        stroke = self.strokes.across
        labels = dict.fromkeys(f" {text} " for text in (self.back, self.forth) if text)
        middle = stroke.join(labels)
        shortest = 2 if middle else 1  # a stroke on each side of the labels
        rest = max(columns - width(middle) - len("◀▶"), shortest)
        left = self.strokes.west if heads and self.back is not None else stroke
        right = self.strokes.east if heads and self.forth is not None else stroke
        return f"{left}{stroke * (rest // 2)}{middle}{stroke * (rest - rest // 2)}{right}"

    def draw_down(self, rows: int) -> list[str]:
        """Draw the link vertically, with each label beside its arrowhead."""
        stroke = self.strokes.down
        ends = ((self.strokes.north, self.back), (self.strokes.south, self.forth))
        up, down = ("" if text is None else f"{head} {text}".strip() for head, text in ends)
        if up == down:  # the strokes of a dim link have no arrowheads, so both ends may read alike
            down = ""
        if rows == 1:
            return [f"{up} {down}".strip() or stroke]
        return [up or stroke, *[stroke] * (rows - 2), down or stroke]


class _Graph:
    """A network with its labels, in which changes are marked."""

    def __init__(self, now: Network, then: Network) -> None:
        self._now = now
        self._then = then
        self.arrows = merge_arrows(now.arrows)
        self._old = merge_arrows(then.arrows)
        self.names = [*dict.fromkeys([*now.nodes, *(n for ends in self.arrows for n in ends)])]
        self.pairs = {frozenset(ends) for ends in self.arrows}

    def has_link(self, a: str, b: str) -> bool:
        return frozenset((a, b)) in self.pairs

    def label(self, name: str) -> Line:
        state = self._now.nodes.get(name, "")
        text = text_of(state)
        new = state != self._then.nodes.get(name, "")
        return line((name, "name"), (text and f" {text}", tag_of(state, new)))

    def link(self, a: str, b: str) -> Connector:
        """Return the link between two nodes. Two opposite unlabelled arrows become a plain line."""
        both = [self.arrows.get((b, a)), self.arrows.get((a, b))]
        # Each direction has a label, "" for a bare arrowhead, or None for no arrowhead.
        back, forth = (add_symbol(arrow.text, arrow.mark) if arrow else None for arrow in both)
        # With arrows both ways, only a direction that has a label keeps its arrowhead.
        if all(both):
            back, forth = back or None, forth or None
        tags = [self.tag(arrow) for arrow in both if arrow]
        tag = min(tags, key=_rank_tag)
        mark = next((arrow.mark for arrow in both if arrow and arrow.mark in STROKES), "")
        return Connector(back, forth, STROKES.get(mark, Strokes()), tag)

    def tag(self, arrow: Arrow) -> str:
        """Return an arrow's style: its own mark, dim without a label, or highlighted if new."""
        if arrow.mark:
            return arrow.mark
        if not arrow.text:
            return "dim"
        is_new = arrow != self._old.get((arrow.src, arrow.dst))
        return "now" if is_new else ""


def _rank_tag(tag: str) -> tuple[bool, bool, bool]:
    """Order tags by how much they stand out: "bad", "now", the others, and "dim"."""
    return tag != "bad", tag != "now", tag == "dim"


def merge_arrows(arrows: Sequence[Arrow]) -> dict[tuple[str, str], Arrow]:
    """Merge arrows that have the same source and destination."""
    found: dict[tuple[str, str], Arrow] = {}
    for arrow in arrows:
        ends = arrow.src, arrow.dst
        known = found.get(ends, Arrow(*ends))
        text = " ".join(filter(None, (known.text, text_of(arrow.text))))
        found[ends] = Arrow(*ends, text, "bad" if known.mark == "bad" else arrow.mark or known.mark)
    return found


class _Canvas:
    """Pieces of text at their rows and columns."""

    def __init__(self, scale: Scale) -> None:
        self.scale = scale
        self._rows: dict[int, list[tuple[int, Line]]] = {}

    def put(self, x: int, y: int, text: str, tag: str = "dim") -> None:
        self._rows.setdefault(y, []).append((x, line((text, tag))))

    def node_width(self, label: Line) -> int:
        return line_width(label) + BOX_COLUMNS * self.scale.frame

    def draw_node(self, x: int, y: int, label: Line) -> None:
        if self.scale.frame:
            rule = "─" * (line_width(label) + 2)
            self.put(x, y - 1, f"╭{rule}╮", "")
            self.put(x, y + 1, f"╰{rule}╯", "")
            label = line("│ ", *label, " │")
        self._rows.setdefault(y, []).append((x, label))

    def lines(self) -> list[Line]:
        """Return the rows of the canvas, or no rows if any two pieces overlap."""
        lines = []
        for y in range(min(self._rows), max(self._rows) + 1):
            row: Line = ()
            end = 0
            for x, piece in sorted(self._rows.get(y, ())):
                if x < end:
                    return []
                row += line(" " * (x - end), *piece)
                end = x + line_width(piece)
            lines.append(row)
        return lines


def _layouts(graph: _Graph, scales: Sequence[Scale], columns: int) -> Iterator[_Canvas]:
    """Yield the layouts that can show every link and may fit, best first."""
    if len(graph.names) > MAX_DRAWN_NODES:
        return
    is_line = graph.pairs <= {*map(frozenset, pairwise(graph.names))}
    if not is_line and (children := _children(graph)):
        for canvas in map(_Canvas, scales):
            _draw_tree(canvas, graph, children, graph.names[0], (0, 0))
            yield canvas
    grids = [*_candidate_grids(graph.names)]
    if is_line:
        grids.insert(0, [graph.names])
    for grid in grids:
        # Names and links alone rule out many scales, before anything is drawn.
        name_columns = max(width("".join(row)) for row in grid)
        gaps = len(grid[0]) - 1
        fitting = [scale for scale in scales if name_columns + scale.across * gaps <= columns]
        if fitting and (routes := _route_links(graph, grid)) is not None:
            yield from (_GridCanvas(scale, graph, grid, routes) for scale in fitting)


# ---- trees


def _children(graph: _Graph) -> dict[str, list[str]]:
    """Return each node's children if the graph is a tree, rooted at the first node."""
    children: dict[str, list[str]] = {}
    reached = graph.names[:1]
    for name in reached:  # grows during the loop
        children[name] = [n for n in graph.names if n not in reached and graph.has_link(name, n)]
        reached += children[name]
    is_connected = len(reached) == len(graph.names)
    is_tree = is_connected and len(graph.pairs) == len(graph.names) - 1
    return children if is_tree else {}


def _draw_tree(
    canvas: _Canvas, graph: _Graph, children: dict[str, list[str]], name: str, at: Place
) -> int:
    """Draw a subtree from left to right, and return the next free row.

    A node shares its row with its first child. A dash, a fork and a link lie between them:

        p1 ─┬──▶ p2
            └──▶ p3
    """
    x, y = at
    label = graph.label(name)
    canvas.draw_node(x, y, label)
    if not children[name]:
        return y + 1 + 2 * canvas.scale.frame
    x += canvas.node_width(label) + len(" ─")  # the column of the forks
    canvas.put(x - 1, y, "─")
    links = [graph.link(name, child) for child in children[name]]
    columns = max(canvas.scale.across // 2, *(width(link.draw_across()) for link in links))
    forks = "─" if len(links) == 1 else f"┬{'├' * (len(links) - 2)}└"
    for child, link, fork in zip(children[name], links, forks, strict=True):
        canvas.put(x, y, fork)
        canvas.put(x + 1, y, link.draw_across(columns), link.tag)
        below = _draw_tree(canvas, graph, children, child, (x + columns + 2, y))
        if child != children[name][-1]:  # the stem goes on to the next child
            for between in range(y + 1, below):
                canvas.put(x, between, "│")
        y = below
    return y


# ---- rings, meshes, cubes and tori


def _candidate_grids(names: list[str]) -> Iterator[Grid]:
    """Yield rings, the widest first, then meshes, a single row, and the meshes again as tori."""
    n = len(names)
    if n > 3:
        yield from (_ring_grid(names, columns) for columns in range((n + 1) // 2, 1, -1))
    meshes = [_mesh_grid(names, n // rows) for rows in range(2, n) if n % rows == 0]
    # A hypercube links the nodes whose indexes differ in one bit. So do neighbours in a Gray code,
    # and its two ends, so in that order a cube is a mesh that wraps: [[0, 1, 3, 2], [4, 5, 7, 6]].
    if n in (8, 16):
        gray = (0, 1, 3, 2)
        meshes.append([[names[4 * y + x] for x in gray] for y in gray[: n // 4]])
    yield from meshes
    yield [names]
    yield from map(_torus_grid, meshes)


def _mesh_grid(names: list[str], columns: int) -> Grid:
    return [names[start : start + columns] for start in range(0, len(names), columns)]


def _torus_grid(mesh: Grid) -> Grid:
    """Repeat the first column and the first row, so that the links which wrap around are short."""
    rows = [[*row, row[0]] for row in mesh]
    return [*rows, [*mesh[0], ""]]


def _ring_grid(names: list[str], columns: int) -> Grid:
    """Arrange the nodes clockwise around a rectangle. Seven nodes in 4, 3 and 2 columns give:

    p1 p2 p3 p4      p1 p2 p3      p1 p2
    p7    p6 p5      p7    p4         p3
                     p6    p5      p7 p4
                                   p6 p5
    """
    right = columns - 1
    # `right` and `bottom` are the last column and row. The border has 2 * (right + bottom) places,
    # which is the number of nodes, rounded up to an even one.
    bottom = (len(names) + 1) // 2 - columns + 1
    places = [(x, 0) for x in range(right)]
    places += [(right, y) for y in range(bottom)]
    places += [(x, bottom) for x in range(right, 0, -1)]
    places += [(0, y) for y in range(bottom, 0, -1)]
    if len(names) % 2:  # one place stays empty. It must be no corner, since links do not bend
        places.remove((1, bottom) if right > 1 else (0, 1))
    at = dict(zip(places, names, strict=True))
    return [[at.get((x, y), "") for x in range(columns)] for y in range(bottom + 1)]


ABOVE = -1
STRAIGHT = 0
BELOW = 1
"""Where a link runs. An arc's value is its direction on the vertical axis."""


class GridRoute(NamedTuple):
    """The position of a link in the grid of nodes.

    The link runs straight right or down, or as an `arc` above or below its row.
    """

    start: Place
    end: Place
    link: Connector
    arc: int


def _route_links(graph: _Graph, grid: Grid) -> list[GridRoute] | None:
    """Route every link through the grid, or return None if that is impossible."""
    name_at = {(x, y): name for y, row in enumerate(grid) for x, name in enumerate(row) if name}
    unrouted = {*graph.pairs}
    routes = []
    for start, end, arc in _list_tracks(grid):
        ends = name_at[start], name_at[end]
        if (pair := frozenset(ends)) in unrouted:
            unrouted.remove(pair)
            routes.append(GridRoute(start, end, graph.link(*ends), arc))
    return None if unrouted else routes


def _list_tracks(grid: Grid) -> Iterator[tuple[Place, Place, int]]:
    """Yield the start, end and arc of every route that a grid allows, the straight ones first."""
    rows = [[(x, y) for x, name in enumerate(row) if name] for y, row in enumerate(grid)]
    columns = [[(x, y) for y, row in enumerate(grid) if row[x]] for x in range(len(grid[0]))]
    for places in (*rows, *columns):
        for start, end in pairwise(places):
            yield start, end, STRAIGHT
    for row, arc in ((rows[-1], BELOW), (rows[0], ABOVE)):
        if len(row) > 2:
            yield row[0], row[-1], arc


class _GridCanvas(_Canvas):
    """The drawing of a grid at one scale.

    The node at place (x, y) begins in column `_xs[x]` of row `y * _pitch`. In a box, its label is
    indented by `2 * frame` columns, and vertical links are too, so that they meet the label.
    """

    def __init__(self, scale: Scale, graph: _Graph, grid: Grid, routes: list[GridRoute]) -> None:
        super().__init__(scale)
        self._labels = dict(_labels(graph, grid))
        self._xs = self._column_positions(len(grid[0]), routes)
        self._pitch = 1 + 2 * scale.frame + scale.down
        for (x, y), label in self._labels.items():
            self.draw_node(self._xs[x], y * self._pitch, label)
        for route in routes:
            if route.arc:
                self._draw_arc(route)
            elif route.start[0] == route.end[0]:
                self._draw_down(route)
            else:
                self._draw_across(route)

    def _column_positions(self, count: int, routes: list[GridRoute]) -> list[int]:
        """Return where each column of the grid begins.

        A column is as wide as its widest node with a link of the least length. A link whose labels
        need more widens the column in which it starts.
        """
        widths = [0] * count
        for (x, _), label in self._labels.items():
            widths[x] = max(widths[x], self.node_width(label) + self.scale.across)
        for start, end, link, arc in routes:
            if arc:  # it spans the row, so the first column supplies what the inner ones do not
                inner_columns = sum(widths[1 : end[0]])
                needed = len("└") + width(link.draw_across()) - inner_columns
            elif start[0] == end[0]:  # a vertical link has its labels on its right
                needed = max(map(width, link.draw_down(self.scale.down))) + LINK_MARGINS
            else:
                node = self.node_width(self._labels[start])
                needed = node + width(link.draw_across()) + LINK_MARGINS
            widths[start[0]] = max(widths[start[0]], needed)
        return [0, *accumulate(widths)]

    def _draw_across(self, route: GridRoute) -> None:
        start, end, link, _ = route
        x = self._xs[start[0]] + self.node_width(self._labels[start]) + 1
        self.put(x, start[1] * self._pitch, link.draw_across(self._xs[end[0]] - x - 1), link.tag)

    def _draw_down(self, route: GridRoute) -> None:
        start, end, link, _ = route
        frame = self.scale.frame
        top = start[1] * self._pitch + frame + 1
        bottom = end[1] * self._pitch - frame
        for y, text in enumerate(link.draw_down(bottom - top), top):
            self.put(self._xs[start[0]] + 2 * frame, y, text, link.tag)

    def _draw_arc(self, route: GridRoute) -> None:
        """Draw a link around a row: an arrowhead or a stub at each node, and a line beyond them."""
        start, end, link, arc = route
        frame = self.scale.frame
        left, right = (self._xs[place[0]] + 2 * frame for place in (start, end))
        y = start[1] * self._pitch + arc * (frame + 1)
        head, corners = (link.strokes.north, "└┘") if arc == BELOW else (link.strokes.south, "┌┐")
        for x, text in ((left, link.back), (right, link.forth)):
            self.put(x, y, link.strokes.down if text is None else head, link.tag)
        across = link.draw_across(right - left - 1, heads=False)
        self.put(left, y + arc, across.join(corners), link.tag)


def _labels(graph: _Graph, grid: Grid) -> Iterator[tuple[Place, Line]]:
    """Yield the label at each position. A repeated node shows only its name, in parentheses."""
    seen = set()
    for y, row in enumerate(grid):
        for x, name in enumerate(row):
            if name:
                yield (x, y), line((f"({name})", "dim")) if name in seen else graph.label(name)
                seen.add(name)


# ---- any other graph


def _list_nodes(graph: _Graph, columns: int) -> Iterator[FigureRow]:
    """Yield a line for each node with its outgoing arrows, wrapped to `columns`."""
    leaving: dict[str, list[tuple[str, str]]] = {name: [] for name in graph.names}
    for arrow in graph.arrows.values():
        cells = leaving[arrow.src]
        text = f"{arrow.dst} {add_symbol(arrow.text, arrow.mark)}".strip()
        cells += [(", " if cells else " ─▶ ", "dim"), (text, graph.tag(arrow))]
    widest = max(line_width(graph.label(name)) for name in graph.names)
    for name, cells in leaving.items():
        label = graph.label(name)
        whole = line(*label, pad("", widest - line_width(label)), *cells)
        first, *continued = wrap(whole, columns, indent=4)
        yield _make_listed_row(first, arrows=first[len(label) :])
        yield from (_make_listed_row(part, arrows=part) for part in continued)


def _make_listed_row(cells: Line, arrows: Line) -> FigureRow:
    """Return a row of the list. `arrows` are those of its `cells` that follow the node's label.

    The tag "bad" shows a violation only on an arrow: on a label it may just mean a crashed node.
    A bare link is no content, so an abridged ring keeps the node or the link that has the token.
    """
    tags = [tag for text, tag in cells if text.strip() not in ("", DOWN.strip())]
    return FigureRow(
        cells,
        is_bad="warn" in tags or any(tag == "bad" for _, tag in arrows),
        is_new="now" in tags,
        has_content=any(tag not in ("name", "dim") for tag in tags),
    )
