"""Panes of wrapped text, including the narration and the log."""

import re
from collections.abc import Sequence
from itertools import chain
from typing import ClassVar

from textual import events
from textual.message import Message

from playground.text.styled_text import Cell, Line, line_width, plain_text, wrap
from playground.text.terms import link_terms, linked_terms, term_of
from playground.tui.widgets.lines import Lines

MAX_LOG_ENTRIES = 5_000

MIN_WRAP_COLUMNS = 8
"""The width at which text is wrapped in a narrower pane, such as one that has no size yet."""

HANGING_INDENT = 2
"""The extra indent of an indented paragraph's continuation lines."""


class Prose(Lines):
    """Wrapped paragraphs. Continuation lines are indented by `indent` or, in an indented paragraph,
    by `HANGING_INDENT` more than its first line.
    """

    def __init__(self, *, id: str, indent: int = 0, title: str | None = None) -> None:
        super().__init__(id=id, title=title)
        self._paragraphs: Sequence[Line] = ()
        self._indent = indent
        self._about = ""

    def set_paragraphs(self, paragraphs: Sequence[Line], top: bool = True, about: str = "") -> None:
        """Show paragraphs, scrolling to the top unless `top` is False. `about` appears below."""
        if top:
            self.jump(0)
        self._about = about
        if paragraphs != self._paragraphs:
            self._paragraphs = paragraphs
            self._wrap()

    def fit_to_size(self) -> None:
        self._wrap()

    @property
    def more(self) -> str:
        """The remark in the lower edge, with a hint if further text follows."""
        more = "↓ more" if self.scroll_offset.y + self.rows < self.count() else ""
        return " · ".join(filter(None, (self._about, more)))

    def handle_scroll(self) -> None:
        self.set_title(self._title, self.more)
        super().handle_scroll()

    def count_lines(self, paragraphs: Sequence[Line], columns: int) -> int:
        """Return the number of lines that the paragraphs take at a given width."""
        return len(self._wrap_paragraphs(paragraphs, columns))

    def _wrap(self) -> None:
        self.show(self._wrap_paragraphs(self._paragraphs, self.columns))
        self.set_title(self._title, self.more)

    def _wrap_paragraphs(self, paragraphs: Sequence[Line], columns: int) -> list[Line]:
        columns = max(columns, MIN_WRAP_COLUMNS)
        wrapped = (wrap(p, columns, self._indent or measure_hanging_indent(p)) for p in paragraphs)
        return [*chain.from_iterable(wrapped)]


def measure_hanging_indent(paragraph: Line) -> int:
    """Return the indent of continuation lines. Those of a rule begin below its first word."""
    text = plain_text(paragraph)
    if number := re.match(r" \d+\. ", text):
        return number.end()
    own = len(text) - len(text.lstrip())
    return own + HANGING_INDENT if own else 0


class NarrationPane(Prose):
    """The narration, with margins instead of a frame. A click on a term explains it."""

    RULED: ClassVar[bool] = False
    EDGED: ClassVar[bool] = False
    PROSE: ClassVar[bool] = True

    class Picked(Message):
        """A choice of the open question was clicked."""

        def __init__(self, number: int) -> None:
            super().__init__()
            self.number = number

    def __init__(self, id: str) -> None:
        super().__init__(id=id, title="")
        self._unlinked: Sequence[Line] = ()
        self._clicked_choice = 0

    def set_paragraphs(self, paragraphs: Sequence[Line], top: bool = True, about: str = "") -> None:
        linked = self._paragraphs if paragraphs == self._unlinked else link_terms(paragraphs)
        self._unlinked = paragraphs
        super().set_paragraphs(linked, top, about)

    @property
    def _side(self) -> Cell:
        """A bar marks the narration, and an arrow that it can be scrolled."""
        sign = "↕" if self.count() > self.rows else "▎"
        return sign, "focus" if self.has_focus else "wire"

    @property
    def terms(self) -> list[str]:
        return linked_terms(self._paragraphs)

    def _choice_under(self, mouse: events.MouseEvent) -> int:
        """Return the number of the choice under the mouse, or 0."""
        x, y = mouse.offset - self.corner
        row = y + self.scroll_offset.y
        if not 0 <= y < self.rows or row >= self.count() or x >= line_width(self.line(row)):
            return 0
        # Choices stand side by side, or each is a paragraph whose first line has its number.
        for index in range(row, self._find_paragraph_start(row) - 1, -1):
            if number := _find_choice(self.line(index), x):
                return number
        return 0

    def _find_paragraph_start(self, index: int) -> int:
        """Return the first line of the paragraph to which a wrapped line belongs."""
        start = 0
        for paragraph in self._paragraphs:
            end = start + self.count_lines([paragraph], self.columns)
            if index < end:
                return start
            start = end
        return index

    def on_click(self, event: events.Click) -> None:
        if event.chain == 1:  # the second click of a double click must not skip the answer
            self._clicked_choice = self._choice_under(event) if event.button == 1 else 0
        if self._clicked_choice:
            event.prevent_default()
            self.post_message(self.Picked(self._clicked_choice))
            return
        term = term_of(self.word_under(event))
        if event.chain == 1 and term in self.terms:
            event.prevent_default()
            self.explain(term)


def _find_choice(cells: Line, column: int) -> int:
    """Return the number of a line's last choice that begins at or before a column, or 0."""
    for at in reversed(range(len(cells))):
        text, tag = cells[at]
        if tag == "choice" and line_width(cells[:at]) <= column:
            return int(text.strip("[]"))
    return 0


class Log(Prose):
    """The command log, newest last. Only new lines are wrapped, as the log can be long."""

    def __init__(self) -> None:
        super().__init__(id="log", indent=4, title="log")
        self._entries: list[Line] = []
        self._wrapped: list[Line] = []

    def add(self, *lines: Line) -> None:
        self._entries += lines
        if len(self._entries) > MAX_LOG_ENTRIES:
            del self._entries[: MAX_LOG_ENTRIES // 4]
            self._wrap()
        elif self.columns and not self.hidden:
            self._wrapped += self._wrap_paragraphs(lines, self.columns)
            self._show_end()

    def _wrap(self) -> None:
        self._wrapped = self._wrap_paragraphs(self._entries, self.columns) if self.columns else []
        self._show_end()

    @property
    def more(self) -> str:
        return ""

    def _show_end(self) -> None:
        self.show(self._wrapped)
        self.jump(self.max_scroll_y)
