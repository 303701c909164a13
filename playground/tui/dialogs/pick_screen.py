"""The list dialog, used for help, verdicts, node details and context menus.

An item may carry a value, which the dialog returns when the item is chosen.
"""

from collections.abc import Mapping, Sequence
from typing import ClassVar, NamedTuple

from textual import events, on
from textual.app import ComposeResult
from textual.binding import Binding, BindingType
from textual.containers import Vertical
from textual.content import Content

from playground.player import host
from playground.text.english import format_count
from playground.text.styled_text import Line, line, line_width, make_visible, plain_text, wrap
from playground.text.terms import term_of
from playground.tui.dialogs.modal import Modal
from playground.tui.widgets.bars import Hint, KeyHints
from playground.tui.widgets.lines import FRAME_COLUMNS, CursorLines, Lines

OVERHEAD_ROWS = 3
"""The rows of the frame's edges and of the key hints."""

MARGINS = 2
"""The rows, and the columns, that stay free around the largest dialog."""


class Item(NamedTuple):
    """A list item. The dialog returns `value` when it is chosen; "" means plain text.

    On the pages of a session, a value is an action or, after a colon, a command.
    `indent` is that of its continuation lines.
    `defines` is the term, or the ":command", for which a search of the help lists it first.
    """

    text: Line
    value: str = ""
    indent: int = 4
    defines: str = ""


class PickScreen(Modal[str]):
    CSS_PATH = "pick_screen.tcss"
    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("enter", "choose", "choose", show=False),
        Binding("y,Y", "copy", "copy", show=False),
        Binding("escape,q,question_mark,f1,f2", "dismiss('')", "close", show=False),
    ]

    def __init__(
        self,
        title: str,
        items: Sequence[Item],
        widest: int = 92,
        keys: Mapping[str, str] | None = None,
        enter: str = "choose",
        at: str = "",
        hints: Sequence[Hint] = (),
    ) -> None:
        """Build a dialog that returns the chosen item's value, or "" if it is closed.

        widest  the most columns of a line
        keys    shortcut keys, each with the value that it chooses
        enter   the label of the enter key
        at      the cursor starts at the last item with this value
        hints   further key hints, such as those of `keys`
        """
        super().__init__()
        self._enter = enter
        self._at = at
        self._hints = hints
        self._chosen_by = keys or {}
        self._title = title
        self._items = items
        self._widest = widest

    def compose(self) -> ComposeResult:
        with Vertical(id="picker"):
            yield PickList(self._items)
            yield KeyHints(*self._hint_keys())

    def on_mount(self) -> None:
        self.query_one("#picker").border_title = Content(make_visible(self._title))
        self._fit()
        if self._at:
            self.call_after_refresh(self.query_one(PickList).select, self._at)

    def on_resize(self) -> None:
        self._fit()

    def on_key(self, event: events.Key) -> None:
        if event.key in self._chosen_by:
            event.stop()
            event.prevent_default()
            self.dismiss(self._chosen_by[event.key])

    def _hint_keys(self) -> list[Hint]:
        moving = ("↑ ↓", "move", "below")
        close = ("esc", "close", "dismiss('')")
        choosing = any(item.value for item in self._items)
        chosen = [("enter", self._enter, "choose")] if choosing else []
        copying = [] if "y" in self._chosen_by else [("y", "copy", "copy")]
        return [moving, *chosen, *self._hints, close, *copying]

    def _fit(self) -> None:
        """Size the dialog to its content, within the screen."""
        columns, rows = self.app.size
        longest = max((line_width(item.text) for item in self._items), default=0)
        box = self.query_one("#picker")
        room = columns - FRAME_COLUMNS - MARGINS
        hints = min(self.query_one(KeyHints).breadth, columns - FRAME_COLUMNS)
        inner = max(min(longest + 1, self._widest, room), hints)
        picks = self.query_one(PickList)
        picks.fit(inner)
        box.styles.width = inner + FRAME_COLUMNS
        box.styles.height = min(picks.count() + OVERHEAD_ROWS, rows - MARGINS)

    def action_below(self) -> None:
        self.query_one(PickList).action_move(1)

    def action_copy(self) -> None:
        lines = [plain_text(item.text).rstrip() for item in self._items]
        self.app.copy_to_clipboard("\n".join(lines))
        self.notify(host.current.announce_copy(format_count(len(lines), "line")), markup=False)

    def action_choose(self) -> None:
        value = self.query_one(PickList).value
        if value:
            self.dismiss(value)

    @on(Lines.Chosen, "#picks")
    def _handle_click(self, event: Lines.Chosen) -> None:
        event.stop()
        self.action_choose()

    def on_click(self, event: events.Click) -> None:
        if event.widget is self:
            self.dismiss("")


