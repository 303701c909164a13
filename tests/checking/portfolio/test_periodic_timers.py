"""A periodic timer on a clock hides no dead end, and makes none up."""

import pytest

from playground.search import Faults
from playground.testing import search
from tests.cli.conftest import cli as cli

BEACON = '''"""Beacon: a client sends a request to a server, which also sends a periodic beacon."""
from playground.protocol import *

class Submit(Input): pass
class Request(Message): pass
class Beacon(Message): pass
class Beat(Timer): pass
class Retry(Timer): pass

class Server(Role):
    served: bool = False
    beats: int = 0

    def start(self): self.set_timer(Beat(), after=10)

    @upon(Beat)
    def beat(self):
        {on_beat}
        self.send(Beacon(), to="c")
        self.set_timer(Beat(), after=10)

    @upon(Request)
    def serve(self, src): self.served = True

class Client(Role):
    @upon(Submit)
    def submit(self):
        self.send(Request(), to="s")
        {on_submit}

    @upon(Retry)
    def retry(self): self.submit()

    @upon(Beacon)
    def beacon(self, src): pass

def setup(): return [Client("c"), Server("s")]
def model(nodes): return Model(timing="timed", {links})
def workload(nodes): return [("c", Submit())]

@always()
def sane(system): return system.all(Server)[0].beats >= 0

@eventually()
def served(system): return system.all(Server)[0].served or {or_else}
'''
PARTS = {
    "on_beat": "pass",
    "on_submit": "pass",
    "or_else": "False",
    "links": 'delay=5, links=("lossy",)',
}
LINKS = [PARTS["links"], 'delay=5, links=("lossy", "fifo")', 'links=("lossy",)']


def write_beacon(folder, **parts):
    path = folder / "beacon.py"
    path.write_text(BEACON.format(**PARTS | parts))
    return str(path)


def search_goal(path):
    return search(path, properties="served", faults=Faults(drops=1, until=30))


@pytest.mark.parametrize("links", LINKS)
def test_a_lost_request_is_a_dead_end(tmp_path, links):
    found = search_goal(write_beacon(tmp_path, links=links)).violation
    assert found.is_dead_end and len(found.trace) == 2


@pytest.mark.parametrize("links", LINKS)
def test_a_retry_after_the_horizon_is_no_dead_end(tmp_path, links):
    path = write_beacon(tmp_path, links=links, on_submit="self.set_timer(Retry(), after=100)")
    assert search_goal(path).complete


@pytest.mark.parametrize(
    "parts",
    [
        {"on_beat": "self.served |= self.local_time() > 100_000"},
        {"or_else": 'system.local_time("s") > 100_000'},
        {"on_beat": "self.beats += 1"},
    ],
    ids=["handler reads the clock", "goal reads the clock", "counter"],
)
def test_a_hang_without_a_proof_is_unknown(cli, tmp_path, parts):
    arguments = "search", write_beacon(tmp_path, **parts), "--property", "served", "--drops", "1"
    ran = cli(*arguments)
    assert ran.status == 0 and ran.out.startswith("Unknown: a run misses a goal")
    assert cli(*arguments, "--json").json["verdict"] == "unknown"


def test_auto_is_not_complete_without_its_searches_for_dead_ends(cli, tmp_path, brief_auto):
    path = write_beacon(tmp_path, on_beat="self.beats += 1")
    report = cli("search", path, "--auto", "--horizon", "30", "--json").json
    assert report["verdict"] in ("unknown", "bounded") and not report["complete"]
