"""Searches from the current state in the background, and offers the result as a branch."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial
from typing import TYPE_CHECKING

from playground.lazy import lazy_import
from playground.notation import commands as c
from playground.player.actions import key_of
from playground.player.open_session import SOLVERS_OFF
from playground.session.branch import Branch
from playground.text.errors import BadInput
from playground.text.layer_names import name_field
from playground.text.styled_text import Line, line, make_visible
from playground.tui import worker
from playground.tui.gestures.auto_run import AutoRun
from playground.tui.gestures.commands import Commands
from playground.tui.gestures.dialogs import Dialogs
from playground.tui.gestures.part import GesturePart, PlayView
from playground.tui.widgets.bars import WIDE_COLUMNS
from playground.tui.worker import WorkerLost

if TYPE_CHECKING:
    from playground.checking import inputs as search_inputs
    from playground.checking.findings import report as search_report
    from playground.checking.findings.report import SearchReport
    from playground.checking.model_checker.result import Progress
    from playground.checking.search import request as search_request
    from playground.checking.search.request import SearchRequest
    from playground.protocol.showpieces import Showpiece
    from playground.tui import search_job
    from playground.tui.dialogs import pick_screen
    from playground.tui.forms import search_form
else:
    search_request = lazy_import("playground.checking.search.request")
    search_report = lazy_import("playground.checking.findings.report")
    search_inputs = lazy_import("playground.checking.inputs")
    search_job = lazy_import("playground.tui.search_job")
    search_form = lazy_import("playground.tui.forms.search_form")
    pick_screen = lazy_import("playground.tui.dialogs.pick_screen")


SHOWPIECE_COLUMNS = 20
"""The width of a showpiece's name in their list."""


@dataclass
class BackgroundSearch:
    """A running or finished search, which started at `step` of `branch`."""

    request: SearchRequest
    branch: Branch
    step: int
    progress: Progress | None = None


class SearchGestures(GesturePart):
    """Runs searches in a separate process, so that they never delay a key press."""

    def __init__(self, play: PlayView, commands: Commands, auto: AutoRun, dialogs: Dialogs) -> None:
        super().__init__(play)
        self._commands = commands
        self._auto = auto
        self._dialogs = dialogs
        self._worker = worker.make_worker()
        self._search: BackgroundSearch | None = None  # running
        self._offer: tuple[BackgroundSearch, SearchReport] | None = None  # not yet shown

    def search(self, typed: str) -> str | None:
        """Start a search and return the error message, if any."""
        session = self.session
        if not self.opened.solvers_allowed:
            return SOLVERS_OFF
        if self._search is not None:
            return "a search is already running; esc stops it"
        self._auto.pause()  # the result is a branch from this state
        try:
            request = search_request.read(session, typed)
            snapshot = self.take_snapshot()
        except BadInput as error:
            return error.sentence
        self._offer = None
        self._search = BackgroundSearch(request, session.history.branch, session.state.step)
        self.play.add_to_log(line(("⌕ ", "now"), (make_visible(str(request)), "code")))
        script = search_request.list_replayed_commands(session, request)
        task = search_job.SearchTask(snapshot, str(request), script)
        job = partial(self._run_search, self._search, task)
        self.run_in_background(job)
        self.play.show_status()
        return None

    def action_search(self) -> None:
        """Stop the running search, show the last result, or else open the search form."""
        if self._search is not None:
            self.stop_search()
        elif self._offer is not None:
            self._show_offer(*self._offer)
        elif not self.opened.solvers_allowed:
            self.play.notice(SOLVERS_OFF)
        else:
            preview = partial(search_form.search_preview, self.session)
            self._dialogs.open_form(search_form.search_form, preview=preview)

    def action_show(self) -> None:
        protocol = self.session.protocol
        pieces = list(protocol.showpieces.values())
        if not self.opened.solvers_allowed:
            self.play.notice(SOLVERS_OFF)
        elif not pieces:
            self.play.notice(f"{protocol.name} has no showpieces; S opens the search form")
        elif len(pieces) == 1:
            self.report(self.search(f"show {pieces[0].name}"))
        else:
            indent = SHOWPIECE_COLUMNS + 1
            items = [
                pick_screen.Item(_showpiece_line(p), f":show {p.name}", indent) for p in pieces
            ]
            self._dialogs.open_page("showpieces", items)

    @property
    def under_way(self) -> bool:
        return self._search is not None

    async def close(self) -> None:
        self._search = None
        await self._worker.close()

    def stop_search(self) -> None:
        search, self._search = self._search, None
        self._worker.kill()
        if search is not None:
            extent = search_report.describe_progress_at_stop(search.progress)
            self._log(f"stopped{extent}")
            self.play.notice(f"Search stopped{extent}.", wrong=False)
        self.play.show_status()

    @property
    def status(self) -> str:
        """The search's status for the title bar, or ""."""
        brief = self.screen.outer_size.width < WIDE_COLUMNS
        if self._offer is not None:
            return "⌕ S: found" if brief else "⌕ S shows the search result"
        if self._search is None:
            return ""
        progress = self._search.progress
        if brief:
            return f"⌕ {progress.states:,}" if progress else "⌕ …"
        return f"⌕ {search_report.progress_text(progress) if progress else 'starting'} · esc stops"

    def take_snapshot(self) -> search_job.SessionSnapshot:
        """Snapshot the current state, with the script's remaining requests. Raises BadInput."""
        playback = self.opened.playback
        return search_job.SessionSnapshot.of(
            self.session, search_inputs.remaining_inputs(playback) if playback else ()
        )

    async def _run_search(self, search: BackgroundSearch, task: search_job.SearchTask) -> None:
        try:
            update = await self._worker.ask(task, partial(self._show_progress, search))
        except WorkerLost as error:
            update = search_job.SearchUpdate("wrong", error.sentence)
        if self._search is not search or self.play.gone:
            return
        self._search = None
        if update.kind == "wrong":
            self._log(update.what)
            self.play.notice(update.what)
        else:
            self._log(update.what.head)
            self._offer = search, update.what
            if self._is_idle_at(search):
                self._show_offer(search, update.what)
            else:
                self.play.notice(f"{update.what.head} S shows the result.", wrong=False)
        self.play.show_status()

    def _show_progress(self, search: BackgroundSearch, progress: Progress) -> None:
        if self._search is search and not self.play.gone:
            search.progress = progress
            self.play.show_status()

    def _log(self, sentence: str) -> None:
        self.play.add_to_log(line(("  ", ""), (make_visible(sentence), "dim")))

    def _is_idle_at(self, search: BackgroundSearch) -> bool:
        """Return whether the session is still where the search began and the user is not typing."""
        history = self.session.history
        here = (history.branch, history.step) == (search.branch, search.step)
        return here and self.play.is_attended

    def _show_offer(self, search: BackgroundSearch, answer: SearchReport) -> None:
        self._offer = None
        page = pick_screen.PickScreen(str(search.request), answer_page(answer))
        self.screen.app.push_screen(page, partial(self._adopt_trace, search, answer))
        self.play.show_status()

    def _adopt_trace(
        self, search: BackgroundSearch, answer: SearchReport, where: str | None
    ) -> None:
        """Add the found trace as a branch, and go to its step number `where`."""
        if not where:
            return
        session = self.session
        try:
            trail = search_report.walk(session, answer, search.branch, search.step)
        except BadInput as error:
            self.play.sync(min(search.step, session.state.step))
            self.play.notice(error.sentence)
            return
        self.play.narrator.trail = trail
        self.opened.join_steps(trail.first)  # the whole trace counts as one command
        # The session is now at the end of the trace.
        if surplus := trail.last - trail.first - int(where):
            session.do(c.UndoCommand(surplus))
        self.play.sync()


