"""The journal restores a session however the process ended."""

import signal
import subprocess
import sys
from pathlib import Path

import pytest

from playground.session.journal import journal
from playground.session.journal.journal import Journal
from playground.session.journal.last_session import find_all, find_latest, find_run
from playground.text.errors import BadInput
from tests.catalog.samples import DUEL
from tests.helpers import ROOT, playback, session
from tests.systems import posix_only

LINES = ["ask p1 Propose value=A", "deliver Prepare p1>a1", "hold m2", "undo 2", "drop m3"]


def test_a_resumed_session_is_where_it_was(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    for line in LINES:
        one.execute(line)
    book.close()
    two = journal.resume(book.path).session
    assert two.state == one.state
    assert len(two.history.branches) == len(one.history.branches) == 2


def test_the_place_in_the_script_is_resumed(tmp_path: Path) -> None:
    duel = playback(DUEL)
    book = Journal.begin(duel.session, duel, tmp_path)
    for besides in ("drop Promise a1>p1", "bookmark here"):
        duel.next()
        book.record_script(duel.position, duel.began_after)
        duel.session.execute(besides)
    book.close()
    again = journal.resume(book.path).playback
    assert again is not None and again.position == 2
    assert again.executed == duel.executed and again.diverged_after == duel.diverged_after == 4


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
    s.execute(line)
os.kill(os.getpid(), signal.SIGKILL)
"""
    done = subprocess.run([sys.executable, "-c", program], cwd=ROOT, check=False)
    assert done.returncode == -signal.SIGKILL
    found = find_latest(tmp_path)
    assert found is not None and found.steps == len(LINES)
    again = journal.resume(found.path).session
    here = session()
    for line in LINES:
        here.execute(line)
    assert again.state == here.state


def test_a_line_that_was_cut_short_counts_as_not_written(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.execute(LINES[0])
    book.close()
    with book.path.open("a") as file:
        file.write("deliver Prep")
    two = journal.resume(book.path).session
    assert two.state.step == 1


def test_a_journal_that_is_being_written_is_not_left(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.execute(LINES[0])
    assert find_latest(tmp_path) is None
    book.close()
    assert find_latest(tmp_path) is not None


def test_a_place_in_the_script_that_is_no_number_costs_only_what_came_after(tmp_path: Path) -> None:
    game = playback(DUEL)
    book = Journal.begin(game.session, game, tmp_path)
    game.session.execute(LINES[0])
    book.close()
    with book.path.open("a") as file:
        file.write("# script abc\n")
    again = journal.resume(book.path)
    assert again.session.state.step == 1
    assert (
        again.problem is not None and "'# script abc' is not a valid journal line" in again.problem
    )


def test_a_folder_that_can_not_be_made_leaves_the_session_playing(tmp_path: Path) -> None:
    blocked = tmp_path / "file"
    blocked.write_text("not a folder")
    one = session()
    book = Journal.begin(one, None, blocked)
    one.execute(LINES[0])
    assert one.state.step == 1
    assert book.error is not None and not book.is_full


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
    one.execute(LINES[0])
    assert book.path.stat().st_mode & 0o077 == 0


def test_a_line_that_can_not_be_replayed_loses_only_later_lines(
    tmp_path: Path,
) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.execute(LINES[0])
    one.execute(LINES[1])
    book.close()
    book.path.write_text(book.path.read_text() + "deliver m99\ndrop m2\n")
    resumed = journal.resume(book.path)
    assert resumed.session.state == one.state
    assert resumed.problem is not None and "2 of 4 lines" in resumed.problem
    more = Journal.resume(resumed)
    resumed.session.execute("drop m2")
    more.close()
    again = journal.resume(more.path)
    assert again.problem is None and again.session.state == resumed.session.state
    assert book.path.exists()


def test_a_protocol_from_a_file_is_found_from_any_folder(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    source = (ROOT / "protocols/impossibility/two_generals.py").read_text()
    (tmp_path / "my_generals.py").write_text(source)
    monkeypatch.chdir(tmp_path)
    one = session("my_generals.py")
    book = Journal.begin(one, None, tmp_path)
    one.execute("ask A Start plan=dawn")
    book.close()
    monkeypatch.chdir("/")
    assert journal.resume(book.path).session.state.step == 1


def test_what_follows_a_torn_line_is_not_lost(tmp_path: Path) -> None:
    """A full disk or a power failure truncated the last line."""
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.execute(LINES[0])
    book.close()
    with book.path.open("ab") as file:
        file.write(b"deliver Prep\0\0")
    for step, line in enumerate(LINES[1:3], 2):
        resumed = journal.resume(book.path)
        book = Journal.resume(resumed)
        resumed.session.execute(line)
        book.close()
        again = journal.resume(book.path)
        assert again.session.state.step == step and again.problem is None


@pytest.mark.skipif(sys.platform == "win32", reason="there are no such locks")
def test_two_sessions_that_go_on_with_one_journal_do_not_share_it(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.execute(LINES[0])
    book.close()
    both = [journal.resume(book.path), journal.resume(book.path)]
    books = [Journal.resume(each) for each in both]
    for resumed, line in zip(both, ("deliver m1", "drop m2"), strict=True):
        resumed.session.execute(line)
    for each, resumed in zip(books, both, strict=True):
        each.close()
        assert each.error is None
        assert journal.resume(each.path).session.state == resumed.session.state


def test_a_damaged_byte_costs_no_more_than_what_follows_it(tmp_path: Path) -> None:
    one = session()
    book = Journal.begin(one, None, tmp_path)
    for line in LINES[:3]:
        one.execute(line)
    book.close()
    book.path.write_bytes(book.path.read_bytes().replace(b"hold m2", b"hold m2\xff"))
    found = find_latest(tmp_path)
    assert found is not None
    again = journal.resume(found.path)
    assert again.session.state.step == 2 and "damaged" in (again.problem or "")


def play(*lines, where=None):
    one = session()
    book = Journal.begin(one, None, where)
    for line in lines:
        one.execute(line)
    book.close()
    return book.path


def continue_run(path, *lines):
    resumed = journal.resume(path)
    book = Journal.resume(resumed)
    for line in lines:
        resumed.session.execute(line)
    book.close()
    return book.path


def test_no_journal_is_deleted_however_many_follow(tmp_path):
    played = [play(LINES[0], where=tmp_path) for _ in range(130)]
    assert sorted(tmp_path.iterdir()) == played


def test_a_session_has_no_file_before_the_first_move(tmp_path):
    one = session()
    book = Journal.begin(one, None, tmp_path)
    with book.opening():
        one.execute(LINES[0])
    assert list(tmp_path.iterdir()) == []
    one.execute(LINES[1])
    assert journal.resume(book.path).session.state == one.state


def test_a_resumed_run_becomes_the_latest_only_with_a_move_and_is_found_by_its_old_names(
    tmp_path, monkeypatch
):
    monkeypatch.setenv("PLAYGROUND_DATA", str(tmp_path))
    first = play(LINES[0])
    other = play(LINES[0])
    assert continue_run(first) == first and find_latest().path == other
    second = continue_run(first, LINES[1])
    third = continue_run(second, LINES[2])
    assert sorted(first.parent.iterdir()) == [other, third] and find_latest().steps == 3
    assert find_run(first.name) == find_run(second.name) == third


def test_a_run_that_another_window_has_continued_meanwhile_is_not_replaced(tmp_path):
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.execute(LINES[0])
    resumed = journal.resume(book.path)
    one.execute("drop m2")
    book.close()
    Journal.resume(resumed)
    resumed.session.execute("drop m1")
    assert journal.resume(book.path).session.state == one.state


@posix_only  # Windows cannot delete an open file
def test_a_journal_that_was_deleted_is_written_again_with_the_next_move(tmp_path):
    one = session()
    book = Journal.begin(one, None, tmp_path)
    one.execute(LINES[0])
    book.path.unlink()
    one.execute(LINES[1])
    assert journal.resume(book.path).session.state == one.state


def test_the_latest_run_is_found_after_the_clock_has_gone_back(tmp_path, monkeypatch):
    monkeypatch.setenv("PLAYGROUND_DATA", str(tmp_path))
    first = play(LINES[0])
    unnumbered = first.rename(first.with_name("29990101-120000-000000.journal"))
    second = play(LINES[0]).rename(first.with_name("29980101-120000-000000-n9.journal"))
    third = play(LINES[0])
    assert [run.path for run in find_all()] == [third, second, unnumbered]
    assert find_latest().date < "2998"
