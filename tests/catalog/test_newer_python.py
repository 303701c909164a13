"""A user's protocol may use what is new in Python 3.14 and 3.15."""

import builtins
import importlib
import re
import sys

import pytest

from playground.catalog.modules import import_file, list_sources
from playground.checking.model_checker.errors import SearchError
from playground.checking.model_checker.packed.identity import Collisions, Interner
from playground.cli.run import run
from playground.maelstrom.sources import list_python_packages
from playground.protocol.accidents.sources import read_files
from playground.protocol.typed_values import fields_of
from playground.testing import BadInput, load, search

PROTOCOL = '''"""Tally: a node passes on what it is given."""
from playground.protocol import *
{imports}

class Add(Input):
    amount: {asked}

class Sync(Message):
    total: {sent}

class Counter(Role):
    {field}

    @upon(Add)
    def add(self, amount: {asked}) -> None:
        {handler}

    @upon(Sync)
    def sync(self, src: Pid, total: {sent}) -> None:
        self.total = total

{later}

def setup() -> {nodes}:
    return [Counter("p1"), Counter("p2")]

def model(nodes):
    return Model()

def workload(nodes):
    return [("p1", Add({amount}))]

@always()
def below_two(system):
    return all(node.total != 2 for node in system.all(Counter))
'''
PARTS = {
    "imports": "",
    "asked": "int",
    "sent": "int",
    "field": "total: int = 0",
    "handler": "self.total = amount",
    "later": "",
    "nodes": "Nodes",
    "amount": "1",
}
NEVER = "from playground.protocol import always\n@always()\ndef never(system): return False"


@pytest.fixture
def write(tmp_path):
    """Write modules by name, and the protocol from its parts; return the protocol's path."""

    def write(neighbours=(), **parts):
        for name, source in dict(neighbours).items():
            (tmp_path / f"{name}.py").write_text(source, "utf-8")
        (tmp_path / "tally.py").write_text(PROTOCOL.format(**PARTS | parts), "utf-8")
        return tmp_path / "tally.py"

    return write


# ---- lazy imports


@pytest.mark.parametrize(
    ("imports", "call"),
    [
        ("lazy from doubling import double", "double"),
        ("lazy import doubling", "doubling.double"),
        ("__lazy_modules__ = ['doubling']\nfrom doubling import double", "double"),
        ("import relay", "relay.double"),
    ],
)
def test_a_handler_uses_a_neighbour_that_is_imported_lazily(write, imports, call):
    neighbours = {
        "doubling": "def double(n): return 2 * n",
        "relay": "lazy from doubling import double",
    }
    path = write(neighbours, imports=imports, handler=f"self.total = {call}(amount)")
    assert search(path).violation.property.name == "below_two"


def test_a_property_that_is_imported_lazily_is_checked(write):
    path = write({"promises": NEVER}, imports="lazy from promises import never")
    assert search(path).violation.property.name == "never"


def test_so_it_is_in_a_module_that_python_has_imported(write, monkeypatch):
    path = write({"vows": NEVER}, imports="lazy from vows import never")
    monkeypatch.syspath_prepend(path.rename(path.with_name("adopted_tally.py")).parent)
    assert search(importlib.import_module("adopted_tally")).violation.property.name == "never"
    del sys.modules["adopted_tally"], sys.modules["vows"]


def test_a_lazy_import_may_break_a_cycle(write):
    back = "lazy from tally import Counter\ndef name(): return Counter.__name__"
    assert import_file(write({"back": back}, imports="from back import name")).name() == "Counter"


def test_a_lazily_imported_constant_counts_among_the_sources(write):
    path = write({"limits": "MOST = 2"}, imports="lazy from limits import MOST")
    module = import_file(path)
    assert path.with_name("limits.py") in list_sources(module)
    assert str(path.with_name("limits.py")) in read_files(module)


