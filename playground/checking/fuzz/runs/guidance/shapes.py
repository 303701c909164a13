"""Abstracts the values that a field has at all nodes, at three levels of detail.

size   the size of each value up to three, and how many nodes have that same value
shape  its structure, with integers and payloads replaced by their rank among all nodes
names  the shape, with the names of the nodes in it

The fourth level, colours, has a module of its own. Ranks keep relations and leave out actual
values; otherwise every new term would be a discovery. So the terms 3, 7, 3 at three nodes have the
same shape as 1, 2, 1, but not as 0, 2, 0: zero always has a rank, since it often means "none".

A value is first taken apart into an `Outline`, which sets its numbers, names and payloads aside.
`Shapes.abstract` then hashes the outlines of all nodes, with what each level keeps of those.

Results are hashes. They differ between processes, so they may be compared only for equality.
"""

from collections.abc import Hashable, Iterable, Iterator, Sequence
from enum import Enum
from typing import Any, Literal

from playground.protocol import Event, Pid
from playground.values import fixed, parts_of

Level = Literal["size", "shape", "names", "colours"]

Abstraction = tuple[int, ...]
"""A field at one level of detail: a hash for each node."""

MAX_SIZE = 3
"""The size from which all containers count as large."""

NUMBER = 1
NODE_NAME = 2
PAYLOAD = 3
"""The skeletons of the values that an outline sets aside. They only have to differ."""


class Outline:
    """A value taken apart. Equal values share one outline, so outlines compare by identity.

    size      the length of a container, up to MAX_SIZE
    numbers   the integers in it, in order
    payloads  the payloads in it, each as its position among all payloads
    pids      the names of nodes in it, each as the node's index
    skeleton  a hash of what is left without these three
    items     the records and payloads in it, such as log entries
    entries   the values of a map, or of a tuple with one type of element, by key or index; any
              other value with items is its own only entry

    For example, take the tuple (3, "p2", "A"), where p2 is the second node and A the first payload.
    It has size 3, numbers (3,), pids (1,) and payloads (0,). Its skeleton says only "a number, a
    node, a payload", and so equals that of (7, "p1", "A").
    """

    __slots__ = ("entries", "items", "numbers", "payloads", "pids", "size", "skeleton")

    def __init__(self, size: int) -> None:
        self.size = size
        self.skeleton = 0
        self.numbers: tuple[int, ...] = ()
        self.payloads: tuple[int, ...] = ()
        self.pids: tuple[int, ...] = ()
        self.items: tuple[Hashable, ...] = ()
        self.entries: dict[Hashable, Outline] = {}


