"""Links, files and runs of one week still work after the lecturer has published again."""

import shutil
from pathlib import Path

import pytest

from playground.catalog import modules, scenario
from playground.player import host as hosts
from playground.player.open_session import OpenSession
from playground.session.journal.journal import begin_resume
from playground.session.journal.last_session import find_all
from playground.web import links
from playground.web.shared import collect
from playground.web.visitor.host import VisitorHost
from playground.web.visitor.opening import FirstScreen, open_link
from playground.web.visitor.page import Arrival, WebPage
from tests.web.material import write_class

TASK = "week1/labs/task.toml"
LINK = "?open=labs/task.toml&until=1"
SOLUTION = ("forge Note a>b text=bye", "deliver m2")


class Class:
    """A lecturer's folder, and the folder of a visitor, which keeps only the visitor's files."""

    def __init__(self, home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.lecturer, self._monkeypatch = home / "lecturer", monkeypatch
        write_class(self.lecturer / "week1")
        write_class(self.lecturer / "week2")
        self.correct("Put words", "Week 2: put words", "week2/labs/task.toml")
        (home / "visitor").mkdir()
        monkeypatch.chdir(home / "visitor")
        self.host = VisitorHost(WebPage(lambda *_: None, Arrival(100, 30)), [], [])
        self.publish(TASK)

    def publish(self, *names: str) -> None:
        for name in self.host.shared:
            Path(name).unlink()
        self._monkeypatch.setattr(modules, "_allowed_folders", [])
        shared = collect([str(self.lecturer / name) for name in names])
        shared.copy_to(Path())
        self.host = VisitorHost(
            WebPage(lambda *_: None, Arrival(100, 30)), shared.listed, [*shared.files]
        )
        self._monkeypatch.setattr(modules, "_allowed_folders", [Path.cwd()])
        self._monkeypatch.setattr(hosts, "current", self.host)

    def correct(self, old: str, new: str, name: str = TASK) -> None:
        path = self.lecturer / name
        assert old in path.read_text()
        path.write_text(path.read_text().replace(old, new))

    def open(self, link: str, journal: str = "") -> FirstScreen:
        first = open_link(links.parse(link), self.host, journal)
        first.session.close()
        return first

    def play(self, link: str, *lines: str) -> OpenSession:
        opened = open_link(links.parse(link), self.host).session
        for line in lines:
            opened.session.execute(line)
        opened.close()
        return opened


@pytest.fixture
def course(home: Path, monkeypatch: pytest.MonkeyPatch) -> Class:
    return Class(home, monkeypatch)


def test_names_below_the_root_do_not_depend_on_the_other_files(home: Path) -> None:
    write_class(home / "week1")
    write_class(home / "week2")
    assert collect([TASK], home).listed == (TASK,)
    assert collect(["week2/labs/task.toml", TASK], home).listed[1] == TASK
    assert collect([TASK], home / "week2").listed == ("labs/task.toml",)


def test_links_runs_and_files_survive_a_second_folder(course: Class) -> None:
    solved, free = course.play(LINK, *SOLUTION), course.play("?open=relay.py", "crash a")
    solved.begin_save("mine").finish()
    shutil.copy("mine.toml", download := course.lecturer / "download.toml")
    continued = course.play("?open=mine.toml&until=99", "crash a")
    course.publish(TASK, "week2/labs/task.toml")

    first = course.open(LINK)
    assert first.session.title == solved.title and f"this is {TASK}" in first.problem
    for run in (solved, free, continued):
        again = course.open("", run.journal.path.name)
        assert not again.problem and not again.session.warning
        assert again.session.session.state.step == run.session.state.step
    for name in ("mine.toml", course.host.upload("again.toml", download.read_bytes())):
        assert scenario.load(Path(name)).scenario.protocol == "week1/relay.py"
        assert course.open(f"?open={name}&until=99").session.solvers_allowed


def test_a_run_finds_its_week_among_files_of_one_name(course: Class) -> None:
    run = course.play(LINK, *SOLUTION)
    course.publish("week2/labs/task.toml", TASK)
    again = course.open(LINK, run.journal.path.name)
    assert again.session.title == run.title and not again.problem


def test_a_link_survives_the_removal_of_the_other_folder(course: Class) -> None:
    assert "this is labs/task.toml" in course.open(f"?open={TASK}").problem


@pytest.mark.parametrize("in_use", [False, True])
def test_a_reload_keeps_the_steps_if_only_the_wording_or_goal_was_corrected(
    course: Class, in_use: bool
) -> None:
    course.correct("[challenge]", '[[step]]\nsay = "A hint."\n[challenge]')
    course.publish(TASK)
    run = open_link(links.parse("?open=task&until=2"), course.host).session
    run.session.execute("crash a")
    if not in_use:
        run.close()
    course.correct('[[step]]\nsay = "A hint."\n', "")
    course.correct("par = 2", "par = 1")
    course.publish(TASK)
    first = course.open(LINK, run.journal.path.name)
    opened = first.session
    assert "has been changed" in first.problem and opened.playback.scenario.challenge.par == 1
    assert (opened.playback.position, opened.session.state.step) == (1, 2)
    assert not course.open(LINK, opened.journal.path.name).problem
    run.close()


def test_a_reload_starts_again_if_the_script_was_corrected(course: Class) -> None:
    run = course.play(LINK, *SOLUTION)
    course.correct("ask a Start", "ask b Start")
    course.publish(TASK)
    first = course.open(LINK, run.journal.path.name)
    assert "starts again" in first.problem
    assert first.session.playback.scenario.step[0].do == ["ask b Start"]

    assert run.journal.path in [each.path for each in find_all()]
    resuming = begin_resume(run.journal.path)
    resuming.finish()
    old = OpenSession.from_journal(resuming)
    old.close()
    assert "old version of the challenge; reload the page" in old.warning
    saved = scenario.load(old.begin_save("mine").finish()).scenario
    assert "initial state" in old.attempt.find_fault(saved)


def test_a_link_to_a_courses_challenge_opens_its_task_and_later_the_attempt(course: Class) -> None:
    course.publish("week1/week1.toml")
    link = "?open=week1.toml&part=2"
    assert course.open(link).session.playback.position == 1
    course.play(link, *SOLUTION)
    assert course.open(link).session.attempt.is_solved
    assert course.open(f"{link}&lecture=1").session.session.state.step == 1
    assert not course.open(f"{link}&until=1&do=deliver+m1").session.attempt.is_solved


@pytest.mark.parametrize("link", ["?open=task", LINK])
def test_a_challenges_own_link_opens_the_solution(course: Class, link: str) -> None:
    course.play(LINK, *SOLUTION)
    assert course.open(link).session.attempt.is_solved
    assert not course.open(f"{link}&lecture=1").session.attempt.is_solved


def test_a_reload_finds_a_run_that_another_tab_has_continued(course: Class) -> None:
    name = course.play("?open=relay.py", "crash a").journal.path.name
    other = open_link(links.parse(""), course.host, name).session
    other.session.execute("crash b")
    assert course.open("?open=relay.py", name).session.session.world.down == {"a", "b"}
    other.journal.path.unlink()
    assert "starts again" in course.open("?open=relay.py", name).problem
