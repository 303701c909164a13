"""Actions on nodes, links, clocks and schedules."""

from __future__ import annotations

from typing import TYPE_CHECKING

from playground.catalog.program_names import is_program
from playground.core import Ask, Fire
from playground.lazy import lazy_import
from playground.protocol import Pid
from playground.tui.gestures.auto_run import AutoRun
from playground.tui.gestures.commands import Commands
from playground.tui.gestures.dialogs import Dialogs
from playground.tui.gestures.part import GesturePart, PlayView
from playground.views.node_view import node_view

if TYPE_CHECKING:
    from playground.tui.forms import conflict_advice, console
    from playground.tui.forms import fault_forms as faults
    from playground.tui.forms import message_forms as messages
else:
    console = lazy_import("playground.tui.forms.console")
    faults = lazy_import("playground.tui.forms.fault_forms")
    messages = lazy_import("playground.tui.forms.message_forms")
    conflict_advice = lazy_import("playground.tui.forms.conflict_advice")


class FaultGestures(GesturePart):
    """The play screen's actions that inject faults or take steps, directly or through a form."""

    def __init__(self, play: PlayView, commands: Commands, auto: AutoRun, dialogs: Dialogs) -> None:
        super().__init__(play)
        self._commands = commands
        self._auto = auto
        self._dialogs = dialogs

    @property
    def node(self) -> Pid:
        """The default node: the selected one, the one that `enter` would run, or the last to
        move.
        """
        selection = self.play.selection
        session = self.session
        if selection.node is not None:
            return selection.node
        if isinstance(action := selection.action, Ask | Fire):
            return action.pid
        if selection.flight is not None:
            return selection.flight.envelope.dst
        last = session.last()
        return last.pid if last is not None and last.pid else session.world.rules.pids[0]

    @property
    def _victim(self) -> Pid:
        """The default node for a fault: the selected node or, during a live run, the leader.

        In a live run the selected message changes too fast to use.
        """
        if not self._auto.running or self.play.selection.node:
            return self.node
        state = self.session.state
        up = (pid for pid in state.world.rules.pids if pid not in state.world.down)
        views = (node_view(pid, None, state) for pid in up)
        leaders = (view.pid for view in views if view.leads and not view.cut_off)
        return next(leaders, self.node)

    def _find_named_victim(self) -> Pid | None:
        """Return the next node that the experiment crashes, unless the user has selected a node
        or a live run is on.
        """
        if self.play.selection.node or self._auto.running:
            return None
        world = self.session.world
        crashes = {f"crash {pid}": pid for pid in world.rules.pids if pid not in world.down}
        return next((crashes[move] for move in self.opened.demo.moves if move in crashes), None)

    def action_ask(self) -> None:
        pid = self.play.selection.node
        values = {"pid": pid} if pid else self.play.narrator.request_values
        is_lesson = self.opened.playback is not None  # which another set-up would end
        advise = None if is_lesson else lambda *_: conflict_advice.advise_on_conflict(self.session)
        self._dialogs.open_form(messages.ask_form, values, advise)

    def action_fire(self) -> None:
        self._dialogs.open_form(faults.fire_form, {"pid": self.node})

    def action_crash(self) -> None:
        """Offer to crash a node or, if the user has selected one that is down, to recover it."""
        world = self.session.world
        pid = self._find_named_victim() or self._victim
        if pid in world.down and self.play.selection.node is None:
            pid = next((each for each in world.rules.pids if each not in world.down), pid)
        self._dialogs.open_form(faults.crash_form, {"pid": pid})

    def action_recover(self) -> None:
        self._dialogs.open_form(faults.recover_form, {"pid": self.node})

    def action_corrupt(self) -> None:
        """Open the traitor console for the selected node, the current traitors, or else the sender
        of the selected message.
        """
        pid = self.play.selection.node
        flight = self.play.selection.flight
        session = self.session
        like = flight.envelope if flight else None
        start = pid or (like.src if like else session.world.rules.pids[0])
        keeps_traitors = session.world.corrupt and pid is None
        self._dialogs.open_form(
            lambda _, values: console.build_console(session, values, like),
            {} if keeps_traitors else {"src": start},
            lambda form, values: console.console_notes(session, form, values),
        )

    def action_cut(self) -> None:
        self._dialogs.open_form(faults.partition_form, {"pid": self._victim})

    def action_heal(self) -> None:
        self._dialogs.open_form(faults.heal_form)

    def action_step(self) -> None:
        self._commands.act("step")

    def action_tick(self) -> None:
        self._commands.act("tick")

    def action_advance(self) -> None:
        self._dialogs.open_form(faults.advance_form)

    def action_clock(self) -> None:
        self._dialogs.open_form(faults.clock_form, {"pid": self.node})

    def action_random(self) -> None:
        self._dialogs.open_form(faults.random_form)

    def action_finish(self) -> None:
        """In free play, settle the run: the fair schedule would depose a healthy leader."""
        if self.opened.is_free_play and not is_program(self.session.protocol.name):
            self._commands.settle()
        else:
            self._commands.act("finish")

    def action_until(self) -> None:
        self._dialogs.open_form(faults.until_form)
