"""A real program on the screen."""

import os
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from playground import consent
from playground.maelstrom import reactions
from tests.maelstrom.programs import ASKS_FOR_A_TIMESTAMP, EXAMPLES, counts, echo_program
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
        assert re.search(r"log +▸has \[1\]", d.text()) and "gossip message 1" in d.text()
        before = counts(d.session)
        await d.press("down", "down", "f", "escape", "u")
        assert not re.search(r"log +▸?has", d.text())
        assert counts(d.session) == before
        for line in ("redo", "drop gossip n0>n1", "finish"):
            await d.command(line)
        assert [broken.property for broken in d.session.state.broken] == ["converged"]


@on_screen
async def test_a_program_plays_on_the_stage_and_in_the_details() -> None:
    async with playing(BUGGY) as d:
        assert "c0 → n0" in d.pane("stage") and "n0 runs a program" in d.pane("stage")
        await d.press("enter")
        await d.press("right", "enter")
        assert d.session.last().dst == "n2"
        await d.click("n2", nth=1, times=2)
        assert "n2 at event 3" in d.text() and "log, newest first" in d.text()
        await d.press("escape", "tab")
        assert "n0 > n1" in d.pane("queue")


@on_screen
async def test_a_programs_message_is_forged_on_the_sheet() -> None:
    async with playing(BUGGY) as d:
        await d.press("enter", "f")
        assert d.where == "ForgeSheet" and "gossip" in d.text()
        await d.press("enter")
        assert d.log()[-1].startswith("forge gossip ") and "☠" in d.pane("stage")


@on_screen
async def test_a_service_gets_a_card_and_a_lane_when_it_is_first_used(tmp_path: Path) -> None:
    program = echo_program(ASKS_FOR_A_TIMESTAMP, str(tmp_path / "node.py"))
    async with playing(f"node:echo:{program}") as d:
        assert "lin-tso" not in d.text()
        await d.command("finish")
        assert "service" in d.pane("stage") and "─ lin-tso ─" in d.pane("stage")
        await d.command("goto 1")
        await d.press("3")
        assert "service" not in d.pane("stage") and "lin-" in d.pane("diagram")


@pytest.mark.slow
@on_screen
async def test_fuzzing_continues_from_the_present_state() -> None:
    async with playing(BUGGY) as d:
        await d.press("enter")
        await d.command("fuzz")
        await d.until(lambda: d.where == "PickScreen")
        assert "converged is violated" in d.text()
