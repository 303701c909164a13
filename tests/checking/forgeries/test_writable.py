"""Whatever its type, a field is forged in a run that can be replayed, or is named as unvaried."""

from pathlib import Path

import pytest

from playground.search import Faults, search
from tests.cli.conftest import cli as cli
from tests.cli.running import Cli

SOURCE = """
from collections import namedtuple
from collections.abc import Hashable
from dataclasses import dataclass
from decimal import Decimal
from enum import Enum, Flag, IntEnum
from fractions import Fraction
from numbers import Integral, Number, Real
from typing import Any, Literal, Optional
from playground.protocol import *

Pair = namedtuple("Pair", "left right")
Colour = Enum("Colour", "RED BLUE")
Level = IntEnum("Level", "LOW HIGH")
Rights = Flag("Rights", "READ WRITE")

class Size(int): pass
class Name(str): pass
class Row(tuple): pass

@dataclass(frozen=True)
class Box:
    count: int

HONEST = {value}

class Go(Input):
    pass

class Offer(Message):
    amount: {kind}

class Seller(Role):
    @upon(Go)
    def offer(self):
        self.send(Offer(HONEST), to="b")

class Buyer(Role):
    is_fooled: bool = False
    offers: int = 0

    @upon(Offer)
    def look(self, src, amount):
        self.is_fooled |= amount != HONEST
        self.offers = min(self.offers + 1, 2)

def setup():
    return [Seller("s"), Buyer("b")]

def model(nodes):
    return Model(byzantine=1)

def workload(nodes):
    return [("s", Go())]

@always()
def is_sound(system):
    return not any({failure} for buyer in system.all(Buyer))
"""

FORGED = [
    ("Real", "1"),
    ("Real", "1.5"),
    ("Integral", "1"),
    ("Fraction", "Fraction(1, 3)"),
    ("float", "1"),
    ("Size", "Size(1)"),
    ("int", "Size(1)"),
    ("Name", "Name('a b')"),
    ("Colour", "Colour.RED"),
    ("Level", "Level.LOW"),
    ("Rights", "Rights.READ | Rights.WRITE"),
    ("Hashable", "'x'"),
    ("Any", "(1, 'x')"),
    ("Box", "Box(1)"),
    ("Pair", "Pair(1, 'x')"),
    ("Map[tuple[int, str], int]", "Map({(1, 'x'): 1})"),
    ("tuple[Optional[tuple[int | None, ...]], ...]", "((None, 1), None)"),
    ("tuple[int, bytes]", "(1, bytes(range(256)))"),
    ("Any", """(1, b"it's", b'a, b')"""),
]

NAMED = [
    ("str", "1"),
    ("int", "'x'"),
    ("int", "1.5"),
    ("bytes", "b'x'"),
    ("Decimal", "Decimal('1.5')"),
    ("complex", "1j"),
    ("Real", "Fraction(1, 3)"),
    ("Any", "Fraction(1, 3)"),
    ("Any", "Colour.RED"),
    ("tuple[int, Decimal]", "(1, Decimal(1))"),
]

EITHER = [
    ("Number", "1"),
    ("bool", "1"),
    ("int", "True"),
    ("int", "None"),
    ("int", "Level.LOW"),
    ("Literal[1, 2]", "3"),
    ("int | str", "'1'"),
    ("float", "float('inf')"),
    ("Row", "Row((1, 2))"),
    ("tuple[int]", "(1, 2)"),
    ("Any", "Box(1)"),
    ("Any", "Pair(1, 'x')"),
    ("Any", "Map({1: frozenset()})"),
    ("Map[str, int]", "Map({1: 1})"),
    ("Map[Colour, Real | None]", "Map({Colour.RED: None})"),
]

ONE_FORGERY = ("--forgeries", "1", "--timers", "0")


def write_protocol(folder: Path, kind: str, value: str, failure: str = "buyer.is_fooled") -> Path:
    file = folder / "market.py"
    file.write_text(SOURCE.format(kind=kind, value=value, failure=failure))
    return file


def run_and_replay(cli: Cli, command: str, file: Path, *options: str) -> int:
    """Return the status, after checking that a run can be played or that the field is named."""
    saved = file.with_suffix(".toml")
    ran = cli(command, str(file), *options, "--save", str(saved))
    if ran.status == 1:
        played = cli("play", str(saved))
        assert played.status == 0, played.out + played.err
    else:
        assert ran.status == 0, ran.err
        words = " ".join(ran.out.split())
        assert "new value: Offer.amount" in words or "new value for: Offer.amount" in words
    return ran.status


@pytest.mark.parametrize(("kind", "value"), [*FORGED, *NAMED, *EITHER])
def test_a_search_saves_a_run_or_names_the_field(
    cli: Cli, tmp_path: Path, kind: str, value: str
) -> None:
    status = run_and_replay(cli, "search", write_protocol(tmp_path, kind, value), *ONE_FORGERY)
    if (kind, value) not in EITHER:
        assert status == ((kind, value) in FORGED)


@pytest.mark.parametrize(
    ("kind", "value", "status"),
    [("Real", "1", 1), ("bytes", "b'x'", 1), ("str", "1", 0), ("Decimal", "Decimal(1)", 0)],
)
@pytest.mark.parametrize("command", ["fuzz --steps 300", "search --corrupt s --forgeries 2"])
def test_a_traitor_repeats_only_what_a_command_can_write(
    cli: Cli, tmp_path: Path, command: str, kind: str, value: str, status: int
) -> None:
    file = write_protocol(tmp_path, kind, value, failure="buyer.offers > 1")
    verb, *options = command.split()
    found = run_and_replay(cli, verb, file, *options, "--ask", "s Go")
    if verb == "fuzz" and found > status:  # to duplicate a message, nobody has to write it
        saved = file.with_suffix(".toml").read_text(encoding="utf-8")
        assert '"duplicate ' in saved and '"forge ' not in saved
    else:
        assert found == status


def test_a_listed_forgery_is_never_dropped(cli: Cli, tmp_path: Path) -> None:
    file = write_protocol(tmp_path, "complex", "1j")
    file.write_text(file.read_text() + "def forgeries(nodes): return [('s', 'b', Offer(2j))]")
    assert cli("search", file, *ONE_FORGERY).status != 0
    assert search(file, faults=Faults(forgeries=1)).violation


def test_the_library_forges_without_commands_unless_it_needs_a_session(tmp_path: Path) -> None:
    file = write_protocol(tmp_path, "str", "1")
    assert search(file, faults=Faults(forgeries=1)).violation
    result = search(file, faults=Faults(forgeries=1), auto=True)
    assert [(each.name, each.writable) for each in result.never_varied] == [("Offer.amount", False)]
    assert "only if a command can write it" in str(result)
