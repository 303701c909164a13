"""The search process can be killed at any time, even while it starts."""

from __future__ import annotations

import asyncio

import pytest

from playground.catalog.catalog import load
from playground.session.session import Session
from playground.tui.search_job import SearchTask, SessionSnapshot
from playground.tui.worker import Worker, WorkerLost
from tests.tui.driver import on_screen


def request(line: str) -> SearchTask:
    session = Session(load("consensus/paxos"))
    session.say("ask p1 Propose value=A")
    return SearchTask(SessionSnapshot.of(session), line)


@on_screen
async def test_a_search_stopped_while_starting_does_not_affect_the_next() -> None:
    worker = Worker()
    first = asyncio.create_task(worker.ask(request("search time=60 crashes=1 timers=3")))
    await asyncio.sleep(0)  # its process is about to be started
    worker.kill()
    told = await worker.ask(request("reach chosen"))
    assert told.kind == "answer"
    with pytest.raises(WorkerLost):
        await first
    await worker.close()
    assert worker.pid is None
