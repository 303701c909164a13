"""The lecture: picture, nodes, diagram and narration, large, and driven by a presenter's keys.

On a large screen questions, and what is told, are drawn in large letters.  On a small one, where
the terminal's own are large, the panes of nodes that have nothing to say shrink.
"""

from __future__ import annotations

from functools import partial
from pathlib import PurePath
from typing import TYPE_CHECKING, ClassVar

from textual import on
from textual.app import ComposeResult

from playground.session.verdicts import Word
from playground.text import commands as c
from playground.text.errors import BadInput
from playground.text.styled_text import Line, length, line, visible, wrap
from playground.tui.dialogs.pages import verdict_page
from playground.tui.dialogs.pick_screen import PickScreen
from playground.tui.gestures.step_show import StepShow
from playground.tui.keys.actions import LECTURE, key_of
from playground.tui.lazy import later
from playground.tui.screens.presenter import Presenter
from playground.tui.session.judging import Judge
from playground.tui.session.open_session import OpenSession
from playground.tui.session.story import ScriptStory
from playground.tui.widgets.bars import PropertyBar
from playground.tui.widgets.ground import take
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.narration import LARGE, Heading, Narration
from playground.tui.widgets.narration_layout import NarrationText
from playground.tui.widgets.nodes import Nodes
from playground.tui.widgets.poster import poster
from playground.tui.widgets.prose import Prose
from playground.tui.widgets.spacetime import SpaceTime
from playground.views.pictures import Drawings, drawings, stacked
from playground.views.view import NodeViews, fates, happened, node_view, property_rows, quick_words

if TYPE_CHECKING:
    from playground.scripts.playback import Taken
    from playground.session.long_run import LongTask
    from playground.tui.dialogs import long_run_screen
else:
    long_run_screen = later("playground.tui.dialogs.long_run_screen")

DIAGRAM, LEAST_DIAGRAM = 8, 4
"""Rows that the diagram should have, and those that it has at least."""


