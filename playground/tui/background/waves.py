"""Shows a step of a script wave by wave, while its sessions are already in their final states.

`split_waves` forms the waves. Only the view goes back in time, so any key can end the waves without
taking a step. The last wave is the step's result, for which the narrator's `wave` is None. In a
comparison, a lane with fewer waves stays at its result.
"""

from collections.abc import Callable, Sequence

from textual.screen import Screen

from playground.player.action_ids import ActionId
from playground.player.actions import LECTURE_ACTIONS, PLAY_ACTIONS, UserAction, action_for
from playground.player.questions import Questions
from playground.session.session import Session
from playground.session.waves import split_waves
from playground.teaching.lecture.place import Wave
from playground.tui.timers import TimerSlot

WAVE_SECONDS = 1.1
"""How long a wave stays: its messages move for less than half of that."""

MAX_STEPS = 300
"""The most steps that are split into waves. A longer step of a script shows only its result."""

MAX_TIMED_WAVES = 30
"""The most waves that pass by themselves, since nobody waits for more."""

WAVE_ACTIONS: tuple[ActionId, ...] = ("next", "forward", "wave")
"""The actions that move through the waves. Any other key shows the result, and then acts."""


class WavePlayer:
    """Sets the narrator's `wave`, and calls `show` whenever that has changed."""

    def __init__(self, screen: Screen[None], narrator: Questions, show: Callable[[], None]) -> None:
        self._screen = screen
        self._narrator = narrator
        self._show = show
        self._timer = TimerSlot()
        self._ends: list[list[int]] = []  # for each session: its first step, then its waves' ends

    def begin(self, runs: Sequence[tuple[Session, int]], by_hand: bool, summary: bool) -> None:
        """Show the first wave of what each session did after its given step.

        The later ones follow by themselves, unless they are taken `by_hand`. A `summary`, or a
        screen without motion, shows only the result.
        """
        self._timer.stop()
        timed = not (by_hand or summary) and self._screen.app.animation_level != "none"
        self._ends = []
        if (by_hand or timed) and all(s.state.step - first <= MAX_STEPS for s, first in runs):
            self._ends = [_list_ends(session, first) for session, first in runs]
        if timed and self._count > MAX_TIMED_WAVES:
            self._ends = []
        if timed and self._count > 1:
            self._timer.set(self._screen.set_interval(WAVE_SECONDS, self._show_next))
        self._go_to(1)

    def advance(self) -> bool:
        """Show the next wave and stay there. Return False if no step is being shown."""
        self._timer.stop()
        return self._show_next()

    def end(self) -> bool:
        """Show the step's result. Return False if no step is being shown."""
        if self._narrator.wave is None:
            return False
        self._go_to(self._count)
        return True

    def interrupt(self, key: str, actions: Sequence[UserAction] = PLAY_ACTIONS) -> None:
        """End the waves before a key acts, unless it is one that moves through them."""
        in_lecture = self._screen.app.screen is not self._screen
        own = action_for(key, LECTURE_ACTIONS) if in_lecture else None
        if (own or action_for(key, actions)) not in WAVE_ACTIONS:
            self.end()

    @property
    def _count(self) -> int:
        return max((len(ends) - 1 for ends in self._ends), default=0)

    def _show_next(self) -> bool:
        if (wave := self._narrator.wave) is not None:
            self._go_to(wave.number + 1)
        return wave is not None

    def _find_steps(self, wave: int) -> tuple[int, ...]:
        """Return the step that each session has reached after a wave."""
        return tuple(ends[min(wave, len(ends) - 1)] for ends in self._ends)

    def _go_to(self, number: int) -> None:
        if number < self._count:
            before = self._find_steps(number - 1)
            after = self._find_steps(number)
            self._narrator.wave = Wave(number, self._count, before, after)
        else:
            self._timer.stop()
            self._narrator.wave = None
        self._show()


def _list_ends(session: Session, first: int) -> list[int]:
    """Return `first`, and the last step of each wave since. Without steps, one wave is empty."""
    last = session.state.step
    ends = split_waves(session.past(range(first + 1, last + 1)))
    return [first, *(ends or [last])]
