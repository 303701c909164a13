"""The one-line bars around the panes: title, verdicts and keys."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, ClassVar

from textual import events
from textual.geometry import Region, Size
from textual.message import Message
from textual.screen import Screen

from playground.text.elision import elide_line
from playground.text.styled_text import (
    Cell,
    Line,
    clip_line,
    justify,
    line,
    line_width,
    make_visible,
    pad,
    plain_text,
    width,
    wrap,
)
from playground.text.terms import term_of
from playground.tui.keys.actions import UserAction, available_actions, key_of
from playground.tui.lazy import lazy_import
from playground.tui.widgets.backdrop import set_height
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.prose import Prose
from playground.values import replace

if TYPE_CHECKING:
    from playground.views import view
    from playground.views.view import PropertyRow
else:
    view = lazy_import("playground.views.view")

MIN_SIZE = (60, 16)

WIDE_COLUMNS = 100
"""The width below which the bars are abbreviated."""

SEPARATOR = "   "
"""The gap between two hints."""

GAP: Cell = ("  ", "")


def fit_terminal(screen: Screen[None], size: Size) -> None:
    """Replace a screen's content with a request for more space while the terminal is too small."""
    screen.set_class(size.width < MIN_SIZE[0] or size.height < MIN_SIZE[1], "-small")
    sizes = f"{size.width}x{size.height}", f"{MIN_SIZE[0]}x{MIN_SIZE[1]}"
    sentence = f"{sizes[0]} is too small; enlarge the terminal to {sizes[1]}."
    screen.query_one("#too-small", Prose).set_paragraphs([line(sentence)])


class Bar(Lines, can_focus=False):
    """Full-width lines that are redrawn when the screen is resized."""

    def draw(self, columns: int) -> Sequence[Line]:
        return ()

    def redraw(self) -> None:
        self.show(self.draw(self.columns))

    def fit_to_size(self) -> None:
        self.redraw()

    def on_mount(self) -> None:
        self.redraw()


class SplitBar(Bar):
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


class Buttons(Bar):
    """Clickable words, each of which runs an action of the screen."""

    class Pressed(Message):
        def __init__(self, action: str) -> None:
            super().__init__()
            self.action = action

    def __init__(self, *, id: str) -> None:
        super().__init__(id=id)
        self._spots: list[tuple[int, int, str]] = []

    def row(
        self, buttons: Sequence[tuple[Sequence[Cell], str]], between: str, indent: int = 1
    ) -> Line:
        """Lay out the buttons in a row and record their positions."""
        cells: list[Cell] = [(" " * indent, "")]
        at = indent
        self._spots = []
        for parts, action in buttons:
            size = sum(width(text) for text, _ in parts)
            self._spots.append((at, at + size, action))
            cells += [*parts, (between, "")]  # the last gap is removed below
            at += size + len(between)
        return tuple(cells[:-1] if buttons else cells)

    def places(self) -> list[tuple[Region, str]]:
        """Return the screen region and the action of each button; none if the bar is hidden."""
        x, y, _, height = self.region
        return [(Region(x + a, y, b - a, height), act) for a, b, act in self._spots if height]

    def on_click(self, event: events.Click) -> None:
        event.stop()
        for start, end, action in self._spots:
            if action and start <= event.x < end:
                self.post_message(self.Pressed(action))


class Hints(Buttons):
    """A dialog's key hints, each (key, label, action). The last ones are dropped if they do not
    fit.
    """

    def __init__(self, *hints: tuple[str, str, str]) -> None:
        super().__init__(id="hints")
        self._hints = hints

    def set_content(self, *hints: tuple[str, str, str]) -> None:
        """Replace the hints."""
        if hints != self._hints:
            self._hints = hints
            self.redraw()

    @property
    def breadth(self) -> int:
        """The width needed to show all hints."""
        return sum(width(f"{key} {label}{SEPARATOR}") for key, label, _ in self._hints)

    def draw(self, columns: int) -> Sequence[Line]:
        buttons: list[tuple[Sequence[Cell], str]] = []
        used = 0
        for key, label, action in self._hints:
            used += width(f"{key} {label}")
            if used > columns:
                break
            buttons.append((((key, "key"), (f" {label}", "dim")), action))
            used += len(SEPARATOR)
        return [self.row(buttons, SEPARATOR, indent=0)]


