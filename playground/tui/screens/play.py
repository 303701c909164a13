"""The play screen, which shows one session in all its panes."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Coroutine
from typing import TYPE_CHECKING, Any, ClassVar

from textual import events, on, work
from textual.app import ComposeResult
from textual.binding import BindingType
from textual.widget import AwaitMount

from playground.session.events import StepRecord
from playground.session.oracle import DetectorChecker
from playground.session.state import State
from playground.session.verdicts import Status, quick_verdicts
from playground.text.styled_text import Line, line, make_visible
from playground.tui.gestures.auto_run import AutoRun
from playground.tui.gestures.command_log import CommandLog
from playground.tui.gestures.commands import Commands
from playground.tui.gestures.dialogs import Dialogs
from playground.tui.gestures.fault_gestures import FaultGestures
from playground.tui.gestures.message_gestures import MessageGestures
from playground.tui.gestures.next_options import describe_next_options
from playground.tui.gestures.part import Part
from playground.tui.gestures.restart_gestures import RestartGestures
from playground.tui.gestures.script_gestures import ScriptGestures
from playground.tui.gestures.search_gestures import SearchGestures
from playground.tui.gestures.step_show import StepAnimation
from playground.tui.gestures.time_gestures import TimeGestures
from playground.tui.gestures.valence import Valence
from playground.tui.gestures.view_gestures import ViewGestures
from playground.tui.keys.actions import PLAY_ACTIONS, key_of, make_bindings, prioritise_actions
from playground.tui.lazy import lazy_import
from playground.tui.screens.play_layout import PlayLayout
from playground.tui.screens.play_title import cluster_title, title_ends
from playground.tui.screens.quiz import QuizScreen
from playground.tui.session.idle_verdicts import IdleVerdicts
from playground.tui.session.narrator import ScriptNarrator
from playground.tui.session.open_session import OpenSession
from playground.tui.session.tutorial import narrator_for
from playground.tui.widgets.bars import Buttons, KeyBar, PropertyBar, SplitBar, Tabs, Title
from playground.tui.widgets.cluster import ClusterPane
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.nodes import Nodes
from playground.tui.widgets.picture import PicturePane
from playground.tui.widgets.prose import Log, NarrationPane, Prose
from playground.tui.widgets.queue import Queue
from playground.tui.widgets.spacetime import SpaceTime
from playground.tui.widgets.tiles import Tiles
from playground.views.preview import COLUMNS, preview, preview_lines
from playground.views.view import (
    NodeViews,
    describe_origin,
    detector_badges,
    node_view,
    property_rows,
    summarize_step,
)

if TYPE_CHECKING:
    from textual.widgets import Input

    from playground.tui.gestures import command_line as entry
    from playground.tui.screens.lecture import Lecture
    from playground.tui.session import leading
else:
    leading = lazy_import("playground.tui.session.leading")
    entry = lazy_import("playground.tui.gestures.command_line")


class Play(QuizScreen):
    """Shows the session's current state, and delegates key actions to its parts."""

    BLANK = True
    CSS_PATH = "play.tcss"
    AUTO_FOCUS = "#queue"
    BINDINGS: ClassVar[list[BindingType]] = [*make_bindings(PLAY_ACTIONS)]
    narrator: ScriptNarrator

    def __init__(self, opened: OpenSession) -> None:
        super().__init__()
        self.opened = opened
        self.hues = opened.hues
        self.narrator = narrator_for(opened)
        self.since = 0
        """The step since which changes are marked."""
        self.lecture: Lecture | None = None
        """The lecture screen that covers this one, if any. Actions and redraws then go to it."""
        self.script = ScriptGestures(self)
        self.verdicts = IdleVerdicts(self, opened, self.show_verdicts)
        self.command_log = CommandLog(self)
        self.commands, self.auto, self.dialogs = Commands(self), AutoRun(self), Dialogs(self)
        self.messages, self.faults = MessageGestures(self), FaultGestures(self)
        self.times, self.searching = TimeGestures(self), SearchGestures(self)
        self.valence, self.steps = Valence(self), StepAnimation(self, opened.session, self.sync)
        self.restart = RestartGestures(self)
        self._actors: tuple[Part, ...] = (
            *(self.messages, self.faults, self.times, self.searching, self.auto),
            *(self.script, self.restart, ViewGestures(self)),
        )
        self.panes = PlayLayout(self, self.narrator, opened)
        self._shown: State | None = None
        self._words: dict[str, Status] = {}
        self._effect: tuple[State, int | None, int, int, tuple[int, int]] | None = None
        self._pids = opened.session.world.rules.pids
        self._views = NodeViews()
        self._witness = DetectorChecker(opened.session.history)
        self._typing: AwaitMount | None = None

    def __getattr__(self, name: str) -> Any:
        """Look up an `action_` method in the screen's parts."""
        if name.startswith("action_"):
            for part in self._actors:
                if hasattr(part, name):
                    return getattr(part, name)
        raise AttributeError(name)

    # ---- layout and lifecycle

    def compose(self) -> ComposeResult:
        session = self.opened.session
        yield Title()
        yield Tabs(pictured=bool(session.protocol.pictures))
        with Tiles():
            yield NarrationPane(self.narrator.heading)
            yield ClusterPane(cluster_title())
            yield PicturePane(session)
            yield Nodes([node_view(pid, None, session.state) for pid in self._pids])
            yield Queue(session.state)
            yield Prose(id="effect", indent=2, title="preview")
            yield SpaceTime(session)
            yield Prose(id="moment", indent=3)
            yield Log()
        yield PropertyBar()
        yield SplitBar(id="last")
        model = session.world.rules.model
        scripted = self.opened.playback is not None
        yield KeyBar(prioritise_actions(model.timing, scripted, byzantine=model.byzantine > 0))
        yield Prose(id="too-small")

    def on_mount(self) -> None:
        self.command_log.begin()
        self.panes.lay_out(*self.app.size)
        self.sync(self.opened.began)
        self.commands.report_journal_error()
        self.call_after_refresh(self.mount_inputs)

    async def on_unmount(self) -> None:
        self.command_log.end()
        await asyncio.gather(self.searching.close(), self.valence.close())

    @work(description="search")
    async def run_in_background(self, job: Callable[[], Coroutine[Any, Any, None]]) -> None:
        await job()

    @property
    def gone(self) -> bool:
        """Whether the screen is being closed. Its panes are removed first."""
        return not (self.display and self.is_attached)

    async def mount_inputs(self) -> None:
        """Mount the command line and the filter, which are deferred to speed up the first frame."""
        if self._typing is None and self.is_attached:  # it may have been killed at once
            self._typing = self.mount(*entry.input_rows(self.opened.session), before="#keys")
        if self._typing is not None:
            await self._typing

    def notice(self, text: str, wrong: bool = True) -> None:
        """Show a temporary notification."""
        self.notify(
            make_visible(text, keep="\n"),
            severity="warning" if wrong else "information",
            markup=False,
        )

    def on_screen_resume(self, event: events.ScreenResume) -> None:
        """Skip the slow restyling on resume; theme changes already reach covered screens."""
        event.refresh_styles = False

    def on_resize(self, event: events.Resize) -> None:
        self.panes.lay_out(*event.size)
        if self._shown is not None:
            self.show_title()
        self.call_after_refresh(self._show_effect)  # with its new width

    # ---- showing the current state

    def sync(self, since: int | None = None, until: int | None = None) -> None:
        """Show the current state, marking changes after step `since` (by default, the last step's).

        With `until`, show the state after that step instead; the narration still shows the current
        one.
        """
        session = self.opened.session
        state = session.state if until is None else session.history.at(until)
        first = max(state.step - 1, 0) if since is None else min(since, state.step)
        self.since = first
        if self.lecture is not None:
            self.lecture.sync(first, until)
            return
        before = session.history.at(first)
        diagram = self.query_one(SpaceTime)
        last = diagram.step_log[state.step].event if state.step else None
        self._words = {**quick_verdicts(state, session.properties)}
        self.show_title()
        views, down_since = self._views.of(session, before, state)
        self.query_one(Nodes).show(views, down_since)
        self.query_one(PicturePane).draw(before, state)
        queue = self.query_one(Queue)
        queue.show_state(state)
        self.query_one(ClusterPane).draw(state, views, queue.key)
        diagram.follow(until)
        diagram.set_title("space-time", f"{state.step} of {len(diagram.step_log)}")
        self._shown = state
        self._show_effect()
        self._update_verdict_bar()
        self._show_narration()
        self._show_last(last, state.step - first)
        if until is None:
            self.schedule_verdicts()

    def show_answer(self) -> None:
        self.script.show_answer()

    def show_title(self) -> None:
        opened, columns = self.opened, self.app.size.width
        ends = title_ends(
            opened.session, opened.title, columns, self.searching.status, self.auto.running
        )
        self.query_one(Title).set_content(*ends)

    def _show_effect(self) -> None:
        """Preview the highlighted message or, in the diagram, describe the selected step.

        Do nothing during a long command, because the messages on screen may already have been
        delivered.
        """
        state = self.opened.session.state
        if self._shown is not state or self.gone:
            return
        diagram, queue = self.query_one(SpaceTime), self.query_one(Queue)
        step = diagram.step if diagram.has_focus else 0
        effect = self.query_one("#effect", Prose)
        columns = (effect if effect.display else diagram).columns or COLUMNS
        shown = state, queue.key, step, diagram.size_of_row, (columns, queue.columns)
        if shown == self._effect:
            return
        self._effect = shown
        self.query_one(ClusterPane).select(queue.key)
        queue.set_title("in flight", queue.remark())
        if step:
            self._show_moment(*diagram.describe(columns))
        elif queue.flight is None:
            some = "No message matches the filter; esc clears it."
            nothing = line((some if state.flights else "Nothing is in flight.", "dim"))
            self._show_prose("effect", "preview", [nothing, *describe_next_options(self.opened)])
        else:
            found = preview(self.opened.session, queue.flight)
            title = f"what {queue.flight.name} would do · {found.title}"
            lines = preview_lines(found, columns, queue.truncated_text())
            self._show_prose("effect", title, lines, describe_origin(queue.flight))

    def _show_moment(self, title: str, lines: list[Line]) -> None:
        """Describe the selected steps, beside the diagram or in its tab."""
        hint = f"{key_of('code')} shows all"
        self._show_prose("effect", title, lines, hint)
        first = line((f" {title}: ", "now"), *lines[0], (f" · {hint}", "dim"))
        self.query_one("#moment", Prose).set_paragraphs(
            [first, *(line(" ", *each) for each in lines[1:])]
        )

    def refresh_effect(self) -> None:
        self._effect = None
        self._show_effect()

    def _show_prose(self, id: str, title: str, paragraphs: list[Line], about: str = "") -> None:
        """Show paragraphs in a pane, with a hint if they overflow it."""
        prose = self.query_one(f"#{id}", Prose)
        prose.set_paragraphs(paragraphs, about=about)
        prose.set_title(make_visible(title), prose.more)

    def _update_verdict_bar(self) -> None:
        self.query_one(PropertyBar).set_content(property_rows(self.opened.session, self._words))

    def _show_narration(self) -> None:
        self._show_prose("story", self.narrator.heading, self.narrator.lines(), self.narrator.hint)
        self.panes.place_panes()
        if self.opened.place is not None or self.narrator.lectured:
            leading.publish_run(self.opened, self.narrator, self.since)

    def _show_last(self, last: StepRecord | None, steps: int) -> None:
        bar = self.query_one("#last", SplitBar)
        if last is None:
            keys = f"{key_of('undo')} undo, {key_of('command')} command "
            bar.set_content(line((" last: ", "dim"), "nothing yet"), line((keys, "dim")))
            return
        effects = make_visible(summarize_step(last))
        command = line((" last: ", "dim"), (make_visible(last.command), "now"))
        if steps > 1:
            state, whole = self.commands.done
            known = state is self.opened.session.state and whole != last.command
            head = line((make_visible(whole), "now"), f" ({steps} steps) · ") if known else ()
            more = "" if known else f" ({steps} steps)"
            command = line(command[0], *head, command[1], more)
        bar.set_content(line(*command, f" · {effects}" if effects else ""), self._detector_badges())

    def _detector_badges(self) -> Line:
        """Return the failure detector classes that fit the detector's outputs so far."""
        possible = self._witness.classes() if self._witness.needed else None
        return detector_badges(possible) if possible is not None else ()

    # ---- verdicts that need lookahead are computed when idle

    def show_verdicts(self, words: dict[str, Status]) -> None:
        self._words = words
        self._update_verdict_bar()

    def schedule_verdicts(self) -> None:
        """Compute the valence and, unless a live run is active, the verdicts when next idle."""
        if self.auto.moving:
            self.verdicts.cancel()
        else:
            self.verdicts.schedule()
        self.valence.schedule()

    def show_valence(self, words: str) -> None:
        """Show the valence, unless it might give away the answer to an open question."""
        self.query_one(PropertyBar).set_valence("" if self.narrator.open else words)

    # ---- messages from widgets

    @on(Lines.Moved, "#queue")
    @on(Lines.Moved, "#diagram")
    @on(SpaceTime.Zoomed)
    def _handle_highlight(self) -> None:
        """Update the preview when the selection moves."""
        self._show_effect()

    def on_descendant_focus(self) -> None:
        self._show_effect()
        self.call_after_refresh(self._show_effect)  # its tab may only now get its columns
        if self.focused is not None:
            self.query_one(KeyBar).set_enter_label(self.focused.id or "")

    @on(Lines.Chosen, "#queue")
    def _handle_message_click(self, event: Lines.Chosen) -> None:
        if event.button == 3:
            self.dialogs.open_menu("message")
        elif event.ctrl:
            self.query_one(Queue).mark()
            self.refresh_effect()
        elif event.chain == 2:
            self.action_deliver()

    @on(ClusterPane.Selected)
    def _handle_cluster_click(self, event: ClusterPane.Selected) -> None:
        """Handle a click on a node or message in the cluster view as its own pane would."""
        queue, nodes, target = self.query_one(Queue), self.query_one(Nodes), event.target
        if isinstance(target, int):
            if target not in queue.keys:
                self.messages.show_all()
            self.panes.show_queue()
            queue.choose(target)
            queue.focus()
        else:
            nodes.selected = self._pids.index(target)
            self.panes.go_to("nodes")
        if event.button == 3:
            self.dialogs.open_menu("message" if isinstance(target, int) else "node")
        elif event.chain == 2 and isinstance(target, str):
            self.dialogs.inspect(target)
        elif event.chain == 2:
            self.action_deliver()

    @on(Lines.Chosen, "#story")
    def _handle_narration_click(self, event: Lines.Chosen) -> None:
        if event.chain == 2:
            self.action_next()

    @on(Lines.Chosen, "#diagram")
    def _handle_step_click(self, event: Lines.Chosen) -> None:
        if event.chain == 2:
            self.query_one(SpaceTime).action_travel()

    @on(SpaceTime.Travel)
    def _go_to_step(self, event: SpaceTime.Travel) -> None:
        self.commands.do(f"goto {event.step}")

    @on(Nodes.Inspect)
    def _inspect(self, event: Nodes.Inspect) -> None:
        self.dialogs.inspect(event.pid)

    @on(Nodes.Offer)
    def _open_node_menu(self) -> None:
        self.dialogs.open_menu("node")

    @on(Buttons.Pressed)
    async def _handle_press(self, event: Buttons.Pressed) -> None:
        await self.run_action(event.action)

    async def on_paste(self, event: events.Paste) -> None:
        await self.mount_inputs()
        self.query_one(entry.CommandLine).take_paste(event.text)

    def on_command_line_pasted(self, event: entry.CommandLine.Pasted) -> None:
        self.query_one(entry.CommandLine).close()
        self.commands.act_on_all(event.lines)

    def on_input_changed(self, event: Input.Changed) -> None:
        if event.input.id == "queue-filter":
            self.messages.set_filter(event.value)
        else:
            self.query_one(entry.Completions).show_completions(event.value)

    def on_input_submitted(self, event: Input.Submitted) -> None:
        if event.input.id == "queue-filter":
            self.query_one(entry.FilterInput).action_keep()
            return
        command = self.query_one(entry.CommandLine)
        if not event.value.strip():
            command.close()
        elif wrong := self.commands.execute(event.value):
            self.notice(wrong)
        else:
            command.finish_command(event.value)
