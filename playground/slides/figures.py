"""Draws a protocol's picture between its caption and its note. Of several, a slide shows one.

`now` is a picture's drawing after a step, and `then` that before it, which tells what has changed.
"""

from collections.abc import Iterator
from typing import Any

from playground.protocol.pictures import Cell, Drawing, Network, Picture, Table, Timeline
from playground.slides.pictures.caption import make_caption
from playground.slides.pictures.network import draw_network, tabulate_network
from playground.slides.pictures.table import draw_table_picture
from playground.slides.pictures.timeline import draw_timeline
from playground.slides.pictures.values import paint_value
from playground.slides.prose import abridge, measure
from playground.slides.slide import MIN_SIZE, WIDTH, Element, Figure, Text
from playground.slides.snapshots import Snapshot
from playground.text.styled_text import Line, line, plain_text
from playground.values import replace
from playground.views.marks import add_symbol, mark_of, text_of
from playground.views.open_question import hide_conclusions
from playground.views.pictures import Drawings, drawings, split_wide_tables

CAPTION_HEIGHT = 56

NOTE_SIZE = 34
NOTE_ROW_HEIGHT = 48
MAX_NOTE_ROWS = 2

ROW_HEIGHT = 72
"""The room for a row of a table or a timeline, in a figure of any height."""

NETWORK_HEIGHT = 600

TABLE_COLUMNS = 90
"""The characters after which a table continues below, in a figure of any height."""


def list_pictures(run: Snapshot, unjudged: bool = False) -> Drawings:
    """Return a run's pictures. If `unjudged`, they lose their new conclusions and their notes,
    which may give away the answer to a question.
    """
    pictures = drawings(run.session, run.before, run.state)
    if not unjudged:
        return pictures
    hidden = ((hide_conclusions(now, shown=then), then) for now, then in pictures)
    return [(replace(now, note=""), then) for now, then in hidden]


def choose_picture(run: Snapshot, unjudged: bool = False) -> tuple[Picture, Drawing, Drawing]:
    """Return the picture that matters most at a step, as it is after and before that."""
    drawn = list_pictures(run, unjudged)
    ranks = [_rank(run, now, then) for now, then in drawn]
    best = ranks.index(max(ranks))
    now, then = drawn[best]
    return run.session.protocol.pictures[best], now, then


def draw_picture(run: Snapshot, top: int, bottom: int, unjudged: bool = False) -> Figure:
    return _draw(run, *choose_picture(run, unjudged), top, bottom)


def draw_unchanged(
    run: Snapshot, picture: Picture, drawing: Drawing, top: int, bottom: int
) -> Figure:
    """Draw a picture in which nothing is marked as new."""
    return _draw(run, picture, drawing, drawing, top, bottom)


def draw_every_picture(run: Snapshot, top: int) -> tuple[list[Element], int]:
    """Draw all pictures below each other, with all their rows. Also return where they end."""
    elements: list[Element] = []
    for picture, pair in zip(run.session.protocol.pictures, list_pictures(run), strict=True):
        for now, then in split_wide_tables([pair], TABLE_COLUMNS):
            bottom = top + CAPTION_HEIGHT + _measure_body(now) + _measure_note(run, now)
            elements += _draw(run, picture, now, then, top, bottom).elements
            top = bottom
    return elements, top


def count_values(drawing: Drawing) -> int:
    """Return the number of filled cells, of bars, or of arrows and nodes with a state."""
    return sum(1 for value in _list_values(drawing) if text_of(value))


def marks_failure(drawing: Drawing) -> bool:
    return any(mark_of(value) == "bad" for value in (*_list_values(drawing), drawing.note))


def _rank(run: Snapshot, now: Drawing, then: Drawing) -> tuple[bool, ...]:
    """Prefer a picture that shows something, that has changed, and that marks a failure.

    The criteria apply in that order. Before the first step, a network wins: it sets the scene.
    """
    is_scene = isinstance(now, Network) and not run.state.step
    return is_scene, count_values(now) > 0, now != then, marks_failure(now)


