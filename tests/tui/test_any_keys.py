"""The screen survives any keys and resizes, and its state always matches its history."""

from __future__ import annotations

from itertools import groupby
from random import Random

import pytest

from playground.catalog.protocol_index import names
from playground.tui.keys.actions import LECTURE_ACTIONS, PLAY_ACTIONS
from tests.conftest import CORE
from tests.tui.driver import DUEL, Driver, on_screen, playing

pytestmark = pytest.mark.usefixtures("valence", "every_frame")

LEAVING = {"q", "ctrl+q", "m", "N", "ctrl+s", "w", "ctrl+p"}
"""Keys that end the session, write files, or open Textual's palette."""

MORE = ("up", "down", "left", "right", "tab", "shift+tab", "home", "end", "escape", "enter", "A",
        "1", "5", "comma", "equals_sign", "left_curly_bracket")  # fmt: skip

KEYS = sorted(
    {k for a in (*PLAY_ACTIONS, *LECTURE_ACTIONS) for k in a.keys.split(",")} - LEAVING | set(MORE)
)

SIZES = ((120, 40), (80, 24), (200, 60), (40, 12))

Gesture = str | tuple[int, int]
"""A key, or a new terminal size."""

GESTURES: tuple[Gesture, ...] = (*KEYS, *SIZES)


async def survives(d: Driver, gestures: list[Gesture]) -> None:
    for _, alike in groupby(gestures, key=type):
        together = list(alike)
        await d.pilot.press(*(key for key in together if isinstance(key, str)))
        for size in together:
            if isinstance(size, tuple):
                await d.pilot.resize_terminal(*size)
    await d.pilot.pause()
    assert d.app.is_running and d.app._exception is None, gestures
    state, history = d.session.state, d.session.history
    assert history.at(state.step) == state
    assert 0 <= state.step <= history.branch.tip


async def survives_random_keys(name: str, count: int) -> None:
    random = Random(f"{name} {count}")
    async with playing(name, random.choice(SIZES)) as d:
        await survives(d, random.choices(GESTURES, k=count))


@pytest.mark.parametrize("name", [name for name in names() if name.split("/")[-1] in CORE])
@on_screen
async def test_random_keys_do_not_crash_the_screen(name: str) -> None:
    await survives_random_keys(name, 10)


@pytest.mark.slow
@pytest.mark.parametrize("name", [DUEL, *names()])
@on_screen
async def test_many_random_keys_do_not_crash_the_screen_of_any_protocol(name: str) -> None:
    await survives_random_keys(name, 200 if name.split("/")[-1] in CORE else 50)
