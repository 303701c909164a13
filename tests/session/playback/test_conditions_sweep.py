"""In every protocol, a condition that is made of what the screen shows means what is shown."""

from collections.abc import Iterator

import pytest

from playground.catalog.catalog import names
from playground.notation.node_names import name_text
from playground.protocol.display import describe
from playground.protocol.role import variables
from playground.session.playback.conditions import read
from playground.session.session import Session
from playground.text.ascii import to_ascii
from playground.text.errors import BadInput
from playground.values import text
from playground.views.node_view import node_view
from tests.helpers import played
from tests.readability import random_run
from tests.sweeps import sweep


def list_shown_comparisons(session: Session) -> Iterator[tuple[str, str]]:
    """Yield each field and row of each node, with each text that is shown for it."""
    for pid, node in session.world.nodes.items():
        view = node_view(pid, None, session.state)
        shown = [(name, text(value)) for name, value, _ in variables(node)]
        shown += [(row.name, row.now) for row in (*view.rows, *view.fields) if row.name != "then"]
        shown += [(row.name, to_ascii(row.now)) for row in view.rows]
        for name, value in dict.fromkeys(shown):
            if " " not in name:
                yield f"{name_text(pid)}.{name}", value


def list_mismatches(session: Session) -> Iterator[str]:
    pairs = [(f"{f} == {v}", f"{f} != {v}") for f, v in list_shown_comparisons(session)]
    for pid, record in session.state.last_outputs.items():
        said = [f"{name_text(pid)} {show(record.output)}" for show in (text, describe)]
        pairs += [(words, f"not {words}") for words in said]
    for words, opposite in pairs:
        try:
            condition = read(session, words)
            negation = read(session, opposite)
            negation.check_answer(is_met=False)
        except BadInput as error:
            yield f"{words}: {error}"
            continue
        in_run = condition.holds(session.state), negation.holds(session.state)
        in_search = condition.goal()(session.world), negation.goal()(session.world)
        if not in_run == in_search == (True, False):
            yield words


@pytest.mark.parametrize("name", sweep(names()))
def test_every_shown_value_equals_its_field(name: str) -> None:
    session = random_run(name, seed=0)
    assert list(list_mismatches(session)) == []
    # Before the run, no card shows these texts that could vouch for their spelling.
    start = Session(session.protocol)
    known = {field for field, _ in list_shown_comparisons(start)}
    for field, value in list_shown_comparisons(session):
        if field in known:
            assert read(start, f"{field} == {value}").holds(session.state), (field, value)


@pytest.mark.parametrize("value", ["-", "(0,none)"])
@pytest.mark.parametrize("field", ["p1.ballot", "a1.promised"])
def test_an_initial_ballot_can_be_written_as_a_dash_or_in_full(field, value):
    session = played("paxos")
    condition = read(session, f"{field} == {value}")
    assert condition.holds(session.state)
    session.execute("ask p1 Propose value=A")
    session.execute("deliver m1")
    assert not condition.holds(session.state)
