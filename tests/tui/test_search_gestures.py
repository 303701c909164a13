"""Searches from the screen: the child process, the result, and stepping through the trace."""

import asyncio
import gc
import os
import signal
from pathlib import Path
from types import SimpleNamespace

import psutil
import pytest

from playground.cli.scaffold import echo
from playground.text.styled_text import plain_text
from playground.tui.dialogs.pick_screen import PickList
from playground.tui.gestures.valence import IDLE_SECONDS
from playground.tui.widgets.property_bar import PropertyBar
from playground.tui.widgets.prose import Log
from playground.tui.worker import ChildWorker
from tests.systems import posix_only
from tests.tui.driver import Driver, on_screen, playing

with_valence = pytest.mark.usefixtures("valence")

BUG = "consensus/px_decide_on_accept"
LABEL = "Only chosen values are learned"
"""A scenario with a violation 6 steps away."""

LONG = "search time=60 crashes=1 timers=3"
"""A search that takes longer than any test."""


async def answered(d: Driver) -> None:
    await d.until(lambda: d.where == "PickScreen")


def log(d: Driver) -> str:
    return "\n".join(map(plain_text, d.play.query_one(Log)._entries))


@on_screen
async def test_a_violation_is_found_and_walked_step_by_step() -> None:
    async with playing(BUG) as d:
        await d.press("S")
        assert d.where == "FormScreen" and "look for" in d.text()
        await d.press("enter")
        await answered(d)
        assert 'learned" (only_chosen) is violated: a1' in d.text()
        assert "BUG: the property's assumptions held" in d.text()
        assert "Shortest counterexample: 6 events" in d.text()
        await d.press("enter")
        assert d.step == 0 and "breaks-only_chosen · 0 of 6" in d.text()
        for done in range(1, 7):
            await d.press("space")
            assert d.step == done
        assert f'"{LABEL}" is violated at event 6' in d.text()
        assert "breaks-only_chosen" in d.session.history.bookmarks
        assert "ask p1 Propose value=A" in d.log()
        await d.press("u")
        assert d.step == 5 and "breaks-only_chosen · 5 of 6" in d.text()


@on_screen
async def test_a_trace_can_be_stepped_through_in_a_lecture() -> None:
    async with playing(BUG, (90, 30)) as d:
        await d.command("search only_chosen")
        await answered(d)
        await d.press("enter", "L")
        assert "0 of 6" in d.text() and "(only_chosen)" in d.text()
        for done in range(1, 7):
            await d.press("space")
            assert d.step == done and f"{done} of 6" in d.text()
        assert f'"{LABEL}" is violated at event 6' in d.text()
        await d.press("pageup")
        assert d.step == 5 and "5 of 6" in d.text()
        await d.press("escape")
        assert d.play.since == 4 and "breaks-only_chosen · 5 of 6" in d.text()


@on_screen
async def test_any_step_of_a_trace_can_be_chosen_and_the_trace_undone() -> None:
    async with playing(BUG) as d:
        await d.command("search only_chosen")
        await answered(d)
        picks = d.app.screen.query_one(PickList)
        picks.cursor = picks._item_of_line.index(len(picks.items) - 1)
        await d.press("enter")
        assert d.step == 6 and f'"{LABEL}" is violated' in d.text()
        await d.press("U")
        assert d.step == 0


@on_screen
async def test_a_trace_is_a_branch_from_where_the_search_began() -> None:
    async with playing() as d:
        await d.press("space")
        began = d.step
        d.play.gestures.act("way a3.accepted != - and a2.accepted != -")
        await d.play.action_command()  # typing is not interrupted
        await d.until(lambda: "S shows" in d.text())
        assert d.where == "Play"
        await d.press("escape", "x", "x")
        assert d.step == began + 2
        tip = d.session.history.branch
        await d.press("S")
        assert "Possible in 2 events" in d.text()
        await d.press("enter")
        assert d.step == began and d.session.history.branch is not tip
        await d.press("space", "space")
        assert d.session.state.step == began + 2
        assert [n.pid for n in d.session.world.nodes.values() if getattr(n, "accepted", 0)] == [
            "a2",
            "a3",
        ]


