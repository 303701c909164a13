"""Draws the two figures that a step may choose instead of the diagram: the protocol's picture, and
the stage as the screen shows it. Each gets the largest text at which it fits.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import pairwise
from math import inf

from playground.protocol.pictures import Drawing, Table, Timeline
from playground.teaching.slides.geometry import trace_line
from playground.teaching.slides.prose import measure, shorten
from playground.teaching.slides.slide import (
    GRID_FONTS,
    MARGIN,
    TEXT_WIDTH,
    WIDTH,
    Element,
    Figure,
    Grid,
    GridFont,
    Shape,
    Text,
)
from playground.teaching.slides.snapshots import Snapshot
from playground.teaching.slides.tables import draw_table, measure_padding, measure_row
from playground.text.styled_text import Line, clip_line, line, line_width, make_visible, plain_text
from playground.values import replace
from playground.views.marks import add_symbol
from playground.views.pictures import (
    Drawings,
    drawings,
    fit_pictures,
    list_cells,
    note_lines,
    split_wide_tables,
    stack_pictures,
)
from playground.views.selection import Selection
from playground.views.stage.card_row import arrange_cards
from playground.views.stage.cards import draw_body, draw_header
from playground.views.stage.layout import StageLayout
from playground.views.stage.scene import Look, Scene
from playground.views.view import NodeViews

TABLE_SIZES = (64, 54, 46, 40, 36, 32, 28, 24)

CAPTION_SIZE, CAPTION_HEIGHT = 28, 44


def list_pictures(run: Snapshot, unjudged: bool = False) -> Drawings:
    """Return a run's pictures. A note may judge the run, and so answer a question."""
    pictures = drawings(run.session, run.before, run.state)
    return [(replace(now, note="") if unjudged else now, then) for now, then in pictures]


def draw_picture(run: Snapshot, top: int, bottom: int, unjudged: bool = False) -> Figure:
    """Draw the protocol's pictures below their caption."""
    pictures, declared = list_pictures(run, unjudged), run.session.protocol.pictures
    words = " ".join(declared[0].doc.split()) if len(declared) == 1 else ""
    if not words or measure(line(words), CAPTION_SIZE) > TEXT_WIDTH:
        words = " · ".join(picture.name.replace("_", " ") for picture in declared)
    caption = _centre(line((words, "dim")), CAPTION_SIZE, top + CAPTION_SIZE)
    figure = _draw_table(run, pictures, top + CAPTION_HEIGHT, bottom)
    figure = figure or _draw_timeline(run, pictures, top + CAPTION_HEIGHT, bottom)
    figure = figure or _draw_characters(run, pictures, top + CAPTION_HEIGHT, bottom)
    return figure._replace(elements=[caption, *figure.elements])


def measure_picture(run: Snapshot, size: int) -> int:
    """Return a height in which the whole picture fits, in text of about this size."""
    columns = GridFont(size).columns
    lines = stack_pictures(split_wide_tables(list_pictures(run), columns), columns)
    return CAPTION_HEIGHT + len(lines) * measure_row([[()]], size)


