"""Command templates are valid as they stand, in every protocol."""

import pytest

from playground.catalog import catalog
from playground.notation.grammar import parse
from playground.session.playback.conditions import read
from playground.session.session import Session
from playground.session.simulate import workload
from playground.tui.forms.suggest import completions
from playground.tui.forms.templates import TEMPLATES
from playground.values import replace
from tests.sweeps import sweep


@pytest.mark.parametrize("name", sweep(catalog.names(), also="recovery_notice redlock"))
def test_every_template_is_valid(name: str) -> None:
    session = Session(catalog.load(name))
    for line in workload(session):
        session.execute(line)
    for verb in TEMPLATES:
        for line in completions(session, f"{verb} "):
            if verb in ("run", "seed"):
                here = session.state.step
                session.do(replace(parse(line), steps=3))  # a longer run is no more valid
                session.execute(f"goto {here}")
            elif verb == "until":
                condition = read(session, line.removeprefix("until "))
                assert " == " not in line or condition.holds(session.state), line
            else:
                session.refusal(line)  # raises BadInput for an invalid command


def test_a_condition_may_be_about_a_layer() -> None:
    session = Session(catalog.load("consensus/omega_consensus"))
    now = next(completions(session, "until p1.ofcons.phase"))
    assert now == "until p1.ofcons.phase == idle"
    assert not read(session, "p1.ofcons.phase == reading").holds(session.state)


@pytest.fixture
def paxos() -> Session:
    session = Session(catalog.load("consensus/paxos"), {"proposers": 2})
    session.execute("ask p1 Propose value=A")
    return session


def test_a_forgery_whose_ends_are_typed_gets_its_fields(paxos: Session) -> None:
    [line] = completions(paxos, "forge Accept p2>a1,a3 ")
    assert line == "forge Accept p2>a1,a3 n=(1, p1) value=A"
    assert not list(completions(paxos, "forge Accept p9>a1 "))


def test_messages_of_a_kind_and_of_a_node_are_offered_together(paxos: Session) -> None:
    assert list(completions(paxos, "deliver Prepare ")) == [
        f"deliver Prepare {link}" for link in ("p1>a1", "p1>*", "*>*", "p1>a2", "p1>a3")
    ]
    paxos.execute("deliver m1")
    assert list(completions(paxos, "drop * ")) == ["drop * p1>*", "drop * *>*"]


def test_completion_includes_rarely_used_arguments(
    paxos: Session,
) -> None:
    paxos.execute("crash a1")
    paxos.execute("cut p1>a2")
    for start, line in (
        ("crash a2 ", "crash a2 after=1"),
        ("recover a1 ", "recover a1 amnesia"),
        ("heal ", "heal p1>a2"),
        ("replay ", "replay m3"),
        ("seed ", "seed 1 random 20"),
    ):
        assert next(completions(paxos, start)) == line
    detector = Session(catalog.load("detectors/scripted"))
    assert next(completions(detector, "suspect p1 "), "").startswith("suspect p1 p")
