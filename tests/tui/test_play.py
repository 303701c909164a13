"""The play screen, driven by keys, mouse and palette."""

import os
import re
from pathlib import Path

import pytest

from playground.catalog import scenario
from playground.player.actions import PLAY_ACTIONS
from playground.player.open_session import OpenSession
from playground.session.playback.playback import Playback
from playground.session.verdicts import Status
from playground.tui.screens.play import Play
from playground.tui.widgets.prose import Log
from playground.tui.widgets.queue import Queue
from tests.tui.driver import DUEL, on_screen, playing

# ---- a whole session: duel, undo, forge, save, replay


@on_screen
async def test_a_duel_is_played_undone_broken_by_a_forgery_and_saved(home: Path) -> None:
    async with playing() as d:
        while d.play.opened.scripted:
            d.play.gestures.script.action_next()
        words: dict[str, Status] = d.session.verdicts()
        assert (words["agreement"], words["chosen"]) == ("holds", "livelock")
        before = d.step
        await d.command("undo 10")
        assert d.step == before - 10
        for line in (
            "forge Accept p1>a1,a2 n=(90,p1) value=A",
            "deliver Accept p1>a1,a2 n=(90,p1)",
            "forge Accept p2>a1,a2 n=(91,p2) value=B",
            "deliver Accept p2>a1,a2 n=(91,p2)",
        ):
            assert d.play.gestures.execute(line) is None
        await d.pilot.pause()
        assert "Agreement is violated" in d.text()
        d.play.verdicts.finish()
        await d.pilot.pause()
        assert "Not a bug: the model excludes forged Accept" in d.text()
        await d.command("save broken")
        final = d.session.state
    saved = Playback(scenario.load(home / "broken.toml"))
    assert all(e.ok for played in saved.play() for e in played.expectations)
    assert all(e.ok for e in saved.end())
    assert saved.session.world == final.world


# ---- messages


@on_screen
async def test_enter_delivers_the_highlighted_message_and_the_next_is_highlighted() -> None:
    async with playing() as d:
        await d.press("space")  # p1's commands are on their way
        assert d.highlighted == "m7"
        await d.press("right", "enter")
        assert d.log()[-1] == "deliver m8"
        assert d.highlighted == "m9"
        assert "accepted ▸(1,p1) A" in d.text()


@on_screen
async def test_messages_are_dropped_duplicated_and_held_by_key() -> None:
    async with playing() as d:
        await d.press("space", "x", "d", "h")
        assert d.log()[-3:] == ["drop m7", "duplicate m8", "hold m8"] and d.highlighted == "m9"
        await d.press("k")
        assert "‖ Accept" in d.text() and "‶ Accept" in d.text() and "(held)" in d.text()
        await d.press("tab")
        assert "‖ held" in d.text() and " ‶ copy of m8 " in d.text()
        await d.press("enter")
        assert "m8 is held" in d.text() or "it is held" in d.text()
        await d.press("h")
        assert d.log()[-1] == "release m8"


@on_screen
async def test_a_delivery_is_previewed() -> None:
    async with playing(details=True) as d:
        await d.press("space")
        text = d.text()
        assert "what m7 would do · a1 · Acceptor.accept" in text
        assert "→ sends Accepted (1,p1) A to p1" in text
        assert "▸     self.accepted = (n, value)" in d.text()


@on_screen
async def test_the_preview_shows_where_its_message_comes_from() -> None:
    async with playing(details=True) as d:
        await d.press("space", "space", "d", "end")
        assert "copy of m7 · sent at event 9" in d.text()
        await d.press("home")
        assert "sent at event 6" in d.text() and "copy of m7 · " not in d.text()


