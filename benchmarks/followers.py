"""`python -m benchmarks.followers`: what 100 followers of a lecture cost the server, against one.

CPU time is that of the server and its children during the lecture, without their start.
"""

import asyncio
import os
import socket
import subprocess
import sys
from collections.abc import Sequence
from tempfile import TemporaryDirectory

import aiohttp
import psutil

from benchmarks.measure import HEADING, Figure
from playground.folders import DATA_VARIABLE
from playground.player.leading import publish_run
from playground.player.narrator import ScriptNarrator
from playground.player.open_session import OpenSession
from playground.web.server.followers import NARROW_SIZE, WIDE_SIZE

TARGET = 3.0
ROUNDS = 3
"""How often the lecture goes through the script."""

Follower = aiohttp.ClientWebSocketResponse


async def _sees(follower: Follower, words: str) -> None:
    while words.encode() not in await follower.receive_bytes(timeout=120):
        pass


async def _lecture(followers: Sequence[Follower]) -> None:
    """Step through a script; each step waits until every follower has got it."""
    opened = OpenSession.open("px_duel", 0)
    narrator = ScriptNarrator(opened)
    script = opened.playback
    assert script is not None
    while opened.scripted:
        opened.finish(opened.begin())
        publish_run(opened, narrator, opened.previous_end)
        position = script.numbering.place(script.position)
        await asyncio.gather(*(_sees(each, position) for each in followers))
        await asyncio.sleep(0.3)
    opened.close()


async def _measure(
    server: psutil.Process, url: str, sizes: Sequence[tuple[int, int]]
) -> tuple[float, float]:
    def processes() -> list[psutil.Process]:
        return [server, *server.children(recursive=True)]

    def cpu() -> float:
        return float(sum(sum(each.cpu_times()[:2]) for each in processes()))

    async with aiohttp.ClientSession(connector=aiohttp.TCPConnector(limit=0)) as client:
        followers = [
            await client.ws_connect(f"{url}/ws?width={width}&height={height}", origin=url)
            for width, height in sizes
        ]
        await _lecture(followers)  # everything is loaded after this
        before = cpu()
        for _ in range(ROUNDS):
            await _lecture(followers)
        return cpu() - before, sum(each.memory_info().rss for each in processes()) / 1e6


def cost(sizes: Sequence[tuple[int, int]]) -> tuple[float, float]:
    """Return the seconds of CPU time and the megabytes for followers of these sizes."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    command = [sys.executable, "-m", "playground", "serve", "--follow", "--host", "127.0.0.1"]
    with TemporaryDirectory() as folder:
        os.environ[DATA_VARIABLE] = folder
        with subprocess.Popen([*command, "--port", str(port)], stdout=subprocess.PIPE) as server:
            assert server.stdout is not None
            server.stdout.readline()
            try:
                url = f"http://127.0.0.1:{port}"
                return asyncio.run(_measure(psutil.Process(server.pid), url, sizes))
            finally:
                server.terminate()


def main() -> int:
    one, figures = cost([WIDE_SIZE]), []
    for name, sizes in (
        ("one size", [WIDE_SIZE] * 100),
        ("both sizes", [WIDE_SIZE, NARROW_SIZE] * 50),
    ):
        for what, unit, many, single in zip(
            ("CPU", "memory"), ("s", "MB"), cost(sizes), one, strict=True
        ):
            measured, baseline = f"{many:.3g} {unit}", f"{single:.3g} {unit}"
            figures.append(
                Figure(f"100 followers, {name}: {what}", measured, baseline, many / single, TARGET)
            )
    print(HEADING, *figures, sep="\n")
    return not all(figure.met for figure in figures)


if __name__ == "__main__":
    sys.exit(main())
