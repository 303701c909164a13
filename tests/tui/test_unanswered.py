"""A card says "no answer" of a request that the lookahead leaves unanswered, and else "waits"."""

from playground.session.verdicts import run_to_end
from playground.text.styled_text import plain_text
from playground.values import replace
from playground.views.node_view import node_view
from playground.views.stage.cards import HeaderRest, draw_status
from playground.why import explain_survival
from tests.helpers import played
from tests.tui.driver import on_screen, playing

SIZE = 80, 24


@on_screen
async def test_a_discarded_read_yields_to_later_results():
    async with playing("raft_lease", SIZE) as d:
        await d.command("run live 30")
        d.play.verdicts.finish()
        assert "Confirm 1 waits" not in d.text() and d.text().count("✓ Committed #2 A") == 3
        await d.press("enter")  # the next outlook is not there yet
        assert "Confirm 1 waits" not in d.text()
        await d.command("ask p1 Confirm number=2")
        await d.command("run live 30")
        d.play.verdicts.finish()
        assert "Confirmed" in d.text()


@on_screen
async def test_a_lost_grant_leaves_no_answer_until_it_is_undone():
    async with playing("central_mutex", SIZE) as d:
        await d.command("deliver *")
        await d.command("drop Grant s>c1")
        d.play.verdicts.finish()
        assert "Enter: no answer" in d.text()
        await d.press("u")
        assert "no answer" not in d.text()


@on_screen
async def test_a_request_waits_for_a_recovery():
    async with playing("multi_paxos", SIZE) as d:
        await d.command("crash p1")
        d.play.verdicts.finish()
        assert "Submit B waits" in d.text()


@on_screen
async def test_a_crash_is_not_blamed_for_a_request_that_was_discarded_before():
    async with playing("raft_lease", SIZE) as d:
        await d.command("run live 30")
        await d.command("crash p1")
        story = [plain_text(row.text) for row in run_to_end(explain_survival(d.session)).rows]
        assert any(line.startswith("p1's Confirm 1: no answer") for line in story)
        assert not any("would be" in line for line in story)


@on_screen
async def test_a_request_waits_for_a_lock_that_its_holder_will_release():
    async with playing("central_mutex", SIZE) as d:
        for command in ("run fifo 30", "ask c1 Enter", "ask c2 Enter", "run fifo 4"):
            await d.command(command)
        d.play.verdicts.finish()
        assert "Enter waits" in d.text() and "no answer" not in d.text()


@on_screen
async def test_a_request_waits_for_the_end_of_a_partition():
    async with playing("raft", SIZE) as d:
        await d.command("cut {p1} | {p2,p3}")
        d.play.verdicts.finish()
        assert "Submit A waits" in d.text()


@on_screen
async def test_deliver_says_that_only_a_timer_is_due():
    async with playing("raft", SIZE) as d:
        before = d.step
        await d.command("deliver")
        assert "nothing is in flight, but a timer is due" in d.notices()
        assert d.step == before


def test_the_end_of_a_long_status_has_a_name():
    view = replace(node_view("en2", None, played("azure_stream").state), status="secondary · E1")
    [entry] = draw_status(view, HeaderRest("E1"), 20)
    assert plain_text(entry.cells) == "status E1"
