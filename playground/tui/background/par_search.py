"""Computes a challenge's missing par in the background, while the student reads the task."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING

from textual.screen import Screen

from playground.lazy import lazy_import
from playground.player.challenge_status import Par
from playground.text.errors import BadInput
from playground.text.styled_text import make_visible
from playground.tui import worker

if TYPE_CHECKING:
    from textual.worker import WorkType

    from playground.tui import search_job
else:
    search_job = lazy_import("playground.tui.search_job")


def search_par(par: Par, screen: Screen[None], show: Callable[[], None]) -> None:
    """Search if the par is missing, and call `show` afterwards. It ends with the screen."""
    if par.is_pending:
        work: WorkType[None] = partial(_search, par, screen, show)
        screen.run_worker(work, description="par")


async def _search(par: Par, screen: Screen[None], show: Callable[[], None]) -> None:
    assert par.file is not None
    searcher = worker.make_worker()
    try:
        update = await searcher.ask(search_job.ParTask(par.file.path, par.file.source))
    except BadInput as error:
        update = search_job.SearchUpdate("wrong", f"the par is unknown: {error.sentence}")
    finally:
        await searcher.close()
    par.is_pending = False
    if update.kind == "par":
        par.moves = update.what
    else:
        screen.notify(make_visible(update.what), severity="warning", markup=False)
    if screen.display and screen.is_attached:
        show()
