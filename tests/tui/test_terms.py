"""Terms of the theory are explained where they appear."""

from playground.session.journal.last_session import find_latest
from playground.text.styled_text import line, plain_text, word_at
from playground.text.terms import link_terms, linked_terms
from playground.tui.app import Playground
from playground.tui.screens.audience import Audience
from tests.tui.driver import on_screen, playing, starting
from tests.tui.inspection import click_word


def test_a_term_is_underlined_once_and_everyday_words_never() -> None:
    told = [line("Two Quorums, one quorum, an open ", ("lease", "strong")), line("release leases")]
    assert linked_terms(link_terms(told)) == ["quorum", "lease"]
    assert [*map(plain_text, link_terms(told))] == [*map(plain_text, told)]


def test_words_are_found_by_their_columns() -> None:
    told = line("漢字 ", ("lease", "strong"))
    found = [word_at(told, x) for x in (-1, 3, 4, 5, 9, 10)]
    assert found == ["", "漢字", "", "lease", "lease", ""]


@on_screen
async def test_a_click_explains_a_term_and_its_example_leaves_the_session_as_it_was() -> None:
    async with playing(until=1) as d:
        await d.press("h")
        opened = d.app.opened
        await click_word(d, "ballot", d.play.query_one("#story"))
        assert (
            "A leader's numbered attempt" in d.text()
            and "Example: Paxos: the normal case" in d.text()
        )
        await d.press("enter")
        await d.until(lambda: "Paxos: the normal case" in d.text().splitlines()[0])
        await d.press("space", "m", "x")
        assert d.app.opened is opened and d.log()[-2:] == ["hold m7", "drop m8"]


@on_screen
async def test_the_bars_explain_their_terms() -> None:
    async with playing(until=11) as d:
        await d.until(lambda: "Livelock" in d.pane("verdicts"))
        await click_word(d, "Livelock", d.play.query_one("#verdicts"))
        assert "The run misses the goal in a cycle" in d.text()
        await d.press("escape")
        await d.command("forge Decide p1>a1 value=A")
        await click_word(d, "assumption", d.play.query_one("#title"))
        assert "The run contains an action that the model" in d.text()


@on_screen
async def test_help_leads_from_a_lecture_to_an_example_and_back() -> None:
    async with playing(until=1) as d:
        await d.press("L", "question_mark", *"fencing", "enter")
        await d.until(lambda: "Fencing tokens: a write" in d.text())
        await d.press("m")
        assert d.where == "Lecture"


@on_screen
async def test_the_session_below_an_example_waits_and_is_the_one_to_be_resumed() -> None:
    async with playing(until=1) as d:
        await d.press("s", "r", "question_mark", *"ballot", "enter")
        await d.until(lambda: "Paxos: the normal case" in d.text().splitlines()[0])
        assert not d.play.gestures.auto.running
        await d.press("space", "N")
        assert "there is no next lesson" in d.notices()
    found = find_latest()
    assert found is not None and found.title == "Dueling leaders"


@on_screen
async def test_a_waiting_audience_cannot_open_an_example() -> None:
    """An example would let the audience save files on the lecturer's machine."""
    async with starting(Playground(first=Audience)) as d:
        await d.press("ctrl+p")
        assert d.where == "Audience"
        await d.press("ctrl+q")
    assert d.app.return_value == 0


@on_screen
async def test_help_offers_a_typed_term_before_those_that_mention_it() -> None:
    async with playing() as d:
        await d.press("question_mark", *"quorum")
        assert d.text().index("quorum: ") < d.text().index("certificate: ")
