"""Applies the play screen's layout to its panes, and keeps the user's choice of pane."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache

from textual.geometry import Region, Size
from textual.screen import Screen

from playground.protocol import Message, Role
from playground.protocol.roles import kinds
from playground.text.styled_text import line
from playground.tui.screens.play_plan import (
    MIN_QUEUE_ROWS,
    QUEUE_COLUMNS,
    SHORT_QUEUE_COLUMNS,
    LayoutChoices,
    Plan,
    SpaceNeeds,
    compact_plan,
    full_plan,
    maximised_plan,
)
from playground.tui.session.narrator import ScriptNarrator
from playground.tui.session.open_session import OpenSession
from playground.tui.widgets.bars import MIN_UNTABBED_SIZE, PropertyBar, Tabs
from playground.tui.widgets.lines import FRAME_COLUMNS
from playground.tui.widgets.nodes import Nodes
from playground.tui.widgets.prose import Prose
from playground.tui.widgets.tiles import Tiles

MIN_SIZE = (60, 16)

PANES = ("story", "cluster", "picture", "nodes", "queue", "effect", "diagram", "log")

TAB_OF_PANE = {"effect": "queue", "log": "diagram"}
"""The tabs of the panes that have none of their own."""

FRAME_ROWS = 2
"""The rows that a frame takes."""

BAR_ROWS = 5
"""The rows of the bars around the panes."""

PICTURE_ROWS = range(8, 12)
"""Rows to reserve for a picture, whose final height is unknown: most have a row for each node."""


class PlayLayout:
    def __init__(self, screen: Screen[None], narrator: ScriptNarrator, opened: OpenSession) -> None:
        self._screen, self._narrator = screen, narrator
        scripted = bool(
            opened.playback and (opened.playback.total or opened.playback.scenario.challenge)
        )
        nodes, pictured = (
            len(opened.session.world.rules.pids),
            bool(opened.session.protocol.pictures),
        )
        self._needs = SpaceNeeds(
            nodes,
            cache(lambda columns: narrator.max_step_lines(columns - FRAME_COLUMNS) + FRAME_ROWS)
            if scripted
            else None,
            cache(lambda columns, most: screen.query_one(Nodes).height_in(columns, most)),
            min(max(nodes + 1 + FRAME_ROWS, PICTURE_ROWS[0]), PICTURE_ROWS[-1]) if pictured else 0,
            _queue_columns(opened.session.nodes),
        )
        self._size = Size()
        self._plan: Plan = {}
        self._tab = self._home = "story" if scripted else "cluster"
        self._companion = "picture" if pictured else "cluster"
        self._log = False
        self._focused = "queue"  # remembered while the screen is too small to show it
        self.alone = ""
        """The pane that fills the screen, if any."""

    def lay_out(self, columns: int, rows: int) -> None:
        """Adapt to a screen of this size."""
        screen, was_compact = self._screen, self._compact
        self._size = Size(columns, rows)
        small, was_small = columns < MIN_SIZE[0] or rows < MIN_SIZE[1], screen.has_class("-small")
        if not was_small and screen.focused is not None and screen.focused.id in PANES:
            self._focused = screen.focused.id
        screen.set_class(small, "-small")
        sentence = (
            f"{columns}x{rows} is too small; enlarge the terminal to {MIN_SIZE[0]}x{MIN_SIZE[1]}."
        )
        screen.query_one("#too-small", Prose).set_paragraphs([line(sentence)])
        if self._compact and not was_compact and self._focused != "queue":
            self._tab = TAB_OF_PANE.get(self._focused, self._focused)
        self.place_panes()
        if was_small and not small and self._focused in self._plan:
            screen.call_after_refresh(screen.query_one(f"#{self._focused}").focus)

    def go_to(self, name: str) -> None:
        """Show a pane and give it the focus."""
        self.show(name)
        if name in self._plan:
            self._screen.query_one(f"#{name}").focus()

    def show(self, name: str) -> None:
        """Bring a pane into view."""
        self._tab = TAB_OF_PANE.get(name, name)
        if name in ("picture", "cluster"):
            self._companion = name
        if name in ("diagram", "log"):
            self._log = name == "log"
        self.maximise(name if self.alone else "")

    def maximise(self, name: str) -> None:
        """Maximise this pane; an empty name restores the other panes."""
        self.alone = name
        self.place_panes()

    def show_queue(self) -> None:
        """Make the queue visible. Only a maximised pane can hide it."""
        if "queue" not in self._plan:
            self.maximise("")

    def restore(self) -> None:
        """Shrink a pane that was enlarged over the nodes."""
        if not self._compact and "nodes" not in self._plan:
            self._tab = self._home
            self.place_panes()

    def toggle_log(self) -> None:
        self.show("diagram" if "log" in self._plan else "log")

    def place_panes(self) -> None:
        """Position the panes. Call this after a resize or a change of the session's state."""
        screen = self._screen
        if screen.has_class("-small") or not self._size:
            return
        area = Region(0, 0, self._size.width, self._size.height - BAR_ROWS)
        plan = self._make_plan(area)
        # A violation takes rows from the lowest pane, which must not be all of the queue.
        bottom = area.height - (max(screen.query_one(PropertyBar).count(), 1) - 1)
        if "queue" in plan and bottom - plan["queue"].y < MIN_QUEUE_ROWS:
            plan = self._make_plan(area._replace(height=bottom))
        screen.query_one(Tabs).choose(self._tab, {TAB_OF_PANE.get(name, name) for name in plan})
        if "story" in plan and self._narrator.answered:  # the answer is at the end
            hidden = self._narration_rows(plan["story"].width) - plan["story"].height
            screen.query_one("#story", Prose).jump(hidden)
        if plan == self._plan:
            return
        self._plan = plan
        if "nodes" in plan:
            nodes = screen.query_one(Nodes)
            nodes.alone = self.alone == "nodes"
            nodes.fit(*plan["nodes"].size, stretch=True)
        focused = screen.focused.id if screen.focused else None
        screen.query_one(Tiles).place(plan)
        if focused in (*PANES, "moment") and focused not in plan:
            screen.set_focus(screen.query_one(f"#{self.alone or 'queue'}"), scroll_visible=False)

    @property
    def _compact(self) -> bool:
        return self._size.width < MIN_UNTABBED_SIZE[0] or self._size.height < MIN_UNTABBED_SIZE[1]

    def _make_plan(self, area: Region) -> Plan:
        if self.alone:
            return maximised_plan(self.alone, area)
        narrated = self._needs.narration_rows or self._narrator.walked is not None
        choices = LayoutChoices(
            self._tab, self._narration_rows if narrated else None, self._companion, self._log
        )
        return (compact_plan if self._compact else full_plan)(area, self._needs, choices)

    def _narration_rows(self, columns: int) -> int:
        pane = self._screen.query_one("#story", Prose)
        return (
            pane.count_lines(self._narrator.required_lines(), columns - FRAME_COLUMNS) + FRAME_ROWS
        )


def _queue_columns(nodes: Iterable[Role]) -> int:
    """Estimate the queue's width from the number of message fields, as none has been sent yet."""
    events = {event for node in nodes for part in kinds(node) for event in part.handlers}
    long = any(issubclass(event, Message) and len(event.names()) > 2 for event in events)
    return QUEUE_COLUMNS if long else SHORT_QUEUE_COLUMNS
