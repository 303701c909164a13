"""A row or a label that its author has reworded or removed still serves the files that name it."""

import pytest

from playground.catalog.catalog import load
from playground.protocol import Record
from playground.protocol.display import Pane, describe, label_as
from playground.session.playback.comparisons import parse_comparison
from playground.session.playback.conditions import read
from playground.session.session import Session
from playground.views.node_view import add_variables, node_view

COUNTER = '''"""A counter."""
from playground.protocol import Input, Model, Output, Role, upon
from playground.protocol.display import Pane, label_as

class Add(Input): pass
class Added(Output): total: int

class Counter(Role):
    total: int = 0

    @upon(Add)
    def add(self):
        self.total += 1
        self.output(Added(self.total))

    def __pane__(self):
        pane = Pane(progress=f"{self.total} of 3")
        return pane.formerly(progress=f"{self.total} so far", left=3 - self.total)

label_as(Added, "up to {total}", formerly="now at {total}")

def setup(): return [Counter("p1")]
def model(nodes): return Model()
def workload(nodes): return []
'''


@pytest.fixture
def run(tmp_path):
    (path := tmp_path / "counter.py").write_text(COUNTER, "utf-8")
    session = Session(load(str(path)))
    session.execute("ask p1 Add")
    return session


@pytest.mark.parametrize(
    ("row", "typed", "holds"),
    [
        ("progress", "1 of 3", True),
        ("progress", "1 so far", True),
        ("progress", "2 so far", False),
        ("left", "2", True),
        ("left", "1", False),
    ],
)
def test_a_condition_quotes_either_wording_of_a_row(run, row, typed, holds):
    assert parse_comparison(run, "p1", row, typed).holds(run.state) is holds


@pytest.mark.parametrize("label", ["up to 1", "now at 1"])
def test_a_condition_quotes_either_label(run, label):
    assert read(run, f"p1 added {label}").holds(run.state)
    assert describe(run.state.last_outputs["p1"].output) == "Added up to 1"


def test_a_removed_row_is_hidden_until_a_script_names_it(run):
    view = node_view("p1", None, run.state)
    assert [(row.name, row.now) for row in view.rows] == [("progress", "1 of 3")]
    [chosen] = add_variables([view], frozenset({"left"}))
    assert chosen.rows[-1].now == "2"
    assert chosen.rows[-1] in view.extra_rows


def test_a_subclass_can_keep_a_former_row():
    assert Pane(new=1).formerly(old=2).plus(own=3).only("old", "own").rows == {"old": 2, "own": 3}


def test_a_subclass_that_replaces_a_row_replaces_its_former_wording_too():
    assert Pane(votes="1/2").formerly(votes="one", old=2).plus(votes=1).former == {"old": 2}


def test_a_former_label_is_checked_like_the_present_one():
    class Sample(Record):
        delay: int

    with pytest.raises(TypeError, match="no field 'dleay'"):
        label_as(Sample, "{delay}", formerly="{dleay}")
