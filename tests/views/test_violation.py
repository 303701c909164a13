"""One violation drives the banner, the headline, the cards and the requests."""

import pickle
import re
from random import Random

import pytest

from playground.catalog import protocol_index, scenario, scenarios
from playground.protocol import Clash, Role, registers
from playground.protocol.consistency.registers import atomic
from playground.protocol.pictures import Table, Timeline
from playground.session.playback.playback import Playback
from playground.session.verdicts import quick_verdicts
from playground.text.styled_text import line_width, plain_text
from playground.values import replace
from playground.views.event_text import event_text
from playground.views.marks import text_of
from playground.views.pictures import drawing_of
from playground.views.property_rows import property_rows
from playground.views.requests import request_outcome
from playground.views.stage.captions import describe_step, draw_headline
from playground.views.stage.results import draw_result
from playground.views.step_log import StepLog
from playground.views.violation import find_violation, lead_with_violation
from tests.helpers import played
from tests.readability import make_scene, random_run, scripted_runs, states
from tests.sweeps import sweep

SPLIT_COMMIT = ("ask c Begin", "run fifo 7", "cut {c,p1} | {p2,p3}", "run live 9")

A_CHOSEN = (
    *("ask p1 Propose value=A", "deliver Prepare *", "deliver Promise *"),
    "deliver Accept p1>a1,a2",
)
FORGED_DECIDE = ("forge Decide p1>a3 value=X", "deliver Decide p1>a3 value=X")
FORGED_ACCEPTS = ("forge Accept p2>a2,a3 n=(9,p2) value=X", "deliver Accept p2>a2,a3")
A_LEARNED = ("deliver Accepted a1>p1", "deliver Accepted a2>p1", "deliver Decide p1>a1")


def finish_lesson(name):
    playback = Playback(scenario.load(scenarios.find(name)))
    while playback.position < playback.total:
        playback.skip()
    return playback.session


def draw_results(state):
    scene = make_scene(state)
    return {view.pid: draw_result(scene, view, 60) for view in scene.views}


def list_alarms(session):
    results = draw_results(session.state).items()
    return {pid: plain_text(cells) for pid, cells in results if cells and cells[0][1] == "alarm"}


def list_outcomes(session):
    found = (request_outcome(each, session.state) for each in session.state.requests)
    return [(outcome.sign, outcome.text) for outcome in found]


def find_banner(session):
    rows = property_rows(session, quick_verdicts(session.state, session.properties))
    return lead_with_violation(rows, session.state)[0]


def headline(session, since=None, columns=200):
    since = session.state.step - 1 if since is None else since
    return plain_text(draw_headline(StepLog(session), session.state, since, columns))


def test_a_split_decision_is_marked_on_the_cards_and_the_request():
    session = played("three_phase_commit", *SPLIT_COMMIT)
    assert session.state.broken[0].property != "agreement" == find_banner(session).name
    assert list_alarms(session) == {"c": "✗ Decided commit", "p2": "✗ Decided abort"}
    assert plain_text(draw_results(session.state)["p1"]) == "  Decided commit"
    assert list_outcomes(session) == [("✗", "split: commit at c,p1 · abort at p2")]
    assert headline(session).startswith("Round 4 ended. p2 aborts: ")
    violation = find_violation(session.state)
    assert violation.nodes == {"c", "p2"}
    assert violation.blames("c", 11) and not violation.blames("p1", 12)


def test_the_headline_of_many_steps_is_about_the_violating_one():
    session = played("three_phase_commit", *SPLIT_COMMIT, "run live 1")
    assert headline(session, since=9).startswith("event 18: Round 4 ended. p2 aborts: ")
    assert headline(session).startswith("p3 received Decision abort from p2. It aborts")


def test_a_bug_comes_before_a_violation_that_the_theory_predicts():
    state = played("paxos", *A_CHOSEN, *FORGED_DECIDE).state
    first, *_, last = state.broken
    assert find_violation(state) == first
    assert find_violation(replace(state, broken=(first, replace(last, bug=True)))).bug


