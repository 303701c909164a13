"""Each fault that a protocol's page allows is inside its model, and a traitor is not a bug."""

import re
from contextlib import suppress
from pathlib import Path
from random import Random

import pytest

from playground.catalog.catalog import load, names
from playground.core import Fire
from playground.session.schedule import FairSchedule
from playground.session.session import Session
from playground.session.spelling import spell
from playground.session.verdicts import bugs
from playground.text.errors import BadInput
from playground.values import naturally
from tests.helpers import played, with_workload

each_protocol = pytest.mark.parametrize("name", names())

FAULTS = {
    "loss": r"(?<!not )\blose\b|(may be|Messages are) lost|lossy",
    "duplication": r"(?<!lose or )duplicate",
    "reordering": r"reorder",
    "partition": r"may partition|partition only delays|(despite|tolerates) crashes and partitions",
    "recovery": r"(and|may) recover",
    "all but one": r"All \w+ but one may crash",
    "any number": r"Any (number of \w+|node) (may )?crash",
}
"""The words with which a page allows each fault."""


def quote_allowed_faults(name: str) -> dict[str, str]:
    """Return each fault that a page allows, with the words that matched and their sentence."""
    paragraphs = re.findall(r"^(?:Model|Promise) +(.*(?:\n  +.*)*)", load(name).doc, re.MULTILINE)
    page = " ".join(" ".join(paragraphs).split())
    return {
        fault: f"{found[1]!r} in {found[0].strip()!r}"
        for fault, words in FAULTS.items()
        if (found := re.search(rf"[^.]*?({words})[^.]*", page))
    }


def script(fault: str, run: Session) -> list[str]:
    first, *rest = (pid for pid in run.world.rules.pids if pid not in run.world.rules.memory)
    newest = [f"deliver {flight.name}" for flight in run.state.in_flight()[::-1][:3]]
    split = f"cut {{{first}}} | {{{','.join(rest)}}}"
    return {
        "loss": ["drop *", "run live 10"],
        "duplication": ["duplicate *", "run live 10"],
        "reordering": newest,
        "partition": [split, "run live 25", "heal", "run live 25"],
        "recovery": [f"crash {first}", "run live 5", f"recover {first}", "run live 5"],
        "all but one": [f"crash {pid}" for pid in rest],
        "any number": [f"crash {pid}" for pid in (first, *rest)],
    }[fault]


@each_protocol
def test_each_fault_that_a_page_allows_is_inside_the_model(name: str) -> None:
    faults = quote_allowed_faults(name)
    if "loss" in faults:  # a partition looks like the loss of many messages
        faults.setdefault("partition", faults["loss"])
    if name == "commit/paxos_commit":  # for safety; its bounds for progress are tested below
        del faults["any number"]
    for fault in sorted(faults):
        run = with_workload(load(name))
        for _ in range(20):
            if not run.state.flights:
                run.run(FairSchedule(), 1)
        for line in script(fault, run):
            if run.state.flights or "*" not in line:  # some detectors send nothing
                run.execute(line)
        assert run.outside() == [], (
            f"the page allows the fault {fault!r} by {faults[fault]}; allow it in model(), or "
            "reword the page so that FAULTS does not match, as in 'do not lose or duplicate'"
        )


def test_the_sweep_reads_the_pages() -> None:
    assert quote_allowed_faults("gossip").keys() == {"loss", "partition", "recovery", "any number"}
    assert quote_allowed_faults("central_mutex").keys() == {"reordering"}
    assert quote_allowed_faults("lamport_mutex").keys() == set()


# ---- partitions


def test_a_message_that_is_late_without_a_partition_leaves_the_model_of_gossip() -> None:
    run = played("gossip", "ask p1 Learn", "tick", "choose p1 Call pid=p2", "tick")
    assert run.outside() == ["1 message late for the round"]


def test_paxos_with_timeouts_allows_a_partition_but_not_a_slow_link() -> None:
    lines, setup = ["ask p1 Propose value=A", "advance 1.5"], {"timeout": 4}
    assert played("paxos", "cut {p1} | {a1,a2,a3}", *lines, setup=setup).outside() == []
    assert played("paxos", *lines, setup=setup).outside() == ["a message takes more than 1"]


def test_a_partition_leaves_a_model_that_needs_synchrony() -> None:
    run = played("flood_set", "cut {p1} | {p2,p3}", "ask p1 Propose value=A", "tick", "tick")
    assert [o.breach.assumption for o in run.state.outside] == ["synchrony"]


# ---- crash bounds

ELECT = "fire p1 ElectionTimeout; run live 40"
GROW = f"{ELECT}; ask p1 ChangeMembers servers={{p1,p2,p3,p4,p5}}; run live 120"
REPLACE = f"{ELECT}; ask p1 ChangeMembers servers={{p3,p4,p5}}"
ADD_TWO = (
    f"{ELECT}; ask p1 AddServer server=p4; run live 60; ask p1 AddServer server=p5; run live 60"
)
MOVE = "leader * p1; ask p1 Submit command=Acceptors({p2,p3,p4}); run live 80"


