"""Tests of the exported space-time diagram."""

from playground.catalog.catalog import load
from playground.formats.export.drawing import as_text
from playground.session.session import Session


def paxos(*lines: str) -> Session:
    session = Session(load("consensus/paxos"), {"proposers": 2, "acceptors": 3})
    for line in lines:
        session.execute(line)
    return session


def test_the_text_is_the_diagram_of_the_screen_without_colours() -> None:
    drawn = as_text(paxos("ask p1 Propose value=A", "deliver m1", "drop m2", "crash a3"))
    diagram, _, _picture = drawn.partition("\n\n")
    rows = diagram.splitlines()
    assert rows[0].split() == ["p1", "p2", "a1", "a2", "a3"]
    assert len(rows) == 5 and not any(row != row.rstrip() for row in rows)
    assert "p1─ Prepare (1,p1) ─────────▶●" in rows[2] and " m1 " in rows[2]
    assert "×" in rows[3] and "✖ crash" in rows[4]
    assert not any("◀ now" in row for row in rows)
