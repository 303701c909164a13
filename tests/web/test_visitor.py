"""The app as a visitor gets it, without a browser: links, reloads, files and hidden actions."""

from base64 import b64encode
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

import msgspec
import pytest

from playground import consent
from playground.catalog import course, courses, modules, scenarios
from playground.catalog.part_names import RECORD
from playground.cli.run import run
from playground.config import Config
from playground.player import host as hosts
from playground.protocol.role import variables
from playground.session.journal.last_session import find_latest
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.values import text
from playground.web import links
from playground.web.shared import collect
from playground.web.visitor import opening
from playground.web.visitor.app import VisitorApp
from playground.web.visitor.driver import FromPage
from playground.web.visitor.host import VisitorHost
from playground.web.visitor.locating import link_to_run
from playground.web.visitor.opening import FirstScreen, open_link
from playground.web.visitor.page import Arrival, WebPage
from tests.not_included import PAXOS_VARIANT
from tests.parted import COMPARISON, write
from tests.tui.driver import Driver, on_screen, starting
from tests.web.material import write_class


class Browser:
    """Records what the app sends to its page."""

    def __init__(self, lecturer: Path) -> None:
        self.sent: dict[str, Any] = {}
        self.lecturer = lecturer
        self.page = WebPage(self.sent.__setitem__, Arrival(100, 30))
        shared = collect([str(lecturer / name) for name in ("week1.toml", "labs/task.toml")])
        shared.copy_to(Path())
        self.host = VisitorHost(self.page, shared.listed, [*shared.files])

    def open(self, suffix: str) -> FirstScreen:
        first = open_link(links.parse(suffix), self.host)
        if first.session is not None:
            first.session.close()
        return first

    @asynccontextmanager
    async def visiting(self, link: str = "", journal: str = "") -> AsyncIterator[Driver]:
        self.page.arrival = Arrival(100, 30, link, journal)
        async with starting(VisitorApp(self.page, self.host, Config()), (100, 30)) as d:
            yield d
            d.app.post_display_hook()

    def reloading(self) -> Any:
        return self.visiting(self.sent["place"]["link"], self.sent["place"]["journal"])


