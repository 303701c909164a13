"""A process that runs the app for the server.  They exchange lines of JSON: `[kind, value]`."""

import asyncio
import json
import os
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager, suppress
from pathlib import Path
from subprocess import PIPE
from typing import Any

from playground.children import make_command

TERMINAL_VARIABLES = {"TERM": "xterm-256color", "COLORTERM": "truecolor"}

MAX_LINE_BYTES = 2**26
"""The longest message from a child. One may hold a whole file to download."""

START_TIMEOUT = 120.0
"""Seconds that a child has for its first message."""

GRACE_SECONDS = 3.0
"""Seconds that a child has to exit before it is killed."""


class ChildFailed(Exception):
    """The app has ended or never started.  The details are for the server's owner."""


class AppProcess:
    def __init__(self, process: asyncio.subprocess.Process) -> None:
        assert process.stdin is not None and process.stdout is not None
        self._process = process
        self._input = process.stdin
        self._output = process.stdout

    async def send(self, kind: str, value: Any) -> None:
        with suppress(OSError):  # `messages` reports that it has ended
            self._input.write(json.dumps([kind, value]).encode() + b"\n")
            await self._input.drain()

    async def messages(self) -> AsyncIterator[tuple[str, Any]]:
        """Yield what the app sends.  Raises ChildFailed, since it never ends by itself."""
        try:
            line = await asyncio.wait_for(self._output.readline(), START_TIMEOUT)
            while line.endswith(b"\n"):
                kind, value = json.loads(line)
                if kind == "ended":
                    raise ChildFailed(value)
                yield kind, value
                line = await self._output.readline()
        except TimeoutError:
            raise ChildFailed(f"it showed nothing within {START_TIMEOUT:.0f} seconds") from None
        except ValueError as error:
            raise ChildFailed(f"its output can't be read: {error}") from None
        raise ChildFailed(f"its process ended with status {await self._process.wait()}")

    async def stop(self) -> None:
        self._input.close()
        try:
            await asyncio.wait_for(self._process.communicate(), GRACE_SECONDS)
        except TimeoutError, RuntimeError:
            with suppress(ProcessLookupError):
                self._process.kill()
            await self._process.wait()


@asynccontextmanager
async def run_child(
    role: str, start: Any, folder: Path | None = None, environment: Mapping[str, str] = {}
) -> AsyncIterator[AppProcess]:
    """Run a child as a "visitor" or as the "audience".  Raises ChildFailed."""
    try:
        process = await asyncio.create_subprocess_exec(
            *make_command("playground.web.server.main", "main"),
            stdin=PIPE,
            stdout=PIPE,
            cwd=folder,
            env={**os.environ, **TERMINAL_VARIABLES, **environment},
            limit=MAX_LINE_BYTES,
            start_new_session=True,  # ctrl+c is for the server, which then ends its children
        )
    except OSError as error:
        raise ChildFailed(f"its process can't be started: {error}") from None
    child = AppProcess(process)
    try:
        await child.send(role, start)
        yield child
    finally:
        await child.stop()
