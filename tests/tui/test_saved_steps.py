"""A user's command is undone as a whole, and is not divided in a saved scenario."""

import json

import pytest

from playground.catalog.scenario import load
from playground.session.journal import journal
from playground.session.playback.playback import Playback
from tests.tui.driver import on_screen, playing


def run(d, ticks):
    d.play.gestures.auto.action_run()
    for _ in range(ticks):
        d.play.gestures.auto._tick()
    d.play.gestures.auto.action_run()


@on_screen
async def test_a_run_and_an_action_on_marked_messages_are_one_command_each(home):
    async with playing() as d:
        await d.command("ask p1 Propose value=A")
        await d.press("A", "d")
        run(d, 4)
        await d.press("u", "x")
        run(d, 2)
        await d.command("save mine")
        replay = Playback(load(home / "mine.toml"))
        assert [len(played.taken) for played in replay.play()] == [10]
        assert d.session.ends() == [1, 4, 7, 8, 10]
        assert replay.session.world == d.session.world
        assert (home / "mine.toml").read_text().count('[[step]]\nsay = ""') == 1
        assert journal.resume(d.play.opened.journal.path).session.ends() == d.session.ends()
        await d.press("U")
        assert d.step == 8


@pytest.mark.parametrize("keys", [(), ("L",)])
@pytest.mark.parametrize(
    ("commands", "headline"),
    [
        (["crash a1", "finish"], "a1 crashed. Later, a3 reported Decided A."),
        (["finish"], "p1 got the request Propose A"),
    ],
)
@on_screen
async def test_a_step_without_narration_leads_with_its_fault_or_request(
    home, keys, commands, headline
):
    do = json.dumps(["ask p1 Propose value=A", *commands])
    (home / "s.toml").write_text(f'title = "T"\nprotocol = "paxos"\n[[step]]\ndo = {do}\n')
    async with playing(str(home / "s.toml"), until=1) as d:
        await d.press(*keys)
        assert headline in d.text()
