"""What the audience of a lecture sees: the protocol's state, its messages, and the narration."""

from __future__ import annotations

from textual.app import ComposeResult

from playground.session.verdicts import Status, quick_verdicts
from playground.text.styled_text import Line, line, make_visible
from playground.tui.screens.lecture_layout import LectureLayout
from playground.tui.screens.presenter import Presenter
from playground.tui.session.idle_verdicts import IdleVerdicts
from playground.tui.session.narrator import ScriptNarrator
from playground.tui.session.open_session import OpenSession
from playground.tui.widgets.backdrop import Backdrop
from playground.tui.widgets.bars import PropertyBar
from playground.tui.widgets.cluster import ClusterPane
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.narration import Heading, Narration
from playground.tui.widgets.narration_layout import NarrationText
from playground.tui.widgets.nodes import Nodes
from playground.tui.widgets.prose import Prose
from playground.tui.widgets.queue import Queue
from playground.tui.widgets.spacetime import SpaceTime
from playground.views.pictures import drawings
from playground.views.view import NodeViews, node_view, property_rows, summarize_step


class LectureView(Presenter):
    """A read-only lecture view of a session."""

    narrator: ScriptNarrator

    def __init__(self, opened: OpenSession, narrator: ScriptNarrator, since: int) -> None:
        """Initially, changes after step `since` are marked."""
        super().__init__(opened.place)
        self.opened = opened
        self.hues = opened.hues
        self.verdicts = IdleVerdicts(self, opened, self.show_verdicts)
        self.narrator = narrator
        self.since = since
        self.panes = LectureLayout(self, opened.hues)
        self.selecting = False
        """Whether the lecturer has asked for the queue."""
        self._views = NodeViews()

    def compose(self) -> ComposeResult:
        session = self.opened.session
        yield Heading()
        yield Lines(id="large-picture")
        yield ClusterPane()
        yield Nodes([node_view(pid, None, session.state) for pid in session.world.rules.pids])
        with Backdrop(id="events"):
            yield Queue(session.state)
            yield SpaceTime(session)
        yield Narration()
        yield Prose(id="notes-pane", title="notes")
        yield PropertyBar()
        yield Prose(id="too-small")

    def on_mount(self) -> None:
        for pane in self.query("Nodes, Lines"):
            pane.can_focus = False  # so that the lecture receives all keys
        self.sync(self.since)

    @property
    def has_script(self) -> bool:
        return self.opened.playback is not None and self.opened.playback.total > 0

    @property
    def unnarrated(self) -> bool:
        """Whether neither a script nor a search result describes the current state."""
        return self.narrator.walked is None and (
            not self.has_script or bool(self.narrator.withheld)
        )

    @property
    def shows_queue(self) -> bool:
        return self.selecting or self.typing or self.narrator.passed or self.unnarrated

    def sync(self, since: int, until: int | None = None) -> None:
        """Show the current state, or that after step `until`, and mark changes after `since`."""
        session = self.opened.session
        state = session.state if until is None else session.history.at(until)
        self.since = since
        before = session.history.at(min(since, state.step))
        views, down_since = self._views.of(session, before, state)
        self.query_one(Nodes).show(views, down_since)
        self.panes.drawings = drawings(session, before, state)
        queue = self.query_one(Queue)
        queue.show_state(state)
        self.query_one(ClusterPane).draw(state, views, queue.key)
        self.query_one(SpaceTime).follow(state.step)  # without the steps that were undone
        self.show_verdicts({**quick_verdicts(state, session.properties)})
        if until is None and not self.running:
            self.verdicts.schedule()
        else:
            self.verdicts.cancel()

    def show_verdicts(self, words: dict[str, Status]) -> None:
        self.query_one(PropertyBar).set_content(property_rows(self.opened.session, words))
        self.redraw()  # a violation takes more rows

    def show_selection(self) -> None:
        queue = self.query_one(Queue)
        queue.set_title("in flight", queue.remark())
        self.query_one(ClusterPane).select(queue.key)

    def redraw(self) -> None:
        """Show the heading, the narration and the notes, and lay out the panes."""
        script, state = self.opened.playback, self.opened.session.state
        noted = script.scenario.step[script.done - 1].notes if script and script.done else ""
        rest = self.show_heading(
            self.opened.title, self.narrator.place or f"step {state.step}", noted
        )
        rest -= self.query_one(PropertyBar).count()
        if self.has_class("-small"):
            self.panes.hide()
        elif self.unnarrated:
            status = [*self._describe_last_step(), *filter(None, [self.narrator.withheld])]
            self.panes.lay_out_free(
                rest, status, cluster_first=not self.has_script or bool(state.world.cuts)
            )
        else:
            self.panes.lay_out_narrated(rest, self.current_text(), self._large, self.shows_queue)
        self.show_selection()
        if (proof := self.narrator.proof) is not None:
            self.query_one(SpaceTime).mark_step(proof)

    def current_text(self) -> NarrationText:
        """Return the narration, with the question and the votes so far."""
        playback = self.opened.playback
        if playback is None or self.narrator.walked is not None:
            return NarrationText([each for each in self.narrator.lines() if each])
        if not playback.done and any(step.ask for step in playback.scenario.step):
            return self.title_page(playback.scenario.title)
        lines = self.narrator.current_text()
        return self.add_question(
            lines if lines or self.narrator.question else self._describe_last_step()
        )

    def _describe_last_step(self) -> list[Line]:
        """Return two lines: the last command, and the effects of its last step."""
        step = self.opened.session.state.step
        if not step:
            return [line(make_visible(self.opened.session.protocol.title)), ()]
        last = self.query_one(SpaceTime).step_log[step].event
        command = self.last_command or last.command
        return [line((make_visible(command), "now")), line(make_visible(summarize_step(last)))]

    @property
    def last_command(self) -> str:
        """The lecturer's last command if it took several steps, or else ""."""
        return ""
