"""Text that is wrapped to the width that there is, and the log."""

from __future__ import annotations

from collections.abc import Sequence
from typing import ClassVar

from textual import events
from textual.message import Message

from playground.text.styled_text import Line, length, line, plain, wrap
from playground.text.terms import linked, links, term_of
from playground.tui.widgets.lines import Lines

KEPT = 5_000
"""How many lines a log keeps."""

HANGING = 2
"""Columns."""


class Prose(Lines):
    """Paragraphs; the lines after the first of each are indented by `indent`, and those of one that
    is indented itself by `HANGING` more than it is."""

    def __init__(self, *, id: str, indent: int = 0, title: str | None = None) -> None:
        super().__init__(id=id, title=title)
        self._paragraphs: Sequence[Line] = ()
        self._indent = indent
        self._about = ""

    def say(self, paragraphs: Sequence[Line], top: bool = True, about: str = "") -> None:
        """Show these, from their beginning unless `top` is False; `about` stands below them."""
        if top:
            self.jump(0)
        self._about = about
        if paragraphs != self._paragraphs:
            self._paragraphs = paragraphs
            self._wrap()

    def fit_in(self) -> None:
        self._wrap()

    @property
    def more(self) -> str:
        """What they are about, and a remark that there is more than can be seen."""
        more = "↓ more" if self.count() > self.rows else ""
        return " · ".join(filter(None, (self._about, more)))

    def takes(self, paragraphs: Sequence[Line], columns: int) -> int:
        """How many lines these would be in so many columns."""
        return len(self._broken(paragraphs, columns))

    def _wrap(self) -> None:
        self.show(self._broken(self._paragraphs, self.columns))
        self.entitle(self._title, self.more)

    def _broken(self, paragraphs: Sequence[Line], columns: int) -> list[Line]:
        columns = max(columns, 8)
        return [part for p in paragraphs for part in wrap(p, columns, self._indent or _hanging(p))]


def _hanging(paragraph: Line) -> int:
    text = plain(paragraph)
    own = len(text) - len(text.lstrip())
    return own + HANGING if own else 0


class StoryPane(Prose):
    """The narration, with room around it instead of a frame.  A click on a term explains it."""

    RULED: ClassVar[bool] = False
    PROSE: ClassVar[bool] = True

    class Picked(Message):
        """A choice of the open question was clicked."""

        def __init__(self, number: int) -> None:
            super().__init__()
            self.number = number

    def __init__(self, title: str) -> None:
        super().__init__(id="story", title=title)
        self._unlinked: Sequence[Line] = ()
        self._clicked_choice = 0

    def say(self, paragraphs: Sequence[Line], top: bool = True, about: str = "") -> None:
        same, self._unlinked = paragraphs == self._unlinked, paragraphs
        super().say(self._paragraphs if same else linked(paragraphs), top, about)

    @property
    def terms(self) -> list[str]:
        return links(self._paragraphs)

    def _choice_under(self, mouse: events.MouseEvent) -> int:
        """Return the number of the choice under the mouse, or 0. Choices are indented lines."""
        x, y = mouse.offset - self.corner
        row = y + self.scroll_offset.y
        if not 0 <= y < self.rows or row >= self.count() or x >= length(self.line(row)):
            return 0
        while row >= 0 and plain(cells := self.line(row)).startswith(" "):
            for at, (text, tag) in reversed([*enumerate(cells)]):
                if tag == "key" and text.isdecimal() and length(cells[:at]) <= x:
                    return int(text)
            row -= 1  # a long choice begins on an earlier line
        return 0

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


class Log(Prose):
    """What was commanded, newest last.  Only what is added is wrapped, as a log can be long."""

    def __init__(self) -> None:
        super().__init__(id="log", indent=4, title="log")
        self._told: list[Line] = []
        self._wrapped: list[Line] = []

    def add(self, *lines: Line) -> None:
        self._told += lines
        if len(self._told) > KEPT:
            del self._told[: KEPT // 4]
            self._wrap()
        elif self.columns and not self.hidden:
            self._wrapped += self._broken(lines, self.columns)
            self._show_end()

    def _wrap(self) -> None:
        self._wrapped = self._broken(self._told, self.columns) if self.columns else []
        self._show_end()

    @property
    def more(self) -> str:
        return ""

    def _show_end(self) -> None:
        self.show(self._wrapped)
        self.jump(self.max_scroll_y)

    def command(self, command: str) -> None:
        self.add(line(("> ", "now"), (command, "code")))