def text_page(title: str, paragraphs: Sequence[str]) -> PickScreen:
    """Return a page for an explanation that must stay until it has been read."""
    items = [Item(cells, "", 0) for each in paragraphs for cells in (line(make_visible(each)), ())]
    return PickScreen(title, items)


class HelpScreen(PickScreen):
    """The help dialog. Typing filters it to the items that contain all the words."""

    def __init__(self, items: Sequence[Item]) -> None:
        super().__init__("help", items)
        self._typed = ""

    def _hint_keys(self) -> list[Hint]:
        *others, _ = super()._hint_keys()  # without y for copying, since letters filter
        return [*others, ("a-z", "filter", ""), ("Y", "copy", "copy")]

    def on_key(self, event: events.Key) -> None:
        if event.key == "backspace":
            self._typed = self._typed[:-1]
        elif event.is_printable and event.character and event.character not in "?Y":
            self._typed += event.character
        else:
            return
        event.stop()
        event.prevent_default()
        self._filter_items()

    def _filter_items(self) -> None:
        picks = self.query_one(PickList)
        picks.items = self._find_matches() or [Item(line(("Nothing matches.", "dim")))]
        picks.cursor = 0
        title = f"help: {self._typed}" if self._typed.strip() else "help"
        self.query_one("#picker").border_title = Content(title)
        self._fit()

    def _find_matches(self) -> list[Item]:
        """Return the items with all typed words, and the definition of a typed term."""
        words = self._typed.lower().split()
        found = [item for item in self._items if _has_words(item, words)]
        if term := term_of(self._typed):  # its own rows come before those that only mention it
            actions = [item for item in found if item.value == term]
            definitions = [item for item in self._items if item.defines == term]
            found = [*dict.fromkeys([*actions, *definitions, *found])]
        if words:  # the key and the command of that name come first
            name = words[0].removeprefix(":")
            found.sort(key=lambda item: (item.value != name, item.defines != f":{name}"))
        return found


def _has_words(item: Item, words: Sequence[str]) -> bool:
    text = plain_text(item.text).lower()
    return all(word in text for word in words)


class PickList(CursorLines):
    """The wrapped items. The cursor is on a line, and selects the item that it belongs to."""

    def __init__(self, items: Sequence[Item]) -> None:
        super().__init__(id="picks")
        self.items = items
        self._item_of_line: list[int] = []

    def fit(self, columns: int) -> None:
        lines: list[Line] = []
        self._item_of_line = []
        for index, item in enumerate(self.items):
            wrapped = wrap(item.text, columns, item.indent)
            lines += wrapped
            self._item_of_line += [index] * len(wrapped)
        self.show(lines)

    def select(self, value: str) -> None:
        """Move the cursor to the last item with this value."""
        found = [index for index, item in enumerate(self.items) if item.value == value]
        self.cursor = self._item_of_line.index(found[-1]) if found else self.cursor

    @property
    def value(self) -> str:
        return self.items[self._item_of_line[self.cursor]].value if self._item_of_line else ""
