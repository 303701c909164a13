"""Lecture mode for a comparison: verdicts, votes, followers and courses."""

from pathlib import Path

import pytest

from playground.catalog import courses, scenarios
from playground.catalog.comparisons import find
from playground.player.first_lessons import read_completed, record_name
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.lecture.place import LecturePlace, publish
from playground.tui.app import Playground, open_comparison
from playground.tui.dialogs import long_run_screen
from playground.tui.screens.audience import Audience
from playground.tui.screens.notes import Notes
from tests.parted import COMPARISON, write
from tests.tui.driver import contents, on_screen, starting


@on_screen
async def test_a_comparison_is_presented_and_the_audience_votes(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(long_run_screen, "run_briefly", lambda _: False)  # as if steps were slow
    async with starting(Playground(lanes=SideBySide(find("cap_tour"))), (80, 24)) as d:
        await d.press("L")
        for place in ("1a", "1b", "1c", "2"):
            await d.press("space")
            await d.until(lambda place=place: f"{place} of 8" in d.text())
        await d.press("1", "1")
        assert "Where can ABD finish a write?" in d.text() and "▇▇ 2" in d.text()
        assert "side 1" in d.pane("table") and "waits" not in d.pane("table")
        await d.press("space")
        assert "✓  on side 2" in d.text() and "2 of 8" in d.text()
        await d.press("pageup")
        assert "✓  on side 2" not in d.text() and "▇▇ 2" in d.text()
        await d.press("pageup")
        assert "1c of 8" in d.text()
        await d.press("escape")
        assert d.where == "Compare" and "step 1c of 8" in d.text()


@on_screen
async def test_a_lecture_continues_in_the_next_part_of_a_course() -> None:
    part = '[[part]]\nminutes = 1\nplay = "{}"\n'
    page = '[[part]]\nminutes = 1\ntitle = "P"\ntext = "Read."\n'
    Path("c.toml").write_text(
        f'title = "C"\n{part.format("px_colo_happy")}{page}{part.format("compare/three_generals")}'
    )
    async with starting(contents(Path("c.toml")), (80, 24)) as d:
        await d.press("space", "L")
        for _ in range(9):
            if d.where == "Lecture":
                await d.press("space")
        assert d.where == "PageScreen"
        await d.press("space")
        await d.until(lambda: d.where == "CompareLecture")


@on_screen
async def test_a_comparison_that_ends_in_a_lecture_is_done(tmp_path: Path) -> None:
    path = Path(write(tmp_path, COMPARISON))
    async with starting(Playground(lanes=SideBySide(path)), (80, 24)) as d:
        await d.press("L", "space")
        assert record_name(path) not in read_completed()
        await d.press(*["space"] * 8)
        assert d.where == "CompareLecture" and record_name(path) in read_completed()


@on_screen
async def test_notes_and_audience_follow_a_lecture_on_another_terminal() -> None:
    async with starting(Playground(lanes=open_comparison("cap_tour")), (80, 24)) as d:
        await d.press("L")
        assert "So far: Four stores hold A" in d.text()
        await d.press("space", "down", "tab")
        seen = d.text().partition("\n")[2]  # only the lecturer's heading offers to leave
        assert "▶ 3 Write all available" in d.pane("table")
    async with starting(Playground(first=Audience), (80, 24)) as d:
        await d.until(lambda: d.where == "WatchedComparison")
        assert "✓  on side 2" in seen
        await d.until(lambda: d.text().endswith(seen) and "2 of 8 \n" in d.text())
        await d.press("space", "q", "down", "ctrl+p")  # they can only watch
        assert d.where == "WatchedComparison" and d.text().endswith(seen)
        publish(LecturePlace(str(scenarios.find("px_duel")), 1))
        await d.until(lambda: "Dueling leaders" in d.text() and "1 of 11" in d.text())
    publish(LecturePlace(str(find("cap_tour")), 4))
    async with starting(Playground(first=Notes), (80, 24)) as d:
        assert "four stores in one partition" in d.text() and "step 2 of 8" in d.text()
        assert "Ask whether CP means" in d.text()
        assert 'The answer is "on side 2".' in d.text() and "Side 1 writes B" in d.text()
        publish(
            LecturePlace(
                "", course=str(courses.find("cap")), part="page.consistency-availability-partitions"
            )
        )
        await d.until(lambda: "part 1 of 8, 0′ to 3′" in d.text())
        assert "then ABD: a write and a read" in d.text()
        publish(LecturePlace("", course=str(courses.find("cap")), part="page.summary"))
        await d.until(lambda: "37′ to 40′" in d.text())
        await d.press("r")
        assert " 37:" in d.text()


@on_screen
async def test_the_pictures_or_one_lane_can_be_maximised_below_the_verdicts() -> None:
    async with starting(Playground(lanes=SideBySide(find("three_generals"))), (100, 30)) as d:
        await d.press("L", "space", "space")
        assert d.text().count("to l1") == d.text().count("TRAITOR") == 2
        await d.press("M")
        assert d.text().count("to l1") == 2 and "TRAITOR" not in d.text()
        await d.press("W", "down")
        assert "c ☠ TRAITOR" in d.text() and not d.pane("lane-1")
        assert "1 l2 is the traitor" in d.pane("table")
        await d.press("escape")
        assert "▶ 2" in d.pane("table") and d.pane("lane-1")


@on_screen
async def test_the_end_of_the_script_names_the_keys_that_go_back_and_leave() -> None:
    lanes = SideBySide(find("three_generals"))
    while not lanes.over:
        lanes.next()
    async with starting(Playground(lanes=lanes)) as d:
        await d.press("L", "space", "space", "space")
        assert "end of the script; pgup goes back, esc leaves the lecture" in d.notices()


def open_after(name, step):
    lanes = SideBySide(find(name))
    list(lanes.play(step))
    return Playground(lanes=lanes)


@on_screen
async def test_the_table_shows_the_costs_that_a_step_checks() -> None:
    async with starting(open_after("sluggish", 2), (80, 24)) as d:
        await d.press("L")
        heading, token, _, paxos, _ = d.pane("table").splitlines()
        assert "cost so far" in heading
        assert "2 messages, 1 delay" in token and "16 messages, 5 delays" in paxos
        await d.press("space")
        await d.until(lambda: "last outputs" in d.pane("table"))


@pytest.mark.parametrize(
    ("name", "is_named"), [("consistency_ladder", False), ("kafka_truncation", True)]
)
@on_screen
async def test_a_lane_names_its_bug_only_if_that_breaks_a_promise(name, is_named) -> None:
    async with starting(open_after(name, 0), (200, 60)) as d:
        assert ("bug " in d.pane("lane-1")) is is_named


@pytest.mark.parametrize(("columns", "name"), [(80, "all (CA)"), (100, "all available (CA)")])
@on_screen
async def test_a_lane_has_its_title_where_that_fits(tmp_path, columns, name) -> None:
    source = find("cap_tour").read_text().replace('"Write all', '"Read one, write all')
    (tmp_path / "long.toml").write_text(source)
    async with starting(open_after(str(tmp_path / "long.toml"), 2), (columns, 30)) as d:
        assert f"3 Read one, write {name}" in d.pane("table")
