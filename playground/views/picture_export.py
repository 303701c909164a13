"""Exports pictures with captions, in plain characters, or as JSON."""

from collections.abc import Iterator
from typing import Any

from msgspec.structs import asdict

from playground.notation.json_values import to_json
from playground.protocol.pictures import Cell, Drawing, Network, Table, Timeline
from playground.session.session import Session
from playground.text.styled_text import Line, line, wrap
from playground.views.marks import mark_of, text_of
from playground.views.pictures import draw_state, drawing_of, split_wide_tables, stack_pictures

ASCII_SYMBOLS = str.maketrans("├┤└─→←✗✓☠", "[]+-><!+!")
ASCII_GRAPH_SYMBOLS = ASCII_SYMBOLS | str.maketrans("━┄│┃┆┌┐└┘┬├◀▶▲▼", "=.||:++++++<>^v")
"""ASCII replacements for the symbols in pictures, for screen readers."""


def picture_lines(session: Session, columns: int, plainly: bool = False) -> list[Line]:
    """Return the current pictures, each below its caption."""
    return [*_draw_captioned(session, columns, plainly)][1:]


def _draw_captioned(session: Session, columns: int, plainly: bool) -> Iterator[Line]:
    """Yield a blank line, the caption and the lines of each picture."""
    for picture in session.protocol.pictures:
        now = draw_state(picture, session.state)
        caption = wrap(line((" ".join(picture.doc.split()), "dim")), columns)
        whole = stack_pictures(split_wide_tables([(now, now)], columns), columns)
        for row in ((), *filter(None, caption), *whole):
            yield tuple((_spell_plainly(text, now), tag) for text, tag in row) if plainly else row


def _spell_plainly(text: str, drawing: Drawing) -> str:
    # Between spaces, ">" would read as a comparison. A timeline's arrow points to a result.
    text = text.replace(" → ", " = " if isinstance(drawing, Timeline) else "-->")
    return text.translate(ASCII_GRAPH_SYMBOLS if isinstance(drawing, Network) else ASCII_SYMBOLS)


def as_json(session: Session) -> list[dict[str, Any]]:
    """Return the data of the current pictures."""
    pictures = ((p.name, drawing_of(p, session.world)) for p in session.protocol.pictures)
    return [
        {"name": name, **_drawing_json(now), "note": text_of(now.note)} for name, now in pictures
    ]


def _drawing_json(drawing: Drawing) -> dict[str, Any]:
    if isinstance(drawing, Table):
        rows = [[*map(_cell_json, row)] for row in drawing.rows]
        return {"kind": "table", "head": [*drawing.head], "rows": rows}
    if isinstance(drawing, Timeline):
        lanes = [{"name": name, "bars": [*map(asdict, bars)]} for name, bars in drawing.lanes]
        return {"kind": "timeline", "lanes": to_json(lanes)}
    nodes = {name: _cell_json(state) for name, state in drawing.nodes.items()}
    return {"kind": "network", "nodes": nodes, "arrows": to_json([*map(asdict, drawing.arrows)])}


def _cell_json(cell: Any) -> dict[str, Any]:
    return {"value": to_json(cell.value if isinstance(cell, Cell) else cell), "mark": mark_of(cell)}
