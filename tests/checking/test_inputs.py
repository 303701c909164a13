"""Tests that the inputs which a report quotes can be given to `--ask`."""

import pytest

from playground.checking.findings.counterexample import spell_input
from playground.checking.inputs import parse_inputs
from tests.helpers import session


@pytest.mark.parametrize(
    ("name", "line"),
    [
        ("consensus/paxos", "p1 Propose value=A"),
        ("consensus/omega_consensus", "p1 Appoint who=p1"),
    ],
)
def test_an_input_is_spelt_as_ask_takes_it(name: str, line: str) -> None:
    run = session(name)
    [ask] = parse_inputs(run, [line])
    assert spell_input(ask) == line
