"""Reloading an edited protocol replays the run and loses nothing."""

import importlib
import os
import sys
from pathlib import Path

import pytest

from playground.catalog.modules import reload_edited
from playground.cli import scaffold
from playground.player.open_session import OpenSession
from playground.session.journal.journal import begin_resume_latest
from playground.session.journal.reload import group_transcript, reload
from playground.tui.app import Playground, open_comparison
from tests.tui.driver import on_screen, playing, starting

REPLY = "self.send(Reply(text), to=src)"


@pytest.fixture
def source(tmp_path):
    path = tmp_path / "edited.py"
    path.write_text(Path(scaffold.__file__).with_name("echo.py").read_text())
    return path


def edit(path, old, new):
    assert old in path.read_text()
    path.write_text(path.read_text().replace(old, new))


def played(name, *lines, **options):
    opened = OpenSession.open(str(name), **options)
    for line in lines:
        opened.session.execute(line)
    return opened


def reloaded(old):
    moves = group_transcript(old.session, old.playback)
    replay = reload(old.session, old.playback, moves).finish()
    old.close()
    old.make_successor(replay, moves).close()
    return replay


def test_an_unedited_run_keeps_its_branches_bookmarks_and_script():
    lines = ["drop m7", "bookmark lost", "run fifo 9", "undo 4", "replay m1", "goto 14", "step"]
    old = played("px_duel", *lines, "undo 3")
    new = reloaded(old)
    for each in (new, begin_resume_latest().finish()):
        assert each.session.world == old.session.world
        assert each.session.history.mark().tips == old.session.history.mark().tips
        assert each.session.history.bookmarks["lost"][1] == 15
        assert (each.playback.position, each.playback.diverged_after) == (3, None)


def test_message_ids_and_undo_follow_an_edit_that_renumbers_them(source):
    old = played(source, "deliver m1", "duplicate m2", "replay m2", "run fifo 50", "undo 3")
    edit(source, REPLY, f"self.send(Request(text), to=src); {REPLY}")
    state = reloaded(old).session.state
    kinds = [type(flight.envelope.message).__name__ for flight in state.in_flight()]
    assert kinds == ["Request", "Reply", "Reply", "Reply"]


def test_a_failure_on_another_branch_does_not_stop_the_replay(source):
    old = played(source, "deliver m1", "drop m2", "crash s", "undo 2", "crash c1")
    edit(source, REPLY, "pass")
    new = reloaded(old)
    assert new.problems and not new.stopped and new.session.world.down == {"c1"}


def test_imported_modules_bugs_and_the_scenario_are_reloaded(source):
    words, bugs, lesson = map(source.with_name, ["edited_words.py", "edited_wrong.py", "l.toml"])
    words.write_text("WORD = 'old'")
    edit(source, "class Submit", "from edited_words import WORD\nclass Submit")
    bugs.write_text(
        "from edited import *\nfrom playground.protocol import breaks\n"
        "@breaks('validity')\nclass Chatty(Server):\n"
        "    def reply(self, src, text): self.send(Reply(text + WORD + 'old'), to=src)\n"
    )
    lesson.write_text(
        "title = 'T'\nprotocol = 'edited.py'\nsetup.bug = 'chatty'\n"
        "[[step]]\nsay = 'Hi'\n[[step]]\ndo = ['ask c1 Submit text=old']\n"
    )
    old = played(lesson, "deliver m1", "deliver m2", until=2)
    for count, path in enumerate((words, bugs, lesson), start=1):
        edit(path, "old", "new")
        assert reloaded(old).session.world.nodes["c1"].result.count("new") == count