@pytest.fixture
def browser(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Browser:
    (tmp_path / "visitor").mkdir()
    monkeypatch.chdir(tmp_path / "visitor")
    made = Browser(write_class(tmp_path / "lecturer"))
    monkeypatch.setattr(hosts, "current", made.host)
    monkeypatch.setattr(modules, "_allowed_folders", [Path.cwd()])
    return made


def state(session: Session) -> object:
    """The run, its model and its nodes; comparable even if a protocol file was imported twice."""
    nodes = {pid: text(list(variables(node))) for pid, node in session.world.nodes.items()}
    return nodes, session.verdicts(), script_lines(session), session.world.rules.model


async def from_page(d: Driver, kind: str, value: Any) -> None:
    d.app.post_message(FromPage(kind, value))
    await d.pilot.pause()
    await d.pilot.pause()


@pytest.mark.parametrize(
    ("start", "lines"),
    [
        ("?open=px_duel&until=4", ["drop m7", "duplicate m8", "edit m9 value=X", "run fifo 6"]),
        ("?open=px_duel&until=4", ["undo 2", "crash a1 after=1", "finish"]),
        ("?open=raft&set=n=5", ["run live 120", "cut {p1} | {p2,p3,p4,p5}", "seed 3 random 20"]),
        ("?open=raft&set=p1.log=1+2&set=p2.log=empty", ["run live 30"]),
        ("?open=paxos&model=crashes=2", ["ask p1 Propose value=A", "crash a1", "crash a2"]),
        ("?open=week1&part=2&until=1", ['forge Note a>b text="a & b #1"', "finish"]),
    ],
)
def test_a_copied_link_leads_to_the_same_state(browser: Browser, start: str, lines: list[str]):
    opened = browser.open(start).session
    for line in lines:
        opened.session.execute(line)
    again = browser.open(link_to_run(opened, browser.host.own_files()).suffix())
    assert not again.problem and state(again.session.session) == state(opened.session)


def test_a_link_takes_names_as_people_type_them(browser: Browser) -> None:
    first = browser.open("?open=Two+Phase+Commit")
    assert first.session.session.protocol.name == "commit/two_phase_commit"
    assert first.notice.endswith("opened commit/two_phase_commit")
    assert not browser.open("?open=paxos").notice
    ambiguous = browser.open("?open=ring")
    assert ambiguous.screen.keywords == {"query": "ring"} and "choose one" in ambiguous.notice


def test_a_link_to_a_file_of_ones_own_names_its_protocol(browser: Browser) -> None:
    browser.host.upload("mine.toml", scenarios.find("wv_weights").read_bytes())
    opened = browser.open("?open=mine.toml").session
    link = link_to_run(opened, browser.host.own_files())
    assert link.open == "registers/weighted_voting"
    assert browser.open(link.suffix()).session.session.world == opened.session.world


@pytest.mark.parametrize(
    ("suffix", "why"),
    [
        ("?open=px_dual", "did you mean px_duel"),
        (f"?open={PAXOS_VARIANT.replace(' ', '+')}", f"{PAXOS_VARIANT} is not included"),
        ("?open=../lecturer/relay.py", "nothing is called"),
        ("?open=../lecturer/week1.toml", "nothing is called"),
        ("?open=" + "é" * 300, "nothing is called"),
        ("?open=raft&set=n=100000", "more than 50 nodes"),
        ("?open=raft&until=3", "no script"),
        ("?open=raft&model=crashes=many", "model"),
        ("?open=px_duel&set=acceptors=5", "does not apply"),
        ("?open=px_duel&part=1", "needs a course"),
        ("?open=week1&part=3", "parts 1 to 2"),
    ],
    ids=lambda value: value[:30],
)
def test_a_link_opens_only_what_is_on_offer(browser: Browser, suffix: str, why: str) -> None:
    with pytest.raises(BadInput, match=why):
        browser.open(suffix)


@pytest.mark.parametrize(
    ("command", "why"),
    [
        ("run+live+1000000", "at most 5,000 events"),
        ("run+bivalent+5", "may not ask"),
        ("save+x.toml", "command 2 of 3"),
        ("import+os", "command 2 of 3"),
    ],
)
def test_a_replay_stops_at_its_first_problem(browser: Browser, command: str, why: str) -> None:
    first = browser.open(f"?open=px_duel&until=0&do=crash+a1&do={command}&do=crash+a2")
    assert why in first.problem and first.session.session.state.step == 1
    assert not Path("x.toml").exists()


def test_a_replay_stops_at_its_deadline(browser: Browser, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(opening, "MAX_SECONDS", 0)
    assert "seconds" in browser.open("?open=raft&do=run+live+4000").problem


def test_python_files_outside_the_visitors_folder_never_run(browser: Browser) -> None:
    witness = browser.lecturer / "ran"
    (browser.lecturer / "own.py").write_text(f"open({str(witness)!r}, 'w').close()")
    for name in ("own.py", "absent.py"):  # the answer does not tell which of them exists
        Path("mine.toml").write_text(f'title = "x"\nprotocol = "../lecturer/{name}"')
        with pytest.raises(BadInput, match=f"{name} is not one of the protocols that are shared"):
            browser.open("?open=mine.toml")
    assert not witness.exists()


def test_a_program_never_starts_even_with_the_owners_consent(browser: Browser) -> None:
    Path("mine.toml").write_text('title = "x"\nprotocol = "node:echo:relay_words.py"')
    with (
        consent.set_policy(everything=True),
        pytest.raises(BadInput, match="never starts a program"),
    ):
        browser.open("?open=mine.toml")


def test_an_upload_replaces_nothing_and_leaves_nothing_broken(browser: Browser) -> None:
    duel, upload = scenarios.find("px_duel").read_bytes(), browser.host.upload
    assert [upload("week1.toml", duel), upload("week1.toml", duel)] == ["week1_2.toml"] * 2
    for name, content in (("x.py", b"1"), ("x.toml", b"title ="), ("y.toml", b"#" * 10**6 + duel)):
        with pytest.raises(BadInput):
            upload(name, content)
    assert browser.host.own_files() == ["week1_2.toml"]


@on_screen
async def test_a_solution_is_downloaded_and_graded_and_nothing_else_is_written(
    browser: Browser, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with browser.visiting("?open=task&until=1&do=forge+Note+a>b+text=bye") as d:
        await d.command("deliver m2")
        for name in ("../out", str(browser.lecturer / "out"), "~/out", "week1"):
            await d.command(f"save {name}")
            await d.press("escape")
        assert "download" not in browser.sent and "without a folder" in d.notices()
        await from_page(d, "action", "save")
        await d.press("enter")
    assert not [*browser.lecturer.parent.rglob("out.toml")]
    monkeypatch.setattr(modules, "_allowed_folders", [])
    handed_in = browser.lecturer / browser.sent["download"]["name"]
    handed_in.write_text(browser.sent["download"]["text"], encoding="utf-8")
    assert (
        run(["grade", "--challenge", str(browser.lecturer / "labs/task.toml"), str(handed_in)]) == 0
    )


@on_screen
async def test_a_link_to_a_part_of_an_index_opens_the_step_of_its_slide(browser: Browser) -> None:
    async with browser.visiting("?open=courses/chase&part=tpc_plain.2pc-phase-2") as d:
        assert "3 of 5" in d.text() and "Two votes are not enough" in d.text()


@on_screen
async def test_a_released_number_keeps_the_step_that_its_slide_had(browser: Browser) -> None:
    async with browser.visiting("?open=courses/chase&part=69") as d:
        assert "4b of 5" in d.text() and "Phase 2: each" in d.text()


def rewrite_course(*parts: str) -> None:
    tables = "".join(f'[[part]]\nminutes = 1\nplay = "{part}"\n' for part in parts)
    Path("week1.toml").write_text(f'title = "Week one"\n{tables}')


def test_a_copied_link_names_its_lesson_and_survives_changes_to_the_course(browser: Browser):
    link = link_to_run(
        browser.open("?open=week1&part=2&until=1").session, browser.host.own_files()
    ).suffix()
    assert link == "?open=week1.toml&part=labs/task.toml&until=1"
    rewrite_course("px_happy", "px_duel", "labs/task.toml")
    assert browser.open(link).session.place.number == 2
    rewrite_course("px_happy")
    alone = browser.open(link)
    assert alone.session.playback.file.path.name == "task.toml" and alone.session.place is None
    assert "not in this course" in alone.notice


@pytest.mark.parametrize("part", ["page.gone", "../lecturer/week1.toml", "raft", "courses/cap"])
def test_a_link_to_a_part_that_is_gone_opens_the_contents(browser: Browser, part: str) -> None:
    first = browser.open(f"?open=week1&part={part}")
    assert first.screen.func.__name__ == "ContentsScreen" and "has no part" in first.problem


def test_a_released_number_opens_its_lesson_after_that_has_left_the_course(
    browser: Browser, monkeypatch: pytest.MonkeyPatch
) -> None:
    before = browser.open("?open=courses/inf346&part=8").session
    assert before.playback.file.path.stem == "abd_basic" and before.session.state.step > 0
    whole = course.load(courses.find("inf346"))
    kept = [part for part in whole.course.part if part.play != "registers/abd_basic"]
    cut = replace(whole, course=msgspec.structs.replace(whole.course, part=kept))
    monkeypatch.setattr(course, "load", lambda path: cut)
    after = browser.open("?open=courses/inf346&part=8").session
    assert after.place is None and after.session.world == before.session.world


@on_screen
async def test_a_reload_resumes_a_run_in_its_course_and_as_a_lecture(browser: Browser) -> None:
    async with browser.visiting("?open=week1&part=1") as d:
        await d.press("space", "space", "d", "u", "x", "L")
        before = state(d.session)
    async with browser.reloading() as d:
        await d.until(lambda: d.where == "Lecture")
        assert state(d.session) == before and d.play.opened.place.number == 1
        await from_page(d, "action", "menu")
        assert d.where == "ContentsScreen"


@on_screen
async def test_a_reload_resumes_a_comparison_off_its_script(browser: Browser) -> None:
    async with browser.visiting("?open=coordinator_dies&until=1") as d:
        await d.command("crash p1")
        await d.press("c", "enter")  # a what-if in all lanes
        assert d.app.screen.side_by_side.turns[-1].summary
        before = d.app.screen.side_by_side.sessions
    async with browser.reloading() as d:
        after = d.app.screen.side_by_side.sessions
        assert [s.world for s in after.values()] == [s.world for s in before.values()]


@on_screen
async def test_a_bad_link_leads_to_the_menu_where_an_upload_opens(browser: Browser) -> None:
    async with browser.visiting("?open=nothing") as d:
        assert d.where == "Menu" and "nothing is called 'nothing'" in d.notices()
        assert "Week one" in d.text() and "Put words in its mouth" in d.text()
        content = b64encode(scenarios.find("px_duel").read_bytes()).decode()
        await from_page(d, "upload", {"name": "mine.toml", "base64": content})
        await d.until(lambda: d.where == "Play")
        await d.until(lambda: d.app.focused is not None)
        await d.press("ctrl+n")
        assert "editor" not in d.notices() and not [*Path().glob("dueling*")]
        await d.press("q", "ctrl+q", "E", "question_mark")
        await d.until(lambda: d.where == "HelpScreen")
        listed = [item.value for item in d.app.screen._items]
        assert "save" in listed and not {"quit", "reload", "narrate"} & {*listed}


def test_a_link_counts_whole_steps_or_names_a_part(browser: Browser) -> None:
    write(Path())
    for until, place, step in (("1", "1b of 2", 10), ("1a", "1a of 2", 7), ("2", "2b of 2", 16)):
        opened = opening._open_exact("alone.toml", links.parse(f"?open=a&until={until}")).session
        opened.close()
        assert (opened.playback.place, opened.session.state.step) == (place, step)


def test_next_in_a_link_to_a_comparison_takes_a_whole_step(browser: Browser) -> None:
    write(Path(), COMPARISON)
    for command, place in (("next", "1b of 2"), ("next+part", "1a of 2")):
        first = opening._open_exact("alone.toml", links.parse(f"?open=a&until=0&do={command}"))
        assert first.screen.args[0].place == place


def test_the_commands_of_a_link_to_a_challenge_follow_its_start(browser: Browser) -> None:
    first = browser.open("?open=alone_at_dawn&do=ask+A+Start+plan%3Ddawn")
    assert not first.problem and first.session.session.state.step == 1
    assert browser.open("?open=alone_at_dawn").session.playback.position == 1


@pytest.mark.parametrize("kept", ["all", "reversed half"])
def test_every_released_link_to_the_semester_opens_its_lesson(
    browser: Browser, monkeypatch: pytest.MonkeyPatch, kept: str
) -> None:
    file = course.load(courses.find("semester"))
    if kept != "all":
        parts = file.course.part[::-2]
        file = replace(file, course=msgspec.structs.replace(file.course, part=parts))
    monkeypatch.setattr(course, "load", lambda path: file)
    rows = [row.split() for row in RECORD.read_text("utf-8").splitlines()]
    for _, number, name, start in (row for row in rows if row[0] == "semester"):
        for part in (number, name):
            first = browser.open(f"?open=courses/semester&part={part}")
            script = first.session.playback if first.session else first.screen.args[0]
            assert script.file.path.stem == name and not first.problem
            assert part == name or script.numbering.number(script.position) == int(start)


def test_a_link_keeps_the_names_of_the_nodes(browser: Browser) -> None:
    opened = browser.open("?open=paxos&set=names%3DAlice+Bob+0+1+2").session
    opened.session.execute("crash 0")
    again = browser.open(link_to_run(opened, browser.host.own_files()).suffix()).session
    assert again.session.world == opened.session.world
    assert again.session.world.down == {"0"}


@pytest.mark.parametrize("link", ["?open=px_duel&until=4&do=drop+m7", "?open=raft&set=n=5"])
@on_screen
async def test_a_link_leaves_no_journal_and_a_reload_shows_it_again(browser: Browser, link: str):
    async with browser.visiting(link) as d:
        before = state(d.session)
    assert find_latest() is None
    async with browser.reloading() as d:
        assert state(d.session) == before and not d.notices()
