"""A real program on the screen."""

from __future__ import annotations

import os
from collections.abc import Iterator

import pytest

from playground import consent
from playground.maelstrom import reactions
from tests.maelstrom.conftest import EXAMPLES, counts
from tests.tui.driver import on_screen, playing

pytestmark = pytest.mark.skipif(os.name != "posix", reason="programs need Linux or macOS")

BUGGY = f"node:broadcast:{EXAMPLES / 'broadcast_no_retry.py'}"


@pytest.fixture(autouse=True)
def allowed() -> Iterator[None]:
    with consent.set_policy(everything=True):
        yield
    reactions.stop_all()


@on_screen
async def test_a_node_shows_its_log_and_looking_around_starts_no_process() -> None:
    async with playing(BUGGY) as d:
        await d.press("enter")
        assert "has [1]" in d.text() and "gossip message 1" in d.text()
        before = counts(d.session)
        await d.press("down", "down", "f", "escape", "u")
        assert "has [1]" not in d.text()
        assert counts(d.session) == before
        for line in ("redo", "drop gossip n0>n1", "finish"):
            await d.command(line)
        assert [broken.property for broken in d.session.state.broken] == ["converged"]


@pytest.mark.slow
@on_screen
async def test_fuzzing_continues_from_the_present_state() -> None:
    async with playing(BUGGY) as d:
        await d.press("enter")
        await d.command("fuzz")
        await d.until(lambda: d.where == "PickScreen")
        assert "converged is violated" in d.text()
