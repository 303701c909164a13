"""Guidance leads the fuzzer to deep states, within bounded memory and without leaving the model."""

from random import Random

import pytest

from playground.checking.fuzz.batches import fuzzer_for
from playground.checking.fuzz.planning import Scope, make_plan
from playground.checking.fuzz.runs import fuzzer as fuzzer_module
from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.fuzz.runs.cascades import run_cascade
from playground.checking.fuzz.runs.guidance import archive
from playground.checking.fuzz.runs.guidance.colours import Colouring, colour_node
from playground.checking.fuzz.runs.guidance.shapes import Shapes
from playground.checking.fuzz.runs.strategies import Strategy
from playground.checking.fuzz.runs.twins import corrupt_as_twins, translate_twins
from playground.checking.model_checker.random_runs.runner import Run
from playground.checking.model_checker.random_runs.safety import Checker
from playground.core import Forge, perform
from playground.core.assumptions import find_breaches
from playground.protocol import Map, projection
from playground.testing import fuzz, load
from playground.text.errors import BadInput
from tests.helpers import session

LOCK = '''
"""A combination lock, which one wrong key jams."""
from playground.protocol import *

class Left(Timer): pass
class Middle(Timer): pass
class Right(Timer): pass
class Clicked(Output): count: int

CODE = "LMRRMLMLRLRM"

class Lock(Role):
    right: {kind} = {kind}()
    jammed: bool = False

    def start(self):
        for timer in Left(), Middle(), Right():
            self.set_timer(timer)

    def count(self):
        return self.right if isinstance(self.right, int) else len(self.right)

    def press(self, key):
        if CODE[self.count() :].startswith(key):
            self.right += 1 if isinstance(self.right, int) else (key,)
            self.output(Clicked(self.count()))
            self.start()
        else:
            self.jammed = True
            for timer in Left(), Middle(), Right():
                self.cancel_timer(timer)

    @upon(Left)
    def left(self): self.press("L")
    @upon(Middle)
    def middle(self): self.press("M")
    @upon(Right)
    def right_key(self): self.press("R")

def setup(): return [Lock("p1")]
def model(nodes): return Model(recovery=False)
def workload(nodes): return []

@always()
def closed(system): return system.all(Lock)[0].count() < len(CODE)

clicks = outputs(Clicked)
'''


def load_lock(folder, kind, view="", sees=""):
    declared = f"@projection({sees})\ndef depth(system): return {view}\n" if view else ""
    (folder / "lock.py").write_text(LOCK.format(kind=kind) + declared, "utf-8")
    return load(str(folder / "lock.py"))


def test_a_growing_tuple_guides_the_fuzzer_through_twelve_unlikely_steps(tmp_path):
    assert fuzz(load_lock(tmp_path, "tuple"), 3_000).violation.property.name == "closed"


@pytest.mark.parametrize(
    ("view", "sees"),
    [
        ("system.all(Lock)[0].right, system.all(Lock)[0].jammed", ""),
        ("len(system.seen(clicks))", "sees=[clicks]"),
    ],
)
def test_a_declared_projection_shows_a_counter_that_ranks_hide(tmp_path, view, sees):
    assert fuzz(load_lock(tmp_path, "int", view, sees), 3_000).violation.property.name == "closed"


def test_the_counter_is_out_of_reach_without_a_projection(tmp_path):
    assert fuzz(load_lock(tmp_path, "int"), 3_000).violation is None


@pytest.mark.parametrize(
    ("view", "message"),
    [
        ("1 // system.all(Lock)[0].right", "depth raised ZeroDivisionError"),
        ("[n.right for n in system.all(Lock)]", "depth returned an unhashable value .*use tuple"),
        ("1, (n.right for n in system.all(Lock))", "depth returned a generator"),
        ("system.seen(clicks)", "depth raised .* not in its `sees`; add it[^;]*$"),
    ],
)
def test_a_faulty_projection_is_named(tmp_path, view, message):
    with pytest.raises(BadInput, match=f"the projection {message}"):
        fuzz(load_lock(tmp_path, "int", view), 100)


def test_a_projection_needs_parentheses():
    with pytest.raises(TypeError, match="needs parentheses"):
        projection(lambda system: 0)


def abstract(*values):
    shapes = Shapes(("p1", "p2"), "AB")
    return shapes.abstract(tuple(map(shapes.outline, values)))


