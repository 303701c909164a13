"""The narration of a scenario with exercises, each of which waits for the user to act.

Progress follows from the session's commands, so undo keeps it and `--resume` restores it. Only
`why` is no such command, so a resumed session asks for it again.

An exercise with a `do` is guided: it accepts only a command that leads to the same world, so the
next text meets the state for which it was written. In a file that has such exercises, those for
`run` and `why` are guided too. One whose `do` would fail is not, or nothing could complete it.
"""

from collections.abc import Sequence
from functools import cached_property

from playground.catalog.course import CoursePlace
from playground.catalog.scenario import Exercise
from playground.core import World
from playground.notation import commands as c
from playground.notation.grammar import parse
from playground.player.action_ids import ActionId
from playground.player.actions import PLAY_ACTIONS, key_of
from playground.player.first_lessons import (
    FIRST_LESSONS,
    find_unfinished,
    lesson_name,
    record_completed,
)
from playground.player.narration_text import brighten
from playground.player.narrator import ScriptNarrator, StoryPage
from playground.player.open_session import OpenSession
from playground.player.review_narrator import ReviewNarrator
from playground.session.playback.playback import Playback
from playground.session.schedule import why_not_deliverable
from playground.session.state import State
from playground.text.errors import BadInput
from playground.text.markdown import parse_paragraphs, style_prose
from playground.text.styled_text import Line, line, make_visible, wrap

MESSAGE_EXERCISES: tuple[ActionId, ...] = ("deliver", "drop", "duplicate")

MOVING_GROUPS = ("message", "node", "link", "run", "search", "time")
MOVING_ACTIONS = frozenset(
    {each.id for each in PLAY_ACTIONS if each.group in MOVING_GROUPS} | {"return", "again", "setup"}
) - {"whole_queue", "faster", "slower", "why", "changed"}
"""The actions that change the run, or prepare a change. A guided exercise refuses their keys, so
that no form opens in vain.
"""

