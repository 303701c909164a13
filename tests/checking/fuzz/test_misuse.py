"""The fuzzer blames no protocol for requests that its users would not make."""

import pytest

from playground.testing import fuzz
from tests.checking.fuzz.subjects import WAVE, WAVE_PARTS

STORE = '''"""Store: a client that has one request open at a time."""
from playground.protocol import *

class Write(Input): value: str
class Store(Message): value: str
class Stored(Message): value: str
{declaration}
class Written({base}): pass

class {role}(Role):
    open: int = 0
    written: int = 0

    @upon(Write)
    def write(self, value):
        self.open += 1
        self.send(Store(value), to="s")

    @upon(Stored)
    def stored(self, src, value):
        self.open -= 1
        self.written += 1
        self.output(Written())

class Server(Role):
    @upon(Store)
    def store(self, src, value): self.send(Stored(value), to=src)

def setup(): return [{role}("c"), Server("s")]
def model(nodes): return Model()
def workload(nodes): return {workload}

@always()
def one_at_a_time(system): return system.all({role})[0].open <= 1

@always()
def few(system): return system.all({role})[0].written <= 3
'''
PARTS = {
    "declaration": "@answers(Write)",
    "base": "Output",
    "role": "Client",
    "workload": '[("c", Write("A"))]',
}


def write(folder, source):
    (folder / "mine.py").write_text(source)
    return str(folder / "mine.py")


@pytest.mark.parametrize(
    "parts",
    [
        {},
        {"declaration": ""},
        {"role": "Node", "workload": '[("c", Write("A"), Write("B"))]'},
        {"role": "Node", "workload": '[("c", Write("A"), Write("B"))]', "declaration": "",
         "base": "Decision"},
    ],
)  # fmt: skip
def test_a_sequential_client_gets_further_requests_but_one_at_a_time(tmp_path, parts):
    path = write(tmp_path, STORE.format(**PARTS | parts))
    assert fuzz(path, 2_000, properties="one_at_a_time").violation is None
    assert fuzz(path, 2_000, properties="few").violation


@pytest.mark.parametrize(
    "parts", [{"role": "Node"}, {"workload": '[("c", Write("A")), ("c", Write("B"))]'}]
)
def test_other_requests_may_overlap(tmp_path, parts):
    path = write(tmp_path, STORE.format(**PARTS | parts))
    assert fuzz(path, 2_000, properties="one_at_a_time").violation


@pytest.mark.parametrize("check", ["", "assert self.pid == 'p1'"])
def test_a_failure_with_a_second_initiator_is_set_aside(tmp_path, check):
    result = fuzz(write(tmp_path, WAVE.format(**WAVE_PARTS | {"check": check})), 1_000)
    assert result.violation is None and "ask p2 Start" in str(result.report()["outside_model"])
    assert "Not a bug if Start is only ever given to p1." in str(result)


def test_the_runs_go_on_with_one_initiator(tmp_path):
    more = "@always()\ndef few(system): return system.all(Node)[0].starts < 4"
    found = fuzz(write(tmp_path, WAVE.format(**WAVE_PARTS | {"more": more})), 3_000).violation
    assert found.trace == ("ask p1 Start",) * 4


@pytest.mark.parametrize(
    "parts",
    [
        {"field": "value: str", "parameter": ", value", "value": '"A"'},
        {"more": '@offer\ndef anywhere(nodes): return [("p2", Start())]'},
    ],
)
def test_an_input_with_a_value_or_an_offer_still_races(tmp_path, parts):
    assert fuzz(write(tmp_path, WAVE.format(**WAVE_PARTS | parts)), 1_000).violation
