"""Renders a protocol's pictures as lines of text, marking what changed since an earlier state.

`tables`, `timeline` and `network` each fit one kind of drawing to a width. This module stacks them,
and fits them to a height: the pictures share the rows evenly, the shortest first, so that longer
ones get what it leaves. A picture that is still too tall keeps its most notable lines. In 21
rows, pictures of 4 and 30 rows get 4 and 16, with a blank row between them.

There are three stages:

    picture  a protocol's function from a world to a drawing
    drawing  its result: a table, timeline or network. `drawing_of` makes one for a world,
             `draw_state` for a session's state, and `drawings` for all of a protocol's pictures
    figure   a drawing as rows of text (`draw_figure`), below which its note may follow
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from math import inf

from playground.core import World
from playground.protocol.accidents.calls import supervise_display
from playground.protocol.containment import EndlessLoop, bounded, in_plain_words
from playground.protocol.pictures import Cell as Marked
from playground.protocol.pictures import Drawing, Network, Picture, Table, Timeline
from playground.session.session import Session
from playground.session.state import State
from playground.text.styled_text import Line, line, wrap
from playground.values import replace
from playground.views.marks import FigureRow, add_symbol, mark_of, text_of
from playground.views.tables import split_table, table_lines

MIN_SHARED_ROWS = 3
"""The fewest rows to which a picture shrinks to make room for another."""


Drawings = Sequence[tuple[Drawing, Drawing]]
"""The current and the earlier drawing of each picture."""


def drawings(session: Session, before: State, state: State) -> Drawings:
    return [(draw_state(p, state), draw_state(p, before)) for p in session.protocol.pictures]


def draw_state(picture: Picture, state: State) -> Drawing:
    """Draw a picture of a state. If every violation is waived, a timeline marks no failure."""
    drawing = drawing_of(picture, state.world)
    if not isinstance(drawing, Timeline) or not state.broken or state.list_alarms():
        return drawing
    lanes = [
        (name, [replace(bar, mark="warn") if bar.mark == "bad" else bar for bar in bars])
        for name, bars in drawing.lanes
    ]
    note = text_of(drawing.note) if mark_of(drawing.note) == "bad" else drawing.note
    return Timeline(lanes, note)


def drawing_of(picture: Picture, world: World) -> Drawing:
    """Draw a protocol's picture of a world.

    Forged or edited data may make the picture's code fail. Then, and for an endless loop, return an
    error note. Any other exception is a bug in the protocol, and propagates.
    """
    try:
        if world.tampered:
            return bounded(lambda: picture.draw(world))
        return supervise_display(picture.draw, world)
    except Exception as error:
        if not world.tampered:
            if isinstance(error, EndlessLoop):
                return Table((), (), Marked(f"{picture.name} cannot be drawn: {error}", "warn"))
            raise
        note = f"{picture.name} cannot be drawn after tampering: {in_plain_words(error)}"
        return Table((), (), Marked(note, "warn"))


def stack_pictures(pictures: Drawings, columns: int) -> list[Line]:
    """Draw the pictures one below the other."""
    return [row.cells for row in stack_rows(pictures, columns)]


def stack_rows(pictures: Drawings, columns: int) -> list[FigureRow]:
    """Draw the pictures one below the other, and keep the facts about each line."""
    return _stack(_render_with_note(now, then, columns) for now, then in pictures)


def _stack(parts: Iterable[Sequence[FigureRow]]) -> list[FigureRow]:
    """Join blocks of rows, with a blank one between them."""
    return [row for part in parts for row in (FigureRow(()), *part)][1:]


def split_wide_tables(pictures: Drawings, columns: int) -> Drawings:
    """Split each table that is too wide into several, so that every column is shown."""
    parts: list[tuple[Drawing, Drawing]] = []
    for now, then in pictures:
        if isinstance(now, Table) and now.rows:
            parts += [(part, then) for part in split_table(now, columns)]
        else:
            parts.append((now, then))
    return parts


def fit_pictures(
    pictures: Drawings, columns: int, rows: int, blamed: frozenset[str] = frozenset()
) -> tuple[list[Line], int]:
    """Stack the pictures within `rows`. Return the lines and the number of omitted rows.

    The last pictures are left out if the others would otherwise be too small to read. `blamed`
    are the nodes that a violation names, whose rows are kept first.
    """
    figures = [draw_figure(now, then, columns) for now, then in pictures]
    notes = [note_lines(now, columns) for now, _ in pictures]
    parts = [[*figure, *map(FigureRow, note)] for figure, note in zip(figures, notes, strict=True)]
    count = _count_readable(parts, rows)
    omitted = sum(map(len, parts[count:]))
    del parts[count:]
    gaps = len(parts) - 1
    room = rows - gaps
    shortest_first = sorted(range(len(parts)), key=lambda n: len(parts[n]))
    for done, n in enumerate(shortest_first):
        share = max(room // (len(parts) - done), 0)
        if len(parts[n]) > share:
            parts[n], more = _render_within(*pictures[n], figures[n], columns, share, blamed)
            omitted += more
        room -= len(parts[n])
    stacked = _stack(part for part in parts if part)
    return [row.cells for row in stacked], omitted


def count_kept_pictures(pictures: Drawings, columns: int, rows: int) -> int:
    """Return how many of the pictures `fit_pictures` shows."""
    return _count_readable([_render_with_note(now, then, columns) for now, then in pictures], rows)


def _count_readable(parts: Sequence[Sequence[FigureRow]], rows: int) -> int:
    count = len(parts)
    while count > 1 and len(_stack(part[:MIN_SHARED_ROWS] for part in parts[:count])) > rows:
        count -= 1
    return count


def _render_within(
    now: Drawing,
    then: Drawing,
    figure: list[FigureRow],
    columns: int,
    rows: int,
    blamed: frozenset[str],
) -> tuple[list[FigureRow], int]:
    """Fit a drawing's whole `figure` into `rows`. Return its rows and the number of omitted ones.

    The note below the drawing is shown only if it is highlighted and fits in a third of the rows.
    It gives way to the `blamed` nodes, and its rows never count as omitted.
    """
    below = note_lines(now, columns) if mark_of(now.note) else []
    essential = {n for n, row in enumerate(figure) if blamed.intersection(row.name.split())}
    if isinstance(now, Table):
        essential.add(0)
    if 3 * len(below) > rows or len(essential) + len(below) > rows:
        below = []
    if isinstance(now, Network):  # the only kind of drawing that can shrink
        figure = draw_figure(now, then, columns, rows - len(below))
    kept = _abridge(figure, rows - len(below), essential, headed=isinstance(now, Table))
    return [*kept, *map(FigureRow, below)], len(figure) - len(kept)


def _abridge(
    figure: Sequence[FigureRow], rows: int, essential: set[int], headed: bool
) -> list[FigureRow]:
    """Keep the header, the `essential` rows, bad rows, new rows, then the last non-empty ones.

    The last rows come before the first because ballots and rounds grow at the end.
    """

    def weight(index: int) -> tuple[int, ...]:
        row = figure[index]
        is_header = headed and index == 0
        return is_header, index in essential, row.is_bad, row.is_new, row.has_content, index

    kept = sorted(range(len(figure)), key=weight, reverse=True)[:rows]
    return [figure[index] for index in sorted(kept)]


def _render_with_note(now: Drawing, then: Drawing, columns: int) -> list[FigureRow]:
    """Render a drawing with its note, marking differences from the earlier drawing."""
    return [*draw_figure(now, then, columns), *map(FigureRow, note_lines(now, columns))]


def note_lines(drawing: Drawing, columns: int) -> list[Line]:
    mark = mark_of(drawing.note)
    text = add_symbol(text_of(drawing.note), mark)
    return wrap(line((text, mark or "dim")), columns, indent=2) if text else []


def draw_figure(
    now: Drawing, then: Drawing, columns: int, rows: float = inf, large: bool = False
) -> list[FigureRow]:
    """Render a drawing without its note. A graph shrinks to fit `rows`, and grows if `large`."""
    if isinstance(now, Table) and now.rows:
        return [*table_lines(now, then if isinstance(then, Table) else Table((), ()), columns)]
    if isinstance(now, Timeline) and now.lanes:
        from playground.views.timeline import timeline_lines  # rarely needed at startup

        return [*timeline_lines(now, then if isinstance(then, Timeline) else Timeline(()), columns)]
    if isinstance(now, Network) and (now.nodes or now.arrows):
        from playground.views.network import network_lines  # likewise

        earlier = then if isinstance(then, Network) else Network({}, ())
        return network_lines(now, earlier, columns, rows, large)
    return [FigureRow(line(("nothing so far", "dim")))]
