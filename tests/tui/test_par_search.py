"""The screen computes a missing par in the background."""

from playground.player.narrator import ScriptNarrator
from playground.player.open_session import OpenSession
from playground.text.styled_text import plain_text
from tests.cli.challenges import IMPOSSIBLE, TASK, remove_par
from tests.tui.driver import on_screen, playing


def write_task(folder, source):
    path = folder / "task.toml"
    path.write_text(remove_par(source), encoding="utf-8")
    return str(path)


def test_the_task_is_shown_before_the_par_is_known(tmp_path):
    opened = OpenSession.open(write_task(tmp_path, TASK))
    assert any(plain_text(each).endswith("par …") for each in ScriptNarrator(opened).lines())
    opened.close()


@on_screen
async def test_the_par_appears_and_a_solution_is_compared_to_it(tmp_path):
    async with playing(write_task(tmp_path, TASK), until=None) as d:
        await d.until(lambda: "par 3 (fewest known)" in d.text())
        await d.command("forge REPLY p1>p2 time=1")
        await d.command("finish")
        assert "Solved in" in d.text() and "goal is possible" not in d.text()


@on_screen
async def test_the_screen_says_why_the_par_is_unknown(tmp_path):
    async with playing(
        write_task(tmp_path, TASK.replace("forgeries=1", IMPOSSIBLE)), until=None
    ) as d:
        await d.until(lambda: "par unknown" in d.text())
        assert "the search finds no solution" in d.notices()
