"""Answering a script's question with a number key or a click."""

from __future__ import annotations

from abc import abstractmethod

from textual import events
from textual.screen import Screen

from playground.tui.keys.actions import REMAPPED_KEYS
from playground.tui.session.questions import Questions
from playground.tui.widgets.prose import NarrationPane


class QuizScreen(Screen[None]):
    """While a question is open and visible, the numbers of its choices answer it."""

    narrator: Questions

    @abstractmethod
    def show_answer(self) -> None:
        """Redraw after the question has been answered."""

    def on_key(self, event: events.Key) -> None:
        if not event.key.isdecimal() or all(pane.hidden for pane in self.query(NarrationPane)):
            return
        remapped = any(event.key in keys.split(",") for keys in REMAPPED_KEYS.values())
        if not remapped and self.narrator.pick(int(event.key)):
            event.stop()
            self.show_answer()

    def on_narration_pane_picked(self, event: NarrationPane.Picked) -> None:
        if self.narrator.pick(event.number):
            self.show_answer()
