"""Processes keys strictly in order, even when they arrive faster than the screen can respond.

Textual sends a key to the widget that has focus when the key is read. If `:drop m8` arrives in one
burst, `d` is read before the command line has focus, and the queue would duplicate a message.

So only one key is in progress at a time, and later ones wait in order. Textual does not say when a
key has been handled. To find out, a marker is passed through the message queue of each widget that
the key may reach. Queues are first in, first out, so the marker ends up behind the key's effects.
Each key has a number, so that an earlier key's marker or timeout is ignored.
"""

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
        self._waiting: deque[events.Key | events.Paste] = deque()
        self._busy = False
        self._turn = 0
        self._receivers: Sequence[MessagePump] = ()  # of the current key, innermost first
        self._check_timer: asyncio.TimerHandle | None = None

    async def on_event(self, event: events.Event) -> None:
        if not isinstance(event, (events.Key, events.Paste)) or event.is_forwarded:
            await super().on_event(event)
        elif self._busy:
            self._waiting.append(event)
            if len(self._waiting) == 1:
                self._start_check()
                self._start_timeout()
        else:
            await self._take_key(event)

    async def _take_key(self, event: events.Key | events.Paste) -> None:
        self._busy = True
        self._turn += 1
        where = self.focused or self.screen
        self._receivers = where.ancestors_with_self
        try:
            if isinstance(event, events.Key):
                event = self.translate_key(to_latin_key(event, where))
            await super().on_event(event)
        finally:  # the next key must not wait for one whose action has raised
            self._await_effects()

    def translate_key(self, event: events.Key) -> events.Key:
        """Return the key that a press stands for, now that it is its turn."""
        return event

    def _await_effects(self) -> None:
        self._check_timer = asyncio.get_running_loop().call_later(CHECK_DELAY, self._start_check)
        if self._waiting:
            self._start_check()
            self._start_timeout()

    def _start_check(self) -> None:
        """Start checking whether the last key has been fully handled."""
        if self._check_timer is not None:
            self._check_timer.cancel()
            self._check_timer = None
            self._pass_marker(self._queues(), self._turn)

    def _start_timeout(self) -> None:
        late = partial(self.call_later, self._take_next_key, self._turn)
        asyncio.get_running_loop().call_later(TIMEOUT, late)

    def _queues(self) -> Iterator[MessagePump]:
        """Yield the Textual message queues that must be drained before the next key is handled.

        The widgets that received the key come twice, because they may post messages to each other.
        """
        yield from self._receivers
        yield from self._receivers
        yield from self.screen_stack[-1:]  # none is left while the app ends
        yield self

    def _pass_marker(self, queues: Iterator[MessagePump], turn: int) -> None:
        """Pass a marker through each message queue, behind the messages already in it."""
        for place in queues:
            if place.call_later(self._pass_marker, queues, turn):  # False if it has closed
                return
        self.call_later(self._take_next_key, turn)

    async def _take_next_key(self, turn: int) -> None:
        """Take the next key, once the previous one has been handled or has timed out."""
        if turn != self._turn:
            return
        self._busy = False
        if self._waiting:
            await self._take_key(self._waiting.popleft())
