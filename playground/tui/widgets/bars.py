"""The one-line bars around the panes: title, verdicts and keys."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import accumulate
from typing import TYPE_CHECKING, ClassVar

from textual import events
from textual.geometry import Region, Size
from textual.message import Message
from textual.screen import Screen

from playground.text.elision import elide_line
from playground.text.english import capitalise
from playground.text.property_names import quote_title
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
from playground.tui.keys.footer import select_footer_actions
from playground.tui.widgets.backdrop import set_height
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.prose import Prose

if TYPE_CHECKING:
    from playground.views.view import PropertyRow

MIN_COLUMNS = 60
MIN_ROWS = 16

WIDE_COLUMNS = 100
"""The width below which the bars are abbreviated."""

SEPARATOR = "   "

GAP: Cell = ("  ", "")

Hint = tuple[str, str, str]
"""A key, its label and its action."""


def fit_terminal(screen: Screen[None], size: Size) -> None:
    """Replace a screen's content with a request for more space while the terminal is too small."""
    columns, rows = size
    screen.set_class(columns < MIN_COLUMNS or rows < MIN_ROWS, "-small")
    sentence = f"{columns}x{rows} is too small; enlarge the terminal to {MIN_COLUMNS}x{MIN_ROWS}."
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

    def list_hints(self, columns: int) -> Sequence[Hint]:
        """Return the keys that the bar names in this width."""
        return ()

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
        return self._hints[: sum(end <= columns + len(SEPARATOR) for end in ends)]

    def draw(self, columns: int) -> Sequence[Line]:
        return [self.row([*map(_draw_hint, self.list_hints(columns))], SEPARATOR, indent=0)]


TYPING_HINTS = (
    ("enter", "keep the filter", "focused.keep"),
    ("esc", "clear the filter", "focused.close"),
)
"""The keys that work while a filter is being typed; all others are text."""


class KeyBar(Buttons):
    """The footer, with as many of the most important keys as fit."""

    def __init__(self, actions: Sequence[UserAction] = ()) -> None:
        super().__init__(id="keys")
        self._actions = available_actions(actions)
        self._typing = False

    def set_content(self, actions: Sequence[UserAction], typing: bool = False) -> None:
        """Offer these actions or, while the user is `typing` a filter, the keys that end that."""
        actions = available_actions(actions)
        if (actions, typing) != (self._actions, self._typing):
            self._actions = actions
            self._typing = typing
            self.redraw()

    def list_hints(self, columns: int) -> Sequence[Hint]:
        shown = select_footer_actions(self._actions, columns + 1)  # the last needs no gap after it
        return TYPING_HINTS if self._typing else [(a.key, a.label, a.id) for a in shown]

    def draw(self, columns: int) -> Sequence[Line]:
        return [self.row([*map(_draw_hint, self.list_hints(columns))], "  ")]


def _draw_hint(hint: Hint) -> tuple[Sequence[Cell], str]:
    key, label, action = hint
    return ((key, "key"), (f" {label}", "dim")), action


