"""The app on a web page: it opens links, makes them, and tells the page what a reload resumes."""

from __future__ import annotations

import inspect
from base64 import b64decode
from collections.abc import Iterable
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

from textual.app import SystemCommand
from textual.screen import Screen

from playground.catalog.modules import confine_to
from playground.config import Config
from playground.lazy import lazy_import
from playground.player import host as hosts
from playground.text.errors import BadInput
from playground.text.styled_text import make_visible
from playground.tui.app import Playground
from playground.tui.textual_internals import unhandled_exception
from playground.tui.widgets.bars import Hint
from playground.web import links
from playground.web.links import Link
from playground.web.visitor.driver import FromPage, PageDriver
from playground.web.visitor.host import VisitorHost
from playground.web.visitor.locating import link_to_run, link_to_screens, locate_run
from playground.web.visitor.opening import FirstScreen, open_link
from playground.web.visitor.page import WebPage
from playground.web.visitor.touch import KEY_PREFIX, list_touch_keys, press_touch_key

if TYPE_CHECKING:
    from playground.tui.screens import play, presenter
else:
    play = lazy_import("playground.tui.screens.play")
    presenter = lazy_import("playground.tui.screens.presenter")

STYLES = str(Path(inspect.getfile(Playground)).with_name(Playground.CSS_PATH))
"""Textual would look for the style sheet beside a subclass."""

NOTICE_SECONDS = 20.0
"""Seconds for which a notice about a link or an upload stays."""


class VisitorApp(Playground):
    CSS_PATH = STYLES

    def __init__(self, page: WebPage, host: VisitorHost, config: Config) -> None:
        self._page = page
        self._host = host
        self._link = Link()
        try:
            self._link = links.parse(page.arrival.link)
            self._initial = open_link(self._link, host, page.arrival.journal)
        except BadInput as error:
            self._initial = FirstScreen(problem=f"This link can't be opened: {error.brief}")
        super().__init__(self._initial.session, config, first=self._initial.screen)
        # Textual declares a class, but only calls it.
        self.driver_class = partial(PageDriver, page)  # type: ignore[assignment]
        self._place: dict[str, str] = {}
        self._keys: list[Hint] = []
        self._located: object = None  # a session with its journal's path
        self._location = Link(), ""  # of that session; kept, because every frame needs it

    def on_mount(self) -> None:
        if self._initial.problem:
            self._show_error(self._initial.problem)
        if self._initial.notice:
            self.notify(make_visible(self._initial.notice), markup=False)
        if typo := links.describe_typo(self._page.arrival.link):
            self.notify(make_visible(typo), severity="warning", markup=False)
        if self._link.lecture and hasattr(self.screen, "action_lecture"):
            self.screen.call_later(self.screen.action_lecture)

    def _show_error(self, sentence: str) -> None:
        self.notify(make_visible(sentence), severity="error", timeout=NOTICE_SECONDS, markup=False)

    # ---- where the visitor is

    def post_display_hook(self) -> None:
        """After each frame, tell the page if its link or its touch keys have changed."""
        if self.screen_stack and (place := self._current_place()) != self._place:
            self._place = place
            self._page.send("place", place)
        if self.screen_stack and (keys := list_touch_keys(self.screen)) != self._keys:
            self._keys = keys
            self._page.send("keys", keys)

    def _current_place(self) -> dict[str, str]:
        """Return what a reload opens, and the shorter link that the address bar shows."""
        opened = self.opened
        journal = ""
        if opened is None:
            link = link_to_screens(self.screen_stack)
        elif opened.is_example and self._place:
            # An example is open on top of the visitor's session, which a reload should resume.
            return self._place
        else:
            if self._located != (opened, opened.journal.path):
                self._located = opened, opened.journal.path
                self._location = locate_run(opened)
            link, journal = self._location
        address = replace(link, until=None, do=()).suffix()
        if link.open and self._lecture is not None:
            link = replace(link, lecture=1)
        return {"link": link.suffix(), "journal": journal, "address": address}

    @property
    def _lecture(self) -> presenter.Presenter | None:
        """The screen of the lecture that is being presented, if any."""
        # It is never the lowest screen. Skipping that spares the first frame the lazy import.
        above = self.screen_stack[1:]
        return next((s for s in above if isinstance(s, presenter.Presenter)), None)

    # ---- actions

    async def on_from_page(self, event: FromPage) -> None:
        """Handle an upload, full storage, a touch key, or a button: link, menu or save."""
        if event.kind == "upload":
            self._upload(event.value["name"], b64decode(event.value["base64"]))
        elif event.kind == "full":
            self.action_report_unsaved(is_page_full=True)
        elif event.value.startswith(KEY_PREFIX):
            press_touch_key(self.screen, event.value.removeprefix(KEY_PREFIX))
        elif self.screen.is_modal:
            self.notify("close this dialog first, with esc", markup=False)
        elif event.value == "link":
            self.action_link()
        elif event.value == "menu":
            await self._go_to_menu()
        elif self.opened is None:
            self.notify("only the run of a scenario or protocol can be saved", markup=False)
        else:
            screen = next(s for s in reversed(self.screen_stack) if isinstance(s, play.Play))
            await screen.perform("save")

    async def _go_to_menu(self) -> None:
        if (lecture := self._lecture) is not None and not self._covered:
            await lecture.run_action("leave")
        if self.opened is not None or link_to_screens(self.screen_stack).open:
            self.call_later(self.action_menu)

    def action_link(self) -> None:
        try:
            if self.opened is not None:
                link = link_to_run(self.opened, self._host.own_files())
            else:
                link = link_to_screens(self.screen_stack)
                if link.open in self._host.own_files():
                    raise BadInput(f"only you have {link.open}; send that file instead of a link")
        except BadInput as error:
            self._show_error(error.sentence)
        else:
            self._page.send("link", link.suffix())

    def _upload(self, name: str, content: bytes) -> None:
        try:
            first = open_link(Link(self._host.upload(name, content)), self._host)
        except BadInput as error:
            self._show_error(str(error))
            return
        self.clear_notifications()
        self._close_session()
        if first.session is not None:
            self._begin(first.session)
        elif first.screen is not None:
            self._replace_screens(first.screen())

    def get_system_commands(self, screen: Screen[Any]) -> Iterable[SystemCommand]:
        yield SystemCommand("Copy a link", "A link to this run, to send.", self.action_link)
        yield from super().get_system_commands(screen)

    def copy_to_clipboard(self, text: str) -> None:
        self._page.send("copy", text)

    async def run_action(self, action: Any, *args: Any, **kwargs: Any) -> bool:
        """Run the action of any key or button, unless a visitor does not have it.

        `help_quit` is Textual's answer to ctrl+c, which would suggest the key that quits.
        """
        if action in (*self._host.hidden, "help_quit"):
            return True
        return await super().run_action(action, *args, **kwargs)


async def visit(page: WebPage, host: VisitorHost, config: Config) -> None:
    """Run the app in the working directory, the only place that Python files may come from."""
    hosts.current = host
    confine_to(Path.cwd())
    await run_app(VisitorApp(page, host, config))


async def run_app(app: Playground) -> None:
    await app.run_async()
    if (error := unhandled_exception(app)) is not None:
        raise error
