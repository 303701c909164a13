"""What the playground stores survives failed writes, other windows and another installation."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest

from playground.catalog import catalog, courses, plugins, protocol_index, scenarios
from playground.catalog.stored_names import locate_script, name_script
from playground.folders import DATA_VARIABLE, data_folder
from playground.player.first_lessons import read_completed, record_completed
from playground.player.open_session import OpenSession
from playground.session.journal import command_history, journal, last_session
from playground.session.journal.journal import Journal
from playground.session.playback import save
from playground.session.session import Session
from playground.teaching.lecture import place as lecture

DONE = ["commit/tutorial", "substrate/remote_call"]
FENCING = "leases/gc_pause_no_fencing"


@pytest.fixture(autouse=True)
def record(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv(DATA_VARIABLE, str(tmp_path / "data"))
    data_folder().mkdir()
    path = data_folder() / "completed.txt"
    path.write_bytes("".join(f"{name}\n" for name in DONE).encode())
    return path


@contextmanager
def limit_files(size: int) -> Iterator[None]:
    """Let no file grow beyond this size, as for a user over quota."""
    resource = pytest.importorskip("resource")
    before = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (size, before[1]))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, before)


def play(name: str) -> Path:
    """Play the start of a scenario, and return its journal."""
    opened = OpenSession.open(name, 2)
    opened.session.execute("crash a1")
    opened.close()
    return opened.journal.path


def store_as_released(path: Path, **fields: str) -> None:
    header, lines = last_session.read(path)
    del header["format"]
    journal.rewrite(path, header | fields, lines)


@pytest.mark.parametrize("room", [-20, 0, len("leases/gc_pause")])
def test_a_failed_write_leaves_the_finished_lessons_as_they_were(record: Path, room: int) -> None:
    script = scenarios.find(FENCING)
    with limit_files(record.stat().st_size + room):
        record_completed(script)
    assert read_completed() == DONE
    record_completed(script)
    assert record.read_text().split("\n") == [*DONE, FENCING, ""]


@pytest.mark.parametrize("end", [b"consensus/px_d", b"\0\0\0", b"caf\xc3"])
def test_a_torn_last_line_spoils_no_other(record: Path, end: bytes) -> None:
    record.write_bytes(record.read_bytes() + end)
    record_completed(scenarios.find(FENCING))
    assert read_completed()[:2] == DONE and read_completed()[-1] == FENCING


def test_a_record_that_an_editor_saved_reads_the_same(record: Path) -> None:
    record.write_bytes("\r\n\r\n".join(DONE).encode("utf-8-sig"))
    assert read_completed() == DONE


def test_windows_that_finish_lessons_at_once_lose_none() -> None:
    files = dict([*scenarios.files().items()][:80])
    with ThreadPoolExecutor(8) as windows:
        [*windows.map(record_completed, files.values())]
    assert {*read_completed()} == {*DONE, *files}


def test_the_command_history_survives_a_failed_write_and_a_damaged_line() -> None:
    command_history.path().write_bytes(b"crash p1\n\xff\nheal\n")
    with limit_files(0):
        command_history.save_lines(["crash p1", "heal", "finish"])
    assert command_history.load_lines() == ["crash p1", "heal"]
    assert {path.name for path in data_folder().iterdir()} == {"completed.txt", "typed.txt"}


def test_a_full_disk_costs_no_earlier_journal_and_the_next_move_catches_up() -> None:
    earlier = play("px_happy")
    resumed = journal.resume(earlier)
    book = Journal.resume(resumed)
    with limit_files(10):
        resumed.session.execute("crash a2")
    assert book.is_full and [*last_session.folder().iterdir()] == [earlier]
    resumed.session.execute("crash a3")
    with limit_files(book.path.stat().st_size + 3):
        resumed.session.execute("recover a1")
    assert book.is_full
    resumed.session.execute("recover a2")
    [whole] = last_session.folder().iterdir()
    assert book.error is None and journal.resume(whole).session.world.down == {"a3"}


def test_nothing_stored_says_where_the_playground_is_installed() -> None:
    script = scenarios.find("px_happy")
    play(str(script))
    record_completed(script)
    session = Session(catalog.load(str(protocol_index.files()["consensus/paxos"])), {})
    Journal.begin(session, None)
    session.execute("crash a1")
    save.write(save.as_scenario(session, "Mine"), data_folder() / "saved.toml")
    here = lecture.LecturePlace(str(script), course=str(courses.find("semester")), part="px_duel")
    lecture.publish(here)
    stored = [path.read_text("utf-8") for path in data_folder().rglob("*.*")]
    assert len(stored) == 6
    assert not any(protocol_index.ROOT.name in text.split("/") for text in stored)
    assert lecture.read()[0] == here


def test_a_follower_finds_the_lecturers_part_in_its_own_version_of_the_course() -> None:
    lecture.publish(lecture.LecturePlace("", course=str(courses.find("semester")), part="px_duel"))
    assert lecture.read()[0].find_part().title == "Dueling leaders"


@pytest.mark.parametrize("is_still_there", [False, True])
def test_a_released_journal_of_another_installation_plays_the_included_lesson(
    tmp_path: Path, record: Path, is_still_there: bool
) -> None:
    old = tmp_path / "site-packages" / "scenarios" / "consensus" / "px_happy.toml"
    if is_still_there:
        old.parent.mkdir(parents=True)
        (tmp_path / "site-packages" / "playground" / "catalog").mkdir(parents=True)
    store_as_released(path := play("px_happy"), scenario=str(old))
    resumed = journal.resume(path)
    assert resumed.problem is None and resumed.playback.file.path == scenarios.find("px_happy")
    record.write_text(f"{old}\n")
    assert read_completed() == ["consensus/px_happy"]


def test_a_released_journal_finds_an_included_protocol_that_was_opened_by_path(tmp_path) -> None:
    opened = OpenSession.open("paxos")
    opened.session.execute("step")
    opened.close()
    gone = tmp_path / "old" / "protocols" / "consensus" / "paxos.py"
    store_as_released(opened.journal.path, protocol=str(gone))
    assert journal.resume(opened.journal.path).session.protocol.name == "consensus/paxos"


def test_a_users_copy_of_an_included_lesson_stays_the_users(tmp_path: Path) -> None:
    own = tmp_path.resolve() / "scenarios" / "consensus" / "px_happy.toml"
    own.parent.mkdir(parents=True)
    own.write_bytes(scenarios.find("px_happy").read_bytes())
    store_as_released(path := play(str(own)))
    assert journal.resume(path).playback.file.path == own
    record_completed(own)
    assert read_completed() == [*DONE, str(own)]


def test_a_lesson_of_another_package_is_stored_under_its_name_in_the_menu(
    tmp_path: Path, record: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    script = tmp_path / "their_lessons" / "first.toml"
    monkeypatch.setattr(plugins, "find_scripts", lambda: {"theirs/first": script})
    assert locate_script(name_script(script)) == script and name_script(script) == "theirs/first"
    record.write_text("their_lessons/first\n")
    assert read_completed() == ["theirs/first"]
