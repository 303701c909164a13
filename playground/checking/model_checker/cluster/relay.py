"""Runs in the event loop of a Dask worker, which stays free to answer while its children work."""

import asyncio
from collections.abc import Sequence
from time import monotonic
from typing import Any

import psutil

from playground.children import Child

CLIENT_TIMEOUT = 60
"""The seconds without a poll after which the client is assumed to be gone."""

IDLE_SECONDS = 0.02
"""The time between two looks for a child's replies."""

_children: dict[str, Child] = {}
_idle_seconds: dict[str, int] = {}


async def start(name: str) -> None:
    _children[name] = Child(f"{__package__}.runner")
    _idle_seconds[name] = 0
    _watch(name)


def _watch(name: str) -> None:
    """End a child that nobody polls. This runs once a second, and counts its calls instead of
    reading the clock, so that time in which this process is suspended does not count.
    """
    if name in _children:
        _idle_seconds[name] += 1
        then = stop if _idle_seconds[name] > CLIENT_TIMEOUT else _watch
        asyncio.get_running_loop().call_later(1, then, name)


async def poll(name: str, messages: Sequence[object], seconds: float) -> list[Any] | None:
    """Send messages to a child, and return its replies, or None if it has ended or is suspended.
    Wait for up to `seconds`, unless a task ends.
    """
    replies: list[Any] = []
    try:
        child = _children[name]
        ends = monotonic() + seconds
        _idle_seconds[name] = 0
        if psutil.Process(child.process.pid).status() == psutil.STATUS_STOPPED:
            return None
        for message in messages:
            child.send(message)
        while True:
            while child.is_ready():
                replies.append(child.receive())
            if monotonic() >= ends or (replies and _ends_task(replies[-1])):
                return replies
            await asyncio.sleep(IDLE_SECONDS)
    except KeyError, EOFError, psutil.Error:
        return None


def _ends_task(reply: tuple[str, object, object, str, bytes]) -> bool:
    _python, _sources, _data_files, kind, _data = reply
    return kind != "report"


def stop(name: str) -> None:
    _idle_seconds.pop(name, None)
    if child := _children.pop(name, None):
        child.kill()