class PropertyBar(Bar):
    """The verdict bar. A violation fills it with its details; a click opens the verdict page.

    Unless it is `complete`, it shows only what has gone wrong, and takes no row otherwise.
    """

    def __init__(self) -> None:
        super().__init__(id="verdicts")
        self._rows: Sequence[PropertyRow] = ()
        self._outside: Sequence[str] = ()
        self._valence = ""
        self._complete = False
        self._badges: Line = ()
        self._notes: Sequence[Cell] = ()
        self._content: object = None

    def set_content(
        self,
        rows: Sequence[PropertyRow],
        outside: Sequence[str],
        complete: bool = False,
        valence: str = "",
        badges: Line = (),
        notes: Sequence[Cell] = (),
    ) -> None:
        """Show verdicts, broken assumptions, the valence, a failure detector's classes, and notes
        on who is served.
        """
        self._rows = rows
        self._outside = outside
        self._complete = complete
        self._valence = valence
        self._badges = badges
        self._notes = notes
        if (content := (rows, outside, complete, valence, badges, notes)) != self._content:
            self._content = content
            self.redraw()

    def redraw(self) -> None:
        """Redraw the bar. Its height is known before layout, since it is as wide as the screen."""
        self.show(self.draw(self.columns or self.app.size.width))
        set_height(self, self.count())

    @property
    def violated(self) -> list[PropertyRow]:
        """The violated properties. The bar is about the first."""
        return [row for row in self._rows if row.is_alarm]

    def draw(self, columns: int) -> Sequence[Line]:
        lines = self._draw_violation(columns) if self.violated else []
        if self._complete and not lines:
            cells = (cell for each in self._draw_verdicts(columns - 1) for cell in (*each, GAP))
            none = (" this protocol declares no properties", "dim")
            lines = [clip_line(line(" ", *cells) if self._rows else line(none), columns)]
        trouble = self._list_stuck_goals() if self.violated or not self._complete else []
        trouble += [(f" {make_visible(text)} ", tag) for text, tag in self._notes]
        explained = self.violated and not self.violated[0].blame.bug  # it names what was broken
        if self._outside and not explained:
            broken = make_visible(", ".join(self._outside))
            trouble += [(f" ! outside the model: {broken}", "warn")]
        if not self.violated:
            trouble += self._list_waived()
        if trouble or self._badges:
            badges = self._badges if line_width((*trouble, *self._badges)) < columns else ()
            lines.append(justify(elide_line(tuple(trouble), columns - 1), badges, columns))
        return lines

    def _list_waived(self) -> list[Cell]:
        rows = [row for row in self._rows if row.waived]
        if not rows:
            return []
        verdict, tag = rows[0].verdict
        names = ", ".join(make_visible(row.caption) for row in rows)
        return [(f" {rows[0].sign} {verdict}: {names}", tag)]

    def _list_stuck_goals(self) -> list[Cell]:
        """Name the stuck goals. Those with the same verdict share it."""
        goals: dict[tuple[str, Cell], list[str]] = {}
        for row in self._rows:
            if row.word in ("blocked", "livelock") and row.is_news:
                goals.setdefault((row.sign, row.verdict), []).append(make_visible(row.caption))
        return [
            (f" {sign} {', '.join(names)}: {text} ", tag)
            for (sign, (text, tag)), names in goals.items()
        ]

    def on_click(self, event: events.Click) -> None:
        event.stop()
        word = self.word_under(event)
        if word in ("livelock", "blocked", "bivalent") and not self.violated:
            self.explain(word)
        else:
            self.post_message(Buttons.Pressed("properties"))

    def _draw_violation(self, columns: int) -> list[Line]:
        first = self.violated[0]
        name = quote_title(make_visible(first.caption))
        head = f" ✗ {name} is violated at event {first.step}: {make_visible(first.why)}"
        others = len(self.violated) - 1
        more = f"{others} more: press {key_of('properties')} " if others else ""
        verdict = capitalise(first.blame.clause())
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
        safe = [r for r in self._rows if not (r.goal or r.waived)]
        for words in ([r.verdict[0] for r in goals], [r.word for r in goals], [""] * len(goals)):
            right = self._right_cells(goals, words)
            if _width(right) + (len(f"✓ {len(safe)} properties hold") if safe else 0) <= columns:
                break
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

    def _right_cells(self, goals: Iterable[PropertyRow], words: Iterable[str]) -> list[Line]:
        """Return the goals, each with its verdict in `words`, and the valence."""
        right: list[Line] = []
        for row, word in zip(goals, words, strict=True):
            tag = row.verdict[1]
            title = make_visible(row.caption)
            named = [(f"{title}: ", ""), (word, tag)] if word else [(title, "")]
            right.append(((f"{row.sign} ", tag), *named))
        if self._valence:
            right.append(((make_visible(self._valence), "strong"),))
        return right


def _width(verdicts: Iterable[Line]) -> int:
    return sum(line_width(cells) + 2 for cells in verdicts)
