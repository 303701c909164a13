"""The temporary files of a killed writer are removed by the next one, and nothing else is."""

import errno
import signal
import subprocess
import sys
from contextlib import contextmanager

import pytest

from playground.files import locks
from playground.files.temporaries import TemporaryNames
from playground.files.writing import write_bytes, write_folder
from tests.cli.running import environment
from tests.systems import posix_only

WRITER = """
import sys
from pathlib import Path
from playground.files.writing import write_bytes, write_folder

folder, renames = Path(sys.argv[1]), int(sys.argv[2])
rename = Path.replace

def pause_and_rename(path, target):
    global renames
    if renames == 0:
        print("paused", flush=True)
        input()
    renames -= 1
    return rename(path, target)

Path.replace = pause_and_rename
write_folder(folder, {"notes.html": b"private", "figures/a.svg": b"private"})
"""


@contextmanager
def pause_writer(folder, renames=0):
    """Start a process that writes a folder, and waits for a line after this many renames."""
    command = [sys.executable, "-c", WRITER, str(folder), str(renames)]
    pipe = subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, text=True, env=environment()) as writer:
        assert writer.stdout.readline() == "paused\n"
        yield writer


def kill_writer(folder, renames=0):
    with pause_writer(folder, renames) as writer:
        writer.kill()
    assert writer.returncode == -signal.SIGKILL


def list_hidden(folder):
    return set(folder.rglob(".*"))


@posix_only
@pytest.mark.parametrize("renames", range(4))
def test_the_next_folder_has_nothing_hidden_wherever_its_writer_was_killed(tmp_path, renames):
    write_folder(tmp_path, {"notes.html": b"old", "figures/a.svg": b"old"})
    kill_writer(tmp_path, renames)
    assert list_hidden(tmp_path)
    write_folder(tmp_path, {"index.html": b"public"})
    assert not list_hidden(tmp_path)


@posix_only
@pytest.mark.parametrize("in_place", [False, True])
def test_a_single_file_removes_the_temporary_files_beside_it(tmp_path, in_place):
    (tmp_path / "run.svg").write_bytes(b"old")
    kill_writer(tmp_path)
    write_bytes(b"new", tmp_path / "run.svg", in_place)
    assert {path.name for path in tmp_path.iterdir()} == {"run.svg", "figures"}


@posix_only
def test_a_running_writer_keeps_its_temporary_files_while_those_of_a_killed_one_go(tmp_path):
    with pause_writer(tmp_path) as running:
        temporaries = list_hidden(tmp_path)
        kill_writer(tmp_path)
        write_folder(tmp_path, {"index.html": b"public"})
        assert list_hidden(tmp_path) == temporaries
        running.communicate("\n")
    assert running.returncode == 0 and not list_hidden(tmp_path)
    assert (tmp_path / "notes.html").read_bytes() == b"private"


@posix_only
def test_a_temporary_file_of_version_0_4_goes_but_similar_names_links_and_folders_stay(tmp_path):
    stem = ".playground-0123456789abcdef"
    for name in (".playground-notes", f"{stem}.bak", f"{stem}0", f".my{stem}"):
        (tmp_path / name).write_bytes(b"mine")
    (tmp_path / f"{stem}-1").mkdir()
    (tmp_path / f"{stem}-2").symlink_to(tmp_path / ".playground-notes")
    mine = list_hidden(tmp_path)
    (tmp_path / stem).write_bytes(b"private")
    write_folder(tmp_path, {"index.html": b"public"})
    assert list_hidden(tmp_path) == mine


def test_without_locks_writing_works_and_spares_temporary_files_that_may_be_in_use(
    tmp_path, monkeypatch
):
    def refuse(file, shared):
        raise OSError(errno.ENOLCK, "No locks available")

    monkeypatch.setattr(locks, "_lock", refuse)
    with TemporaryNames() as names:
        temporary = names.choose(tmp_path / "notes.html")
        temporary.write_bytes(b"private")
        write_bytes(b"public", tmp_path / "index.html")
        assert temporary.exists() and (tmp_path / "index.html").read_bytes() == b"public"