@on_screen
async def test_an_undeliverable_message_stays_with_its_reason() -> None:
    async with playing(details=True) as d:
        await d.press("space")
        await d.command("crash a1")
        await d.press("end")
        text = d.text()
        assert re.search(r"Accept \(1,p1\) A +✖ a1 is down", text)
        assert "cannot be delivered: a1 is down since event 8" in d.prose("effect")
        assert "a1 ✖ crashed" in text
        await d.press("tab")
        assert "⊘ Accept (1,p1) A" in d.text() and "It cannot arrive: a1 is down." in d.text()
        await d.press("enter")
        assert "cannot reach a1, which is down" in d.notices()


# ---- everything can be undone


GESTURES = [
    "deliver m7", "drop m7", "duplicate m7", "hold m7", "edit m7 value=Z", "replay m1",
    "forge Promise a1>p2 n=(1,p2) accepted=-", "ask p2 Propose value=B", "fire p1 Retry",
    "crash a1", "crash p1 after=1", "cut {p1,a1} | {a2,a3,p2}", "cut p1>a2", "step",
    "run fifo 5", "seed 7 random 9", "finish", "corrupt a3",
]  # fmt: skip


@on_screen
async def test_every_gesture_echoes_its_command_and_can_be_undone() -> None:
    async with playing() as d:
        d.play.gestures.script.action_next()
        start = d.session.state
        for line in GESTURES:
            assert d.play.gestures.execute(line) is None, line
            assert d.log()[-1].replace(" ", "") == line.replace(" ", "")
            assert d.step > start.step
            d.play.gestures.times.action_undo_all()
            assert d.session.state == start, line
            d.play.gestures.act(f"redo {d.session.history.branch.tip - start.step}")
            d.play.gestures.act(f"undo {d.step - start.step}")
            await d.pilot.pause()


@on_screen
async def test_undo_goes_back_one_step_and_backspace_one_command() -> None:
    async with playing() as d:
        await d.press("space")
        assert d.step == 7
        await d.press("u", "u")
        assert d.step == 5
        await d.press("ctrl+r")
        assert d.step == 6
        await d.press("backspace")
        assert d.step == 0
        assert " · 0 of 11" in d.text()


# ---- forms


@pytest.mark.parametrize(
    ("keys", "command"),
    [
        (("a", "enter"), "ask p2 Propose value=B"),
        (("t", "enter"), "fire p1 Retry"),
        (("c", "enter"), "crash a1"),
        (("c", "down", "1", "enter"), "crash a1 after=1"),
        (("p", "enter"), "cut {a1} | {p1,p2,a2,a3}"),
        (("y", "enter"), "replay m6"),
        (("z", "enter"), "seed 1 random 20"),
        (("b", "enter"), "bookmark event7"),
        (("g", "enter"), "goto 0"),
    ],
    ids=lambda x: x[0] if isinstance(x, tuple) else None,
)
@on_screen
async def test_forms_come_up_filled_in(keys: tuple[str, ...], command: str) -> None:
    async with playing() as d:
        d.play.gestures.script.action_next()
        await d.press(*keys)
        assert d.log()[-1] == command


@on_screen
async def test_an_impossible_action_shows_a_notification() -> None:
    async with playing() as d:
        await d.press("v", "P", "enter")
        notices = d.notices()
        assert "no node is down" in notices
        assert "no link is cut" in notices
        assert "waiting for the script" in d.pane("stage")
        assert d.step == 0


# ---- script


@on_screen
async def test_a_question_is_answered_before_the_script_goes_on() -> None:
    async with playing() as d:
        await d.press("space", "space", "space")
        assert "? Which value can still be chosen?" in d.text()
        assert "✓ either" not in d.text()
        done = d.play.opened.playback.position if d.play.opened.playback else 0
        await d.press("space")
        assert "✓ either" in d.text()
        assert d.play.opened.playback and d.play.opened.playback.position == done


@on_screen
async def test_a_script_step_that_fails_names_its_location(tmp_path) -> None:
    path = tmp_path / "mine.toml"
    path.write_text(
        'title = "Mine"\nprotocol = "paxos"\n'
        '[[step]]\nsay = "It fails."\ndo = ["crash p1", "ask p1 Propose value=A"]\n'
    )
    async with playing(str(path)) as d:
        await d.press("space")
        assert "mine.toml:5:" in d.notices() and "p1 is down" in d.notices()


