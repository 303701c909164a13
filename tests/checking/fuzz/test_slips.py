"""A slip in a goal or in the workload is not blamed on the protocol, and a bug still is."""

from functools import partial

import pytest

from playground.testing import fuzz, load, search
from playground.text.errors import BadInput
from tests.checking.fuzz.subjects import ADDER

LOCK = '''"""Lock: a token visits each node, and stays until its user releases it."""
from playground.protocol import *

class Acquire(Input): key: str
class Release(Input): key: str
class Token(Message): pass

class Node(Role):
    next: Pid
    state: str = "idle"

    @upon(Acquire)
    def acquire(self, key): self.take(self.pid)

    @upon(Token)
    def take(self, src):
        if self.state == "idle":
            self.state = "holding"

    @upon(Release)
    def release(self, key):
        if self.state == "holding":
            self.state = "done"
            self.send(Token(), to=self.{target})

def setup(): return [Node("p1", "p2"), Node("p2", "p1")]
def model(nodes): return Model()
def workload(nodes): return [("p1", Acquire("k"))]

@eventually()
def done(system): return all(node.state != "idle" for node in system.all(Node))
'''

CHECKS = [search, partial(search, auto=True), lambda protocol: fuzz(protocol, 3_000)]


@pytest.fixture
def write(tmp_path):
    def load_text(text, **parts):
        defaults = {"capacity": 99, "links": (), "lasting": ""}
        (file := tmp_path / "mine.py").write_text(text.format(**defaults | parts), "utf-8")
        return load(str(file))

    return load_text


@pytest.mark.parametrize("check", CHECKS)
@pytest.mark.parametrize("goal", ["c.pending == 0", "c.acks == len(s.totals) - 1"])
def test_a_goal_that_the_first_request_undoes_is_a_slip_in_the_file(write, check, goal):
    with pytest.raises(BadInput, match=r"mine.py:\d+.*first Call undoes it; add lasting=False"):
        check(write(ADDER, goal=goal))


@pytest.mark.parametrize("check", CHECKS)
def test_a_goal_that_is_declared_as_lasting_is_violated(write, check):
    assert check(write(ADDER, goal="c.pending == 0", lasting="lasting=True")).violation


@pytest.mark.parametrize("lasting", ["", "lasting=False"])
def test_a_goal_that_only_an_invented_request_breaks_is_no_bug(write, lasting):
    protocol = write(ADDER, goal="3 in s.totals", lasting=lasting)
    result = fuzz(protocol, 3_000).check()
    assert result.workload_goals == ("done",)
    assert result.headline().startswith("Unknown") == (lasting == "lasting=False")
    assert not fuzz(protocol, 3_000, properties=["done"]).violation.blame.bug


def test_a_campaign_goes_on_after_a_failure_through_an_invented_request(write):
    protocol = write(ADDER, goal="2 <= c.acks < 7", lasting="lasting=False")
    assert fuzz(protocol, 5_000).check().workload_goals == ("done",)


def test_a_loss_that_breaks_such_a_goal_is_a_bug(write):
    assert fuzz(write(ADDER, goal="3 in s.totals", links=("lossy",)), 5_000).violation.blame.bug


def test_an_invented_request_that_is_never_answered_is_a_bug(write):
    protocol = write(ADDER, goal="c.pending == 0", lasting="lasting=False", capacity=2)
    assert fuzz(protocol, 3_000).violation.blame.bug


def test_a_hang_names_the_input_that_ends_it(write):
    protocol = write(LOCK, target="next")
    assert "must not wait for Release" in fuzz(protocol, 1_000).violation.assessment()
    assert "Release" in search(protocol).headline
    assert "Release" in search(protocol, auto=True).headline


def test_a_hang_that_no_input_ends_is_a_bug(write):
    assert fuzz(write(LOCK, target="pid"), 1_000).violation.assessment().startswith("BUG")
