"""Executes the commands that keys, clicks and forms produce."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import cached_property
from typing import TYPE_CHECKING, Any

from playground.session.schedule import why_not_deliverable
from playground.session.state import State
from playground.session.waiting import NothingToDo
from playground.text import commands as c
from playground.text.errors import BadInput
from playground.text.grammar import parse
from playground.text.styled_text import line, make_visible
from playground.tui.gestures.part import Part
from playground.tui.keys.actions import find_action
from playground.tui.lazy import lazy_import

if TYPE_CHECKING:
    from playground.search import request as search_request
    from playground.session import long_run
    from playground.session.long_run import LongTask
    from playground.session.playback import until
    from playground.tui.dialogs import long_run_screen
    from playground.tui.forms import suggest
    from playground.tui.gestures.gestures import Gestures
    from playground.tui.gestures.saving import SaveGestures
else:
    search_request = lazy_import("playground.search.request")
    until = lazy_import("playground.session.playback.until")
    long_run = lazy_import("playground.session.long_run")
    suggest = lazy_import("playground.tui.forms.suggest")
    long_run_screen = lazy_import("playground.tui.dialogs.long_run_screen")


class Commands(Part):
    """Executes commands and tracks which steps belong to each."""

    def __init__(self, gestures: Gestures) -> None:
        super().__init__(gestures)
        self._problem: str | None = None
        self.done: tuple[State | None, str] = (None, "")
        """The state after the last command, and that command."""

    def do(self, command: c.Command | str, continues: bool = False) -> str | None:
        """Execute a command and return the error message, if any.

        If it `continues` the previous command, both are undone and saved as one.
        """
        session = self.play.opened.session
        first, new = session.state.step, session.state.keys
        began = self.play.opened.began if continues else first
        try:
            command = parse(command) if isinstance(command, str) else command
            self.play.opened.check_allowed(command)
            if isinstance(command, c.RunCommand) and command.long:
                self.screen.call_later(self._run_long, command)
                return None
            session.do(command)
        except BadInput as error:
            idle = isinstance(error, NothingToDo)  # its advice names commands, not keys
            wrong = str(NothingToDo(self.gestures.auto.why_idle()) if idle else error)
            self.play.add_to_log(line(("✗ ", "bad"), make_visible(wrong)))
            return wrong
        self.report_journal_error()
        if isinstance(command, c.UndoCommand | c.RedoCommand | c.GoToCommand):
            self.gestures.auto.pause()  # or a live run would continue at once
            self.play.sync()
        elif session.state.step == first:
            self.play.sync(self.play.since)  # keep the last step's change marks
            if isinstance(command, c.RunCommand) and command.steps:
                self.play.notice(self._why_ended(command), wrong=False)
        else:
            self.join_steps(began)
            self.done = session.state, str(command)
            self.play.sync(first)
            if isinstance(command, c.EditCommand | c.ForgeCommand | c.ReplayCommand):
                self._select(new)
        return None

    def _select(self, key: int) -> None:
        """Select a message that the user has just made, unless `enter` could not deliver it."""
        state = self.play.opened.session.state
        if key in state.flights and why_not_deliverable(state, state.flights[key]) is None:
            self.play.selection.select(key)
            self.play.show_selection()

    def _run_long(self, command: c.RunCommand) -> None:
        """Execute a long run behind a progress dialog. Stopping it keeps the steps taken so far."""
        self.gestures.auto.pause()  # nothing else may step the session meanwhile
        parts = long_run.run_in_slices(self.play.opened.session, command)
        run = long_run.LongTask(str(command), command.steps, parts)
        first = self.play.opened.session.state.step

        def over(wrong: str | None) -> None:
            if wrong:
                self.play.add_to_log(line(("✗ ", "bad"), make_visible(wrong)))
                self.play.notice(wrong)
                return
            taken = self.play.opened.session.state.step - first
            self.report_journal_error()
            if taken:
                self.join_steps(first)
            self.done = self.play.opened.session.state, str(command)
            self.play.sync(first)
            if taken < command.steps:
                ended = "stopped" if run.stopped else "nothing more can happen"
                why = "" if run.stopped else f"; {self._why_ended(command)}"
                self.play.notice(f"{ended} after {taken:,} steps{why}", wrong=False)

        self.screen.app.push_screen(long_run_screen.LongRunScreen(run), over)

    def _why_ended(self, command: c.RunCommand) -> str:
        if command.policy == "bivalent":
            return "found no step that keeps two decisions possible"
        return self.gestures.auto.why_idle()

    def report_journal_error(self) -> None:
        """Report a journal write error, once."""
        problem = self.play.opened.journal.problem
        if problem != self._problem:
            self._problem = problem
            self.play.notice(problem or "")

    def act(self, command: c.Command | str) -> None:
        """Execute a command and show any error as a notification."""
        if wrong := self.execute(command) if isinstance(command, str) else self.do(command):
            self.play.notice(wrong)

    def act_on_all(self, lines: Sequence[str]) -> None:
        """Execute several independent commands, which `undo_command` undoes together."""
        before = self.play.opened.session.state
        commands, refused = [], []
        for each in lines:
            try:
                commands.append(self.play.opened.check_allowed(parse(each)))
            except BadInput as error:
                refused.append(error.sentence)
        total = sum(map(long_run.estimate_steps, commands))
        work = long_run.LongTask(
            f"{len(lines):,} commands",
            total,
            long_run.execute_all(
                self.play.opened.session, commands, lambda _, error: refused.append(error.sentence)
            ),
        )

        def over(_: str | None = None) -> None:
            self.report_journal_error()
            state = self.play.opened.session.state
            if state.step > before.step:
                self.join_steps(before.step)
                self.play.sync(before.step)
                if all(line.startswith("forge ") for line in lines):
                    self._select(before.keys)
            elif state is not before:
                self.play.sync()
            if refused:
                more = f" (and {len(refused) - 1} more)" if len(refused) > 1 else ""
                self.play.notice(f"{refused[0]}{more}")

        if long_run_screen.run_briefly(work):
            over()
        else:
            self.gestures.auto.pause()
            waiting = long_run_screen.LongRunScreen(work)
            self.screen.call_later(self.screen.app.push_screen, waiting, over)

    def execute(self, typed: str) -> str | None:
        """Execute typed text like `do`. It may also be `save FILE`, `until CONDITION`, `changed
        MOMENT [MOMENT]`, a search, or the name of an action.
        """
        if "\n" in typed:  # a form can produce several commands
            self.act_on_all(typed.splitlines())
            return None
        try:
            return self.do(parse(typed))
        except BadInput as error:
            return self._execute_other(typed, error)

    def _execute_other(self, typed: str, error: BadInput) -> str | None:
        """Handle text that is not a session command. `error` is its parse error."""
        words = typed.split(maxsplit=1)
        if words[:1] == ["until"]:
            return self.run_until(words[1] if len(words) > 1 else "")
        if words[:1] == ["save"] and len(words) > 1:
            return self.saving.save(words[1])
        if words[:1] == ["setup"] and len(words) > 1:
            return self.gestures.restart.set_up(typed)
        if words[:1] == ["changed"] and len(words) > 1:
            since, *rest = words[1].split()
            return self.gestures.times.show_changes(since, " ".join(rest))
        if words[:1] == ["why"]:
            return self.gestures.why.explain("".join(words[1:]).strip())
        if words and words[0] in search_request.VERBS:
            return self.gestures.searching.search(typed)
        if len(words) == 1 and (action := find_action(words[0])) is not None:
            self.screen.call_later(self.screen.run_action, action.id)
            return None
        more = next(suggest.completions(self.play.opened.session, typed), "")
        if len(words) > 1 and more:  # better than an example from another protocol
            return f"{typed!r} is incomplete; try {more!r}"
        return error.sentence

    def run_until(self, condition: str) -> str | None:
        """Run until a condition holds. Return an error message as `wait_for` does."""
        ahead = until.look_ahead(self.play.opened.session, condition)
        looking = long_run.LongTask(f"until {condition}", until.MAX_STEPS, ahead)
        return self.wait_for(looking, lambda: self.do(looking.result) if looking.result else None)

    @cached_property
    def saving(self) -> SaveGestures:
        from playground.tui.gestures.saving import SaveGestures  # not needed for the first screen

        return SaveGestures(self.gestures)

    def wait_for(self, work: LongTask[Any], then: Callable[[], str | None]) -> str | None:
        """Run a task and then `then`, with a progress dialog if the task is slow.

        Return the message of an error raised before the dialog opens; show a later one as a
        notification.
        """
        try:
            if long_run_screen.run_briefly(work):
                return then()
        except BadInput as error:
            return error.brief
        self.gestures.auto.pause()  # nothing else may step the session meanwhile

        def over(wrong: str | None) -> None:
            if wrong := wrong or then():
                self.play.notice(wrong)

        esc = line(("cancels", "dim"))
        waiting = long_run_screen.LongRunScreen(work, esc)
        self.screen.call_later(self.screen.app.push_screen, waiting, over)
        return None

    def join_steps(self, first: int) -> None:
        """Join all steps after step `first` into one command."""
        history = self.play.opened.session.history
        if history.branch.join(first, history.step):
            self.play.opened.journal.join(first)

    def undo_command(self) -> None:
        self.act(
            c.UndoCommand(max(self.play.opened.session.state.step - self.play.opened.began, 1))
        )
