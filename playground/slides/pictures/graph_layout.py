"""Arranges the nodes of a graph as a row, a tree, a ring, a mesh or a cube.

A network lists its nodes in ring order, row by row, or root first, but does not say which. So each
arrangement is tried, and the first with the fewest crossings wins. Only those count in which no two
nodes touch, and no link runs through a node.

Points and sizes are complex numbers: the real part goes right, and the imaginary part down.
"""

from cmath import rect
from collections.abc import Collection, Iterator, Sequence
from itertools import combinations, pairwise
from math import pi

Link = tuple[str, str]
Places = dict[str, complex]

MIN_GAP = 44
"""The least room between two nodes, which an arrowhead and a bit of its line need."""

MAX_SPACING = complex(560, 340)
"""The greatest distance between neighbours in a row and in a column."""

CUBE_CORNERS = (-1 - 1j, 1 - 1j, -1 + 1j, 1 + 1j)
CUBE_FACES = (1.5, 0.55)
"""A cube is drawn as a square inside a square, of these sizes."""


def arrange(
    names: Sequence[str], links: Collection[Link], node: complex, area: complex
) -> Places | None:
    """Return the centres of nodes of the size `node`, relative to the centre of an `area`.

    Return None if in each arrangement nodes are too close, or a link runs through one.
    """
    scaled = (_scale(places, area - node) for places in _list_arrangements(names, links))
    clear = [places for places in scaled if _is_clear(places, links, node)]
    return min(clear, key=lambda places: _count_crossings(places, links), default=None)


def _list_arrangements(names: Sequence[str], links: Collection[Link]) -> Iterator[Places]:
    """Yield arrangements in which neighbours are about one unit apart, the preferred first."""
    pairs = {frozenset(link) for link in links}
    is_path = pairs <= {*map(frozenset, pairwise(names))}
    if is_path:
        yield _arrange_mesh(names, columns=len(names))
    elif tree := _arrange_tree(names, pairs):
        yield tree
    meshes = [_arrange_mesh(names, columns) for columns in range(len(names) - 1, 1, -1)]
    # A mesh that the links fit exactly is preferred to the ring, unless a link from the last node
    # to the first suggests a ring. Any other mesh is the last resort.
    is_closed = frozenset((names[0], names[-1])) in pairs
    if links and not is_closed:
        yield from (mesh for mesh in meshes if _links_only_neighbours(mesh, links))
    yield _arrange_ring(names)
    if len(names) == len(CUBE_CORNERS) * len(CUBE_FACES):
        corners = (corner * size for size in CUBE_FACES for corner in CUBE_CORNERS)
        yield dict(zip(names, corners, strict=True))
    yield from meshes


def _links_only_neighbours(mesh: Places, links: Collection[Link]) -> bool:
    return all(abs(mesh[src] - mesh[dst]) == 1 for src, dst in links)


def _arrange_ring(names: Sequence[str]) -> Places:
    """A ring begins at the top, or at the top left if that makes a square."""
    count = len(names)
    start = -pi * 3 / 4 if count == 4 else -pi / 2
    radius = max(count / 5, 0.75)  # so that its length is a little over one unit for each node
    return {name: rect(radius, start + 2 * pi * n / count) for n, name in enumerate(names)}


def _arrange_mesh(names: Sequence[str], columns: int) -> Places:
    return {name: complex(n % columns, n // columns) for n, name in enumerate(names)}


def _arrange_tree(names: Sequence[str], pairs: Collection[frozenset[str]]) -> Places:
    """Put each node above the middle of its children. Return {} if the graph is no tree."""
    places: Places = {}
    reached = {names[0]}
    leaves: list[str] = []

    def place(name: str, depth: int) -> float:
        children = [n for n in names if n not in reached and frozenset((name, n)) in pairs]
        reached.update(children)
        if children:
            xs = [place(child, depth + 1) for child in children]
            x = (xs[0] + xs[-1]) / 2
        else:  # each leaf takes the next column
            x = len(leaves)
            leaves.append(name)
        places[name] = complex(x, depth)
        return x

    place(names[0], 0)
    is_connected = len(places) == len(names)
    return places if is_connected and len(pairs) == len(names) - 1 else {}


def _scale(places: Places, room: complex) -> Places:
    """Centre an arrangement, and stretch it to the room in each direction."""
    xs = [point.real for point in places.values()]
    ys = [point.imag for point in places.values()]
    centre = complex(max(xs) + min(xs), max(ys) + min(ys)) / 2
    across = min(MAX_SPACING.real, room.real / (max(xs) - min(xs) or 1))
    down = min(MAX_SPACING.imag, room.imag / (max(ys) - min(ys) or 1))
    offsets = {name: point - centre for name, point in places.items()}
    return {name: complex(p.real * across, p.imag * down) for name, p in offsets.items()}


def _is_clear(places: Places, links: Collection[Link], node: complex) -> bool:
    for a, b in combinations(places.values(), 2):
        apart = b - a
        if abs(apart.real) < node.real + MIN_GAP and abs(apart.imag) < node.imag + MIN_GAP:
            return False
    return not any(_hits_node(link, places, node) for link in links)


def _hits_node(link: Link, places: Places, node: complex) -> bool:
    """Check whether a link runs through another node's box, and so crosses one of its diagonals."""
    start, end = (places[name] for name in link)
    others = (centre for name, centre in places.items() if name not in link)
    half_diagonals = node / 2, node.conjugate() / 2
    return any(
        _cross(start, end, centre - half, centre + half)
        for centre in others
        for half in half_diagonals
    )


def _count_crossings(places: Places, links: Collection[Link]) -> int:
    crossings = 0
    for (a, b), (c, d) in combinations(links, 2):
        if {a, b}.isdisjoint((c, d)) and _cross(places[a], places[b], places[c], places[d]):
            crossings += 1
    return crossings


def _cross(a: complex, b: complex, c: complex, d: complex) -> bool:
    """Check whether the segment from a to b crosses that from c to d."""

    def separates(start: complex, end: complex, one: complex, other: complex) -> bool:
        # Turned so that the line is level, a point's imaginary part says on which side it lies.
        rotation = (end - start).conjugate()
        return ((one - start) * rotation).imag * ((other - start) * rotation).imag < 0

    return separates(a, b, c, d) and separates(c, d, a, b)
