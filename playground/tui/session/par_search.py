"""Computes a challenge's missing par in the background, while the student reads the task."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING

from textual.screen import Screen

from playground.catalog.scenario import ScenarioFile
from playground.lazy import lazy_import
from playground.text.errors import BadInput
from playground.text.styled_text import make_visible
from playground.tui import host

if TYPE_CHECKING:
    from textual.worker import WorkType

    from playground.tui import search_job
else:
    search_job = lazy_import("playground.tui.search_job")


class ParSearch:
    """The par of an open script. `moves` is None while it `is_pending`, or if there is none."""

    def __init__(self, file: ScenarioFile | None) -> None:
        challenge = file.scenario.challenge if file else None
        self._file = file
        self.moves = challenge.par if challenge else None
        self.is_pending = challenge is not None and challenge.lacks_par

    def begin(self, screen: Screen[None], show: Callable[[], None]) -> None:
        """Search if the par is missing, and call `show` afterwards. It ends with the screen."""
        if self.is_pending:
            work: WorkType[None] = partial(self._search, screen, show)
            screen.run_worker(work, description="par")

    async def _search(self, screen: Screen[None], show: Callable[[], None]) -> None:
        assert self._file is not None
        worker = host.current.search_worker()
        try:
            update = await worker.ask(search_job.ParTask(self._file.path, self._file.source))
        except BadInput as error:
            update = search_job.SearchUpdate("wrong", f"the par is unknown: {error.sentence}")
        finally:
            await worker.close()
        self.is_pending = False
        if update.kind == "par":
            self.moves = update.what
        else:
            screen.notify(make_visible(update.what), severity="warning", markup=False)
        if screen.display and screen.is_attached:
            show()
