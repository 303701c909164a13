"""The bars around the panes, a line each: title, tabs, verdicts, what came last, keys."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, ClassVar

from textual import events
from textual.geometry import Region
from textual.message import Message

from playground.text.elision import elide_line
from playground.text.styled_text import (
    Cell,
    Line,
    clip_line,
    length,
    line,
    pad,
    plain,
    spread,
    visible,
    width,
    wrap,
)
from playground.text.terms import term_of
from playground.tui.keys.actions import UserAction, key_of, offered
from playground.tui.lazy import later
from playground.tui.widgets.ground import take
from playground.tui.widgets.lines import Lines
from playground.values import replace

if TYPE_CHECKING:
    from playground.views import view
    from playground.views.view import PropertyRow
else:
    view = later("playground.views.view")

TABBED = (100, 30)
"""Below so many columns and rows one panel at a time is shown, and bars are brief."""

ROOMY_TABS = 70
"""Columns from which the tabs have margins."""

APART = "   "
"""What stands between two hints."""


class Bar(Lines, can_focus=False):
    """Lines that are as wide as the screen; they are drawn anew when it changes."""

    def draw(self, columns: int) -> Sequence[Line]:
        return ()

    def redraw(self) -> None:
        self.show(self.draw(self.columns))

    def fit_in(self) -> None:
        self.redraw()

    def on_mount(self) -> None:
        self.redraw()


class TwoEnds(Bar):
    """One line with something at each end; the left end gives way."""

    def __init__(self, *, id: str) -> None:
        super().__init__(id=id)
        self._ends: tuple[Line, Line] = ((), ())

    def tell(self, left: Line, right: Line = ()) -> None:
        if (left, right) != self._ends:
            self._ends = left, right
            self.redraw()

    def draw(self, columns: int) -> Sequence[Line]:
        left, right = self._ends
        return [spread(elide_line(left, max(columns - length(right) - 1, 0)), right, columns)]


TITLE_TERMS = {
    "async": "asynchronous",
    "rounds": "synchronous",
    "assumption": "outside",
    "assumptions": "outside",
}


class Title(TwoEnds):
    """The first line of a screen."""

    PROSE: ClassVar[bool] = True

    def __init__(self) -> None:
        super().__init__(id="title")

    def on_click(self, event: events.Click) -> None:
        """The model at the right end has terms."""
        word = self.word_under(event)
        term = term_of(TITLE_TERMS.get(word, word))
        if term and event.x >= self.columns - length(self._ends[1]):
            event.stop()
            self.explain(term)


class Buttons(Bar):
    """Words that can be clicked: each runs an action of the screen."""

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
        """The buttons side by side; remembers where each is."""
        cells: list[Cell] = [(" " * indent, "")]
        at = indent
        self._spots = []
        for parts, action in buttons:
            size = sum(width(text) for text, _ in parts)
            self._spots.append((at, at + size, action))
            cells += [*parts, (between, "")]  # the last one is taken away
            at += size + len(between)
        return tuple(cells[:-1] if buttons else cells)

    def places(self) -> list[tuple[Region, str]]:
        """Where the buttons are on the screen, and what they do; none if it is not shown."""
        x, y, _, height = self.region
        return [(Region(x + a, y, b - a, height), act) for a, b, act in self._spots if height]

    def on_click(self, event: events.Click) -> None:
        event.stop()
        for start, end, action in self._spots:
            if action and start <= event.x < end:
                self.post_message(self.Pressed(action))


class Hints(Buttons):
    """Keys of what lies over the screen: (key, what it does, action); where there is no room for
    all, the last ones give way."""

    def __init__(self, *hints: tuple[str, str, str]) -> None:
        super().__init__(id="hints")
        self._hints = hints

    def tell(self, *hints: tuple[str, str, str]) -> None:
        """These from now on."""
        if hints != self._hints:
            self._hints = hints
            self.redraw()

    @property
    def breadth(self) -> int:
        """Columns in which all of them can be told."""
        return sum(width(f"{key} {label}{APART}") for key, label, _ in self._hints)

    def draw(self, columns: int) -> Sequence[Line]:
        buttons: list[tuple[Sequence[Cell], str]] = []
        used = 0
        for key, label, action in self._hints:
            used += width(f"{key} {label}")
            if used > columns:
                break
            buttons.append((((key, "key"), (f" {label}", "dim")), action))
            used += len(APART)
        return [self.row(buttons, APART, indent=0)]


ENTER = {
    "queue": ("deliver", "deliver"),
    "nodes": ("details", "focused.inspect"),
    "diagram": ("go there", "focused.travel"),
}
"""What enter does in a pane, in a word and as an action."""


TYPING = ((("enter", "keep the filter"), "focused.keep"), (("esc", "no filter"), "focused.close"))
"""The keys that there are while a filter is typed; all others are letters of it."""


class KeyBar(Buttons):
    """The keys that matter most, as many as there is room for."""

    def __init__(self, actions: Sequence[UserAction]) -> None:
        super().__init__(id="keys")
        self._actions = offered(actions)
        self._typing = False

    def enter(self, pane: str) -> None:
        """Tell what enter does in the pane that has the keys."""
        self._typing = pane == "sieve"
        label, action = ENTER.get(pane, ENTER["queue"])
        self._actions = [
            replace(a, label=label, id=action) if a.key == "enter" and a.group == "message" else a
            for a in self._actions
        ]
        self.redraw()

    def draw(self, columns: int) -> Sequence[Line]:
        shown = fitting(self._actions, columns + 1)  # the last key needs no gap after it
        told = TYPING if self._typing else [((a.key, a.label), a.id) for a in shown]
        buttons = [(((key, "key"), (f" {label}", "")), action) for (key, label), action in told]
        return [self.row(buttons, "  ")]


def fitting(actions: Sequence[UserAction], columns: int) -> list[UserAction]:
    """Those of the footer that find room, the most important first, in their own order."""
    chosen: list[UserAction] = []
    for action in sorted(actions, key=lambda a: -a.footer):
        size = width(action.key) + 1 + width(action.label) + 2
        if action.footer and size <= columns:
            chosen.append(action)
            columns -= size
    return [a for a in actions if a in chosen]


class Tabs(Buttons):
    """The panes and their keys.  The chosen one has brackets, and hidden ones are dim."""

    def __init__(self, pictured: bool) -> None:
        super().__init__(id="tabs")
        names = ("nodes", "queue", "diagram", "story", *["picture"] * pictured, "cluster")
        self._actions = {n: "picture" if n == "picture" else f"panel('{n}')" for n in names}
        self.chosen = ""
        self._visible: set[str] = set()
        self._news: set[str] = set()

    def choose(self, name: str, shown: set[str]) -> None:
        if (name, shown) != (self.chosen, self._visible):
            self.chosen, self._visible = name, shown
            self._news -= shown
            self.redraw()

    def mark(self, name: str) -> None:
        """Flag a pane that has changed, if it is hidden."""
        if name not in self._visible:
            self._news.add(name)
            self.redraw()

    def draw(self, columns: int) -> Sequence[Line]:
        buttons: list[tuple[Sequence[Cell], str]] = []
        margin = " " * (columns >= ROOMY_TABS)
        for name, action in self._actions.items():
            here, news = name == self.chosen, name in self._news
            word = f"{key_of(action)} {name.capitalize()}"
            word = f"[{word}]" if here else f"{margin}{word}{f'{margin}•' * news}{margin}"
            tag = "now" if news else "focus" if here else "" if name in self._visible else "dim"
            buttons.append((((word, tag),), action))
        return [self.row(buttons, " ")]


class PropertyBar(Bar):
    """Each verdict; one that is violated takes the whole bar, and says which facts clash.  A click
    anywhere tells more."""

    def __init__(self) -> None:
        super().__init__(id="verdicts")
        self._rows: Sequence[PropertyRow] = ()
        self._valence = ""

    def tell(self, rows: Sequence[PropertyRow]) -> None:
        if rows != self._rows:
            self._rows = rows
            self.redraw()

    def redraw(self) -> None:
        """Its height is known before it is laid out, as it is as wide as the screen."""
        self.show(self.draw(self.columns or self.app.size.width))
        take(self, self.count() if self.violated else None)

    def tell_valence(self, words: str) -> None:
        """Which decisions can still come."""
        if words != self._valence:
            self._valence = words
            self.redraw()

    @property
    def violated(self) -> list[PropertyRow]:
        """Bugs first, then in the order of the protocol, which names what matters most first."""
        return sorted((r for r in self._rows if r.word == "violated"), key=lambda r: not r.bug)

    def draw(self, columns: int) -> Sequence[Line]:
        if self.violated:
            return self._broken(columns)
        if not self._rows and not self._valence:
            return [line((" no property is promised here", "dim"))]
        told = (cell for verdict in self._calm(columns - 1) for cell in (*verdict, ("  ", "")))
        return [clip_line(line(" ", *told), columns)]

    def on_click(self, event: events.Click) -> None:
        event.stop()
        word = self.word_under(event)
        if word in ("livelock", "blocked", "bivalent") and not self.violated:
            self.explain(word)
        else:
            self.post_message(Buttons.Pressed("properties"))

    def _broken(self, columns: int) -> list[Line]:
        first = self.violated[0]
        name = first.name.replace("_", " ").upper()
        if name.startswith("NO"):  # NO DEADLOCK is violated would read as good news
            name = f'"{name}"'
        head = f" ✗ {name} is violated since step {first.step}: {visible(first.why)}"
        others = len(self.violated) - 1
        more = f"and {others} more: o " if others else ""
        judged = view.judged(first)
        verdict = f"{judged[0].upper()}{judged[1:]}"
        begun = plain(wrap(line(head), columns)[0])
        rest = head.removeprefix(begun).strip()
        if not rest:
            told = [verdict]
        elif width(f"   {rest}. {verdict} {more}") <= columns:
            told = [f"{rest}. {verdict}"]
        else:
            told = [rest, verdict]
        *above, last = begun, *(f"   {text}" for text in told)
        last = pad(last, columns - len(more)) + more
        return [((pad(text, columns), "alarm"),) for text in (*above, last)]

    def _calm(self, columns: int) -> list[Line]:
        """Goals in full, if there is room; of what holds as many names as there is room for."""
        goals = [r for r in self._rows if r.goal]
        safe = [r for r in self._rows if not r.goal]
        right = self._right(goals, words=True)
        used = _width(right)
        if safe and used + len(f"✓ {len(safe)} properties hold") > columns:
            right = self._right(goals, words=False)
            used = _width(right)
        left: list[Line] = []
        for index, row in enumerate(safe):
            rest = len(safe) - index - 1
            size = width(row.name) + 4
            reserve = len(f"✓ {rest} more hold  ") if rest else 0
            if used + size + reserve > columns:
                more = f"{rest + 1} more hold" if left else f"{rest + 1} properties hold"
                left.append((("✓ ", "good"), (more, "")))
                break
            used += size
            left.append((("✓ ", "good"), (row.name, "")))
        return [*left, *right]

    def _right(self, goals: Iterable[PropertyRow], words: bool) -> list[Line]:
        """Goals, by their signs alone where there is no room for words, and the valence."""
        tags = {"reached": "good", "livelock": "bad", "blocked": "bad", "open": "warn"}
        right: list[Line] = []
        for row in goals:
            tag = tags.get(row.word, "")
            named = [(f"{row.name} ", ""), (row.word, tag)] if words else [(row.name, "")]
            right.append(((f"{row.sign} ", tag), *named))
        if self._valence:
            right.append(((visible(self._valence), "strong"),))
        return right


def _width(verdicts: Iterable[Line]) -> int:
    return sum(length(cells) + 2 for cells in verdicts)
