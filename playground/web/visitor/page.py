"""The connection to the page that shows the app.

Both sides send `[kind, value]`.  The page sends stdin, resize, action, upload and full; the
app sends output, place, keys, copy, link, download and ended.
"""

import asyncio
from collections.abc import Callable
from typing import Any, NamedTuple


class Arrival(NamedTuple):
    """How a visitor arrives.

    link     the query and fragment of the address
    journal  the name of the journal to resume, after a reload
    """

    width: int
    height: int
    link: str = ""
    journal: str = ""


class WebPage:
    def __init__(self, send: Callable[[str, Any], None], arrival: Arrival) -> None:
        self.send = send
        self.arrival = arrival
        self.inbox: asyncio.Queue[tuple[str, Any]] = asyncio.Queue()

    def download(self, name: str, text: str) -> None:
        self.send("download", {"name": name, "text": text})

    def before_frame(self) -> None:
        """Called before anything new is shown, which makes it the moment to store files."""
