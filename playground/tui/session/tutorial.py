"""The narration of a scenario with exercises, each of which waits for the user to act.

Progress follows from the session's commands, so undo keeps it and `--resume` restores it.
"""

from __future__ import annotations

from functools import cached_property

from playground.catalog.course import CoursePlace
from playground.catalog.scenario import Exercise
from playground.session.playback.playback import Playback
from playground.session.schedule import why_not_deliverable
from playground.text.commands import RunCommand
from playground.text.markdown import parse_paragraphs
from playground.text.styled_text import Line, line, make_visible, style_prose, wrap
from playground.tui.keys.actions import key_of
from playground.tui.session.first_lessons import (
    FIRST_LESSONS,
    find_unfinished,
    lesson_name,
    record_completed,
)
from playground.tui.session.narration_text import brighten
from playground.tui.session.narrator import ScriptNarrator, StoryPage
from playground.tui.session.open_session import OpenSession
from playground.tui.session.review_narrator import ReviewNarrator

INSTRUCTIONS = {
    "deliver": "deliver the selected message",
    "drop": "drop the selected message",
    "duplicate": "duplicate the selected message",
    "forge": "forge a message",
    "crash": "crash a node",
    "cut": "partition the network",
    "undo": "undo the last event",
    "ask": "submit a request",
    "run": "run the protocol",
    "heal": "heal the partition",
    "recover": "recover the node",
}


def find_next_lesson(opened: OpenSession) -> CoursePlace | None:
    """Return the next part of the course or, after the tutorial, the semester's next lesson."""
    path = opened.playback.file.path if opened.playback else None
    if opened.place is not None or path is None or lesson_name(path) != FIRST_LESSONS[0]:
        return opened.following
    return find_unfinished()


def narrator_for(opened: OpenSession) -> ScriptNarrator:
    """Return the narrator for a session: a review's, or a tutorial's if it has exercises."""
    if opened.review is not None:
        return ReviewNarrator(opened, opened.review)
    if opened.playback is not None and opened.playback.scenario.exercise:
        return TutorialNarrator(opened)
    return ScriptNarrator(opened)


class TutorialNarrator(ScriptNarrator):
    """A narrator that presents a scenario's exercises after its script."""

    _playback: Playback

    def __init__(self, opened: OpenSession) -> None:
        super().__init__(opened)
        self._exercises = self._playback.scenario.exercise
        self._read = sum(len(step.do) for step in self._playback.scenario.step)  # of the transcript
        self._completed = 0
        self._home = 0  # the step at which the current exercise began

    @property
    def _waiting(self) -> Exercise | None:
        """The next exercise that the user has not done, or None once all are done."""
        entries = self._opened.session.transcript
        while self._read < len(entries) and self._completed < len(self._exercises):
            command, end, _ = entries[self._read]
            back = self._read > 0 and end.step < entries[self._read - 1].end.step
            action = "undo" if back else str(command).split()[0]
            self._read += 1
            done = action == self._exercises[self._completed].action
            self._completed += done
            start = entries[self._read - 2].end.step if self._read > 1 else 0
            self._home = end.step if done else min(self._home or start, end.step)
            if self._completed == len(self._exercises):
                record_completed(self._playback.file.path)
        return self._exercises[self._completed] if self._completed < len(self._exercises) else None

    @property
    def _active(self) -> bool:
        return self.walked is None and not self._opened.scripted and not self.open

    @property
    def exercise(self) -> list[Line]:
        waiting = self._waiting if self._active else None
        return [*map(brighten, parse_paragraphs(waiting.say))] if waiting else []

    @property
    def withheld(self) -> Line:
        return super().withheld if self._opened.scripted else ()

    @property
    def heading(self) -> str:
        if not self._active:
            return super().heading
        if self._waiting is None:
            return "✓ tutorial complete"
        return f"exercise {self._completed + 1} of {len(self._exercises)}"

    @property
    def taught_actions(self) -> tuple[str, ...] | None:
        if not self._active:
            return None
        closing = ("menu",) if self._waiting else ("app.following", "details", "help", "menu")
        shown = self._exercises[: self._completed + 1]
        newest = [exercise.action for exercise in shown[::-1]]
        return (*newest, *closing) if self._waiting else (*closing, *newest)

    @property
    def form_values(self) -> dict[str, str]:
        waiting = self._waiting if self._active else None
        given = {"pid": waiting.node, "input": waiting.input} if waiting else {}
        return {key: value for key, value in given.items() if value}

    @property
    def hint(self) -> str:
        return "" if self._active else super().hint

    def current_text(self) -> list[Line]:
        if not self._active:
            return super().current_text()
        if (exercise := self._waiting) is None:
            return self._closing_lines
        return [*self.exercise, self._instruction(exercise)]

    def page(self) -> StoryPage:
        return StoryPage([], self.current_text(), []) if self._active else super().page()

    def lines(self) -> list[Line]:
        return self.current_text() if self._active else super().lines()

    def max_step_lines(self, columns: int) -> int:
        pages = [[*parse_paragraphs(each.say), ()] for each in self._exercises]
        pages.append(self._closing_lines)
        rows = (sum(len(wrap(cells, columns)) for cells in page) for page in pages)
        return max(super().max_step_lines(columns), *rows)

    def _instruction(self, exercise: Exercise) -> Line:
        """Name the key for the exercise, or how to continue if it has become impossible."""
        state = self._opened.session.state
        action = exercise.action
        flights = state.flights.values()
        usable = (f for f in flights if action != "deliver" or not why_not_deliverable(state, f))
        if action in ("deliver", "drop", "duplicate") and next(usable, None) is None:
            return _key_prompt("return", f"reset the run: there is no message to {action}")
        if action == "heal" and not state.world.cuts:
            return _key_prompt("cut", f"{INSTRUCTIONS['cut']} again: there is nothing to heal")
        if action == "recover" and not state.world.down:
            return _key_prompt("crash", f"{INSTRUCTIONS['crash']} again: no node is down")
        if action == "run" and self._is_idle:
            return _key_prompt("return", "reset the run: nothing can happen in this one")
        detour = state.step - self._home if self._home and action != "undo" else 0
        undo = key_of("undo" if detour == 1 else "undo_all")
        back = f" ({undo} undoes your detour)" if detour > 0 else ""
        return _key_prompt(action, INSTRUCTIONS[action] + back)

    @property
    def _is_idle(self) -> bool:
        session = self._opened.session
        return session.schedule(RunCommand("live", 1)).next(session.state) is None

    @cached_property
    def _closing_lines(self) -> list[Line]:
        point = self._playback.conclusion or "These keys work in every protocol."
        done = line(("✓ Done. ", "good"), *style_prose(" ".join(point.split())))
        more = style_prose(
            f"`{key_of('details')}` shows the details, and `{key_of('help')}` lists all keys."
        )
        if following := find_next_lesson(self._opened):
            lesson = f"open a lesson: {make_visible(following.title)}"
            return [done, more, _key_prompt("app.following", lesson)]
        return [done, more, _key_prompt("menu", "choose a lesson from the menu")]


def _key_prompt(action: str, purpose: str) -> Line:
    return line(("▸ Press ", "now"), (key_of(action), "key"), (f" to {purpose}.", "now"))
