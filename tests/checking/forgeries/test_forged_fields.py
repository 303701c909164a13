"""The values with which a field is forged, and the report of fields that get no new one."""

from pathlib import Path
from typing import Any

import pytest

from playground.checking.forgeries.forging import derive_forgeries, list_honest_messages
from playground.checking.forgeries.unvaried import find_unvaried
from playground.checking.model_checker.unvaried import UnvariedField, describe_unvaried
from playground.search import Faults, search
from playground.testing import fuzz
from playground.values import text
from tests.cli.conftest import cli as cli
from tests.cli.running import Cli
from tests.helpers import session

SOURCE = """
from collections import namedtuple
from collections.abc import Sequence
from dataclasses import dataclass
from enum import Enum
from typing import Annotated, Any, Final, Literal, NamedTuple, NewType, Optional
from playground.protocol import *

Count = NewType("Count", int)
Untyped = namedtuple("Untyped", "count owner")

class Typed(NamedTuple):
    count: Count

class Size(int):
    pass

class Only(Enum):
    ONE = 1

@dataclass(frozen=True)
class Checked:
    count: int

    def __post_init__(self):
        assert self.count == 1

class Go(Input):
    pass

class Offer(Message):
    amount: {kind}

class Seller(Role):
    @upon(Go)
    def offer(self):
        self.send(Offer({value}), to="b")

class Buyer(Role):
    @upon(Offer)
    def look(self, src, amount):
        pass

def setup():
    return [Seller("s"), Buyer("b")]

def model(nodes):
    return Model(byzantine=1)

def workload(nodes):
    return [("s", Go())]

@always()
def has_one_buyer(system):
    return len(system.all(Buyer)) == 1
"""

FIELD_LINE = SOURCE.splitlines().index("    amount: {kind}") + 1
ONE_FORGERY = Faults(forgeries=1)


def write_protocol(folder: Path, kind: str, value: str, more: str = "") -> str:
    file = folder / "market.py"
    file.write_text(SOURCE.format(kind=kind, value=value) + more)
    return str(file)


def list_amounts(file: str) -> list[str]:
    forged: list[Any] = [e.message for e in derive_forgeries(session(file), ())]
    return [text(message.amount) for message in forged]


@pytest.mark.parametrize(
    "kind", ["int", "Annotated[int, ranked]", "Count", "Final[int]", "'int'", "Any", "object"]
)
def test_a_number_gets_the_same_values_however_its_type_is_spelt(tmp_path: Path, kind: str) -> None:
    assert list_amounts(write_protocol(tmp_path, kind, "7")) == ["7", "8"]


@pytest.mark.parametrize(
    ("kind", "value", "higher"),
    [
        ("Optional[Count]", "7", "8"),
        ("float", "7.5", "8.5"),
        ("Size", "Size(7)", "8"),
        ("tuple", "(7, 's')", "(8, s)"),
        ("Sequence[Count]", "(7,)", "(8,)"),
        ("Untyped", "Untyped(7, 's')", "(8, s)"),
        ("Typed", "Typed(7)", "(8,)"),
        ("frozenset", "frozenset({7})", "{8}"),
        ("Map[int, str]", "Map({7: 'x'})", "{8: x}"),
        ("Any", "(((((7,),),),),)", "(((((8,),),),),)"),
    ],
)
def test_a_number_is_forged_higher_wherever_it_is(
    tmp_path: Path, kind: str, value: str, higher: str
) -> None:
    assert higher in list_amounts(write_protocol(tmp_path, kind, value))


@pytest.mark.parametrize(
    ("protocol", "kind", "field"),
    [
        ("paxos", "Prepare", "n"),
        ("raft", "AppendEntries", "term"),
        ("raft", "AppendEntries", "prev_index"),
    ],
)
def test_ballots_terms_and_indexes_are_forged_higher(protocol: str, kind: str, field: str) -> None:
    run = session(protocol)

    def find_highest(envelopes: Any) -> Any:
        return max(getattr(e.message, field) for e in envelopes if type(e.message).__name__ == kind)

    honest = find_highest(list_honest_messages(run, run.world.rules.model))
    assert find_highest(derive_forgeries(run, ())) > honest


@pytest.mark.parametrize(
    ("kind", "value", "names"),
    [
        ("int", "7", []),
        ("bool", "True", []),
        ("Only", "Only.ONE", []),
        ("Literal['x']", "'x'", []),
        ("Signed[bytes]", "Signed(b'x', 's')", []),
        ("bytes", "b'x'", ["Offer.amount"]),
        ("int | None", "7", []),
        ("bytes | None", "b'x'", ["Offer.amount as bytes"]),
        ("Any", "None", ["Offer.amount"]),
        ("tuple[int, ...]", "()", ["Offer.amount"]),
        ("Checked", "Checked(1)", ["Offer.amount"]),
        ("tuple[int, bytes]", "(7, b'x')", ["Offer.amount[1]"]),
        ("Map[bytes, int]", "Map({b'x': 7})", ["Offer.amount.keys()"]),
    ],
)
def test_a_clean_search_names_the_fields_that_could_have_had_a_new_value(
    tmp_path: Path, kind: str, value: str, names: list[str]
) -> None:
    result = search(write_protocol(tmp_path, kind, value), faults=ONE_FORGERY)
    assert [field.name for field in result.never_varied] == names
    assert ("Never forged with a new value" in str(result)) == bool(names)


def test_the_report_has_the_line_and_the_remedy(cli: Cli, tmp_path: Path) -> None:
    file = write_protocol(tmp_path, "bytes", "b'x'")
    lines = " ".join(cli("search", file, "--forgeries", "1").out.split())
    assert f"Never forged with a new value: Offer.amount (market.py:{FIELD_LINE})." in lines
    assert "forgeries()" in lines
    report = cli("search", file, "--forgeries", "1", "--json").json
    assert report["never_forged"] == []
    field = {"name": "Offer.amount", "file": file, "line": FIELD_LINE, "writable": True}
    assert report["never_varied"] == [field]


@pytest.mark.parametrize(("kind", "honest", "listed"), [("bytes", b"x", b"y"), ("int", 7, 7)])
def test_a_new_value_in_either_pass_counts(
    tmp_path: Path, kind: str, honest: Any, listed: Any
) -> None:
    own_list = f"def forgeries(nodes): return [('s', 'b', Offer({listed!r}))]"
    file = write_protocol(tmp_path, kind, repr(honest), own_list)
    assert search(file, faults=ONE_FORGERY).never_varied == ()


def test_only_the_forgeries_that_were_used_count(tmp_path: Path) -> None:
    run = session(write_protocol(tmp_path, "int", "7"))
    honest, higher = (e.message for e in derive_forgeries(run, ()))
    assert [field.name for field in find_unvaried(run, [honest], False)] == ["Offer.amount"]
    assert find_unvaried(run, [higher], False) == ()


def test_rising_bounds_and_the_fuzzer_name_the_field_too(tmp_path: Path) -> None:
    file = write_protocol(tmp_path, "bytes", "b'x'")
    expected = (UnvariedField("Offer.amount", file, FIELD_LINE),)
    assert search(file, faults=ONE_FORGERY, auto=True).never_varied == expected
    fuzzed = fuzz(file, steps=50)
    assert fuzzed.never_varied == expected
    assert "No prepared forgery has a new value for: Offer.amount" in str(fuzzed)


def test_a_long_list_of_fields_names_them_all() -> None:
    (line,) = describe_unvaried([UnvariedField(f"Offer.{name}") for name in "abcdefgh"])
    assert "Offer.g, Offer.h." in line
