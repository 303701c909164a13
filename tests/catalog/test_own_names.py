"""The setting `names` gives the nodes an author's names, and changes nothing else."""

import re
from functools import cache
from string import ascii_uppercase

import msgspec
import pytest

from playground.attacks.listed import list_forgeries
from playground.catalog import catalog, protocol_index, scenarios
from playground.catalog.given_settings import split_setup
from playground.catalog.scenario import ScenarioStep
from playground.catalog.scenario import load as load_scenario
from playground.catalog.settings import read_setup
from playground.protocol.consensus import Decided
from playground.protocol.election import Elected
from playground.protocol.labels import describe
from playground.session.journal.journal import Journal, resume
from playground.session.playback import conditions
from playground.session.playback.playback import Playback
from playground.session.playback.save import as_scenario, write
from playground.session.session import Session
from playground.testing import fuzz, load, search
from playground.text.errors import BadInput
from playground.tui.forms.setup_form import setup_form
from tests.sweeps import slow_unless, sweep

KEPT = {
    "blockchain/nakamoto": {"shop"},
    "replication/megastore": {"chubby"},
    "substrate/buffers": {"sw"},
    "timing/truetime": {"s1", "s2"},
}
"""The nodes to which a protocol's code refers by name."""

SCHEMES = {
    "like values": lambda pids: ascii_uppercase,
    "numbers": lambda pids: "0123456789",
    "words": lambda pids: [f"Node-{pid}" for pid in pids],
}


@cache
def list_lessons():
    lessons = {}
    for name in scenarios.names():
        file = load_scenario(scenarios.find(name))
        lessons.setdefault(catalog.load(file.scenario.protocol).name, []).append(file)
    return lessons


def choose_names(session, scheme):
    """Return new names in the order of the old ones, or None if the scheme has too few."""
    pids = sorted(session.world.rules.pids)
    new = SCHEMES[scheme](pids)
    if len(new) < len(pids):
        return None
    kept = KEPT.get(session.protocol.name, ())
    return {old: old if old in kept else name for old, name in zip(pids, new, strict=False)}


def translate(text, names):
    return re.sub(r"(?<![\w-])\w+", lambda word: names.get(word[0], word[0]), text)


def play(file):
    playback = Playback(file, again=False)
    while playback.position < playback.total:
        playback.next()
    return playback.session


def outline(session, names):
    """Return who did what in each step. Contents are left out, since a digest covers names."""
    steps = []
    for _, result in session.history.walk(1, session.history.step):
        acted = [
            (names.get(each.pid, each.pid), type(each.event), [*map(type, each.effects)])
            for each in result.step.node_steps
        ]
        steps.append(acted)
    return steps, session.verdicts()


def rename_lesson(file, session, names):
    steps = [ScenarioStep(do=[translate(line, names) for line in s.do]) for s in file.scenario.step]
    setup, given = split_setup(session.protocol, session.setup)
    for name, value in given.items():
        setup[translate(name, names)] = translate(value, names) if isinstance(value, str) else value
    setup["names"] = [names[pid] for pid in session.world.rules.pids]
    scenario = msgspec.structs.replace(
        file.scenario, setup=setup, step=steps, end={}, start=0, exercise=[]
    )
    return msgspec.structs.replace(file, scenario=scenario)


RENAMEABLE = [name for name in protocol_index.names() if name != "substrate/chord"]


@pytest.mark.parametrize("scheme", [slow_unless(each == "like values", each) for each in SCHEMES])
@pytest.mark.parametrize("name", sweep(RENAMEABLE, also="bracha_broadcast megastore"))
def test_the_lessons_of_a_protocol_give_the_same_run_under_other_names(name, scheme):
    # In dy_ring, a node's place on the ring is the hash of its name.
    for file in (each for each in list_lessons().get(name, ()) if each.path.stem != "dy_ring"):
        session = play(file)
        if names := choose_names(session, scheme):
            renamed = play(rename_lesson(file, session, names))
            assert outline(renamed, {}) == outline(session, names), file.path.stem


