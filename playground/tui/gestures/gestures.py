"""All gestures on one session, which turn keys and forms into commands."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Coroutine
from typing import Any

from textual.screen import Screen
from textual.worker import WorkType

from playground.tui.gestures.auto_run import AutoRun
from playground.tui.gestures.commands import Commands
from playground.tui.gestures.dialogs import Dialogs
from playground.tui.gestures.fault_gestures import FaultGestures
from playground.tui.gestures.message_gestures import MessageGestures
from playground.tui.gestures.part import Part, PlayView
from playground.tui.gestures.restart_gestures import RestartGestures
from playground.tui.gestures.script_gestures import ScriptGestures
from playground.tui.gestures.search_gestures import SearchGestures
from playground.tui.gestures.time_gestures import TimeGestures
from playground.tui.gestures.valence import Valence
from playground.tui.gestures.why import Why


class Gestures:
    def __init__(self, view: PlayView, screen: Screen[None]) -> None:
        self.view, self.screen = view, screen
        self.commands, self.auto, self.dialogs = Commands(self), AutoRun(self), Dialogs(self)
        self.messages, self.times = MessageGestures(self), TimeGestures(self)
        self.script, self.restart = ScriptGestures(self), RestartGestures(self)
        self.searching, self.valence = SearchGestures(self), Valence(self)
        self.why = Why(self)
        self.actors: tuple[Part, ...] = (
            *(self.messages, FaultGestures(self), self.times, self.searching),
            *(self.auto, self.script, self.restart, self.why),
        )

    @property
    def gone(self) -> bool:
        """Whether the screen is being closed. Its panes are removed first."""
        return not (self.screen.display and self.screen.is_attached)

    def run_in_background(self, job: Callable[[], Coroutine[Any, Any, None]]) -> None:
        work: WorkType[None] = job
        self.screen.run_worker(work, description="search")

    async def close(self) -> None:
        await asyncio.gather(self.searching.close(), self.valence.close())
