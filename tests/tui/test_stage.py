"""The stage and the details behind it, driven by keys and clicks."""

import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import pytest
from textual import events

from playground.config import Config
from playground.player.open_session import OpenSession
from playground.tui.app import Playground
from tests.tui.clock import clock, run_ready_tasks
from tests.tui.driver import DUEL, Driver, on_screen, playing, starting

SMALL, LARGE = (80, 24), (120, 40)
both_sizes = pytest.mark.parametrize("size", [SMALL, LARGE])


@asynccontextmanager
async def configured(
    name: str = DUEL, size: tuple[int, int] = LARGE, until: int = 2, **config: Any
) -> AsyncIterator[Driver]:
    app = Playground(opened=OpenSession.open(name, until), config=Config(**config))
    async with starting(app, size) as d:
        yield d


@asynccontextmanager
async def ten_nodes() -> AsyncIterator[Driver]:
    """Open Raft with a line for each node, while p1's requests for votes are in flight."""
    app = Playground(opened=OpenSession.open("raft", None, {"n": 10}))
    async with starting(app, SMALL) as d:
        await d.command("fire p1 ElectionTimeout")
        assert d.find("p10 follower")[1] - d.find("p1 candidate")[1] == 9
        yield d


def caption(d: Driver) -> str:
    """Return the two lines that name the selection and say what enter would do."""
    return " ".join(" ".join(d.pane("stage").splitlines()[-2:]).split())


async def click_chip(d: Driver, name: str, acceptor: str, **how: Any) -> None:
    """Click the chip with this name below an acceptor's card."""
    x, top = d.find(f"{acceptor} acceptor")
    rows = enumerate(d.text().splitlines())
    y, row = next((y, row) for y, row in rows if y > top and name in row[x : x + 15])
    await d.click_at(row.index(name, x), y, **how)


# ---- selecting


@both_sizes
@on_screen
async def test_the_arrows_follow_a_broadcast_and_an_inbox_and_enter_delivers(size):
    async with playing(size=size, until=2) as d:
        assert caption(d).startswith("p1 → a1 Accept (1,p1) A")
        assert "a1 would send Accepted to p1 and set accepted to (1,p1) A" in caption(d)
        for key, route in ("right", "p1 → a2"), ("down", "p2 → a2"), ("left", "p2 → a1"):
            await d.press(key)
            assert caption(d).startswith(route)
        assert "4 of 6 in flight" in caption(d) and "set promised to (1,p2)" in caption(d)
        await d.press("enter")
        assert d.log()[-1] == "deliver m10" and "▸(1,p2)" in d.pane("stage")
        await d.press("home")
        assert "a1 refuses" in caption(d)


@both_sizes
@on_screen
async def test_the_arrows_reach_a_node_and_its_timer_and_enter_inspects_or_fires(size):
    async with playing(size=size, until=1) as d:
        await d.press("up")
        assert caption(d) == "a1 acceptor 1 message is on the way to it."
        assert "enter inspect" in d.pane("keys")
        await d.press("enter")
        assert "a1 at event 7" in d.text() and d.step == 7
        await d.press("escape", "left", "left", "down")
        assert caption(d).startswith("p1 ◷ Retry") and "Next, p1 " in caption(d)
        assert "enter fire" in d.pane("keys") and "◷ Retry ▰" in d.pane("stage")
        await d.press("enter")
        assert d.log()[-1] == "fire p1 Retry"
        await d.press("escape", "enter")
        assert d.log()[-1] == "deliver m7"


@on_screen
async def test_keys_that_arrive_together_move_the_selection_one_after_another():
    async with playing(until=2) as d:
        for key in ("right", "down", "right", "enter"):
            d.app.post_message(events.Key(key, None))
        await d.until(lambda: d.step == 9)
        assert d.log()[-1] == "deliver m12"


