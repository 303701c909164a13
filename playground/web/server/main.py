"""The entry point of the server's child processes.  They end with their input."""

import asyncio
import gc
import json
import os
import sys
import threading
import traceback
from contextlib import suppress
from typing import Any, BinaryIO

from playground import config
from playground.text.errors import BadInput
from playground.web.visitor.page import Arrival, WebPage


def main() -> None:
    gc.disable()  # until the app has started
    # Private copies, so that a protocol that prints or reads can't disturb the exchange.
    requests = os.fdopen(os.dup(0), "rb")
    replies = os.fdopen(os.dup(1), "wb")
    nothing = os.open(os.devnull, os.O_RDWR)
    os.dup2(nothing, 0)
    os.dup2(nothing, 1)

    def send(kind: str, value: Any) -> None:
        try:
            replies.write(json.dumps([kind, value]).encode() + b"\n")
            replies.flush()
        except OSError:
            os._exit(0)

    try:
        if line := requests.readline():
            role, start = json.loads(line)
            asyncio.run(_run(role, start, WebPage(send, Arrival(**start["arrival"])), requests))
    except BadInput as error:
        send("ended", str(error))
    except Exception:  # noqa: BLE001 - the server reports it to its owner
        send("ended", traceback.format_exc())
    sys.stderr.flush()
    os._exit(0)  # the listening thread holds a lock that a regular exit would wait for


async def _run(role: str, start: dict[str, Any], page: WebPage, requests: BinaryIO) -> None:
    loop = asyncio.get_running_loop()
    threading.Thread(target=_listen, args=(requests, loop, page), daemon=True).start()
    if role == "audience":
        from playground.web.server.frames import FrameApp
        from playground.web.visitor.app import run_app

        await run_app(FrameApp(page, config.load()))
    else:
        from playground.web.visitor.app import visit
        from playground.web.visitor.host import VisitorHost

        await visit(page, VisitorHost(page, start["listed"], start["files"]), config.load())


def _listen(requests: BinaryIO, loop: asyncio.AbstractEventLoop, page: WebPage) -> None:
    with suppress(OSError, ValueError, RuntimeError):
        for line in requests:
            loop.call_soon_threadsafe(page.inbox.put_nowait, tuple(json.loads(line)))
    # Journals are written line by line, and a search ends with this process.
    os._exit(0)
