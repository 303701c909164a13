"""Nothing comes between a key and its frame, and no key costs a second frame."""

import gc
from collections.abc import Iterator
from itertools import pairwise
from typing import Any

import pytest
from textual.screen import Screen

from playground.session.outlook import Outlook
from playground.session.session import Session
from playground.session.verdicts import Computation
from playground.tui import base_app
from playground.tui.app import Playground
from playground.tui.background import idle_verdicts
from playground.tui.widgets import picture
from tests.tui.clock import clock
from tests.tui.driver import on_screen, playing


def count_calls(monkeypatch: pytest.MonkeyPatch, owner: object, name: str) -> list[tuple[Any, ...]]:
    """Return a list that gets the arguments of each later call."""
    calls: list[tuple[Any, ...]] = []
    original = getattr(owner, name)

    def record(*arguments: Any, **named: Any) -> Any:
        calls.append(arguments)
        return original(*arguments, **named)

    monkeypatch.setattr(owner, name, record)
    return calls


def measure_longest_pause(times: list[float]) -> float:
    """Return the longest time between two steps of background work.

    Only its length can be asserted: when it begins depends on which timers were due at the key.
    """
    return max(later - earlier for earlier, later in pairwise(times))


@pytest.mark.usefixtures("every_frame")
@on_screen
async def test_a_step_takes_one_frame_even_if_it_resizes_panes(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async with playing("raft") as d:
        await d.command("run live 30")
        await d.press("escape")
        layouts = count_calls(monkeypatch, Screen, "_refresh_layout")
        displays = count_calls(monkeypatch, Playground, "_display")
        monkeypatch.setattr(idle_verdicts, "IDLE_SECONDS", 3600)  # a verdict has its own frame
        plan = d.play.panes.plan
        while d.play.panes.plan == plan:
            assert d.step < 100
            displays.clear()
            await d.press("s")
            assert sum(1 for _app, _screen, update in displays if update is not None) == 1
        assert len(layouts) == 1


@on_screen
async def test_an_unchanged_picture_is_not_fitted_again(monkeypatch: pytest.MonkeyPatch) -> None:
    async with playing(until=4) as d:
        assert d.pane("picture").strip()
        fittings = count_calls(monkeypatch, picture, "split_wide_tables")
        d.play.redraw()
        assert fittings == []


@on_screen
async def test_a_garbage_collection_waits_until_after_a_key(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    thresholds: list[int] = []
    async with playing(until=2) as d:
        usual, *_ = gc.get_threshold()
        monkeypatch.setattr(d.play, "redraw", lambda: thresholds.append(gc.get_threshold()[0]))
        await d.press("s")
        await d.until(lambda: gc.get_threshold()[0] == usual)
    assert thresholds[0] > usual


@on_screen
async def test_modules_are_loaded_only_while_no_keys_are_pressed(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    loaded_at: list[float] = []

    def load() -> Iterator[None]:
        while True:
            loaded_at.append(clock.now)
            yield

    monkeypatch.setattr(base_app, "load", load)
    monkeypatch.setattr(base_app, "WARM_UP_DELAY", 0.5)
    monkeypatch.setattr(gc, "freeze", lambda: None)
    async with playing() as d:
        await d.until(lambda: loaded_at)
        await d.press("s")
        handled_at = clock.now
        await d.until(lambda: loaded_at[-1] > handled_at + 0.5)
    assert measure_longest_pause(loaded_at) > 0.9 * 0.5


@on_screen
async def test_a_key_suspends_the_lookahead_for_an_idle_period(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    computed_at: list[float] = []

    def judge(_: object) -> Computation[Outlook]:
        while True:
            computed_at.append(clock.now)
            yield

    monkeypatch.setattr(Session, "compute_outlook", judge)
    monkeypatch.setattr(idle_verdicts, "SLICE_SECONDS", 0)
    async with playing(until=2) as d:
        await d.until(lambda: computed_at)
        await d.press("down")  # it changes no state, so the lookahead is still wanted
        idle_at = clock.now + idle_verdicts.IDLE_SECONDS
        await d.until(lambda: computed_at[-1] > idle_at)
    assert measure_longest_pause(computed_at) > 0.9 * idle_verdicts.IDLE_SECONDS