@pytest.mark.parametrize(
    ("lines", "reason"),
    [
        ((*A_LEARNED, *FORGED_DECIDE), "a1 decided A, a3 decided X"),
        (
            (*FORGED_DECIDE, *A_LEARNED),
            "ballot 1 of p1 chose A, a3 decided X; later a3 decided X, p1 decided A",
        ),
    ],
)
def test_of_two_learners_that_disagree_only_that_without_the_chosen_value_is_wrong(lines, reason):
    session = played("paxos", *A_CHOSEN, *lines)
    assert find_banner(session).why == reason
    assert list_alarms(session) == {"a3": "✗ Decided X"}
    assert list_outcomes(session) == [("✗", "split: A at a1,p1 · X at a3")]


LOCK = """
from playground.protocol import *

class Take(Input): pass
class Acquired(Decision): pass

class Client(Role):
    holds: bool = False

    @upon(Take)
    def take(self):
        self.holds = True
        self.output(Acquired())

@always()
def exclusion(system):
    holders = [each.pid for each in system.all(Client) if each.holds]
    return len(holders) < 2 or Clash(f"{' and '.join(holders)} hold the lock")

def model(nodes):
    return Model()

def workload(nodes):
    return []

def setup():
    return [Client("c1"), Client("c2")]
"""


def test_equal_outputs_of_the_nodes_that_a_property_of_variables_names_are_wrong(tmp_path):
    (tmp_path / "lock.py").write_text(LOCK)
    session = played(str(tmp_path / "lock.py"), "ask c1 Take", "ask c2 Take")
    assert list_alarms(session) == {"c1": "✗ Acquired", "c2": "✗ Acquired"}


def test_a_request_is_blamed_only_for_the_violation_in_the_banner():
    amnesia = "crash a3", "recover a3 amnesia"
    session = played("paxos", "ask p1 Propose value=A", "finish", *amnesia, *FORGED_DECIDE)
    assert list_outcomes(session) == [("·", "decided A at a1,a2,a3,p1")]


def test_two_chosen_values_blame_no_result_until_nodes_decide_differently():
    session = played("paxos", *A_CHOSEN, *A_LEARNED, *FORGED_ACCEPTS)
    step = session.state.step
    assert find_banner(session).why == "ballot 1 of p1 chose A, ballot 9 of p2 chose X"
    assert list_alarms(session) == {}
    for line in FORGED_DECIDE:
        session.execute(line)
    banner = find_banner(session)
    assert banner.step == step
    assert banner.why.endswith("ballot 9 of p2 chose X; later a1 decided A, a3 decided X")
    assert list_alarms(session) == {"a1": "✗ Decided A", "a3": "✗ Decided X"}


def test_a_forged_value_that_is_chosen_and_decided_gets_no_tick():
    forged = ("forge Promise a3>p1 n=(1,p1) accepted=((0,p1),X)", "deliver Promise a3>p1")
    session = played("paxos", "ask p1 Propose value=A", *forged, "finish")
    assert list_outcomes(session) == [("·", "decided X at a1,a2,a3,p1")]


@pytest.mark.parametrize(
    ("name", "alarms"),
    [
        ("lease_drift", {"h1": "✗ Acquired epoch 1", "h2": "✗ Acquired epoch 2"}),
        ("ra_forge", {"p1": "✗ Entered", "p2": "✗ Entered"}),
        ("rf_figure8", {"p1": "✗ Committed #1 x", "p3": "✗ Committed #1 y"}),
        ("om1_n3", {"l1": "✗ Decided RETREAT"}),
        ("abd_quorum_one", {"r1": "✗ Returned A"}),  # the writer is named, but has done no wrong
        ("rf_old_append", {}),  # so is the server that committed what a later leader lacks
        ("fd_short_timeout", {}),
    ],
)
def test_only_results_that_contradict_the_property_are_marked(name, alarms):
    assert list_alarms(finish_lesson(name)) == alarms


def test_a_wrong_reply_fails_its_own_request_and_gives_way_to_the_next():
    session = finish_lesson("abd_quorum_one")
    *earlier, stale = list_outcomes(session)
    assert stale == ("✗", "returned A, which violates Regular Register")
    assert {sign for sign, _ in earlier} == {"·"}
    session.execute("ask r1 Read")
    assert plain_text(draw_results(session.state)["r1"]) == "… Read waits"


def test_a_traitor_that_decides_otherwise_splits_no_request():
    session = finish_lesson("om1_n4_commander")
    assert [sign for sign, _ in list_outcomes(session)] == ["✓"]


