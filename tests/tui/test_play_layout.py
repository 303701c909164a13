"""The screen on small and large terminals, and text that contains markup or escape codes."""

from pathlib import Path

import pytest

from tests.tui.driver import DUEL, on_screen, playing

HOSTILE = r"""
title = "[red]Duel[/red] \u001b[31m \u202e"
protocol = "consensus/paxos"
lesson = "[bold]x[/bold] [@click=app.quit]y[/]"
[setup]
proposers = 2
[[step]]
say = "\u001b]0;owned\u0007 [blink]z[/blink] **bold**"
do = [
  'ask p1 Propose value="[red]A[/red] \u001b[31m"',
  "deliver Prepare p1>*",
  "deliver Promise *>p1",
]
"""


@on_screen
async def test_on_80x24_the_narration_comes_first_and_the_verdict_is_always_visible() -> None:
    async with playing(size=(80, 24), until=None) as d:
        for sight in ("p2's Prepares arrive first", "a3 acceptor", "1 of 6 in flight"):
            assert sight in d.text()
        for key, sight in (
            ("1", "p1 (accept)"),
            ("2", "what m7 would do"),
            ("3", "space-time"),
            ("4", "p2's Prepares arrive first"),
        ):
            await d.press(key)
            assert all(part in d.text() for part in (sight, "✓ safe so far", "event 14", "? help"))


@on_screen
async def test_on_120x40_everything_is_visible_at_once() -> None:
    async with playing() as d:
        await d.press("space")
        text = d.text()
        for sight in (
            "a3 acceptor",
            "in flight",
            "a1 would send",
            " · 1 of 11",
            "ballots",
            " now ─",
        ):
            assert sight in text
        for row in text.splitlines():
            assert len(row) == 120


@on_screen
async def test_l_shows_the_log_where_the_diagram_was() -> None:
    async with playing() as d:
        await d.press("space", "l")
        assert "> deliver Promise *>p1" in d.text() and "space-time" not in d.text()
        await d.press("l")
        assert "space-time" in d.text()


@on_screen
async def test_below_60x16_a_message_replaces_the_screen_until_it_is_enlarged() -> None:
    async with playing(size=(50, 12)) as d:
        assert "50x12 is too small; enlarge the terminal to 60x16." in d.text()
        await d.pilot.resize_terminal(120, 40)
        await d.pilot.pause()
        assert "p1 proposer" in d.text()


@pytest.mark.parametrize("size", [(60, 16), (99, 29), (100, 30), (159, 45), (300, 100)])
@on_screen
async def test_the_screen_works_at_any_size(size: tuple[int, int]) -> None:
    async with playing(size=size) as d:
        for _ in range(3):
            d.play.gestures.script.action_next()
        await d.press("f", "escape", "o", "escape")
        assert "p1" in d.pane("stage") and "either" in d.pane("prompt")


@on_screen
async def test_sixteen_nodes_fit(home: Path) -> None:
    lines = ['title = "Many"', 'protocol = "consensus/paxos"', "[setup]", "acceptors = 14"]
    (home / "many.toml").write_text("\n".join(lines), encoding="utf-8")
    async with playing("many.toml") as d:
        assert all(f" a{n} acceptor" in d.text() for n in range(1, 15))
        await d.command("ask p1 Propose value=A")
        assert "ballot▸(1,p1)" in d.text()
        assert "more nodes" not in d.text()
        await d.pilot.resize_terminal(60, 16)
        await d.press("1")
        assert "a2-a14" in d.text()  # equal nodes share a card


@on_screen
async def test_fifty_nodes_leave_room_for_the_queue_and_on_request_the_diagram(home: Path) -> None:
    lines = ['title = "Many"', 'protocol = "consensus/paxos"', "[setup]", "acceptors = 48"]
    (home / "many.toml").write_text("\n".join(lines), encoding="utf-8")
    async with playing("many.toml", details=True) as d:
        assert d.play.query_one("#queue").size.height >= 7
        await d.press("3")
        assert d.play.query_one("#diagram").size.height >= 7


