"""A player's first moves show no code on the stage, in a toast, in the forge sheet or in `!`."""

import re

import pytest

from playground import why
from playground.catalog import scenario, scenarios
from playground.catalog.catalog import names
from playground.session.playback.playback import Playback
from playground.tui.dialogs.forge_sheet import ForgeSheet
from tests.sweeps import sweep
from tests.tui.driver import on_screen, playing
from tests.views.code_on_screen import find_code

COMMAND = re.compile(r"^\W*:\w")
"""The line on which a dialog shows the command that it would run."""


async def read_at_both_sizes(d):
    """Return the lines of the screen below its title, which has the name that users type."""
    lines = d.notices().splitlines()
    lines += d.text().splitlines()[1:]
    other_size = (120, 40) if d.app.size == (80, 24) else (80, 24)
    await d.pilot.resize_terminal(*other_size)
    await d.pilot.pause()
    lines += d.text().splitlines()[1:]
    return [line for line in lines if not COMMAND.match(line)]


async def read_first_moves(d):
    await d.press("d", "x")
    lines = await read_at_both_sizes(d)
    await d.press("f")
    if isinstance(sheet := d.app.screen, ForgeSheet):
        await d.until(lambda: sheet.attacks.is_complete)
        lines += await read_at_both_sizes(d)
        await d.press("enter" if sheet.attacks.display else "escape", "enter")
    await d.command("run live 40")
    await d.until(lambda: d.where == "Play")
    await d.press("space")
    lines += await read_at_both_sizes(d)
    await d.press("exclamation_mark")
    await d.until(lambda: d.where != "LongRunScreen")
    return lines + await read_at_both_sizes(d)


@pytest.mark.parametrize("name", sweep(names(), also="chord paxos_primary raft_snapshots scripted"))
@on_screen
async def test_the_first_faults_and_their_explanation_show_no_code(name):
    async with playing(name, until=None) as d:
        assert find_code(await read_first_moves(d)) == []


@on_screen
async def test_the_code_of_a_known_bug_is_shown_on_request():
    async with playing("rf_figure8", until=99) as d:
        await d.press("exclamation_mark")
        await d.until(lambda: "The decisive event" in d.text())
        assert find_code(d.text().splitlines()[1:]) == []
        await d.press("end", "up", "enter")  # the last line leads to another violation
        await d.until(lambda: "self." in d.text())
        assert "Show the code" not in d.text()


def test_a_fact_lists_entries_as_the_card_does():
    playback = Playback(scenario.load(scenarios.find("rf_figure8")))
    while playback.position < playback.total:
        playback.skip()
    found = why.explain(playback.session, "Leader Completeness")
    assert any("p1 sets log to x₁ (on Submit)" in line for line in found.lines)


@pytest.mark.parametrize(
    ("name", "key", "label"),
    [
        ("lock_service", "t", "p1 Retry (order)"),
        ("paxos", "S", "Promises are kept"),
        ("paxos", "O", "stale promise"),
    ],
)
@on_screen
async def test_a_form_offers_labels(name, key, label):
    async with playing(name, until=None) as d:
        await d.press(key)
        assert label in d.text()


@pytest.mark.parametrize(
    "line",
    [
        "`a` submits one",
        "Correct results (results_correct) is violated",
        "p3.last = {x:1}",
        "p2 would update order.promised",
        "Operation(X, A, 1)",
        "Its check: a != b is true",
        "write_A.c1.1",
    ],
)
def test_the_sweep_recognizes_code(line):
    assert find_code([line])
