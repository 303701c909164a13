"""Reads a protocol's pictures row by row."""

from collections.abc import Iterator
from typing import Any

from playground.protocol.pictures import Bar, Network, Table, Timeline
from playground.session.session import Session
from playground.text.english import add_full_stop, join_words
from playground.views.grouping import group_by
from playground.views.marks import add_symbol, text_of
from playground.views.open_question import hide_conclusions
from playground.views.pictures import draw_state
from playground.views.spoken.signs import spell_value


def read_pictures(session: Session, asking: bool = False) -> Iterator[str]:
    """Yield each picture's caption, rows and note; while a lesson is `asking`, no conclusions."""
    for picture in session.protocol.pictures:
        drawing = draw_state(picture, session.state)
        drawing = hide_conclusions(drawing) if asking else drawing
        yield f"Picture: {add_full_stop(' '.join(picture.doc.split()) or picture.name)}"
        note = text_of(drawing.note)
        match drawing:
            case Table():
                rows = [*_read_table(drawing)]
            case Timeline():
                rows = [*_read_timeline(drawing)]
                note = _name_results(note)
            case Network():
                rows = [*_read_network(drawing)]
        yield from rows or ["Nothing so far."]
        if note:
            yield add_full_stop(f"Note: {spell_value(note)}")


def _read_table(table: Table) -> Iterator[str]:
    """Yield each row's cells that are not blank, after their headings."""
    for name, *cells in table.rows:
        corner, *headings = table.head
        if not headings or headings[0].isdecimal():  # the corner names columns, as in "slot 1"
            headings = [f"{corner} {x}".strip() if x.isdecimal() else x for x in headings]
            corner = ""
        pairs = zip(headings, map(_read, cells), strict=True)
        filled = [f"{heading}, {cell}" if heading else cell for heading, cell in pairs if cell]
        is_phrase = " " in text_of(name)  # such as "to l1" below "from"
        row = _read(name) if is_phrase else f"{corner} {_read(name)}".strip()
        yield f"{row}: {'; '.join(filled) or 'blank'}."


def _read_timeline(timeline: Timeline) -> Iterator[str]:
    for name, bars in timeline.lanes:
        yield f"{name}: {'; '.join(map(_read_bar, bars)) or 'blank'}."


def _read_bar(bar: Bar) -> str:
    """A bar's ends are positions on the timeline, which only order it among the others."""
    span = f"since {bar.start}" if bar.end is None else f"from {bar.start} to {bar.end}"
    text = add_symbol(spell_value(_name_results(bar.text)), bar.mark)
    return f"{text}, {span}".removeprefix(", ")


def _name_results(text: str) -> str:
    """In a timeline, an arrow points to the result of an operation."""
    return text.replace(" → ", " returning ")


def _read_network(network: Network) -> Iterator[str]:
    leaving = group_by(lambda arrow: arrow.src, network.arrows)
    for name in dict.fromkeys([*network.nodes, *leaving]):
        facts = [_read(network.nodes.get(name, ""))]
        alike = group_by(lambda a: add_symbol(spell_value(a.text), a.mark), leaving.get(name, ()))
        for label, arrows in alike.items():
            facts.append(f"{label or 'link'} to {join_words(dict.fromkeys(a.dst for a in arrows))}")
        yield f"{name}: {'; '.join(filter(None, facts)) or 'blank'}."


def _read(cell: Any) -> str:
    return spell_value(text_of(cell).strip())