def answer_page(answer: SearchReport) -> list[pick_screen.Item]:
    """Return the page with a search's result, from which any step of its trace can be chosen.

    An item's value is the number of the trace's steps to take, or "" if there is no trace.
    """
    tag = "bad" if answer.bug else "strong"
    start = "0" if answer.lines else ""
    items = [pick_screen.Item(line((make_visible(answer.head), tag)), start, 2)]
    for each in answer.grounds:
        cells = line(" " * each.indent, (make_visible(each.text), each.tone or "dim"))
        items.append(pick_screen.Item(cells, start, 2))
    if answer.lines:
        items += [pick_screen.Item(()), *_list_trace(answer)]
    if answer.why:
        items.append(pick_screen.Item(()))
    for row in answer.why:
        items.append(pick_screen.Item(row.text, _locate_in_trace(answer, row.step), row.indent))
    return items


def _list_trace(answer: SearchReport) -> list[pick_screen.Item]:
    keys = line(
        ("enter ", "key"),
        "goes to the start of the trace, and ",
        (f"{key_of('next')} ", "key"),
        "plays it. Or choose an event:",
    )
    items = [pick_screen.Item(keys, "0", 2)]
    for number, (command, text) in enumerate(zip(answer.lines, answer.sentences, strict=True), 1):
        head = line((f"{answer.first + number:>3} ", "now"), (make_visible(command), "code"))
        items.append(pick_screen.Item(head, str(number), 4))
        items.append(pick_screen.Item(line("    ", (make_visible(text), "dim")), str(number), 4))
    return items


def _locate_in_trace(answer: SearchReport, step: int | None) -> str:
    """Return the value that leads to a step of the run. Outside the trace, it leads to its end."""
    if not answer.lines:
        return ""
    taken = (step or 0) - answer.first
    return str(taken if 0 < taken < len(answer.lines) else len(answer.lines))


def _showpiece_line(piece: Showpiece) -> Line:
    left = f" Outside the model: {', '.join(piece.leaves)}." if piece.leaves else ""
    return line(
        (f"{name_field(piece.name):<{SHOWPIECE_COLUMNS}} ", "name"),
        (make_visible(piece.about), "dim"),
        (left, "warn"),
    )
