"""Arranges the nodes of a graph as a row, a tree, a ring, a mesh or a cube.

A network lists its nodes in ring order, row by row, or root first, but does not say which. So each
arrangement is tried, and the one with the fewest crossings wins. Points are complex numbers.
"""

from __future__ import annotations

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
    count = len(names)
    pairs = {frozenset(link) for link in links}
    if pairs <= {*map(frozenset, pairwise(names))}:
        yield {name: complex(n) for n, name in enumerate(names)}
    elif tree := _arrange_tree(names, pairs):
        yield tree
    # A ring begins at the top, or at the top left if that makes a square.
    start = -pi * 3 / 4 if count == 4 else -pi / 2
    radius = max(count / 5, 0.75)
    ring = {name: rect(radius, start + 2 * pi * n / count) for n, name in enumerate(names)}
    meshes = [_arrange_mesh(names, columns) for columns in range(count - 1, 1, -1)]
    is_ring = frozenset((names[0], names[-1])) in pairs
    fitting = [m for m in meshes if pairs and all(abs(m[a] - m[b]) == 1 for a, b in links)]
    yield from [ring] if is_ring else [*fitting, ring]
    if count == 8:  # a cube, as a square inside a square
        corners = (-1 - 1j, 1 - 1j, -1 + 1j, 1 + 1j)
        yield {name: corners[n % 4] * (1.5 if n < 4 else 0.55) for n, name in enumerate(names)}
    yield from meshes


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
        xs = [place(child, depth + 1) for child in children] or [len(leaves)]
        leaves.extend([] if children else [name])
        places[name] = complex((xs[0] + xs[-1]) / 2, depth)
        return places[name].real

    place(names[0], 0)
    return places if len(places) == len(names) == len(pairs) + 1 else {}


def _scale(places: Places, room: complex) -> Places:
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
    diagonals = node / 2, node.conjugate() / 2
    return not any(
        _cross(places[src], places[dst], centre - half, centre + half)
        for src, dst in links
        for name, centre in places.items()
        for half in diagonals
        if name not in (src, dst)
    )


def _count_crossings(places: Places, links: Collection[Link]) -> int:
    disjoint = ((*one, *other) for one, other in combinations(links, 2) if {*one}.isdisjoint(other))
    return sum(_cross(*(places[name] for name in ends)) for ends in disjoint)


def _cross(a: complex, b: complex, c: complex, d: complex) -> bool:
    """Check whether the segment from a to b crosses that from c to d."""

    def separates(start: complex, end: complex, one: complex, other: complex) -> bool:
        turn = (end - start).conjugate()
        return ((one - start) * turn).imag * ((other - start) * turn).imag < 0

    return separates(a, b, c, d) and separates(c, d, a, b)
