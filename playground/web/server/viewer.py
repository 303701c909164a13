"""One browser's WebSocket, in the protocol of Textual's web terminal.

Output is binary.  Everything else is JSON, `[kind, value]`, in both directions.
"""

import asyncio
import json
from collections.abc import AsyncIterator, Coroutine, Mapping
from contextlib import suppress
from typing import Any

from aiohttp import WSMsgType, web

MAX_REASON_BYTES = 120
"""A WebSocket's closing frame has room for 123 bytes of text."""


class Viewer:
    def __init__(self, socket: web.WebSocketResponse, query: Mapping[str, str]) -> None:
        self.socket = socket
        self.query = query
        self.width = _read_number(query, "width", 80)
        self.height = _read_number(query, "height", 24)

    async def send(self, kind: str, value: Any) -> None:
        await self.socket.send_json([kind, value])

    async def messages(self) -> AsyncIterator[tuple[str, Any]]:
        """Yield the well-formed messages of the page, until it closes."""
        async for message in self.socket:
            if message.type != WSMsgType.TEXT:
                continue
            try:
                sent = json.loads(message.data)
            except ValueError, RecursionError:
                continue
            match sent:
                case ["ping", value]:
                    await self.send("pong", value)
                case ["stdin" | "action" as kind, str(value)]:
                    yield kind, value
                case ["resize", {"width": int(width), "height": int(height)}]:
                    self.width, self.height = width, height
                    yield "resize", {"width": width, "height": height}

    async def end(self, sentence: str, code: int) -> None:
        """Close the socket, and have the page say why."""
        with suppress(ConnectionError):
            await self.send("ended", sentence)
        reason = sentence.encode("ascii", "replace")[:MAX_REASON_BYTES]
        await self.socket.close(code=code, message=reason)


async def run_until_first(*work: Coroutine[Any, Any, None]) -> None:
    """Run these together until one of them returns or raises."""
    tasks = [asyncio.create_task(each) for each in work]
    try:
        done, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
    finally:
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
    for task in done:
        task.result()


def _read_number(query: Mapping[str, str], name: str, default: int) -> int:
    try:
        return int(query[name])
    except KeyError, ValueError:
        return default
