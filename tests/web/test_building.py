"""What goes into a site, and what is refused before anything is written."""

import hashlib
import sys
from pathlib import Path

import pytest

from playground.text.errors import BadInput
from playground.web.shared import SharedFiles, collect
from playground.web.site import runtime
from playground.web.site.build import _write, build
from playground.web.wasm.storage import Storage
from tests.systems import posix_only
from tests.web.material import write_class


def test_a_course_brings_the_files_that_it_needs_and_no_others(home: Path) -> None:
    write_class(home)
    Path("labs/solution.toml").write_text("")
    Path("relay_wrong.py").write_text("")
    shared = collect(["week1.toml"])
    assert shared.listed == ("week1.toml",)
    needed = {"labs/task.toml", "relay.py", "relay_words.py", "relay_wrong.py"}
    assert shared.files.keys() == {"week1.toml", *needed}
    assert collect(["relay.py", "relay_words.py", "relay_wrong.py"]).listed == ("relay.py",)


def test_a_variant_that_a_scenario_plays_is_listed(home: Path) -> None:
    Path("variant.py").write_text("from protocols.consensus.paxos import *")
    Path("lesson.toml").write_text('title = "x"\nprotocol = "variant.py"')
    assert collect(["lesson.toml", "variant.py"]).listed == ("lesson.toml", "variant.py")


@pytest.mark.parametrize(
    ("name", "why"),
    [
        ("labs", "is a folder"),
        ("px_duel", "not a .toml or .py file"),
        ("absent.toml", "there is no file"),
        ("typo.toml", "typo.toml:2.*paxoz"),
        ("absolute.toml", "relative to absolute.toml"),
    ],
)
def test_a_file_that_would_not_open_is_named(home: Path, name: str, why: str) -> None:
    write_class(home)
    Path("typo.toml").write_text('title = "x"\nprotocol = "paxoz"')
    Path("absolute.toml").write_text(f"title = 'x'\nprotocol = '{home / 'relay.py'}'")
    with pytest.raises(BadInput, match=why):
        collect([name])


def test_another_page_is_never_replaced() -> None:
    Path("index.html").write_text("my home page")
    with pytest.raises(BadInput, match="may hold your work"):
        build(Path(), SharedFiles(), print)
    with pytest.raises(BadInput, match="folder first"):
        build(Path("lesson.toml"), SharedFiles(), print)


def test_building_again_deletes_only_assets_of_the_replaced_page() -> None:
    site, foreign = Path("site"), Path("site/assets-0123456789ab")
    foreign.mkdir(parents=True)

    def write(version: bytes) -> set[bytes]:
        _write(site, {"python.bin": b"", "files.bin": version}, {})
        return {path.read_bytes() for path in site.glob("*/files.bin")}

    assert write(b"1") == write(b"1") == {b"1"}
    assert write(b"2") == {b"2"}
    (site / "week2.html").write_bytes((site / "index.html").read_bytes())
    assert write(b"3") == {b"2", b"3"}
    assert foreign.exists()


def test_building_again_keeps_edits() -> None:
    site = Path("site")
    assets = {"python.bin": b"", "files.bin": b"1"}
    _write(site, assets, {})
    [edited] = site.glob("*/files.bin")
    edited.write_text("mine")
    with pytest.raises(BadInput, match=r"files\.bin was edited"):
        _write(site, assets, {})
    _write(site, assets | {"files.bin": b"2"}, {})
    assert edited.read_text() == "mine"
    index = site / "index.html"
    index.write_bytes(index.read_bytes().replace(b"<head>", b"<head><!-- mine -->"))
    with pytest.raises(BadInput, match=r"index\.html was edited"):
        _write(site, assets, {})


def test_a_site_that_can_not_be_written_is_named_and_leaves_no_assets(tmp_path: Path) -> None:
    (tmp_path / "site/index.html").mkdir(parents=True)
    with pytest.raises(BadInput, match="site can't be written, and is unchanged"):
        _write(tmp_path / "site", {"python.bin": b"", "files.bin": b""}, {})
    assert [path.name for path in (tmp_path / "site").iterdir()] == ["index.html"]


def test_a_missing_npm_is_named(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runtime, "cache_folder", lambda: home / "cache")
    monkeypatch.setenv("PATH", str(home))
    with pytest.raises(BadInput, match="needs npm"):
        build(Path("site"), SharedFiles(), print)
    assert not Path("site").exists()


def test_only_a_file_with_its_checksum_is_cached(home: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(runtime, "cache_folder", lambda: home / "cache")
    pin = runtime.Pin("thing@1", "thing.tgz", hashlib.sha256(b"right").hexdigest())

    def download(program: str) -> None:
        runtime._download(
            [sys.executable, "-S", "-c", f"import os, sys; os.chdir(sys.argv[1]); {program}"], [pin]
        )

    with pytest.raises(BadInput, match=r"could not fetch thing@1: npm error E404"):
        download("raise SystemExit('npm error E404')")
    with pytest.raises(BadInput, match="checksum"):
        download("open('thing.tgz', 'w').write('wrong')")
    assert not [*runtime.cache_folder().iterdir()]
    download("open('thing.tgz', 'w').write('right')")
    assert (runtime.cache_folder() / pin.file).read_bytes() == b"right"


@posix_only  # the storage runs only in a browser, where paths are those of POSIX
def test_the_storage_gets_a_visitors_changes_but_not_the_lecturers_files(home: Path) -> None:
    Path("files").mkdir()
    Path("files/task.toml").write_text("the lecturer's")
    stored = {"files/task.toml": "mine", "data/1.journal": "a\n", "data/2.journal": "b\n"}
    storage = Storage(home, [home / "files", home / "data"], stored)
    assert storage.changes() == {"files/task.toml": None, "files/task_yours.toml": "mine"}
    Path("data/1.journal").unlink()
    Path("data/2.journal").write_bytes(b"b\n\xff\n")
    assert storage.changes() == {"data/1.journal": None, "data/2.journal": "b\n\xff\n"}
    assert storage.changes() == {}


def test_a_course_for_further_study_is_shared_too(tmp_path):
    part = '[[part]]\nminutes = 1\nplay = "px_happy"\n'
    week = '[[week]]\ntitle = "W"\ndeeper = ["more.toml"]\n'
    (tmp_path / "more.toml").write_text(f'title = "More"\n{part}')
    (tmp_path / "main.toml").write_text(f'title = "Main"\n{week}{part}week = 1\n')
    assert set(collect([str(tmp_path / "main.toml")]).files) == {"main.toml", "more.toml"}
