"""Answering a script's question with a number key or a click."""

from abc import abstractmethod

from textual import events
from textual.screen import Screen

from playground.player.actions import REMAPPED_KEYS
from playground.player.questions import Questions
from playground.tui.widgets.prose import NarrationPane


class QuizScreen(Screen[None]):
    """While a question is open and visible, the numbers of its choices answer it."""

    narrator: Questions

    @abstractmethod
    def show_answer(self) -> None:
        """Redraw after the question has been answered."""

    def on_key(self, event: events.Key) -> None:
        """Take a digit as an answer, unless the user's config gives it to an action."""
        if not event.key.isdecimal() or all(pane.hidden for pane in self.query(NarrationPane)):
            return
        remapped = any(event.key in keys.split(",") for keys in REMAPPED_KEYS.values())
        if not remapped and self._answer(int(event.key)):
            event.stop()

    def on_narration_pane_picked(self, event: NarrationPane.Picked) -> None:
        self._answer(event.number)

    def _answer(self, choice: int) -> bool:
        """Answer the open question. Return False if there is none, or it lacks this choice."""
        if not self.narrator.pick(choice):
            return False
        self.show_answer()
        if self.narrator.record_error:
            self.notify(self.narrator.record_error, severity="warning", markup=False)
        return True
