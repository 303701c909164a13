"""The one-line bars around the panes: titles, buttons and keys."""

from collections.abc import Sequence
from itertools import accumulate
from typing import ClassVar

from textual import events
from textual.geometry import Size
from textual.message import Message
from textual.screen import Screen

from playground.player.actions import UserAction
from playground.text.elision import elide_line
from playground.text.styled_text import (
    Cell,
    Line,
    justify,
    line,
    line_width,
    width,
)
from playground.text.terms import term_of
from playground.tui.keys.footer import select_footer_actions
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.prose import Prose

MIN_COLUMNS = 60
MIN_ROWS = 16

WIDE_COLUMNS = 100
"""The width below which the bars are abbreviated."""

SEPARATOR = "   "

Hint = tuple[str, str, str]
"""A key, its label and its action."""


def fit_terminal(screen: Screen[None], size: Size) -> None:
    """Replace a screen's content with a request for more space while the terminal is too small."""
    columns, rows = size
    screen.set_class(columns < MIN_COLUMNS or rows < MIN_ROWS, "-small")
    sentence = f"{columns}x{rows} is too small; enlarge the terminal to {MIN_COLUMNS}x{MIN_ROWS}."
    screen.query_one("#too-small", Prose).set_paragraphs([line(sentence)])


class ScreenBar(Lines, can_focus=False):
    """Full-width lines that are redrawn when the screen is resized."""

    def draw(self, columns: int) -> Sequence[Line]:
        return ()

    def redraw(self) -> None:
        self.show(self.draw(self.columns))

    def fit_to_size(self) -> None:
        self.redraw()

    def on_mount(self) -> None:
        self.redraw()


class SplitBar(ScreenBar):
    """A line with text at both ends. The left end is truncated if they do not fit."""

    def __init__(self, *, id: str) -> None:
        super().__init__(id=id)
        self._ends: tuple[Line, Line] = ((), ())

    def set_content(self, left: Line, right: Line = ()) -> None:
        if (left, right) != self._ends:
            self._ends = left, right
            self.redraw()

    def draw(self, columns: int) -> Sequence[Line]:
        left, right = self._ends
        return [justify(elide_line(left, max(columns - line_width(right) - 1, 0)), right, columns)]


TITLE_TERMS = {
    "async": "asynchronous",
    "rounds": "synchronous",
    "assumption": "outside",
    "assumptions": "outside",
}
"""The glossary's term for each word that the title bar spells differently."""


class Title(SplitBar):
    """The first line of a screen."""

    PROSE: ClassVar[bool] = True

    def __init__(self) -> None:
        super().__init__(id="title")

    def on_click(self, event: events.Click) -> None:
        """Explain a clicked term in the model summary at the right end."""
        word = self.word_under(event)
        term = term_of(TITLE_TERMS.get(word, word))
        if term and event.x >= self.columns - line_width(self._ends[1]):
            event.stop()
            self.explain(term)


class Buttons(ScreenBar):
    """Clickable words, each of which runs an action of the screen."""

    class Pressed(Message):
        def __init__(self, action: str) -> None:
            super().__init__()
            self.action = action

    def __init__(self, *, id: str) -> None:
        super().__init__(id=id)
        self._spots: list[tuple[int, int, str]] = []  # each button's start, end and action
        self._last_action = ""  # the action of the last click

    def row(
        self, buttons: Sequence[tuple[Sequence[Cell], str]], between: str, indent: int = 1
    ) -> Line:
        """Lay out buttons, each given as its cells and its action, and record their positions."""
        cells: list[Cell] = [(" " * indent, "")]
        at = indent
        self._spots = []
        for parts, action in buttons:
            size = sum(width(text) for text, _ in parts)
            self._spots.append((at, at + size, action))
            cells += [*parts, (between, "")]  # the last gap is removed below
            at += size + len(between)
        return tuple(cells[:-1] if buttons else cells)

    def list_hints(self, columns: int) -> Sequence[Hint]:
        """Return the keys that the bar names in this width."""
        return ()

    def on_click(self, event: events.Click) -> None:
        event.stop()
        for start, end, action in self._spots:
            # The first click of two may have put another button, even its opposite, in this place.
            is_replaced = event.chain > 1 and action != self._last_action
            if action and start <= event.x < end and not is_replaced:
                self._last_action = action
                self.post_message(self.Pressed(action))


class KeyHints(Buttons):
    """A dialog's key hints. The last ones are dropped if they do not fit."""

    def __init__(self, *hints: Hint) -> None:
        super().__init__(id="hints")
        self._hints = hints

    def set_content(self, *hints: Hint) -> None:
        if hints != self._hints:
            self._hints = hints
            self.redraw()

    @property
    def breadth(self) -> int:
        """The width needed to show all hints."""
        return sum(width(f"{key} {label}{SEPARATOR}") for key, label, _ in self._hints)

    def list_hints(self, columns: int) -> Sequence[Hint]:
        ends = accumulate(width(f"{key} {label}{SEPARATOR}") for key, label, _ in self._hints)
        room = columns + len(SEPARATOR)  # the last needs no gap after it
        return [hint for hint, end in zip(self._hints, ends, strict=True) if end <= room]

    def draw(self, columns: int) -> Sequence[Line]:
        return [self.row([*map(_draw_hint, self.list_hints(columns))], SEPARATOR, indent=0)]


TYPING_HINTS = (
    ("enter", "keep the filter", "focused.keep"),
    ("esc", "clear the filter", "focused.close"),
)
"""The keys that work while a filter is being typed; all others are text."""


class KeyBar(Buttons):
    """The footer, with as many of the screen's dozen keys as fit."""

    def __init__(self, actions: Sequence[UserAction] = ()) -> None:
        super().__init__(id="keys")
        self._actions = actions
        self._typing = False

    def set_content(self, actions: Sequence[UserAction], typing: bool = False) -> None:
        """Offer these actions or, while the user is `typing` a filter, the keys that end that."""
        if (actions, typing) != (self._actions, self._typing):
            self._actions = actions
            self._typing = typing
            self.redraw()

    def list_hints(self, columns: int) -> Sequence[Hint]:
        shown = select_footer_actions(self._actions, columns + 1)  # the last needs no gap after it
        return TYPING_HINTS if self._typing else [(a.key, a.label, a.id) for a in shown]

    def draw(self, columns: int) -> Sequence[Line]:
        hints = [*map(_draw_hint, self.list_hints(columns))]
        row = self.row(hints, "  ")
        return [row if line_width(row) <= columns else self.row(hints, "  ", indent=0)]


def _draw_hint(hint: Hint) -> tuple[Sequence[Cell], str]:
    key, label, action = hint
    return ((key, "key"), (f" {label}", "dim")), action