ENTER_LABELS = {
    "queue": ("deliver", "deliver"),
    "node": ("inspect", "focused.use"),
    "timer": ("fire", "focused.use"),
    "diagram": ("go there", "focused.travel"),
}
"""The label and the action of enter in each pane, and on a node or a timer."""


TYPING_HINTS = (
    (("enter", "keep the filter"), "focused.keep"),
    (("esc", "clear the filter"), "focused.close"),
)
"""The keys that work while a filter is being typed; all others are text."""


class KeyBar(Buttons):
    """The footer, with as many of the most important keys as fit."""

    def __init__(self, actions: Sequence[UserAction]) -> None:
        super().__init__(id="keys")
        self._actions = available_actions(actions)
        self._typing = False

    def set_content(self, actions: Sequence[UserAction], selected: str) -> None:
        """Offer these actions, and label enter for the `selected` pane, node or timer."""
        label, action = ENTER_LABELS.get(selected, ENTER_LABELS["queue"])
        actions = [
            replace(a, label=label, id=action) if a.key == "enter" and a.group == "message" else a
            for a in available_actions(actions)
        ]
        if (actions, selected == "queue-filter") != (self._actions, self._typing):
            self._actions, self._typing = actions, selected == "queue-filter"
            self.redraw()

    def draw(self, columns: int) -> Sequence[Line]:
        shown = select_footer_actions(
            self._actions, columns + 1
        )  # the last key needs no gap after it
        parts = TYPING_HINTS if self._typing else [((a.key, a.label), a.id) for a in shown]
        buttons = [(((key, "key"), (f" {label}", "dim")), action) for (key, label), action in parts]
        return [self.row(buttons, "  ")]


def select_footer_actions(actions: Sequence[UserAction], columns: int) -> list[UserAction]:
    """Return the most important footer actions that fit, in their original order."""
    chosen: list[UserAction] = []
    for action in sorted((a for a in actions if a.pressed), key=lambda a: -a.footer):
        size = width(action.key) + 1 + width(action.label) + 2
        if not action.footer or size > columns:
            break
        chosen.append(action)
        columns -= size
    return [a for a in actions if a in chosen]


