"""A Textual driver for a terminal on a web page.  It needs neither threads nor signals."""

import asyncio
from collections.abc import Iterable
from pathlib import Path
from typing import Any, BinaryIO, TextIO

from textual import events
from textual.app import App
from textual.driver import Driver
from textual.geometry import Size
from textual.message import Message

from playground.tui.textual_internals import create_input_parser, set_terminal_size
from playground.web.visitor.page import WebPage

SETUP_SEQUENCE = "\x1b[?1049h\x1b[?25l\x1b[?7l\x1b[?1000h\x1b[?1003h\x1b[?1006h\x1b[?2004h"
"""The alternate screen, no cursor, no wrapping, all mouse events, and bracketed paste."""

MAX_SIZE = Size(500, 200)
"""A page may claim any size, and the time to draw grows with it."""

ESCAPE_TIMEOUT = 0.15
"""Seconds after which an escape sequence is known to be incomplete."""


class FromPage(Message):
    """Something other than keys and the mouse, such as a click on the page's toolbar."""

    def __init__(self, kind: str, value: Any) -> None:
        super().__init__()
        self.kind = kind
        self.value = value


class PageDriver(Driver):
    def __init__(self, page: WebPage, app: App[Any], **options: Any) -> None:
        super().__init__(app, **options)
        self._page = page
        self._post = app.post_message
        self._parser = create_input_parser()
        self._written: list[str] = []
        self._listening: asyncio.Task[None] | None = None

    def write(self, data: str) -> None:
        self._written.append(data)

    def flush(self) -> None:
        if self._written:
            self._page.before_frame()
            self._page.send("output", "".join(self._written))
            self._written.clear()

    def start_application_mode(self) -> None:
        self.write(SETUP_SEQUENCE)  # sent with the first frame; until then the page shows a picture
        self._resize(self._page.arrival.width, self._page.arrival.height)
        self._listening = asyncio.ensure_future(self._listen())

    def disable_input(self) -> None:
        if self._listening is not None:
            self._listening.cancel()

    def stop_application_mode(self) -> None:
        self.disable_input()

    def send_message(self, message: Message) -> None:
        """Textual's own version expects to be called from another thread."""
        self._post(message)

    def deliver_binary(
        self, binary: BinaryIO | TextIO, *, delivery_key: str, save_path: Path, **how: Any
    ) -> None:
        """Download a screenshot."""
        with binary:
            content = binary.read()
        text = content if isinstance(content, str) else content.decode()
        self._page.download(save_path.name, text)
        self.send_message(events.DeliveryComplete(key=delivery_key, name=how.get("name")))

    async def _listen(self) -> None:
        while True:
            kind, value = await self._page.inbox.get()
            if kind == "stdin":
                self._type(value)
            elif kind == "resize":
                self._resize(value["width"], value["height"])
            else:
                self.process_message(FromPage(kind, value))

    def _type(self, data: str) -> None:
        if data == "\x1b":  # a page sends whole sequences, so this is the key and need not wait
            self._process([events.Key("escape", data)])
        elif data:  # the parser takes "" for the end of its input
            self._process(self._parser.feed(data))
            if "\x1b" in data:
                loop = asyncio.get_running_loop()
                loop.call_later(ESCAPE_TIMEOUT, lambda: self._process(self._parser.tick()))

    def _process(self, messages: Iterable[Message]) -> None:
        for message in messages:
            self.process_message(message)

    def _resize(self, width: int, height: int) -> None:
        size = Size(max(2, min(width, MAX_SIZE.width)), max(2, min(height, MAX_SIZE.height)))
        set_terminal_size(self, size)
        self.process_message(events.Resize(size, size))
