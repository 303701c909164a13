"""Waits for an app under test to become idle."""

from __future__ import annotations

import asyncio
from time import monotonic, process_time
from typing import Any

import pytest
import textual.app
import textual.pilot
from textual._compositor import Compositor

SOON = 0.06
"""Timers due within this many seconds, such as those for drawing, are waited for."""

MOST = 5
"""The most timers to wait for, since some repeat forever."""


class Clock:
    """The time of the event loop and of Textual's timers.  It jumps where a test would sleep."""

    def __init__(self) -> None:
        self.skipped = 0.0

    def __call__(self) -> float:
        return monotonic() + self.skipped


clock = Clock()


async def idle(min_sleep: float = 0, max_sleep: float = 1.0) -> None:
    """Wait until the event loop is idle, for at most `max_sleep` seconds of CPU time.

    Replaces Textual's function, which measures CPU use: on a busy machine it mistakes a descheduled
    process for an idle one, and on an idle machine it sleeps needlessly.
    """
    loop = asyncio.get_running_loop()
    ready = vars(loop)["_ready"]  # the pending callbacks
    begun, waited = process_time(), 0
    while process_time() - begun < max_sleep:
        await asyncio.sleep(0)  # let the other ready tasks run
        if ready:
            continue
        pause = _next_timer(loop)
        if pause > SOON or waited == MOST:
            break
        clock.skipped += pause
        waited += 1


def be_patient(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make pilots wait after each key until the app is idle, however busy the machine is."""
    for module in (textual.app, textual.pilot):
        monkeypatch.setattr(module, "wait_for_idle", idle)
    monkeypatch.setattr(asyncio.BaseEventLoop, "time", clock)
    monkeypatch.setattr("textual._time.get_time", clock)


def paint_on_demand(monkeypatch: pytest.MonkeyPatch) -> None:
    """Skip drawing frames; the screen is rendered only when a test reads it."""
    monkeypatch.setattr(Compositor, "render_update", _forget)


def _forget(compositor: Compositor, full: bool = False, **how: Any) -> Any:
    if full:  # a screenshot
        return _render(compositor, full, **how)
    compositor._dirty_regions.clear()
    return None


_render = Compositor.render_update


def _next_timer(loop: Any) -> float:
    """Return the seconds until the next timer fires."""
    due = (timer.when() for timer in loop._scheduled if not timer.cancelled())
    return max(0, min(due, default=float("inf")) - loop.time())
