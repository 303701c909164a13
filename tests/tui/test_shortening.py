"""What is shortened or summed up for the screen stays true and readable."""

import re

import pytest

from playground.text.elision import fit_change, strip_ballot
from playground.text.styled_text import plain_text
from playground.tui.background import idle_verdicts
from playground.views.hues import Hues
from playground.views.picture_export import picture_lines
from tests.helpers import played
from tests.tui.driver import on_screen, playing


@pytest.mark.parametrize(("size", "vote"), [((80, 24), "1,p1 A"), ((100, 30), "(1,p1) A")])
@on_screen
async def test_an_acceptor_keeps_the_name_of_its_vote(size, vote):
    async with playing("px_amnesia", size, until=1) as d:
        await d.press("L")
        assert d.pane("stage").count(f"accepted▸{vote}") == 2


@pytest.mark.parametrize(
    ("vote", "shown"),
    [("(12,p1) A", "12,… A"), ("(7,Alice)", "7,Ali…"), ("(1,p1) ATTACK", ""), ("(a,b,c)", "")],
)
def test_a_ballot_without_parentheses_keeps_its_round_and_its_value(vote, shown):
    assert strip_ballot(vote, 6) == shown


def test_a_changed_word_does_not_pass_for_the_whole_value():
    assert fit_change("accepts 1/2", "0/2", 8) == "accepts…"


def test_a_bare_ballot_has_its_colour_but_a_vector_has_none():
    hues = Hues(["ask p1 Propose value=A"])
    assert hues.find("1,p1") == hues.find("(1,p1)") != ""
    assert hues.find("{p2:1,p1:3}") == ""


@on_screen
async def test_an_abridged_ring_keeps_the_token():
    async with playing("tok_rotate", (100, 30), until=1) as d:
        await d.press("L")
        assert "p1 [token] ─▶ p2" in d.pane("picture")


@pytest.mark.parametrize(
    ("size", "end"), [((80, 24), "late Beat timer …"), ((100, 30), "a late …")]
)
@on_screen
async def test_a_list_of_breaches_is_shortened_by_whole_words(size, end, monkeypatch):
    monkeypatch.setattr(idle_verdicts, "IDLE_SECONDS", 3600)  # the replay would shorten the list
    async with playing("pb_false_suspicion", size, until=3) as d:
        assert re.search(rf"The run left the model.*{end}\s+2 more", d.pane("verdicts"))


@on_screen
async def test_a_side_with_a_request_that_waits_in_vain_is_not_said_to_answer_requests():
    async with playing("mix_partition", (100, 30), until=4) as d:
        assert "both sides" not in d.text()
        await d.until(lambda: "Blocked" in d.text())
        assert "the majority answers requests" in d.pane("verdicts")


def test_a_link_keeps_its_direction_in_plain_text():
    session = played("links", "ask p1 Transmit to=p2 body=a", "finish")
    assert any("p1>p2" in plain_text(each) for each in picture_lines(session, 80, plainly=True))
