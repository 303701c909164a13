"""Searches and the fuzzer report crashes to a node whose failure detector watches other roles."""

import pytest

from playground.checking.model_checker.traces.causality import reorder
from playground.core import Ask, Crash, Deliver, Recover, begin, step
from playground.core.perfect_detector import oracle_corrections
from playground.protocol import always
from playground.protocol.detector import Accuse
from playground.search import Faults, SearchError, search
from playground.testing import load
from tests.cli.conftest import cli as cli
from tests.cli.fault_models import write

FAILOVER = '''"""Failover: a monitor promotes the spare once the primary has crashed."""
from playground.protocol import *
from playground.protocol.detector import Accuse

class Go(Input): pass
class Update(Message): pass
class Promote(Message): pass

class Monitor(Role):
    suspected: frozenset[Pid] = frozenset()

    @upon(Accuse)
    def fail_over(self, who):
        if who == "a" and who not in self.suspected:
            self.send(Promote(), to="b")
        self.suspected |= {who}

class Server(Role):
    fences: bool
    promoted: bool = False
    updated: str = ""

    @upon(Go)
    def go(self): self.send(Update(), to="b")

    @upon(Promote)
    def promote(self, src): self.promoted = True

    @upon(Update)
    def update(self, src):
        if not (self.fences and self.promoted):
            self.updated = "late" if self.promoted else "early"

def setup(fences: bool = False): return [Monitor("m"), Server("a", fences), Server("b", fences)]
def model(nodes): return Model(groups={Server: 1, Monitor: 0}, recovery=False)
def workload(nodes): return [("a", Go())]

@always()
def fenced(s): return all(server.updated != "late" for server in s.all(Server))

@always()
def one_primary(s): return len(s.up(Server)) < 2 or not s.all(Server)[1].promoted
'''


def test_auto_reports_crashes_and_prints_the_command_that_does_so(cli, tmp_path):
    path = write(tmp_path, FAILOVER)
    assert "no oracle events" in cli("search", path, "--crashes", "1").out
    found = cli("search", path, "--auto", "--json").json
    assert found["violation"]["property"] == "fenced" and found["violation"]["bug"]
    assert found["auto"]["command"].endswith("--crashes 1 --reports any")


@pytest.mark.parametrize("reports", ["1", "any"])
def test_a_running_node_is_never_accused(cli, tmp_path, reports):
    path = write(tmp_path, FAILOVER)
    found = cli(
        "search", path, "--set", "fences=true", "--crashes", "1", "--reports", reports, "--json"
    ).json
    assert found["verdict"] == "complete" and found["actions_never_taken"] == []
    assert found["untried"] == ["1 detector report"] * (reports == "1") + ["1 input"]


def test_a_search_reaches_the_same_node_states_as_the_core(tmp_path):
    module = load(write(tmp_path, FAILOVER)).module
    nodes, go = module.setup(), Ask("a", module.Go())
    expected, todo = set(), [(begin(nodes, module.model(nodes), ()), False)]
    while todo:
        world, asked = todo.pop()
        expected.add((frozenset(world.nodes.values()), world.down))
        actions = [Deliver(e) for e in world.network if e.dst not in world.down]
        actions += oracle_corrections(world)
        actions += [] if world.down else [Crash("a"), Crash("b")]
        actions += [] if asked or "a" in world.down else [go]
        todo += [(step(world, action), asked or action == go) for action in actions]
    reached = set()

    @always()
    def note(system):
        every = (*system.all(module.Monitor), *system.all(module.Server))
        up = (*system.up(module.Monitor), *system.up(module.Server))
        reached.add((frozenset(every), frozenset(n.pid for n in every) - {n.pid for n in up}))
        return True

    assert search(module, [note], Faults(crashes=1, reports=None)).complete
    assert reached == expected


def test_a_report_stays_between_the_crash_and_the_recovery_of_its_subject(tmp_path):
    module = load(write(tmp_path, FAILOVER)).module
    nodes = module.setup()
    start = begin(nodes, module.model(nodes), ())
    run = Ask("m", Accuse("b")), Crash("a"), Ask("m", Accuse("a")), Recover("a"), Crash("b")
    assert reorder(start, run) == run


def test_reports_are_refused_where_they_cannot_be_given(tmp_path):
    module, faults = load(write(tmp_path, FAILOVER)).module, Faults(crashes=1, reports=None)
    with pytest.raises(SearchError, match="random walks give no reports"):
        search(module, faults=faults, walks=1)
    with pytest.raises(SearchError, match="no node handles Accuse"):
        search(load("paxos").module, faults=faults)


def test_the_inputs_of_a_possible_traitor_count_as_tried(cli):
    assert "1 input" in cli("search", "om", "--corrupt", "1", "--json").json["untried"]


def test_a_crash_is_needed_if_only_its_report_leads_to_the_violation(cli, tmp_path):
    found = cli("search", write(tmp_path, FAILOVER), "--crashes", "1", "--reports", "1")
    assert "This schedule needs its one fault" in found.out
