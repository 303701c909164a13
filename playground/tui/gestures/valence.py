"""Which decisions are still possible, found out when nothing else is done."""

from __future__ import annotations

import asyncio
from typing import TYPE_CHECKING

from textual.timer import Timer

from playground.protocol.observations import decisions
from playground.text.errors import BadInput
from playground.tui import host
from playground.tui.gestures.part import Part
from playground.tui.lazy import later

if TYPE_CHECKING:
    from playground.session_search import job
    from playground.tui.dialogs import long_run_screen
    from playground.tui.screens.play import Play
else:
    job = later("playground.session_search.job")
    long_run_screen = later("playground.tui.dialogs.long_run_screen")

IDLE = 0.3
"""Seconds without a key before it is found out which decisions are still possible."""

LONGEST = 10.0
"""Seconds after which that is given up."""


class Valence(Part):
    """It has a process of its own, so that it keeps no key waiting."""

    def __init__(self, play: Play) -> None:
        super().__init__(play)
        self._thinker = host.current.search_worker()
        self._known: dict[tuple[int, int], str] = {}
        self._thinking = False
        self._resting: Timer | None = None

    def soon(self) -> None:
        """Tell it once nothing is done for a moment."""
        if self._resting is not None:
            self._resting.stop()
            self._resting = None
        if not self._decides:
            self.play.show_valence("")
            return
        words = self._known.get(self._here)
        self.play.show_valence(words or "valence …")
        if words is None and not self._thinking:
            self._resting = self.play.set_timer(IDLE, self._think_soon)

    async def close(self) -> None:
        await self._thinker.close()

    @property
    def _decides(self) -> bool:
        """Is there one thing to be decided by all, as far as a search can see?  Where something is
        violated already nobody asks."""
        session = self.play.game.session
        rules = session.world.rules
        together = any(p.name == "agreement" for p in session.properties)
        seen = rules.model.timing != "timed" and bool(decisions(rules.observed))
        return together and seen and not session.state.broken

    @property
    def _here(self) -> tuple[int, int]:
        history = self.play.game.session.history
        return history.branch.owner(history.step).number, history.step

    def _think_soon(self) -> None:
        """Not while something long is under way: its moments are not those on the screen."""
        if any(isinstance(s, long_run_screen.LongRunScreen) for s in self.play.app.screen_stack):
            self._resting = self.play.set_timer(IDLE, self._think_soon)
            return
        self._thinking = True
        self.play.in_background(self._think)

    async def _think(self) -> None:
        """About the present moment; if there is another one by then, that one is next."""
        here = self._here
        try:
            request = job.SearchTask(self.play.searching.moment())
            told = await asyncio.wait_for(self._thinker.ask(request), LONGEST)
            words = told.what if told.kind == "valence" else "valence ?"
        except (TimeoutError, BadInput):
            self._thinker.kill()
            words = "valence ?"
        self._known[here] = words
        self._thinking = False
        if self.play.gone:
            return
        if here == self._here:
            self.play.show_valence(words)
        else:
            self.soon()
