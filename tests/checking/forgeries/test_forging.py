"""Forgeries that are derived for protocols without a list of their own."""

from dataclasses import replace

import pytest

from playground.checking.forgeries.forging import derive_forgeries
from playground.checking.inputs import parse_inputs
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.core import Envelope
from playground.protocol import Signed
from playground.search import Bounds
from playground.session.session import Session
from playground.text.errors import BadInput
from tests.helpers import session

NOTARY = "tests/protocol/examples/certificates.py"


def forgeries_of(run: Session, *corrupt: str) -> set[tuple[str, str, object]]:
    return {(e.src, e.dst, e.message) for e in derive_forgeries(run, corrupt)}


@pytest.mark.parametrize(
    ("protocol", "sender"), [("synchronous/om", "c"), ("synchronous/om", "l3"), ("bracha", "p1")]
)
def test_they_contain_all_that_a_careful_author_has_listed(protocol: str, sender: str) -> None:
    run = session("byzantine/bracha_broadcast" if protocol == "bracha" else protocol)
    listed = {
        forgery for forgery in run.protocol.module.forgeries(run.nodes) if forgery[0] == sender
    }
    assert listed and listed <= forgeries_of(run, sender)


def test_the_same_ones_are_made_each_time() -> None:
    first, again = (list(derive_forgeries(session(), ())) for _ in range(2))
    assert first == again and len(set(first)) == len(first)


def test_a_traitor_signs_for_itself_alone_and_shows_what_others_signed() -> None:
    run = session("synchronous/sm")
    signed = {message.order for _, _, message in forgeries_of(run, "l2")}  # type: ignore[attr-defined]
    assert {Signed("RETREAT", "l2"), Signed("ATTACK", "l2"), Signed("ATTACK", "c")} <= signed


def test_an_external_attacker_breaks_an_unauthenticated_register() -> None:
    run = session("registers/abd_atomic")
    found = find_violation(run, SearchOptions(asks=parse_inputs(run), timers=0, forgeries=1))
    assert found.outside == ("forged Stored",)


def test_a_search_reports_what_was_never_forged() -> None:
    run = session(NOTARY)
    few = SearchOptions(asks=parse_inputs(run), timers=0, corrupt=("n",), forgeries=1)
    assert (
        find_violation(run, few).report()["never_forged"] == []
    )  # although its own list lacks two kinds
    assert {"Request", "Certificate"} <= set(
        find_violation(run, replace(few, forgeries=0)).unforged
    )


def test_envelopes_name_nodes_that_there_are() -> None:
    run = session("commit/two_phase_commit")
    for forgery in derive_forgeries(run, ()):
        assert (
            isinstance(forgery, Envelope) and {forgery.src, forgery.dst} <= run.world.nodes.keys()
        )


def test_a_traitor_forges_in_any_instance_of_a_layer_and_the_run_can_be_typed():
    run = session("synchronous/ic_from_bg", {"n": 3, "m": 0})
    options = SearchOptions(["one_vector"], corrupt=("p3",), forgeries=1)
    trace = find_violation(run, options).trace
    assert any(line.startswith("forge led_by.p3.Order p3>") for line in trace)
    for line in trace:
        run.execute(line)
    assert run.verdicts()["one_vector"] == "violated"


@pytest.mark.parametrize(("layer", "said"), [("lead.p3", "led_by"), ("led_by", "add a key")])
def test_a_forgery_for_a_layer_that_is_not_there_is_refused(layer, said):
    with pytest.raises(BadInput, match=said):
        session("synchronous/ic_from_bg").execute(
            f"forge {layer}.Order p3>p1 path=(p3,) value=ATTACK"
        )


def test_a_traitor_that_the_list_leaves_out_still_forges():
    options = SearchOptions(corrupt=("c1",), forgeries=1, bounds=Bounds(depth=1))
    assert "Request" not in find_violation(session("byzantine/pbft"), options).unforged


def test_nobody_forges_in_the_name_of_shared_memory():
    run = session("consensus/ofcons_registers")
    assert not any(map(run.world.rules.accesses, derive_forgeries(run, ())))
    assert {e.src for e in derive_forgeries(run, ["p2"])} == {"p2"}


def test_other_traitors_get_the_forgeries_that_a_new_session_would():
    run = session("pbft")
    for traitors in (["r0"], ["r1"]):
        cached = list(derive_forgeries(run, traitors))
    assert cached == list(derive_forgeries(session("pbft"), traitors)) != []