def reverse_names(name):
    session = Session(load(name))
    pids = sorted(session.world.rules.pids, reverse=True)
    names = dict(zip(pids, ascii_uppercase, strict=False)) | {p: p for p in KEPT.get(name, ())}
    return {"names": [names[pid] for pid in session.world.rules.pids]}


@pytest.mark.parametrize("name", RENAMEABLE)
def test_the_workload_offers_and_forgeries_address_the_new_names(name):
    session = Session(load(name), reverse_names(name))
    protocol = session.protocol
    asks = [*protocol.workload(session.nodes), *protocol.list_offered(session.nodes)]
    asks += [ask for piece in protocol.showpieces.values() for ask in piece.asks]
    addressed = {ask[0] for ask in asks} | {each.dst for each in list_forgeries(session)}
    assert addressed.isdisjoint(protocol.names.keys() - protocol.names.values())


@pytest.mark.parametrize("name", sweep(RENAMEABLE))
def test_the_fuzzer_finds_nothing_under_names_in_another_order(name):
    fuzz(load(name), steps=500, setup=reverse_names(name), seed=0).check()


@pytest.mark.parametrize(
    "typed",
    ["A B 0", " A,B,0 ", "A, B, 0", "[A, B, 0]", '["A", "B", "0"]', ["A", "B", 0], "“A” B 0"],
)
def test_names_are_a_list_or_a_text(typed):
    session = Session(load("raft"), {"names": typed})
    assert session.world.rules.pids == ("A", "B", "0")
    assert session.setup == {"names": "A B 0"}


@pytest.mark.parametrize(
    ("name", "typed", "reason"),
    [
        ("raft", "A B", "2 given, but this set-up has 3 nodes; name p1, p2, p3 in this order"),
        ("raft", "A B A", "two nodes are called A"),
        ("raft", ["New York", "B", "C"], "commands can't read 'New York'"),
        ("raft", "a.1 B C", "commands can't read 'a.1'"),
        ("raft", "A' B C", "commands can't read \"A'\""),
        ("raft", "None B C", "'None' is a word of the notation"),
        ("raft", {"p1": "A"}, "list them in the order of the nodes"),
        ("nakamoto", "A B C D", "the code of Miner refers to shop; keep that name"),
        ("truetime", "A B C D", "refers to s1 and s2; keep those names"),
        ("chord", "A B C D E", "a name holds its node's identifier"),
    ],
)
def test_names_that_cannot_work_are_refused_with_the_reason(name, typed, reason):
    with pytest.raises(BadInput, match=re.escape(reason)):
        Session(load(name), {"names": typed})


def test_a_value_is_not_taken_for_a_node():
    session = Session(load("paxos"), {"names": "B A p1 p2 a1"})
    [(pid, proposal)] = session.protocol.workload(session.nodes)
    assert (pid, proposal.value) == ("B", "A")
    pbft = Session(load("pbft"), {"names": "E D C B A"})
    assert [pbft.world.nodes[pid].version for pid in "DCBA"] == [*"ABCD"]


def test_a_crash_restores_a_default_under_its_new_name():
    session = Session(load("primary_backup"), {"names": "A B C"})
    session.execute("crash B")
    session.execute("recover B amnesia")
    assert session.world.nodes["B"].primary == "A"


def test_dynamo_places_a_node_by_the_hash_of_its_new_name():
    session = Session(load("dynamo"), {"placement": "ring", "names": "A B C D E W R"})
    # The positions are B 221°, x 221°, D 346°, C 18°, E 81° and A 179°.
    assert session.world.nodes["A"].owners("x") == ("B", "D", "C", "E", "A")


@pytest.mark.parametrize(
    ("names", "typed", "ballot", "shown"),
    [
        ("S1 S5 A B C", "7.5", (7, "S5"), "7.5"),
        ("0 1 A B C", "7.1", (7, "1"), "7.1"),
        ("Alice Bob A B C", "7.Bob", (7, "Bob"), "7.Bob"),
        ("Alice Bob A B C", "7", (7, "Alice"), "7.Alice"),
    ],
)
def test_a_given_ballot_names_its_proposer(names, typed, ballot, shown):
    session = Session(load("paxos"), {"names": names, "A.accepted": f"{typed} B"})
    assert session.world.nodes["A"].accepted == (ballot, "B")
    assert session.given.stated[0].value == f"{shown} B"


