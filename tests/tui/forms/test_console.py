"""What a traitor can send to each node, and whether the node accepts it."""

import pytest

from playground.catalog.catalog import load
from playground.session.session import Session
from playground.text.styled_text import plain_text
from playground.tui.forms.console import Console, build_console, console_notes
from playground.tui.forms.traitor_options import NO_MORE_LABEL, NOTHING_LABEL
from tests.helpers import played, with_workload

TWO_CLIENTS = {"clients": 2}


def chosen(form: Console, **told: str) -> dict[str, str]:
    """Return the form's values with other options chosen for these receivers."""
    keys = {field.name: field.key for field in form.fields}
    return form.values() | {keys[name]: value for name, value in told.items()}


def do(session: Session, form: Console, **told: str) -> list[str]:
    lines = form.spell(chosen(form, **told)).splitlines()
    for each in lines:
        session.execute(each)
    return lines


def test_a_commander_orders_one_lieutenant_to_retreat_as_the_round_begins() -> None:
    session = played("synchronous/om", "ask c Command value=ATTACK")
    form = build_console(session, {"src": "c"})
    assert form.options.keys() == {"l1", "l2", "l3"}
    assert do(session, form, l2="RETREAT") == ["corrupt c", "tick", "edit m2 value=RETREAT"]
    session.execute("deliver *")
    form = build_console(session, {})
    told = [field.value for field in form.fields[:3]]
    assert told == ["sent ATTACK", "sent RETREAT", "sent ATTACK"]
    assert form.options["l1"]["RETREAT"].effect.startswith("✗ ")  # the first order counts
    assert session.outside() == []


def test_a_digest_follows_its_request_and_what_is_signed_can_be_reused() -> None:
    lines = "ask c1 Call f=write value=A", "ask c2 Call f=write value=B", "deliver *"
    session = played("byzantine/pbft", *lines, setup=TWO_CLIENTS)
    form = build_console(session, {"src": "r0"})
    told = console_notes(session, form, form.values())
    assert "can reuse  c1: write A   c2: write B" in map(plain_text, told)
    _, edit = do(session, form, r2="write B")
    assert edit == "edit m4 d=write_B.c2.1 m=Signed(Operation(write, B, 1), c2)"


def test_what_a_loyal_node_has_signed_can_be_shown_to_one_that_lacks_it() -> None:
    lines = "ask c1 Call f=write value=A", "deliver Request c1>r0", "deliver PrePrepare r0>r1"
    session = played("byzantine/pbft", *lines, "corrupt r0", "drop Prepare r1>r3")
    form = build_console(session, {"kind": "Prepare"})
    assert "r1's m7" not in form.options["r2"]  # it is on its way there
    assert do(session, form, r3="r1's m7") == ["replay m7 to=r3"]
    session.execute("deliver Prepare r1>r3")
    assert "r1" in {proof.by for proof in vars(session.world.nodes["r3"])["log"]}
    assert session.outside() == []


def test_traitors_act_together_and_fall_silent_to_one() -> None:
    session = played("synchronous/om", "tick", "deliver *", "corrupt l1", "corrupt l2")
    form = build_console(session, {})
    assert form.traitors == ("l1", "l2")
    lines = do(session, form, l3=NO_MORE_LABEL)
    assert {"corrupt l1 silent to=l3", "corrupt l2 silent to=l3"} <= {*lines}
    assert {f.envelope.dst for f in session.state.in_flight() if f.envelope.src != "l3"} == {
        "l1", "l2",
    }  # fmt: skip


def test_a_strategy_shows_its_description_and_its_messages() -> None:
    session = played("synchronous/om", "ask c Command value=ATTACK")
    form = build_console(session, {"src": "c", "strategy": "two_faced"})
    assert [field.value for field in form.fields[:3]] == ["ATTACK", "ATTACK", "RETREAT"]
    assert form.spell(form.values()) == "corrupt c two_faced"
    first, *_ = console_notes(session, form, form.values())
    assert plain_text(first).startswith("c  The commander equivocates: it orders the last")


def test_a_rejected_forgery_names_the_failing_condition() -> None:
    session = played("synchronous/om", "tick")
    form = build_console(session, {"src": "l1"})
    assert form.fields[0].value == NOTHING_LABEL
    values = chosen(form, l2=form.fields[0].choices[1])
    note = plain_text(console_notes(session, form, values)[0])
    assert note.startswith("l2  ✗ If it arrives, l2 ignores ATTACK from l1: no such order is due")


def test_a_message_of_a_layer_goes_to_all_who_have_that_layer() -> None:
    session = played("consensus/omega_consensus")
    assert build_console(session, {"src": "p1", "kind": "Gather"}).options.keys() == {"p2", "p3"}


def test_two_lies_with_the_same_value_get_different_names() -> None:
    lines = "ask p1 Propose value=A", "edit m1 n=(1,p2)", "deliver Prepare p1>a1"
    form = build_console(played("consensus/paxos", *lines), {"src": "a1"})
    honest, *lies = [*form.options["p1"]][:3]
    assert honest == "(1,p2)"
    assert lies == ["n=(1,p1)", "n=(1,p1) accepted=((0,p1),Z)"]


@pytest.mark.parametrize("word", [NOTHING_LABEL, "later", "unchanged"])
def test_a_value_that_reads_like_an_option_does_not_replace_it(word: str) -> None:
    session = played("broadcast/best_effort_broadcast", f"ask p1 Broadcast m={word}")
    options = build_console(session, {"src": "p1"}).options["p2"]
    name, unchanged = next(iter(options.items()))
    assert name.endswith(f"={word}")
    assert not unchanged.lines
    assert options[NOTHING_LABEL].lines[0].startswith("drop ")


@pytest.mark.parametrize("fields", [(), ("n",)])
def test_the_selected_message_is_told_from_its_namesake_in_another_layer(
    fields: tuple[str, ...],
) -> None:
    session = with_workload(load("commit/spanner_style"))
    flights = [f for f in session.state.in_flight() if f.envelope.message.names() == fields]
    selected = flights[0].envelope
    assert type(selected.message).__name__ == "Prepare"
    form = build_console(session, {"src": selected.src}, selected)
    assert form.options[selected.dst][NOTHING_LABEL].lines == (f"drop {flights[0].name}",)