@on_screen
async def test_markup_and_escape_codes_are_shown_literally(home: Path) -> None:
    (home / "hostile.toml").write_text(HOSTILE, encoding="utf-8")
    async with playing("hostile.toml") as d:
        text = d.text()
        assert "[red]Duel[/red] ␛[31m \\u202e" in text
        await d.press("space")
        text = d.text()
        assert "␛]0;owned␇ [blink]z[/blink] bold" in text
        assert '"[red]A[/red]' in text
        assert "\x1b" not in text and "\x07" not in text
        await d.press("space")
        assert "[bold]x[/bold] [@click=app.quit]y[/]" in d.text()
        await d.press("enter", "o")
        assert "\x1b" not in d.text()


@on_screen
async def test_states_are_not_shown_by_colour_alone() -> None:
    async with playing(DUEL, details=True) as d:
        await d.press("space")
        assert "promises ▸2/2" in d.text()  # changed
        assert "▸ m7" in d.text()  # highlighted
        assert "■" in d.text()  # on disk
        await d.command("crash a1")
        await d.press("tab")
        text = d.text()
        assert "a1 ✖ crashed" in text and "┊" in text  # down


@on_screen
@pytest.mark.parametrize(
    ("scenario", "size", "keys"),
    [
        ("synchronous/om1_n4_commander", (120, 40), ("C traitor", "f forge")),
        ("synchronous/flood_chain", (120, 40), ("c crash", "p partition")),
        ("leases/lease_drift", (80, 24), ("space next",)),
    ],
)
async def test_the_keys_that_a_model_needs_most_are_visible(
    scenario: str, size: tuple[int, int], keys: tuple[str, ...]
) -> None:
    async with playing(scenario, size) as d:
        footer = d.text().splitlines()[-1]
        assert [key for key in keys if key not in footer] == []


@on_screen
async def test_the_focus_survives_resizing() -> None:
    async with playing() as d:
        await d.press("space", "3")
        await d.pilot.resize_terminal(80, 24)
        await d.pilot.pause()
        assert not d.pane("diagram") and d.focus == "queue"  # never a pane that is gone
        await d.press("2")
        for size in ((50, 12), (120, 40), (50, 12), (80, 24)):
            await d.pilot.resize_terminal(*size)
            await d.pilot.pause()
        assert "▸ m7" in d.text() and d.play.query_one("#queue").has_focus
        await d.press("enter")
        assert d.log()[-1] == "deliver m7"


@on_screen
async def test_the_protocol_name_is_omitted_if_it_does_not_fit_in_the_title() -> None:
    async with playing("synchronous/om1_n4_commander", (70, 24), details=True) as d:
        title = d.text().splitlines()[0]
        assert title.startswith(" An equivocating commander · 0 of 11  ")
    async with playing("synchronous/om1_n4_commander", (160, 40), details=True) as d:
        assert " · synchronous/" in d.text().splitlines()[0]


@on_screen
async def test_a_question_is_read_with_all_its_choices_beside_the_preview() -> None:
    async with playing("consensus/omega_heartbeats", details=True) as d:
        await d.press("space", "space")
        playback = d.play.opened.playback
        assert playback is not None
        asked = playback.scenario.step[1].ask
        assert asked is not None and all(
            f"[{n}] {choice}" in d.text() for n, choice in enumerate(asked.choices, 1)
        )
        assert "space shows the answer" in d.text() and "what m1 would do" in d.text()
        await d.press("space", "3", "up")
        assert "─ event 9 ─" in d.text()


@on_screen
async def test_the_end_of_a_round_shows_on_the_cards_and_a_forged_value_has_a_colour() -> None:
    async with playing("om1_n4_commander", until=None) as d:
        await d.command("tick")
        assert "l1 round 2" in d.text()
    async with playing("om1_n3", until=5) as d:
        assert d.play.hues.paint((("RETREAT", ""),)) == (("RETREAT", "hue2"),)
        d.play.verdicts.finish()
        await d.pilot.pause()
        assert "excludes 1 traitor (it allows none here)" in d.text()


@on_screen
async def test_a_truncated_picture_is_shown_in_full_by_its_key() -> None:
    async with playing("px_colo_happy", until=2) as d:
        await d.pilot.resize_terminal(60, 24)
        assert "5 shows all" in d.text()
        await d.press("5")
        assert "status" in d.text() and "5 shows all" not in d.text()
        await d.press("escape")
        assert d.pane("stage")


@on_screen
async def test_the_key_of_the_diagram_brings_it_back_from_behind_the_log() -> None:
    async with playing() as d:
        await d.press("l", "3")
        assert "space-time" in d.text()
