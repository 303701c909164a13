"""Following a protocol's line "Try: ..." answers its question on the screen.

`experiments/` has a table for each family. It gives a protocol's `moves`, each a command or a
number of presses of `enter`, and a pattern for the `answer` on a screen of 80x24.
"""

import re
from pathlib import Path

import pytest
import tomli

from playground.catalog import catalog
from playground.session.demo import demo_of
from playground.text.commands import EditCommand, MessageCommand
from playground.text.grammar import parse
from tests.tui.driver import on_screen, playing

TABLES = sorted(Path(__file__).with_name("experiments").glob("*.toml"))
EXPERIMENTS = tomli.loads("\n".join(path.read_text("utf-8") for path in TABLES))
SIZE = 80, 24


async def make_move(d, move):
    if isinstance(move, int):
        await d.press(*["enter"] * move)
        return
    command = parse(move)
    if isinstance(command, MessageCommand | EditCommand):
        # A user selects the message first, and `enter` later continues from there.
        flights = d.session.resolver.flights(d.session.state, command)
        d.play.selection.select(flights[-1].key)
    before = d.step
    await d.command(move)
    assert d.step > before, d.text()


@pytest.mark.parametrize("name", EXPERIMENTS)
@on_screen
async def test_the_moves_lead_to_the_answer(name):
    async with playing(name, SIZE) as d:
        experiment = demo_of(d.session.protocol).experiment.replace("`", "")
        assert f"Try: {experiment}" in d.text()
        assert "the run is over" not in d.text()
        for move in EXPERIMENTS[name]["moves"]:
            await make_move(d, move)
        await d.pass_time(1)  # a verdict waits for a pause
        assert re.search(EXPERIMENTS[name]["answer"], d.text()), d.text()


@pytest.mark.slow
@pytest.mark.parametrize("name", EXPERIMENTS)
@on_screen
async def test_enter_alone_does_not_answer(name):
    async with playing(name, SIZE) as d:
        for _ in range(40):
            await d.press("enter")
            assert not re.search(EXPERIMENTS[name]["answer"], d.text()), d.text()


def test_every_experiment_is_in_the_table():
    proposed = [name for name in catalog.names() if demo_of(catalog.load(name)).experiment]
    assert {Path(name).name for name in proposed} == set(EXPERIMENTS)
