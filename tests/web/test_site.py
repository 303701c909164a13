"""The static site in headless Chromium, from a plain host and below a path."""

from __future__ import annotations

import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from playground.cli.run import run
from tests.web.browser import Tab, hosting
from tests.web.conftest import write_class

pytestmark = [pytest.mark.slow, pytest.mark.timeout(1200)]

NewTab = Callable[..., Tab]


class Site(NamedTuple):
    address: str
    lecturer: Path


@pytest.fixture(scope="module")
def site(chromium: Any, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    if not shutil.which("npm"):
        pytest.skip("building a site needs npm")
    lecturer, host = write_class(tmp_path_factory.mktemp("class")), tmp_path_factory.mktemp("host")
    files = [str(lecturer / name) for name in ("week1.toml", "labs/task.toml", "relay.py")]
    assert run(["site", str(host / "~prof/my course"), *files]) == 0
    with hosting(host) as address:
        yield Site(f"{address}~prof/my%20course/", lecturer)


@pytest.fixture
def new_tab(chromium: Any, site: Site) -> Iterator[NewTab]:
    """Opens a tab, in a new browser profile or `beside` another.  None may use another host."""
    tabs: list[Tab] = []
    requests: list[str] = []

    def opened(beside: Tab | None = None) -> Tab:
        size = {"width": 1300, "height": 760}
        context = beside.page.context if beside else chromium.new_context(viewport=size)
        context.on("request", lambda request: requests.append(request.url))
        tabs.append(Tab(context))
        return tabs[-1]

    yield opened
    for tab in tabs:
        tab.page.context.close()
    assert [error for tab in tabs for error in tab.errors] == []
    assert [url for url in requests if not url.startswith((site.address, "blob:"))] == []


def test_a_student_meddles_searches_reloads_and_shares_the_run(site: Site, new_tab: NewTab) -> None:
    tab = new_tab()
    tab.open(site.address, "Week one")
    tab.page.keyboard.type("px_duel\n")
    tab.sees("narration · 1 of 11")
    tab.sees("╮╭ p2 proposer")  # the style sheet of a second screen applies
    tab.press("x")
    tab.sees("last: drop m7")
    tab.press("d")
    tab.sees("last: duplicate m8")
    tab.press("f")
    tab.sees("Attacks")
    tab.press("Escape")
    tab.command("forge Accept p1>a2 n=(9, p1) value=X")
    tab.sees("last: forge Accept")
    tab.press("u")
    tab.sees("last: duplicate m8")

    tab.command("search agreement time=600")
    tab.sees(" states")
    tab.press("s")  # the screen answers during the search
    tab.sees("last: deliver")
    tab.press("S")
    tab.sees("esc stops", present=False)
    tab.press("u")
    tab.command("reach chosen")
    tab.sees("deliver Accept")
    tab.press("Escape")
    tab.sees("deliver Accept", present=False)  # the result also names messages
    tab.sees("last: duplicate m8")

    tab.click("m9 ", times=2)
    tab.sees("last: deliver m9")
    tab.page.set_viewport_size({"width": 500, "height": 300})
    tab.sees("too small")
    tab.page.set_viewport_size({"width": 1000, "height": 700})
    tab.sees("last: deliver m9")
    assert tab.page.url == f"{site.address}?open=consensus/px_duel"
    link = tab.link()
    tab.reload("last: deliver m9")
    tab.press("u")
    tab.sees("last: duplicate m8")
    tab.page.close()

    friend = new_tab()
    friend.open(link, "last: deliver m9")
    assert "m8'" in friend.text()


def test_a_solved_challenge_is_downloaded_graded_and_uploaded(
    site: Site, new_tab: NewTab, tmp_path: Path
) -> None:
    tab = new_tab()
    tab.open(f"{site.address}?open=task&until=1", "Make b hear something else.")
    tab.command("forge Note a>b text=bye")
    tab.command("deliver m2")
    tab.sees("challenge solved")
    tab.button("Download")
    tab.sees("_solution.toml")
    with tab.page.expect_download() as started:
        tab.press("Enter")
    solution = tmp_path / started.value.suggested_filename
    started.value.save_as(solution)
    assert run(["grade", "--challenge", str(site.lecturer / "labs/task.toml"), str(solution)]) == 0

    lesson = tmp_path / "lesson.toml"
    lesson.write_text(
        'title = "From my disk"\nprotocol = "relay.py"\n[[step]]\ndo = ["ask a Start"]'
    )
    tab.page.set_input_files("input[type=file]", lesson)
    tab.sees("From my disk")
    tab.button("Menu")
    tab.sees("lesson.toml")
    tab.reload("lesson.toml")


def test_two_tabs_that_continue_one_run_keep_their_own(site: Site, new_tab: NewTab) -> None:
    first = new_tab()
    first.open(f"{site.address}?open=relay", "in flight")
    first.press("d")
    first.sees("last: duplicate m1")
    second = new_tab(beside=first)
    second.open(site.address, "Continue: Relay")
    second.press("Enter")
    second.sees("last: duplicate m1")
    for tab, node in ((first, "a"), (second, "b")):
        tab.command(f"crash {node}")
        tab.sees(f"last: crash {node}")
    first.reload("last: crash a")
    second.reload("last: crash b")