class Lecture(Presenter):
    CSS_PATH: ClassVar[list[str | PurePath]] = ["play.tcss", "lecture.tcss"]
    story: ScriptStory

    def __init__(self, game: OpenSession, story: ScriptStory, since: int) -> None:
        """Changes since the step `since` are marked at first."""
        super().__init__(game.place)
        self.game = game
        self.hues = game.hues
        self.judge = Judge(self, game, self.show_words)
        self.story = story
        self.since = since
        self._working = False  # at a step that takes long
        self._views = NodeViews()
        self.steps = StepShow(self, game.session, self.sync)
        self._drawings: Drawings = ()
        self._pictured = False  # is the picture alone above the narration?
        self._with_nodes: bool | None = None  # None until the lecturer says so

    def compose(self) -> ComposeResult:
        session = self.game.session
        yield Heading()
        yield Lines(id="poster")
        pids = session.world.rules.pids
        yield Nodes([node_view(pid, None, session.state) for pid in pids])
        yield SpaceTime(session)
        yield Narration()
        yield Prose(id="notes-pane", title="notes")
        yield PropertyBar()
        yield Prose(id="too-small")

    def on_mount(self) -> None:
        for pane in self.query("#diagram, #nodes, #poster, Prose"):
            pane.can_focus = False  # so that all keys are the presenter's
        self.sync(self.since)

    def _fit(self, rest: int) -> None:
        """Share so many rows."""
        picture, nodes = self.query_one("#poster", Lines), self.query_one(Nodes)
        if self.has_class("-small"):
            picture.display = nodes.display = self.query_one(SpaceTime).display = False
            return
        nodes.display = self._nodes_wanted and not self._pictured
        roomy = self.app.size.height >= LARGE[1]
        picture.display = bool(self._drawings) and (roomy or not nodes.display)
        if self._pictured:
            self._fit_picture(rest)
        elif picture.display:
            self._fit_panes(rest - self._draw(rest // 4 if nodes.display else rest * 2 // 5))
        else:
            self._fit_panes(rest)

    @property
    def _nodes_wanted(self) -> bool:
        """Panes that are empty, or have to leave out much, say less than the picture does."""
        if self._with_nodes is not None:
            return self._with_nodes
        columns, rows = self.app.size
        nodes = self.query_one(Nodes)
        filled = any(pane.view.rows for pane in nodes.panes)
        return not self._drawings or (filled and nodes.wants(columns) <= rows * 2 // 5)

    def _fit_picture(self, rest: int) -> None:
        """It has all that the narration leaves."""
        narration = self.query_one(Narration)
        said = narration.tell(self.told(), self.app.size, rest * 2 // 5, self._large)
        said = min(said, rest * 2 // 3)
        take(narration, said)
        self._draw(rest - said)
        self.query_one(SpaceTime).display = False

    def _draw(self, most: int) -> int:
        """The picture in at most so many rows; returns how many it takes."""
        columns = self.app.size.width
        below = [] if self.query_one(Nodes).display else self._fates(columns)
        rows = most - len(below)
        if not self._pictured:
            rows = min(rows, len(stacked(self._drawings, columns)))
        lines = [*poster(self._drawings, columns, rows, self.hues), *below]
        taken = most if self._pictured else len(lines)
        picture = self.query_one("#poster", Lines)
        picture.show([*[()] * ((taken - len(lines)) // 2), *lines])
        take(picture, taken)
        return taken

    def _fates(self, columns: int) -> list[Line]:
        """In the place of the panes: who is down, who lies, and who has decided what."""
        views = [pane.view for pane in self.query_one(Nodes).panes]
        lines = wrap(fates(views), columns - 2)[:2]
        return [line(" " * ((columns - length(each)) // 2), *each) for each in lines]

    def _fit_panes(self, rest: int) -> None:
        """In so many rows the narration comes first, then a little of the diagram, then the
        nodes."""
        size = columns, rows = self.app.size
        nodes, narration = self.query_one(Nodes), self.query_one(Narration)
        panes = nodes.fit(columns, rows // 6) if nodes.display else 0
        voting = self.story.question is not None and self.story.proof is None
        kept = 0 if voting and self._drawings else DIAGRAM  # the picture will do for a vote
        said = narration.tell(self.told(), size, rest - kept - panes, self._large)
        if nodes.display:
            kept = DIAGRAM if rest - panes - said >= LEAST_DIAGRAM else 0
            panes = nodes.fit(columns, max(min(rest - kept - said, rows * 3 // 10), panes))
            panes = min(panes, rest - rows // 3)  # less than they need only where many are
            take(nodes, panes)
        drawn = rest - panes - said >= LEAST_DIAGRAM
        take(narration, said if drawn else max(rest - panes, 1))
        self.query_one(SpaceTime).display = drawn

    def action_picture(self) -> None:
        """Alone above the narration, or not any more."""
        if self._drawings:
            self._pictured = not self._pictured
            self.say()
        else:
            super().action_picture()

    def action_nodes(self) -> None:
        self._with_nodes, self._pictured = not self.query_one(Nodes).display, False
        self.say()

    # ---- showing the present

    def sync(self, since: int, until: int | None = None) -> None:
        """Show the present, or the moment after the step `until`; what changed after the step
        `since` is marked."""
        session = self.game.session
        state = session.state if until is None else session.history.at(until)
        self.since = since
        before = session.history.at(min(since, state.step))
        self.query_one(Nodes).show(*self._views.of(session, before, state))
        self._drawings = drawings(session, before, state)
        self.query_one(SpaceTime).follow(until)
        self.show_words({**quick_words(state, session.properties)})
        self.say()
        if until is None:
            self.judge.soon()

    def show_words(self, words: dict[str, Word]) -> None:
        self.query_one(PropertyBar).tell(property_rows(self.game.session, words))

    def say(self) -> None:
        """Heading, narration and notes."""
        playback, noted = self.game.playback, ""
        if playback is not None:
            self.lead(playback.file.path, playback.done)
            noted = playback.scenario.step[playback.done - 1].notes if playback.done else ""
        place = self.story.place or f"step {self.game.session.state.step}"
        rest = self.head(self.game.title, place, noted)
        self._fit(rest - self.query_one(PropertyBar).count())
        self._point()

    def _point(self) -> None:
        """In the diagram to the step that shows the answer."""
        proof = self.story.proof
        if proof is not None:
            self.query_one(SpaceTime).point(proof)

    def told(self) -> NarrationText:
        """What is told; a question with the votes so far."""
        if self.story.walked is not None:
            return NarrationText([each for each in self.story.lines() if each])
        if self.game.playback is None or not self.game.playback.total:
            return NarrationText(self._happened() or self.story.lines())
        script = self.game.playback.scenario
        if not self.game.playback.done and any(step.ask for step in script.step):
            return self.title_page(script.title)
        told = self.story.told()
        return self.asking(told if told or self.story.question else self._happened())

    def _happened(self) -> list[Line]:
        """What the last step was, where nobody tells more about it."""
        last = self.game.session.last()
        if last is None:
            return []
        return [line((visible(last.command), "code")), line(visible(happened(last)))]

    # ---- what the presenter does

    def action_forward(self) -> None:
        """The answer to an open question, or else the next step: of a way that a search has found,
        of the script, or of a fair schedule."""
        if self.has_class("-blank"):
            self.action_blank()
            return
        if not self.story.found_more and self.story.reveal():
            self.say()
            self._wait_again()
            return
        game = self.game
        first = game.session.state.step
        try:
            if self.story.found_more:
                game.session.do(c.RedoCommand())
                self._show(first)
            elif game.scripted:
                self._go_through(game.begin(), first)
            elif game.playback is None or not game.playback.total:
                game.session.do(c.StepCommand())
                self._show(first)
            elif not self.go_on():
                self._stop()
                self.say()
                back, leave = key_of("back", LECTURE), key_of("leave", LECTURE)
                self.tell(f"that was the whole script; {back} goes back, {leave} leaves")
        except BadInput as error:
            self._failed(error, first)

    def _go_through(self, begun: LongTask[Taken], first: int) -> None:
        """A step of the script.  Raises BadInput."""
        over = partial(self._done, begun, first)
        if long_run_screen.soon(begun):
            over("")
            return
        self._working = True
        esc = long_run_screen.stops(key_of("back", LECTURE), "undoes it all")
        self.app.push_screen(long_run_screen.LongRunScreen(begun, esc), over)

    def _done(self, begun: LongTask[Taken], first: int, wrong: str | None) -> None:
        """A step of the script is over, or was stopped."""
        self._working = False
        begun.end()
        try:
            if wrong or begun.stopped:
                raise BadInput(wrong or "stopped; this step of the script is not done")
            failed = self.story.heard(self.game.finish(begun))
            failed += [e for e in self.game.end() if not e.ok]
        except BadInput as error:
            self._failed(error, first)
            return
        self._show(self.game.since(first))
        if self.game.left is not None:
            return
        for e in failed:
            self.warn(f"expected {e.what} = {e.expected}, and it is {e.got}")

    def _failed(self, error: BadInput, first: int) -> None:
        self._stop()
        self.warn(error.brief)
        self._show(first)  # also what came before a line that could not be done

    def _show(self, first: int) -> None:
        """What was done after the step `first`; if that is nothing, what is marked stays so."""
        if self.game.session.state.step > first:
            self.steps.begin(first)
        else:
            self.sync(self.since)
        self._wait_again()

    def action_back(self) -> None:
        """To where the present step of the script began, or a step back on a way that was found."""
        if self.has_class("-blank"):
            self.action_blank()
        elif self.story.walked:
            self.game.session.do(c.UndoCommand())
            self._moved()
        elif self.game.back():
            self._moved()
        else:
            self.go_back()

    def _moved(self) -> None:
        """The session is at another moment: what led there is marked."""
        step, script = self.game.session.state.step, self.game.playback
        single = script is None or not script.total or self.story.walked is not None
        self.sync(max(step - 1, 0) if script is None or single else script.began)
        self._wait_again()

    def action_sideways(self, by: int) -> None:
        """The diagram, by a node."""
        self.query_one(SpaceTime).shift(by)

    def action_properties(self) -> None:
        session = self.game.session
        page = verdict_page(session, session.verdicts())
        self.app.push_screen(PickScreen("verdicts", page), self.picked)

    def picked(self, value: str | None) -> None:
        """An action, or a line that begins with a colon."""
        if value and value.startswith(":"):
            self.game.session.say(value[1:])
            self._moved()
        else:
            super().picked(value)

    @on(SpaceTime.Travel)
    def _travel(self, event: SpaceTime.Travel) -> None:
        self.picked(f":goto {event.step}")

    @property
    def ahead(self) -> bool:
        playback, story = self.game.playback, self.story
        unscripted = playback is None or not playback.total
        return unscripted or self.game.scripted or story.open or story.found_more

    @property
    def looked_at(self) -> bool:
        return super().looked_at and not self._working
