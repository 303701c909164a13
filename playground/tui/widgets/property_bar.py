"""The bar with the verdicts on a run's properties.

A violation fills the bar with its details. Otherwise a *complete* bar has one line with all
properties, and a last line lists the *trouble*: stuck goals, notes on who is served, and broken
assumptions. A bar with nothing to say takes no row.

A row's `word` is its verdict, such as "holds" or "blocked". A *waived* property is violated, but
that is no failure. The *valence* says which decisions are still possible, as in "bivalent".
`is_news` is false for a stuck goal that only restates who is cut off.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING

from textual import events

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
from playground.tui.keys.actions import key_of
from playground.tui.widgets.backdrop import set_height
from playground.tui.widgets.bars import Bar, Buttons

if TYPE_CHECKING:
    from playground.views.property_rows import PropertyRow

GAP: Cell = ("  ", "")

CHECK_MARK: Cell = ("✓ ", "good")


class PropertyBar(Bar):
    """A click opens the verdict page, or explains the clicked term."""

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
        lines = []
        if self.violated:
            lines = self._draw_violation(columns)
        elif self._complete:
            lines = [clip_line(self._draw_properties(columns), columns)]
        trouble = tuple(self._list_trouble())
        if trouble or self._badges:
            badges = self._badges if line_width(trouble + self._badges) < columns else ()
            lines.append(justify(elide_line(trouble, columns - 1), badges, columns))
        return lines

    def _list_trouble(self) -> list[Cell]:
        """Return what has gone wrong, as far as the lines above do not say so."""
        violated = self.violated
        has_line_of_properties = self._complete and not violated  # which shows the goals
        trouble = [] if has_line_of_properties else self._list_stuck_goals()
        trouble += [(f" {make_visible(text)} ", tag) for text, tag in self._notes]
        # A violation that is no bug already names the broken assumptions.
        if self._outside and (not violated or violated[0].blame.bug):
            broken = make_visible(", ".join(self._outside))
            trouble.append((f" ! outside the model: {broken}", "warn"))
        if not violated:
            trouble += self._list_waived()
        return trouble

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
        """Return two or three lines: what the first violation is, and whether it is a bug."""
        first = self.violated[0]
        name = quote_title(make_visible(first.caption))
        sentence = f" ✗ {name} is violated at event {first.step}: {make_visible(first.why)}"
        others = len(self.violated) - 1
        more = f"{others} more: press {key_of('properties')} " if others else ""
        blame = capitalise(first.blame.clause())
        top = plain_text(wrap(line(sentence), columns)[0])
        overflow = sentence.removeprefix(top).strip()
        if not overflow:
            texts = [top, f"   {blame}"]
        elif width(f"   {overflow}. {blame} {more}") <= columns:
            texts = [top, f"   {overflow}. {blame}"]
        else:
            texts = [top, f"   {overflow}", f"   {blame}"]
        texts[-1] = pad(texts[-1], columns - len(more)) + more
        return [((pad(text, columns), "alarm"),) for text in texts]

    def _draw_properties(self, columns: int) -> Line:
        """Return the safety properties, the goals and the valence. The goals get room first."""
        if not self._rows:
            return line((" this protocol declares no properties", "dim"))
        room = columns - 1  # after the left margin
        safe = [row for row in self._rows if not (row.goal or row.waived)]
        reserved = len(f"✓ {len(safe)} properties hold") if safe else 0
        goals = self._fit_goals(room - reserved)
        entries = [*_fit_safe(safe, room - _measure(goals)), *goals]
        return line(" ", *(cell for entry in entries for cell in (*entry, GAP)))

    def _fit_goals(self, columns: int) -> list[Line]:
        """Return the goals with their full verdicts, or in less room with a word or a sign each."""
        goals = [row for row in self._rows if row.goal]
        verdicts = [text for text, _ in (row.verdict for row in goals)]
        for words in (verdicts, [row.word for row in goals]):
            entries = self._draw_goals(goals, words)
            if _measure(entries) <= columns:
                return entries
        return self._draw_goals(goals, [""] * len(goals))

    def _draw_goals(self, goals: Iterable[PropertyRow], words: Iterable[str]) -> list[Line]:
        """Return the goals, each with its verdict in `words`, and the valence."""
        entries: list[Line] = []
        for row, word in zip(goals, words, strict=True):
            _, tag = row.verdict
            title = make_visible(row.caption)
            named = [(f"{title}: ", ""), (word, tag)] if word else [(title, "")]
            entries.append(((f"{row.sign} ", tag), *named))
        if self._valence:
            entries.append(((make_visible(self._valence), "strong"),))
        return entries


def _fit_safe(rows: Sequence[PropertyRow], columns: int) -> list[Line]:
    """Name as many properties that hold as fit, and count the others."""
    entries: list[Line] = []
    for index, row in enumerate(rows):
        entry = CHECK_MARK, (make_visible(row.caption), "")
        later = len(rows) - index - 1
        # A name is shown only if there is still room to count those after it.
        reserved = len(f"✓ {later} more hold  ") if later else 0
        columns -= _measure([entry])
        if columns < reserved:
            count = f"{later + 1} more hold" if entries else f"{later + 1} properties hold"
            return [*entries, (CHECK_MARK, (count, ""))]
        entries.append(entry)
    return entries


def _measure(entries: Iterable[Line]) -> int:
    """Return the width of the entries, each with the gap after it."""
    return sum(line_width((*entry, GAP)) for entry in entries)
