"""Renders the lecture as whole frames, so that a follower can join or catch up at any time."""

import asyncio
from functools import partial

from playground.config import Config
from playground.tui.app import Playground
from playground.tui.screens.audience import Audience
from playground.tui.textual_internals import render_rows
from playground.web.visitor.app import STYLES
from playground.web.visitor.driver import PageDriver
from playground.web.visitor.page import WebPage

FRAME_DELAY = 0.04
"""Seconds for which changes are gathered into one frame."""


class FrameApp(Playground):
    """Sends the rows of the screen in place of Textual's partial updates."""

    CSS_PATH = STYLES

    def __init__(self, page: WebPage, config: Config) -> None:
        super().__init__(config=config, first=Audience)
        silent = WebPage(lambda *_: None, page.arrival)
        # Textual declares a class, but only calls it.
        self.driver_class = partial(PageDriver, silent)  # type: ignore[assignment]
        self._page = page
        self._due = False

    def post_display_hook(self) -> None:
        if not self._due:
            self._due = True
            asyncio.get_running_loop().call_later(FRAME_DELAY, self.call_later, self._send_frame)

    def _send_frame(self) -> None:
        self._due = False
        strips = render_rows(self.screen)
        self._page.send("frame", [strip.render(self.console) for strip in strips])
