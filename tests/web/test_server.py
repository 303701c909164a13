"""`playground serve`, through its HTTP routes and its WebSocket."""

import asyncio
import json
import re
import socket
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import pyte
import pytest

from playground.cli.run import run
from playground.config import config_path
from playground.session.journal import last_session
from playground.text.errors import BadInput
from playground.web.server import child
from playground.web.server.access import Address
from playground.web.shared import SharedFiles
from tests.tui.driver import on_screen, playing

pytest.importorskip("textual_serve")

from aiohttp import WSMsgType, WSServerHandshakeError
from aiohttp.test_utils import TestClient as Client
from aiohttp.test_utils import TestServer as Listener

from playground.web.server.followers import Followers
from playground.web.server.server import Server
from playground.web.server.visitors import Visitors

PROXY = "https://Courses.example/ds/playground"


@pytest.mark.parametrize(
    ("origin", "asked", "host", "public", "admitted"),
    [
        ("http://localhost:8000", "localhost:8000", "localhost", "", True),
        ("http://127.0.0.1:8000", "127.0.0.1:8000", "localhost", "", True),
        ("http://192.0.2.7:8000", "192.0.2.7:8000", "0.0.0.0", "", True),
        ("http://[2001:db8::7]:8000", "[2001:db8::7]:8000", "::", "", True),
        ("http://podium:8000", "podium:8000", "0.0.0.0", "", True),
        ("http://podium.local:8000", "podium.local:8000", "192.0.2.7", "", True),
        ("http://podium.campus.example", "podium.campus.example", "0.0.0.0", "", True),
        ("http://hall.example", "Hall.example:80", "HALL.example", "", True),
        ("https://courses.example", "localhost:8000", "localhost", PROXY, True),
        ("http://courses.example", "localhost:8000", "localhost", PROXY, False),
        ("http://localhost:9000", "localhost:8000", "localhost", "", False),
        ("http://elsewhere.example", "localhost:8000", "localhost", "", False),
        ("http://elsewhere.example:8000", "elsewhere.example:8000", "localhost", "", False),
        ("http://podium.elsewhere.example", "podium.elsewhere.example", "0.0.0.0", "", False),
        ("http://[", "[", "localhost", "", False),
        ("null", "localhost:8000", "localhost", "", False),
        ("", "localhost:8000", "localhost", "", False),
    ],
)
def test_only_its_own_page_opens_a_session(
    origin: str, asked: str, host: str, public: str, admitted: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(socket, "gethostname", lambda: "Podium")
    monkeypatch.setattr(socket, "getfqdn", lambda: "podium.campus.example")
    assert Address.of(host, 8000, public).admits(origin, asked) is admitted


def test_a_proxy_vouches_for_the_name_that_it_forwards() -> None:
    admits = Address.of("localhost", 8000).admits
    assert admits("https://courses.example", "localhost:8000", "courses.example, inner")
    assert not admits("https://elsewhere.example", "localhost:8000", "courses.example")


def test_the_printed_address_can_be_opened(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(socket, "gethostname", lambda: "podium")
    urls = [Address.of(host, 80).url for host in ("::1", "[::1]", "0.0.0.0")]
    assert urls == ["http://[::1]:80/", "http://[::1]:80/", "http://podium:80/"]
    for host, public in (("localhost:80", ""), ("http://x", ""), ("x", "courses.example/ds")):
        with pytest.raises(BadInput):
            Address.of(host, 80, public)


def test_what_no_visitor_could_open_is_refused_at_once(capsys: pytest.CaptureFixture[str]) -> None:
    Path("typo.toml").write_text('title = "x"\nprotocol = "paxoz"')
    assert run(["serve", "typo.toml"]) == 2 and "paxoz" in capsys.readouterr().err
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = str(taken.getsockname()[1])
        assert run(["serve", "--host", "127.0.0.1", "--port", port]) == 2
    assert "it is in use" in capsys.readouterr().err
    config_path().parent.mkdir(exist_ok=True)
    config_path().write_text('theme = "plaid"')
    assert run(["serve"]) == 2 and "plaid" in capsys.readouterr().err


class Tab:
    """A WebSocket with a terminal."""

    def __init__(self, connection: Any, width: int, height: int) -> None:
        self.socket, self.sent = connection, {}
        self._screen = pyte.Screen(width, height)
        self._stream = pyte.ByteStream(self._screen)

    def text(self) -> str:
        return "\n".join(self._screen.display)

    async def until(self, so: Any) -> None:
        while not so():
            message = await self.socket.receive(120)
            if message.type == WSMsgType.BINARY:
                self._stream.feed(message.data)
            else:
                assert message.type == WSMsgType.TEXT, (self.sent, self.text())
                self.sent.update([json.loads(message.data)])

    async def sees(self, words: str) -> None:
        await self.until(lambda: words in self.text())

    async def gets(self, kind: str) -> Any:
        await self.until(lambda: kind in self.sent)
        return self.sent.pop(kind)

    async def type(self, keys: str) -> None:
        await self.socket.send_json(["stdin", keys])


class Served:
    def __init__(self, client: Client[Any, Any], reports: list[str]) -> None:
        self.client, self.reports = client, reports

    async def tab(self, width: int = 100, height: int = 30, **query: str) -> Tab:
        origin = str(self.client.make_url("").origin())
        given = {"width": width, "height": height, **query}
        return Tab(await self.client.ws_connect("/ws", params=given, origin=origin), width, height)


@asynccontextmanager
async def serving(viewers: Any, limit: int = 5, public: str = "") -> AsyncIterator[Served]:
    reports: list[str] = []
    server = Server(Address.of("127.0.0.1", 0, public), viewers, limit, "<title>", reports.append)
    async with Client(Listener(server.application())) as client:
        yield Served(client, reports)


@on_screen
async def test_the_page_works_below_a_path_whether_or_not_the_proxy_removes_it() -> None:
    async with serving(Followers(), public=PROXY) as served:
        for base in ("/", "/ds/playground/"):
            page = await (await served.client.get(base)).text()
            needed = set(re.findall(r'(?:src|href)="(?!data:)(.*?)"', page))
            assert len(needed) == 4 and "&lt;title&gt;" in page
            for name in needed:
                assert (await served.client.get(base + name)).status == 200
        with pytest.raises(WSServerHandshakeError, match="403"):
            await served.client.ws_connect("/ws", origin="https://elsewhere.example")
        assert "--public-url" in served.reports[0]


@on_screen
async def test_an_app_that_fails_to_start_closes_its_tab_and_frees_its_place(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(child, "make_command", lambda *_: [sys.executable, "-c", "exit(7)"])
    async with serving(Visitors("", SharedFiles()), limit=1) as served:
        for _ in range(2):
            tab = await served.tab()
            assert "ended unexpectedly" in await tab.gets("ended")
            assert (await tab.socket.receive(120)).type == WSMsgType.CLOSE
        assert served.reports == ["the app of a viewer has ended: its process ended with status 7"]


@on_screen
async def test_a_visitor_downloads_a_run_while_the_next_one_is_refused(home: Path) -> None:
    async with serving(Visitors("ricart_agrawala", SharedFiles()), limit=1) as served:
        tab = await served.tab(visitor="secret")
        await tab.sees("in flight")
        assert "full" in await (await served.tab()).gets("ended")
        for junk in ("[", "7", '["stdin", 7]', '["resize", {}]', '["upload", "x.toml"]'):
            await tab.socket.send_str(junk)
        await tab.type("x:save my run\r")
        download = await served.client.get(f"/download/{await tab.gets('deliver_file_start')}")
        assert "my%20run.toml" in download.headers["Content-Disposition"]
        assert "drop " in await download.text()
        await tab.socket.close()
    assert not [*home.glob("*.toml")] and last_session.find_latest() is None
    assert len([*home.glob("playground/visitors/*/data/journals/*.journal")]) == 1


@pytest.mark.slow
@on_screen
async def test_a_reload_resumes_a_visitors_run_which_nobody_else_gets() -> None:
    async with serving(Visitors("px_duel", SharedFiles())) as served:
        tab = await served.tab(visitor="ann")
        await tab.sees("in flight")
        await tab.type("x")
        await tab.sees("was lost")
        await tab.until(lambda: tab.sent["place"]["journal"])
        place = {"resumed": "1", **tab.sent["place"]}
        await tab.socket.close()
        await (await served.tab(visitor="ann", **place)).sees("was lost")
        other = await served.tab(visitor="bob", **place)
        await other.sees("in flight")
        assert "was lost" not in other.text()


@pytest.mark.slow
@on_screen
async def test_followers_share_one_rendering_and_cannot_act() -> None:
    followers = Followers()
    async with serving(followers) as served, playing(size=(80, 24), until=3) as lecturer:
        first = await served.tab()
        await first.sees("The lecture has not begun.")
        await first.type("\x11q :crash p2\r")
        await lecturer.press("L", "H")
        await lecturer.command("crash p1")
        await first.sees("crashed")
        late = await served.tab(90, 25)
        await late.sees("crashed")
        assert "notes" not in late.text() and len(followers._feeds) == 1
        await lecturer.press("b")
        await asyncio.gather(*(t.until(lambda t=t: not t.text().strip()) for t in (first, late)))
        await asyncio.gather(first.socket.close(), late.socket.close())