def test_a_lazy_import_that_fails_is_reported_with_its_line_until_it_is_fixed(write):
    path = write({"middle": "\nlazy from absent import thing"}, imports="lazy import middle")
    for _ in range(2):
        with pytest.raises(BadInput, match=r"middle\.py:2: .*No module named 'absent'"):
            import_file(path)
    path.with_name("absent.py").write_text("thing = 1")
    assert import_file(path).middle.thing == 1


def test_a_program_needs_the_packages_that_it_imports_lazily(tmp_path):
    (path := tmp_path / "node.py").write_text("lazy import numpy\nlazy from yaml import load\n")
    assert list_python_packages(path) == ["numpy", "yaml"]


# ---- frozendict

ENTRY = "class Entry(Record):\n    counts: frozendict[str, int]"


@pytest.mark.parametrize(
    ("parts", "place"),
    [
        ({"asked": "frozendict[str, int]", "amount": "frozendict()"}, r"Add.amount \(tally.py:6"),
        ({"sent": "tuple[frozendict, ...] | None"}, r"Sync.total \(tally.py:9"),
        ({"sent": "Entry", "later": ENTRY}, r"Entry.counts \(tally.py:23"),
        ({"field": "total: Map = frozendict()"}, "tally.py:11.*Counter.total"),
        ({"handler": "self.total = frozendict()"}, "tally.py:16"),
        ({"handler": "self.send(Sync(frozendict()), to='p2')"}, "Counter.sync"),
        ({"asked": "Map", "amount": "frozendict(a=1)"}, "Add.amount"),
    ],
)
def test_a_frozendict_in_a_field_is_refused_in_favour_of_a_map(write, capsys, parts, place):
    assert run(["search", str(write(**parts))]) == 2
    error = capsys.readouterr().err
    assert re.search(place, error) and re.search("frozendict.*use a Map", error)


def test_a_search_tells_the_orders_of_an_undeclared_frozendict_apart():
    one, other = frozendict_of("ab"), frozendict_of("ba")
    numbers = Interner()
    assert [numbers.number((each,)) for each in (one, other, frozendict_of("ab"))] == [0, 1, 0]
    with pytest.raises(SearchError, match="use a Map"):
        Collisions().check([(one,), (other,)])


def frozendict_of(keys):
    return builtins.frozendict.fromkeys(keys)


def test_a_constant_may_be_a_frozendict(write):
    path = write(imports="NEXT = frozendict({1: 2})", handler="self.total = NEXT[amount]")
    assert search(path).violation


def test_an_input_that_no_command_can_express_is_refused_with_a_remedy(write, capsys):
    path = write(imports="from decimal import Decimal", asked="Decimal", amount="Decimal(1)")
    assert run(["search", str(path)]) == 2
    assert "can't express a Decimal; use a Record" in capsys.readouterr().err


# ---- deferred annotations

GUARDED = "from typing import TYPE_CHECKING\nif TYPE_CHECKING: from collections.abc import Sequence"


def test_an_annotation_may_name_a_later_class_or_one_for_the_type_checker(write):
    protocol = load(
        write(
            imports=GUARDED,
            field="total: Entry | int = 0",
            sent="Sequence[Entry]",
            handler="self.send(Sync((Entry(amount),)), to='p2')",
            later="class Entry(Record):\n    amount: int",
            nodes="Sequence[Role]",
        )
    )
    module = protocol.module
    assert fields_of(module.Counter)["total"] == module.Entry | int
    assert fields_of(module.Sync)["total"] == tuple[module.Entry, ...]
    assert search(protocol).complete


@pytest.mark.parametrize(
    ("field", "name"),
    [("total: Entri | int = 0", "Entri"), ("MOST: ClassVar[int] = 3", "ClassVar")],
)
def test_a_name_that_a_role_never_gets_is_reported(write, field, name):
    with pytest.raises(BadInput, match=f"tally.py:12: .*name '{name}' is not defined"):
        load(write(field=field))


def test_a_comprehension_may_unpack(write):
    handler = "self.total = len([*s for s in ({1}, {2})]) * len({**d for d in [{1: 1}]})"
    assert search(write(handler=handler)).violation
