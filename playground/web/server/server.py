"""The routes of the server: the page, its files, its WebSocket and its downloads."""

import asyncio
import errno
import html
import json
import os
import signal
from collections.abc import Callable
from contextlib import suppress
from importlib.resources import files
from pathlib import Path
from string import Template
from urllib.parse import quote

from aiohttp import WSCloseCode, web

from playground.text.errors import BadInput
from playground.web.server.access import Address
from playground.web.server.child import ChildFailed
from playground.web.server.followers import NARROW_SIZE, WIDE_SIZE, Followers
from playground.web.server.viewer import Viewer
from playground.web.server.visitors import Visitors

STATIC_FOLDER = Path(__file__).parents[1] / "static"

HEARTBEAT_SECONDS = 30.0
"""Seconds between pings, which keep proxies from closing a socket and free the place of a viewer
that has vanished."""

MAX_MESSAGE_BYTES = 2**20
"""The longest message from a page, such as pasted text."""

MAX_REQUEST_LINE = 2**16
"""A link is part of the request for a socket."""

MAX_REPORTS = 100
"""The problems that are remembered as reported. Visitors can cause any number of different ones."""


class Server:
    def __init__(
        self,
        address: Address,
        viewers: Visitors | Followers,
        limit: int,
        title: str,
        report: Callable[[str], None],
    ) -> None:
        """At most `limit` browsers are served.  `report` tells the owner what goes wrong."""
        self._address = address
        self._viewers = viewers
        self._limit = limit
        self._title = title
        self._report = report
        self._present: set[Viewer] = set()
        self._reported: set[str] = set()

    def application(self) -> web.Application:
        app = web.Application(handler_args={"max_line_size": MAX_REQUEST_LINE})
        terminal = str(files("textual_serve") / "static")
        # A proxy may or may not remove its path, and the page uses relative addresses only.
        for prefix in dict.fromkeys((self._address.prefix, "")):
            app.router.add_get(f"{prefix}/", self._serve_page)
            app.router.add_get(f"{prefix}/ws", self._serve_socket)
            app.router.add_get(f"{prefix}/download/{{key}}", self._serve_download)
            app.router.add_static(f"{prefix}/static", terminal)
            app.router.add_static(f"{prefix}/page", STATIC_FOLDER)
            if prefix:
                app.router.add_get(prefix, self._serve_page)
        app.on_shutdown.append(self._shut_down)
        return app

    async def run(self, ready: Callable[[], None]) -> None:
        """Serve until the process is interrupted or terminated.  Raises BadInput."""
        runner = web.AppRunner(self.application(), access_log=None, shutdown_timeout=5)
        await runner.setup()
        stop = asyncio.Event()
        host, port = self._address.host, self._address.port
        # None listens on all interfaces. asyncio would restrict "::" to IPv6.
        interface = None if host in ("", "::") else host
        for name in ("SIGINT", "SIGTERM", "SIGHUP"):
            with suppress(NotImplementedError, AttributeError):  # Windows
                asyncio.get_running_loop().add_signal_handler(getattr(signal, name), stop.set)
        try:
            try:
                await web.TCPSite(runner, interface, port).start()
            except (OSError, UnicodeError) as error:
                why = _describe_error(error)
                raise BadInput(f"port {port} of {host} can't be used: {why}") from None
            ready()
            await stop.wait()
        finally:
            await runner.cleanup()

    async def _serve_page(self, _: web.Request) -> web.Response:
        sizes = [WIDE_SIZE, NARROW_SIZE] if isinstance(self._viewers, Followers) else None
        page = Template((STATIC_FOLDER / "served.html").read_text(encoding="utf-8"))
        text = page.substitute(title=html.escape(self._title), sizes=json.dumps(sizes))
        return web.Response(text=text, content_type="text/html")

    async def _serve_socket(self, request: web.Request) -> web.WebSocketResponse:
        origin = request.headers.get("Origin", "")
        forwarded = request.headers.get("X-Forwarded-Host", "")
        if not self._address.admits(origin, request.host, forwarded):
            advice = "if that is this server, pass its address as --public-url"
            self._report_once(f"refused a page from {origin[:100] or 'nowhere'}; {advice}")
            raise web.HTTPForbidden(text=f"This page may not connect; {advice}.")
        # Compressing the same frame for each follower would cost more than rendering it.
        compress = isinstance(self._viewers, Visitors)
        socket = web.WebSocketResponse(
            heartbeat=HEARTBEAT_SECONDS,
            compress=compress,
            max_msg_size=MAX_MESSAGE_BYTES,
            timeout=2,
        )
        await socket.prepare(request)
        viewer = Viewer(socket, request.query)
        connected = sum(1 for other in self._present if not other.socket.closed)
        if connected >= self._limit:
            self._report_once(f"refused a viewer beyond {self._limit}; --viewers raises the limit")
            full = f"This server is full: its limit of viewers is {self._limit}."
            await viewer.end(full, WSCloseCode.TRY_AGAIN_LATER)
            return socket
        self._present.add(viewer)
        try:
            await self._viewers.serve(viewer)
        except ConnectionError:
            pass
        except ChildFailed as failure:
            self._report_once(f"the app of a viewer has ended: {failure}")
            notice = "The app has ended unexpectedly. The terminal of the server says why."
            await viewer.end(notice, WSCloseCode.INTERNAL_ERROR)
        finally:
            self._present.remove(viewer)
        return socket

    async def _serve_download(self, request: web.Request) -> web.Response:
        waiting = self._viewers.downloads if isinstance(self._viewers, Visitors) else {}
        if request.match_info["key"] not in waiting:
            raise web.HTTPNotFound(text="This download has expired; save the run again.")
        name, text = waiting[request.match_info["key"]]
        headers = {"Content-Disposition": f"attachment; filename*=UTF-8''{quote(name)}"}
        body = text.encode(errors="replace")
        return web.Response(body=body, headers=headers, content_type="application/octet-stream")

    async def _shut_down(self, _: web.Application) -> None:
        stopped = "The server has been stopped."
        await asyncio.gather(*(each.end(stopped, WSCloseCode.GOING_AWAY) for each in self._present))
        if isinstance(self._viewers, Followers):
            await self._viewers.close()

    def _report_once(self, sentence: str) -> None:
        """Report a problem unless it is known, since a whole class may run into the same one."""
        if sentence not in self._reported:
            if len(self._reported) >= MAX_REPORTS:
                self._reported.clear()
            self._reported.add(sentence)
            self._report(sentence)


def _describe_error(error: OSError | UnicodeError) -> str:
    number = getattr(error, "errno", None)
    if number == errno.EADDRINUSE:
        return "it is in use; choose another with --port"
    # A failed look-up of the name has a negative number.
    if isinstance(error, UnicodeError) or number in (None, errno.EADDRNOTAVAIL) or number < 0:
        return "that is not a name or an address of this machine"
    return os.strerror(number).lower()
