"""The static site in headless Chromium, from a plain host and below a path."""

import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from playground.catalog import scenario, scenarios
from playground.catalog.parts import Numbering
from playground.cli.run import run
from playground.player.answers import list_questions
from playground.player.first_lessons import read_semester
from playground.player.review import Review
from playground.web.site import runtime
from tests.web.browser import Tab, hosting
from tests.web.material import write_class

pytestmark = [pytest.mark.slow, pytest.mark.timeout(1200)]

NewTab = Callable[..., Tab]

CACHE = runtime.cache_folder()
"""The user's own, since a test's temporary home would fetch Pyodide again."""


class Site(NamedTuple):
    address: str
    lecturer: Path


@pytest.fixture(scope="module")
def site(chromium: Any, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    if not shutil.which("npm"):
        pytest.skip("not installed: npm")
    lecturer, host = write_class(tmp_path_factory.mktemp("class")), tmp_path_factory.mktemp("host")
    task = (lecturer / "labs/task.toml").read_text(encoding="utf-8")
    without_par = task.replace("par = 2", "").replace("Put words in its mouth", "No par")
    (lecturer / "labs/no_par.toml").write_text(without_par, encoding="utf-8")
    names = ("week1.toml", "labs/task.toml", "labs/no_par.toml", "relay.py")
    files = [str(lecturer / name) for name in names]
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
    tab.sees("Dueling leaders · 1 of 11")
    tab.sees("a2 acceptor")
    tab.press("x")
    tab.has_done("drop m")
    tab.press("f")
    tab.sees("Attacks")
    tab.sees("searching…", present=False)
    tab.sees("Fake ")
    tab.press("Escape")
    tab.sees("Attacks", present=False)
    tab.command("forge Accept p1>a2 n=(9, p1) value=X")
    tab.has_done("forge Accept")
    tab.press("u")
    tab.has_done("undo")

    tab.command("search agreement time=600")
    tab.command("duplicate m8")  # the screen answers during the search
    tab.has_done("duplicate m8")
    tab.press("S")
    tab.sees("Search stopped")
    tab.command("reach chosen")
    tab.sees("start of the trace")
    tab.press("Escape")
    tab.sees("start of the trace", present=False)

    tab.press("Tab")
    tab.sees("src > dst")
    tab.press("Tab")
    tab.sees("src > dst", present=False)

    tab.page.set_viewport_size({"width": 500, "height": 300})
    tab.sees("too small")
    tab.page.set_viewport_size({"width": 1000, "height": 700})
    tab.sees("too small", present=False)
    assert tab.page.url == f"{site.address}?open=consensus/px_duel"
    link = tab.link()
    assert "do=duplicate" in link
    tab.reload()
    assert tab.link() == link
    tab.press("u")
    tab.has_done("undo")
    assert "do=duplicate" not in tab.link()
    tab.page.close()

    friend = new_tab()
    friend.open(link)
    assert friend.link() == link
    friend.button("Menu")
    friend.click("Week one", times=2)
    friend.sees("Welcome")
    friend.select_all()
    friend.press("Control+c")
    assert "Welcome" in friend.read_clipboard()


def test_a_solved_challenge_is_downloaded_graded_and_uploaded(
    site: Site, new_tab: NewTab, tmp_path: Path
) -> None:
    tab = new_tab()
    tab.open(f"{site.address}?open=task&until=1")
    tab.command("search honest forgeries=1")
    tab.sees("attacks are off")
    tab.press("Escape")
    tab.command("forge Note a>b text=bye")
    tab.command("deliver m2")
    tab.has_done("deliver m2")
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
    first.open(f"{site.address}?open=relay")
    first.command("duplicate m1")
    first.has_done("duplicate m1")
    second = new_tab(beside=first)
    second.open(site.address, "Continue: Relay")
    second.press("Enter")
    second.has_done("duplicate m1")
    for tab, node in ((first, "a"), (second, "b")):
        tab.command(f"crash {node}")
        tab.has_done(f"crash {node}")
    for tab, node in ((first, "a"), (second, "b")):
        tab.reload()
        assert tab.link().endswith(f"do=crash+{node}")


def test_an_open_tab_finds_what_another_has_solved_and_continued(
    site: Site, new_tab: NewTab
) -> None:
    waiting = new_tab()
    waiting.open(site.address, "start here")
    first = new_tab(beside=waiting)
    first.open(f"{site.address}?open=task")
    first.command("forge Note a>b text=bye")
    first.command("deliver m2")
    first.sees("Solved in")
    waiting.page.bring_to_front()
    waiting.page.keyboard.type("labs/task.toml\n")
    waiting.sees("Solved in")
    waiting.command("bookmark later")
    waiting.has_done("bookmark later")
    first.page.bring_to_front()
    first.reload("Solved in")
    first.has_done("bookmark later")


def test_full_storage_is_offered_a_remedy(site: Site, new_tab: NewTab) -> None:
    tab = new_tab()
    for node in "ab":
        tab.open(f"{site.address}?open=relay")
        tab.command(f"crash {node}")
        tab.has_done(f"crash {node}")
        tab.page.goto("about:blank")
    tab.open(f"{site.address}?open=relay")
    tab.page.evaluate("""() => {
        for (let size = 1 << 23, n = 0; size; )
            try { localStorage.setItem(n++, "x".repeat(size)) } catch { size >>= 1 }
    }""")
    tab.command("duplicate m1")
    tab.click("Delete 2 oldest runs")
    tab.sees("type delete")
    tab.page.keyboard.type("delete\n")
    tab.has_done("duplicate m1")
    assert not tab.page.inner_text("#warning")


def open_before_last_part(tab: Tab, site: Site, name: str) -> None:
    numbering = Numbering(scenario.load(scenarios.find(name)).scenario.step)
    done = numbering.last - 1
    tab.open(f"{site.address}?open={name}&until={numbering.until(done)}", numbering.place(done))


def test_lessons_finished_in_two_tabs_are_both_remembered(site: Site, new_tab: NewTab) -> None:
    first = new_tab()
    open_before_last_part(first, site, "happens_before")
    second = new_tab(beside=first)
    open_before_last_part(second, site, "replicated_log")
    stored = "(name) => Object.values(localStorage).some((text) => text.endsWith(`/${name}\\n`))"
    for tab, name in ((first, "happens_before"), (second, "replicated_log")):
        tab.page.bring_to_front()
        tab.press("Space")
        tab.page.wait_for_function(stored, arg=name, polling=100)
    third = new_tab(beside=first)
    latest = next(p for p in read_semester().places if p.script.stem == "replicated_log")
    third.open(site.address, f"Continue week {latest.following.part.week}")
    third.page.keyboard.type("week 2")
    third.sees(f"1 of {len(read_semester().list_week(2))} done")


def test_answers_in_two_tabs_both_come_back(site: Site, new_tab: NewTab) -> None:
    first = new_tab()
    tabs = {"remote_call": first, "happens_before": new_tab(beside=first)}
    asked = {name: list_questions(scenarios.find(name))[0] for name in tabs}
    for name, tab in tabs.items():
        tab.page.bring_to_front()
        tab.open(f"{site.address}?open={name}&until={Review([asked[name]]).until}", "pick 1-")
    stored = "(text) => Object.values(localStorage).some((file) => file.includes(text))"
    for name, tab in tabs.items():
        question = asked[name].question
        tab.page.bring_to_front()
        tab.press("2" if question.choices[0] == question.answer else "1")
        tab.page.wait_for_function(stored, arg=f'/{name}", "step"', polling=100)
    new_tab(beside=first).open(site.address, "Answer 2 missed questions again")


def test_a_run_in_the_browsers_storage_survives_a_second_folder_and_a_correction(
    chromium: Any, home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    if not shutil.which("npm"):
        pytest.skip("not installed: npm")
    first, second = (write_class(home / week) / "labs/task.toml" for week in ("week1", "week2"))
    second.write_text(second.read_text().replace("Make b", "Again, make b"))
    monkeypatch.setattr(runtime, "cache_folder", lambda: CACHE)
    assert run(["site", "public", str(first)]) == 0
    with hosting(home / "public") as address, chromium.new_context() as context:
        tab = Tab(context)
        tab.open(f"{address}?open=task&until=1")
        tab.command("crash a")
        tab.has_done("crash a")
        first.write_text(first.read_text().replace("Make b", "Let b"))
        assert run(["site", "public", "week1/labs/task.toml", str(second.relative_to(home))]) == 0
        tab.reload("has been changed")
        assert tab.link() == f"{address}?open=week1/labs/task.toml&until=1&do=crash+a"


def test_a_missing_par_is_computed_in_the_browser(site: Site, new_tab: NewTab) -> None:
    tab = new_tab()
    tab.open(f"{site.address}?open=no_par")
    tab.sees("par 1 (fewest known)")
