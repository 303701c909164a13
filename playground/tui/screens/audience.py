"""A lecture as its audience sees it, on other terminals or in browsers.

It follows the lecturer step by step, also off the script.  Nothing can be done here.
"""

from __future__ import annotations

from pathlib import Path

from textual import events
from textual.app import ComposeResult
from textual.screen import Screen

from playground.catalog import course, scenario, scenarios
from playground.journal.journal import Journal
from playground.lecture import place as lecture_place
from playground.lecture.place import LecturePlace
from playground.scripts.playback import Playback
from playground.side_by_side.compare import SideBySide
from playground.text.errors import BadInput
from playground.text.styled_text import line, visible
from playground.tui.screens.compare_lecture import ComparisonView
from playground.tui.screens.course import Page
from playground.tui.screens.lecture_view import LectureView
from playground.tui.session.lane_story import LaneStory
from playground.tui.session.open_session import OpenSession
from playground.tui.session.questions import Questions
from playground.tui.session.story import ScriptStory
from playground.tui.widgets.prose import Prose

PACE = 0.3
"""Seconds between two looks at where the lecture is."""


class Watching:
    """A screen of a lecture, without what a lecturer can do."""

    def lead(self, *_: object) -> None:
        """Nobody follows those who follow."""

    @property
    def ahead(self) -> bool:
        return False

    def action_forward(self) -> None:
        """Only the lecturer moves on."""

    def execute(self, typed: str) -> str:
        return "only the lecturer can run commands"

    def check_action(self, action: str, parameters: tuple[object, ...]) -> bool:
        return action == "large"

    def on_click(self, event: events.Click) -> None:
        event.stop()
        event.prevent_default()


class WatchedLecture(Watching, LectureView): ...


class WatchedComparison(Watching, ComparisonView): ...


class WatchedPage(Watching, Page): ...


class Audience(Screen[None]):
    """Below the lecture; to be seen until it begins."""

    def __init__(self) -> None:
        super().__init__(id="audience")
        self._here: LecturePlace | None = None

    def compose(self) -> ComposeResult:
        yield Prose(id="waiting")

    def on_mount(self) -> None:
        self.query_one(Prose).say([line("The lecture has not begun.")])
        self.set_interval(PACE, self._follow)

    def _follow(self) -> None:
        found = lecture_place.read()
        if found is None or found[0] == self._here:
            return
        self._here = found[0]
        try:
            screen = _watched(self._here)
        except BadInput as error:
            self.notify(visible(error.brief), severity="warning", markup=False)
            return
        if self.app.screen is self:
            self.app.push_screen(screen)
        else:
            self.app.switch_screen(screen)


def _watched(here: LecturePlace) -> Screen[None]:
    """What the lecturer shows.  Raises BadInput if it is not there."""
    if not here.script:
        return WatchedPage(course.CoursePlace(course.load(Path(here.course)), here.part))
    path = Path(here.script)
    asked: Questions
    if scenarios.has(scenarios.LANE, path):
        lanes = SideBySide(path)
        while lanes.done < min(here.step, lanes.total):
            lanes.next()
        for command in here.detour:  # "" stands for a step of the script
            lanes.finish(lanes.begin(command or None))
        asked = story = LaneStory(lanes)
        watched: Screen[None] = WatchedComparison(lanes, story, None)
    else:
        playback = Playback(scenario.load(path))
        for _ in playback.play(here.step):
            pass
        for command in here.detour:
            playback.session.say(command)
        game = OpenSession(playback.session, playback, Journal(Path()))
        asked = script = ScriptStory(game)
        watched = WatchedLecture(game, script, playback.began)
    if here.told:
        asked.reveal()
    return watched
