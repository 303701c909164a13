"""The menu finds every earlier run, and none is lost unasked when storage is full."""

import errno
from pathlib import Path

import pytest

from playground.player.open_session import OpenSession
from playground.session.journal import journal, last_session
from playground.session.journal.last_session import find_all, folder
from playground.teaching.lecture import place as lecture_place
from playground.tui.app import Playground
from playground.tui.screens.menu_entries import LATEST_RUNS, all_entries
from tests.tui.driver import on_screen, playing, starting


def leave_runs(name, year, copies=1):
    """Store runs of a lesson or protocol that were played in this year."""
    opened = OpenSession.open(name)
    opened.session.execute("bookmark mine")
    opened.close()
    text = opened.journal.path.read_bytes()
    opened.journal.path.unlink()
    for number in range(copies):
        (folder() / f"{year}0301-093000-{number:06}.journal").write_bytes(text)


@pytest.fixture
def disk(monkeypatch):
    """A disk that has room for `disk["room"]` journals."""
    disk = {"room": 0}
    append = journal._append

    def append_if_room(file, text):
        if len([*folder().iterdir()]) > disk["room"]:
            raise OSError(errno.ENOSPC, "No space left on device")
        append(file, text)

    monkeypatch.setattr(journal, "_append", append_if_room)
    return disk


def test_the_menu_reads_only_the_latest_journals(monkeypatch):
    leave_runs("paxos", 2020, 3 * LATEST_RUNS)
    reads = []
    read = last_session.read
    monkeypatch.setattr(last_session, "read", lambda path: reads.append(path) or read(path))
    assert sum(entry.kind == "continue" for entry in all_entries()) == len(reads) == LATEST_RUNS


@pytest.mark.parametrize("query", ["earlier px_happy", "2019-03"])
@on_screen
async def test_the_filter_finds_an_older_run(query):
    leave_runs("px_happy", 2019)
    leave_runs("raft", 2020, LATEST_RUNS)
    async with starting(Playground(), (80, 24)) as d:
        await d.type(query)
        assert "▸ Paxos: the normal case  2019-03-01 09:30" in d.text()
        await d.press("enter")
        assert "mine" in d.session.history.bookmarks


@on_screen
async def test_full_storage_offers_the_oldest_runs_but_none_of_a_challenge(disk):
    disk["room"] = 61
    leave_runs("one_forged_yes", 2018)
    leave_runs("raft", 2019, 50)
    leave_runs("px_happy", 2020, 10)
    async with playing("paxos") as d:
        await d.press("x")
        assert "Storage is full" in d.text() and "50 oldest runs, up to 2019-03-01" in d.text()
        await d.press("down", "enter", "enter", "down", "enter")  # as in play
        assert len([*find_all()]) == 61
        await d.press(*"delete", "enter")
        assert d.where == "Play" and d.app.opened.journal.error is None
    assert [run.subject for run in find_all()] == ["paxos", *["px_happy"] * 10, "one_forged_yes"]


@pytest.mark.parametrize("key", ["q", "ctrl+q", "m", "N"])
@on_screen
async def test_leaving_asks_first_if_the_run_is_not_saved(disk, key):
    async with playing("px_happy") as d:
        opened = d.app.opened
        await d.command("crash a1")
        await d.press("y", "space", "s")  # keys that were typed ahead; it says so only once
        assert d.where == "Play"
        await d.press(key)
        assert "and lose this run" in d.text()
        await d.press("enter")
        assert d.where == "Play" and d.app.opened is opened and d.app.return_value is None
        await d.press(key, "down", "enter")
        assert d.app.opened is not opened or d.app.return_value == 0


@on_screen
async def test_quitting_saves_the_run_if_there_is_room_by_then(disk):
    async with playing("paxos") as d:
        await d.press("x", "escape")
        disk["room"] = 1
        await d.press("q")
        assert d.app.return_value == 0
    assert [run.subject for run in find_all()] == ["paxos"]


@on_screen
async def test_a_lecture_without_a_move_can_be_followed_but_leaves_no_journal():
    async with playing("paxos") as d:
        await d.press("L")
        here, _ = lecture_place.read()
        follower = journal.JournalFollower(Path(here.journal))
        follower.replay(here.size)
        assert follower.session.state == d.session.state
    assert [*find_all()] == []