def test_an_edited_package_is_imported_again(tmp_path, monkeypatch):
    (tmp_path / "edited_package").mkdir()
    path = tmp_path / "edited_package" / "ring.py"
    path.write_text("SIZE = 1")
    monkeypatch.syspath_prepend(tmp_path)
    old = importlib.import_module("edited_package.ring")
    edit(path, "1", "2")
    with pytest.raises(InterruptedError), reload_edited(old):  # noqa: PT012
        assert importlib.import_module(old.__name__).SIZE == 2
        raise InterruptedError
    assert sys.modules[old.__name__] is old


@on_screen
async def test_after_a_syntax_error_the_old_code_keeps_running(source):
    async with playing(str(source)) as d:
        edit(source, "class Submit(Input):", "\n\n'''\nclass Submit(")
        await d.press("E")
        number = source.read_text().splitlines().index("'''") + 1
        assert f"edited.py:{number}:1: this is not valid Python" in d.text()
        await d.press("escape", "enter", "f", "escape", "enter")
        assert d.session.world.nodes["c1"].result == "hello c1"


@pytest.mark.parametrize(("broken", "why"), [("pass", "no Reply"), ("1 / 0", "ZeroDivision")])
@on_screen
async def test_a_run_that_stopped_replaying_returns_once_the_code_is_fixed(source, broken, why):
    async with playing(str(source)) as d:
        await d.press("enter", "enter")
        edit(source, REPLY, broken)
        await d.press("E")
        assert why in d.text() and d.step < 3
        edit(source, broken, "self.send(Reply(text.upper()), to=src)")
        assert begin_resume_latest().finish().session.state.step == 3
        await d.press("escape", "u", "f5")
        assert d.session.world.nodes["c1"].result == "HELLO C1"


@on_screen
async def test_the_footer_offers_to_reload_while_the_file_is_newer_than_the_run(source):
    def is_offered():
        return "E reload" in d.text().splitlines()[-1]

    async with playing(str(source), size=(80, 24)) as d:
        assert not is_offered()
        edit(source, REPLY, "self.send(Reply(text.upper()), to=src)")
        await d.until(is_offered)
        await d.press("E")
        assert not is_offered()


@pytest.fixture
def lesson(tmp_path):
    path = tmp_path / "talk.toml"
    path.write_text(
        'title = "T"\nprotocol = "paxos"\n'
        '[[step]]\nsay = "The first wording."\ndo = ["ask p1 Propose value=A"]\n'
    )
    return path


@on_screen
async def test_a_lesson_is_reloaded_inside_its_lecture(lesson):
    async with playing(str(lesson), (80, 24)) as d:
        await d.press("L", "space")
        edit(lesson, "first", "second")
        await d.press("E")
        assert d.where == "Lecture" and "second wording" in d.text()
        edit(lesson, "ask p1 Propose value=A", "deliver Accept p1>a1")
        await d.press("E")
        assert d.app.screen.is_modal
        await d.press("escape")
        assert d.where == "Lecture"


@on_screen
async def test_f5_returns_to_the_lecture_unless_there_was_none_or_the_file_has_changed(lesson):
    async with playing(str(lesson), until=1) as d:
        await d.press("f5")
        assert d.where == "Play" and "reloaded" in d.notices()
        opened = d.app.opened
        await d.press("L", "f5", "escape", "f5")
        assert d.where == "Lecture" and d.app.opened is opened
        await d.press("escape")
        edit(lesson, "first", "second")
        await d.press("f5")
        assert d.where == "Play" and "second wording" in d.text()
        await d.press("f5")
        assert d.where == "Lecture"
        before = lesson.stat()
        edit(lesson, "second", "latest")  # of the same size and, as on FAT, the same time
        os.utime(lesson, ns=(before.st_atime_ns, before.st_mtime_ns))
        await d.press("f5")
        await d.until(lambda: d.where == "Lecture" and "latest wording" in d.text())


@on_screen
async def test_a_remote_returns_to_the_lecture_of_a_comparison():
    async with starting(Playground(lanes=open_comparison("three_generals"))) as d:
        await d.press("L", "escape", "f5")
        assert d.where == "CompareLecture" and not d.notices()