class PropertyBar(Bar):
    """The verdict bar. A violation fills it with its details; a click opens the verdict page.

    Unless it is `complete`, it shows only what has gone wrong, and takes no row otherwise.
    """

    def __init__(self) -> None:
        super().__init__(id="verdicts")
        self._rows: Sequence[PropertyRow] = ()
        self._outside: Sequence[str] = ()
        self._valence, self._complete = "", False
        self._badges: Line = ()

    def set_content(
        self,
        rows: Sequence[PropertyRow],
        outside: Sequence[str],
        complete: bool = False,
        valence: str = "",
        badges: Line = (),
    ) -> None:
        """Show verdicts, broken assumptions, the valence, and a failure detector's classes."""
        content = rows, outside, complete, valence, badges
        if content != (self._rows, self._outside, self._complete, self._valence, self._badges):
            self._rows, self._outside, self._complete, self._valence, self._badges = content
            self.redraw()

    def redraw(self) -> None:
        """Redraw the bar. Its height is known before layout, since it is as wide as the screen."""
        self.show(self.draw(self.columns or self.app.size.width))
        set_height(self, self.count())

    @property
    def violated(self) -> list[PropertyRow]:
        """The violated properties: bugs first, then in the protocol's order, which is by
        importance.
        """
        return sorted(
            (r for r in self._rows if r.word == "violated"), key=lambda r: not r.blame.bug
        )

    def draw(self, columns: int) -> Sequence[Line]:
        lines = self._draw_violation(columns) if self.violated else []
        if self._complete and not lines:
            verdicts = (cell for each in self._draw_verdicts(columns - 1) for cell in (*each, GAP))
            none = (" this protocol declares no properties", "dim")
            lines = [clip_line(line(" ", *verdicts) if self._rows else line(none), columns)]
        trouble = [] if self._complete and not self.violated else self._list_stuck_goals()
        explained = self.violated and not self.violated[0].blame.bug  # it names what was broken
        if self._outside and not explained:
            broken = make_visible(", ".join(self._outside))
            trouble += [(f" ! outside the model: {broken}", "warn")]
        if trouble or self._badges:
            room = max(columns - line_width(self._badges) - 1, 0)
            lines.append(justify(elide_line(tuple(trouble), room), self._badges, columns))
        return lines

    def _list_stuck_goals(self) -> list[Cell]:
        stuck = (row for row in self._rows if row.word in ("blocked", "livelock"))
        return [(f" {row.sign} {make_visible(row.caption)}: {row.word} ", "bad") for row in stuck]

    def on_click(self, event: events.Click) -> None:
        event.stop()
        word = self.word_under(event)
        if word in ("livelock", "blocked", "bivalent") and not self.violated:
            self.explain(word)
        else:
            self.post_message(Buttons.Pressed("properties"))

    def _draw_violation(self, columns: int) -> list[Line]:
        first = self.violated[0]
        name = make_visible(first.caption)
        if name.lower().startswith("no"):  # No deadlock is violated would read as good news
            name = f'"{name}"'
        head = f" ✗ {name} is violated since step {first.step}: {make_visible(first.why)}"
        others = len(self.violated) - 1
        more = f"{others} more: press {key_of('properties')} " if others else ""
        explanation = first.blame.clause()
        verdict = f"{explanation[0].upper()}{explanation[1:]}"
        begun = plain_text(wrap(line(head), columns)[0])
        rest = head.removeprefix(begun).strip()
        if not rest:
            parts = [verdict]
        elif width(f"   {rest}. {verdict} {more}") <= columns:
            parts = [f"{rest}. {verdict}"]
        else:
            parts = [rest, verdict]
        *above, last = begun, *(f"   {text}" for text in parts)
        last = pad(last, columns - len(more)) + more
        return [((pad(text, columns), "alarm"),) for text in (*above, last)]

    def _draw_verdicts(self, columns: int) -> list[Line]:
        """Render the verdict bar without violations: goals, then safety properties that fit."""
        goals = [r for r in self._rows if r.goal]
        safe = [r for r in self._rows if not r.goal]
        right = self._right_cells(goals, words=True)
        if _width(right) + len(f"✓ {len(safe)} properties hold") * bool(safe) > columns:
            right = self._right_cells(goals, words=False)
        used = _width(right)
        left: list[Line] = []
        for index, row in enumerate(safe):
            rest = len(safe) - index - 1
            size = width(make_visible(row.caption)) + 4
            reserve = len(f"✓ {rest} more hold  ") if rest else 0
            if used + size + reserve > columns:
                more = f"{rest + 1} more hold" if left else f"{rest + 1} properties hold"
                left.append((("✓ ", "good"), (more, "")))
                break
            used += size
            left.append((("✓ ", "good"), (make_visible(row.caption), "")))
        return [*left, *right]

    def _right_cells(self, goals: Iterable[PropertyRow], words: bool) -> list[Line]:
        """Return the goals, with or without their verdict `words`, and the valence."""
        tags = {"reached": "good", "livelock": "bad", "blocked": "bad", "open": "warn"}
        right: list[Line] = []
        for row in goals:
            tag, title = tags.get(row.word, ""), make_visible(row.caption)
            named = [(f"{title}: ", ""), (row.word, tag)] if words else [(title, "")]
            right.append(((f"{row.sign} ", tag), *named))
        if self._valence:
            right.append(((make_visible(self._valence), "strong"),))
        return right


def _width(verdicts: Iterable[Line]) -> int:
    return sum(line_width(cells) + 2 for cells in verdicts)
