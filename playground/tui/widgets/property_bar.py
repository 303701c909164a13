"""The bar with the verdicts on a run's properties.

A violation fills the bar with its details. Otherwise a complete bar has one line with the
properties that have not failed. Then comes any trouble: goals that are stuck or unknown, notes on
who is served, and broken assumptions. A bar with nothing to say takes no row. On a low screen, the
trouble has at most two lines, and the verdict page has the rest.

A row's `word` is its verdict, such as "holds" or "blocked". A waived property is violated, but that
is no failure. The valence says which decisions are still possible, as in "bivalent". `is_news` is
false for a stuck goal that only restates who is cut off.
"""

from collections.abc import Iterable, Sequence
from itertools import accumulate, chain, repeat

from textual import events

from playground.player.actions import key_of
from playground.text.elision import elide, elide_line
from playground.text.english import capitalise, format_count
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
from playground.text.verdict import STUCK, Verdict
from playground.tui.widgets.backdrop import set_height
from playground.tui.widgets.bars import Buttons, ScreenBar
from playground.tui.widgets.stage_panes import HISTORY_SCREEN_ROWS
from playground.views.property_rows import WAIVED_VERDICT, PropertyRow, group_rows, merge_verdicts
from playground.views.violation import find_leading_goal

GAP: Cell = ("  ", "")

CHECK_MARK: Cell = ("✓ ", "good")

LOW_TROUBLE_ROWS = 2


class PropertyBar(ScreenBar):
    """A click opens the verdict page, or explains the clicked term."""

    def __init__(self, counts_others: bool = True) -> None:
        """It may count the properties that hold and find no room, which tells a class nothing."""
        super().__init__(id="verdicts")
        self._counts_others = counts_others
        self._rows: Sequence[PropertyRow] = ()
        self._outside: Sequence[str] = ()
        self._valence = ""
        self._complete = False
        self._badges: Line = ()
        self._notes: Sequence[Cell] = ()
        self._is_pending = False
        self._content: object = None
        self._is_low = False  # whether the screen is
        self._trouble_rows = 0  # in the last drawing

    def set_content(
        self,
        rows: Sequence[PropertyRow],
        outside: Sequence[str],
        complete: bool = False,
        valence: str = "",
        badges: Line = (),
        notes: Sequence[Cell] = (),
        is_pending: bool = False,
    ) -> None:
        """Show verdicts, broken assumptions, the valence, a failure detector's classes, and notes
        on who is served.

        While a lookahead `is_pending`, the trouble keeps its rows. A stuck goal is found anew after
        each step, and the panes would otherwise move twice for every key.
        """
        self._rows = rows
        self._outside = outside
        self._complete = complete
        self._valence = valence
        self._badges = badges
        self._notes = notes
        self._is_pending = is_pending
        content = rows, outside, complete, valence, badges, notes, is_pending
        if content != self._content:
            self._content = content
            self.redraw()

    def redraw(self) -> None:
        """Redraw the bar. Its height is known before layout, since it is as wide as the screen."""
        self._is_low = self.app.size.height < HISTORY_SCREEN_ROWS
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
        trouble = self._draw_trouble(columns - 1)
        if trouble or self._badges:
            *upper, last = trouble or [()]
            badges = self._badges if line_width(last + self._badges) < columns else ()
            trouble = [*upper, justify(last, badges, columns)]
        if self._is_pending:
            trouble[:0] = [line()] * (self._trouble_rows - len(trouble))
        self._trouble_rows = len(trouble)
        return trouble + lines if find_leading_goal(self._rows) else lines + trouble

    def _draw_trouble(self, columns: int) -> list[Line]:
        """Give each verdict on goals a line, and add the remarks to the last if they fit there."""
        shows_all = self._complete and not self.violated
        missed = (row for row in self._rows if row.is_missed and (row.is_news or shows_all))
        groups = group_rows(sorted(missed, key=lambda row: row.given_up))
        verdicts = [_fit_verdict(group, columns) for group in groups]
        lines = [*chain(*verdicts)]
        is_wrapped = len(lines) > len(groups)  # a remark would seem to continue that sentence
        remarks = tuple(self._list_remarks())
        if lines and not is_wrapped and line_width(lines[-1] + remarks) <= columns:
            lines[-1] += remarks
        elif remarks:
            lines.append(elide_line(remarks, columns))
        if not self._is_low or len(lines) <= LOW_TROUBLE_ROWS:
            return lines
        if remarks:  # they come after the promised goals, or else after the first that is not
            promised = sum(1 for group in groups if not group[0].given_up)
            verdicts.insert(max(promised, 1), [elide_line(remarks, columns)])
        return _abridge_trouble(verdicts, columns)

    def _list_remarks(self) -> list[Cell]:
        """Return what else has gone wrong, as far as the lines above do not say so."""
        violated = self.violated
        trouble = [(f" {make_visible(text)} ", tag) for text, tag in self._notes]
        # A violation that is no bug already names the broken assumptions.
        if self._outside and (not violated or violated[0].blame.bug):
            broken = make_visible(", ".join(self._outside))
            trouble.append((f" ! outside the model: {broken}", "warn"))
        waived = [row for row in self._rows if row.waived]
        if waived and not violated:
            names = ", ".join(make_visible(row.caption) for row in waived)
            trouble.append((f" {waived[0].sign} {WAIVED_VERDICT}: {names}", waived[0].tag))
        return trouble

    def on_click(self, event: events.Click) -> None:
        event.stop()
        word = self.word_under(event).lower()
        if word in (*STUCK, "unknown", "bivalent") and not self.violated:
            self.explain(word)
        else:
            self.post_message(Buttons.Pressed("properties"))

    def _draw_violation(self, columns: int) -> list[Line]:
        """Return two or three lines: what the first violation is, and whether it is a bug."""
        first = self.violated[0]
        sentence = f" ✗ {make_visible(first.verdict.format_line())}"
        others = len(self.violated) - 1
        more = f" {_offer_more(others)}" if others else ""
        blame = capitalise(first.blame.clause())
        top = plain_text(wrap(line(sentence), columns)[0])
        overflow = sentence.removeprefix(top).strip()
        if not overflow:
            texts = [top, f"   {blame}"]
        elif width(f"   {overflow}. {blame}{more}") <= columns:
            texts = [top, f"   {overflow}. {blame}"]
        else:
            texts = [top, f"   {overflow}", f"   {blame}"]
        if others:  # a narration may be about one of them
            names = ", ".join(make_visible(row.caption) for row in self.violated[1:])
            named = f"  Also violated: {names} "
            more = named if width(texts[-1] + named) <= columns else more
        room = columns - width(more)
        texts[-1] = pad(elide(texts[-1], room), room) + more
        return [((pad(elide(text, columns), columns), "alarm"),) for text in texts]

    def _draw_properties(self, columns: int) -> Line:
        """Return the safety properties, the goals and the valence. The goals get room first."""
        if not self._rows:  # the protocol has no properties, or only goals that a question hides
            return line((" no properties to show", "dim"))
        room = columns - 1  # after the left margin
        safe = [row for row in self._rows if not (row.goal or row.waived)]
        reserved = len(f"✓ {len(safe)} properties hold  ") if safe else 0
        goals = self._fit_goals(room - reserved)
        fit = _fit_safe if self._counts_others else _name_safe
        entries = [*fit(safe, room - _measure(goals)), *goals]
        return line(" ", *(cell for entry in entries for cell in (*entry, GAP)))

    def _fit_goals(self, columns: int) -> list[Line]:
        """Return the reached and the open goals, or in less room their numbers, and the valence."""
        goals = [row for row in self._rows if row.goal and row.word in ("reached", "open")]
        groups = group_rows(goals)
        valence = [line((make_visible(self._valence), "strong"))] if self._valence else []
        named = [_draw_goals(each, merge_verdicts(each)) for each in groups]
        if _measure([*named, *valence]) <= columns:
            return [*named, *valence]
        counted = [Verdict(each[0].word, (format_count(len(each), "goal"),)) for each in groups]
        return [*map(_draw_goals, groups, counted), *valence]


