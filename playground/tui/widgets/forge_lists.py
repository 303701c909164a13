"""The two lists of the forging sheet: ready-made attacks, and the rows of a message.

Each part of the `Draft` has a row: its kind, sender and receivers, each field, and each item within
a field. A row's `place` is its path in the draft, and its `tree` is its value. The row that adds an
item to a list has no tree.
"""

from collections.abc import Callable, Sequence

from textual import events
from textual.message import Message

from playground.attacks.forger import Forger
from playground.attacks.rows import FIRST_FIELD, KIND, Draft, DraftRow, items_of, label_part
from playground.attacks.trials import Attack, describe_attack
from playground.notation.syntax_trees import BracketedItems
from playground.text.english import add_article
from playground.text.errors import BadInput
from playground.text.styled_text import (
    Cell,
    Line,
    clip,
    clip_line,
    justify,
    line,
    pad,
    width,
)
from playground.tui.widgets.lines import CursorLines

ATTACK_ROWS = 2

LEFT_ARROW = "< "
RIGHT_ARROW = " > "
"""The arrows around the highlighted value, which can be clicked."""

VALUE_MARGINS = 4
"""The columns beside a value that are kept for its arrows. They take one more than this, so the
right arrow is cut off beside a value of the full width.
"""


class AttackList(CursorLines):
    """The attacks, on two lines each: the name with the link, and the effect."""

    HEADED = True

    def __init__(self, forger: Forger, finish: Callable[[], None]) -> None:
        """`finish` completes the search for attacks, which most keys need."""
        super().__init__(id="attacks")
        self._forger = forger
        self._finish = finish
        self.attacks: list[Attack] = []
        self.is_complete = False
        self.has_cursor = False  # not before it is known what `enter` sends

    def insert(self, found: list[Attack], highlighted: int) -> None:
        """Add attacks at the top, and highlight the attack with the index `highlighted`."""
        self.attacks[:0] = found
        self.sync()
        self.place(ATTACK_ROWS * highlighted)
        self.fit_to_size()

    def on_key(self, event: events.Key) -> None:
        # For `enter`, the sheet completes the search and sends in one step. Otherwise a second
        # `enter`, which is held back only for a while, could reach the sheet too.
        if event.key not in ("escape", "tab", "shift+tab", "enter"):
            self._finish()

    @property
    def chosen(self) -> Attack:
        return self.attacks[self.cursor // ATTACK_ROWS]

    def count(self) -> int:
        return ATTACK_ROWS * len(self.attacks)

    @property
    def below(self) -> int:
        """A spare row, so that an attack's name is never scrolled out above its effect."""
        return self.rows % ATTACK_ROWS

    def head(self) -> Line:
        title = line(("  Attacks", "focus" if self.has_focus else "dim"))
        place = f"{self.cursor // ATTACK_ROWS + 1} of {len(self.attacks)}  "
        place = place if self.is_complete else "searching…  "
        return justify(title, line((place, "dim")), self.columns)

    def line(self, index: int) -> Line:
        attack = self.attacks[index // ATTACK_ROWS]
        if index % ATTACK_ROWS:
            return line("  ", *describe_attack(self._forger, attack, self.columns - 4))
        src, dsts = self._forger.endpoints(attack.draft)
        # An impossible attack is grey, except the last: that is the user's own, and can be changed.
        grey = attack.obstacle and attack is not self.attacks[-1]
        sign = "⊘ " if grey else "  "
        if self.is_highlighted(index):
            sign = "▸ "
        name = line((sign + attack.name, "dim" if grey else "key"))
        link = clip(f"{src} → {','.join(dsts)}", self.columns // 3)
        return justify(name, line((f"{link}  ", "dim")), self.columns)

    def is_highlighted(self, index: int) -> bool:
        return self.has_cursor and index // ATTACK_ROWS == self.cursor // ATTACK_ROWS

    def action_move(self, by: int) -> None:
        """An arrow key (`by` is 1 or -1) moves one attack, and wraps; a page moves `by` lines."""
        if abs(by) == 1:
            self.cursor = (self.cursor + ATTACK_ROWS * by) % self.count()
        else:
            super().action_move(by)

    def reveal(self, index: int) -> None:
        """Scroll as little as it takes to show both lines of an attack."""
        first = index - index % ATTACK_ROWS
        usable_rows = self.rows - self.below
        least_top = first + ATTACK_ROWS - usable_rows  # the attack is then at the bottom
        self.jump(min(max(self.scroll_offset.y, least_top), first))


class DraftRows(CursorLines):
    """The rows of a draft. `typed` is the text that is replacing the highlighted row's value."""

    HEADED = True

    class Edited(Message):
        """The user has changed the draft, or has typed text that is not valid."""

    draft: Draft
    _before: Draft  # the draft from before the typing began

    def __init__(self, forger: Forger, original: Draft | None) -> None:
        """The list is empty until `load`. It marks the differences from `original`."""
        super().__init__(id="parts")
        self._forger = forger
        self._original = original
        self.parts: Sequence[DraftRow] = ()
        self.typed: str | None = None
        self.problem = ""

    @property
    def row(self) -> DraftRow:
        return self.parts[self.cursor]

    def load(self, draft: Draft) -> None:
        """Show a draft. Highlight its first change from the original, or else its first field."""
        self._show_draft(draft)
        leaves = [at for at, row in enumerate(self.parts) if row.tree and not items_of(row.tree)]
        # A place begins with the index of a top-level row: the kind, sender, receivers or a field.
        fields = [at for at in leaves if self.parts[at].place[0] >= FIRST_FIELD]
        changed = [at for at in leaves if self._note(self.parts[at])]
        self.place(min(changed or fields, default=0))
        self.jump(self.cursor + 2 - self.rows)  # the row after it is visible too

    def _show_draft(self, draft: Draft) -> None:
        self.parts = self._forger.list_rows(draft)
        self.draft = draft
        self.typed = None
        self.problem = ""
        self.sync()

    def _note(self, row: DraftRow) -> str:
        """Say how a value differs from that in the selected message."""
        if not self._original or self.draft.kind is not self._original.kind:
            return ""
        old = self._original.get(row.place)
        if old == row.tree or items_of(row.tree):  # the rows of its items have their own notes
            return ""
        if old is None:
            return "new"
        return "changed" if items_of(old) else f"was {label_part(old)}"

    def count(self) -> int:
        return len(self.parts)

    def head(self) -> Line:
        more = "↓ more " if self.scroll_offset.y + self.rows < self.count() else ""
        title = line(("  Fields", "focus" if self.has_focus else "dim"))
        return justify(title, line((more, "dim")), self.columns)

    def line(self, index: int) -> Line:
        row = self.parts[index]
        here = self.is_highlighted(index)
        start = f"{'▸' if here else ' '} {'  ' * row.depth}"
        if row.tree is None:
            return line((f"{start}+ add {add_article(row.name)}", "key"))
        label = pad(start + row.name, self._label_columns)
        if here and self.typed is not None:
            return line(label, *self._draw_typed(self.typed))
        left, right = (LEFT_ARROW, RIGHT_ARROW) if here else ("  ", "  ")
        value = self._draw_value(row, here)
        cells = line((left, "key"), value, (right, "key"), (self._note(row), "old"))
        return line(label, *clip_line(cells, self.columns - self._label_columns))

    def _draw_typed(self, typed: str) -> Line:
        """Return as much of the end of the typed text as fits, with a caret."""
        visible = typed[-max(self._value_columns - 1, 1) :]
        if self.problem:
            return line((f"  {visible}▏", "bad"), (" ✗", "bad"))
        return line((f"  {visible}▏", "now"))

    def _draw_value(self, row: DraftRow, here: bool) -> Cell:
        """Return a row's value. The items of a collection or a record have rows of their own."""
        if not isinstance(row.tree, BracketedItems):
            label = label_part(row.tree)
            return clip(label, self._value_columns), "now" if self._note(row) else "strong"
        if row.tree.kind:
            text = row.tree.kind
        elif row.tree.items:
            text = "…" if here else ""
        else:
            text = "empty"
        return clip(text, self._value_columns), "dim"

    @property
    def _value_columns(self) -> int:
        return self.columns - self._label_columns - VALUE_MARGINS

    @property
    def _label_columns(self) -> int:
        """The width of the longest indented name with its margins, but at most 3/5 of the list."""
        names = (2 * row.depth + width(row.name) for row in self.parts if row.tree)
        return min(max(names) + 3, self.columns * 3 // 5)

    def is_highlighted(self, index: int) -> bool:
        return self.has_focus and index == self.cursor

    def on_focus(self) -> None:
        self.sync()

    def on_blur(self) -> None:
        self.handle_highlight()

    def handle_highlight(self) -> None:
        """Finish typing. Text that is not valid is discarded."""
        if self.parts:
            self._show_draft(self.draft)

    def _edit(self, draft: Draft) -> None:
        self._show_draft(draft)
        self.post_message(self.Edited())

    def action_turn(self, by: int) -> None:
        """Change the highlighted value to the next (1) or the previous (-1) one, or add an item."""
        self.handle_highlight()
        if self.row.tree is None:
            self._edit(self._forger.grow(self.draft, self.row))
        else:
            self._edit(self._forger.turn(self.draft, self.row, by))

    def action_remove(self) -> None:
        """Remove the list item to which the highlighted row belongs."""
        self.handle_highlight()
        if item := self.row.item:
            self.place(next((at for at, r in enumerate(self.parts) if r.item == item), 0))
            self._edit(self._forger.change(self.draft, item))  # without a new value, it goes

    def _type(self, typed: str) -> None:
        """Replace the highlighted value with the text that has been typed so far.

        The text is applied to the draft from before the typing began, so that a half-typed value
        leaves no trace.
        """
        if self.typed is None:
            self._before = self.draft
        self.typed = typed
        self.problem = ""
        try:
            self.draft = self._forger.type_in(self._before, self.row, typed)
        except BadInput as error:
            self.draft = self._before
            self.problem = error.sentence if typed else "type a value"
        rows = self._forger.list_rows(self.draft)
        # Rows must not come and go during typing, unless it selects another kind of message.
        has_same_rows = [row.place for row in rows] == [row.place for row in self.parts]
        if self.row.place == KIND or has_same_rows:
            self.parts = [self.row if at == self.cursor else r for at, r in enumerate(rows)]
        self.sync()
        self.post_message(self.Edited())

    def check_consume_key(self, key: str, character: str | None) -> bool:
        return character is not None and character.isprintable()

    def on_key(self, event: events.Key) -> None:
        if event.key in ("left", "right"):
            self.action_turn(1 if event.key == "right" else -1)
        elif event.key == "delete":
            self.action_remove()
        elif self.row.tree and event.key == "backspace":
            self._type((str(self.row.tree) if self.typed is None else self.typed)[:-1])
        elif self.row.tree and event.is_printable:
            self._type(f"{self.typed or ''}{event.character}")
        else:
            return
        event.stop()

    def on_paste(self, event: events.Paste) -> None:
        if self.row.tree:
            self._type((self.typed or "") + " ".join(event.text.split()))

    def on_instant_scroll_view_chosen(self, event: CursorLines.Chosen) -> None:
        """A click on an arrow changes the value, and one on "+ add" adds an item."""
        event.stop()
        if self.row.tree is None:
            self.action_turn(1)
        elif direction := self._find_arrow(event.column):
            self.action_turn(direction)

    def _find_arrow(self, column: int) -> int:
        """Return -1 or 1 if the left or the right arrow is at or next to a column, and else 0."""
        if not self.has_focus or self.typed is not None:  # then there are no arrows
            return 0
        left = self._label_columns
        if abs(column - left) <= 1:
            return -1
        value, _ = self._draw_value(self.row, here=True)
        if width(value) >= self._value_columns:  # the right arrow is cut off
            return 0
        right = left + width(LEFT_ARROW + value) + 1
        return 1 if abs(column - right) <= 1 else 0
