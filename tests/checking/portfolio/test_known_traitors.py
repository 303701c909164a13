"""A node that `@breaks(byzantine=True)` marks is judged like one that `corrupt` has named."""

import json

import pytest

from playground.checking.api.protocols import load
from playground.core import enabled_actions
from playground.core.step import step
from playground.session.session import Session
from tests.checking.portfolio.subjects import ORDERS

WRONG = '''
from orders import Captain, Go, Order
from playground.protocol import breaks, upon

@breaks("rows", byzantine=True)
class TwoFaced(Captain):
    """It gives different orders."""

    @upon(Go)
    def go(self):
        self.send(Order("row"), to="s1")
        self.send(Order("rest"), to="s2")

@breaks("together", byzantine=True)
class Partial(Captain):
    """It leaves one sailor out."""

    @upon(Go)
    def go(self):
        self.send(Order("row"), to="s1")
'''

FAULTS = [
    "drop Order c>s1",
    "duplicate Order c>s1",
    "forge Order c>s1 word=sing",
    "edit m1 word=sing",
    "crash c",
]


def write(folder, auth="channel"):
    (folder / "orders.py").write_text(ORDERS.replace("AUTH", auth))
    (folder / "orders_wrong.py").write_text(WRONG)
    return folder / "orders.py"


@pytest.mark.parametrize("auth", ["channel", "sig"])
@pytest.mark.parametrize("fault", FAULTS)
def test_a_fault_has_the_same_effect_as_after_corrupt(tmp_path, auth, fault):
    protocol = load(write(tmp_path, auth))
    ends = []
    for first in ([], ["corrupt c"]):
        session = Session(protocol, {"bug": "two_faced"})
        for line in [*first, "ask c Go", fault]:
            session.execute(line)
        assert not session.state.outside
        world = session.world
        while action := next(enabled_actions(world), None):
            world = step(world, action)
        ends.append(world)
    assert ends[0] == ends[1]


def test_it_is_not_correct_for_a_property(tmp_path):
    world = Session(load(write(tmp_path)), {"bug": "two_faced"}).world
    assert not world.correct(type(world.nodes["c"]))


@pytest.mark.parametrize(("bug", "broken"), [("two_faced", "rows"), ("partial", "together")])
def test_a_search_gives_it_its_inputs(cli, tmp_path, bug, broken):
    path = write(tmp_path)
    done = cli("search", str(path), "--set", f"bug={bug}", "--property", broken, "--json")
    found = json.loads(done.out)["violation"]
    assert found["trace"][0] == "ask c Go"
    assert found["property"] == broken