@on_screen
async def test_node_keys_act_on_the_selected_node_or_else_on_the_receiver():
    async with playing(until=1) as d:
        await d.press("right", "c", "enter")
        assert d.log()[-1] == "crash a2"
        await d.click("p2 proposer")
        await d.press("c", "enter")
        assert d.log()[-1] == "crash p2"


@both_sizes
@on_screen
async def test_a_click_selects_and_a_double_click_delivers_inspects_or_fires(size):
    async with playing(size=size, until=2) as d:
        await click_chip(d, "Prepare", "a2")
        assert d.highlighted == "m11" and d.step == 8
        await click_chip(d, "Prepare", "a3", times=2)
        assert d.log()[-1] == "deliver m12"
        await d.click("a3 acceptor", times=2)
        assert "a3 at event 9" in d.text()
    async with playing("paxos", size) as d:  # a lesson's low cards have no row for a timer
        await d.click("◷ Retry")
        assert caption(d).startswith("p1 ◷ Retry") and d.step == 1
        await d.click("◷ Retry", times=2)
        assert d.log()[-1] == "fire p1 Retry"


@on_screen
async def test_chips_are_marked_by_ctrl_and_a_click_and_have_a_context_menu():
    async with playing(until=2) as d:
        for pid in ("a1", "a3"):
            await click_chip(d, "Prepare", pid, control=True)
        assert d.pane("stage").count("* Prepare") == 2 and "2 marked" in caption(d)
        await d.press("x")
        assert d.log()[-2:] == ["drop m10", "drop m12"]
        await click_chip(d, "Prepare", "a2", button=3)
        await d.click("Put a second copy")
        assert d.log()[-1] == "duplicate m11"


@on_screen
async def test_the_arrows_select_in_the_layout_with_a_line_for_each_node():
    async with ten_nodes() as d:
        await d.press("down", "down")
        assert caption(d).startswith("p1 → p4 RequestVote")
        await d.press("1", "right")
        assert caption(d).startswith("p4 ◷ ElectionTimeout")
        assert "◷ Election" in d.text().splitlines()[d.find("p4 follower")[1]]
        await d.press("enter")
        assert d.log()[-1] == "fire p4 ElectionTimeout"
        await d.press("escape", "1", "down", "enter")
        assert "p5 at event" in d.text()
        await d.press("escape", "right", "right", "enter")
        assert d.log()[-1] == "deliver m4" and d.session.last().dst == "p5"


@on_screen
async def test_clicks_select_in_the_layout_with_a_line_for_each_node():
    async with ten_nodes() as d:
        await d.click("p1: RequestVote", nth=5, times=2)
        assert d.session.last().dst == "p7" and "p7: Vote" in d.pane("stage")
        await d.click("p9 follower")
        assert caption(d).startswith("p9 ")
        await d.click("p9 follower", times=2)
        assert "p9 at event" in d.text()


# ---- the details


@both_sizes
@on_screen
async def test_tab_shows_the_details_and_keeps_the_selection(size):
    details = "▸ m8 ", "Acceptor.accept", "if n >= self.promised", "■", "Value chosen", "valence"
    async with playing(size=size, until=2) as d:
        await d.press("right")
        assert not any(part in d.text() for part in details)
        await d.press("tab")
        assert all(part in d.text() for part in details) and d.focus == "queue"
        await d.press("down", "tab")
        assert not any(part in d.text() for part in details) and caption(d).startswith("p1 → a3")


@on_screen
async def test_the_details_stay_open_until_the_app_ends():
    async with playing("paxos") as d:
        assert not d.pane("queue")
        await d.press("tab")
        await d.command("setup acceptors=5")
        await d.until(lambda: "acceptors=5" in d.text())
        assert d.pane("queue")
    async with playing("paxos") as d:
        assert not d.pane("queue") and d.focus == "stage"


@pytest.mark.parametrize(("name", "is_open"), [("raft", True), ("tutorial", False)])
@on_screen
async def test_the_config_opens_the_details_but_not_in_the_tutorial(name, is_open):
    app = Playground(opened=OpenSession.open(name, None), config=Config(details=True))
    async with starting(app) as d:
        assert bool(d.pane("queue")) == is_open
        assert d.focus == ("queue" if is_open else "stage")


