"""Large protocols stay readable: the essentials are visible, and the rest is one key away."""

import re

import pytest

from playground.catalog import scenarios
from playground.player.narration_text import format_sources
from playground.protocol.pictures import Table
from playground.text.styled_text import line_width, plain_text
from playground.text.terms import TERMS
from playground.tui.app import Playground
from playground.tui.dialogs.pages import node_page
from playground.tui.widgets.large_pictures import draw_large_pictures
from playground.views.hues import Hues
from tests.helpers import played
from tests.tui.driver import on_screen, playing, starting

PROJECTOR = (100, 30)
PBFT = "byzantine/pbft_prepared_survives"


@on_screen
async def test_all_clients_and_servers_are_shown_and_the_title_keeps_its_room() -> None:
    async with playing(PBFT, (100, 40), until=3, details=True) as d:
        assert {*d.session.world.nodes} <= {*d.pane("stage").split()}
        assert d.text().startswith(f" {d.play.opened.title}")
        await d.pilot.resize_terminal(200, 60)
        await d.until(lambda: "faulty 1/1" in d.text())


@on_screen
async def test_messages_that_can_not_arrive_come_last() -> None:
    async with playing("consensus/paxos") as d:
        for command, order in ("crash a1", "m2 m3 m1"), ("recover a1", "m1 m2 m3"):
            d.play.gestures.act(command)
            assert d.listed == order.split()
            assert d.highlighted == "m2"


@on_screen
async def test_a_full_link_leaves_room_for_the_message_and_a_long_reason_is_whole() -> None:
    async with playing("substrate/ring_deadlock", PROJECTOR, until=3, details=True) as d:
        assert "p1 > p2" in d.text() and "p2>p3 full" in d.text()
        assert d.session.state.broken[0].why in " ".join(d.text().split())
        await d.press("L")
        assert "[a to p3]" in d.text()


@on_screen
async def test_a_card_counts_signatures_towards_a_quorum() -> None:
    async with playing("byzantine/pbft_equivocate", (200, 60), until=2) as d:
        assert re.search("prepares +▸?1/2", d.pane("stage"))


@on_screen
async def test_a_long_log_shows_its_end_and_says_that_there_is_more() -> None:
    async with playing("replication/mp_holes", until=3) as d:
        assert "c17 (" in d.text() and "c1 (" not in d.text() and "5 shows all" in d.text()
        await d.press("5")
        assert "c1 (" in d.text()


@on_screen
async def test_a_lecture_has_the_picture_below_a_crowded_stage() -> None:
    async with playing(PBFT, PROJECTOR, until=3) as d:
        await d.press("L")
        assert "write B ✓" in d.text() and "r0 ✖ crashed" in d.text()


@pytest.mark.parametrize(("columns", "rows"), [(20, 2), (20, 3), (30, 12), (100, 20)])
def test_a_large_picture_fits_its_area_and_colours_its_values(columns: int, rows: int) -> None:
    log = Table(["slot", "p1", "p2"], [[1, "A", "A"], [2, "A", ""]])
    lines = draw_large_pictures([(log, log)], columns, rows, Hues(["ask p1 Propose value=A"]))
    assert rows // 2 < len(lines) <= rows
    assert all(line_width(row) <= columns for row in lines)
    assert any(tag == "on hue1" for row in lines for _, tag in row) == (rows > 2)


def test_a_certificate_opens_as_a_tree() -> None:
    run = played("byzantine/pbft", "ask c1 Call f=write value=A", "deliver *", "deliver *")
    rows = [plain_text(item.text).strip(" ▸│├└") for item in node_page(run, "r1", 0)]
    assert "PREPARE 0.1 write_A.c1.1, signed r1" in rows
    assert "m: Operation write A 1, signed c1" in rows


@on_screen
async def test_the_help_is_filtered_by_typing_and_the_palette_explains_terms() -> None:
    async with playing() as d:
        await d.press("question_mark", *"quox", "backspace")
        assert "quorum: A set of nodes" in d.text() and "Lose the message." not in d.text()
        await d.press("escape", "ctrl+p")
        await d.type("bivalent")
        await d.until(lambda: "Two different decisions" in d.text())


@on_screen
async def test_the_menu_explains_a_term_and_offers_its_scenario_first() -> None:
    async with starting(Playground()) as d:
        await d.type("bivalent")
        await d.until(lambda: "bivalent: Two different" in d.text())
        assert "▸ " in d.text() and "impossibility/flp_adversary" in d.text()
    assert all(scenarios.exists(term.scenario) for term in TERMS.values())


def test_only_sources_that_readers_can_find_are_shown() -> None:
    assert plain_text(format_sources(["A:411-420", "Lamport 1998"])[-1]) == "From Lamport 1998."


@on_screen
async def test_a_violated_property_is_shown_by_its_label() -> None:
    async with playing("ring_deadlock", until=3) as d:
        assert '"Deadlock freedom" is violated' in d.text()
