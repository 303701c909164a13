"""Computes the valence, the set of decisions that are still possible, in idle time."""

from __future__ import annotations

import asyncio
from typing import TYPE_CHECKING

from textual.timer import Timer

from playground.protocol.observations import decisions
from playground.text.errors import BadInput
from playground.tui import host
from playground.tui.gestures.part import Part
from playground.tui.lazy import lazy_import

if TYPE_CHECKING:
    from playground.tui import search_job
    from playground.tui.dialogs import long_run_screen
    from playground.tui.screens.play import Play
else:
    search_job = lazy_import("playground.tui.search_job")
    long_run_screen = lazy_import("playground.tui.dialogs.long_run_screen")

IDLE_SECONDS = 0.3
"""The idle time in seconds before the valence is computed."""

MAX_SECONDS = 10.0
"""The time limit in seconds for computing the valence."""


class Valence(Part):
    """Computes the valence in a separate process, so that it never delays a key press."""

    def __init__(self, play: Play) -> None:
        super().__init__(play)
        self._worker = host.current.search_worker()
        self._known: dict[tuple[int, int], str] = {}
        self._computing = False
        self._resting: Timer | None = None

    def schedule(self) -> None:
        """Show the valence if it is cached; otherwise schedule it for the next idle period."""
        if self._resting is not None:
            self._resting.stop()
            self._resting = None
        if not self._decides:
            self.play.show_valence("")
            return
        words = self._known.get(self._here)
        self.play.show_valence(words or "valence …")
        if words is None and not self._computing:
            self._resting = self.play.set_timer(IDLE_SECONDS, self._schedule_computation)

    async def close(self) -> None:
        await self._worker.close()

    @property
    def _decides(self) -> bool:
        """Whether valence applies: an untimed agreement protocol with decisions and no violation
        yet. In an unsolved challenge it would tell the good moves from the bad.
        """
        session = self.play.opened.session
        rules = session.world.rules
        together = any(p.name == "agreement" for p in session.properties)
        seen = rules.model.timing != "timed" and bool(decisions(rules.observed))
        return together and seen and not session.state.broken and self.play.opened.solvers_allowed

    @property
    def _here(self) -> tuple[int, int]:
        history = self.play.opened.session.history
        return history.branch.owner(history.step).number, history.step

    def _schedule_computation(self) -> None:
        """Start the computation, but not during a long command, whose states are not on screen."""
        if any(isinstance(s, long_run_screen.LongRunScreen) for s in self.play.app.screen_stack):
            self._resting = self.play.set_timer(IDLE_SECONDS, self._schedule_computation)
            return
        self._computing = True
        self.play.run_in_background(self._compute)

    async def _compute(self) -> None:
        """Compute the current state's valence, and restart if the state has changed meanwhile."""
        here = self._here
        try:
            request = search_job.SearchTask(self.play.searching.take_snapshot())
            update = await asyncio.wait_for(self._worker.ask(request), MAX_SECONDS)
            words = update.what if update.kind == "valence" else "valence ?"
        except (TimeoutError, BadInput):
            self._worker.kill()
            words = "valence ?"
        self._known[here] = words
        self._computing = False
        if self.play.gone:
            return
        if here == self._here:
            self.play.show_valence(words)
        else:
            self.schedule()
