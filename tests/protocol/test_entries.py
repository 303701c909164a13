"""Facts about records, enums and dataclasses in messages: they are typed as they are printed."""

from pathlib import Path

import pytest

from playground.catalog.catalog import load
from playground.session.playback.save import script_lines
from playground.text.errors import BadInput
from tests.helpers import played

ENTRIES = "tests/protocol/examples/entries.py"


def test_a_forgery_may_hold_records() -> None:
    run = played(
        ENTRIES,
        "forge Append a>b log=(Slot(Entry(1, DELETE, -), (2, 3)),)",
        "deliver Append a>b",
        "forge Note a>b body=Slot(Entry(1, SET, y), -)",
        "deliver Note a>b",
    )
    log, note = run.world.nodes["b"].log, run.world.nodes["b"].note  # type: ignore[attr-defined]
    assert (log[0].entry.kind.name, log[0].place.row, note.entry.text) == ("DELETE", 3, "y")
    assert str(played(ENTRIES, *script_lines(run)).world.nodes) == str(run.world.nodes)


@pytest.mark.parametrize(
    ("typed", "why"),
    [
        ("Entry(1, SET, x)", "is not a tuple"),
        ("(1,)", r"1 is not Slot\(entry, place\)"),
        ("(Slot(Entry(1, PUT, x), -),)", "unknown Kind 'PUT'; choose from SET, DELETE"),
        ("(Slot(Entry(1, SET), -),)", "Entry takes term, kind, text"),
        ("(Entry(1, SET, x),)", "unknown slot 'Entry'; choose from Slot"),
    ],
)
def test_a_mistyped_value_is_refused_with_the_reason(typed: str, why: str) -> None:
    with pytest.raises(BadInput, match=why):
        played(ENTRIES, f"forge Append a>b log={typed}")


OPAQUE = """
from playground.protocol import *
class Add(Input): pass
class Entry:
    def __init__(self, term: int) -> None: self.term = term
class Append(Message): entries: tuple[Entry, ...]
class Server(Role):
    @upon(Append)
    def take(self, src: Pid, entries: tuple[Entry, ...]) -> None: pass
def setup() -> Nodes: return [Server("a")]
def model(nodes: Nodes) -> Model: return Model()
def workload(nodes: Nodes) -> list[Ask]: return []
"""


def test_an_opaque_class_is_named_with_its_line(tmp_path: Path) -> None:
    file = tmp_path / "opaque.py"
    file.write_text(OPAQUE)
    with pytest.warns(UserWarning, match="make it a Record") as warned:
        assert load(str(file)).title == str(file)
    assert (warned[0].filename, warned[0].lineno) == (str(file), 4)
    file.write_text(OPAQUE.replace("class Entry:", "class Entry:\n    __repr__ = lambda self: 'E'"))
    assert load(str(file)).title == str(file)
