"""Computes the valence, the set of decisions that are still possible, in idle time."""

from __future__ import annotations

import asyncio
from typing import TYPE_CHECKING

from playground.lazy import lazy_import
from playground.protocol.observations import decisions
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.tui import worker
from playground.tui.gestures.part import GesturePart, PlayView
from playground.tui.gestures.search_gestures import SearchGestures
from playground.tui.timers import TimerSlot
from playground.values import text

if TYPE_CHECKING:
    from playground.tui import search_job
    from playground.tui.dialogs import long_run_screen
else:
    search_job = lazy_import("playground.tui.search_job")
    long_run_screen = lazy_import("playground.tui.dialogs.long_run_screen")

IDLE_SECONDS = 0.3
"""The idle time in seconds before the valence is computed."""

MAX_SECONDS = 10.0
"""The time in seconds after which the valence is given up as unknown."""


def describe_decided(session: Session) -> str:
    """Return "decided A" if every running correct node has decided or all goals are reached."""
    world = session.world
    decided = [fact for kind in decisions(world.rules.observed) for fact in world.seen(kind)]
    # The value is a decision's first field.
    values = {text(next(iter(decision))) for pid, decision in decided if pid not in world.corrupt}
    undecided = world.nodes.keys() - world.down - world.corrupt - {pid for pid, _ in decided}
    goals = {p.name for p in session.properties if p.kind == "eventually"}
    has_reached_goals = bool(goals) and goals.issubset(session.state.goals)
    if values and (not undecided or has_reached_goals):
        return f"decided {','.join(sorted(values))}"
    return ""


class ValenceBadge(GesturePart):
    """Computes the valence in a separate process, so that it never delays a key press."""

    def __init__(self, play: PlayView, searching: SearchGestures) -> None:
        super().__init__(play)
        self._searching = searching
        self._worker = worker.make_worker()
        self._known: dict[tuple[int, int], str] = {}
        self.words = ""
        """The valence as it is shown, such as "bivalent A|B"; "" where it does not apply."""
        self._computing = False
        self._idle_timer = TimerSlot()

    def schedule(self) -> None:
        """Show the valence if it is cached; otherwise schedule it for the next idle period."""
        self._idle_timer.stop()
        if not self._applies:
            self._show("")
            return
        words = describe_decided(self.session) or self._known.get(self._here)
        self._show(words or "valence …")
        if words is None and not self._computing:
            self._idle_timer.set(self.screen.set_timer(IDLE_SECONDS, self._schedule_computation))

    def _show(self, words: str) -> None:
        if words != self.words:
            self.words = words
            self.play.show_status()

    async def close(self) -> None:
        await self._worker.close()

    @property
    def _applies(self) -> bool:
        """Whether valence applies: an untimed agreement protocol with decisions and no violation
        yet. In an unsolved challenge it would tell the good moves from the bad.
        """
        session = self.session
        rules = session.world.rules
        needs_agreement = any(p.name == "agreement" for p in session.properties)
        if not needs_agreement or rules.model.timing == "timed" or not decisions(rules.observed):
            return False
        return not session.state.broken and self.opened.solvers_allowed

    @property
    def _here(self) -> tuple[int, int]:
        """The current state's key in the cache: its branch's number and its step."""
        history = self.session.history
        return history.branch.owner(history.step).number, history.step

    def _schedule_computation(self) -> None:
        """Start the computation, but not during a long command, whose states are not on screen."""
        if self._computing:  # a timer that was stopped may already have queued this call
            return
        if any(isinstance(s, long_run_screen.LongRunScreen) for s in self.screen.app.screen_stack):
            self._idle_timer.set(self.screen.set_timer(IDLE_SECONDS, self._schedule_computation))
        else:
            self._computing = True
            self.run_in_background(self._compute)

    async def _compute(self) -> None:
        """Compute the current state's valence, and restart if the state has changed meanwhile."""
        here = self._here
        try:
            request = search_job.SearchTask(self._searching.take_snapshot())
            update = await asyncio.wait_for(self._worker.ask(request), MAX_SECONDS)
            words = update.what if update.kind == "valence" else "valence ?"
        except TimeoutError, BadInput:
            self._worker.kill()
            words = "valence ?"
        self._known[here] = words
        self._computing = False
        if self.play.gone:
            return
        if here == self._here:
            self._show(words)
        else:
            self.schedule()
