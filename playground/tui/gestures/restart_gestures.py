"""Actions that start again: from step 0, with another set-up, or with edited files."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from textual.message import Message

from playground.catalog.modules import list_sources, require_siblings
from playground.files.encodings import try_read_text
from playground.lazy import lazy_import
from playground.player import host
from playground.player.actions import key_of
from playground.player.open_session import OpenSession
from playground.text.errors import BadInput
from playground.tui.gestures.auto_run import AutoRun
from playground.tui.gestures.commands import Commands
from playground.tui.gestures.part import GesturePart, PlayView

if TYPE_CHECKING:
    from playground.session import simulate
    from playground.session.journal import reload
    from playground.tui.dialogs import consent_screen, pick_screen, setup_screen
else:
    simulate = lazy_import("playground.session.simulate")
    reload = lazy_import("playground.session.journal.reload")
    consent_screen = lazy_import("playground.tui.dialogs.consent_screen")
    pick_screen = lazy_import("playground.tui.dialogs.pick_screen")
    setup_screen = lazy_import("playground.tui.dialogs.setup_screen")

EARLIER_RUN_NOTE = "stays in the menu, under earlier runs"

WATCH_SECONDS = 1.0


@dataclass
class Restarted(Message):
    """Asks the app to show another session, with a notice; `details` make the notice a page."""

    opened: OpenSession
    notice: str
    details: Sequence[str] = ()


class RestartGestures(GesturePart):
    """The actions that restart with another set-up or reload edited files."""

    has_edits = False
    """Whether the files of the run had changed at the last `check_files`."""

    def __init__(self, play: PlayView, commands: Commands, auto: AutoRun) -> None:
        super().__init__(play)
        self._commands = commands
        self._auto = auto
        self._loaded: dict[Path, str] = {}  # the text of each watched file

    def watch_files(self, announce: Callable[[], None]) -> None:
        """Call `announce` once the protocol or the scenario has been edited."""
        if "reload" in host.current.hidden:
            return
        sources = list_sources(self.opened.session.protocol.module)
        self._loaded = {file: try_read_text(file) for file in sources}
        if script := self.opened.playback:
            self._loaded[script.file.path] = script.file.source

        def check() -> None:
            if not self.has_edits and self.check_files():
                announce()

        self.screen.set_interval(WATCH_SECONDS, check)

    def check_files(self) -> bool:
        """Check for edits now. It compares texts, as some file systems keep only whole seconds."""
        self.has_edits = any(try_read_text(file) != text for file, text in self._loaded.items())
        return self.has_edits

    def action_again(self) -> None:
        """Go back to step 0. In free play, submit the workload again, with the late request, and
        in a challenge, play the set-up.
        """
        opened = self.opened
        lines = [] if opened.playback else simulate.repeat_workload(opened.session)
        self._commands.act("goto 0")
        self._commands.act_on_all(lines)
        if opened.playback and opened.playback.scenario.challenge:
            opened.open_task()
            self.play.sync(0)

    def action_setup(self) -> None:
        opened = self.opened
        self._pause()
        remark = "Starts a new run, without the script." if opened.playback else "Starts a new run."
        if self.opened.is_unsaved:
            remark += f" This one has no journal and is lost unless you save it ({key_of('save')})."
        elif opened.journal.path.is_file():
            remark += f" This one {EARLIER_RUN_NOTE}."
        try:
            session = opened.session
            form = setup_screen.setup_screen(session.protocol, session.setup, self._start, remark)
        except BadInput as error:
            if not consent_screen.ask_if_refused(self.screen.app, error, self.action_setup):
                self.play.notice(error.brief)
        else:
            self.screen.app.push_screen(form)

    def set_up(self, command: str) -> str | None:
        """Execute `setup NAME=VALUE ...` and return the error message, if any."""
        if self.opened.is_unsaved:
            keys = f"{key_of('save')} saves it, {key_of('setup')} replaces it"
            return f"this run has no journal and would be lost; {keys}"
        return self._start(command)

    def _start(self, command: str) -> str | None:
        old = self.opened
        try:
            opened = OpenSession.set_up(old.session.protocol, command)
        except BadInput as error:
            retry = partial(self._start, command)
            is_asking = consent_screen.ask_if_refused(self.screen.app, error, retry)
            return None if is_asking else error.brief
        self._pause()
        notice = f"the previous run {EARLIER_RUN_NOTE}" if old.journal.path.is_file() else ""
        self.screen.post_message(Restarted(opened, notice))
        return None

    def action_reload(self) -> None:
        self.load_edits(f"Fix the file, then press {key_of('reload')}.")

    def load_edits(self, advice: str) -> None:
        """Load the edited files, and replay the user's commands. `advice` follows an error."""
        old = self.opened
        self._pause()
        try:
            require_siblings(old.session.protocol.module)
        except BadInput as refusal:
            retry = partial(self.load_edits, advice)
            if consent_screen.ask_if_refused(self.screen.app, refusal, retry):
                return
        # If the last reload failed to replay some commands, and the user has taken no step since,
        # its commands are tried again. The shortened run would lack them.
        groups = old.unreplayed or reload.group_transcript(old.session, old.playback)
        self.play.sync(self.play.since)  # reading the commands travels through the history
        task = reload.reload(old.session, old.playback, groups)
        if error := self._commands.wait_for(task, lambda: self._finish_reload(task.result, groups)):
            advice = f"The run and its code are unchanged. {advice}"
            self.screen.app.push_screen(pick_screen.text_page("not reloaded", [error, advice]))

    def _finish_reload(
        self, replay: reload.ReloadedSession | None, groups: Sequence[reload.TranscriptGroup]
    ) -> None:
        if replay is None:
            self.play.notice("stopped; nothing was reloaded", wrong=False)
            return
        old = self.opened
        details = self._describe_problems(replay) if replay.problems else []
        details += [f"The script {each.describe_failure()}." for each in replay.unmet]
        notice = f"reloaded and replayed to event {replay.session.state.step:,}"
        self.screen.post_message(Restarted(old.make_successor(replay, groups), notice, details))

    def _describe_problems(self, replay: reload.ReloadedSession) -> list[str]:
        what = "The run" if replay.stopped else "Another branch of the run"
        is_kept = self.opened.unreplayed or self.opened.journal.path.is_file()
        kept = f" It also {EARLIER_RUN_NOTE}." if is_kept else ""
        return [
            f"{what} no longer replays in full:",
            replay.stopped or replay.problems[0],
            f"Until the run has a new event, {key_of('reload')} retries the whole run.{kept}",
        ]

    def _pause(self) -> None:
        if self._auto.running:
            self._auto.action_run()
