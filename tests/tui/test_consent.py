"""The screen asks before it runs a Python file that the user has not named."""

from pathlib import Path

import pytest

from playground import consent
from playground.player.open_session import OpenSession
from playground.tui.app import Playground
from playground.tui.search_job import SearchTask, SessionSnapshot
from playground.tui.worker import ChildWorker
from tests.received import LAYERED, MARK, PROTOCOL, SCENARIO, STEP, write
from tests.tui.driver import contents, on_screen, playing, starting

QUESTION = "do you trust this code?"
WAS_RUN = Path("was_run")


@pytest.fixture(autouse=True)
def received(monkeypatch):
    monkeypatch.delenv("PLAYGROUND_TRUST")
    write(
        {
            "mine.py": MARK + PROTOCOL,
            "handed.toml": SCENARIO.format("mine.py").replace('"t"', '"Handed in"') + STEP,
            "course.toml": 'title = "t"\n[[part]]\nminutes = 1\nplay = "handed.toml"\n',
        }
    )
    with consent.set_policy(ask=lambda _: False):
        yield


@on_screen
async def test_the_menu_asks_once_and_its_preview_runs_nothing():
    async with starting(Playground(), (80, 24)) as d:
        await d.type("handed in")
        await d.pass_time(1)
        for refusal in ("enter", "n", "escape"):
            await d.press("enter")
            assert QUESTION in d.text()
            await d.press(refusal)
            assert d.where == "Menu" and not WAS_RUN.exists()
        await d.press("enter", "y")
        assert d.where == "Play" and WAS_RUN.exists()
    with consent.set_policy():
        consent.require_file(Path("mine.py"))


@on_screen
async def test_a_part_of_a_course_asks():
    async with starting(contents(Path("course.toml"))) as d:
        await d.press("enter")
        assert QUESTION in d.text() and not WAS_RUN.exists()
        await d.press("y")
        assert d.where == "Play"


@on_screen
async def test_a_layer_in_a_new_set_up_asks():
    write({"top.py": LAYERED, "base.py": PROTOCOL, "net.py": PROTOCOL})
    consent.trust_file(Path("top.py"))
    async with playing("top.py") as d:
        await d.command("setup net=mine.py")
        assert QUESTION in d.text() and not WAS_RUN.exists()
        await d.press("y")
        assert d.session.setup == {"net": "mine.py"}


@on_screen
async def test_a_file_of_bugs_that_arrives_during_a_run_is_asked_for_at_the_reload():
    write({"own.py": PROTOCOL})
    with consent.set_policy(ask=lambda _: False, named=[Path("own.py")]):
        async with playing("own.py") as d:
            write({"own_wrong.py": MARK})
            await d.press("f5")
            assert QUESTION in d.text() and not WAS_RUN.exists()
            await d.press("y")
            assert WAS_RUN.exists() and "reloaded" in d.text()


@pytest.mark.parametrize(("key", "name"), [("O", "own_wrong.py"), ("C", "own_traitor.py")])
@on_screen
async def test_a_form_asks_for_a_file_that_arrives_during_a_run(key, name):
    write({"own.py": PROTOCOL})
    consent.trust_file(Path("own.py"))
    async with playing("own.py") as d:
        write({name: MARK})
        await d.press(key)
        assert QUESTION in d.text() and not WAS_RUN.exists()
        await d.press("y")
        assert WAS_RUN.exists() and d.where != "Play"


@on_screen
async def test_the_search_process_does_not_run_a_file_that_arrives_during_a_run():
    write({"own.py": PROTOCOL})
    consent.trust_file(Path("own.py"))
    task = SearchTask(SessionSnapshot.of(OpenSession.open("own.py").session), "search")
    write({"own_wrong.py": MARK})
    worker = ChildWorker()
    update = await worker.ask(task)
    await worker.close()
    assert "refusing to run" in update.what and not WAS_RUN.exists()