def _list_values(drawing: Drawing) -> Iterator[Any]:
    match drawing:
        case Table():
            yield from (value for row in drawing.rows for value in row[1:])
        case Timeline():
            yield from (Cell(bar.text, bar.mark) for _, bars in drawing.lanes for bar in bars)
        case Network():
            yield from drawing.nodes.values()
            yield from (Cell(arrow.dst, arrow.mark) for arrow in drawing.arrows)


def _measure_body(drawing: Drawing) -> int:
    """Return a generous height for a drawing without its caption and note.

    A table gets two rows more than it has, and a timeline two for each of its own and two more. A
    network gets at least a row for each node, because it may become a table.
    """
    match drawing:
        case Table():
            return ROW_HEIGHT * (len(drawing.rows) + 2)
        case Timeline():
            return 2 * ROW_HEIGHT * (len(drawing.lanes) + 1)
    return max(NETWORK_HEIGHT, ROW_HEIGHT * len(drawing.nodes))


def _draw(
    run: Snapshot, picture: Picture, now: Drawing, then: Drawing, top: int, bottom: int
) -> Figure:
    body = _draw_body(run, now, then, top + CAPTION_HEIGHT, bottom - _measure_note(run, now))
    texts = [each for each in body.elements if isinstance(each, Text)]
    caption = make_caption(picture, now, " ".join(plain_text(each.cells) for each in texts))
    # The body may not fill its room, so the caption and the note move close to its texts.
    y = top + MIN_SIZE + 6  # the caption's baseline: one line and a small margin below the top
    if texts and not isinstance(now, Network):  # whose arrows may rise above its texts
        y = max(y, min(each.y - each.size for each in texts) - CAPTION_HEIGHT)
    elements = [_centre(caption, MIN_SIZE, y), *body.elements]
    lowest = max((each.y + each.size for each in texts), default=top + CAPTION_HEIGHT)
    for n, cells in enumerate(_wrap_note(run, now), 1):
        elements.append(_centre(cells, NOTE_SIZE, lowest + n * NOTE_ROW_HEIGHT))
    return body._replace(elements=elements)


def _draw_body(run: Snapshot, now: Drawing, then: Drawing, top: int, bottom: int) -> Figure:
    """Draw a picture by its kind. A network that finds no room becomes a table."""
    hues = run.track.hues
    if isinstance(now, Network) and (now.nodes or now.arrows):
        then = then if isinstance(then, Network) else Network({}, ())
        if figure := draw_network(now, then, hues, top, bottom):
            return figure
        now = tabulate_network(now)
        then = tabulate_network(then)
    if isinstance(now, Table) and now.rows:
        then = then if isinstance(then, Table) else Table((), ())
        return draw_table_picture(now, then, hues, run.state.world.nodes, top, bottom)
    if isinstance(now, Timeline) and any(bars for _, bars in now.lanes):
        then = then if isinstance(then, Timeline) else Timeline(())
        return draw_timeline(now, then, hues, top, bottom)
    return Figure([_centre(line(("(empty)", "dim")), NOTE_SIZE, (top + bottom) // 2)])


def _wrap_note(run: Snapshot, drawing: Drawing) -> list[Line]:
    mark = mark_of(drawing.note)
    cells = paint_value(Cell(add_symbol(text_of(drawing.note), mark), mark), run.track.hues)
    return [row.cells for row in abridge(cells, NOTE_SIZE, MAX_NOTE_ROWS)] if cells else []


def _measure_note(run: Snapshot, drawing: Drawing) -> int:
    """Return the height of a note, with half a row of space above and below it."""
    rows = len(_wrap_note(run, drawing))
    return (rows + 1) * NOTE_ROW_HEIGHT if rows else NOTE_ROW_HEIGHT // 4


def _centre(cells: Line, size: int, y: int) -> Text:
    return Text(round(WIDTH - measure(cells, size)) // 2, y, size, cells, centred=True)
