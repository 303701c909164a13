"""Handles the signals that terminate the app."""

import asyncio
import os
import select
import signal
import sys
from collections.abc import Callable
from contextlib import suppress
from contextvars import copy_context
from threading import Thread, Timer

GRACE_SECONDS = 3.0
"""The time in seconds that the app has to exit cleanly after a signal."""


def on_termination(leave: Callable[[int], object]) -> None:
    """Call `leave` with the exit status in the running loop on SIGTERM or SIGHUP.

    The loop may be stuck, since Textual blocks forever on writes to a closed terminal. The handler
    therefore bypasses asyncio and forces an exit after GRACE_SECONDS. The journal is already on
    disk by then.
    """
    if sys.platform == "win32":
        return
    loop = asyncio.get_running_loop()
    context = copy_context()

    def end(number: int, _frame: object) -> None:
        status = 128 + number  # as shells report a death by signal
        with suppress(RuntimeError):  # the loop is closed
            loop.call_soon_threadsafe(leave, status, context=context)
        forced_exit = Timer(GRACE_SECONDS, os._exit, (status,))
        forced_exit.daemon = True
        forced_exit.start()

    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, end)
    if sys.platform == "linux" and os.isatty(0):
        Thread(target=_await_hangup, daemon=True).start()


def _await_hangup() -> None:
    """Raise SIGHUP when the terminal is closed.

    The system sends it to the session's leader only. If that is `make`, it waits for the app, which
    would read the end of its input in an endless loop.
    """
    poll = select.poll()
    poll.register(0, select.POLLHUP)
    if any(events & select.POLLHUP for _, events in poll.poll()):
        os.kill(os.getpid(), signal.SIGHUP)
