"""Actions on the highlighted message or on all marked messages."""

from __future__ import annotations

from typing import TYPE_CHECKING

from playground.session.events import StepRecord
from playground.session.state import InFlightMessage
from playground.tui.gestures.part import Part
from playground.tui.lazy import lazy_import
from playground.tui.widgets.queue import Queue
from playground.tui.widgets.spacetime import SpaceTime

if TYPE_CHECKING:
    from playground.tui.forms import message_forms as messages
    from playground.tui.gestures import command_line as entry
else:
    entry = lazy_import("playground.tui.gestures.command_line")
    messages = lazy_import("playground.tui.forms.message_forms")


class MessageGestures(Part):
    def _queue(self) -> Queue:
        """Return the queue, which must be visible when a key acts on it."""
        self.play.panes.show_queue()
        return self.pane(Queue)

    def _highlighted_flight(self) -> InFlightMessage | None:
        flight = self._queue().flight
        if flight is None:
            self.play.notice("nothing is in flight")
        return flight

    def _apply_to_messages(self, verb: str) -> None:
        """Apply a verb to the marked messages, or else to the highlighted one."""
        queue = self._queue()
        if marked := queue.marked():
            queue.unmark()
            self.play.commands.act_on_all([f"{verb} {flight.name}" for flight in marked])
        elif flight := self._highlighted_flight():
            self.play.commands.act(f"{verb} {flight.name}")

    def action_deliver(self) -> None:
        self._apply_to_messages("deliver")

    def action_drop(self) -> None:
        self._apply_to_messages("drop")

    def action_duplicate(self) -> None:
        self._apply_to_messages("duplicate")

    def action_hold(self) -> None:
        queue = self._queue()
        meant = queue.marked() or ([queue.flight] if queue.flight else [])
        held = bool(meant) and all(flight.held for flight in meant)
        self._apply_to_messages("release" if held else "hold")

    def action_mark(self) -> None:
        """Toggle the highlighted message's mark and move to the next."""
        queue = self._queue()
        queue.mark()
        queue.action_move(1)
        self.play.refresh_effect()

    def action_mark_all(self) -> None:
        self._queue().mark_all()
        self.play.refresh_effect()

    def action_fold(self) -> None:
        self.set_filter(fold=not self._queue().folded)

    async def action_filter(self) -> None:
        self.play.panes.show_queue()
        await self.play.mount_inputs()
        self.play.query_one(entry.FilterInput).open()

    def show_all(self) -> None:
        """Clear the queue's filter, folding and marks."""
        self._queue().unmark()
        for field in self.play.query(entry.FilterInput):
            field.value = ""
        self.set_filter("", fold=False)

    def set_filter(self, words: str | None = None, fold: bool | None = None) -> None:
        """Filter the queue by `words`; with `fold`, show only the oldest message of each kind."""
        self._queue().set_filter(words, fold)
        self.play.refresh_effect()

    def action_edit(self) -> None:
        if flight := self._highlighted_flight():
            self.play.dialogs.open_sheet(flight.envelope, flight)

    def action_forge(self) -> None:
        flight, event = self._queue().flight, self._selected_step()
        like = event.envelope if event else flight.envelope if flight else None
        self.play.dialogs.open_sheet(like)

    def action_replay(self) -> None:
        event = self._selected_step()
        self.play.dialogs.open_form(
            messages.replay_form, {"id": event.id} if event and event.id else {}
        )

    def _selected_step(self) -> StepRecord | None:
        """Return the selected step, if the diagram has focus and the step has a message."""
        diagram = self.pane(SpaceTime)
        if not (diagram.has_focus and diagram.step):
            return None
        event = diagram.step_log[diagram.step].event
        return event if event.envelope else None