@pytest.mark.parametrize("keys", ["tab", "2", "l", "tab 1", "tab M", "tab asterisk", "tab G"])
@on_screen
async def test_the_footer_offers_esc_until_the_stage_is_back(keys):
    async with playing("paxos", (80, 24)) as d:
        await d.press(*keys.split())
        for _ in range(2):
            if "esc back" in d.pane("keys"):
                await d.press("escape")
        assert d.focus == "stage" and not d.pane("queue") and "esc" not in d.pane("keys")


@on_screen
async def test_shift_and_tab_cycle_the_focus():
    async with playing(until=1, details=True) as d:
        seen = []
        for _ in d.play.panes.plan:
            await d.press("shift+tab")
            seen.append(d.focus)
        assert {*seen} >= {"stage", "queue", "effect", "diagram"} and d.pane("queue")


@on_screen
async def test_a_filter_opens_the_details_and_the_stage_has_all_messages_again():
    async with playing(until=2) as d:
        await d.press("slash")
        await d.type("prepare")
        await d.press("enter")
        assert "m10" in d.pane("queue") and "m7" not in d.pane("queue")
        await d.press("tab")
        assert "of 6 in flight" in caption(d) and len(d.listed) == 6


# ---- what always shows


@both_sizes
@on_screen
async def test_a_violation_is_announced_and_then_shown(size):
    async with playing("paxos", size) as d:
        assert "✓ safe so far" in d.pane("title") and not d.pane("verdicts")
        await d.command("forge Decide p1>a1 value=X")
        assert "1 assumption broken" in d.pane("title") and "☠ Decide" in d.pane("stage")
        assert "outside the model: forged Decide" in d.pane("verdicts")
        assert "✗ Violates" in caption(d)
        await d.press("enter")
        assert "violated" in d.pane("title") and "is violated at event 3" in d.pane("verdicts")
        await d.press("u", "u")
        assert "✓ safe so far" in d.pane("title") and not d.pane("verdicts")


@both_sizes
@on_screen
async def test_a_blocked_goal_replaces_safe_so_far(size):
    async with playing("two_phase_commit", size) as d:
        for command in ("deliver Prepare *", "crash c", "finish"):
            await d.command(command)
        await d.until(lambda: "blocked" in d.pane("title"))
        assert "⊘ Blocked " in d.pane("verdicts") and "safe so far" not in d.text()


@both_sizes
@on_screen
async def test_requests_stay_visible_in_a_live_run(size):
    async with playing("raft", size) as d:
        await d.press("plus", "plus", "plus", "r")
        await d.run_until(lambda: "Submit B  committed" in d.pane("requests"))
        await d.command("cut {p1} | {p2,p3}")
        await d.command("ask p1 Submit command=X")
        step = d.step
        await d.run_until(lambda: d.step > step + 10)
        assert re.search(r"p1 Submit X +pending", d.pane("requests"))
        assert "p1 leads" in d.pane("picture") and "events/s" in d.pane("title")


# ---- motion


async def send(d: Driver, key: str) -> None:
    """Press a key and handle it, without the pilot's wait for animations."""
    d.app.post_message(events.Key(key, None))
    await run_ready_tasks()


async def watch(d: Driver) -> list[str]:
    """Return the different frames of the stage during the next second."""
    frames, end = [d.pane("stage")], clock.now + 1
    while clock.now < end:
        clock.now += 0.03
        await run_ready_tasks()
        frames.append(d.pane("stage"))
    return [*dict.fromkeys(frames)]


@asynccontextmanager
async def animated(**config: Any) -> AsyncIterator[Driver]:
    """Open Paxos with the animations that the config asks for."""
    app = Playground(opened=OpenSession.open("paxos"), config=Config(**config))
    level = app.animation_level
    async with starting(app) as d:
        app.animation_level = level
        clock.now += 1
        yield d


