"""From the menu to a session, and back."""

import re
import sys
from pathlib import Path

import pytest
from textual.widgets import Input

from playground.catalog import comparisons, courses, protocol_index, scenarios
from playground.catalog.entries import LOCAL_FAMILY
from playground.session.journal.last_session import folder
from playground.tui.app import Playground
from playground.tui.screens import menu_entries
from playground.tui.screens.menu import Menu
from playground.tui.screens.menu_entries import (
    FIRST_LESSONS,
    FIRST_PROTOCOLS,
    START_FAMILY,
    all_entries,
)
from playground.tui.screens.menu_list import EntryList
from playground.tui.screens.menu_preview import first_screen
from tests.not_included import PAXOS_VARIANT
from tests.systems import posix_only
from tests.tui.driver import on_screen, playing, starting


@on_screen
async def test_typing_filters_and_enter_opens() -> None:
    async with starting(Playground()) as d:
        assert d.where == "Menu"
        await d.type("/dueling")
        assert "Dueling leaders" in d.text() and "two_phase_commit" not in d.text()
        assert "consensus/px_duel" in d.text()  # the preview
        await d.press("enter")
        await d.pilot.pause()
        assert d.where == "Play"
        assert " · 1 of 11" in d.text()


@on_screen
async def test_a_new_user_sees_where_to_start() -> None:
    async with starting(Playground()) as d:
        assert "▸   Tutorial" in d.text()
        starts = [entry.name for entry in all_entries() if entry.family == START_FAMILY]
        assert starts == [*FIRST_LESSONS, *FIRST_PROTOCOLS]
        await d.type("dueling")
        assert START_FAMILY not in d.app.screen.query_one(EntryList)._rows  # nothing is found twice


@on_screen
async def test_the_menu_previews_the_first_screen_of_the_highlighted_scenario() -> None:
    async with starting(Playground()) as d:
        await d.type("dueling leaders")
        await d.until(lambda: "The first screen:" in d.text())
        assert "a3 acceptor promised (1,p1)" in d.text()
        assert "p1 → a1   Accept (1,p1) A" in d.text()
        assert not folder().exists()  # a preview starts no session


@on_screen
async def test_the_preview_scrolls_by_pages_on_a_small_screen() -> None:
    first_screen.cache_clear()
    async with starting(Playground(), (80, 24)) as d:
        await d.type("dueling leaders")
        assert "read more" in d.text() and "The first screen:" not in d.text()
        await d.until(lambda: first_screen.cache_info().currsize)
        await d.press(*["ctrl+down"] * 9)
        assert "p1 → a3" in d.text()
        await d.press(*["ctrl+up"] * 9)
        assert "consensus/px_duel" in d.text()


@on_screen
async def test_a_session_is_left_for_the_menu_and_continued() -> None:
    async with starting(Playground()) as d:
        await d.type("dueling")
        await d.press("enter")
        await d.pilot.pause()
        await d.press("m")
        assert d.where == "Menu" and "Continue: " not in d.text()
        await d.press("escape")
        assert d.step == 7
        await d.press("space", "m")
        assert "Continue: Dueling leaders" in d.text()
        await d.press("escape")
        assert d.step == 8 and " · 2 of 11" in d.text()
        await d.press("space")
        assert " · 3 of 11" in d.text()


@on_screen
async def test_scenarios_saved_in_this_folder_appear_in_the_menu() -> None:
    async with playing("consensus/paxos") as d:
        await d.command("save my_run")
        await d.press("m")
        assert "yours" in d.text()
        await d.type("my_run")
        assert "▸ Paxos, continued" in d.text() and "protocol paxos" in d.text()
        await d.press("enter")
        assert d.play.opened.scripted
        await d.press("m")
        assert "▸   Paxos, continued  my_run.toml" in d.text()


@on_screen
async def test_a_course_in_this_folder_is_listed_and_opens(home: Path) -> None:
    (home / "class.toml").write_text('title = "Zebra"\n[[part]]\nminutes = 3\nplay = "px_duel"\n')
    async with starting(Playground()) as d:
        await d.type("zebra")
        assert "▸ Zebra  course, class.toml" in d.text() and "3 min  Dueling leaders" in d.text()
        await d.press("enter", "enter")
        place = d.play.opened.place
        assert place is not None and place.file.path.name == "class.toml"


def test_the_menu_ignores_other_files_in_this_folder(home: Path) -> None:
    lesson = home / "lesson.toml"
    (home / "proxy.toml").write_text('[api]\nprotocol = "tcp"\n')
    if sys.platform == "linux":
        (home / "closed.toml").symlink_to("/proc/self/mem")  # an unreadable file
    for promise in ("First.", "Second."):  # the preview must not be stale
        about = f'title = "Mine"\nprotocol = "consensus/paxos"\n[[step]]\nsay = "{promise}"\n'
        lesson.write_text(about)
        [entry] = [entry for entry in all_entries() if entry.family == LOCAL_FAMILY]
        assert entry.title == "Mine" and promise in str(menu_entries.preview(entry))


