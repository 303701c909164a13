"""The search process can be killed at any time, even while it starts."""

import asyncio

import psutil
import pytest

from playground.catalog.catalog import load
from playground.session.session import Session
from playground.tui.search_job import SearchTask, SessionSnapshot
from playground.tui.worker import ChildWorker, WorkerLost
from tests.tui.driver import on_screen


def request(line: str) -> SearchTask:
    session = Session(load("consensus/paxos"))
    session.execute("ask p1 Propose value=A")
    return SearchTask(SessionSnapshot.of(session), line)


@on_screen
async def test_a_search_stopped_while_starting_does_not_affect_the_next() -> None:
    worker = ChildWorker()
    first = asyncio.create_task(worker.ask(request("search time=60 crashes=1 timers=3")))
    await asyncio.sleep(0)  # its process is starting
    worker.kill()
    told = await worker.ask(request("reach chosen"))
    assert told.kind == "answer"
    with pytest.raises(WorkerLost):
        await first
    await worker.close()
    assert worker.pid is None


@on_screen
async def test_a_cancelled_request_ends_its_process() -> None:
    worker = ChildWorker()
    asking = asyncio.create_task(worker.ask(request("search time=60 crashes=1 timers=3")))
    await asyncio.sleep(0)
    pid = worker.pid
    asking.cancel()
    with pytest.raises(asyncio.CancelledError):
        await asking
    assert pid is not None and not psutil.pid_exists(pid)
    await worker.close()