def _centre(cells: Line, size: int, y: int) -> Text:
    cells = shorten(cells, size, TEXT_WIDTH)
    return Text(round(WIDTH - measure(cells, size)) // 2, y, size, cells)


def _draw_table(run: Snapshot, pictures: Drawings, top: int, bottom: int) -> Figure | None:
    """Draw a picture that is one table, if it fits."""
    (now, then), *others = pictures
    if others or not isinstance(now, Table) or not now.rows:
        return None
    paint = run.track.hues.paint
    grid = list_cells(now, then if isinstance(then, Table) else Table((), ()))

    def paint_cell(text: str, tag: str) -> list[Line]:
        """A value keeps its colour in a dim cell too."""
        cells = paint(line((make_visible(text.strip()), "" if tag == "dim" else tag)))
        return [tuple((words, own or tag) for words, own in cells)]

    rows = [[paint_cell(*cell) for cell in row] for row in grid]
    notes = _wrap_note(run, now)
    for size in TABLE_SIZES:
        texts = (
            max(measure(cell[0], size) for cell in column) for column in zip(*rows, strict=True)
        )
        widths = [max(round(each), 2 * size) + 2 * measure_padding(size) for each in texts]
        height = sum(measure_row(row, size) for row in rows)
        spare = bottom - top - height - CAPTION_HEIGHT * len(notes)
        if spare >= (height // 3 if size > 40 else 0) and sum(widths) <= TEXT_WIDTH:
            y = top + spare // 3
            table = draw_table(rows, widths, size, (WIDTH - sum(widths)) // 2, y)
            return Figure([*table, *_place_note(notes, y + height)])
    return None


def _wrap_note(run: Snapshot, drawing: Drawing) -> list[Line]:
    return [*map(run.track.hues.paint, note_lines(drawing, TEXT_WIDTH * 2 // CAPTION_SIZE - 20))]


def _place_note(rows: Sequence[Line], top: int) -> Iterator[Text]:
    for n, cells in enumerate(rows, 1):
        yield _centre(cells, CAPTION_SIZE, top + CAPTION_HEIGHT * n - 8)


def _draw_timeline(run: Snapshot, pictures: Drawings, top: int, bottom: int) -> Figure | None:
    """Draw a picture that is one timeline, if it fits. A bar that has not ended is open."""
    (now, _), *others = pictures
    if others or not isinstance(now, Timeline) or not any(bars for _, bars in now.lanes):
        return None
    bars = {
        bar: (bar.start, inf if bar.end is None else max(bar.end, bar.start + 0.5))
        for _, own in now.lanes
        for bar in own
    }
    if any(bars[a][1] > b.start for _, own in now.lanes for a, b in pairwise(own)):
        return None
    paint, notes = run.track.hues.paint, _wrap_note(run, now)
    texts = {b: paint(line((make_visible(add_symbol(b.text, b.mark)), b.mark))) for b in bars}
    names = [line((make_visible(name), "title")) for name, _ in now.lanes]
    xs: dict[float, float] = {}  # in units of the font size
    x = max(measure(name, 1) for name in names) + 0.5
    for at in sorted({at for ends in bars.values() for at in ends}):
        needed = (xs[b.start] + measure(texts[b], 1) + 1 for b in bars if bars[b][1] == at)
        xs[at] = x = max([x + 0.8, *needed])
    room = bottom - top - CAPTION_HEIGHT * len(notes)
    size = int(min(44, TEXT_WIDTH / x, room / (2 * len(names))))
    if size < TABLE_SIZES[-1]:
        return None
    left, y = round(WIDTH - x * size) // 2, top + (room - 2 * size * len(names)) // 3
    elements: list[Element] = []
    for name, (_, own) in zip(names, now.lanes, strict=True):
        low, high, baseline = y + 0.2 * size, y + 1.8 * size, round(y + 1.35 * size)
        elements.append(Text(left, baseline, size, name))
        for bar in own:
            a, b = (left + xs[at] * size for at in bars[bar])
            path = trace_line((b, low), (a, low), (a, high), (b, high), closed=bar.end is not None)
            fill = "alarm" if bar.mark == "bad" else "card"
            elements.append(Shape("bar", path, "wire", fill, 2))
            elements.append(Text(round(a + size / 2), baseline, size, texts[bar]))
        y += 2 * size
    return Figure([*elements, *_place_note(notes, y)])


def _draw_characters(run: Snapshot, pictures: Drawings, top: int, bottom: int) -> Figure:
    for font in GRID_FONTS:
        most = (bottom - top) // font.cell_height
        lines = whole = stack_pictures(split_wide_tables(pictures, font.columns), font.columns)
        if len(whole) <= most:
            break
    else:
        lines = fit_pictures(pictures, font.columns, most)[0]
    grid = _place_grid([*map(run.track.hues.paint, lines)], font, top, bottom)
    return Figure([grid], [f"{len(lines)} of {len(whole)} rows"] if lines is not whole else [])


def _place_grid(lines: Sequence[Line], font: GridFont, top: int, bottom: int) -> Grid:
    visible = (tuple((make_visible(text), tag) for text, tag in cells) for cells in lines)
    rows = [clip_line(cells, font.columns) for cells in visible]
    x = (WIDTH - font.cell_width * max(map(line_width, rows), default=0)) // 2
    y = top + (bottom - top - font.cell_height * len(rows)) // 3
    return Grid(max(x, MARGIN), y, font, rows)


def draw_stage(run: Snapshot, top: int, bottom: int) -> Figure:
    """Draw the nodes' cards and the messages in flight. Many nodes get a line each instead."""
    views = NodeViews().of(run.before, run.state)
    scene = Scene(Selection(run.state), views, run.track.hues, Look(selecting=False))
    facts = Counter(text for view in views for text in (view.pid, *(r.now for r in view.rows)))

    def draw(font: GridFont) -> tuple[int, GridFont, list[Line]]:
        """Also count the names and values that are missing."""
        rows, cards = (bottom - top) // font.cell_height, arrange_cards(len(views), font.columns, 1)
        inner = cards.columns - 2 if cards else font.columns
        rests = ((view, draw_header(scene, (view,), inner).rest) for view in views)
        tall = 1 + max(len(draw_body(scene, view, rest, inner, 100)) for view, rest in rests)
        limit = max(rows, tall * 8 // 3 + 1) if cards else rows  # it would give cards only 3/8
        lines = StageLayout(scene, font.columns, limit, tall).draw(rows).lines()
        shown = "\n".join(map(plain_text, lines))
        return sum(max(n - shown.count(text), 0) for text, n in facts.items()), font, lines

    _, font, lines = min(map(draw, GRID_FONTS[2:]), key=lambda each: each[0])
    shown = "\n".join(map(plain_text, lines))  # equal nodes may share a card
    missing = any(row.now not in shown for view in views for row in view.rows)
    grid = _place_grid(lines, font, top, bottom)
    return Figure([grid], ["some fields are not shown"] if missing else [])
