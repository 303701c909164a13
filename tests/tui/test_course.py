"""A course on the screen: from page to scenario to comparison, with one key."""

from pathlib import Path

from playground.cli.run import run
from tests.tui.driver import contents, on_screen, playing, starting

COURSE = """
title = "Short"
[[part]]
title = "A page"
minutes = 1
text = "Read this."
[[part]]
minutes = 2
play = "px_duel_ends"
[[part]]
minutes = 3
play = "compare/three_generals"
"""


@on_screen
async def test_space_leads_through_a_course_and_m_back_to_its_parts() -> None:
    path = Path("short.toml")
    path.write_text(COURSE)
    async with starting(contents(path), (90, 30)) as d:
        assert "Paxos: backoff ends the duel" in d.text() and "6 minutes" in d.text()
        await d.press("space")
        assert "Read this." in d.text() and d.where == "PageScreen"
        await d.press("space")
        assert d.where == "Play"
        while d.play.opened.scripted or d.play.narrator.open:
            await d.press("space")
        while "Conclusion:" not in d.text():
            await d.press("space")
        assert not d.notices() and d.play.opened.following is not None
        await d.press("space")
        assert d.where == "Compare" and d.app.opened is None
        await d.press("m")
        assert d.where == "ContentsScreen" and "▸   3′  Three generals" in d.text()
        await d.press("m")
        assert d.where == "Menu"


INDEX = """
title = "Week 3"
deck = "Agreement, by A. Lecturer"
[[part]]
slide = "Phase [b]2"
play = "px_happy"
start = 3
[[part]]
slide = "Phase [b]2"
play = "compare/three_generals"
start = 2
[[part]]
slide = "Agenda"
text = "Nothing to play."
"""


@on_screen
async def test_an_index_opens_the_lesson_of_a_slide_at_its_step() -> None:
    path = Path("week.toml")
    path.write_text(INDEX)
    async with starting(contents(path), (80, 24)) as d:
        assert "2 slides" in d.text() and "by A. Lecturer" in d.text()
        assert "▸ Phase [b]2  Paxos: the normal case (step 3)" in d.text()
        await d.press("enter")
        assert d.where == "Play" and "3 of 8" in d.text()
        await d.press("m", "down")
        assert "The commander c orders its lieutenants" in d.text()  # and not its conclusion
        await d.press("enter")
        assert d.where == "Compare" and "step 2 of" in d.text()
        await d.press("m", "home", "pagedown")
        assert d.where == "ContentsScreen" and "▸ Agenda" in d.text()
        await d.press("space")
        assert d.where == "PageScreen" and "Nothing to play." in d.text() and "min" not in d.text()


@on_screen
async def test_a_challenge_says_when_it_is_solved_and_the_solution_can_be_graded() -> None:
    async with playing("challenges/one_forged_yes") as d:
        await d.press("space")
        assert "goal violate Mutual Exclusion" in d.text() and "solved" not in d.text()
        for line in ("deliver Request p1>p2", "deliver Reply p2>p1", "forge Reply p1>p2 time=1"):
            d.play.gestures.act(line)
        d.play.gestures.act("deliver Reply p1>p2")
        await d.pilot.pause()
        assert "Solved in 3 moves. You made par: no shorter solution is known." in d.text()
        d.play.gestures.act("save mine")
        await d.until(Path("mine.toml").exists)
    assert run(["grade", "mine.toml"]) == 0


@on_screen
async def test_a_challenge_says_why_a_goal_reached_by_other_means_does_not_count() -> None:
    async with playing("challenges/silent_lieutenant", until=1) as d:
        for _ in range(3):
            await d.command("tick")
        assert "does not count: " in d.text()
