"""The journal restores a session however the process ended."""

from __future__ import annotations

import signal
import subprocess
import sys
from pathlib import Path

import pytest

from playground.session.journal import journal
from playground.session.journal.journal import Journal
from playground.session.journal.last_session import find_latest, is_alive
from playground.text.errors import BadInput
from tests.catalog.samples import DUEL
from tests.helpers import ROOT, playback, session
from tests.systems import linux_only, posix_only

LINES = ["ask p1 Propose value=A", "deliver Prepare p1>a1", "hold m2", "undo 2", "drop m3"]


def test_a_resumed_session_is_where_it_was(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    for line in LINES:
        one.say(line)
    book.close()
    two = journal.resume(book.path).session
    assert two.state == one.state
    assert len(two.history.branches) == len(one.history.branches) == 2


@posix_only  # Windows cannot delete an open file
def test_a_journal_that_is_gone_is_closed(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.say(LINES[0])
    book.path.unlink()
    book.close()
    assert not book.writing


@pytest.mark.skipif(sys.platform == "win32", reason="there are no such locks")
def test_the_journal_of_a_session_that_goes_on_is_kept_however_many_come_after(
    tmp_path: Path,
) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.say(LINES[0])
    for _ in range(2 * journal.MAX_JOURNALS):
        two = session()
        later = Journal.begin(two, None, tmp_path)
        two.say(LINES[0])
        later.close()
    assert book.path.exists() and len(list(tmp_path.iterdir())) <= journal.MAX_JOURNALS + 1
    book.close()


def test_the_place_in_the_script_is_resumed(tmp_path: Path) -> None:
    duel = playback(DUEL)
    book = Journal.begin(duel.session, duel, tmp_path)
    for besides in ("drop Promise a1>p1", "bookmark here"):
        duel.next()
        book.record_script(duel.done, duel.first)
        duel.session.say(besides)
    book.close()
    again = journal.resume(book.path).playback
    assert again is not None and again.done == 2
    assert again.executed == duel.executed and again.left == duel.left == 4


def test_a_resumed_session_goes_on_in_the_same_journal(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.say(LINES[0])
    book.close()
    resumed = journal.resume(book.path)
    two = resumed.session
    more = Journal.resume(resumed)
    two.say(LINES[1])
    more.close()
    three = journal.resume(book.path).session
    assert three.state == two.state and three.state.step == 2


@posix_only
def test_kill_minus_nine_loses_nothing(tmp_path: Path) -> None:
    program = f"""
import os, signal
from pathlib import Path
from tests.helpers import session
from playground.session.journal.journal import Journal
s = session()
Journal.begin(s, None, Path({str(tmp_path)!r}))
for line in {LINES!r}:
    s.say(line)
os.kill(os.getpid(), signal.SIGKILL)
"""
    done = subprocess.run([sys.executable, "-c", program], cwd=ROOT, check=False)
    assert done.returncode == -signal.SIGKILL
    found = find_latest(tmp_path)
    assert found is not None and found.steps == len(LINES)
    again = journal.resume(found.path).session
    here = session()
    for line in LINES:
        here.say(line)
    assert again.state == here.state


def test_a_line_that_was_cut_short_counts_as_not_written(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.say(LINES[0])
    book.close()
    with book.path.open("a") as file:
        file.write("deliver Prep")
    two = journal.resume(book.path).session
    assert two.state.step == 1


def test_a_journal_that_is_being_written_is_not_left(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.say(LINES[0])
    assert find_latest(tmp_path) is None
    book.close()
    assert find_latest(tmp_path) is not None


def test_a_place_in_the_script_that_is_no_number_costs_only_what_came_after(tmp_path: Path) -> None:
    game = playback(DUEL)
    book = Journal.begin(game.session, game, tmp_path)
    game.session.say(LINES[0])
    book.close()
    with book.path.open("a") as file:
        file.write("# script abc\n")
    again = journal.resume(book.path)
    assert again.session.state.step == 1
    assert (
        again.problem is not None and "'# script abc' is not a valid journal line" in again.problem
    )


def test_a_session_in_which_nothing_was_done_leaves_no_journal(tmp_path: Path) -> None:
    book = Journal.begin(session(), None, tmp_path)
    book.close()
    assert list(tmp_path.iterdir()) == []


def test_only_the_newest_journals_are_kept(tmp_path: Path) -> None:
    for _ in range(journal.MAX_JOURNALS + 3):
        one = session()
        book = Journal.begin(one, None, tmp_path)
        one.say(LINES[0])
        book.close()
    assert len(list(tmp_path.iterdir())) == journal.MAX_JOURNALS


@pytest.mark.skipif(sys.platform == "win32", reason="Windows has no such locks")
def test_a_journal_that_is_being_written_is_kept_however_old_it_is(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.say(LINES[0])
    for _ in range(journal.MAX_JOURNALS + 3):
        newer = session()
        log = Journal.begin(newer, None, tmp_path)
        newer.say(LINES[0])
        log.close()
    book.close()
    assert journal.resume(book.path).session.state.step == 1
    Journal.begin(session(), None, tmp_path)
    assert not book.path.exists()


@posix_only  # Windows cannot delete an open file
def test_a_deleted_journal_still_closes(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.say(LINES[0])
    book.path.unlink()
    book.close()
    assert not book.writing
    assert not book.path.exists()


def test_a_folder_that_can_not_be_made_leaves_the_session_playing(tmp_path: Path) -> None:
    blocked = tmp_path / "file"
    blocked.write_text("not a folder")
    one = session()
    book = Journal.begin(one, None, blocked)
    one.say(LINES[0])
    assert one.state.step == 1
    assert book.problem is not None and "can't be written" in book.problem


@linux_only
def test_a_full_disk_leaves_the_session_playing(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    full = Journal.resume(journal.ResumedSession(Path("/dev/full"), one, None, [], None))
    one.say(LINES[0])
    assert one.state.step == 1
    assert full.problem is not None and "No space left" in full.problem
    assert book.problem is None
    book.close()


@pytest.mark.parametrize(
    "content", ["", "nonsense\n", "[]\nstep\n", "{}\n", '{"scenario": null}\n']
)
def test_a_file_that_is_no_journal_is_reported(tmp_path: Path, content: str) -> None:
    path = tmp_path / "x.journal"
    path.write_text(content)
    with pytest.raises(BadInput, match="journal"):
        journal.resume(path)
    assert find_latest(tmp_path) is None


@posix_only
def test_journals_are_for_their_owner_only(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    assert book.path.stat().st_mode & 0o077 == 0


def test_a_line_that_can_not_be_replayed_loses_only_later_lines(
    tmp_path: Path,
) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.say(LINES[0])
    one.say(LINES[1])
    book.close()
    book.path.write_text(book.path.read_text() + "deliver m99\ndrop m2\n")
    resumed = journal.resume(book.path)
    assert resumed.session.state == one.state
    assert resumed.problem is not None and "2 of 4 lines" in resumed.problem
    more = Journal.resume(resumed)
    resumed.session.say("drop m2")
    more.close()
    again = journal.resume(more.path)
    assert again.problem is None and again.session.state == resumed.session.state


def test_a_protocol_from_a_file_is_found_from_any_folder(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    source = (ROOT / "protocols/impossibility/two_generals.py").read_text()
    (tmp_path / "my_generals.py").write_text(source)
    monkeypatch.chdir(tmp_path)
    one = session("my_generals.py")
    book = Journal.begin(one, None, tmp_path)
    one.say("ask A Start plan=dawn")
    book.close()
    monkeypatch.chdir("/")
    assert journal.resume(book.path).session.state.step == 1


def test_what_follows_a_torn_line_is_not_lost(tmp_path: Path) -> None:
    """A full disk or a power failure truncated the last line."""
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.say(LINES[0])
    book.close()
    with book.path.open("ab") as file:
        file.write(b"deliver Prep\0\0")
    for step, line in enumerate(LINES[1:3], 2):
        resumed = journal.resume(book.path)
        more = Journal.resume(resumed)
        resumed.session.say(line)
        more.close()
        again = journal.resume(book.path)
        assert again.session.state.step == step and again.problem is None


@pytest.mark.skipif(sys.platform == "win32", reason="there are no such locks")
def test_two_sessions_that_go_on_with_one_journal_do_not_share_it(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.say(LINES[0])
    book.close()
    both = [journal.resume(book.path), journal.resume(book.path)]
    books = [Journal.resume(each) for each in both]
    assert books[0].path == book.path != books[1].path
    for resumed, line in zip(both, ("deliver m1", "drop m2"), strict=True):
        resumed.session.say(line)
    for each, resumed in zip(books, both, strict=True):
        each.close()
        assert each.problem is None
        assert journal.resume(each.path).session.state == resumed.session.state


def test_a_damaged_byte_costs_no_more_than_what_follows_it(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    for line in LINES[:3]:
        one.say(line)
    book.close()
    book.path.write_bytes(book.path.read_bytes().replace(b"hold m2", b"hold m2\xff"))
    found = find_latest(tmp_path)
    assert found is not None
    again = journal.resume(found.path)
    assert again.session.state.step == 2 and "damaged" in (again.problem or "")


def test_a_journal_is_renewed_where_open_files_can_not_be_renamed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def rename_as_windows_does(path: Path, target: Path) -> Path:
        if is_alive(path):
            raise PermissionError(13, "the file is being used by another process")
        return path.replace(target)

    monkeypatch.setattr(Path, "rename", rename_as_windows_does)
    runs = [session(), session()]
    books = [Journal.begin(run, None, tmp_path, LINES[:1]) for run in runs]
    books[1].close()
    books[0].renew()
    assert is_alive(books[0].path)
    runs[0].say("crash a1")
    books[0].close()
    assert find_latest(tmp_path).path.read_text().endswith("crash a1\n")
