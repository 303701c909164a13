"""Jump mode: letters over the panes."""

from pathlib import Path

from playground.tui.dialogs.jump import Jump
from tests.tui.driver import Driver, on_screen, playing


def letters(d: Driver) -> dict[str, str]:
    """Return the jump letters by action."""
    screen = d.app.screen
    assert isinstance(screen, Jump)
    return {goal.action: key for key, goal in screen._targets.items()}


def letter(d: Driver, action: str) -> str:
    return letters(d)[action]


@on_screen
async def test_a_letter_leads_to_every_pane() -> None:
    async with playing(size=(200, 60), details=True) as d:
        for name in ("diagram", "effect", "queue", "story"):
            await d.press("ctrl+o")
            await d.press(letter(d, f"panel('{name}')"))
            assert d.focus == name
        await d.press("escape", "l", "2", "ctrl+o")
        await d.press(letter(d, "panel('log')"))
        assert d.focus == "log"
        await d.press("ctrl+o")
        await d.press(letter(d, "node('a2')"))
        assert d.focus == "stage" and d.play.selection.node == "a2"
        await d.press("ctrl+o")
        await d.press(letter(d, "properties"))
        assert d.where == "PickScreen"


@on_screen
async def test_jump_letters_cover_no_text() -> None:
    async with playing(until=1) as d:
        before = d.text().splitlines()[:-1]
        await d.press("ctrl+o")
        after = d.text().splitlines()[:-1]
        assert after != before
        pairs = zip("".join(before), "".join(after), strict=True)
        assert {old for old, new in pairs if old != new} <= set(" ─╮▎")


@on_screen
async def test_esc_leaves_and_other_keys_do_nothing() -> None:
    async with playing() as d:
        await d.press("ctrl+o", "space", "tab", "5")
        assert d.where == "Jump" and d.step == 0
        await d.press("escape")
        assert d.where == "Play" and d.focus == "stage"


@on_screen
async def test_on_a_small_screen_letters_lead_to_the_cards() -> None:
    async with playing(size=(80, 24)) as d:
        await d.press("ctrl+o")
        await d.press(letter(d, "node('a3')"))
        assert d.play.selection.node == "a3"


@on_screen
async def test_a_click_leads_to_what_is_under_it_and_another_size_ends_it() -> None:
    async with playing() as d:
        await d.press("ctrl+o")
        await d.pilot.click(offset=(60, 35))
        await d.pilot.pause()
        assert d.focus == "picture"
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
        async with playing(str(scenario), (160, 70)) as d:
            await d.press("ctrl+o")
            await d.press(letter(d, "node('p40')"))
            assert d.play.selection.node == "p40"
            await d.press("ctrl+o")
            await d.press(letter(d, "panel('story')"))
            assert d.focus == "story"

    jump()