@on_screen
async def test_a_reply_travels_from_its_sender_to_its_place():
    async with animated() as d:
        await send(d, "enter")
        assert d.step == 2
        rows = (row for frame in await watch(d) for row in frame.splitlines()[:-2])
        columns = [row.index("Promise") for row in rows if "Promise" in row]
        assert columns == sorted(columns, reverse=True) and len(set(columns)) > 2


@on_screen
async def test_a_key_ends_the_motion_and_acts_at_once():
    async with animated() as d:
        await send(d, "enter")
        assert d.pane("stage").count("Promise") == 1  # in the sentence, since its chip is to come
        await send(d, "f12")  # it has no action
        [still] = await watch(d)
        assert still.count("Promise") == 2
        await send(d, "enter")
        await send(d, "x")
        assert d.log()[-2:] == ["deliver m2", "drop m3"]


@on_screen
async def test_the_config_switches_motion_off():
    async with animated(motion=False) as d:
        await send(d, "enter")
        [still] = await watch(d)
        assert still.count("Promise") == 2


# ---- plain terminals


def inverted(d: Driver) -> str:
    """Return the text that is in inverse video."""
    segments = (each for strip in d.app.screen._compositor.render_strips() for each in strip)
    return "".join(text for text, style, _ in segments if style and style.reverse)


@pytest.mark.parametrize(
    ("variable", "config", "marks"),
    [
        ("NO_COLOR", {}, "▶◀"),
        ("", {"theme": "ansi-dark"}, "▶◀"),
        ("", {"ascii": True}, "><"),
        ("PLAYGROUND_ASCII", {}, "><"),
    ],
)
@on_screen
async def test_the_selection_is_visible_without_colours(variable, config, marks, monkeypatch):
    if variable:
        monkeypatch.setenv(variable, "1")
    async with configured(**config) as d:
        await d.press("down")
        assert "Prepare (1,p2)".join(marks) in d.text() and "Prepare (1,p2)" in inverted(d)
        assert d.text().count("[Prepare (1,p2)]") == 2 and "Accept" not in inverted(d)
        await d.press("1")
        assert "a1 acceptor" in inverted(d) and "a2" not in inverted(d)
        await d.click("Retry")
        assert "Retry" in inverted(d)


@on_screen
async def test_a_change_of_theme_adds_and_removes_the_frames():
    async with playing(until=2) as d:
        for theme, framed in ("ansi-dark", True), ("playground-light", False):
            d.app.theme = theme
            await d.pilot.pause()
            assert ("[Prepare (1,p2)]" in d.text()) == framed


@pytest.mark.parametrize(
    ("name", "size", "until"), [(DUEL, LARGE, 3), ("om1_n4_commander", SMALL, 4)]
)
@on_screen
async def test_in_ascii_every_screen_is_ascii(name, size, until):
    async with configured(name, size, until, ascii=True) as d:
        keys = "f escape c enter p enter v escape tab o escape f1 escape colon escape L escape m"
        for key in keys.split():
            await d.press(key)
            assert d.text().isascii(), (key, sorted(c for c in set(d.text()) if not c.isascii()))


@on_screen
async def test_the_sentence_neither_answers_an_open_question_nor_ignores_marks():
    async with playing("ml_expired_write", (80, 24), until=1) as d:
        await d.press("space")
        assert d.play.narrator.open and "If it arrives" not in d.pane("stage")
        await d.press("space")
        assert "If it arrives, p2 refuses" in d.pane("stage")
        await d.press("asterisk")
        assert "If it arrives" not in d.pane("stage") and "the marked message" in d.pane("stage")


@on_screen
async def test_fifty_nodes_that_all_differ_leave_rows_for_other_panes():
    async with starting(Playground(OpenSession.open("ring_lcr", None, {"n": 50}))) as d:
        await d.command("run fifo 10")
        assert "more nodes" in d.pane("stage") and {"picture", "diagram"} & d.play.panes.plan.keys()