class Shapes:
    """Outlines and abstractions, with caches. `payloads` are the texts that inputs carry."""

    def __init__(self, pids: Sequence[Pid], payloads: Iterable[str]) -> None:
        self._pids = {pid: i for i, pid in enumerate(pids)}
        self._payloads = {text: i for i, text in enumerate(dict.fromkeys(payloads))}
        self._outlines: dict[tuple[type, Any], Outline] = {}
        self._abstractions: dict[tuple[Outline, ...], dict[Level, Abstraction]] = {}

    def outline(self, value: Any) -> Outline:
        key = type(value), value  # with the type, since 1 == True
        found = self._outlines.get(key)
        if found is None:
            found = self._take_apart(value)
            self._outlines[key] = found
            if isinstance(value, dict):
                found.entries = {name: self.outline(inner) for name, inner in value.items()}
            elif isinstance(value, tuple) and len({*map(type, value)}) == 1:  # of one type
                found.entries = dict(enumerate(map(self.outline, value)))
            elif found.items:
                found.entries = {0: found}
        return found

    def _take_apart(self, value: Any) -> Outline:
        if isinstance(value, dict | tuple | frozenset):
            flat = [x for pair in value.items() for x in pair] if isinstance(value, dict) else value
            # `fixed` gives a set's elements an order that is the same in every process.
            return self._outline_sequence(fixed(flat), min(len(value), MAX_SIZE))
        if (parts := parts_of(value)) is not None:  # a record
            whole = self._outline_sequence(parts.values(), 0)
            whole.skeleton = hash((type(value), whole.skeleton))
            if not isinstance(value, Event):  # a stored message or input only wraps its items
                whole.items += (value,)
            return whole
        leaf = Outline(0)
        if type(value) is int:
            leaf.skeleton = NUMBER
            leaf.numbers = (value,)
        elif value in self._pids:
            leaf.skeleton = NODE_NAME
            leaf.pids = (self._pids[value],)
        elif value in self._payloads:
            leaf.skeleton = PAYLOAD
            leaf.payloads = (self._payloads[value],)
            leaf.items = (value,)
        elif value is None or isinstance(value, str | bool | Enum):
            leaf.skeleton = hash(repr(value))  # a constant, such as a phase, is kept as it is
        return leaf  # times and other unbounded values are left out

    def _outline_sequence(self, values: Iterable[Any], size: int) -> Outline:
        parts = [self.outline(value) for value in values]
        whole = Outline(size)
        whole.skeleton = hash(tuple([part.skeleton for part in parts]))
        whole.numbers = tuple([each for part in parts for each in part.numbers])
        whole.payloads = tuple([each for part in parts for each in part.payloads])
        whole.pids = tuple([each for part in parts for each in part.pids])
        whole.items = tuple([each for part in parts for each in part.items])
        return whole

    def abstract(self, field: tuple[Outline, ...]) -> dict[Level, Abstraction]:
        """Abstract a field, given its outline at each node, at the levels that apply to it."""
        found = self._abstractions.get(field)
        if found is None:
            found = _abstract(field)
            self._abstractions[field] = found
        return found


def _abstract(field: tuple[Outline, ...]) -> dict[Level, Abstraction]:
    number_ranks = _rank({0}.union(*[o.numbers for o in field]))
    payload_ranks = _rank(set[int]().union(*[o.payloads for o in field]))
    shapes: dict[Outline, int] = {}
    for outline in set(field):
        numbers = map(number_ranks.get, outline.numbers)
        payloads = map(payload_ranks.get, outline.payloads)
        # With the rank of zero, the numbers -1, 0 and the numbers 0, 1 have different shapes,
        # although both have the ranks 0, 1.
        shapes[outline] = hash((outline.skeleton, number_ranks[0], *numbers, *payloads))
    # Without names, a shape still says whether a node names itself, as in a vote for itself.
    levels: dict[Level, Abstraction] = {
        "shape": tuple([hash((shapes[o], node in o.pids)) for node, o in enumerate(field)])
    }
    # A level is left out where it would add nothing: "size" unless some node has a non-empty
    # container or several numbers, and "names" unless some value has a name.
    if any(o.size or len(o.numbers) > 1 for o in shapes):
        levels["size"] = tuple([hash((o.size, field.count(o))) for o in field])
    if any(o.pids for o in shapes):
        levels["names"] = tuple([hash((shapes[o], node, o.pids)) for node, o in enumerate(field)])
    return levels


def _rank(numbers: set[int]) -> dict[int, int]:
    return {number: rank for rank, number in enumerate(sorted(numbers))}


def split_field(name: str, value: Any) -> Iterator[tuple[str, Any]]:
    """Yield a field and its parts: `config.term` of a record, `log.term` of a container of them.

    For a log with entries of the terms 1 and 3, the value of `log.term` is ((0, 1), (1, 3)): each
    entry's index or key, with its term.
    """
    yield name, value
    if (parts := parts_of(value)) is not None:
        yield from ((f"{name}.{part}", inner) for part, inner in parts.items())
    elif isinstance(value, dict | tuple) and value:
        items = list(value.items() if isinstance(value, dict) else enumerate(value))
        first = items[0][1]
        if (parts := parts_of(first)) and all(type(item) is type(first) for _, item in items):
            for part in parts:
                yield f"{name}.{part}", tuple([(key, getattr(item, part)) for key, item in items])
