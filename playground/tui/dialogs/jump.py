"""Jump mode, which labels each part of the screen with a letter that focuses it."""

from __future__ import annotations

from collections.abc import Sequence
from string import ascii_lowercase, ascii_uppercase
from typing import NamedTuple

from textual import events
from textual.app import ComposeResult
from textual.errors import NoWidget
from textual.geometry import Region
from textual.screen import Screen
from textual.widget import Widget
from textual.widgets import Static

from playground.tui.dialogs.modal import Modal
from playground.tui.widgets.stage import Stage

HOME_ROW = "asdfghjkl"
"""The letters of the keyboard's home row, which are the easiest labels to type."""

LETTERS = HOME_ROW + "".join(c for c in ascii_lowercase if c not in HOME_ROW) + ascii_uppercase


class JumpTarget(NamedTuple):
    """A region of the screen, the action that focuses it, and a free spot for its letter."""

    region: Region
    action: str
    spot: Region


class Jump(Modal[str]):
    """The jump overlay. Returns the chosen target's action, or "" for none."""

    CSS_PATH = "jump.tcss"

    def __init__(self, goals: Sequence[JumpTarget]) -> None:
        super().__init__()
        self._goals = dict(zip(LETTERS, goals, strict=False))

    def compose(self) -> ComposeResult:
        for letter, goal in self._goals.items():
            text = letter.center(goal.spot.width)
            label = Static(text, id=f"jump-{letter}", classes="jump", markup=False)
            label.styles.offset = goal.spot.offset
            yield label
        yield Static("press a letter to jump   esc cancels", id="jump-keys", markup=False)

    def on_mount(self) -> None:
        self._placed = self.app.size

    def on_key(self, event: events.Key) -> None:
        """Jump on a target's letter, and swallow all other keys."""
        event.stop()
        event.prevent_default()
        if event.key in self._goals:
            self.dismiss(self._goals[event.key].action)
        elif event.key in ("escape", "ctrl+o"):
            self.dismiss("")

    def on_click(self, event: events.Click) -> None:
        """Jump to the smallest target under the mouse, since targets may be nested."""
        under = [g for g in self._goals.values() if g.region.contains_point(event.screen_offset)]
        under.sort(key=lambda goal: goal.region.area)
        self.dismiss(under[0].action if under else "")

    def on_resize(self, event: events.Resize) -> None:
        """Close the overlay, because the targets have moved."""
        if event.size != self._placed:
            self._placed = event.size  # more resize events may follow
            self.dismiss("")


def jump_targets(screen: Screen[None]) -> list[JumpTarget]:
    """Return the play screen's visible targets: the nodes, the panes and the verdicts."""
    stage = screen.query_one(Stage)
    found = []
    x, y, _, height = _visible_region(stage)
    for columns, rows, pid in stage.drawing.spots if stage.drawing and height else ():
        if isinstance(pid, str):
            card = Region(x + columns.start, y + rows.start, len(columns), len(rows))
            spot = Region(card.x, card.y - 1, 3, 1) if len(rows) > 1 else Region(x, card.y, 1, 1)
            found.append(JumpTarget(card, f"node({pid!r})", spot))
    panes = ("queue", "effect", "story", "diagram", "log", "picture", "verdicts")
    for name in panes:
        region = _visible_region(screen.query_one(f"#{name}"))
        framed = name in ("queue", "effect", "diagram", "log")
        spot = Region(region.right - 4, region.y, 3, 1) if framed else Region(*region.offset, 1, 1)
        action = "properties" if name == "verdicts" else f"panel('{name}')"
        found.append(JumpTarget(region, action, spot))
    return [goal for goal in found if goal.region]


def _visible_region(widget: Widget) -> Region:
    """Return a widget's visible region, which is empty if it is hidden."""
    try:
        return widget.screen.find_widget(widget).visible_region
    except NoWidget:
        return Region()