def test_a_dispute_is_a_clash_that_survives_pickling():
    dispute = pickle.loads(pickle.dumps(Clash("both hold it").between(["c1", "c2"])))
    assert not dispute and dispute == "both hold it" and dispute.nodes == ("c1", "c2")


def test_a_ballot_leads_only_while_its_proposer_knows_it():
    def find_status():
        return text_of(drawing_of(session.protocol.pictures[0], session.world).rows[0][-1])

    session = played("paxos", "ask p1 Propose value=A", "deliver Prepare *")
    session.execute("deliver Promise a1>p1")
    assert find_status() == "3 promises"
    session.execute("deliver Promise a2>p1")
    assert find_status() == "leading"
    session.execute("crash p1")
    assert find_status() == "3 promises"


def find_note(session):
    return text_of(drawing_of(session.protocol.pictures[0], session.world).note)


def test_siblings_get_no_possible_order():
    writes = ("ask w1 Put key=x value=A", "ask w2 Put key=x value=B", "finish")
    session = played("dynamo", *writes, setup={"writers": 2})
    assert find_note(session) == ""
    session.execute("ask w1 Get key=x")
    session.execute("finish")
    assert find_note(session) == ""


def test_a_possible_order_ends_with_the_write_that_the_servers_hold():
    offered = 0
    for seed in range(30):
        chance = Random(seed)
        session = played("abd_mwmr", setup={"servers": 3, "writers": 2, "readers": 1})
        for request in ("ask w1 Write value=A", "ask w2 Write value=B", "ask r1 Read"):
            session.execute(request)
            for _ in range(chance.randrange(20)):
                if names := sorted(flight.name for flight in session.state.flights.values()):
                    session.execute(f"deliver {chance.choice(names)}")
        session.execute("finish")
        if written := re.findall(r"write (\w)", find_note(session)):
            offered += 1
            assert {session.world.nodes[pid].v for pid in ("S1", "S2", "S3")} == {written[-1]}
    assert offered


def check_violation(session, log):
    state, violation = session.state, find_violation(session.state)
    assert find_banner(session).name == violation.property
    for pid, record in violation.results:
        assert (pid, record.output) in log[record.first_step].record.outputs
        assert pid in violation.nodes or not violation.nodes
    assert not any(plain_text(cells).startswith("✓") for cells in draw_results(state).values())
    wrong = {(pid, f"✗ {event_text(record.output)}") for pid, record in violation.results}
    assert list_alarms(session).items() <= wrong
    for request in state.requests:
        if not {*request.replies.items()}.isdisjoint(violation.results):
            assert request_outcome(request, state).sign == "✗"


def check_headline(log, state):
    """Check the sentence without reasons, as at a question."""
    step = log[state.step].record
    sentence = plain_text(describe_step(step, log.state(state.step - 1), state, 200, asking=True))
    if step.outputs:
        labels = (event_text(output).partition(" · ")[0] for _, output in step.outputs)
        assert any(label.lower() in sentence.lower() for label in labels)
    elif step.sent and step.verb in ("deliver", "ask", "fire", "tick"):
        assert type(step.sent[0].envelope.message).__name__ in sentence


def check_pictures(session, state):
    world = state.world
    for picture in session.protocol.pictures:
        drawing = drawing_of(picture, world)
        is_register = isinstance(drawing, Timeline) and registers.operations in picture.sees
        if is_register and text_of(drawing.note).startswith("possible order"):
            assert atomic(registers.history_of(world.told(registers.operations))).holds
        if isinstance(drawing, Table) and picture.name == "ballots":
            phases = {getattr(node, "phase", "") for node in world.all(Role)}
            leads = any(text_of(row[-1]).endswith("leads") for row in drawing.rows)
            assert not leads or phases & {"accept", "imposing"}


@pytest.mark.parametrize("name", sweep(protocol_index.teaching_order()))
def test_headlines_results_and_pictures_say_only_what_the_run_shows(name):
    for session in scripted_runs(name):
        if session.state.list_alarms():
            check_violation(session, StepLog(session))
        check_pictures(session, session.state)
    session = random_run(name, 1)
    log = StepLog(session)
    for state in states(session)[1:60]:
        check_headline(log, state)
        check_pictures(session, state)
        assert line_width(draw_headline(log, state, state.step - 1, 56)) <= 56
