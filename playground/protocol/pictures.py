"""Pictures: what a lecture would draw of a protocol, such as ballots against acceptors.

A picture is data, a table, a timeline or a network, made from the same facts that properties see.
It is drawn anew at each step, on the screen, as text and as SVG, and what just changed is marked.
Its `note`, a text or a Cell, stands below it.  The modules of problems have a picture for all
protocols that solve them; a protocol may draw its own in its place.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from inspect import cleandoc
from typing import Any, Literal

from playground.protocol.observations import InFlight, Observation
from playground.protocol.properties import System
from playground.protocol.roles import Role
from playground.values import Instant, Record, text

Mark = Literal["", "good", "bad", "warn", "dim", "strong"]

LEADS, DOWN = " leads", " down"
"""After the name of a node."""


class Cell(Record):
    """A value in a table that means something good, or bad; others stand there as they are."""

    value: Any
    mark: Mark


class Table(Record):
    """Rows of values under the names of columns.  The first value of a row is its name.  Where
    room is short, the columns named in `extras` are left out, the first one first."""

    head: Sequence[str]
    rows: Sequence[Sequence[Any]]
    note: str | Cell = ""
    extras: Sequence[str] = ()


def grid(
    corner: str,
    rows: Iterable[Any],
    columns: Iterable[str],
    cells: Mapping[tuple[Any, str], Any],
    note: str | Cell = "",
    extras: Sequence[str] = (),
) -> Table:
    """A table of what is known of a row and a column together: `cells[ballot, "a1"]`."""
    columns = [*columns]
    filled = [[row, *(cells.get((row, column), "") for column in columns)] for row in rows]
    return Table([corner, *columns], filled, note, extras)


def of_nodes(system: System, table: Table, leaders: Iterable[str] = ()) -> Table:
    """A table whose rows are nodes, with a sign at those that lead and those that are down."""
    signs = dict.fromkeys(leaders, LEADS) | dict.fromkeys(crashed(system), DOWN)
    rows = [[pid + signs.get(pid, ""), *rest] for pid, *rest in table.rows]
    return Table(table.head, rows, table.note, table.extras)


def crashed(system: System) -> set[str]:
    """The nodes that are down."""
    return {node.pid for node in system.all(Role)} - {node.pid for node in system.up(Role)}


class Bar(Record):
    """Something that goes on from one event to another, counted from 0; None: to the present."""

    start: int
    end: int | None
    text: str
    mark: Mark = ""


class Timeline(Record):
    """Bars beside the name of whom they are about."""

    lanes: Sequence[tuple[str, Sequence[Bar]]]
    note: str | Cell = ""


def periods(told: Iterable[tuple[str, Any]], pid: str) -> list[tuple[int, int | None, Any]]:
    """Each entry of one node in a trace, from its place there to that of the node's next one."""
    own = [(at, entry) for at, (who, entry) in enumerate(told) if who == pid]
    ends = [*(at for at, _ in own[1:]), None]
    return [(start, end, entry) for (start, entry), end in zip(own, ends, strict=False)]


class Arrow(Record):
    """A link, or something on it: arrows with the same ends are drawn as one."""

    src: str
    dst: str
    text: str = ""
    mark: Mark = ""


class Network(Record):
    """A graph: each node with the value that stands beside its name, and the arrows between them.
    Nodes come in their order round a ring, row by row in a mesh, or the root of a tree first."""

    nodes: Mapping[str, Any]
    arrows: Sequence[Arrow]
    note: str | Cell = ""


def network(
    system: System,
    graph: Mapping[str, Iterable[str]],
    states: Mapping[str, Any],
    arrows: Iterable[Arrow] = (),
    note: str | Cell = "",
) -> Network:
    """The nodes of a system with links to their neighbours in `graph`, and `arrows` on top.  Beside
    each node stands its state, or that it is down."""
    known = {**states, **dict.fromkeys(crashed(system), Cell("down", "bad"))}
    nodes = {node.pid: known.get(node.pid, "") for node in system.all(Role)}
    links = [Arrow(src, dst) for src in nodes for dst in graph.get(src, ()) if dst != src]
    return Network(nodes, [*links, *arrows], note)


Drawing = Table | Timeline | Network


class Picture(Record):
    """A named picture; `sees` are the observations that it is made from."""

    name: str
    draw: Callable[[System], Drawing]
    sees: tuple[Observation[Any], ...] = ()
    doc: str = ""


def picture(
    sees: Sequence[Observation[Any]] = (),
) -> Callable[[Callable[[System], Drawing]], Picture]:
    """`@picture(sees=[votes])` over a function that takes a System and returns a Table, a
    Timeline or a Network.  Its docstring says what is to be seen."""
    if callable(sees):
        raise TypeError("@picture needs parentheses, as in @picture()")
    # Messages in flight need no observer, and one would keep long runs off their fast path.
    observed = tuple(each for each in sees if not isinstance(each, InFlight))

    def make(draw: Callable[[System], Drawing]) -> Picture:
        return Picture(draw.__name__, draw, observed, cleandoc(draw.__doc__ or ""))

    return make


def token_ring(
    system: System,
    ring: Sequence[str],
    holders: Sequence[str],
    tokens: Iterable[tuple[str, str, Any]],
) -> Network:
    """A ring with those that hold a token, and the tokens in flight."""
    graph = {pid: [ring[(at + 1) % len(ring)]] for at, pid in enumerate(ring)}
    held = Cell("[token]", "good" if len(holders) == 1 else "bad")
    arrows = [Arrow(src, dst, "[token]") for src, dst, _ in tokens]
    return network(system, graph, dict.fromkeys(holders, held), arrows)


def own_clocks(system: System, pids: Iterable[str]) -> Cell:
    """A note that says what the clock of each of these nodes shows."""
    times = ", ".join(f"{pid} at {on_the_clock(system.local_time(pid))}" for pid in pids)
    return Cell(f"own clocks: {times}", "dim")


def on_the_clock(time: Instant) -> str:
    """8.18, which is easier to compare than 90/11."""
    return text(round(time, 2))


def lease_table(system: System, pids: Sequence[str], owners: Sequence[str]) -> Table:
    """The clock of each node, and those that believe they own a lease."""
    owns = Cell("owns", "good") if len(owners) == 1 else Cell("owns ✗", "bad")
    clocks = ["own clock", *(on_the_clock(system.local_time(pid)) for pid in pids)]
    return Table(["", *pids], [clocks, ["lease", *(owns if p in owners else "" for p in pids)]])