def test_a_ballot_of_an_unknown_proposer_lists_the_proposers():
    with pytest.raises(BadInput, match="a proposer among Alice, Bob"):
        Session(load("paxos"), {"names": "Alice Bob A B C", "A.promised": "7.2"})


def test_labels_show_names_without_quotes():
    assert describe((1, "0")) == "(1,0)"
    assert describe(Elected("6")) == "Elected 6"
    assert describe(Decided("6")) == 'Decided "6"'  # a text, unlike the number 6
    session = Session(load("pbft"), {"names": "Alice 0 1 2 3"})
    session.execute("ask Alice Call f=write value=A")
    session.execute("deliver Request Alice>0")
    assert [*map(describe, session.world.nodes["0"].waiting)] == ["write A by Alice"]


def test_a_showpiece_opens_with_the_new_names():
    session = Session(load("om"), {"names": "General L1 L2 L3"})
    openings = {line for piece in session.protocol.showpieces.values() for line in piece.first}
    assert "corrupt General two_faced" in openings


def test_a_search_uses_the_new_names():
    setup = {"names": "P Q A B C", "A.accepted": "1.Q B"}
    result = search(load("paxos"), setup=setup)
    assert result.violation is None
    assert result.states > 100


def test_the_form_a_journal_and_a_saved_run_keep_the_names(tmp_path):
    session = Session(load("raft"), {"names": ["Alice", "Bob", 0], "0": {"log": "1"}})
    journal = Journal.begin(session, None, tmp_path)
    session.execute("fire 0 ElectionTimeout")
    session.execute("deliver RequestVote 0>Alice")
    journal.close()
    assert resume(journal.path).session.world == session.world

    write(as_scenario(session, "Names"), tmp_path / "names.toml")
    assert play(load_scenario(tmp_path / "names.toml")).world == session.world

    form = setup_form(session.protocol, session.setup, {})
    assert read_setup(form.spell({each.key: each.value for each in form.fields})) == {
        "names": "Alice Bob 0",
        "0.log": 1,
    }


OWN = """
from playground.protocol import *

class Go(Input): pass
class Ping(Message): pass

class Node(Role):
    peer: {kind}

    @upon(Go)
    def go(self) -> None:
        self.send(Ping(), to={to})

    @upon(Ping)
    def ping(self, src: Pid) -> None:
        pass

def setup({parameter}) -> Nodes:
    return [Node("a", "b"), Node("b", "a")]

def model(nodes): return Model()
def workload(nodes): return [("a", Go())]
"""


def load_own(folder, kind="Pid", to="self.peer", parameter=""):
    path = folder / "own.py"
    path.write_text(OWN.format(kind=kind, to=to, parameter=parameter))
    return load(path)


def test_a_protocol_keeps_its_own_parameter_names(tmp_path):
    session = Session(load_own(tmp_path, parameter="names: int = 1"), {"names": 2})
    assert (session.world.rules.pids, session.setup) == (("a", "b"), {"names": 2})


def test_a_name_in_a_field_of_another_type_is_refused(tmp_path):
    with pytest.raises(BadInput, match=r"Node\.peer holds b; declare the names of nodes in it as"):
        Session(load_own(tmp_path, kind="str"), {"names": "X Y"})


def test_only_a_node_that_code_refers_to_must_keep_its_name(tmp_path):
    protocol = load_own(tmp_path, to='"b"')
    with pytest.raises(BadInput, match="the code of Node refers to b; keep that name"):
        Session(protocol, {"names": "X Y"})
    assert Session(protocol, {"names": "X b"}).world.nodes["b"].peer == "X"


@pytest.mark.parametrize(("vector", "holds"), [("[1,0,0]", True), ("[0,0,1]", False)])
def test_a_vector_as_a_list_follows_the_order_of_the_cards(vector, holds):
    session = Session(load("logical_clocks"), {"names": "Carol Alice Bob"})
    session.execute("ask Carol Act")
    assert conditions.read(session, f"Carol.vector == {vector}").holds(session.state) == holds