@on_screen
async def test_one_key_returns_to_the_script_after_an_undo_or_a_detour() -> None:
    async with playing() as d:
        await d.press("space", "u", "space")
        assert d.step == 7 and " · 1 of 11" in d.text()
        assert "ballot   ▸(1,p1)" in d.text()  # as if none of its steps had been undone
        await d.press("x", "s")
        assert "1 of 11 · off script" in d.text() and "B returns" in d.text()
        await d.press("B")
        assert d.step == 7 and "B returns" not in d.text()


@on_screen
async def test_a_protocol_without_script_begins_with_its_workload() -> None:
    async with playing("consensus/paxos") as d:
        assert d.log() == ["ask p1 Propose value=A"]
        await d.press("space")
        assert d.log()[-1] == "run live 1"


# ---- running


@on_screen
async def test_it_runs_until_it_is_paused() -> None:
    async with playing("consensus/paxos") as d:
        await d.press("plus", "plus", "r")
        await d.until(lambda: d.step > 2)
        assert "events/s" in d.text()
        await d.press("r")
        step = d.step
        assert step > 2
        await d.pilot.pause(0.2)
        assert d.step == step and "events/s" not in d.text()
        for key in ("u", "space"):  # both keys pause the run
            await d.press("r", key)
            assert "events/s" not in d.text()


@on_screen
async def test_an_idle_run_continues_after_the_next_request() -> None:
    async with playing("broadcast/best_effort_broadcast") as d:
        await d.press("plus", "plus", "plus", "r")
        await d.run_until(lambda: "▶ idle" in d.text())
        step = d.step
        d.play.gestures.act("ask p1 Broadcast m=z")
        await d.until(lambda: d.step == step + 3)
        assert not d.play.opened.session.state.flights


# ---- the display


@on_screen
async def test_a_bug_is_called_a_bug() -> None:
    async with playing("consensus/px_no_log") as d:
        while d.play.opened.scripted:
            d.play.gestures.script.action_next()
        await d.pilot.pause()
        assert "Agreement is violated at event" in d.text()
        assert "BUG: the property's assumptions held" in d.text()
        agreement = next(b.step for b in d.session.state.broken if b.property == "agreement")
        await d.press("o", "enter")  # go to the first violation
        assert d.step == agreement


@on_screen
async def test_a_click_on_the_verdicts_opens_their_page_with_violations_first() -> None:
    async with playing(details=True) as d:
        await d.pilot.click("#verdicts", offset=(115, 0))
        assert d.where == "PickScreen" and "✓ holds    Agreement" in d.text()
        await d.press("escape", "space", "space")
        for line in ("forge Accept p2>a1,a2 n=(9,p2) value=X", "deliver Accept p2>*"):
            await d.command(line)
        await d.press("o", "enter")
        assert d.where == "Play" and d.log()[-1].startswith("goto ")


@on_screen
async def test_slow_verdicts_appear_automatically() -> None:
    async with playing() as d:
        while d.play.opened.scripted:
            d.play.gestures.script.action_next()
        await d.until(lambda: "↻ Livelock while p1 and p2 keep sending Prepare: " in d.text())


@on_screen
async def test_the_diagram_travels() -> None:
    async with playing() as d:
        await d.press("space", "3", "up", "up", "enter")
        assert d.step == 5
        assert "event 5 of 7" in d.text()
        assert d.log()[-1] == "goto 5"


@on_screen
async def test_everything_about_a_node_is_a_key_away() -> None:
    async with playing() as d:
        await d.press("1", "right", "right", "enter")
        assert "a1 at event 0" in d.text() and "(a1,a2,a3)" in d.text()


@on_screen
async def test_a_click_highlights_and_two_deliver() -> None:
    async with playing(details=True) as d:
        await d.press("space")
        queue = d.play.query_one(Queue)
        await d.pilot.click(queue, offset=(6, 3))
        assert d.highlighted == "m8"
        await d.pilot.double_click(queue, offset=(6, 3))
        await d.pilot.pause()
        assert d.log()[-1] == "deliver m8"


