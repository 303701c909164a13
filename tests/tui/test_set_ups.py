"""The screens of the three set-ups that the README opens with."""

import pytest

from playground.tui.app import Playground, open_comparison
from tests.tui.driver import on_screen, playing, starting

SMALL = (80, 24)


def is_above(d, upper, lower):
    return d.find(upper)[1] < d.find(lower)[1]


@pytest.mark.parametrize("size", [(60, 24), SMALL, (120, 40)])
@on_screen
async def test_the_recap_the_step_its_question_and_the_answer_are_in_reading_order(size):
    async with playing("om1_n4_commander", size, until=None) as d:
        assert is_above(d, "So far:", "Treason!")
        await d.press("space", "1")
        assert is_above(d, "? Would it be", "c is a traitor")


@pytest.mark.parametrize("size", [SMALL, (120, 40)])
@on_screen
async def test_the_cap_tour_explains_its_tags_where_it_opens(size):
    async with starting(Playground(lanes=open_comparison("cap_tour")), size) as d:
        assert all(f" {tag} " in d.prose("story") for tag in ("CP", "AP", "CA"))
        await d.press("space")
        assert is_above(d, "? Clients on both sides", "The answer is")
        await d.press("J", "space")
        assert all(f" {tag} " in d.prose("story") for tag in ("CP", "AP", "CA"))


@pytest.mark.parametrize(("name", "lane"), [("cap_tour", "3"), ("cap_add_quorum", "1")])
@pytest.mark.parametrize("size", [(60, 24), SMALL])
@on_screen
async def test_a_store_that_writes_in_a_partition_is_never_called_write_all(name, lane, size):
    async with starting(Playground(lanes=open_comparison(name, 5)), size) as d:
        for keys in ((), ("M", "end"), ("M", lane, "enter"), ("m", "J")):
            await d.press(*keys)
            assert "write all" not in d.text()


@on_screen
async def test_a_card_of_several_nodes_names_them():
    async with starting(Playground(lanes=open_comparison("cap_tour")), (120, 16)) as d:
        await d.press("L", "W")  # one lane, too low for a line for each node
        assert "S3,S4,S5 server" in d.text()


@pytest.mark.parametrize("fault", ["x", "h"])
@on_screen
async def test_the_default_for_a_lost_or_late_order_is_marked(fault):
    async with playing("om1_n4_commander", SMALL, until=6) as d:
        await d.press(fault)
        for command in ("deliver Order l2>*", "deliver Order l3>*", "deliver Order l1>l3", "tick"):
            await d.command(command)
        table = d.prose("picture").replace("▸", "")
        assert "to l2 ATTACK (RETREAT) RETREAT RETREAT" in table
        assert table.count("(RETREAT)") == 2 and "(RETREAT) is the default" in table


@on_screen
async def test_a_lane_of_one_row_shows_the_values():
    async with starting(Playground(lanes=open_comparison("cap_tour")), (120, 16)) as d:
        await d.press("L")
        assert "(A) (A) (A)" in d.text()
