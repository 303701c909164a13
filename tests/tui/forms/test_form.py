"""Forms: their fields, their validation, and the commands that they produce."""

from collections.abc import Callable
from typing import Any

import pytest

from playground.catalog.catalog import load
from playground.notation.commands import Command
from playground.notation.grammar import parse
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.tui.forms import fault_forms as faults
from playground.tui.forms import message_forms as messages
from playground.tui.forms.console import build_console
from playground.tui.forms.form import Form
from playground.tui.forms.suggest import possible_commands


@pytest.fixture
def session() -> Session:
    session = Session(load("consensus/paxos"), {"proposers": 2})
    session.execute("ask p1 Propose value=A")
    return session


def default_command(form: Form) -> Command:
    assert not form.problems(form.values())
    return parse(form.spell(form.values()))


def test_only_nodes_that_are_up_are_asked(session: Session) -> None:
    session.execute("crash p1")
    assert messages.ask_form(session, {"pid": "p1"}).fields[0].choices == ("p2",)
    assert not any(line.startswith("ask p1") for line, _ in possible_commands(session))
    session.execute("crash p2")
    with pytest.raises(BadInput, match="is down"):
        messages.ask_form(session, {})


def test_fields_of_few_values_are_choices() -> None:
    form = messages.ask_form(Session(load("synchronous/om")), {})
    assert form.fields[-1].choices == ("ATTACK", "RETREAT")


def test_a_node_is_asked_what_its_workload_says() -> None:
    form = messages.ask_form(Session(load("consensus/paxos")), {})
    assert str(default_command(form)) == "ask p1 Propose value=A"


Make = Callable[[Session, dict[str, str]], Form]


@pytest.mark.parametrize(
    ("make", "values", "command"),
    [
        (faults.fire_form, {}, "fire p1 Retry"),
        (faults.crash_form, {"pid": "a2"}, "crash a2"),
        (faults.crash_form, {"pid": "a2", "after": "1"}, "crash a2 after=1"),
        (faults.partition_form, {"side": "p1,a1"}, "cut {p1,a1} | {p2,a2,a3}"),
        (
            faults.partition_form,
            {"how": faults.ONE_WAY_LABEL, "src": "p1", "dst": "a2"},
            "cut p1>a2",
        ),
        (faults.random_form, {"seed": "7", "steps": "100"}, "seed 7 random 100"),
        (faults.bookmark_form, {"name": "here"}, "bookmark here"),
        (faults.goto_form, {"where": "1"}, "goto 1"),
        (build_console, {"src": "a3"}, "corrupt a3"),
        (messages.replay_form, {"id": "m2"}, "replay m2"),
        (messages.replay_form, {"id": "m2", "to": "a1"}, "replay m2 to=a1"),
    ],
)
def test_a_form_produces_a_valid_command(
    session: Session, make: Make, values: dict[str, str], command: str
) -> None:
    form = make(session, values)
    assert str(default_command(form)) == command
    session.do(default_command(form))


def test_the_crash_form_names_the_step_that_it_cuts_short(session: Session) -> None:
    last = session.last()
    assert last is not None and last.pid
    just, later = (
        faults.crash_form(session, {"pid": pid}).fields[1].hint
        for pid in (last.pid, next(p for p in session.world.rules.pids if p != last.pid))
    )
    assert "its last event" in just and "its next event" in later


def test_forms_after_a_fault_offer_its_repair(session: Session) -> None:
    session.execute("crash a1")
    session.execute("cut p1>a2")
    recover, heal = faults.recover_form(session, {"disk": "lost"}), faults.heal_form(session, {})
    assert str(default_command(recover)) == "recover a1 amnesia"
    assert str(default_command(heal)) == "heal"
    assert heal.fields[0].choices == ("all", "p1>a2")


@pytest.mark.parametrize(
    ("make", "why"),
    [
        (faults.recover_form, "no node is down"),
        (faults.heal_form, "no link is cut"),
        (faults.advance_form, "this model has no clocks: timing is async"),
        (faults.clock_form, "this model has no clocks: timing is async"),
    ],
)
def test_a_form_that_does_not_apply_says_why(session: Session, make: Any, why: str) -> None:
    with pytest.raises(BadInput, match=why):
        make(session, {})


@pytest.mark.parametrize(
    ("make", "values", "key"),
    [
        (faults.crash_form, {"after": "soon"}, "after"),
        (faults.random_form, {"seed": "-1"}, "seed"),
        (faults.goto_form, {"where": "99"}, "where"),
        (faults.bookmark_form, {"name": "a b"}, "name"),
        (messages.replay_form, {"id": "m99"}, "id"),
    ],
)
def test_free_text_is_checked(
    session: Session, make: Make, values: dict[str, str], key: str
) -> None:
    form = make(session, values)
    assert list(form.problems(form.values() | values)) == [key]


def test_a_clock_is_set_by_a_rate_an_offset_or_to_the_right_time() -> None:
    session = Session(load("leases/lease_service"))
    for how, command in (
        ("rate", "rate=0.5"),
        ("offset", "offset=0.5"),
        (faults.REAL_TIME_LABEL, "strobe"),
    ):
        form = faults.clock_form(session, {"pid": "h1", "how": how})
        assert form.spell(form.values()) == f"clock h1 {command}"
        assert (form.fields[-1].name == "by") is (how == "offset")


def test_nodes_links_and_timers_are_offered_in_natural_order() -> None:
    session = Session(load("consensus/paxos"), {"proposers": 11, "acceptors": 11})
    for pid in ("p10", "p2", "p1"):
        session.execute(f"ask {pid} Propose value=A")
        session.execute(f"cut {pid}>a{pid[1:]}")
    timers = faults.fire_form(session, {}).fields[0].choices
    assert timers == ("p1 Retry", "p2 Retry", "p10 Retry")
    assert faults.heal_form(session, {}).fields[0].choices == ("all", "p1>a1", "p2>a2", "p10>a10")
    for pid in ("a10", "a2"):
        session.execute(f"crash {pid}")
    assert faults.recover_form(session, {}).fields[0].choices == ("a2", "a10")


@pytest.mark.parametrize(
    ("typed", "value"),
    [
        (" SET 5 ", "SET 5"),
        ("x=5; y > 2 # c", "x=5; y > 2 # c"),
        ("a, b", "a, b"),
        ("C:\\new where n=1", "C:\\new where n=1"),
        ('"SET 5"', "SET 5"),
        ("5", 5),
        ("(1, A)", (1, "A")),
    ],
)
def test_a_field_for_any_value_takes_plain_text(typed: str, value: Any) -> None:
    session = Session(load("replication/raft"))
    form = messages.ask_form(session, {"field.command": typed})
    session.execute(str(default_command(form)))
    assert session.state.requests[-1].input.command == value


@pytest.mark.parametrize("typed", ["(1, A", '"SET 5', "it's on", "[a, b]", "\u201cSET 5"])
def test_text_with_a_bracket_or_a_quote_needs_quotes(session: Session, typed: str) -> None:
    form = messages.ask_form(session, {"field.value": typed})
    assert form.problems(form.values())["field.value"].endswith("put it in double quotes")
