"""The part of the app that asks the user what to do when a journal can't be written."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING

from playground.config import Config
from playground.lazy import lazy_import
from playground.text.english import format_count
from playground.text.styled_text import make_visible
from playground.tui.base_app import BaseApp

if TYPE_CHECKING:
    from playground.player.open_session import OpenSession
    from playground.session.journal import last_session
    from playground.session.journal.journal import Journal
    from playground.tui.dialogs import unsaved_run
else:
    last_session = lazy_import("playground.session.journal.last_session")
    unsaved_run = lazy_import("playground.tui.dialogs.unsaved_run")

MAX_DELETED_RUNS = 50
"""The runs that one answer deletes. They make room for about as many lessons."""


class SavingApp(BaseApp):
    def __init__(self, opened: OpenSession | None, config: Config | None) -> None:
        super().__init__(config)
        self.opened = opened
        self._covered: list[OpenSession | None] = []  # sessions below a lane or an example
        self._reported: Journal | None = None  # the last one that was said to have failed

    def action_report_unsaved(self, is_page_full: bool = False) -> None:
        """Say once that the run is not saved. A web page's storage may be full by itself."""
        if self.opened is None or self.opened.journal is self._reported or self.screen.is_modal:
            return
        journal = self._reported = self.opened.journal
        if is_page_full or journal.is_full:
            self._ask(journal, is_full=True)
        elif journal.error:
            self.notify(make_visible(_describe_error(journal)), severity="warning", markup=False)

    async def action_quit(self) -> None:
        if not self._asks_before("Quit", partial(self.call_later, self.action_quit)):
            self.exit(0)

    def _asks_before(self, leaving: str, leave: Callable[[], object]) -> bool:
        """Return whether leaving would lose a run. If so, ask, and call `leave` on consent."""
        for opened in filter(None, (self.opened, *self._covered)):
            journal = opened.journal
            if journal.error:
                journal.store()  # there may be room by now
            if journal.error:
                self._ask(journal, journal.is_full, leaving, leave)
                return True
        return False

    def _ask(
        self,
        journal: Journal,
        is_full: bool,
        leaving: str = "",
        leave: Callable[[], object] | None = None,
    ) -> None:
        oldest = last_session.list_deletable(journal.path, MAX_DELETED_RUNS) if is_full else []

        def answered(choice: str | None) -> None:
            if choice == "leave" and leave:
                journal.error = None
                leave()
            elif choice == "delete":
                delete = partial(self._make_room, journal, oldest)
                self.push_screen(unsaved_run.confirm_deletion(len(oldest), delete))

        if not isinstance(self.screen, unsaved_run.UnsavedRun):
            reason = "Storage is full." if is_full else _describe_error(journal)
            self.push_screen(unsaved_run.UnsavedRun(reason, oldest, leaving), answered)

    def _make_room(self, journal: Journal, runs: list[last_session.LastSession]) -> None:
        for run in runs:
            with suppress(OSError):
                run.path.unlink()
        self.notify(f"deleted {format_count(len(runs), 'run')}", markup=False)
        self._reported = None  # that may not have been enough
        if journal.has_user_commands:
            journal.store()
        if journal.error:
            self.call_later(self.action_report_unsaved)


def _describe_error(journal: Journal) -> str:
    assert journal.error is not None, "the journal has failed"
    return f"The journal can't be written in {journal.path.parent}: {journal.error.strerror}."