def _offer_more(count: int) -> str:
    return f"{count} more: press {key_of('properties')} "


def _abridge_trouble(entries: Sequence[list[Line]], columns: int) -> list[Line]:
    """Keep the first entries that fit into the rows of a low screen, and count the others."""
    heights = accumulate(map(len, entries))
    kept = max(sum(1 for height in heights if height <= LOW_TROUBLE_ROWS), 1)
    lines = [*chain(*entries[:kept])][:LOW_TROUBLE_ROWS]
    more = line((f" {_offer_more(max(len(entries) - kept, 1))}".rstrip(), "dim"))
    if len(lines) < LOW_TROUBLE_ROWS:
        lines.append(())
    # The count stands beside the shorter line, so that it rarely takes any words.
    n = min(range(len(lines)), key=lambda n: line_width(lines[n]))
    lines[n] = justify(elide_line(lines[n], columns - line_width(more) - 1), more, columns)
    return lines


def _draw_goals(group: Sequence[PropertyRow], verdict: Verdict) -> Line:
    return line((f"{verdict.sign} ", group[0].tag), make_visible(verdict.format_list()))


def _fit_verdict(group: Sequence[PropertyRow], columns: int) -> list[Line]:
    """State a verdict in one line, without the detail or further goals if need be, or wrap it."""
    verdict = merge_verdicts(group)
    first_goal = verdict._replace(subjects=verdict.subjects[:1])
    texts = [verdict.format_line(), verdict.format_claim(), first_goal.format_claim()]
    if verdict.is_local:  # its opening already gives the cause
        texts.append(first_goal._replace(scope="").format_claim())
    for text in texts:
        cells = line((f" {verdict.sign} {make_visible(text)} ", group[0].tag))
        if line_width(cells) <= columns:
            return [cells]
    rows = wrap(line((make_visible(verdict.format_claim()), group[0].tag)), columns - 3)
    margins = chain([f" {verdict.sign} "], repeat("   "))
    return [line((margin, group[0].tag), *row) for margin, row in zip(margins, rows, strict=False)]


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


def _name_safe(rows: Sequence[PropertyRow], columns: int) -> list[Line]:
    """Name as many properties that hold as fit."""
    entries = [line(CHECK_MARK, make_visible(row.caption)) for row in rows]
    while entries and _measure(entries) > columns:
        entries.pop()
    return entries


def _measure(entries: Iterable[Line]) -> int:
    """Return the width of the entries, each with the gap after it."""
    return sum(line_width((*entry, GAP)) for entry in entries)
