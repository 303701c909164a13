"""The preview and the caption state a step's most important facts, whole."""

import pytest

from playground.text.styled_text import line, plain_text
from playground.views.facts import OUTPUT, SEND, StepFact, fit_facts
from playground.views.selection import Selection
from playground.views.stage.captions import describe_selection
from tests.helpers import played
from tests.readability import caption

PREPARED = "ask p1 Propose value=A", "deliver Prepare p1>a1"


def preview(session, columns=78):
    return plain_text(describe_selection(session, Selection(session.state), columns)[1])


@pytest.mark.parametrize(
    ("columns", "rest"),
    [
        (99, " (1,p1) from p1, sent Promise to p1 and set promised to (1,p1)."),
        (76, " from p1, sent Promise to p1 and set promised to (1,p1)."),
        (60, " (1,p1) from p1 and sent Promise to p1."),
        (56, " from p1 and sent Promise to p1."),
        (40, " (1,p1) from p1."),
    ],
)
def test_a_narrower_caption_has_fewer_facts(columns, rest):
    assert caption(played("paxos", *PREPARED), columns) == f"a1 received Prepare{rest}"


def test_a_tally_is_read_aloud_in_both_tenses():
    session = played("paxos", *PREPARED, "drop m2", "drop m3")
    assert preview(session) == "p1 would have 1 of 2 promises."
    session.execute("deliver Promise a1>p1")
    assert caption(session).endswith("from a1 and has 1 of 2 promises.")


def test_a_new_role_comes_before_sends_and_rows():
    session = played("raft", "fire p1 ElectionTimeout", setup={"bug": "always_cut"})  # no reasons
    assert caption(session, 90).endswith(", became candidate and sent RequestVote to p2,p3.")
    assert preview(session) == "p2 would send Vote (granted) to p1, enter term 1 and vote for p1."


def test_a_variable_that_is_not_on_the_card_is_not_named():
    session = played("raft", "ask p2 Submit command=B")
    assert [change.field for change in session.last().changes] == ["waiting"]
    assert caption(session) == "p2 got the request Submit B."


@pytest.mark.parametrize(
    ("columns", "rest"), [(200, "A, B, C and D (+1 more)"), (30, "A and B (+3 more)")]
)
def test_a_sentence_counts_the_outputs_that_it_leaves_out(columns, rest):
    facts = [StepFact(OUTPUT, "committed", line(value), nodes="p2") for value in "ABCDE"]
    assert plain_text(fit_facts(facts, columns)) == f"p2 committed {rest}"


def test_a_sentence_says_that_there_are_further_messages():
    facts = [StepFact(SEND, "sent", line(f"{kind} to c"), nodes="p2") for kind in ("Vote", "Query")]
    assert plain_text(fit_facts(facts, 30)) == "p2 sent Vote to c (and more)"