@pytest.mark.parametrize(
    ("protocol", "setup", "lines", "outside"),
    [
        ("raft_joint", {}, "crash p4; crash p5; crash p1", []),
        ("raft_joint", {}, f"{GROW}; crash p4; crash p1", []),
        ("raft_joint", {}, f"{GROW}; crash p4; crash p1; crash p2", ["3 crashes > 2"]),
        ("raft_joint", {}, f"{REPLACE}; run live 120; crash p1; crash p2; crash p3", []),
        ("raft_joint", {}, f"{REPLACE}; crash p2; crash p3", ["2 crashes > 1"]),
        ("raft_joint", {}, f"crash p4; crash p5; {REPLACE}", ["2 crashes > 1"]),
        ("raft_joint", {}, "crash p1; crash p2; crash p3; crash p4; crash p5", ["3 crashes > 1"]),
        ("raft", {"spare": 2}, f"{ADD_TWO}; crash p1; crash p2", []),
        ("raft_snapshots", {"spare": 2, "threshold": 1}, f"{ADD_TWO}; crash p1; crash p2", []),
        ("raft", {}, f"{ELECT}; ask p1 RemoveServer server=p3; crash p2", ["1 crash > 0"]),
        ("reconfiguration", {}, "crash p4; crash p1", []),
        ("reconfiguration", {}, f"{MOVE}; crash p1; crash p2", []),
        ("reconfiguration", {}, f"{MOVE}; crash p4; crash p2", ["2 crashes > 1"]),
        ("group_membership", {"n": 5}, "crash p5; crash p4; run live 200; crash p3", []),
        ("group_membership", {}, "crash p3; run live 200; crash p4; crash p2", ["1 crash > 0"]),
        ("group_membership", {}, "ask p1 Leave; finish; crash p3", ["1 crash > 0"]),
        ("virtual_synchrony", {}, "ask p1 Leave; finish; crash p1", []),
        ("paxos", {}, "crash p1; crash a1", []),
        ("paxos", {}, "crash p1; crash p2", ["2 crashes > 1"]),
        ("paxos", {}, "crash p1; crash a1; crash a2", ["2 crashes > 1"]),
        ("paxos", {"n": 3}, "crash p1; crash p2", ["2 crashes > 1"]),
        ("paxos_commit", {}, "crash a1; crash l1; crash p2; crash p3", []),
        ("paxos_commit", {}, "crash l1; crash l2", ["2 crashes > 1"]),
        ("rowaa", {}, "crash c1; crash S1; crash S2", []),
    ],
)
def test_the_crash_bound_follows_roles_and_membership(protocol, setup, lines, outside) -> None:
    assert played(protocol, *lines.split("; "), setup=setup).outside() == outside


# ---- variants

TRAITOR = re.compile(r"^(An?|The) (equivocating|Byzantine|lying|malicious)|\b(lies|equivocates)\b")
"""The words with which a variant says that its own node is Byzantine."""


@each_protocol
def test_a_variant_starts_outside_the_model_only_if_it_models_a_traitor(name: str) -> None:
    protocol = load(name)
    for bug in protocol.bugs.values():
        assert hasattr(bug.role, "__byzantine__") == bool(TRAITOR.search(bug.doc)), (
            f"the docstring and the class of {bug.name} disagree on whether its node is Byzantine; "
            "if it is, write `@breaks(..., byzantine=True)` and begin with 'A Byzantine'; "
            "otherwise avoid the words in TRAITOR"
        )


def test_a_byzantine_coordinator_is_not_a_bug() -> None:
    run = played("two_phase_commit", "ask c Begin", "finish", setup={"bug": "two_faced"})
    assert (run.verdicts()["agreement"], run.outside()) == ("violated", ["1 traitor > 0"])
    assert bugs(run.state, run.properties) == []


def test_code_that_forgets_to_store_something_is_a_bug() -> None:
    lines = ["ask c Begin", "deliver Prepare c>p1", "crash p1", "recover p1", "ask p1 Lock tx=T2"]
    run = played("two_phase_commit", *lines, setup={"bug": "lost_locks"})
    assert ([b.property for b in bugs(run.state, run.properties)], run.outside()) == (
        ["isolation"],
        [],
    )


ON_DEMAND = """
from playground.protocol import Layers, Map, Model, Nodes, Role, layers
class Top(Role):
    template: Role
    instances: Map[int, Role] = layers(lambda self, key: self.template)
def setup(below: Layers = Layers("consensus/paxos")) -> Nodes:
    return [Top(pid, role) for pid, role in below.items()]
def model(nodes): return Model(crashes=len(nodes))
def workload(nodes): return []
"""


@pytest.mark.parametrize(
    "below", ["reconfiguration", "rowaa", "paxos_commit", "group_membership", "raft", "paxos"]
)
def test_a_layer_without_an_instance_keeps_its_fixed_crash_bound(tmp_path: Path, below) -> None:
    (tmp_path / "mine.py").write_text(ON_DEMAND)
    run = Session(load(str(tmp_path / "mine.py")), {"below": below})
    for pid in run.world.rules.pids[: run.world.rules.model.crashes + 1]:
        assert run.outside() == []
        run.execute(f"crash {pid}")
    assert run.outside() != []


def test_groups_that_raise_are_reported_with_their_line(tmp_path: Path) -> None:
    (tmp_path / "mine.py").write_text(
        "from playground.protocol import Model\n"
        "from protocols.available.gossip import setup, workload\n"
        "def model(nodes): return Model(groups=lambda system: 1 / 0)\n"
    )
    with pytest.raises(BadInput, match=r"groups failed: ZeroDivisionError.*mine\.py"):
        Session(load(str(tmp_path / "mine.py")))


@each_protocol
def test_a_violation_that_needs_an_early_timer_is_no_bug(name: str) -> None:
    for seed in range(6 if with_workload(load(name)).world.time else 0):
        session, random = with_workload(load(name)), Random(seed)
        for _ in range(25):
            timers = naturally(session.world.timers) if random.random() < 0.3 else []
            with suppress(BadInput):  # the run is over
                session.execute(
                    spell(session.state, Fire(*random.choice(timers))) if timers else "step"
                )
        assert not bugs(session.state, session.properties)