@posix_only  # Windows cannot delete the current folder
@on_screen
async def test_the_menu_opens_even_if_the_current_folder_was_deleted(
    home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    folder = home / "gone"
    folder.mkdir()
    monkeypatch.chdir(folder)
    async with playing() as d:
        folder.rmdir()
        await d.press("m")
        assert "▸   Dueling leaders" in d.text()


@on_screen
async def test_one_family_at_a_time() -> None:
    async with starting(Playground()) as d:
        await d.press("right", "right", "right", "right")
        text = d.text()
        assert "▸ impossibility" in text and "Two Generals" in text
        assert "Dueling leaders" not in text
        await d.press("escape")
        assert "▸ all" in d.text()


@on_screen
async def test_escape_clears_a_filter_without_matches() -> None:
    async with starting(Playground()) as d:
        await d.type("2pc")
        assert "two_phase_commit" in d.text()
        await d.type("no such thing")
        assert "No matches; esc clears the filter." in d.text()
        await d.press("enter")  # nothing to open
        await d.press("escape")
        assert d.app.screen.query_one(Input).value == ""
        assert d.where == "Menu"


@on_screen
async def test_f1_lists_the_keys() -> None:
    async with starting(Playground(), (80, 24)) as d:
        await d.press("f1")
        assert "Open the highlighted entry." in d.text()


@on_screen
async def test_leaving_a_session_highlights_what_was_played() -> None:
    async with playing("consensus/px_happy") as d:
        await d.press("m")
        await d.pilot.pause()
        assert d.where == "Menu"
        entry = d.app.screen.query_one(EntryList).entry
        assert entry is not None and entry.name == "consensus/px_happy"


def test_everything_playable_is_in_the_menu() -> None:
    names = {entry.name for entry in all_entries()}
    compared = {f"compare/{name}" for name in comparisons.names()}
    lessons = {*scenarios.names(), *scenarios.challenges(), *courses.titles()}
    assert names == {*protocol_index.names(), *lessons, *compared}
    assert all(entry.title for entry in all_entries())


@on_screen
async def test_the_preview_does_not_give_away_the_result() -> None:
    async with starting(Playground(), size=(200, 60)) as d:
        await d.type("an equivocating commander")
        assert "First step" in d.text() and "delays 2" not in d.text() and "{'Order" not in d.text()


@on_screen
async def test_lessons_are_folded_under_their_protocol() -> None:
    async with playing("impossibility/two_generals") as d:
        await d.press("m")
        assert re.search(r"▸ Two Generals +\d+ lessons", d.text())
        assert "no message is lost" not in d.text()
        await d.press("ctrl+l", "down")
        assert "▸   Two Generals: no message is lost" in d.text()
        await d.press("ctrl+e")
        assert (
            "▸ Two Generals 12 lessons" in d.prose("entries")
            and "no message is lost" not in d.text()
        )


@on_screen
async def test_an_ambiguous_name_filters_the_menu() -> None:
    async with starting(Playground(first=lambda: Menu(query="ring")), (80, 24)) as d:
        assert "Chang-Roberts" in d.text() and "Tutorial" not in d.text()


@on_screen
async def test_the_menu_says_that_a_protocol_is_not_included() -> None:
    async with starting(Playground(first=lambda: Menu(query=PAXOS_VARIANT)), (80, 24)) as d:
        await d.until(lambda: f"{PAXOS_VARIANT} is not included" in d.text())
        assert "Faster" not in d.text()


@on_screen
async def test_a_slide_title_leads_to_its_lesson() -> None:
    async with starting(Playground()) as d:
        assert "slide index" in " ".join(entry.more for entry in all_entries())
        await d.type("choosing a suit")
        assert "Slide: Leader: Choosing a Suitable Value" in d.text()
        await d.press("enter")
        assert d.where == "Play" and "adopts an unchosen value" in d.text()


@on_screen
async def test_the_first_screen_offers_free_play() -> None:
    async with starting(Playground(), (80, 24)) as d:
        for title in ("Paxos", "Raft", "Two-phase commit", "PBFT"):
            assert f"Free play: {title}" in d.text()
        await d.click("Free play: Raft", times=2)
        assert d.session.protocol.name == "replication/raft" and d.play.opened.playback is None


@on_screen
async def test_a_protocol_is_found_by_its_id_and_listed_by_its_title() -> None:
    async with starting(Playground(), (80, 24)) as d:
        await d.type("synod_ofcons")
        await d.until(lambda: "consensus/synod_ofcons" in d.pane("preview"))
        assert "▸ Synod " in d.pane("entries")


@on_screen
async def test_a_preview_offers_more_only_until_its_end() -> None:
    async with starting(Playground(), (80, 24)) as d:
        await d.until(lambda: "↓ more" in d.text())
        await d.press(*["ctrl+r"] * 20)
        assert "↓ more" not in d.text()
        await d.press("ctrl+t")
        assert "↓ more" in d.text()
