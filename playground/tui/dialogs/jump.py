"""Jump mode, which labels each part of the screen with a letter that focuses it."""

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

PANES = ("queue", "effect", "story", "diagram", "log", "picture", "verdicts")
"""The ids of the panes that get a letter, in the order of their letters."""

FRAMED_PANES = ("queue", "effect", "diagram", "log")

LABEL_COLUMNS = 3
"""The width of a letter with a space on each side. Without room for that, it takes one column."""


class JumpTarget(NamedTuple):
    """A region of the screen, the action that focuses it, and a free spot for its letter."""

    region: Region
    action: str
    spot: Region


class Jump(Modal[str]):
    """The jump overlay. Returns the chosen target's action, or "" for none."""

    CSS_PATH = "jump.tcss"

    def __init__(self, targets: Sequence[JumpTarget]) -> None:
        super().__init__()
        self._targets = dict(zip(LETTERS, targets, strict=False))

    def compose(self) -> ComposeResult:
        for letter, target in self._targets.items():
            text = letter.center(target.spot.width)
            label = Static(text, id=f"jump-{letter}", classes="jump", markup=False)
            label.styles.offset = target.spot.offset
            yield label
        yield Static("press a letter to jump   esc cancels", id="jump-keys", markup=False)

    def on_mount(self) -> None:
        self._placed = self.app.size

    def on_key(self, event: events.Key) -> None:
        """Jump on a target's letter, and swallow all other keys."""
        event.stop()
        event.prevent_default()
        if event.key in self._targets:
            self.dismiss(self._targets[event.key].action)
        elif event.key in ("escape", "ctrl+o"):
            self.dismiss("")

    def on_click(self, event: events.Click) -> None:
        """Jump to the smallest target under the mouse, since targets may be nested."""
        under = [t for t in self._targets.values() if t.region.contains_point(event.screen_offset)]
        under.sort(key=lambda target: target.region.area)
        self.dismiss(under[0].action if under else "")

    def on_resize(self, event: events.Resize) -> None:
        """Close the overlay, because the targets have moved."""
        if event.size != self._placed:
            self._placed = event.size  # more resize events may follow
            self.dismiss("")


def jump_targets(screen: Screen[None]) -> list[JumpTarget]:
    """Return the play screen's visible targets: the nodes, the panes and the verdicts."""
    nodes = _list_node_targets(screen.query_one(Stage))
    panes = [_make_pane_target(screen, name) for name in PANES]
    return [target for target in (*nodes, *panes) if target.region]


def _list_node_targets(stage: Stage) -> list[JumpTarget]:
    x, y, _, height = _visible_region(stage)
    if not stage.drawing or not height:
        return []
    targets = []
    for columns, rows, pid in stage.drawing.spots:
        if not isinstance(pid, str):  # a message or a timer
            continue
        card = Region(x + columns.start, y + rows.start, len(columns), len(rows))
        if card.height > 1:
            spot = Region(card.x, card.y - 1, LABEL_COLUMNS, 1)
        else:  # the node is only a line
            spot = Region(x, card.y, 1, 1)
        targets.append(JumpTarget(card, f"node({pid!r})", spot))
    return targets


def _make_pane_target(screen: Screen[None], name: str) -> JumpTarget:
    region = _visible_region(screen.query_one(f"#{name}"))
    if name in FRAMED_PANES:  # in the upper edge, next to the right corner
        spot = Region(region.right - LABEL_COLUMNS - 1, region.y, LABEL_COLUMNS, 1)
    else:
        spot = Region(region.x, region.y, 1, 1)
    action = "properties" if name == "verdicts" else f"panel('{name}')"
    return JumpTarget(region, action, spot)


def _visible_region(widget: Widget) -> Region:
    """Return a widget's visible region, which is empty if it is hidden."""
    try:
        return widget.screen.find_widget(widget).visible_region
    except NoWidget:
        return Region()
