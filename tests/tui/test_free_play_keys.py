"""In free play, `enter` and `F` add no reordering and no timeout of their own."""

import pytest

from tests.tui.driver import on_screen, playing


@on_screen
async def test_enter_returns_to_the_oldest_message_after_a_forgery():
    async with playing("fbcast") as d:
        genuine = d.listed
        await d.command("forge FB p1>p2 seq=9 m=X")
        await d.press("enter")
        for name in genuine:
            assert d.highlighted == name
            await d.press("enter")


@on_screen
async def test_enter_stays_with_the_messages_of_one_event():
    async with playing("fbcast") as d:
        await d.press("j", "j", "enter")
        assert d.highlighted == "m4"
        await d.press("enter")
        assert d.highlighted == "m1"


@on_screen
async def test_finishing_keeps_a_healthy_leader():
    async with playing("raft") as d:
        await d.press("F", "a", "enter", "F")
        assert "p1 ★ LEADER · term 1" in d.text() and "Committed #4 C" in d.text()
        await d.press("F")
        assert "no goal is open" in d.notices()


@on_screen
async def test_finishing_is_recorded_as_plain_commands_and_undone_as_one():
    async with playing("paxos") as d:
        await d.command("hold m1")
        await d.command("cut {p1} | {p2,a1,a2,a3}")
        before = d.step
        await d.press("F")
        commands = [str(entry.command) for entry in d.session.transcript[-3:]]
        assert commands == ["heal", "release m1", f"run live {d.step - before - 2}"]
        assert d.session.reached(d.session.state)
        await d.press("U")
        assert d.step == before


@pytest.mark.parametrize(("name", "victims"), [("lease_service", "g"), ("raft", "p2 p3")])
@on_screen
async def test_finishing_stops_soon_if_a_goal_is_out_of_reach(name, victims):
    async with playing(name) as d:
        for pid in victims.split():
            await d.command(f"crash {pid}")
        before = d.step
        await d.press("F")
        await d.until(lambda: d.where == "Play" and d.step > before)
        assert d.step < 50


@on_screen
async def test_a_lesson_finishes_as_before():
    async with playing("rf_happy") as d:
        await d.command("ask p1 Submit command=A")
        await d.press("F")
        assert str(d.session.transcript[-1].command) == "finish"


@on_screen
async def test_a_message_that_waits_for_a_choice_is_not_called_undeliverable():
    async with playing("gossip", (80, 24)) as d:
        for _ in range(20):
            await d.press("enter")
            assert "cannot arrive" not in d.text()
