"""Shows the lecture to any number of viewers, from one rendering for each of two sizes."""

import asyncio
from itertools import zip_longest

from playground.web.server.child import ChildFailed, run_child
from playground.web.server.viewer import Viewer, run_until_first

WIDE_SIZE = (120, 34)
NARROW_SIZE = (80, 24)
"""The sizes in which the lecture is rendered.  The page scales one of them to its window."""

CLEAR_SEQUENCE = b"\x1b[?25l\x1b[?7l\x1b[0m\x1b[2J"
"""No cursor, no wrapping, the default style, and an empty screen."""


class FrameFeed:
    """The latest frame of one size.  A slow viewer skips frames, and so delays nobody.

    Frames are numbered from 1. A viewer that has seen the previous one gets only the difference,
    and any other the whole frame.
    """

    def __init__(self, width: int, height: int) -> None:
        self._rows: list[str] = []
        self._number = 0
        self._whole = b""
        self._difference = b""
        self._changed = asyncio.Event()
        self.rendering = asyncio.create_task(self._render(width, height))
        self._failure: ChildFailed | None = None

    async def _render(self, width: int, height: int) -> None:
        start = {"arrival": {"width": width, "height": height}}
        try:
            async with run_child("audience", start) as child:
                async for _, rows in child.messages():
                    if rows != self._rows:
                        self._publish(rows)
        except ChildFailed as failure:
            self._failure = failure
            self._changed.set()

    def _publish(self, rows: list[str]) -> None:
        self._whole = CLEAR_SEQUENCE + _diff_frames(rows, [])
        self._difference = _diff_frames(rows, self._rows)
        self._rows = rows
        self._number += 1
        self._changed.set()  # wakes the viewers that are waiting; they next wait on a new event
        self._changed = asyncio.Event()

    async def show(self, viewer: Viewer) -> None:
        """Keep the viewer up to date.  Raises ChildFailed."""
        seen = 0
        while self._failure is None:
            if seen == self._number:
                await self._changed.wait()
                continue
            has_previous_frame = seen > 0 and seen + 1 == self._number
            data = self._difference if has_previous_frame else self._whole
            seen = self._number
            await viewer.socket.send_bytes(data)
        raise self._failure


def _diff_frames(rows: list[str], before: list[str]) -> bytes:
    """Return the output that turns one frame into the next."""
    pairs = enumerate(zip_longest(rows, before[: len(rows)]), 1)
    # Each row that differs follows the sequence that moves the cursor to its start.
    changed = (f"\x1b[{number};1H{row}" for number, (row, old) in pairs if row != old)
    return "".join(changed).encode(errors="replace")


class Followers:
    def __init__(self) -> None:
        self._feeds: dict[tuple[int, int], FrameFeed] = {}

    async def serve(self, viewer: Viewer) -> None:
        """Return when the viewer has left.  Raises ChildFailed."""

        async def until_resized() -> None:
            async for kind, _ in viewer.messages():  # nothing else reaches the lecture
                if kind == "resize":
                    return

        while not viewer.socket.closed:
            await run_until_first(until_resized(), self._feed_for(viewer).show(viewer))

    def _feed_for(self, viewer: Viewer) -> FrameFeed:
        width, height = WIDE_SIZE
        is_wide = viewer.width >= width and viewer.height >= height
        size = WIDE_SIZE if is_wide else NARROW_SIZE
        if size not in self._feeds or self._feeds[size].rendering.done():
            self._feeds[size] = FrameFeed(*size)
        return self._feeds[size]

    async def close(self) -> None:
        tasks = [feed.rendering for feed in self._feeds.values()]
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
