"""Saving from the screen never destroys another file."""

from pathlib import Path

from playground.catalog import scenarios
from playground.catalog.scenario import load
from tests.tui.driver import on_screen, playing

CHALLENGE = scenarios.find("silent_lieutenant").read_text()


@on_screen
async def test_a_challenge_and_foreign_files_are_never_replaced(home):
    files = {"three_generals.toml": CHALLENGE, "pyproject.toml": "[project]\n"}
    for name, text in files.items():
        Path(name).write_text(text)
    async with playing("three_generals.toml") as d:
        for name in files:
            assert d.play.gestures.execute(f"save {name}").endswith("choose another name")
        await d.press("w", "enter")
        await d.press("w", "enter")
    assert {name: Path(name).read_text() for name in files} == files
    stem = "byzantine_generals_three_are_too_few_attempt"
    for name in (f"{stem}.toml", f"{stem}_2.toml"):
        assert load(Path(name)).scenario.solves == "three_generals.toml"


@on_screen
async def test_a_lesson_is_never_replaced_nor_a_saved_run_that_was_edited(home):
    lesson, original = Path("lesson.toml"), scenarios.find("px_happy").read_text()
    lesson.write_text(original)
    async with playing("lesson.toml") as d:
        assert d.play.gestures.execute("save lesson").endswith("choose another name")
        await d.command("save mine")
        saved = Path("mine.toml").read_text()
        await d.press("space")
        await d.command("save mine")  # its own file
        assert d.where == "Play" and Path("mine.toml").read_text() != saved
        Path("mine.toml").write_text(f"# Figure 1\n{saved}")
        assert d.play.gestures.execute("save mine").endswith("choose another name")
    assert lesson.read_text() == original


@on_screen
async def test_a_solution_is_replaced_only_with_consent(home):
    solution = Path("mine.toml")
    original = 'title = "T"\nprotocol = "om"\nsolves = "silent_lieutenant"\n'
    solution.write_text(original)
    async with playing("silent_lieutenant") as d:
        await d.press("w")
        await d.type("mine")
        await d.press("enter")
        assert "replace this scenario?" in d.text()
        await d.press("enter")
        assert solution.read_text() == original
        await d.command("save mine")
        await d.press("y")
        assert solution.read_text() != original


@on_screen
async def test_a_solution_in_another_folder_has_no_absolute_path(home):
    Path("out").mkdir()
    Path("generals.py").write_text("from protocols.synchronous.om import *")
    Path("task.toml").write_text(CHALLENGE.replace("synchronous/om", "generals.py"))
    async with playing(str(home / "task.toml")) as d:
        await d.command("save out/mine")
    saved = load(Path("out/mine.toml")).scenario
    assert (saved.protocol, saved.solves) == ("../generals.py", "task.toml")
