"""Processes keys strictly in order, even when they arrive faster than the screen can respond.

Textual sends a key to the widget that has focus when the key is read. If `:drop m8` arrives in one
burst, `d` is read before the command line has focus, and the queue would duplicate a message.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Iterator, Sequence
from functools import partial

from textual import events
from textual.app import App
from textual.message_pump import MessagePump

from playground.tui.keys.layouts import to_latin_key

TIMEOUT = 1.0
"""The timeout in seconds for a key's effects; the widget that should report them may have closed.
"""

CHECK_DELAY = 0.05
"""The delay in seconds before checking whether a key has been handled, so that its effect is drawn
first. Another key press triggers the check at once.
"""


class TypedAhead(App[int]):
    """Holds each key back until all effects of the previous key have been handled."""

    def __init__(self) -> None:
        super().__init__()
        self._ahead: deque[events.Key | events.Paste] = deque()
        self._busy = False
        self._turn = 0
        self._above: Sequence[MessagePump] = ()
        self._asking: asyncio.TimerHandle | None = None

    async def on_event(self, event: events.Event) -> None:
        if not isinstance(event, (events.Key, events.Paste)) or event.is_forwarded:
            await super().on_event(event)
        elif self._busy:
            self._ahead.append(event)
            if len(self._ahead) == 1:
                self._start_check()
                self._start_timeout()
        else:
            await self._take_key(event)

    async def _take_key(self, event: events.Key | events.Paste) -> None:
        self._busy = True
        self._turn += 1
        where = self.focused or self.screen
        self._above = where.ancestors_with_self
        try:
            await super().on_event(
                to_latin_key(event, where) if isinstance(event, events.Key) else event
            )
        finally:  # the next key must not wait for one whose action has raised
            self._await_effects()

    def _await_effects(self) -> None:
        self._asking = asyncio.get_running_loop().call_later(CHECK_DELAY, self._start_check)
        if self._ahead:
            self._start_check()
            self._start_timeout()

    def _start_check(self) -> None:
        """Start checking whether the last key has been fully handled."""
        if self._asking is not None:
            self._asking.cancel()
            self._asking = None
            self._pass_marker(self._queues(), self._turn)

    def _start_timeout(self) -> None:
        late = partial(self.call_later, self._take_next_key, self._turn)
        asyncio.get_running_loop().call_later(TIMEOUT, late)

    def _queues(self) -> Iterator[MessagePump]:
        """Yield the Textual message queues that must be drained before the next key is handled.

        The widgets that received the key come twice, because they may post messages to each other.
        """
        yield from self._above
        yield from self._above
        yield from self.screen_stack[-1:]  # none is left while the app ends
        yield self

    def _pass_marker(self, queues: Iterator[MessagePump], turn: int) -> None:
        """Pass a marker through each message queue, behind the messages already in it."""
        for place in queues:
            if place.call_later(self._pass_marker, queues, turn):
                return
        self.call_later(self._take_next_key, turn)

    async def _take_next_key(self, turn: int) -> None:
        """Take the next key, once the previous one has been handled or has timed out."""
        if turn != self._turn:
            return
        self._busy = False
        if self._ahead:
            await self._take_key(self._ahead.popleft())
