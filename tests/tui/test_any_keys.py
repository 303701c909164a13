"""The screen survives any keys and resizes, and its state always matches its history."""

from __future__ import annotations

from itertools import groupby

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from playground.catalog.protocol_index import names
from playground.tui.keys.actions import LECTURE, PLAY
from tests.tui.driver import DUEL, Driver, on_screen, playing

pytestmark = pytest.mark.usefixtures("valence", "every_frame")

LEAVING = {"q", "ctrl+q", "m", "N", "ctrl+s", "w", "ctrl+p"}
"""Keys that end the session, write files, or open Textual's palette."""

MORE = ("up", "down", "left", "right", "tab", "shift+tab", "home", "end", "escape", "enter", "A",
        "1", "5", "comma", "equals_sign", "left_curly_bracket")  # fmt: skip

KEYS = sorted({k for a in (*PLAY, *LECTURE) for k in a.keys.split(",")} - LEAVING | set(MORE))

NAMES = (DUEL, *names())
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


@settings(max_examples=3, deadline=None, derandomize=True, suppress_health_check=list(HealthCheck))
@given(
    st.lists(st.sampled_from(GESTURES), min_size=25, max_size=25),
    st.sampled_from(NAMES),
    st.sampled_from(SIZES),
)
@on_screen
async def test_random_keys_do_not_crash_the_screen(
    gestures: list[Gesture], name: str, size: tuple[int, int]
) -> None:
    async with playing(name, size) as d:
        await survives(d, gestures)


@pytest.mark.slow
@pytest.mark.timeout(3600)
@settings(max_examples=50, deadline=None, suppress_health_check=list(HealthCheck))
@given(
    st.lists(st.sampled_from(GESTURES), min_size=200, max_size=200),
    st.sampled_from(NAMES),
    st.sampled_from(SIZES),
)
@on_screen
async def test_ten_thousand_random_keys_do_not_crash_the_screen(
    gestures: list[Gesture], name: str, size: tuple[int, int]
) -> None:
    async with playing(name, size) as d:
        await survives(d, gestures)
