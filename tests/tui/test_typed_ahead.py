"""Keys that arrive faster than the screen responds have the same effect as slow ones."""

import asyncio

from textual import events
from textual.keys import _character_to_key
from textual.widgets import Input, Static

from playground.session.journal import journal
from playground.session.journal.last_session import find_latest
from playground.tui.app import Playground
from tests.systems import posix_only
from tests.tui.driver import Driver, on_screen, playing, starting
from tests.tui.terminals import ended, start


async def at_once(d: Driver, keys: str) -> None:
    """Queue all keys before the first is handled."""
    last = d.app._turn + len(keys)
    for key in keys:
        name = "enter" if key == "\r" else _character_to_key(key)
        d.app.post_message(events.Key(name, key))
    await d.until(lambda: d.app._turn == last and not d.app._busy)


@posix_only
def test_a_command_that_arrives_in_one_burst_is_executed() -> None:
    child = start(before="from playground.tui import typed_ahead; typed_ahead.TIMEOUT = 150")
    child.expect_exact(" help")
    child.send(" :drop m8\r:deliver m7\rq")
    assert ended(child)[1] == 0
    found = find_latest()
    assert found is not None
    assert journal.resume(found.path).session.state.step == 9
    assert found.path.read_text(encoding="utf-8").splitlines()[-2:] == ["drop m8", "deliver m7"]


@on_screen
async def test_a_key_waits_for_the_line_or_form_or_screen_that_the_one_before_opens() -> None:
    async with playing() as d:
        await at_once(d, " :bookmark both\r")
        assert d.log()[-1] == "bookmark both" and d.step == 7
        await at_once(d, "/p1>a2")
        assert "p1>a2" in d.text() and d.step == 7
        await at_once(d, "\r")
        await at_once(d, "aPropose")
        assert d.where == "FormScreen" and d.step == 7


@on_screen
async def test_what_is_typed_while_the_menu_opens_is_what_it_is_filtered_by() -> None:
    async with starting(Playground()) as d:
        await at_once(d, "dueling\r")
        assert d.where == "Play"
        await at_once(d, "  mdue")
        assert d.where == "Menu"
        assert d.app.screen.query_one(Input).value == "due"


@on_screen
async def test_each_of_many_keys_is_one_step_back_and_forth() -> None:
    async with playing("consensus/paxos") as d:
        await at_once(d, "s" * 40)
        there = d.step
        assert there > 10
        await at_once(d, "u" * 12)
        assert d.step == there - 12


class Stuck(Static, can_focus=True):
    """A widget that blocks on a key until `end` is set."""

    def __init__(self) -> None:
        super().__init__("stuck")
        self.end = asyncio.Event()

    async def on_key(self) -> None:
        await self.end.wait()


@on_screen
async def test_a_stuck_key_handler_delays_the_next_key_only_briefly() -> None:
    async with playing("consensus/paxos") as d:
        begun = d.step
        stuck = Stuck()
        await d.play.mount(stuck)
        d.play.set_focus(stuck)
        d.app.post_message(events.Key("x", "x"))
        while not d.app._busy:
            await asyncio.sleep(0)
        d.play.set_focus(d.play.query_one("#stage"))
        d.app.post_message(events.Key("s", "s"))
        while d.step == begun:  # no pilot waits here, as it would for all panes
            await asyncio.sleep(0.02)
        stuck.end.set()
        await d.pilot.pause()
