"""Searching from the present moment, in the background; what is found is offered as a branch."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial
from typing import TYPE_CHECKING

from playground.session.branch import Branch
from playground.text import commands as c
from playground.text.errors import BadInput
from playground.text.styled_text import Line, line, visible
from playground.tui import host
from playground.tui.gestures.part import Part
from playground.tui.keys.actions import key_of
from playground.tui.lazy import later
from playground.tui.widgets.bars import TABBED, Tabs
from playground.tui.widgets.prose import Log
from playground.tui.worker import Lost

if TYPE_CHECKING:
    from playground.forms import search_form
    from playground.protocol.showpieces import Showpiece
    from playground.search.result import Progress
    from playground.session_search import job, search_inputs, search_report, search_request
    from playground.session_search.job import SearchTask
    from playground.session_search.search_report import SearchReport
    from playground.session_search.search_request import SearchRequest
    from playground.tui.dialogs import pick_screen
    from playground.tui.dialogs.pick_screen import Item
    from playground.tui.screens.play import Play
else:
    search_request = later("playground.session_search.search_request")
    search_report = later("playground.session_search.search_report")
    search_inputs = later("playground.session_search.search_inputs")
    job = later("playground.session_search.job")
    search_form = later("playground.forms.search_form")
    pick_screen = later("playground.tui.dialogs.pick_screen")


@dataclass
class BackgroundSearch:
    """One that is under way, or has come to an answer.  `branch` and `step` are where it began."""

    aim: SearchRequest
    branch: Branch
    step: int
    progress: Progress | None = None
    answer: SearchReport | None = None


class Searching(Part):
    """A search has a process of its own, so that it keeps no key waiting."""

    def __init__(self, play: Play) -> None:
        super().__init__(play)
        self._hunter = host.current.search_worker()
        self._search: BackgroundSearch | None = None  # under way
        self._offer: BackgroundSearch | None = None  # answered, and not looked at yet

    def search(self, typed: str) -> str | None:
        """Begin a search; returns what is wrong with it, if anything."""
        session = self.play.game.session
        if self._search is not None:
            return "a search is under way; esc stops it"
        self.play.auto.pause()  # the result is a branch from this moment
        try:
            aim = search_request.read(session, typed)
            moment = self.moment()
        except BadInput as error:
            return error.sentence
        self._offer = None
        self._search = BackgroundSearch(aim, session.history.branch, session.state.step)
        self.play.query_one(Log).add(line(("⌕ ", "now"), (visible(str(aim)), "code")))
        pursuing = partial(self._pursue, self._search, job.SearchTask(moment, str(aim)))
        self.play.in_background(pursuing)
        self.play.show_title()
        return None

    def action_search(self) -> None:
        """Stop the search that is under way, or see what the last one has found, or begin one."""
        if self._search is not None:
            self.stop_search()
        elif self._offer is not None:
            self._show_offer(self._offer)
        else:
            self.play.dialogs.form(search_form.search_form)

    def action_show(self) -> None:
        """Bring about what is worth seeing."""
        protocol = self.play.game.session.protocol
        pieces = list(protocol.showpieces.values())
        if not pieces:
            self.play.notice(f"{protocol.name} names no showpiece; S searches for anything")
        elif len(pieces) == 1:
            self.play.commands.act(f"show {pieces[0].name}")
        else:
            told = [(_piece(p), f":show {p.name}") for p in pieces]
            items = [pick_screen.Item(cells, command, 21) for cells, command in told]
            self.play.dialogs.page("worth seeing", items)

    @property
    def under_way(self) -> bool:
        return self._search is not None

    async def close(self) -> None:
        self._search = None
        await self._hunter.close()

    def stop_search(self) -> None:
        search, self._search = self._search, None
        self._hunter.kill()
        if search is not None:
            seen = search.progress
            far = f": nothing in {seen.states:,} states, to depth {seen.depth}" if seen else ""
            if seen and search.aim.verb == "fuzz":
                far = f" after {seen.states:,} steps"
            self._tell_log(f"stopped{far}")
            self.play.notice(f"The search is stopped{far}.", wrong=False)
        self.play.show_title()

    @property
    def told(self) -> str:
        """What the title says of it: "" if there is nothing to say."""
        brief = self.play.outer_size.width < TABBED[0]
        if self._offer is not None:
            return "⌕ S: found" if brief else "⌕ S shows what the search has found"
        if self._search is None:
            return ""
        seen = self._search.progress
        if brief:
            return f"⌕ {seen.states:,}" if seen else "⌕ …"
        if seen and self._search.aim.verb == "fuzz":
            return f"⌕ fuzzing · {seen.states:,} steps · {seen.seconds:.0f} s · esc stops"
        return f"⌕ {search_report.underway(seen) if seen else 'begins'} · esc stops"

    def moment(self) -> job.SessionSnapshot:
        """The present one; what the script has not asked yet may be asked.  Raises BadInput."""
        playback = self.play.game.playback
        return job.SessionSnapshot.of(
            self.play.game.session, search_inputs.asks_left(playback) if playback else ()
        )

    async def _pursue(self, search: BackgroundSearch, request: SearchTask) -> None:
        try:
            told = await self._hunter.ask(request, partial(self._seen, search))
        except Lost as error:
            if self._search is search and not self.play.gone:
                self._search = None
                self._tell_log(error.sentence)
                self.play.notice(error.sentence)
                self.play.show_title()
            return
        if self._search is not search or self.play.gone:
            return
        self._search = None
        if told.kind == "wrong":
            self._tell_log(told.what)
            self.play.notice(told.what)
        else:
            search.answer = told.what
            self._tell_log(told.what.head)
            self._offer = search
            if self._is_idle_at(search):
                self._show_offer(search)
            else:
                self.play.notice(f"{told.what.head} S shows it.", wrong=False)
        self.play.show_title()

    def _seen(self, search: BackgroundSearch, progress: Progress) -> None:
        if self._search is search and not self.play.gone:
            search.progress = progress
            self.play.show_title()

    def _tell_log(self, sentence: str) -> None:
        self.play.query_one(Log).add(line(("  ", ""), (visible(sentence), "dim")))

    def _is_idle_at(self, search: BackgroundSearch) -> bool:
        """Has nothing been done since it began, and is nothing being typed?"""
        history = self.play.game.session.history
        here = (history.branch, history.step) == (search.branch, search.step)
        front = self.play.lecture or self.play
        typing = front.has_class("-typing") or front.has_class("-sifting")
        return here and self.play.app.screen is front and not typing

    def _show_offer(self, search: BackgroundSearch) -> None:
        self._offer = None
        assert search.answer is not None
        page = pick_screen.PickScreen(str(search.aim), answer_page(search.answer))
        self.play.app.push_screen(page, partial(self._taken, search))
        self.play.show_title()

    def _taken(self, search: BackgroundSearch, where: str | None) -> None:
        """Walk the way that was found, and stand after so many of its steps."""
        if not where or search.answer is None:
            return
        session = self.play.game.session
        try:
            trail = search_report.walk(session, search.answer, search.branch, search.step)
        except BadInput as error:
            self.play.sync(min(search.step, session.state.step))
            self.play.notice(error.sentence)
            return
        self.play.story.trail = trail
        self.play.commands.did(trail.first)
        if back := trail.last - trail.first - int(where):
            session.do(c.UndoCommand(back))
        self.play.sync()
        self.play.query_one(Tabs).mark("story")


def answer_page(answer: SearchReport) -> list[Item]:
    """What was found, and where on the way one may stand."""
    tag = "bad" if answer.bug else "strong"
    start = "0" if answer.lines else ""
    items = [pick_screen.Item(line((visible(answer.head), tag)), start, 2)]
    for each in answer.grounds:
        bug = each.startswith("BUG")
        items.append(pick_screen.Item(line((visible(each), "warn" if bug else "dim")), start, 2))
    if answer.lines:
        how = line(
            ("enter ", "key"),
            "goes to where it begins, and ",
            (f"{key_of('next')} ", "key"),
            "takes each step; or stand after a step:",
        )
        items += [pick_screen.Item(()), pick_screen.Item(how, "0", 2)]
    for number, (command, told) in enumerate(zip(answer.lines, answer.told, strict=True), 1):
        head = line((f"{number:>3} ", "now"), (visible(command), "code"))
        items.append(pick_screen.Item(head, str(number), 4))
        items.append(pick_screen.Item(line("    ", (visible(told), "dim")), str(number), 4))
    return items


def _piece(piece: Showpiece) -> Line:
    left = f" Outside the model: {', '.join(piece.leaves)}." if piece.leaves else ""
    return line((f"{piece.name:<20} ", "name"), (visible(piece.about), "dim"), (left, "warn"))