INSTRUCTIONS: dict[ActionId, str] = {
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
    "why": "ask why the run went as it did",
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
        # How many of the session's commands have been examined. Those of the script are skipped.
        self._commands_read = sum(len(step.do) for step in self._playback.scenario.step)
        self._completed = 0
        self._has_commands = any(exercise.do for exercise in self._exercises)
        # The session step at which the current exercise began, or 0 if that is not known yet. The
        # user's steps after it are a detour.
        self._exercise_start = 0

    @property
    def _next_exercise(self) -> Exercise | None:
        """The next exercise that the user has not done, or None once all are done."""
        self._read_new_commands()
        return self._exercises[self._completed] if self._completed < len(self._exercises) else None

    def _read_new_commands(self) -> None:
        """Count the exercises that the user has completed since the last call."""
        entries = self._opened.session.transcript
        while self._commands_read < len(entries) and self._completed < len(self._exercises):
            entry = entries[self._commands_read]
            start = entries[self._commands_read - 1].end.step if self._commands_read else 0
            end = entry.end.step
            self._commands_read += 1
            # Any command that goes back in the history, such as `goto`, counts as an undo.
            action = "undo" if end < start else _find_exercised_action(entry.command)
            if action == self._exercises[self._completed].action:
                self._complete_exercise(end)
            else:  # a detour; if it goes back beyond the exercise's start, that start moves too
                self._exercise_start = min(self._exercise_start or start, end)

    def _complete_exercise(self, step: int) -> None:
        self._completed += 1
        self._exercise_start = step
        if self._completed == len(self._exercises):
            record_completed(self._playback.file.path)

    def record_action(self, action: ActionId) -> None:
        waiting = self._next_exercise if self._active else None
        if waiting and waiting.action == action:
            self._complete_exercise(self._opened.session.state.step)

    @property
    def _guided(self) -> Exercise | None:
        """The waiting exercise, if it accepts only its own command."""
        waiting = self._next_exercise if self._has_commands and self._active else None
        if waiting is None or waiting.action == "why":
            return waiting
        if waiting.action == "run":
            return None if self._is_idle else waiting
        is_possible = waiting.do and self._try(parse(waiting.do)) is not None
        return waiting if is_possible else None

    @property
    def is_guided(self) -> bool:
        return self._guided is not None

    def _try(self, command: c.Command) -> World | None:
        """Return the world to which a command would lead, or None if it would fail."""
        trial = self._opened.session.fork()
        try:
            trial.do(command)
        except BadInput:
            return None
        return trial.world

    def _list_accepted(self, guided: Exercise) -> tuple[ActionId, ...]:
        """Return an exercise's action. The live run that the one before it has started goes on."""
        follows_run = self._completed and self._exercises[self._completed - 1].action == "run"
        return (guided.action, "run") if follows_run else (guided.action,)

    def refuse_action(self, action: str) -> str:
        guided = self._guided if action in MOVING_ACTIONS else None
        if guided is None or action in self._list_accepted(guided):
            return ""
        return _ask_for_key(guided)

    def refuse_commands(self, commands: Sequence[c.Command]) -> str:
        guided = self._guided
        if guided is None or not commands:
            return ""
        action = _find_exercised_action(commands[0])
        if len(commands) > 1 or action not in self._list_accepted(guided):
            return _ask_for_key(guided)
        if action == "run" or self._try(commands[0]) in (None, self._try(parse(guided.do))):
            return ""  # a command that fails has a better error of its own
        return _ask_for_command(guided, is_selected=self.required_message is not None)

    @property
    def required_message(self) -> int | None:
        guided = self._guided
        command = parse(guided.do) if guided and guided.do else None
        if not isinstance(command, c.MessageCommand):
            return None
        session = self._opened.session
        first, *others = session.resolver.flights(session.state, command)
        return None if others else first.key

    @property
    def _active(self) -> bool:
        """Whether the exercises have taken over from the script and its questions.

        They pause while the user walks along the trace of a search.
        """
        return self.walked is None and not self._opened.scripted and not self.open

    @property
    def exercise(self) -> list[Line]:
        waiting = self._next_exercise if self._active else None
        return [*map(brighten, parse_paragraphs(waiting.say))] if waiting else []

    @property
    def withheld(self) -> Line:
        """The exercises leave the script on purpose, so nothing is withheld after its end."""
        return super().withheld if self._opened.scripted else ()

    @property
    def heading(self) -> str:
        if not self._active:
            return super().heading
        if self._next_exercise is None:
            return "✓ tutorial complete"
        return f"exercise {self._completed + 1} of {len(self._exercises)}"

    @property
    def taught_actions(self) -> tuple[ActionId, ...] | None:
        if not self._active:
            return None
        if guided := self._guided:
            return (*self._list_accepted(guided), "help", "menu")
        waiting = self._next_exercise  # first, since it brings the count up to date
        shown = self._exercises[: self._completed + 1]
        newest_first: list[ActionId] = [exercise.action for exercise in reversed(shown)]
        if self._opened.session.state.has_faults and "undo" not in newest_first:
            newest_first.append("undo")
        if waiting:
            return (*newest_first, "menu")
        return ("app.following", "details", "help", "menu", *newest_first)

    @property
    def form_values(self) -> dict[str, str]:
        waiting = self._next_exercise if self._active else None
        given = {"pid": waiting.node, "input": waiting.input} if waiting else {}
        return {key: value for key, value in given.items() if value}

    @property
    def hint(self) -> str:
        return "" if self._active else super().hint

    def current_text(self) -> list[Line]:
        if not self._active:
            return super().current_text()
        if (exercise := self._next_exercise) is None:
            return self._closing_lines
        return [*self.exercise, self._instruction(exercise)]

    def page(self) -> StoryPage:
        return StoryPage([], self.current_text(), []) if self._active else super().page()

    def lines(self) -> list[Line]:
        return self.current_text() if self._active else super().lines()

    def max_step_lines(self, columns: int) -> int:
        instruction = line()  # stands for the row that names the key
        pages = [[*parse_paragraphs(each.say), instruction] for each in self._exercises]
        pages.append(self._closing_lines)
        rows = (sum(len(wrap(cells, columns)) for cells in page) for page in pages)
        return max(super().max_step_lines(columns), *rows)

    def _instruction(self, exercise: Exercise) -> Line:
        """Name the key for the exercise, or how to continue if it has become impossible."""
        state = self._opened.session.state
        action = exercise.action
        if self.is_guided:
            return _key_prompt(action, INSTRUCTIONS[action])
        if action in MESSAGE_EXERCISES and not _has_message_for(action, state):
            return _key_prompt("return", f"reset the run: there is no message to {action}")
        if action == "heal" and not state.world.cuts:
            return _key_prompt("cut", f"{INSTRUCTIONS['cut']} again: there is nothing to heal")
        if action == "recover" and not state.world.down:
            return _key_prompt("crash", f"{INSTRUCTIONS['crash']} again: no node is down")
        if action == "run" and self._is_idle:
            return _key_prompt("return", "reset the run: nothing can happen in this one")
        way_back = "" if action in ("undo", "why") else self._describe_way_back()
        return _key_prompt(action, INSTRUCTIONS[action] + way_back)

    def _describe_way_back(self) -> str:
        """Name the key that undoes the steps taken since the exercise began, if there are any."""
        detour = self._opened.session.state.step - self._exercise_start
        if not self._exercise_start or detour <= 0:
            return ""
        undo = key_of("undo") if detour == 1 else key_of("undo_all")
        return f" ({undo} undoes your detour)"

    @property
    def _is_idle(self) -> bool:
        session = self._opened.session
        return session.schedule(c.RunCommand("live", 1)).next(session.state) is None

    @cached_property
    def _closing_lines(self) -> list[Line]:
        point = self._playback.conclusion or "These keys work in every protocol."
        keys = style_prose(
            f"In a lesson, `{key_of('next')}` plays the script, the digits `1-9` answer "
            f"questions, and `{key_of('return')}` returns to the script."
        )
        done = line(("✓ Done. ", "good"), *style_prose(" ".join(point.split())), " ", *keys)
        if following := find_next_lesson(self._opened):
            lesson = f"open a lesson: {make_visible(following.title)}"
            return [done, _key_prompt("app.following", lesson)]
        return [done, _key_prompt("menu", "choose a lesson from the menu")]


def _ask_for_key(exercise: Exercise) -> str:
    action = exercise.action
    return f"not yet: press {key_of(action)} to {INSTRUCTIONS[action]}"


def _ask_for_command(exercise: Exercise, is_selected: bool) -> str:
    """Say how to correct a command of the right kind."""
    key = key_of(exercise.action)
    if is_selected:
        return f"this exercise needs another message, which is now selected: press {key}"
    need = f"this exercise needs “:{exercise.do}”"
    has_form = exercise.action not in (*MESSAGE_EXERCISES, "undo")
    return f"{need}; choose that, or press esc and {key} for a new form" if has_form else need


def _find_exercised_action(command: c.Command) -> ActionId | None:
    """Return the action of the exercise that a command would complete, if there is one."""
    match command:
        case c.MessageCommand(verb):
            return None if verb == "release" else verb
        case c.ForgeCommand():
            return "forge"
        case c.CrashCommand():
            return "crash"
        case c.RecoverCommand():
            return "recover"
        case c.CutCommand():
            return "cut"
        case c.HealCommand():
            return "heal"
        case c.AskCommand():
            return "ask"
        case c.RunCommand(seed=None):
            return "run"
        case c.UndoCommand():
            return "undo"
        case _:
            return None


def _has_message_for(action: ActionId, state: State) -> bool:
    if action == "deliver":
        return any(not why_not_deliverable(state, flight) for flight in state.flights.values())
    return bool(state.flights)


def _key_prompt(action: ActionId, purpose: str) -> Line:
    return line(("▸ Press ", "now"), (key_of(action), "key"), (f" to {purpose}.", "now"))
