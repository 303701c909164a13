"""Jump mode: letters over the panes."""

from __future__ import annotations

from pathlib import Path

from playground.tui.dialogs.jump import Jump
from playground.tui.widgets.nodes import Nodes
from tests.tui.driver import Driver, on_screen, playing


def letters(d: Driver) -> dict[str, str]:
    """Return the jump letters by action."""
    screen = d.app.screen
    assert isinstance(screen, Jump)
    return {goal.action: key for key, goal in screen._goals.items()}


def letter(d: Driver, action: str) -> str:
    return letters(d)[action]


def focused(d: Driver) -> str:
    return (d.app.focused and d.app.focused.id) or ""


@on_screen
async def test_a_letter_leads_to_every_pane() -> None:
    async with playing(size=(200, 60)) as d:
        for name in ("story", "diagram", "effect", "log", "queue"):
            await d.press("ctrl+o")
            await d.press(letter(d, f"panel('{name}')"))
            assert focused(d) == name
        await d.press("ctrl+o")
        await d.press(letter(d, "node(3)"))
        assert focused(d) == "nodes" and d.play.query_one(Nodes).pid == "a2"
        await d.press("ctrl+o")
        await d.press(letter(d, "properties"))
        assert d.where == "PickScreen"


@on_screen
async def test_jump_letters_are_on_frames_and_cover_no_text() -> None:
    async with playing() as d:
        before = d.text()
        await d.press("ctrl+o")
        after = d.text()
        assert f" {letter(d, 'node(0)')} ╮╭ p2 proposer" in after
        framed = [i for i, told in enumerate(after.splitlines()[:-3]) if i > 2 and "╭" not in told]
        assert all(after.splitlines()[i] == before.splitlines()[i] for i in framed)


@on_screen
async def test_esc_leaves_and_other_keys_do_nothing() -> None:
    async with playing() as d:
        await d.press("ctrl+o", "space", "tab", "5")
        assert d.where == "Jump" and d.step == 0
        await d.press("escape")
        assert d.where == "Play" and focused(d) == "queue"


@on_screen
async def test_on_a_small_screen_letters_lead_to_the_tabs() -> None:
    async with playing(size=(80, 24)) as d:
        await d.press("ctrl+o")
        await d.press(letter(d, "panel('nodes')"))
        assert "p1 proposer" in d.text()
        await d.press("ctrl+o")
        await d.press(letter(d, "node(4)"))
        assert d.play.query_one(Nodes).pid == "a3"


@on_screen
async def test_a_click_leads_to_what_is_under_it_and_another_size_ends_it() -> None:
    async with playing() as d:
        await d.press("ctrl+o")
        await d.pilot.click(offset=(60, 35))
        await d.pilot.pause()
        assert focused(d) == "diagram"
        await d.press("ctrl+o")
        await d.pilot.resize_terminal(100, 32)
        await d.pilot.pause()
        assert d.where == "Play"


def test_every_part_has_a_letter_also_with_forty_nodes(tmp_path: Path) -> None:
    scenario = tmp_path / "forty.toml"
    scenario.write_text(
        'title = "Forty"\nprotocol = "synchronous/flood_set"\n[setup]\nn = 40\nf = 1\n',
        encoding="utf-8",
    )

    @on_screen
    async def jump() -> None:
        async with playing(str(scenario), (160, 60)) as d:
            await d.press("ctrl+o")
            await d.press(letter(d, "node(39)"))
            assert d.play.query_one(Nodes).pid == "p40"
            await d.press("ctrl+o")
            await d.press(letter(d, "panel('diagram')"))
            assert focused(d) == "diagram"

    jump()
