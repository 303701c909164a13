"""The outcome shown for a request is the outcome of that request."""

import pytest

from playground.catalog import catalog, protocol_index
from playground.protocol.events import Emit
from playground.protocol.observations import decisions
from playground.protocol.replies import reply_rule
from playground.session.session import Session
from playground.session.simulate import repeat_workload, workload
from playground.tui.gestures.valence import describe_decided
from playground.views.event_text import spell_event
from playground.views.requests import request_outcome
from tests.helpers import played
from tests.sweeps import sweep

BEGIN, PROPOSE, RUN = "ask c Begin", "ask p1 Propose value=A", "run live 150"
RETREAT = "ask c Command value=RETREAT"
AGAIN = "; J starts again"


def describe_last(session):
    return request_outcome(session.state.requests[-1], session.state, "J").text


def run_workload(name):
    session = Session(catalog.load(name), {})
    for command in (*workload(session), "finish"):
        session.execute(command)
    return session


@pytest.mark.parametrize(
    ("name", "commands", "expected"),
    [
        ("two_phase_commit", [BEGIN, RUN, BEGIN], f"ignored: already decided commit{AGAIN}"),
        ("paxos", [PROPOSE, RUN, PROPOSE, RUN], f"too late: already decided A{AGAIN}"),
        ("paxos", [PROPOSE, RUN, "ask p2 Propose value=B"], "pending: already decided A elsewhere"),
        (
            "paxos",
            ["cut {p2} | {p1,a1,a2,a3}", PROPOSE, "ask p2 Propose value=B", RUN],
            "pending: p2 is cut off",
        ),
        (
            "paxos",
            ["cut {p2} | {p1,a1,a2,a3}", PROPOSE, "ask p2 Propose value=B", RUN, "heal", RUN],
            "decided A at p2",
        ),
        (
            "ring_lcr",
            ["ask p1 Elect", RUN, "ask p1 Elect"],
            f"ignored: p1 has stands true{AGAIN}",
        ),
        ("raft", [RUN, "ask p2 RemoveServer server=p3"], "ignored: nothing changed at p2"),
        ("om", [RETREAT], "pending"),  # it is an order, although RETREAT is the default
        ("om", [RETREAT, "finish"], "decided RETREAT at c,l1,l2,l3"),
        ("om", [RETREAT, "finish", RETREAT], f"ignored: already decided RETREAT{AGAIN}"),
    ],
)
def test_a_request_does_not_get_the_outcome_of_another(name, commands, expected):
    assert describe_last(played(name, *commands)) == expected


@pytest.mark.parametrize("name", sweep(protocol_index.teaching_order()))
def test_a_repeated_request_at_an_isolated_node_is_answered_by_no_other(name):
    session = run_workload(name)
    for first in session.state.requests[:1]:
        others = ",".join(pid for pid in session.world.rules.pids if pid != first.pid)
        session.execute(f"cut {{{first.pid}}} | {{{others}}}")
        before = session.state
        session.execute(f"ask {first.pid} {spell_event(first.input)}")
        index = len(before.requests)
        session.execute("run live 40")
        request = session.state.requests[index]
        assert set(request.replies) <= {first.pid}
        assert request.reply is None or session.state.last_outputs[first.pid].step > before.step


@pytest.mark.parametrize("name", sweep(protocol_index.teaching_order()))
def test_equal_requests_do_not_both_claim_the_reply_to_one(name):
    session = Session(catalog.load(name), {})
    asks = [command for command in workload(session) if command.startswith("ask ")]
    if session.world.rules.model.capacity:
        pytest.skip("a full link refuses the second request")
    for command in (RUN, *asks[:1] * 2, RUN):
        session.execute(command)
    twins = session.state.requests[-2:] if asks else ()
    if len(twins) < 2 or not all(each.reply and reply_rule(each.reply) for each in twins):
        pytest.skip("the protocol does not answer both requests")
    rule, pid = reply_rule(twins[0].reply), twins[0].pid
    steps = (result.step for _, result in session.history.walk(1, session.state.step))
    replies = {
        effect.output
        for step in steps
        for done in step.node_steps
        for effect in done.effects
        if done.pid == pid and isinstance(effect, Emit) and reply_rule(effect.output) == rule
        if not rule.same or getattr(effect.output, rule.same) == getattr(twins[0].input, rule.same)
    }
    if len(replies) > 1 and twins[0].reply == twins[1].reply:
        assert "this or an equal request" in describe_last(session)


def test_only_equal_requests_that_overlap_share_a_reply():
    produce = "ask b1 Produce value=A"
    session = played("kafka", produce, produce, RUN)
    assert describe_last(session) == "committed at offset 0 at b1 (this or an equal request)"
    session.execute(produce)
    session.execute(RUN)
    assert describe_last(session) == "committed at offset 2 at b1"


@pytest.mark.parametrize("name", sweep(protocol_index.teaching_order()))
def test_no_valence_is_open_after_an_agreement_protocol_has_finished(name):
    session = run_workload(name)
    if decisions(session.world.rules.observed) and any(
        p.name == "agreement" for p in session.properties
    ):
        assert describe_decided(session).startswith("decided ")


def test_a_traitor_does_not_keep_the_valence_open():
    session = played("om", "corrupt c", "ask c Command value=ATTACK", "step")
    assert describe_decided(session) == ""
    session.execute("finish")
    assert describe_decided(session) == "decided ATTACK"


def test_a_late_request_replaces_its_like_in_the_next_run():
    session = run_workload("flood_set")
    session.execute("ask p2 Propose value=Z")
    assert repeat_workload(session) == ["ask p2 Propose value=Z", *workload(session)[::2]]


def test_an_arrival_answers_only_the_request_for_that_receiver():
    asks = [f"ask p1 Transmit to={pid} body=a" for pid in ("p2", "p3")]
    session = Session(catalog.load("links"), {"n": 3})
    for command in (*asks, "deliver Text p1>p3"):
        session.execute(command)
    assert [each.pending for each in session.state.requests] == [True, False]
    session.execute("deliver Text p1>p2")
    assert not any(each.pending for each in session.state.requests)


def test_a_payload_in_flight_does_not_depend_on_its_crashed_sender():
    session = played("links", "ask p1 Transmit to=p2 body=a", "crash p1")
    assert describe_last(session) == "pending: only in messages in flight"
