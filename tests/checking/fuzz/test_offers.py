"""Requests that a protocol offers to the fuzzer."""

import pytest

from playground.testing import fuzz, load
from playground.text.errors import BadInput

SHELF = '''
"""A shelf that counts equal items once."""
from playground.protocol import *
from playground.protocol.offers import offer

class Put(Input): item: str
class Take(Input): pass

class Shelf(Role):
    items: frozenset[str] = frozenset()
    count: int = 0

    @upon(Put)
    def put(self, item):
        self.items |= {item}
        self.count += 1

def setup(): return [Shelf("s")]
def model(nodes): return Model()
def workload(nodes): return [("s", Put("a"))]

@always()
def counted(system): return all(len(s.items) == s.count for s in system.all(Shelf))
'''


def fuzz_shelf(folder, offered):
    path = folder / "shelf.py"
    path.write_text(f"{SHELF}\n@offer\ndef more(nodes): return {offered}\n", "utf-8")
    return fuzz(load(str(path)), 500)


def test_an_offered_request_keeps_its_payload_and_may_be_repeated(tmp_path):
    assert fuzz_shelf(tmp_path, '[("s", Put("b"))]').violation is not None


@pytest.mark.parametrize("offered", ["[]", '[("t", Put("b"))]', '[("s", Put("b"), Take())]'])
def test_a_request_that_no_node_can_take_is_left_out(tmp_path, offered):
    assert fuzz_shelf(tmp_path, offered).violation is None


def test_an_offer_of_something_else_than_requests_is_refused(tmp_path):
    with pytest.raises(BadInput, match=r"more\(\) returned .*, not a list of nodes with inputs"):
        fuzz_shelf(tmp_path, '[Put("b")]')


@pytest.mark.parametrize(
    ("own", "is_inherited"),
    [("", True), ('def workload(nodes): return [("s", Put("c"))]', False)],
)
def test_a_file_inherits_offers_unless_it_replaces_the_workload(tmp_path, own, is_inherited):
    fuzz_shelf(tmp_path, '[("s", Put("b"))]')
    (tmp_path / "heir.py").write_text(f'"""An heir."""\nfrom shelf import *\n{own}\n', "utf-8")
    protocol = load(str(tmp_path / "heir.py"))
    assert bool(fuzz(protocol, 500).violation) == is_inherited
