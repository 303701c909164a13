"""A list that scrolls instantly, without scrollbars, and can highlight a line."""

from abc import abstractmethod
from dataclasses import dataclass
from typing import ClassVar

from textual import events
from textual.binding import Binding, BindingType
from textual.message import Message
from textual.reactive import reactive

from playground.tui.textual_internals import HookedScrollView

MAX_DISTANCE = 1_000_000_000
"""More lines than any list has, so that moving this far reaches an end."""

DOUBLE_CLICK_SECONDS = 1.0
"""The maximum interval in seconds between the clicks of a double click."""


class InstantScrollView(HookedScrollView, can_focus=True):
    """Scrolls within the current frame. Textual's own scrolling would cost a second frame."""

    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("down,j", "move(1)", "down", show=False),
        Binding("up,k", "move(-1)", "up", show=False),
        Binding("pagedown", "page(1)", "page down", show=False),
        Binding("pageup", "page(-1)", "page up", show=False),
        Binding("home", f"move(-{MAX_DISTANCE})", "first", show=False),
        Binding("end", f"move({MAX_DISTANCE})", "last", show=False),
    ]
    CURSOR: ClassVar[bool] = False
    """Whether a line is highlighted; otherwise the keys scroll."""

    cursor: reactive[int] = reactive(0, repaint=False)
    _clicked: tuple[int, float] = -1, 0.0  # the line and the time of the last click

    @dataclass
    class Chosen(Message):
        """A line was clicked. `column` counts from the start of the line; `ctrl` is that key's
        state. `chain` is 1 for a single click, and 2 for a double click.
        """

        lines: InstantScrollView
        column: int
        button: int
        chain: int
        ctrl: bool

        @property
        def control(self) -> InstantScrollView:
            return self.lines

    @dataclass
    class Moved(Message):
        """The highlight has moved."""

        lines: InstantScrollView

        @property
        def control(self) -> InstantScrollView:
            return self.lines

    @abstractmethod
    def count(self) -> int:
        """Return the number of lines."""

    @property
    @abstractmethod
    def rows(self) -> int:
        """The number of visible lines."""

    @property
    def below(self) -> int:
        """The number of empty rows that can be scrolled into view below the last line."""
        return 0

    @property
    def corner(self) -> tuple[int, int]:
        """The offset of the first line, past the frame and the header."""
        return 0, 0

    @abstractmethod
    def handle_highlight(self) -> None:
        """React to a newly highlighted line."""

    @abstractmethod
    def handle_scroll(self) -> None:
        """Handle a change of the scroll position."""

    def is_highlighted(self, index: int) -> bool:
        return self.CURSOR and index == self.cursor and index < self.count()

    def action_move(self, by: int) -> None:
        if self.CURSOR:
            self.cursor = max(0, min(self.count() - 1, self.cursor + by))
        else:
            self.jump(self.scroll_offset.y + by)

    def action_page(self, by: int) -> None:
        self.action_move(by * max(self.rows - 1, 1))

    def watch_cursor(self, old: int, new: int) -> None:
        self.reveal(new)
        self.handle_highlight()
        self.post_message(self.Moved(self))

    def reveal(self, index: int) -> None:
        """Scroll a line into view, by half a page if it is below the visible ones."""
        top = self.scroll_offset.y
        rows = self.rows
        if rows and not top <= index < top + rows:
            self.jump(index - 1 if index < top else index - rows // 2)

    def jump(self, top: int) -> None:
        """Scroll at once, so that it is drawn in the same frame."""
        top = max(0, min(self.max_scroll_y, top))
        if top != self.scroll_offset.y:
            self.scroll_to(y=top, animate=False, immediate=True)

    def watch_scroll_x(self, old_value: float, new_value: float) -> None:
        """Handle scrolling without refreshing scrollbars, since there are none."""
        self.handle_scroll()

    def watch_scroll_y(self, old_value: float, new_value: float) -> None:
        self.handle_scroll()

    def place(self, cursor: int) -> None:
        """Highlight a line before `sync`, without posting a message."""
        self.set_reactive(InstantScrollView.cursor, max(cursor, 0))

    @property
    def allow_vertical_scroll(self) -> bool:
        """Always true, although there is no scrollbar."""
        return True

    @property
    def allow_horizontal_scroll(self) -> bool:
        return True

    def on_click(self, event: events.Click) -> None:
        left, above = self.corner
        row = event.y - above
        index = row + self.scroll_offset.y
        if not 0 <= row < self.rows or index >= self.count():
            return
        if self.CURSOR:
            self.cursor = index
        column = event.x - left + self.scroll_offset.x
        last_index, last_time = self._clicked
        self._clicked = index, event.time
        # Textual's count of clicks may include one that closed another list. So it is used only if
        # this list has just had a click on the same line.
        again = last_index == index and event.time - last_time < DOUBLE_CLICK_SECONDS
        chain = event.chain if again else 1
        self.post_message(self.Chosen(self, column, event.button, chain, event.ctrl))