@on_screen
async def test_keys_work_during_a_search_and_esc_stops_it_at_once() -> None:
    async with playing() as d:
        await d.press("space")
        await d.command(LONG)
        await d.until(lambda: " queued" in d.text())
        child = d.play.gestures.searching._worker.pid
        assert child is not None
        before = d.step
        await d.press("enter", "x")
        assert d.step == before + 2
        await d.press("escape")
        assert "Search stopped: nothing found in" in d.notices()
        assert " queued" not in d.text()
        await d.until(lambda: not alive(child))
        await d.command("reach chosen")
        await answered(d)


@on_screen
async def test_the_key_that_begins_a_search_stops_it_and_only_one_runs_at_a_time() -> None:
    async with playing() as d:
        await d.press("space")
        await d.command(LONG)
        await d.command("search")
        assert "a search is already running; esc stops it" in d.notices()
        await d.press("escape", "S")
        assert "Search stopped" in d.notices()


@posix_only
@on_screen
async def test_a_killed_search_process_is_reported() -> None:
    async with playing() as d:
        await d.press("space")
        await d.command(LONG)
        await d.until(lambda: " queued" in d.text())
        assert d.play.gestures.searching._worker.pid is not None
        os.kill(d.play.gestures.searching._worker.pid, signal.SIGKILL)
        await d.until(lambda: "lost" in d.notices())
        assert "the search is lost, since its process has ended by signal 9" in d.notices()
        assert "the search is lost" in log(d)
        await d.command("reach chosen")
        await answered(d)


@on_screen
async def test_a_search_without_a_result_reports_its_bounds() -> None:
    async with playing("consensus/paxos") as d:
        await d.command("search crashes=0 recoveries=0 timers=0")
        await answered(d)
        text = d.text()
        assert "Complete: no violation from here with no inputs, no crashes" in text
        assert "Assumed: " in text and "states" in text
        await d.press("enter", "escape")
        assert d.where == "Play" and d.step == 1


@on_screen
async def test_a_blocked_goal_is_reported() -> None:
    async with playing("commit/two_phase_commit") as d:
        for line in ("deliver Prepare *", "crash c"):
            assert d.play.gestures.execute(line) is None
        await d.command("reach decided recoveries=0 crashes=0 timers=1")
        await answered(d)
        assert "Impossible within bounds: decided." in d.text()


@pytest.mark.parametrize(
    ("line", "why"),
    [
        ("search agreemnt", "did you mean agreement?"),
        ("reach agreement", "choose from chosen, decided"),
        ("way", "is not a valid condition"),
        ("way p1.fase == done", "did you mean phase?"),
        ("show off", "choose from duel, split_votes"),
        ("search crashes=any", "crashes should be a number"),
        ("search time=soon", "time should be a number or any"),
    ],
)
def test_an_invalid_search_is_refused_with_a_reason(line: str, why: str) -> None:
    @on_screen
    async def refused() -> None:
        async with playing() as d:
            assert why in (d.play.gestures.execute(line) or "")
            assert d.play.gestures.searching._worker.pid is None

    refused()


@on_screen
async def test_one_key_finds_a_showpiece() -> None:
    async with playing("consensus/paxos") as d:
        await d.press("I")
        assert "Dueling leaders: both" in d.text()
        await d.press("enter")
        await d.until(lambda: "Possible in" in d.text())
        await d.press("enter")
        while d.session.state.step < 10:
            await d.press("space")
        nodes = d.session.world.nodes
        assert [getattr(nodes[p], "phase", "") for p in ("p1", "p2")] == ["accept", "accept"]


@on_screen
async def test_without_a_showpiece_the_key_says_so() -> None:
    Path("plain.py").write_text(PLAIN, encoding="utf-8")
    async with playing("./plain.py") as d:
        await d.press("I")
        assert "has no showpieces; S opens the search form" in d.notices()


PLAIN = '''
"""Nothing happens."""
from playground.protocol import Model, Role, always

class Stone(Role):
    """Lies there."""

@always()
def quiet(system) -> bool:
    """It is."""
    return True

def setup(): return [Stone("s")]
def model(nodes): return Model()
def workload(nodes): return []
'''


