"""Visitors get no speaker notes."""

from pathlib import Path

import pytest
import tomli

from playground.catalog import scenarios
from playground.config import Config
from playground.player import host
from playground.player.open_session import OpenSession
from playground.session.journal.corrections import adopt_correction
from playground.text.errors import BadInput
from playground.web import shared
from playground.web.site import build, runtime
from playground.web.visitor.app import VisitorApp
from playground.web.visitor.host import VisitorHost
from playground.web.visitor.page import Arrival, WebPage
from tests.tui.driver import on_screen, starting
from tests.tui.saving import save

NOTES = 'notes = "PRIVATE"\n'
STEP = f'[[step]]\nsay = "public notes"\n{NOTES}do = ["ask p1 Begin"]\n'
LANE = '[[lane]]\nname = "{}"\nprotocol = "two_phase_commit"\n'
PART = '[[part]]\nminutes = 1\nplay = "{}"\n' + NOTES
FILES = {
    "lesson.toml": f'title = "t"\nprotocol = "two_phase_commit"\n{STEP}',
    "pair.toml": f'title = "t"\n{LANE.format("a")}{LANE.format("b")}{STEP}',
    "course.toml": f'title = "t"\n{PART.format("lesson.toml")}{PART.format("pair.toml")}',
}


@pytest.fixture
def course(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name, text in FILES.items():
        Path(name).write_text(text, encoding="utf-8")
    return shared.collect(["course.toml"])


def test_shared_files_lose_their_notes_and_nothing_else(course):
    for name, text in FILES.items():
        assert tomli.loads(course.read(name).decode()) == tomli.loads(text.replace(NOTES, ""))


def test_a_site_has_no_notes_of_included_lessons_either(course, monkeypatch):
    monkeypatch.setattr(runtime, "WHEELS", ())
    scripts = [text for name, text in build._python_files(course) if name.endswith(".toml")]
    tables = [tomli.loads(text.decode()) for text in scripts]
    steps = [each for table in tables for each in (*table.get("step", ()), *table.get("part", ()))]
    assert len(steps) > 1000 and not any("notes" in step for step in steps)


def test_a_file_whose_notes_cannot_be_found_is_not_shared(course):
    Path("broken.toml").write_text(f"{NOTES}[", encoding="utf-8")
    week = '[[week]]\ntitle = "w"\ndeeper = ["broken.toml"]\n'
    text = FILES["course.toml"].replace("minutes", "week = 1\nminutes") + week
    Path("course.toml").write_text(text, encoding="utf-8")
    with pytest.raises(BadInput, match=r"broken\.toml:2"):
        shared.collect(["course.toml"])


def test_a_visitor_downloads_an_included_lesson_without_its_notes(course, monkeypatch):
    page = WebPage(lambda *_: None, Arrival(100, 30))
    monkeypatch.setattr(host, "current", VisitorHost(page, (), ()))
    assert "\nnotes" in scenarios.find("px_duel").read_text(encoding="utf-8")
    saved = Path(save(OpenSession.open("px_duel", 99), "duel")).read_text(encoding="utf-8")
    assert "\nlesson" in saved and "\nnotes" not in saved


@on_screen
async def test_a_visitors_lecture_has_no_key_for_notes(course, monkeypatch):
    page = WebPage(lambda *_: None, Arrival(100, 30, "?open=lesson.toml&until=1&lecture=1"))
    visitor = VisitorHost(page, ["lesson.toml"], ["lesson.toml"])  # its file still has the notes
    monkeypatch.setattr(host, "current", visitor)
    async with starting(VisitorApp(page, visitor, Config())) as d:
        await d.press("H")
        assert "esc leave" in d.text() and "PRIVATE" not in d.text()


def test_a_run_that_was_stored_with_notes_is_not_outdated_without_them(course):
    opened = OpenSession.open("lesson.toml", 1)
    opened.session.execute("step")
    opened.close()
    course.copy_to(Path())
    assert adopt_correction(opened.journal.path) == (opened.journal.path, "")