def test_a_shape_keeps_the_order_of_numbers_and_not_their_values():
    assert abstract(3, 7) == abstract(1, 2) != abstract(2, 1)
    assert abstract(0, 2) != abstract(1, 2)
    assert abstract(Map({1: "A"}), ()) == abstract(Map({5: "B"}), ())


def test_only_the_finest_level_has_the_names_of_nodes():
    first, second = abstract("p1", "p1"), abstract("p2", "p2")
    assert sorted(first["shape"]) == sorted(second["shape"])
    assert sorted(first["names"]) != sorted(second["names"])


def test_colours_tell_a_quorum_that_lacks_an_observed_value():
    observed, outline = (frozenset("A"),), Shapes(("p1", "p2", "p3", "p4"), "AB").outline
    colouring = Colouring(observed, [colour_node(observed, held) for held in ("A", "AB", "B", "")])
    mixed, alike, lacking, chosen, other = (
        colouring.abstract(outline(value))
        for value in (("p1", "p3"), ("p2", "p4"), ("p3", "p4"), "A", "B")
    )
    assert mixed == alike != lacking and chosen != other


def begin_run(name, seed=0):
    fuzzer = fuzzer_for(session(name), Scope())
    run = Run(fuzzer.runner, Checker(fuzzer.runner.behaviour, ()))
    return Adversary(run, fuzzer.limits, Random(seed))


def test_a_full_archive_drops_its_finest_projection():
    saved, fine, coarse = archive.Archive(), archive.Grid(1), archive.Grid(1)
    saved.add(begin_run("paxos"), [(coarse, 0), *((fine, n) for n in range(archive.MAX_CELLS))])
    assert saved.make_room() == [fine] and len(saved) == 1


def test_emptying_the_caches_changes_no_run(monkeypatch):
    plain = fuzz(load("paxos"), 1_000).effort
    monkeypatch.setattr(fuzzer_module, "CACHE_STEPS", 400)
    assert fuzz(load("paxos"), 1_000).effort == plain


@pytest.mark.parametrize("name", ["pbft", "bracha_broadcast"])
def test_forgeries_bring_the_correct_nodes_to_the_same_states_as_twins(name):
    forged = 0
    for seed in range(4):
        adversary = begin_run(name, seed)
        run, world = adversary.run, adversary.run.runner.start
        corrupt_as_twins(adversary)
        adversary.ask_workload()
        for _ in range(12):
            run_cascade(Strategy(adversary))
        for action in translate_twins(adversary, run.log):
            step = perform(world, action)
            assert not list(find_breaches(world, action, step))
            world, forged = step.world, forged + isinstance(action, Forge)
        assert all(world.nodes[p] == run.body(p).role for p in run.pids if p not in run.corrupt)
    assert forged


def draw_inputs(name):
    inputs, random = make_plan(session(name), Scope()).inputs, Random(0)
    requests = (*inputs.repeats, *inputs.others)
    return {request.draw(random, 0).input for request in requests for _ in range(10)}


def test_a_read_names_a_key_that_is_written():
    keys = {each.key for each in draw_inputs("causal_store") if type(each).__name__ == "Get"}
    assert "x" in keys and all(key[0] in "xy" for key in keys)


def test_another_operation_is_tried_on_a_payload_of_the_workload():
    updates = {(each.verb, each.value) for each in draw_inputs("crdt") if each.names()}
    assert ("remove", "milk") in updates and ("add", "milk") not in updates


MASTER = '''
"""Only the master has a failure detector."""
from playground.protocol import *
from playground.protocol.detector import Accuse

class Worker(Role): pass

class Master(Role):
    dead: frozenset[Pid] = frozenset()

    @upon(Accuse)
    def note(self, who): self.dead |= {who}

def setup(): return [Master("m"), Worker("w1"), Worker("w2"), Worker("w3")]
def model(nodes): return Model(groups={Worker: 1, "m": 0}, recovery=False)
def workload(nodes): return []

@always()
def unnoticed(system): return not system.all(Master)[0].dead
'''


def test_a_crash_is_reported_to_a_detector_of_another_role(tmp_path):
    (tmp_path / "master.py").write_text(MASTER, "utf-8")
    found = fuzz(load(str(tmp_path / "master.py")), 1_000).violation
    assert found.property.name == "unnoticed" and found.trace[0].startswith("crash w")
