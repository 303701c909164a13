"""Deep runs reach bugs that need several leader changes or recoveries in a row."""

from playground.checking.fuzz.planning import Scope, make_plan
from playground.checking.fuzz.runs.guidance.colours import Colouring
from playground.checking.fuzz.runs.guidance.conflicts import abstract_conflict
from playground.checking.fuzz.runs.guidance.shapes import Shapes
from playground.protocol import Map
from playground.testing import fuzz, load
from tests.helpers import session

DISKLESS = '''
"""A register without disks, whose recovery takes any reply for an answer to its latest request."""
from playground.protocol import *

class Write(Input): value: str
class Written(Output): version: int
class Store(Message): version: int
class Stored(Message): version: int
class Fetch(Message): pass
class Fetched(Message): version: int

class Writer(Role):
    version: int = 0
    acks: frozenset[Pid] = frozenset()

    @upon(Write)
    def write(self, value):
        if len(self.acks) > 1 or not self.version:
            self.version, self.acks = self.version + 1, frozenset()
            self.send(Store(self.version), to=pids("r", 3))

    @upon(Stored)
    def count(self, src, version):
        self.acks |= {src} if version == self.version else set()
        if len(self.acks) > 1:
            self.output(Written(self.version))

class Replica(Role):
    version: int = 0
    awaited: frozenset[Pid] = frozenset()

    def recover(self):
        self.awaited = frozenset(pids("r", 3)) - {self.pid}
        self.send(Fetch(), to=self.awaited)

    @upon(Store)
    def store(self, src, version):
        if not self.awaited:
            self.version = max(self.version, version)
            self.send(Stored(version), to=src)

    @upon(Fetch)
    def answer(self, src):
        if not self.awaited:
            self.send(Fetched(self.version), to=src)

    @upon(Fetched)
    def adopt(self, src, version):
        if src in self.awaited:
            self.version, self.awaited = max(self.version, version), self.awaited - {src}

def setup(): return [Writer("w"), *map(Replica, pids("r", 3))]
def model(nodes):
    return Model(links=("lossy", "duplicating", "reordering"), groups={Replica: 1, Writer: 0})
def workload(nodes): return [("w", Write("A"))]

writes = outputs(Written)

@always(sees=[writes])
def kept(system):
    """A majority is less than two versions behind."""
    written = max((each.version for _, each in system.seen(writes)), default=0)
    return sum(not r.awaited and r.version < written - 1 for r in system.up(Replica)) < 2
'''


def test_figure_8_is_found():
    setup = {"bug": "count_old_terms", "noop": False}
    assert fuzz(load("raft"), 100_000, seed=17, setup=setup).violation.kind == "safety"


def test_a_reply_from_before_a_restart_arrives_after_the_next_one(tmp_path):
    (tmp_path / "diskless.py").write_text(DISKLESS, "utf-8")
    protocol = load(str(tmp_path / "diskless.py"))
    campaigns = (fuzz(protocol, 150_000, seed=seed) for seed in (1, 2, 3))  # some seeds miss it
    found = next((each.violation for each in campaigns if each.violation), None)
    assert found and sum(command.startswith("recover") for command in found.trace) >= 2


def conflict(*logs, committed=""):
    outline = Shapes(("p1", "p2", "p3"), "ABC").outline
    field = tuple(outline(Map(enumerate(log))) for log in logs)
    return abstract_conflict(field, Colouring((frozenset(committed),), (0, 0, 0)))


def test_a_conflict_ignores_the_common_prefix_the_terms_and_the_order_of_nodes():
    first = conflict([(1, "A")], [], [(2, "B")])
    assert first == conflict([(1, "C"), (7, "A")], [(1, "C"), (4, "B")], [(1, "C")])
    assert len(first) == 2 and conflict([(1, "A")], [(1, "A")], [(1, "A")]) == []


def test_a_conflict_tells_which_value_has_spread_and_which_was_observed():
    old, new = [(1, "A")], [(2, "B")]
    situations = [
        conflict(old, [], []),
        conflict(old, [], new),
        conflict(old, old, new),
        conflict(old, new, new),
        conflict(old, old, new, committed="A"),
        conflict(old, old, new, committed="B"),
    ]
    assert len(set(map(tuple, situations))) == len(situations)


def test_a_transaction_is_also_tried_with_reads_only():
    others = make_plan(session("snapshot_isolation"), Scope()).inputs.others
    programs = {tuple(each.kind.__name__ for each in request.templates) for request in others}
    assert ("Read", "Read", "Commit") in programs
