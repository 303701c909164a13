"""One key leads from a run through the user's editor to a lesson."""

import sys
from collections.abc import Callable
from contextlib import nullcontext
from pathlib import Path

import pytest

from playground.catalog import scenarios
from playground.session.journal import reload  # noqa: F401 - before tests set SLICE_SECONDS to 0
from playground.tui.app import Playground
from tests.systems import posix_only
from tests.tui.driver import contents, on_screen, playing, starting

pytestmark = posix_only  # the editor is a script with a #! line

Edit = Callable[[str, str], None]

LESSON = """
title = "Mine"
protocol = "consensus/paxos"
[[step]]
say = "First."
do = ["ask p1 Propose value=A"]
[[step]]
say = "Second."
do = ["deliver Prepare p1>a1"]
"""


@pytest.fixture
def edit(home: Path, monkeypatch: pytest.MonkeyPatch) -> Edit:
    """Return a function that makes the editor replace a text once."""
    editor = home / "my editor"
    monkeypatch.setenv("VISUAL", f"'{editor}' --wait")

    def replace(old: str, new: str) -> None:
        editor.write_text(
            f"#!{sys.executable}\nimport pathlib, sys\nfile = pathlib.Path(sys.argv[2])\n"
            f"file.write_text(file.read_text().replace({old!r}, {new!r}, 1))\n"
        )
        editor.chmod(0o755)

    monkeypatch.setattr(Playground, "suspend", lambda _: nullcontext())  # there is no terminal
    return replace


def list_files(home: Path) -> list[str]:
    return sorted(path.name for path in home.glob("*.toml"))


@on_screen
async def test_a_run_becomes_a_lesson_at_the_same_event(edit: Edit, home: Path) -> None:
    edit('say = ""', 'say = "Hello, class."')
    async with playing("consensus/paxos") as d:
        await d.press("s", "s", "ctrl+n")
        assert d.step == 3 and "Hello, class." in d.text()
    assert list_files(home) == ["paxos.toml"]


@on_screen
async def test_an_own_lesson_in_another_folder_is_edited_in_place(edit: Edit, home: Path) -> None:
    (home / "class").mkdir()
    (home / "class/mine.toml").write_text(LESSON)
    edit("First.", "Better.")
    async with playing("class/mine.toml", until=1) as d:
        await d.press("ctrl+n")
        assert "1 of 2" in d.text() and "Better." in d.text()
        assert list_files(home) == []
        await d.press("x", "ctrl+n")  # this run is no longer that lesson
        assert list_files(home) == ["mine.toml"]


@on_screen
async def test_an_included_lesson_is_copied_and_keeps_its_place(edit: Edit, home: Path) -> None:
    included = scenarios.find("px_duel")
    before = included.read_text("utf-8")
    (home / "px_duel.toml").write_text(LESSON)  # only a namesake
    (home / "class.toml").write_text('title = "C"\n[[part]]\nminutes = 3\nplay = "px_duel"\n')
    edit(", continued", ", retold")
    async with starting(contents(home / "class.toml")) as d:
        await d.press("L", "enter", "space", "space")
        step, place = d.step, d.play.opened.place
        await d.press("ctrl+n")
        await d.until(lambda: d.where == "Lecture" and "Dueling leaders, retold" in d.text())
        assert step and place and (d.step, d.play.opened.place) == (step, place)
    assert included.read_text("utf-8") == before
    assert (home / "px_duel.toml").read_text() == LESSON


@pytest.mark.parametrize("name", ["consensus/paxos", "mine.toml"])
@pytest.mark.parametrize("mistake", ['"ask" p1', "deliver m99"])
@on_screen
async def test_the_key_reopens_a_file_with_an_error(
    edit: Edit, home: Path, name: str, mistake: str
) -> None:
    (home / "mine.toml").write_text(LESSON)
    async with playing(name, until=2 if name == "mine.toml" else 0) as d:
        step = d.step
        edit('"ask p1 Propose value=A"', f'"ask p1 Propose value=A", "{mistake}"')
        await d.press("ctrl+n")
        assert d.where == "PickScreen"
        files = list_files(home)
        edit(f', "{mistake}"', "")
        await d.press("escape", "ctrl+n")
        assert (d.where, d.step, list_files(home)) == ("Play", step, files)


@pytest.mark.parametrize("editor", ["", "no-such-editor", "'vi", "false"])
@on_screen
async def test_without_a_working_editor_nothing_is_saved(
    edit: Edit, home: Path, monkeypatch: pytest.MonkeyPatch, editor: str
) -> None:
    monkeypatch.delenv("VISUAL", raising=False)
    monkeypatch.setenv("EDITOR", editor)
    async with playing("consensus/paxos") as d:
        await d.press("ctrl+n")
        assert "set VISUAL or EDITOR" in d.notices() and not list_files(home)


@pytest.mark.parametrize("editor", ["~/'my editor' -w", 'A=b "$HOME/my editor" -w'])
@on_screen
async def test_the_shell_reads_the_editors_command(
    edit: Edit, home: Path, monkeypatch: pytest.MonkeyPatch, editor: str
) -> None:
    monkeypatch.setenv("HOME", str(home))
    monkeypatch.setenv("VISUAL", editor)
    (home / "it's $mine.toml").write_text(LESSON)
    edit("First.", "Better.")
    async with playing("it's $mine.toml", until=1) as d:
        await d.press("ctrl+n")
        assert "Better." in d.text()


@on_screen
async def test_the_edits_of_a_failing_editor_are_kept(
    edit: Edit, home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("VISUAL", 'echo "# edited" >> "$1"; false')
    async with playing("consensus/paxos") as d:
        await d.press("ctrl+n")
        assert "failed with status 1; your edits are in paxos.toml" in d.notices()
    assert "# edited" in (home / "paxos.toml").read_text()
