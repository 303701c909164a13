"""The play screen's command line: errors, completion, history and pasting."""

import os

from textual.events import Paste

from playground.session.journal.command_history import load_lines, path
from tests.tui.driver import on_screen, playing


@on_screen
async def test_an_invalid_command_stays_open_for_correction() -> None:
    async with playing() as d:
        await d.press("colon")
        await d.type("delivr m7")
        await d.press("enter")
        assert "did you mean deliver?" in d.notices()
        assert "delivr m7" in d.text()
        await d.press("escape", "space")
        assert d.step == 7


@on_screen
async def test_an_incomplete_command_gets_a_suggestion_for_this_protocol() -> None:
    async with playing("commit/two_phase_commit") as d:
        for said, more in (("fire c", "VoteTimeout"), ("deliver Prepare", "c>p1")):
            assert d.play.gestures.execute(said) == f"{said!r} is incomplete; try '{said} {more}'"


@on_screen
async def test_a_line_is_completed_and_remembered() -> None:
    async with playing() as d:
        await d.press("space", "colon")
        await d.type("deliver m")
        await d.pilot.pause(0.05)
        await d.press("tab", "enter")
        assert d.log()[-1] == "deliver m7"
        await d.press("colon", "up")
        assert "deliver m7" in d.text().splitlines()[-2]


@on_screen
async def test_an_unfinished_command_survives_browsing_the_history() -> None:
    async with playing() as d:
        await d.command("crash a1")
        await d.press("colon")
        await d.type("recover")
        await d.press("up")
        assert "crash a1" in d.text().splitlines()[-2]
        await d.press("down")
        assert "recover" in d.text().splitlines()[-2]


@on_screen
async def test_completions_appear_below_the_command_line() -> None:
    async with playing() as d:
        await d.press("space", "colon")
        assert "esc closes" in d.text().splitlines()[-1]
        await d.type("drop A")
        assert d.text().splitlines()[-1].startswith(" tab drop Accept p1>a1 · drop Accept p1>* ·")


@on_screen
async def test_the_next_session_remembers_what_was_typed() -> None:
    async with playing() as d:
        await d.command("run fifo 2")
        await d.command("crash a1")
    async with playing("consensus/paxos") as d:
        await d.press("colon", "up", "up", "enter")
        assert d.log()[-1] == "run fifo 2"
    assert load_lines() == ["crash a1", "run fifo 2"]
    assert os.name == "nt" or path().stat().st_mode & 0o077 == 0


@on_screen
async def test_the_name_of_an_action_can_be_typed() -> None:
    async with playing() as d:
        await d.command("next")
        assert d.step == 7
        await d.command("help")
        assert "The selected message" in d.text()


@on_screen
async def test_pasted_commands_run_in_order_and_are_undone_together() -> None:
    async with playing() as d:
        await d.press("space", "colon")
        there = d.step
        d.app.post_message(
            Paste('  hold m7\n\n> drop m8\ndo = ["nonsense", "ask p1 Propose value=\\"x y\\""]\n')
        )
        await d.until(lambda: d.step == there + 3)
        assert d.log()[-3:] == ["hold m7", "drop m8", 'ask p1 Propose value="x y"']
        assert "unknown command 'nonsense'" in d.notices() and d.highlighted
        await d.press("U")
        assert d.step == there
        d.play.gestures.act("redo 3")
        d.play.gestures.commands.undo_command()  # still one command after a redo
        assert d.step == there


@on_screen
async def test_pasted_commands_may_undo_or_start_a_long_run() -> None:
    async with playing("detectors/heartbeat") as d:
        await d.press("space", "space", "colon")
        d.app.post_message(Paste("undo\nundo"))
        await d.until(lambda: d.step == 0)
        assert "event 0" in d.text().splitlines()[0]
        await d.press("colon")
        d.app.post_message(Paste("seed 7 random 1000000\ncrash p1"))
        await d.until(lambda: d.where == "LongRunScreen")
        assert "2 commands" in d.text()
        await d.press("escape")
        await d.until(lambda: d.where == "Play")
        assert d.log()[-1] == f"seed 7 random {d.step}" and f"event {d.step}" in d.text()


@on_screen
async def test_text_pasted_into_any_pane_goes_to_the_command_line() -> None:
    async with playing() as d:
        await d.press("space", "3")
        d.app.post_message(Paste(" \n"))
        d.app.post_message(Paste(":drop m8\n"))
        await d.until(lambda: ":drop m8" in d.text().splitlines()[-2])
        assert d.step == 7
        await d.press("enter")
        assert d.log()[-1] == "drop m8" and d.app.focused is d.play.query_one("#diagram")
        d.app.post_message(Paste(":drop m9\n:crash a1\n"))
        await d.until(lambda: d.step == 10)
        assert d.log()[-2:] == ["drop m9", "crash a1"]


@on_screen
async def test_a_single_pasted_command_can_be_edited_before_it_runs() -> None:
    async with playing() as d:
        await d.press("space", "colon")
        d.app.post_message(Paste("drop m8\n"))
        await d.until(lambda: "drop m8" in d.text().splitlines()[-2])
        assert d.step == 7
