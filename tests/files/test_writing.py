"""A folder is replaced whole or not at all."""

import errno
from pathlib import Path

import pytest

from playground.files.writing import write_folder
from playground.text.errors import BadInput
from tests.systems import posix_only

NEW = {"index.html": b"new", "assets/deep/a": b"a", "b": b"b"}


def read_tree(root):
    paths = root.rglob("*")
    return {p.relative_to(root).as_posix(): p.is_file() and p.read_bytes() for p in paths}


@pytest.fixture
def deck(tmp_path):
    write_folder(tmp_path / "deck", {"index.html": b"old", "stale": b"stale", "mine": b"mine"})
    return tmp_path / "deck"


def test_a_folder_keeps_its_other_files(deck):
    write_folder(deck, NEW, [deck / "stale"])
    assert read_tree(deck) == NEW | {"mine": b"mine", "assets": False, "assets/deep": False}


@posix_only  # on Windows, a symbolic link needs a privilege
def test_a_folder_keeps_its_permissions_and_its_links(deck, tmp_path):
    (tmp_path / "elsewhere").write_bytes(b"old")
    (deck / "b").symlink_to(tmp_path / "elsewhere")
    (deck / "index.html").chmod(0o640)
    write_folder(deck, NEW)
    assert (tmp_path / "elsewhere").read_bytes() == (deck / "b").read_bytes() == b"b"
    assert (deck / "index.html").stat().st_mode & 0o777 == 0o640


@pytest.mark.parametrize("failure", [OSError(errno.ENOSPC, "No space"), KeyboardInterrupt()])
@pytest.mark.parametrize("name", ["deck", "new/deck"])
@pytest.mark.usefixtures("deck")
def test_a_failure_at_any_operation_changes_nothing(tmp_path, monkeypatch, failure, name):
    folder, before, failures = tmp_path / name, read_tree(tmp_path), 0
    remaining = [0]

    def fail_once(real):
        def call(*arguments, **keywords):
            remaining[0] -= 1
            if remaining[0] == -1:
                raise failure
            return real(*arguments, **keywords)

        return call

    while True:
        remaining[0] = failures
        with monkeypatch.context() as patch:
            for operation in ("open", "mkdir", "replace"):
                patch.setattr(Path, operation, fail_once(getattr(Path, operation)))
            try:
                write_folder(folder, NEW, [folder / "stale"])
                break
            except (BadInput, KeyboardInterrupt) as error:
                message = str(error)
        assert message in ("", f"{folder} can't be written, and is unchanged: No space")
        assert read_tree(tmp_path) == before
        failures += 1
    assert failures >= 10
