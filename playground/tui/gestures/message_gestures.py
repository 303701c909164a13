"""Actions on the highlighted message or on all marked messages."""

from __future__ import annotations

from typing import TYPE_CHECKING

from playground.protocol import Pid
from playground.session.events import StepRecord, spell
from playground.session.state import InFlightMessage
from playground.text.styled_text import Line, line
from playground.tui.gestures.part import Part
from playground.tui.keys.actions import key_of
from playground.tui.lazy import lazy_import
from playground.views.diagram import StepLog
from playground.views.preview import preview_arrivals, preview_lines

if TYPE_CHECKING:
    from playground.tui.forms import message_forms as messages
    from playground.tui.forms.form import Form
else:
    messages = lazy_import("playground.tui.forms.message_forms")


class MessageGestures(Part):
    def _highlighted_flight(self) -> InFlightMessage | None:
        """Return the current message, which must be visible when a key acts on it."""
        self.play.show_selection()
        if self.play.selection.flight is None:
            self.play.notice("nothing is in flight")
        return self.play.selection.flight

    def _apply_to_messages(self, verb: str) -> None:
        """Apply a verb to the marked messages, or else to the current one."""
        selection = self.play.selection
        if selection.marks:
            marked, selection.marks = selection.marked(), set()
            self.gestures.commands.act_on_all([f"{verb} {flight.name}" for flight in marked])
        elif flight := self._highlighted_flight():
            self.gestures.commands.act(f"{verb} {flight.name}")

    def action_deliver(self) -> None:
        self._apply_to_messages("deliver")

    def action_drop(self) -> None:
        self._apply_to_messages("drop")

    def action_duplicate(self) -> None:
        self._apply_to_messages("duplicate")

    def action_hold(self) -> None:
        meant = self.play.selection.marked()
        held = bool(meant) and all(flight.held for flight in meant)
        self._apply_to_messages("release" if held else "hold")

    def action_mark(self) -> None:
        """Toggle the highlighted message's mark and move to the next."""
        self.play.selection.mark()
        self.play.selection.move(1)
        self.play.show_selection()

    def action_mark_all(self) -> None:
        self.play.selection.mark_all()
        self.play.show_selection()

    def action_fold(self) -> None:
        self.play.selection.set_filter(fold=not self.play.selection.folded)
        self.play.show_selection("queue")

    def use_selection(self) -> None:
        """Deliver the selected message, fire the selected timer, or inspect the selected node."""
        selection = self.play.selection
        if selection.timer is not None:
            self.gestures.commands.act(spell(selection.state, selection.timer))
        elif selection.node is not None:
            self.gestures.dialogs.inspect(selection.node)
        else:
            self.action_deliver()

    def action_edit(self) -> None:
        if flight := self._highlighted_flight():
            form = self.gestures.dialogs.open_form
            form(
                lambda session, v: messages.edit_form(session, v, flight),
                look=self._preview_arrivals,
            )

    def action_forge(self) -> None:
        flight, event = self.play.selection.flight, self._selected_step()
        like = event.envelope if event else flight.envelope if flight else None
        form = self.gestures.dialogs.open_form
        form(lambda session, v: messages.forge_form(session, v, like), look=self._preview_arrivals)

    def action_replay(self) -> None:
        event = self._selected_step()
        self.gestures.dialogs.open_form(
            messages.replay_form, {"id": event.id} if event and event.id else {}
        )

    def _selected_step(self) -> StepRecord | None:
        """Return the selected step, if the diagram has focus and the step has a message."""
        if not (step := self.play.selected_step):
            return None
        event = StepLog(self.play.opened.session)[step].event
        return event if event.envelope else None

    def _preview_arrivals(self, form: Form, values: dict[str, str]) -> list[Line]:
        """Preview how each receiver would react to the form's message, grouping equal reactions."""
        commands = form.commands(values)
        alike: dict[tuple[Line, ...], list[Pid]] = {}
        for dst, found in (
            a for each in commands for a in preview_arrivals(self.play.opened.session, each)
        ):
            preview = preview_lines(found)
            effects = tuple(part for part in preview if part and part[0][0] in ("→ ", "! "))
            alike.setdefault(effects, []).append(dst)
        lines: list[Line] = []
        for (first, *rest), dsts in alike.items():
            alarm = first[0][0] == "! "
            head: Line = ((f"{', '.join(dsts)} would:  ", "name"),)
            lines += [head + first, *rest] if alarm else [head, first, *rest]
        if any("rejected:" in text for each in lines for text, _ in each):
            lines.append(
                line(
                    (f"{key_of('corrupt')} ", "key"),
                    ("corrupts a node, which gives you its keys", "dim"),
                )
            )
        return lines