@on_screen
async def test_the_keys_below_can_be_clicked() -> None:
    async with playing() as d:
        await d.pilot.click("#keys", offset=(2, 0))
        await d.pilot.pause()
        assert d.step == 7


@on_screen
async def test_a_right_click_offers_what_can_be_done_to_a_message() -> None:
    async with playing(details=True) as d:
        await d.press("space")
        await d.pilot.click(Queue, offset=(6, 2), button=3)
        await d.pilot.pause()
        assert "Put a second copy of the message in flight." in d.text()
        await d.press("down", "enter")
        await d.pilot.pause()
        assert d.log()[-1] == "drop m7"


@on_screen
async def test_the_palette_finds_actions_and_commands() -> None:
    async with playing() as d:
        await d.press("space", "ctrl+p")
        await d.type("crash a2")
        await d.until(lambda: d.text().count("crash a2") > 1)
        await d.app.workers.wait_for_complete()
        await d.press("enter")
        await d.pilot.pause()
        assert d.log()[-1] == "crash a2"


def test_every_action_is_in_the_registry_once() -> None:
    keys = [key for action in PLAY_ACTIONS for key in action.keys.split(",")]
    assert len(keys) == len(set(keys))
    assert len({a.id for a in PLAY_ACTIONS}) == len(PLAY_ACTIONS)
    play = Play(OpenSession.open(DUEL))
    methods = {a.id.partition("(")[0] for a in PLAY_ACTIONS if "." not in a.id}
    owners = play, play.view_actions, *play.gestures.parts
    for name in methods:
        assert any(hasattr(owner, f"action_{name}") for owner in owners), name


@on_screen
async def test_a_click_selects_a_node_and_faults_mean_it() -> None:
    async with playing() as d:
        await d.click("a2 acceptor")
        assert "No message is on the way to it." in d.text()
        await d.press("c", "enter")
        assert d.log()[-1] == "crash a2"


@on_screen
async def test_the_log_opens_at_its_end() -> None:
    async with playing() as d:
        await d.press("space", *["s"] * 12, "l")
        log = d.play.query_one(Log)
        assert log.scroll_offset.y == log.max_scroll_y > 0
        await d.pilot.resize_terminal(120, 38)
        await d.pilot.pause()
        assert log.scroll_offset.y == log.max_scroll_y


@on_screen
async def test_an_empty_queue_leaves_the_next_step_to_the_script() -> None:
    async with playing("detectors/fd_partition", details=True) as d:
        await d.press("space")
        assert "waiting for the script" in d.prose("effect") and "enter" not in d.pane("keys")


@on_screen
async def test_an_invalid_file_name_is_reported(home: Path) -> None:
    (home / "taken.toml").mkdir()
    (home / "file").touch()
    async with playing() as d:
        await d.press("space")
        names = {
            ".": ". is not a valid file name",
            "/": "/ is not a valid file name",
            "x/..": "x/.. is not a valid file name",
            "~nobody_at_all/x": "unknown home folder in ~nobody_at_all/x",
            "taken": "taken.toml can't be written: Is a directory",
            "file/x": f"{Path('file/x.toml')} can't be written: Not a directory",
            "x" * 300: "xxx.toml can't be written: File name too long",
        }
        for name, told in names.items():
            problem = d.play.gestures.execute(f"save {name}") or ""
            if os.name == "nt":  # its reasons have other words
                assert told.partition(": ")[0] in problem
            else:
                assert problem.endswith(told)
            await d.press("w")
            await d.type(name)
            await d.press("enter", "escape")
            assert d.where == "Play"
        await d.command("save two words")
        assert "saved: playground play 'two words.toml'" in d.notices()
    assert sorted(path.name for path in home.glob("*.toml")) == ["taken.toml", "two words.toml"]