@on_screen
async def test_a_showpiece_outside_the_model_says_so_and_can_be_undone() -> None:
    async with playing("synchronous/om") as d:
        await d.press("I")
        assert "Outside the model: byzantine" in d.text()
        picks = d.app.screen.query_one(PickList)
        picks.cursor = picks._item_of_line.index(2)
        await d.press("enter")
        await answered(d)
        assert "The run is outside the model: 2 traitors > 1." in d.text()
        start = d.step
        await d.press("enter")
        for _ in range(14):
            await d.press("space")
        assert "Validity is violated" in d.text()
        assert {"corrupt l2 turncoat", "corrupt l3 turncoat"} <= {*d.log()}
        for _ in range(14):
            await d.press("u")
        assert d.step == start and not d.session.world.corrupt


# ---- valence


@with_valence
@on_screen
async def test_the_valence_is_computed_in_idle_time() -> None:
    async with playing(details=True) as d:
        await d.until(lambda: "bivalent A|B" in d.text())
        while "p1 learned" not in d.text() and d.play.opened.scripted:
            await d.press("space")
        await d.command("goto 0")
        assert "bivalent A|B" in d.text()  # cached


@with_valence
@on_screen
async def test_a_valence_that_takes_too_long_is_unknown(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("playground.tui.gestures.valence.MAX_SECONDS", 0)
    async with playing(details=True) as d:
        await d.until(lambda: "valence ?" in d.text())


@with_valence
@on_screen
async def test_a_valence_is_not_shown_for_a_later_state(monkeypatch: pytest.MonkeyPatch) -> None:
    replies = []

    async def ask(*_):
        replies.append(reply := asyncio.Future())
        return SimpleNamespace(kind="valence", what=await reply)

    monkeypatch.setattr(ChildWorker, "ask", ask)
    async with playing(details=True) as d:
        await d.until(lambda: replies)
        await d.press("space")
        replies[0].set_result("A-valent")
        await d.until(lambda: len(replies) == 2)
        assert "A-valent" not in d.text()
        replies[1].set_result("B-valent")
        await d.until(lambda: "B-valent" in d.text())


@with_valence
@on_screen
async def test_the_valence_does_not_answer_a_question_of_the_script() -> None:
    async with playing(details=True) as d:
        await d.press("space", "space")
        await d.until(lambda: "bivalent A|B" in d.text())
        await d.press("space")
        assert "Which value can still be chosen?" in d.text() and "bivalent" not in d.text()
        await d.press("space")
        assert "bivalent A|B" in d.text()


@with_valence
@on_screen
async def test_no_valence_is_computed_during_a_long_run() -> None:
    async with playing("consensus/paxos") as d:
        await d.until(lambda: d.play.gestures.valence._known)
        began = d.step + 1
        d.play.gestures.act("crash a3")
        d.play.gestures.act("seed 7 random 1000000")
        await d.until(lambda: d.where == "LongRunScreen")
        await asyncio.sleep(3 * IDLE_SECONDS)
        await d.press("escape")
        valence = d.play.gestures.valence
        await d.until(lambda: d.where == "Play" and valence.words != "valence …")
        assert {step for _, step in d.play.gestures.valence._known} <= {began - 1, began, d.step}


@with_valence
@on_screen
async def test_only_agreement_protocols_have_a_valence() -> None:
    async with playing(echo.__file__, details=True) as d:
        await asyncio.sleep(3 * IDLE_SECONDS)
        assert "valence" not in str(d.play.query_one(PropertyBar)._valence)
        assert d.play.gestures.valence._worker.pid is None


@with_valence
@on_screen
async def test_no_process_outlives_the_session() -> None:
    async with playing() as d:
        await d.press("space")
        await d.command(LONG)
        await d.until(lambda: " queued" in d.text() and d.play.gestures.valence._worker.pid)
        children = [d.play.gestures.searching._worker.pid, d.play.gestures.valence._worker.pid]
        await d.press("m")
        assert d.where == "Menu"
        await d.until(lambda: not any(map(alive, children)))


def alive(pid: int | None) -> bool:
    return psutil.pid_exists(pid or 0)  # on Windows, signal 0 would be Ctrl-C


@with_valence
@on_screen
async def test_searches_cancelled_before_they_start_raise_no_warning() -> None:
    async with playing() as d:
        await d.press("space")
        d.play.gestures.valence._schedule_computation()
        assert d.play.gestures.searching.search(LONG) is None
        d.app.workers.cancel_all()  # as on exit
    gc.collect()
